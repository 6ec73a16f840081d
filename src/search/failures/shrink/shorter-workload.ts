/**
 * The first stage of shrinking a long workload: bisects its number of messages. A file cannot list them all, so the
 * later passes have no result for a failure that needs the first 3,000. The result keeps its seed, and takes the place
 * of the original run.
 */

import type { PreparedScenario } from '../../load/prepare.ts';
import { type Failure, failureOfRun } from '../failure.ts';
import type { CandidateRunner } from './candidate-runner.ts';
import { maxListed } from './results.ts';

/**
 * Each candidate costs nearly a whole run, so the bisection ends when less than this share of the messages is in doubt.
 */
const precision = 1 / 16;

/** The later passes get the rest of the budget. */
const shareOfBudget = 0.5;

/** Returns `given` if a file can list its messages, or if no shorter workload fails. */
export function withShorterWorkload(
  system: PreparedScenario,
  given: Failure,
  runner: CandidateRunner,
  onShorter?: (failure: Failure) => void,
): Failure {
  const { digest, sharedRunDigest = digest } = given;
  const origin = sharedRunDigest !== undefined && { sharedRunDigest };
  let failure = given;
  let count = given.case.workload.broadcasts;
  let notFailing = 0;
  while (count > maxListed && count - notFailing > count * precision && !runner.hasUsed(shareOfBudget)) {
    const broadcasts = Math.floor((notFailing + count) / 2);
    const shorter = { ...given.case, workload: { ...given.case.workload, broadcasts } };
    const run = runner.reproduceUnrecorded(shorter, undefined);
    if (run === undefined) {
      notFailing = broadcasts;
      continue;
    }
    count = broadcasts;
    failure = { ...failureOfRun(system, shorter, run, run.violation), ...origin };
    onShorter?.(failure);
  }
  return failure;
}
