/**
 * `npm run bench mutants`: the processor time that `chaos: everything` needs to catch each mutant. A catch counts only
 * if the sound protocol holds with the same seed. Exits with 1 if it does not.
 *
 * Options after `--`: `--starts 3` searches from so many places, `--seconds 60` limits each search,
 * `--only REGEX` selects mutants by name, `--first 1` is the first seed.
 */
import { parseArgs } from 'node:util';
import { prepareScenario } from '../../src/api/inputs.ts';
import { type PreparedScenario, runOptionsOf } from '../../src/harness/prepare.ts';
import { ruleOf, runWithDetails } from '../../src/run/index.ts';
import { setV8Flags } from '../../src/search/workers/engine-options.ts';
import { scheduleOfSeed } from '../../src/simulator/random/index.ts';
import { mutants } from '../support/mutants.ts';

const { values } = parseArgs({
  options: {
    starts: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '60' },
    only: { type: 'string', default: '' },
    first: { type: 'string', default: '1' },
  },
});

/** Between two starts, so that they share no seeds. */
const stride = 100_000;

interface Search {
  /** Infinite if the mutant was missed. */
  readonly seconds: number;
  readonly text: string;
}

function usedSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

function failureOf(prepared: PreparedScenario, seed: number): string | undefined {
  const options = runOptionsOf(prepared, scheduleOfSeed(String(seed)));
  return ruleOf(runWithDetails({ ...options, keepGoing: false }, {}).result);
}

function search(protocol: string, mutant: string, first: number): Search {
  const sound = prepareScenario({ protocol, chaos: 'everything' }, {});
  const since = usedSeconds();
  for (let seed = first; ; seed++) {
    const signature = failureOf({ ...sound, mutant }, seed);
    const seconds = usedSeconds() - since;
    if (seconds > Number(values.seconds)) return { seconds: Infinity, text: `missed in ${seed - first} seeds` };
    if (signature === undefined) continue;
    const unsound = failureOf(sound, seed);
    if (unsound === undefined) return { seconds, text: `${seconds.toFixed(1)} s (seed ${seed}, ${signature})` };
    console.log(`the sound ${protocol} fails with seed ${seed}: ${unsound}`);
    process.exitCode = 1;
  }
}

function median(numbers: readonly number[]): number {
  return numbers.toSorted((a, b) => a - b)[Math.floor(numbers.length / 2)] ?? Infinity;
}

setV8Flags();
const starts = Array.from({ length: Number(values.starts) }, (_, nth) => Number(values.first) + nth * stride);
const rows = mutants
  .filter(({ name }) => new RegExp(values.only).test(name))
  .map(({ protocol, name }) => {
    const searches = starts.map((first) => search(protocol.name, name, first));
    console.log(`${protocol.name.padEnd(11)} ${name.padEnd(32)} ${searches.map(({ text }) => text).join(', ')}`);
    return searches;
  });
for (const [nth, first] of starts.entries()) {
  const seconds = rows.map((searches) => searches[nth]?.seconds ?? Infinity);
  const caught = `${seconds.filter(Number.isFinite).length} of ${rows.length} caught within ${values.seconds} s`;
  console.log(`from seed ${first}: ${caught}; median ${median(seconds).toFixed(1)} s`);
}
