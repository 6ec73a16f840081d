/**
 * Explains a failure by a similar run that holds (has no violation). A failure that was not shrunk is shrunk first,
 * because explaining unneeded faults says nothing.
 */

import type { Failure } from '../../failures/failure.ts';
import { shrink } from '../../failures/shrink/index.ts';
import { causesOf, type RunResult, runWithDetails, signatureOf } from '../../run/index.ts';
import { type PreparedScenario, prepareWith, runOptionsOf, withShortTimeLimit } from '../../scenario/loader/prepare.ts';
import { type Contrast, contrastOf } from './contrast.ts';

export type { Contrast } from './contrast.ts';

export interface Explanation {
  /** The shrunk failure. */
  readonly failure: Failure;
  /** Whether the failure had to be shrunk first. */
  readonly wasShrunkFirst: boolean;
  readonly result: RunResult;
  /**
   * The comparison of both runs. Undefined if the run fails whichever single element (a fault, an operation or a random
   * value) is removed.
   */
  readonly contrast: Contrast | undefined;
}

/** The most runs for shrinking. */
const shrinkRuns = 2_000;

/** The time limit for shrinking. Runs of programs are slow, so their failures may not become minimal. */
const shrinkMs = 60_000;

/**
 * Undefined if the run no longer violates the same rule (the failure's `signature`).
 *
 * @throws SetupError if scenario, protocol and schedule (the run's random choices) no longer fit each other.
 */
export function explain(
  prepared: PreparedScenario,
  failure: Failure,
  progress?: (activity: string) => void,
): Explanation | undefined {
  const isAlreadyShrunk = failure.counterexample !== undefined;
  const explained = isAlreadyShrunk ? failure : shrinkFirst(prepared, failure, progress);
  if (explained === undefined) return undefined;
  const scenario = explained === failure ? prepared : prepareWith(prepared, explained.scenario);
  if (scenario === undefined) throw new Error('a shrunk failure has an invalid scenario');
  const { schedule, violation } = explained;
  const runOptions = { ...runOptionsOf(scenario, schedule), keepGoing: false };
  const { result } = runWithDetails(runOptions, {});
  if (signatureOf(result) !== violation.signature) return undefined;
  progress?.('looking for the nearest run that holds');
  // A handler that never returns: each run would wait for the time limit.
  const exceedsLimit = violation.signature === 'contract/limit-exceeded';
  const causes = causesOf(runOptions, result);
  const compared = exceedsLimit ? withShortTimeLimit(scenario) : scenario;
  const contrast = contrastOf(compared, schedule, violation, causes.timeline);
  return {
    failure: explained,
    wasShrunkFirst: explained !== failure,
    result: { ...result, ...causes },
    contrast,
  };
}

function shrinkFirst(
  prepared: PreparedScenario,
  failure: Failure,
  progress: ((activity: string) => void) | undefined,
): Failure | undefined {
  const endMs = Date.now() + shrinkMs;
  return shrink(prepared, failure, {
    runs: shrinkRuns,
    isStopped: () => Date.now() >= endMs,
    progress: ({ elements, runs }) => progress?.(`shrinking: ${elements} elements after ${runs} runs`),
  });
}
