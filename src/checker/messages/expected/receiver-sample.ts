/**
 * Chooses the receivers that are still checked after very many violations. A log without `joined` makes each visitor a
 * member from the start, so 100,000 lines can have 100 million missing deliveries, which all have the same cause.
 */
import { partitionPoint } from '../../../base/lists.ts';
import type { MessageRecord, Receiver, RoomRecord } from '../records.ts';

/** Each receiver is checked until the history has so many violated deliveries. They take 0.2 s to check and to describe. */
export const findingsBeforeSample = 30_000;

/** Chooses among the receivers from `index` on, so that each missing message is checked for a receiver that lacks it. */
export function sampleReceivers(room: RoomRecord, index: number): ReadonlySet<Receiver> {
  const unchecked = [...room.messages];
  for (const receiver of room.receivers.slice(0, index)) removeMissing(unchecked, receiver);
  const rest = room.receivers.slice(index);
  // In an unfinished log, a message may be in flight for an early receiver. The last one shows that it was skipped.
  const chosen = new Set(rest.slice(-1));
  // The first receivers have the earliest violations, which a report shows. They may cost as much as the log itself.
  let budget = room.receivers.reduce((count, { deliveries }) => count + deliveries.size, 0);
  for (const receiver of rest) {
    if (budget < 0) break;
    if (!removeMissing(unchecked, receiver)) continue;
    chosen.add(receiver);
    budget -= room.sentBetween(receiver.joinedSeq, receiver.leavingSeq).length;
  }
  // The last visitor lacks what all earlier ones lack, so few receivers cover the other messages in this direction.
  for (const receiver of rest.reverse()) if (removeMissing(unchecked, receiver)) chosen.add(receiver);
  return chosen;
}

/**
 * Removes the messages of the membership that the receiver lacks. Returns whether there were any. A receiver that has left
 * or stopped may lack those after its last delivery, so it cannot stand in for others there.
 */
function removeMissing(messages: MessageRecord[], { joinedSeq, leavingSeq, deliveries, state }: Receiver): boolean {
  const lastSeq =
    state === 'member' ? leavingSeq : deliveries.messages().reduce((seq, { sentSeq }) => Math.max(seq, sentSeq), -1);
  const start = partitionPoint(messages, ({ sentSeq }) => sentSeq < joinedSeq);
  const end = partitionPoint(messages, ({ sentSeq }) => sentSeq <= Math.min(lastSeq, leavingSeq));
  let keptEnd = start;
  for (const message of messages.slice(start, end)) if (deliveries.has(message)) messages[keptEnd++] = message;
  return messages.splice(keptEnd, end - keptEnd).length > 0;
}
