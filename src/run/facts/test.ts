/** Attributes a violation to one test of its run. It uses only the recorded history, and repeats no run. */

import type { MessageRecord } from '../../checker/index.ts';
import type { Violation } from '../../contract/index.ts';
import { classOfFault } from '../../scenario/fault-catalogue.ts';
import type { Execution } from '../execution.ts';
import { finalCrashName, type TestResult } from '../result.ts';

const never = Number.POSITIVE_INFINITY;

/** These faults may damage files, and only a later restart shows that. */
const storageClasses: readonly unknown[] = ['power-loss', 'posix-power-loss', 'disk-errors'];

/**
 * Returns the test in which the violation's message was sent or destroyed, or else the test in which the violation was
 * detected. Returns null if no test had begun. A violation that appears only after the final crash of all servers is
 * attributed to that crash, unless the test had a storage fault:
 *
 * 1. In one test, the write of m1 fails, and the server keeps m1 in memory. In the next test, the server gets m2.
 * 2. The final crash hits the server, and a fresh client gets neither message.
 * 3. The loss of m1 belongs to the test with the failed write. The loss of m2 belongs to the final crash.
 */
export function testOf(
  violation: Violation,
  shownUs: number,
  tests: readonly TestResult[],
  execution: Execution,
): string | null {
  const { checker, phases, simulator } = execution;
  const message = checker.messages.messages.get(violation.messageId ?? '');
  const atUs = (message && timeOfDamage(violation, message, execution)) ?? shownUs;
  const own = tests.findLast(({ startUs }) => startUs <= atUs);
  if (own === undefined) return null;
  // The final crash happens in the same microsecond in which the preceding read ends, so equality means before the
  // crash.
  if (shownUs <= phases.finalReads.firstCrashUs) return own.name;
  if (atUs > phases.finalReads.firstCrashUs) return finalCrashName;
  const isAtFreshClient = simulator.standbyNodes.some(({ id }) => id === violation.nodes[0]);
  if (!isAtFreshClient) return shownUs < membersEndUs(execution) ? finalCrashName : own.name;
  const mayBeDamaged = [...own.faults.keys()].some((name) => storageClasses.includes(classOfFault(name)));
  return mayBeDamaged ? own.name : finalCrashName;
}

/**
 * Returns when a replica overwrote the message, or a restart removed it from the history. Otherwise returns its send
 * time.
 */
function timeOfDamage({ check, kind, atUs }: Violation, message: Readonly<MessageRecord>, { checker }: Execution) {
  if (check === 'overwritten') return atUs;
  const isTaken = kind === 'lost' && message.firstReceiver !== undefined;
  const takenSeq = checker.messages.historyLosses.takenSeqOf(message) ?? never;
  return isTaken && takenSeq !== never ? checker.history.eventTimes.of(takenSeq).atUs : message.sentUs;
}

/**
 * Returns the time of the final crash, after which room members receive nothing. A violation of a member with a later
 * time is only a wait that expired at the end of the run.
 */
function membersEndUs({ checker, simulator }: Execution): number {
  const { finalCrashSeq } = checker.messages.faults;
  return finalCrashSeq === never ? simulator.nowUs : checker.history.eventTimes.of(finalCrashSeq).atUs;
}
