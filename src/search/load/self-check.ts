/**
 * Checks that a run is a pure function of code, scenario and seed. The run is executed again, with a fresh instance of
 * the protocol's module in each simulated process, and must have the same digest. If not, bisection finds the first
 * event that differs. A run that exceeds a limit of wall time or memory is not checked, because its end varies.
 */
import type { Violation } from '../../contract/index.ts';
import { findFirstDifference } from '../../explain/divergence.ts';
import { outcomeOfRepetition } from '../../run/index.ts';
import type { NonDeterminism, SelfCheck } from '../../run/non-determinism.ts';
import type { RunOptions } from '../../run/options.ts';
import type { RunResult } from '../../run/result.ts';

export type CheckedResult = Pick<RunResult, 'seed' | 'digest' | 'findings' | 'limit' | 'endedEarly'>;

/** Repeats the run and compares its hash (`digest`). Returns undefined if a resource limit prevents the comparison. */
export function checkDeterminism(
  options: RunOptions,
  { seed, digest, findings, limit, endedEarly }: CheckedResult,
): SelfCheck | undefined {
  if (limit?.key === 'cut-off' || limit?.key === 'memory') return undefined;
  if (findings.some(exceedsLimit) || (limit !== null && endedEarly)) return undefined;
  const outcome = outcomeOfRepetition({ ...options, isolateProcesses: true }, digest);
  if (outcome === 'cut-off') return undefined;
  if (outcome === 'same') return { seed, divergence: undefined };
  const isShared = outcomeOfRepetition({ ...options, isolateProcesses: false }, digest) === 'same';
  return { seed, divergence: nonDeterminismOf(options, isShared) };
}

/** Describes a run that has differed in isolation. `isShared`: it is the same if its processes share their modules. */
export function nonDeterminismOf(options: RunOptions, isShared: boolean): NonDeterminism {
  return {
    cause: isShared ? 'shared' : 'unrepeatable',
    firstDifference: findFirstDifference(options, isShared),
    likelyCause: options.system.code.explainDivergence?.(),
  };
}

function exceedsLimit({ property, check }: Violation): boolean {
  return property === 'contract' && check === 'limit-exceeded';
}
