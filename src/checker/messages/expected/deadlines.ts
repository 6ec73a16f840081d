/**
 * Says by when a message is expected. It is overdue after `heal.within` without a disturbance that stalls its path, and
 * without progress of the backlog ahead of it. With a `heal.within` of 60 s:
 *
 * 1. m1 is sent at 0 s, so it is due at 60 s.
 * 2. A partition lasts from 50 s to 70 s. Now m1 is due at 130 s.
 * 3. Its receiver gets an older message at 100 s. Now m1 is due at 160 s.
 * 4. A crash at 170 s comes too late. It does not move the deadline.
 */
import type { Assumption } from '../events.ts';
import type { DeliveryPath, Disturbance } from '../exempt/disturbances.ts';
import { effects } from '../exempt/disturbances.ts';
import type { Facts } from '../facts.ts';
import { type Interval, type MessageRecord, never } from '../records.ts';

type Span = Pick<Interval, 'startUs' | 'endUs'>;

interface Wait extends Span {
  /** The faults that count although the history does not show them. Default: all, so that no finding rests on a guess. */
  readonly assumes?: readonly Assumption[] | undefined;
}

/** The end of the latency limit of a message that the system has. Until then, it is in flight. */
export function dueUsOf({ committedUs, sentUs }: MessageRecord, { disturbances, latencyLimitUs }: Facts): number {
  return disturbances.deadlineUs(committedUs ?? sentUs ?? never, latencyLimitUs);
}

/** The progress of a backlog takes long to find, so it is looked for only if the disturbances do not explain the wait. */
export function isOverdue(path: DeliveryPath, wait: Wait, facts: Facts): boolean {
  return isRecoveryDue(path, wait, facts) && isRecoveryDue(path, wait, facts, backlogProgress(path, facts));
}

/** Whether `heal.within` passes during the wait, without a disturbance and without an item of `progress`. */
export function isRecoveryDue(path: DeliveryPath, wait: Wait, facts: Facts, progress: readonly Span[] = []): boolean {
  const { disturbances, recoveryLimitUs } = facts;
  const { startUs: fromUs, endUs: untilUs, assumes } = wait;
  if (fromUs === undefined || untilUs === undefined || untilUs - fromUs <= recoveryLimitUs) return false;
  const counts = ({ assumption }: Disturbance) => assumption === undefined || (assumes?.includes(assumption) ?? true);
  const busy = [...disturbances.on(path, effects.stalls).filter(counts), ...progress];
  let dueUs = disturbances.deadlineUs(fromUs, recoveryLimitUs);
  for (const { startUs = 0, endUs = never } of busy.sort((a, b) => (a.startUs ?? 0) - (b.startUs ?? 0))) {
    if (startUs <= dueUs) dueUs = Math.max(dueUs, disturbances.deadlineUs(endUs, recoveryLimitUs));
  }
  return dueUs < untilUs;
}

/** Whether the first message may be queued ahead of the second. Messages sent close together may be reordered. */
export function isAhead({ sentUs: otherUs = 0 }: MessageRecord, { sentUs = 0 }: MessageRecord, facts: Facts): boolean {
  return otherUs <= sentUs + facts.latencyLimitUs;
}

/**
 * Returns the times at which the backlog ahead of this message moved: its receivers got an earlier message in any room,
 * or an earlier message in its sender's outbox got an outcome.
 */
function backlogProgress({ message, receivers }: DeliveryPath, facts: Facts): readonly Span[] {
  const timesUs: (number | undefined)[] = [];
  const inAllRooms = receivers.flatMap(({ node }) =>
    facts.store.roomsOf(node).flatMap((room) => room.receiverOf(node) ?? []),
  );
  for (const { deliveries, incarnation } of new Set([...receivers, ...inAllRooms])) {
    for (const each of [deliveries, incarnation?.deliveries]) {
      each?.forEach((other, seq) => {
        if (isAhead(other, message, facts)) timesUs.push(facts.timeOf(seq));
      });
    }
  }
  for (let each = message.previousInOutbox; each !== undefined; each = each.previousInOutbox)
    timesUs.push(each.outcomeUs);
  return timesUs.filter((atUs) => atUs !== undefined).map((atUs) => ({ startUs: atUs, endUs: atUs }));
}
