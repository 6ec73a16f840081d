/** Attributes a violation to one test of its run. It uses only the recorded history, and repeats no run. */

import type { Violation } from '../../contract/index.ts';
import { classOfFault } from '../../scenario/fault-catalogue.ts';
import type { Execution } from '../execution.ts';
import { finalCrashName, type TestResult } from '../result.ts';

const never = Number.POSITIVE_INFINITY;

/** These faults may damage a server's files in a way that shows only when the server restarts later. */
const storageClasses: readonly unknown[] = ['power-loss', 'posix-power-loss', 'disk-errors'];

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
  { beganUs, shownUs }: { readonly beganUs: number; readonly shownUs: number },
  tests: readonly TestResult[],
  execution: Execution,
): string | null {
  const { phases, simulator } = execution;
  const own = tests.findLast(({ startUs }) => startUs <= beganUs);
  if (own === undefined) return null;
  // Equal times mean "before the crash": the end-of-run crash of all servers happens in the microsecond in which the
  // history read before it ends.
  if (shownUs <= phases.finalReads.firstCrashUs) return own.name;
  if (beganUs > phases.finalReads.firstCrashUs) return finalCrashName;
  const isAtFreshClient = simulator.standbyNodes.some(({ id }) => id === violation.nodes[0]);
  if (!isAtFreshClient) return shownUs < membersEndUs(execution) ? finalCrashName : own.name;
  const mayBeDamaged = [...own.faults.keys()].some((name) => storageClasses.includes(classOfFault(name)));
  return mayBeDamaged ? own.name : finalCrashName;
}

/**
 * Returns the time of the crash of all servers that precedes the last history read, or the current time if there was
 * none. Room members receive nothing after that crash. So a later violation at a member is only an old timeout that
 * expired, and was not caused by the crash.
 */
function membersEndUs({ checker, simulator }: Execution): number {
  const { finalCrashSeq } = checker.messages.faults;
  return finalCrashSeq === never ? simulator.nowUs : checker.history.eventTimes.of(finalCrashSeq).atUs;
}
