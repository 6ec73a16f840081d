/** Finds the messages that a read of a room's history must return and does not. */
import { lastOf } from '../../base/lists.ts';
import type { HistoryFact } from './events.ts';
import { type MessageRecord, never, type Room } from './records.ts';

export type Read = Extract<HistoryFact, { type: 'read' }>;

/**
 * `items` are the returned messages without duplicates. With `mayHaveRetries`, an item may be a late second copy of an
 * old message, so the first item does not show where the read's range starts. Retries end at confirmation: a message
 * sent after any item was confirmed lies after the start. Unless the room `isOrdered`, a page has no range.
 */
export function missingFromRead(
  room: Room,
  { extent, startedSeq, baseline, beyondHead, items: rawItems }: Read,
  items: readonly MessageRecord[],
  { mayHaveRetries, isOrdered }: { readonly mayHaveRetries: boolean; readonly isOrdered: boolean },
): readonly MessageRecord[] {
  const returned = new Set(items);
  const denied = new Set(beyondHead);
  const missing = room.messages.filter((message) => message.committedSeq < startedSeq && !returned.has(message));
  const first = items[0];
  const confirmedSeq = items.reduce((earliest, item) => Math.min(earliest, item.confirmedSeq), never);
  const isAfterStart = (message: MessageRecord) =>
    mayHaveRetries ? confirmedSeq < message.sentSeq : first !== undefined && precedes(first, message);
  const isInside = (message: MessageRecord) =>
    isAfterStart(message) && (extent === 'newest' || precedes(message, lastOf(items)));
  if (extent !== 'final')
    return missing.filter((message) => denied.has(message.id) || (isOrdered && isInside(message)));
  if (baseline === undefined) return missing;
  // The system keeps a window of its history. Faults shift the window, but must not shorten it or punch holes in it.
  const window = new Set(baseline);
  const isShort = rawItems.length < window.size;
  return missing.filter(
    (message) => denied.has(message.id) || (window.has(message.id) && (isShort || isInside(message))),
  );
}

function precedes(earlier: MessageRecord, later: MessageRecord): boolean {
  return earlier.committedSeq < later.sentSeq || earlier.successors.includes(later);
}
