/** Finds the messages that a client never got while it was a member of a room, and the delivery that skipped each. */
import { defined } from '../../../base/assert.ts';
import { itemAt } from '../../../base/lists.ts';
import { descendantsOf } from '../order-graph.ts';
import {
  type MessageCheckerOptions,
  type MessageRecord,
  never,
  type Receiver,
  type RoomRecord,
  unranked,
} from '../records.ts';
import type { UndeliveredMessages } from './undelivered.ts';

/** A message that a client never got, and the first later message that it did get (undefined if there is none yet). */
export type Gap = readonly [missing: MessageRecord, laterMessage: MessageRecord | undefined];

/** The event after which any new message follows this one in the order. */
type SkippedField = 'committedSeq' | 'lastAppliedSeq';

type Gaps = Map<MessageRecord, MessageRecord | undefined>;

/** The messages that a receiver never got. */
export interface Missing {
  /** Oldest first. */
  readonly gaps: readonly Gap[];
  /**
   * How many other messages the receiver did not get. They were sent while it was not a member, or were left out of the
   * search by the `candidates` filter.
   */
  readonly outsideCount: number;
}

/** Finds the missing messages of a room's receivers. It caches results, so it is only valid until the next event. */
export class GapFinder {
  readonly #room: RoomRecord;
  readonly #options: MessageCheckerOptions;
  /** A cache: clients that joined before the first message and have the same deliveries also miss the same messages. */
  readonly #byRange = new Map<string, Missing>();
  readonly #undelivered: UndeliveredMessages | undefined;

  /** With `undelivered`, the cost does not grow with the history, but `outsideCount` no longer checks the search. */
  constructor(room: RoomRecord, options: MessageCheckerOptions, undelivered?: UndeliveredMessages) {
    this.#room = room;
    this.#options = options;
    this.#undelivered = undelivered;
  }

  /**
   * Returns the messages that the receiver is missing. If `candidates` is given, only those messages are considered.
   */
  of(receiver: Receiver, candidates?: ReadonlySet<MessageRecord>): Missing {
    const { deliveries, joinedSeq, state, unacknowledgedJoinUs } = receiver;
    const { messages } = this.#room;
    if (deliveries.size === messages.length || joinedSeq === never)
      return { gaps: [], outsideCount: messages.length - deliveries.size };
    const isAcknowledgedMember = state === 'member' && unacknowledgedJoinUs === undefined;
    const expectsAll = isAcknowledgedMember && joinedSeq < itemAt(messages, 0).sentSeq;
    if (!expectsAll || candidates !== undefined) return this.#find(receiver, candidates);
    const undelivered = receiver.showsList ? undefined : this.#undelivered;
    const find = () =>
      undelivered ? this.#explain(receiver, undelivered.of(receiver, this.#room)) : this.#find(receiver);
    const { range } = deliveries;
    return range === undefined ? find() : this.#byRange.getOrInsertComputed(range, find);
  }

  /** Finds the deliveries that have skipped the messages. The receiver must get all messages of the room. */
  #explain(receiver: Receiver, undelivered: readonly MessageRecord[]): Missing {
    const room = this.#room;
    const { deliveries } = receiver;
    const earliest = (field: SkippedField) => undelivered.reduce((seq, each) => Math.min(seq, each[field]), never);
    const { order } = this.#options.guarantees;
    const later = new Set([
      ...undelivered.flatMap(({ successors, nextOfSender }) => successors.concat(nextOfSender ?? [])),
      ...(order.includes('real-time') ? room.sentBetween(earliest('committedSeq'), never) : []),
      ...(order.includes('total') ? room.appliedBetween(earliest('lastAppliedSeq'), never) : []),
    ]);
    const seqOf = (message: MessageRecord) => deliveries.get(message) ?? never;
    const delivered = [...later].filter((each) => deliveries.has(each)).sort((a, b) => seqOf(a) - seqOf(b));
    const gaps = this.#gapsAmong([undelivered], (message) => !deliveries.has(message), receiver, delivered);
    return { gaps, outsideCount: 0 };
  }

  /** `delivered` is in order of delivery, and has each message that may have skipped a missing one. */
  #gapsAmong(
    candidates: readonly Iterable<MessageRecord>[],
    isMissing: (message: MessageRecord) => boolean,
    receiver: Receiver,
    delivered: readonly MessageRecord[],
  ): readonly Gap[] {
    const { order } = this.#options.guarantees;
    // If no order is claimed, a later message of the same sender does not prove a loss, but is useful in the report.
    const gaps = skippedMessages(delivered, isMissing, order.includes('per-sender') || order.length === 0);
    for (const messages of candidates) {
      for (const message of messages) if (!gaps.has(message) && isMissing(message)) gaps.set(message, undefined);
    }
    if (gaps.size > 0) {
      if (order.includes('real-time')) addSkips(gaps, receiver, delivered, 'committedSeq', 'sentSeq');
      if (order.includes('total') && this.#room.applied.length > 0)
        addSkips(gaps, receiver, delivered, 'lastAppliedSeq', 'appliedSeq');
    }
    return [...gaps].sort(([a], [b]) => a.index - b.index);
  }

  #find(receiver: Receiver, candidates?: ReadonlySet<MessageRecord>): Missing {
    const room = this.#room;
    const { deliveries, joinedSeq, leavingSeq, leftSeq, expectedSeqs } = receiver;
    const delivered = deliveries.messages();
    const following = candidates ?? followingMessages(room, receiver, delivered);
    const isInMembership = (message: MessageRecord) => {
      if (receiver.isPlacedByLog(message)) return joinedSeq < message.appliedSeq && message.appliedSeq < leftSeq;
      return joinedSeq < receiver.expectedFrom(message) || following.has(message);
    };
    const isMissing = (message: MessageRecord) => {
      if (deliveries.has(message) || candidates?.has(message) === false) return false;
      return isInMembership(message);
    };
    const sent = candidates ? [] : room.sentBetween(joinedSeq, leavingSeq);
    const applied = candidates ? [] : room.appliedBetween(joinedSeq, leftSeq);
    const gaps = this.#gapsAmong(
      [sent, applied, following, expectedSeqs?.keys() ?? []],
      isMissing,
      receiver,
      delivered,
    );
    // Count the messages of the receiver's membership without relying on `gaps`. If the search above has overlooked a
    // missing message, the delivery counts then do not add up, and an assertion fails.
    const isSentInRange = ({ sentSeq }: MessageRecord) => joinedSeq < sentSeq && sentSeq <= leavingSeq;
    const isOutOfRange = (message: MessageRecord) => candidates !== undefined || !isSentInRange(message);
    const insideCount =
      countOf(sent, (message) => isInMembership(message) || deliveries.has(message)) +
      countOf([...delivered, ...gaps.map(([message]) => message)], isOutOfRange);
    return { gaps, outsideCount: room.messages.length - insideCount };
  }
}

function countOf(messages: readonly MessageRecord[], test: (message: MessageRecord) => boolean): number {
  return messages.reduce((count, message) => count + Number(test(message)), 0);
}

/**
 * Maps each missing message to the delivered message that skipped it. A delivery skips the earlier messages of the same
 * sender, and the messages that other receivers got before it.
 */
function skippedMessages(
  deliveries: readonly MessageRecord[],
  isMissing: (message: MessageRecord) => boolean,
  followsSenders: boolean,
): Gaps {
  const gaps: Gaps = new Map();
  for (const delivered of deliveries) {
    const reached = [delivered];
    for (const { predecessors, previousOfSender, room } of reached) {
      let ofSender = followsSenders ? previousOfSender : undefined;
      while (ofSender?.wasUnknown && isMissing(ofSender)) ofSender = ofSender.previousOfSender;
      for (const earlier of room.isOrderViolated ? [ofSender] : [...predecessors, ofSender]) {
        if (earlier === undefined || gaps.has(earlier)) continue;
        if (!isMissing(earlier)) continue;
        gaps.set(earlier, delivered);
        reached.push(earlier);
      }
    }
  }
  return gaps;
}

/**
 * Returns the messages that come after the member's deliveries in the total order. The member must get them even if
 * they were sent before it joined.
 */
function followingMessages(
  room: RoomRecord,
  { deliveries, state, unacknowledgedJoinUs }: Receiver,
  delivered: readonly MessageRecord[],
): ReadonlySet<MessageRecord> {
  // After an unacknowledged join, messages of an earlier membership may still arrive.
  if (unacknowledgedJoinUs !== undefined || room.isOrderViolated) return new Set();
  let maxRank = state === 'member' ? never : unranked;
  const roots: MessageRecord[] = [];
  for (const message of delivered) {
    maxRank = Math.max(maxRank, message.rank);
    if (message.successors.some((next) => !deliveries.has(next))) roots.push(message);
  }
  return descendantsOf(roots, maxRank);
}

/**
 * Records which delivery skipped each missing message, where event times prove the order of the two. A message precedes
 * another if its `earlier` field is less than the other's `later` field. With `committedSeq` and `sentSeq`:
 *
 * 1. m1 is acknowledged to c1.
 * 2. c2 sends m2, so m2 follows m1 in the order.
 * 3. c3 gets m2 without m1. It has skipped m1.
 */
function addSkips(
  gaps: Gaps,
  { deliveries }: Receiver,
  inOrder: readonly MessageRecord[],
  earlier: SkippedField,
  later: 'sentSeq' | 'appliedSeq',
): void {
  const waiting = [...gaps.keys()].filter((message) => message[earlier] !== never);
  waiting.sort((a, b) => b[earlier] - a[earlier]);
  const seqOf = (message: MessageRecord) => defined(deliveries.get(message), 'a delivery');
  for (const delivered of inOrder) {
    if (delivered[later] === never) continue;
    while ((waiting.at(-1)?.[earlier] ?? never) < delivered[later]) {
      const skipped = defined(waiting.pop(), 'a skipped message');
      const known = gaps.get(skipped);
      if (known === undefined || seqOf(delivered) < seqOf(known)) gaps.set(skipped, delivered);
    }
  }
}
