/**
 * Finds the messages that a read of a room's history must return and does not. Names that end in `At` are event
 * numbers. `extent` says whether the read covers a `page`, the `newest` part, or everything (`final`). `baseline` is
 * the result of the same read in a run without faults. A message is *committed* once it is confirmed or delivered.
 */
import type { HistoryFact } from './events.ts';
import { type MessageRecord, never, type Room } from './records.ts';

export type Read = Extract<HistoryFact, { type: 'read' }>;

/**
 * `items` are the returned messages without duplicates. With `mayHaveRetries`, an item may be a late second copy of an
 * old message, so the first item does not show where the read's range starts. Retries end at confirmation: a message
 * sent after any item was confirmed lies after the start.
 */
export function missingFromRead(
  room: Room,
  { extent, startedAt, baseline, items: rawItems }: Read,
  items: readonly MessageRecord[],
  mayHaveRetries: boolean,
): readonly MessageRecord[] {
  const returned = new Set(items);
  const missing = room.messages.filter((message) => message.committedAt < startedAt && !returned.has(message));
  const [first, last] = [items[0], items.at(-1)];
  const confirmedAt = items.reduce((earliest, item) => Math.min(earliest, item.confirmedAt), never);
  const isAfterStart = (message: MessageRecord) =>
    mayHaveRetries ? confirmedAt < message.sentAt : first !== undefined && precedes(first, message);
  const isInside = (message: MessageRecord) =>
    isAfterStart(message) && (extent === 'newest' || precedes(message, last!));
  if (extent !== 'final') return missing.filter(isInside);
  if (baseline === undefined) return missing;
  // The system keeps a window of its history. Faults shift the window, but must not shorten it or punch holes in it.
  const window = new Set(baseline);
  return missing.filter((message) => window.has(message.id) && (rawItems.length < window.size || isInside(message)));
}

/** The `successors` of a message are those that some client got directly after it. */
function precedes(earlier: MessageRecord, later: MessageRecord): boolean {
  return earlier.committedAt < later.sentAt || earlier.successors.includes(later);
}
