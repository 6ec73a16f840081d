/** A run may end by crashing all servers, to check persistence. These rules say what that crash is charged with. */

import type { Violation } from '../../contract/index.ts';
import type { FaultClass } from '../../scenario/index.ts';
import type { Execution } from '../execution.ts';

const never = Number.POSITIVE_INFINITY;

/** These faults may damage a server's files in a way that shows only when the server restarts later. */
export function isStorageClass(faultClass: FaultClass | undefined): boolean {
  return faultClass === 'power-loss' || faultClass === 'posix-power-loss' || faultClass === 'disk-errors';
}

/** The fault classes of a finding that only the final crash reveals. `earlier` were injected before that crash. */
export function classesAtFinalCrash(earlier: readonly FaultClass[]): readonly FaultClass[] {
  return earlier.some(isStorageClass) ? earlier.filter(isStorageClass) : ['crashes'];
}

/** When something became a violation, and when the run detected it. */
export interface ViolationTimes {
  readonly beganUs: number;
  readonly shownUs: number;
}

export function isRevealedByFinalCrash(
  violation: Violation,
  { beganUs, shownUs }: ViolationTimes,
  execution: Execution,
): boolean {
  const { firstCrashUs } = execution.phases.finalReads;
  // Equal times mean "before the crash": it happens in the microsecond in which the history read before it ends.
  if (shownUs <= firstCrashUs) return false;
  if (beganUs > firstCrashUs) return true;
  return isAtFreshClient(violation, execution) || shownUs < membersEndUs(execution);
}

export function isAtFreshClient({ nodes }: Violation, { simulator }: Execution): boolean {
  return simulator.standbyNodes.some(({ id }) => id === nodes[0]);
}

/**
 * Returns the time of the crash of all servers that precedes the last history read, or the current time if there was
 * none. Room members receive nothing after that crash. So a later violation at a member is only an old timeout that
 * expired, and was not caused by the crash.
 */
function membersEndUs({ checker, simulator }: Execution): number {
  const { finalCrashSeq } = checker.messages.disturbances;
  return finalCrashSeq === never ? simulator.nowUs : checker.history.eventTimes.of(finalCrashSeq).atUs;
}
