/** Finds the messages that a read of a room's history lacks, and decides which of them it had to return. */
import type { Guarantees } from '../../../contract/index.ts';
import type { EventOf, HistoryFact } from '../events.ts';
import { descendantsOf } from '../order-graph.ts';
import { type ChangeRecord, deletionOf, type MessageRecord, never, type RoomRecord } from '../records.ts';

export type Read = Extract<HistoryFact, { type: 'read' }>;

/** Whether the read may contain the retry of an old message without its original, as a partial read can. */
export function mayHaveRetries({ extent }: Read, { delivery, history }: Guarantees): boolean {
  const isWholeHistory = extent === 'final' && history === 'all';
  return delivery === 'at-least-once' && !isWholeHistory;
}

export class ReadGaps {
  /**
   * The messages that were acknowledged or delivered before the read began, but not returned. Excludes deleted ones.
   */
  readonly missing: readonly MessageRecord[];
  /** The deletions that this read confirms: their messages are absent from a range that the read had to cover. */
  readonly deletions: readonly ChangeRecord[];
  /** The missing messages that the read had to return. */
  readonly expected: ReadonlySet<MessageRecord>;
  /**
   * The missing messages that are within retention, but may be older than the oldest entry that the reader displays.
   */
  readonly beforeList: ReadonlySet<MessageRecord>;
  /** Like `missing`, but including the deleted messages. */
  readonly #absent: readonly MessageRecord[];
  /** The messages that were not returned and may be deleted. Each may still use up a slot of a size-limited history. */
  readonly #deleted: readonly MessageRecord[];
  readonly #read: EventOf<'read'>;
  readonly #items: readonly MessageRecord[];
  readonly #mayHaveRetries: boolean;
  readonly #isOrdered: boolean;
  readonly #keepsRealTime: boolean;

  /**
   * `items` are the returned messages, including duplicates. If the reader displays only the newest messages,
   * `isInList` tests whether a message falls within that range.
   */
  constructor(
    room: RoomRecord,
    read: EventOf<'read'>,
    items: readonly MessageRecord[],
    guarantees: Guarantees,
    isInList?: (message: MessageRecord) => boolean,
  ) {
    this.#read = read;
    this.#items = items;
    this.#mayHaveRetries = mayHaveRetries(read, guarantees);
    this.#isOrdered = guarantees.order.includes('total');
    this.#keepsRealTime = guarantees.order.includes('real-time');
    const returned = new Set(items);
    this.#absent = room.messages.filter((message) => message.committedSeq < read.startedSeq && !returned.has(message));
    this.#deleted = room.changed.filter((message) => deletionOf(message) !== undefined && !returned.has(message));
    this.missing = this.#absent.filter((message) => deletionOf(message) === undefined);
    const denied = new Set(read.beyondHead);
    const covered = new Set(read.extent === 'final' ? this.#missingFrom(guarantees.history) : this.#missingInRange());
    const beforeList = isInList ? [...covered].filter((message) => !isInList(message)) : [];
    for (const message of beforeList) covered.delete(message);
    this.beforeList = new Set(beforeList.filter((message) => deletionOf(message) === undefined));
    this.deletions = [...covered].flatMap((message) => deletionOf(message) ?? []);
    this.expected = new Set(this.missing.filter((message) => covered.has(message) || denied.has(message.id)));
  }

  /** Whether the read returned every message that the `history` guarantee covers. */
  get isWhole(): boolean {
    return this.expected.size === 0 && this.beforeList.size === 0;
  }

  /** Whether the read has a message that is newer than this missing one. */
  skips(message: MessageRecord): boolean {
    return this.#items.some((item) => precedes(message, item));
  }

  /** Whether the read has the newest messages, and lacks only older ones. */
  get looksLikeRetention(): boolean {
    return this.#items.length > 0 && this.#missingAmongNewest(this.#items.length).every(deletionOf);
  }

  #missingFrom(history: Guarantees['history']): readonly MessageRecord[] {
    if (history === 'all') return this.#absent;
    if (typeof history === 'number') return this.#missingAmongNewest(history);
    const { atUs } = this.#read;
    if (history === 'none' || atUs === undefined) return this.#missingInRange();
    return this.#absent.filter(({ sentUs }) => sentUs !== undefined && atUs - sentUs < history.ageUs);
  }

  /**
   * Returns the missing messages that must be among the newest `count`. A message qualifies unless `count` others may
   * be newer. With a count of 3:
   *
   * 1. The messages a, b, c, d and e are acknowledged, one after the other.
   * 2. The read returns c and e.
   * 3. Only e is newer than d, so d is expected.
   * 4. With c, d and e, the history is full. So a and b are not expected.
   */
  #missingAmongNewest(count: number): readonly MessageRecord[] {
    const storedSeq = ({ appliedSeq, committedSeq }: MessageRecord) => Math.min(appliedSeq, committedSeq);
    const expected: MessageRecord[] = [];
    let missingCount = 0;
    for (const message of this.#absent.toSorted((a, b) => storedSeq(b) - storedSeq(a))) {
      const newerDeleted = this.#deleted.filter((other) => other !== message && !precedes(other, message));
      if (missingCount + newerDeleted.length + this.#countPossiblyNewer(message) >= count) continue;
      expected.push(message);
      if (deletionOf(message) === undefined) missingCount++;
    }
    return expected;
  }

  #countPossiblyNewer(message: MessageRecord): number {
    const items = this.#items;
    if (this.#mayHaveRetries) return items.filter(({ acknowledgedSeq }) => acknowledgedSeq > message.sentSeq).length;
    if (!this.#isOrdered || !this.#keepsRealTime) return items.filter((item) => !precedes(item, message)).length;
    return items.length - 1 - items.findLastIndex((item) => precedes(item, message));
  }

  /**
   * Returns the missing messages within the range that a partial read covers. Without a total order there is no range.
   * - The range starts at the read's first message. If that may be a retry of an older message, the range starts at the
   *   earliest acknowledgement of any returned message instead, because an acknowledged message is not retried.
   * - A page ends at its last message. Other reads extend to the newest message.
   */
  #missingInRange(): readonly MessageRecord[] {
    const items = [...new Set(this.#items)];
    const first = items[0];
    const last = items.at(-1);
    if (!this.#isOrdered) return [];
    if (first === undefined || last === undefined) return [];
    if (this.#mayHaveRetries && !this.#keepsRealTime) return [];
    const isBefore = this.#keepsRealTime ? precedes : precedesInGraph;
    const acknowledgedSeq = items.reduce((earliest, item) => Math.min(earliest, item.acknowledgedSeq), never);
    return this.#absent.filter((message) => {
      const isAfterStart = this.#mayHaveRetries ? acknowledgedSeq < message.sentSeq : isBefore(first, message);
      const isBeforeEnd = this.#read.extent !== 'page' || isBefore(message, last);
      return isAfterStart && isBeforeEnd;
    });
  }
}

function precedesInGraph(earlier: MessageRecord, later: MessageRecord): boolean {
  return descendantsOf([earlier], later.rank).has(later);
}

function precedes(earlier: MessageRecord, later: MessageRecord): boolean {
  return earlier.committedSeq < later.sentSeq || earlier.successors.includes(later);
}
