/**
 * `npm run bench paths`: the CPU time and the memory of each command and each function of the API, and how they grow
 * with the input. README.md has the options.
 */
import { parseArgs } from 'node:util';
import { itemAt } from '../../../src/base/lists.ts';
import { ExitCode } from '../../../src/judge/exit-codes.ts';
import { freePorts } from '../../support/free-ports.ts';
import { selectByName } from '../names.ts';
import { interruptSignal, requirePerf } from '../perf.ts';
import { heading, rowText } from '../table.ts';
import { apiPaths } from './api.ts';
import { commandPaths } from './commands.ts';
import { Runner } from './measure.ts';
import type { Path } from './path.ts';
import { type Costs, growthOfInput, type Measurement, rowOf, summaryLines } from './summary.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    checkout: { type: 'string', default: '.' },
    against: { type: 'string' },
    seconds: { type: 'string', default: '15' },
  },
});

/** Prints an error and returns undefined, so that one broken path does not cost the other rows. */
async function costsOf({ name, size, exitCode, invocation }: Path, runner: Runner): Promise<Costs | undefined> {
  const [count = 0] = size ?? [];
  const usual = await runner.measure(invocation(count), exitCode);
  const isLargeNeeded = size !== undefined && usual.kind === 'finished';
  const large = isLargeNeeded ? await runner.measure(invocation(count * growthOfInput), exitCode) : undefined;
  if (usual.kind !== 'error' && large?.kind !== 'error') return { usual, large };
  for (const result of [usual, large]) if (result?.kind === 'error') console.error(`${name}: ${result.reason}`);
  process.exitCode = ExitCode.failed;
  return undefined;
}

if (!/^[1-9]\d*$/.test(values.seconds))
  throw new Error(`--seconds needs a positive integer, found "${values.seconds}"`);
requirePerf();
const paths = selectByName([...commandPaths(itemAt(await freePorts(), 0)), ...apiPaths], positionals);
const limits = { maxSeconds: Number(values.seconds), signal: interruptSignal() };
const ownRunner = new Runner(values.checkout, limits);
const otherRunner = values.against === undefined ? undefined : new Runner(values.against, limits);

const measurements: Measurement[] = [];
console.log(heading);
try {
  for (const path of paths) {
    const own = await costsOf(path, ownRunner);
    if (own === undefined) continue;
    const measurement = { path, own, other: otherRunner && (await costsOf(path, otherRunner)) };
    measurements.push(measurement);
    console.log(rowText(rowOf(measurement)));
  }
} catch (error) {
  if (!limits.signal.aborted) throw error;
  console.log(`\nInterrupted after ${measurements.length} of ${paths.length} rows.`);
  process.exitCode = ExitCode.interrupted;
} finally {
  ownRunner.close();
  otherRunner?.close();
}
console.log(summaryLines(measurements).join('\n'));
