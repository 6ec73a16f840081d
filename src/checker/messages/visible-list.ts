/**
 * The message list that one client displays for a room, and the messages that have left it. Nothing is checked here.
 */
import { excerptOf } from '../../base/lists.ts';
import type { MessageId } from '../../contract/index.ts';
import type { EventOf } from './events.ts';
import { type MessageRecord, nameOfMessage, never } from './records.ts';

export interface VisibleEntry {
  readonly id: MessageId;
  /** Undefined for a tombstone, for a pending entry that may end within its id, and for a message that nobody sent. */
  readonly message: MessageRecord | undefined;
  /** The displayed version: the original message or an edit. Undefined if the text is altered or unknown. */
  readonly version: MessageRecord | undefined;
  readonly isPending: boolean;
  /**
   * The nearest message at or above this entry that is neither pending nor a duplicate. Only those are checked for
   * order.
   */
  last?: MessageRecord | undefined;
  /** Among the order-checked messages up to this entry, the one that was sent last. */
  newest?: MessageRecord | undefined;
  /** The highest Lamport timestamp of the order-checked messages up to this entry. */
  logicalTime?: number;
}

/** Records that a message has disappeared from the middle of the list. `above` is the entry that preceded it. */
interface Hole {
  readonly above: MessageRecord;
  readonly sinceUs: number | undefined;
}

export class VisibleList {
  /** Oldest first. */
  readonly entries: VisibleEntry[] = [];
  isFromStart = false;
  /** The application state that the client reports with the list, as JSON. */
  state: string | undefined;
  /** The number of the latest event that removed all entries of the list: a restart or a reload. */
  resetSeq = -1;
  /** Messages that were sent up to this event may have scrolled out at the top of the list. */
  scrolledSeq = -1;
  /**
   * The messages that have left the list since `resetSeq`: from below another entry (`holes`), or at the top
   * (`scrolledOut`). Invariant: the `above` of each hole is still in the list.
   */
  readonly holes = new Map<MessageRecord, Hole>();
  readonly scrolledOut = new Set<MessageRecord>();
  /** The messages of which a non-pending entry was removed since the last reload, even if a duplicate entry remains. */
  readonly thinned = new Set<MessageRecord>();
  readonly #copies = new Map<MessageRecord, { settled: number; pending: number; version?: VisibleEntry['version'] }>();

  /** The messages of the non-pending entries, oldest first. */
  get messages(): readonly MessageRecord[] {
    return this.entries.flatMap((entry) => settledOf(entry) ?? []);
  }

  get oldest(): MessageRecord | undefined {
    return this.entries.find(settledOf)?.message;
  }

  /** The ids of the non-pending entries that match no sent message, such as the tombstones of deleted messages. */
  get placeholderIds(): ReadonlySet<MessageId> {
    return new Set(this.entries.flatMap(({ id, message, isPending }) => (message || isPending ? [] : id)));
  }

  /** Whether the list shows the message without marking it as pending. */
  has(message: MessageRecord): boolean {
    return this.#settledCount(message) > 0;
  }

  hasPending(message: MessageRecord): boolean {
    return (this.#copies.get(message)?.pending ?? 0) > 0;
  }

  /** Returns the version of the message in its most recently added non-pending entry. */
  versionOf(message: MessageRecord): VisibleEntry['version'] {
    return this.has(message) ? this.#copies.get(message)?.version : undefined;
  }

  /** Whether the list has more than one entry for the message, including pending entries. */
  hasTwice(message: MessageRecord): boolean {
    const { settled = 0, pending = 0 } = this.#copies.get(message) ?? {};
    return settled + pending > 1;
  }

  /** Returns the index of the message's first non-pending entry, or -1 if it has none. */
  indexOf(message: MessageRecord): number {
    return this.entries.findIndex((entry) => settledOf(entry) === message);
  }

  /** Applies an update to the list. Returns the index at which the added entries begin. */
  change(event: EventOf<'listed'>, added: readonly VisibleEntry[]): number {
    const { keptAbove, keptBelow, isFromStart, state = this.state, seq, atUs } = event;
    const { entries } = this;
    const start = Math.min(keptAbove, entries.length);
    const below = entries.splice(Math.max(start, entries.length - keptBelow));
    const removed = entries.splice(start);
    let above = entries.findLast(settledOf)?.message;
    const counts = removed
      .flatMap((entry) => settledOf(entry) ?? [])
      .map((each) => [each, this.#settledCount(each)] as const);
    for (const entry of added) this.#count(entry, 1);
    for (const entry of removed) this.#count(entry, -1);
    for (const entry of [...added, ...below]) entries.push(entry);
    this.isFromStart = isFromStart;
    this.state = state;
    // One update of the list may both scroll a message out at the top, and add a duplicate of it at the bottom.
    const { oldest } = this;
    const scrolledCount = above === undefined ? counts.findIndex(([message]) => message === oldest) : 0;
    for (const [nth, [message, countBefore]] of counts.entries()) {
      if (nth < scrolledCount || this.#settledCount(message) < countBefore) this.thinned.add(message);
      if (this.has(message)) above = message;
      else if (above === undefined) this.scrolledOut.add(message);
      else this.holes.set(message, { above, sinceUs: atUs });
    }
    for (const [message, hole] of this.holes) if (!this.has(hole.above)) this.holes.delete(message);
    if (above === undefined && !below.some(settledOf)) this.#reset(seq);
    return start;
  }

  /** Empties the list, because the client's process has ended. */
  clear(seq: number): void {
    this.entries.length = 0;
    this.isFromStart = false;
    this.state = undefined;
    this.#copies.clear();
    this.#reset(seq);
  }

  /** Returns an excerpt of the list around these messages or, if they are absent, around where `message` belongs. */
  describe(message: MessageRecord, other = message): string {
    const { entries } = this;
    const isOwn = (entry: VisibleEntry) => entry.message === message || entry.message === other;
    const own = entries.flatMap((entry, index) => (isOwn(entry) ? index : []));
    // Estimate the position from the acknowledgement or first delivery, because a message may wait in its sender's
    // outbox long after the send.
    const placedSeq = message.committedSeq === never ? message.sentSeq : message.committedSeq;
    const place = entries.findLastIndex((entry) => (entry.message?.committedSeq ?? never) < placedSeq);
    return this.#excerptAround(own.length > 0 ? own : [place, place + 1]);
  }

  describeEntry(entry: VisibleEntry): string {
    return this.#excerptAround([this.entries.indexOf(entry)]);
  }

  #excerptAround(indices: readonly number[]): string {
    const names = this.entries.map(({ id, isPending }) => `${nameOfMessage(id)}${isPending ? ' (pending)' : ''}`);
    return excerptOf(names, indices);
  }

  #settledCount(message: MessageRecord): number {
    return this.#copies.get(message)?.settled ?? 0;
  }

  #count({ message, version, isPending }: VisibleEntry, change: 1 | -1): void {
    if (message === undefined) return;
    const copies = this.#copies.get(message) ?? { settled: 0, pending: 0 };
    copies[isPending ? 'pending' : 'settled'] += change;
    if (change === 1 && !isPending) copies.version = version;
    if (copies.settled + copies.pending > 0) this.#copies.set(message, copies);
    else this.#copies.delete(message);
    if (copies.settled === 0) return;
    this.holes.delete(message);
    this.scrolledOut.delete(message);
  }

  #reset(seq: number): void {
    this.resetSeq = seq;
    this.holes.clear();
    this.scrolledOut.clear();
    this.thinned.clear();
  }
}

export function settledOf({ message, isPending }: VisibleEntry): MessageRecord | undefined {
  return isPending ? undefined : message;
}
