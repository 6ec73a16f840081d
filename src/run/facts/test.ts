/** Finds the test that a violation belongs to. Only the history decides. */

import type { MessageRecord } from '../../checker/index.ts';
import type { Violation } from '../../contract/index.ts';
import { classOfFault } from '../../scenario/fault-catalogue.ts';
import type { Execution } from '../execution.ts';
import { finalCrashName, type TestResult } from '../result.ts';

const never = Number.POSITIVE_INFINITY;

/** These faults may damage files, and only a later restart shows that. */
const storageClasses: readonly unknown[] = ['power-loss', 'posix-power-loss', 'disk-errors'];

/**
 * The test in which its message was sent or destroyed, or else in which it showed. Null without tests, and
 * before the first. A violation that only the final crash shows belongs to that crash, unless a disk had a fault:
 *
 * 1. In one test the write of m1 fails, and the server keeps m1 in memory. In the next, the server gets m2.
 * 2. The final crash hits the server, and a fresh client gets neither message.
 * 3. The loss of m1 belongs to the failed write. The loss of m2 belongs to the final crash.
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
  // The crash comes at the very time at which the read before it ends.
  if (shownUs <= phases.finalReads.firstCrashUs) return own.name;
  if (atUs > phases.finalReads.firstCrashUs) return finalCrashName;
  const isAtFreshClient = simulator.standbyNodes.some(({ id }) => id === violation.nodes[0]);
  if (!isAtFreshClient) return shownUs < membersEndUs(execution) ? finalCrashName : own.name;
  const mayBeDamaged = [...own.faults.keys()].some((name) => storageClasses.includes(classOfFault(name)));
  return mayBeDamaged ? own.name : finalCrashName;
}

/** A delivered message is fine until a replica overwrites it, or a restart takes it from the history. */
function timeOfDamage({ check, kind, atUs }: Violation, message: Readonly<MessageRecord>, { checker }: Execution) {
  if (check === 'overwritten') return atUs;
  const isTaken = kind === 'lost' && message.firstReceiver !== undefined;
  const takenSeq = checker.messages.historyLosses.takenSeqOf(message) ?? never;
  return isTaken && takenSeq !== never ? checker.history.eventTimes.of(takenSeq).atUs : message.sentUs;
}

/** Members get nothing after the final crash. A later time only means that a wait has ended with the run. */
function membersEndUs({ checker, simulator }: Execution): number {
  const { finalCrashSeq } = checker.messages.faults;
  return finalCrashSeq === never ? simulator.nowUs : checker.history.eventTimes.of(finalCrashSeq).atUs;
}
