/**
 * Shrinks a missed percentile, by removing only faults. With fewer messages, clients or servers, the percentile would be
 * one that nobody has claimed: a case with one slow delivery would still fail after a fix that leaves 0.1% slow.
 */

import { faultsOf, nameOfFault, withOnlyFaults } from '../../../scenario/index.ts';
import type { PreparedScenario } from '../../load/prepare.ts';
import { type Failure, failureOfRun, missesPercentile } from '../failure.ts';
import type { CandidateRunner } from './candidate-runner.ts';
import { recordedRunOf } from './results.ts';

/** Returns `given` if it needs all its faults, and undefined if it no longer misses a percentile. */
export function withFewerFaults(
  system: PreparedScenario,
  given: Failure,
  runner: CandidateRunner,
  onShorter?: (failure: Failure) => void,
): Failure | undefined {
  let failure = given;
  for (const removed of faultsOf(given.case).map(nameOfFault)) {
    const smaller = withOnlyFaults(failure.case, (name) => name !== removed);
    const run = runner.reproduceUnrecorded(smaller, undefined);
    if (run === undefined || !missesPercentile(run.violation)) continue;
    failure = { ...failureOfRun(system, smaller, run, run.violation), found: given.found ?? recordedRunOf(given) };
    onShorter?.(failure);
  }
  const stillFails = failure !== given || runner.isOver || runner.reproduceUnrecorded(given.case, undefined);
  return stillFails ? failure : undefined;
}
