import { type RunOptions, type RunResult, runCase } from '../../src/run/index.ts';

/** The result of a run, in which a misuse of tutti's API throws, as it does in a search. */
export function run(options: RunOptions): RunResult {
  return runCase({ rejectsMisuse: true, ...options }).result;
}
