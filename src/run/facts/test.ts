/** Attributes a violation to one test of its run. It uses only the recorded history, and repeats no run. */

import type { Violation } from '../../contract/index.ts';
import { classOfFault } from '../../scenario/fault-catalogue.ts';
import type { Execution } from '../execution.ts';
import { finalCrashName, type TestResult } from '../result.ts';
import { isAtFreshClient, isRevealedByFinalCrash, isStorageClass, type ViolationTimes } from './final-crash.ts';

/**
 * Returns the name of the test that a violation is blamed on, or null if no test had begun. A run executes several
 * tests in sequence, and may end by crashing all servers to check persistence.
 *
 * - A violation is blamed on the test that was running at `beganUs`, the time at which it became a violation.
 * - A violation that only the final crash reveals is blamed on `final-crash` instead.
 *
 * The last rule does not apply to a message from a test with a storage fault. For example, a disk write of m1 fails in
 * test A, and the server keeps m1 only in memory. The loss shows after the final crash, but is blamed on test A.
 */
export function testOf(
  violation: Violation,
  times: ViolationTimes,
  tests: readonly TestResult[],
  execution: Execution,
): string | null {
  const own = tests.findLast(({ startUs }) => startUs <= times.beganUs);
  if (own === undefined) return null;
  if (!isRevealedByFinalCrash(violation, times, execution)) return own.name;
  if (times.beganUs > execution.phases.finalReads.firstCrashUs) return finalCrashName;
  const mayBeDamaged = [...own.faults.keys()].some((name) => isStorageClass(classOfFault(name)));
  return mayBeDamaged && isAtFreshClient(violation, execution) ? own.name : finalCrashName;
}
