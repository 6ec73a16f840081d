/** Reduces the whole lists that a client reports to their changes, so that later steps cost only what has changed. */
import { messageOf } from '../../contract/bytes/index.ts';
import type { ListChange, Message } from '../../contract/index.ts';
import type { ReportedList } from './user-messages.ts';

const encoder = new TextEncoder();

export const emptyList: ReportedList = { texts: [], pending: [], fromStart: false };

/** `settled` are the messages that had no settled entry in the replaced part. An edit settles none. */
export function listChangeOf(
  before: ReportedList,
  after: ReportedList,
): { change: ListChange; settled: readonly Message[] } {
  const wasPending = new Set(before.pending);
  const isPending = new Set(after.pending);
  const isSame = (old: number, index: number) =>
    before.texts[old] === after.texts[index] && wasPending.has(old) === isPending.has(index);
  const oldLength = before.texts.length;
  const newLength = after.texts.length;
  const shorterLength = Math.min(oldLength, newLength);
  let keptAbove = 0;
  while (keptAbove < shorterLength && isSame(keptAbove, keptAbove)) keptAbove++;
  let keptBelow = 0;
  while (keptAbove + keptBelow < shorterLength && isSame(oldLength - keptBelow - 1, newLength - keptBelow - 1))
    keptBelow++;
  const known = new Set(
    before.texts
      .slice(keptAbove, oldLength - keptBelow)
      .filter((_, nth) => !wasPending.has(keptAbove + nth))
      .map((text) => text.split(' ', 1)[0]),
  );
  const settled: Message[] = [];
  const entries = after.texts.slice(keptAbove, newLength - keptBelow).map((text, nth) => {
    const entry = { message: messageOf(encoder.encode(text)), isPending: isPending.has(keptAbove + nth) };
    if (!entry.isPending && !known.has(text.split(' ', 1)[0])) settled.push(entry.message);
    return entry;
  });
  const state = after.state === undefined ? {} : { state: JSON.stringify(after.state) };
  return { change: { keptAbove, keptBelow, entries, isFromStart: after.fromStart, ...state }, settled };
}

export function settledMessagesOf({ texts, pending }: ReportedList): readonly Message[] {
  return texts.flatMap((text, index) => (pending.includes(index) ? [] : messageOf(encoder.encode(text))));
}
