/**
 * `npm run bench mutants`: the CPU time that a search with `chaos: everything` needs to catch each mutant. A catch
 * counts only if the sound protocol passes in the same run. Exits with 1 if it does not.
 *
 * Options after `--`: `--starts 3` searches from so many places, `--seconds 60` limits each search,
 * `--only REGEX` selects mutants by name, `--first 1` is the first seed, and `--test` is that of `tutti explore`.
 */
import { parseArgs } from 'node:util';
import { type RunResult, simulate } from '../../src/api/index.ts';
import { prepareScenario } from '../../src/api/inputs.ts';
import { Deadline } from '../../src/harness/deadline.ts';
import { nameOfRun, ruleOf } from '../../src/run/index.ts';
import { defaultOptions, explore } from '../../src/search/explore.ts';
import { setV8Flags } from '../../src/search/workers/engine-options.ts';
import { mutants } from '../support/mutants.ts';

const { values } = parseArgs({
  options: {
    starts: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '60' },
    only: { type: 'string', default: '' },
    first: { type: 'string', default: '1' },
    test: { type: 'string', multiple: true },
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

function passesWithoutMutant(run: RunResult): boolean {
  const unsound = ruleOf(simulate(run.generatedScenario!, { seed: run.seed }));
  if (unsound === undefined) return true;
  console.log(`the sound ${run.protocol} fails in ${nameOfRun(run)}: ${unsound}`);
  process.exitCode = 1;
  return false;
}

async function search(protocol: string, mutant: string, firstSeed: number): Promise<Search> {
  const since = usedSeconds();
  const prepared = prepareScenario({ protocol, chaos: 'everything' }, { mutant });
  const deadline = new Deadline();
  let runs = 0;
  let caught: Search | undefined;
  const onRun = ({ result }: { readonly result: RunResult }) => {
    runs++;
    const seconds = usedSeconds() - since;
    const rule = ruleOf(result);
    if (seconds > Number(values.seconds)) deadline.interrupt();
    else if (caught === undefined && rule !== undefined && passesWithoutMutant(result)) {
      caught = { seconds, text: `${seconds.toFixed(1)} s (${nameOfRun(result)}, ${rule})` };
      deadline.interrupt();
    }
  };
  const options = { ...defaultOptions, seeds: undefined, shrinkRuns: 0, selfCheckPpm: 0, tests: values.test };
  await explore(
    { regressions: [], scenarios: [{ input: prepared.input, prepared }] },
    { ...options, firstSeed, deadline, listener: { onRun } },
  );
  return caught ?? { seconds: Infinity, text: `missed in ${runs} runs` };
}

function median(numbers: readonly number[]): number {
  return numbers.toSorted((a, b) => a - b)[Math.floor(numbers.length / 2)] ?? Infinity;
}

setV8Flags();
const starts = Array.from({ length: Number(values.starts) }, (_, nth) => Number(values.first) + nth * stride);
const rows: (readonly Search[])[] = [];
for (const { protocol, name } of mutants.filter(({ name }) => new RegExp(values.only).test(name))) {
  const searches: Search[] = [];
  for (const first of starts) searches.push(await search(protocol.name, name, first));
  console.log(`${protocol.name.padEnd(11)} ${name.padEnd(32)} ${searches.map(({ text }) => text).join(', ')}`);
  rows.push(searches);
}
for (const [nth, first] of starts.entries()) {
  const seconds = rows.map((searches) => searches[nth]?.seconds ?? Infinity);
  const caught = `${seconds.filter(Number.isFinite).length} of ${rows.length} caught within ${values.seconds} s`;
  console.log(`from seed ${first}: ${caught}; median ${median(seconds).toFixed(1)} s`);
}
