/**
 * The full history of one client in one room: membership intervals, skipped positions, and deliveries at wrong
 * positions. Most clients have a single interval and deliver in order; for them `members.ts` keeps four integers
 * instead. An *incarnation* is one process of the client, from boot to crash. A *position* is the sequence number of a
 * message in the room. A *durable* client remembers its deliveries across restarts.
 */
import type { MessageId } from '../../contract/index.ts';

/** Both ends are inclusive. */
interface PositionRange {
  readonly from: number;
  readonly to: number;
}

/** A set of positions, stored as ranges. Clients skip seldom, but sometimes long ranges. */
export class RangeSet {
  /** Sorted and disjoint. */
  #ranges: readonly PositionRange[] = [];

  has(position: number): boolean {
    return this.#ranges.some(({ from, to }) => from <= position && position <= to);
  }

  /** Both ends are inclusive. */
  add(from: number, to: number): void {
    this.remove(from, to);
    const ranges = [...this.#ranges, { from, to }];
    this.#ranges = ranges.sort((a, b) => a.from - b.from);
  }

  /** Both ends are inclusive. */
  remove(from: number, to: number): void {
    this.#ranges = this.#ranges.flatMap((range) => {
      if (range.to < from || to < range.from) return [range];
      const rest: PositionRange[] = [];
      if (range.from < from) rest.push({ from: range.from, to: from - 1 });
      if (range.to > to) rest.push({ from: to + 1, to: range.to });
      return rest;
    });
  }

  /** The lowest position from this one on that is not in the set. */
  nextOutside(position: number): number {
    let end = position;
    for (const { from, to } of this.#ranges) if (from <= end && end <= to) end = to + 1;
    return end;
  }

  /** The highest position up to this one that is not in the set. */
  previousOutside(position: number): number {
    let start = position;
    for (const { from, to } of this.#ranges.toReversed()) if (from <= start && start <= to) start = from - 1;
    return start;
  }

  /** The lowest position of this set that is not in `others` and not ignored. */
  firstOutside(others: RangeSet, isIgnored: (position: number) => boolean): number | undefined {
    for (const { from, to } of this.#ranges) {
      for (let position = others.nextOutside(from); position <= to; position = others.nextOutside(position + 1)) {
        if (!isIgnored(position)) return position;
      }
    }
    return undefined;
  }

  copyFrom(other: RangeSet): void {
    this.#ranges = other.#ranges;
  }
}

/** The end of an open interval. */
export const noEnd = 0x7fff_ffff;

/**
 * How a delivery relates to the client's earlier ones. `next`: the next position. `ahead`: positions were skipped.
 * `behind`: a skipped position. `again`: a delivered position. `non-member`: the client is no member at this position.
 */
export type DeliveryPlacement = 'next' | 'ahead' | 'behind' | 'again' | 'non-member';

/** How a delivery, or a message that a replica applies, relates to the earlier ones of the same node. */
export interface DeliveryOrder {
  readonly placement: DeliveryPlacement;
  /** Whether the client delivered this message before: in this incarnation, or in any if the client is durable. */
  readonly isRepeat: boolean;
  /** The position that should have come next. */
  readonly expected: number;
}

/** The deliveries that a client has stored on disk in earlier incarnations: everything up to `upTo`, except `holes`. */
export interface StoredDeliveries {
  readonly upTo: number;
  readonly holes: readonly number[];
}

/** Covers the positions `start + 1` to `until`. */
export class MembershipInterval {
  readonly start: number;
  until = noEnd;
  /** Whether the client must deliver the positions of this interval. False once the client has requested to leave. */
  due: boolean;
  /** The highest position delivered in this incarnation; at first `start`. */
  cursor: number;
  /** The highest position delivered in any incarnation; at least `cursor`. */
  maxCursor: number;
  /** Positions up to `cursor` that this incarnation did not deliver. */
  readonly skipped = new RangeSet();
  /** Positions up to `maxCursor` that no incarnation delivered. */
  readonly missing = new RangeSet();

  constructor(start: number, due: boolean) {
    this.start = start;
    this.due = due;
    this.cursor = start;
    this.maxCursor = start;
  }

  covers(position: number): boolean {
    return this.start < position && position <= this.until;
  }

  /** Whether this incarnation delivered the position. */
  wasDelivered(position: number): boolean {
    return this.covers(position) && position <= this.cursor && !this.skipped.has(position);
  }

  /**
   * A delivery at `position`. `matchesLog` is false if another message belongs there. `truncated` are
   * positions lost to retention.
   */
  deliver(position: number, matchesLog: boolean, truncated: RangeSet): DeliveryPlacement {
    if (this.wasDelivered(position)) return 'again';
    const { cursor, maxCursor } = this;
    const wasEverDelivered = position <= maxCursor && !this.missing.has(position);
    if (position > cursor + 1) this.skipped.add(cursor + 1, position - 1);
    if (position > maxCursor + 1) this.missing.add(maxCursor + 1, position - 1);
    this.advanceTo(position);
    this.skipped.remove(position, position);
    this.missing.remove(position, position);
    if (!matchesLog) {
      this.skipped.add(position, position);
      if (!wasEverDelivered) this.missing.add(position, position);
    }
    if (position <= cursor) return 'behind';
    return position <= truncated.nextOutside(cursor + 1) ? 'next' : 'ahead';
  }

  /** No incarnation delivered this position, which is at or below `cursor`. */
  addMissing(position: number): void {
    this.skipped.add(position, position);
    this.missing.add(position, position);
  }

  /** Nothing up to `position` is expected any more. */
  advanceTo(position: number): void {
    this.cursor = Math.max(this.cursor, position);
    this.maxCursor = Math.max(this.maxCursor, position);
  }
}

export class MembershipHistory {
  readonly intervals: MembershipInterval[] = [];
  /** The protocol does not report joins, so the client's first delivery starts its membership. */
  isJoinUnreported = false;
  #isDurable = false;
  #incarnation = 0;
  /** Messages delivered at a wrong position, with the latest incarnation that did so. */
  readonly #deliveredElsewhere = new Map<MessageId, number>();
  /** Positions at which a wrong message was delivered. */
  readonly #wrongPositions = new Set<number>();
  /** Positions lost to retention, as reported in this incarnation and in all. */
  readonly #truncated = new RangeSet();
  readonly #everTruncated = new RangeSet();

  /** Whether this incarnation delivered the message. `logPosition` is its position in the room's log, or 0. */
  hasDelivered(messageId: MessageId, logPosition: number): boolean {
    const incarnation = this.#deliveredElsewhere.get(messageId);
    if (incarnation !== undefined && (this.#isDurable || incarnation === this.#incarnation)) return true;
    return this.intervals.some((interval) => interval.wasDelivered(logPosition));
  }

  /** The position that should have come next instead of `position`. */
  expected(position: number): number {
    return this.#truncated.nextOutside((this.#intervalAt(position)?.cursor ?? 0) + 1);
  }

  deliver(position: number, messageId: MessageId, matchesLog: boolean): DeliveryPlacement {
    let interval = this.#intervalAt(position);
    if (interval === undefined && this.isJoinUnreported) {
      interval = new MembershipInterval(position - 1, false);
      this.intervals.push(interval);
    }
    if (interval === undefined || !matchesLog) this.#deliveredElsewhere.set(messageId, this.#incarnation);
    if (!matchesLog) this.#wrongPositions.add(position);
    return interval === undefined ? 'non-member' : interval.deliver(position, matchesLog, this.#truncated);
  }

  /** Starts an interval after `position`. If the client is already a member, its open interval ends there. */
  join(position: number, due: boolean): void {
    const current = this.intervals.at(-1);
    if (current?.until === noEnd) current.until = position;
    this.intervals.push(new MembershipInterval(position, due));
  }

  leave(position: number): void {
    const current = this.intervals.at(-1);
    if (current?.until === noEnd) current.until = position;
  }

  requestLeave(): void {
    for (const interval of this.intervals) interval.due = false;
  }

  /** A new incarnation begins, and the client is not durable. */
  forget(): void {
    this.#incarnation++;
    this.#truncated.copyFrom(new RangeSet());
    for (const interval of this.intervals) {
      interval.cursor = interval.start;
      interval.skipped.copyFrom(new RangeSet());
    }
  }

  /** The client turns out to be durable. From now on, deliveries of all incarnations count. */
  markDurable(): void {
    if (this.#isDurable) return;
    this.#isDurable = true;
    this.#truncated.copyFrom(this.#everTruncated);
    for (const interval of this.intervals) {
      interval.cursor = interval.maxCursor;
      interval.skipped.copyFrom(interval.missing);
    }
  }

  /** Earlier incarnations delivered everything up to `cursor`, except `holes`. */
  resume(cursor: number, holes: readonly number[]): void {
    for (const interval of this.intervals) {
      if (interval.start >= cursor) continue;
      const previousMax = interval.maxCursor;
      interval.advanceTo(Math.min(cursor, interval.until));
      for (const hole of holes) {
        if (hole > previousMax && hole <= interval.maxCursor) interval.addMissing(hole);
      }
    }
  }

  /** Positions `from` to `to` are lost to retention. Other missing positions are not exempt. */
  truncate(from: number, to: number): void {
    this.#truncated.add(from, to);
    this.#everTruncated.add(from, to);
  }

  /** The highest position up to this one that is not lost to retention. */
  lastRetained(position: number): number {
    return this.#everTruncated.previousOutside(position);
  }

  /**
   * The first position up to `highest` that the client must deliver, was never delivered, and is not lost to retention.
   * `messageIdAt` returns the message at a position: null if the position does not matter, undefined if it is empty. A
   * message delivered at a wrong position is not missing.
   */
  firstMissing(highest: number, messageIdAt: (position: number) => MessageId | undefined | null): number | undefined {
    const isIgnored = (position: number) => {
      const messageId = messageIdAt(position);
      if (messageId === null) return true;
      return messageId === undefined ? this.#wrongPositions.has(position) : this.#deliveredElsewhere.has(messageId);
    };
    for (const { due, until, maxCursor, missing } of this.intervals) {
      if (!due) continue;
      const skipped = missing.firstOutside(this.#everTruncated, isIgnored);
      if (skipped !== undefined && skipped <= highest) return skipped;
      const end = Math.min(highest, until);
      let position = this.#everTruncated.nextOutside(maxCursor + 1);
      while (position <= end && isIgnored(position)) position = this.#everTruncated.nextOutside(position + 1);
      if (position <= end) return position;
    }
    return undefined;
  }

  /** Like `firstMissing` for one position, but a message delivered only at a wrong position counts as missing. */
  isMissing(position: number): boolean {
    const interval = this.#intervalAt(position);
    if (interval?.due !== true || this.#everTruncated.has(position)) return false;
    return position > interval.maxCursor || interval.missing.has(position);
  }

  isDue(position: number): boolean {
    return this.#intervalAt(position)?.due === true;
  }

  isMember(position: number): boolean {
    return this.#intervalAt(position) !== undefined;
  }

  /** Whether anything was delivered after the end of an interval. */
  get deliveredAfterLeave(): boolean {
    return this.intervals.some(({ maxCursor, until, start }) => maxCursor > Math.max(until, start));
  }

  /** If a member joins again without having left, two intervals touch. The newest one wins. */
  #intervalAt(position: number): MembershipInterval | undefined {
    return this.intervals.findLast((interval) => interval.covers(position));
  }
}
