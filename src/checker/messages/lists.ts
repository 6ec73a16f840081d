/**
 * Checks the message lists that clients display to their users. Whenever a list changes, it is checked for duplicates
 * and order, from the changed index on. A list may lack messages for a while, because pages load in any order. After
 * recovery, it must have all expected messages from its oldest entry onward.
 */
import { countTimes, itemAt } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import type { Anomalies, Anomaly } from './anomalies.ts';
import { findEffect, mayHaveEffectBy } from './causality.ts';
import { mayStayPending } from './changes.ts';
import { ruleAgainstDuplicates } from './checks.ts';
import type { EventOf, HistoryPosition } from './events.ts';
import { exemptionOfRepeat, mayBeForgotten } from './exempt/table.ts';
import { isRecoveryDue } from './expected/deadlines.ts';
import type { Facts } from './facts.ts';
import type { OrderCheck } from './order.ts';
import { descendantsOf } from './order-graph.ts';
import {
  deletionOf,
  isUnacknowledged,
  type MessageRecord,
  nameOfMessage,
  never,
  type Receiver,
  type RoomRecord,
} from './records.ts';
import { settledOf, type VisibleEntry, VisibleList } from './visible-list.ts';

type MessagePredicate = (message: MessageRecord) => boolean;

/** Describes which messages a client's displayed list must contain, so that missing ones can be counted. */
export interface ListAccount {
  /** Tests whether a message that the client never displayed may simply be older than the oldest entry of its list. */
  readonly isBeforeList: MessagePredicate;
  /** Whether the message falls within the range that the list must show. */
  readonly covers: MessagePredicate;
  /** The messages that have disappeared from the list, although it must still show them. */
  readonly vanished: readonly MessageRecord[];
}

export class ListCheck {
  readonly #facts: Facts;
  readonly #anomalies: Anomalies;
  readonly #order: OrderCheck;
  readonly #lists = new Map<RoomRecord, Map<NodeId, VisibleList>>();
  /** Whether each message has exactly one position, which is the same in all clients' lists. */
  readonly #hasFixedPlaces: boolean;

  constructor(facts: Facts, anomalies: Anomalies, order: OrderCheck) {
    this.#facts = facts;
    this.#anomalies = anomalies;
    this.#order = order;
    this.#hasFixedPlaces = facts.guarantees.order.includes('total') && facts.guarantees.delivery !== 'at-least-once';
  }

  /** Returns the client's displayed message list, or undefined if the client has never reported one. */
  find(room: RoomRecord, node: NodeId): VisibleList | undefined {
    return this.#lists.get(room)?.get(node);
  }

  hasAny(room: RoomRecord): boolean {
    return this.#lists.has(room);
  }

  allOf(room: RoomRecord): Iterable<readonly [NodeId, VisibleList]> {
    return this.#lists.get(room) ?? [];
  }

  /**
   * Whether the displayed list reaches back to the room's first message. If the servers delete old messages, a list
   * with no older page to load (`isFromStart`) may still begin later than that.
   */
  isWhole({ isFromStart }: VisibleList): boolean {
    return isFromStart && this.#facts.guarantees.history === 'all';
  }

  /**
   * Applies and checks an update of a client's displayed message list. Returns the messages that this update may have
   * scrolled out at the top, so that the list no longer has to show them.
   */
  change(room: RoomRecord, event: EventOf<'listed'>, added: readonly VisibleEntry[]): readonly MessageRecord[] {
    const list = this.#listOf(room, event.node);
    const wasFromStart = list.isFromStart;
    this.#checkHoles(room, list, event);
    const start = list.change(event, added);
    for (const { message } of added) if (message && list.hasTwice(message)) this.#reportTwice(list, message, event);
    this.#checkOrder(list, wasFromStart === list.isFromStart ? start : 0, event);
    const { oldest, scrolledSeq } = list;
    if (oldest === undefined || this.isWhole(list)) return [];
    list.scrolledSeq = Math.max(scrolledSeq, Math.min(this.#placedSeq(oldest), event.seq));
    return room.sentBetween(scrolledSeq, list.scrolledSeq);
  }

  restart(event: EventOf<'restarted'>): void {
    for (const [room, lists] of this.#lists) {
      const list = lists.get(event.node);
      if (list === undefined) continue;
      this.#checkHoles(room, list, event);
      list.clear(event.seq);
    }
  }

  /**
   * Whether the message may be above the displayed range. If it shows up later, the user has scrolled back to it, which
   * is not a late delivery.
   */
  mayBeScrolledPast({ room, sentSeq }: MessageRecord, { node, showsList }: Receiver): boolean {
    if (!showsList) return false;
    return sentSeq <= (this.find(room, node)?.scrolledSeq ?? -1);
  }

  /**
   * Describes which messages the receiver's displayed list must contain. Returns undefined if the receiver reports
   * single deliveries instead of a list.
   */
  accountOf(room: RoomRecord, receiver: Receiver): ListAccount | undefined {
    if (!receiver.showsList) return undefined;
    const list = this.#listOf(room, receiver.node);
    const isScrolledPast: MessagePredicate = (message) => this.mayBeScrolledPast(message, receiver);
    if (receiver.state !== 'member') return { isBeforeList: isScrolledPast, covers: () => false, vanished: [] };
    const isEmpty = list.oldest === undefined;
    const isInRange = this.isWhole(list) ? () => true : this.rangeOf(room, list.messages);
    const { history } = this.#facts.guarantees;
    const keepsNewest = history === 'all' || typeof history === 'number';
    const mustBeInList: MessagePredicate = (message) => {
      if (list.holes.has(message) || this.isWhole(list)) return true;
      if (!this.#hasFixedPlaces && list.scrolledOut.has(message)) return false;
      // If the servers keep no history, a client cannot reload the messages that it dropped at a restart.
      const isDropped = (receiver.deliveries.get(message) ?? never) < list.resetSeq;
      if (history === 'none' && isDropped) return false;
      return isEmpty ? keepsNewest && !mayPrecedeDeleted(message) : isInRange(message);
    };
    const mustShow: MessagePredicate = (message) =>
      this.#mustStay(message, list, receiver.node) && mustBeInList(message);
    const hasNoRange = isEmpty && !this.isWhole(list);
    return {
      isBeforeList: hasNoRange ? isScrolledPast : (message) => !isInRange(message),
      covers: mustBeInList,
      vanished: receiver.deliveries.messages().filter((message) => !list.has(message) && mustShow(message)),
    };
  }

  /**
   * Returns a predicate for the messages that are known to be newer than one of the entries of a displayed list. The
   * list must show those messages too:
   *
   * 1. c1 sends m1 while c2 sends m2.
   * 2. The list of c3 begins with m2. m1 may be older, so c3 may lack it.
   * 3. The list of c1 has m2 above m1, which proves that m1 is newer. Now c3 must show m1.
   */
  rangeOf(room: RoomRecord, entries: readonly MessageRecord[]): MessagePredicate {
    const { order, delivery } = this.#facts.guarantees;
    const placedSeq = entries.reduce((seq, entry) => Math.min(seq, this.#placedSeq(entry)), never);
    const oldestBySender = new Map<MessageRecord, number>();
    const keepsSenderOrder = order.includes('per-sender') && delivery !== 'at-least-once';
    for (const { firstOfSender, sentSeq, wasUnknown } of keepsSenderOrder ? entries : [])
      if (!wasUnknown && !oldestBySender.has(firstOfSender)) oldestBySender.set(firstOfSender, sentSeq);
    const isSentLater: MessagePredicate = ({ sentSeq, firstOfSender }) =>
      sentSeq > Math.min(placedSeq, oldestBySender.get(firstOfSender) ?? never);
    if (!this.#hasFixedPlaces || room.isOrderViolated) return isSentLater;
    let later: ReadonlySet<MessageRecord> | undefined;
    return (message) => {
      later ??= descendantsOf([...entries, ...room.messages.filter(isSentLater)], never);
      return later.has(message);
    };
  }

  /**
   * Builds the anomaly for a message that has disappeared from a client's displayed list. `seq` is the event that shows
   * it, or undefined for the end of the history.
   */
  anomalyOfVanished(message: MessageRecord, node: NodeId, seq?: number): Anomaly {
    const excerpt = () => this.#listOf(message.room, node).describe(message);
    const earlyExcerpt = seq === undefined ? undefined : excerpt();
    const subject = `${nameOfMessage(message.id)} has vanished from the list of ${this.#facts.nameOfNode(node)}`;
    const describe = () => ({ description: `${subject}: ${earlyExcerpt ?? excerpt()}`, nodes: [node] });
    return { check: 'undelivered', message, room: message.room.name, seq, describe };
  }

  #listOf(room: RoomRecord, node: NodeId): VisibleList {
    const lists = this.#lists.getOrInsertComputed(room, () => new Map<NodeId, VisibleList>());
    return lists.getOrInsertComputed(node, () => new VisibleList());
  }

  /**
   * Returns the event by which this list entry's position in the room's order was fixed, so that any message sent
   * afterwards is newer. With a total order that respects real time, that is its first acknowledgement or delivery.
   * Otherwise the message must have reached a client, and any acknowledgement must have arrived, because until then a
   * retry could store the message at a later position.
   */
  #placedSeq(entry: MessageRecord): number {
    const { room, firstReceiver, committedSeq, acknowledgedSeq } = entry;
    if (this.#hasFixedPlaces && this.#facts.guarantees.order.includes('real-time')) return committedSeq;
    const arrivedSeq = firstReceiver === undefined ? never : room.receiverOf(firstReceiver)?.deliveries.get(entry);
    if (arrivedSeq === undefined) return never;
    return acknowledgedSeq === never ? arrivedSeq : Math.max(arrivedSeq, acknowledgedSeq);
  }

  /**
   * Whether the message must stay in the list. A local echo may disappear, and so may a deleted message, or one that a
   * crashed server was allowed to lose.
   */
  #mustStay(message: MessageRecord, list: VisibleList, node: NodeId): boolean {
    if (message.outcome === 'rejected' || isUnacknowledged(message) || deletionOf(message) !== undefined) return false;
    if (list.hasPending(message) && mayStayPending(message, node)) return false;
    return !mayBeForgotten(message, this.#facts);
  }

  /**
   * Reports messages that have been missing from the middle of the list for longer than the recovery limit. A later
   * reload may bring them back, but the system must recover from each fault in time.
   */
  #checkHoles(
    room: RoomRecord,
    list: VisibleList,
    { node, seq, atUs }: HistoryPosition & { readonly node: NodeId },
  ): void {
    const receiver = room.receiverOf(node);
    if (receiver?.state !== 'member') return;
    for (const [message, { sinceUs }] of list.holes) {
      const isDue = isRecoveryDue({ message, receivers: [receiver] }, { startUs: sinceUs, endUs: atUs }, this.#facts);
      if (isDue && this.#mustStay(message, list, node)) this.#anomalies.add(this.anomalyOfVanished(message, node, seq));
    }
  }

  #reportTwice(list: VisibleList, message: MessageRecord, event: EventOf<'listed'>): void {
    const { node, room, seq } = event;
    const { check, although } = ruleAgainstDuplicates(this.#facts.guarantees);
    // A pending entry is no delivery, so it does not repeat a job.
    const isEcho = check === 'repeated' && list.hasPending(message);
    const exemption = isEcho ? 'at-least-once' : exemptionOfRepeat({ message, node, seq }, this.#facts)?.reason;
    if (exemption !== undefined) {
      message.hasDuplicates ||= !list.hasPending(message);
      this.#anomalies.exempt('duplicated', message, exemption);
      return;
    }
    const times = countTimes(list.entries.filter((entry) => entry.message === message).length);
    const description = `${this.#facts.nameOfNode(node)} shows ${nameOfMessage(message.id)} ${times}${although}: ${list.describe(message)}`;
    const describe = () => ({ description, nodes: [node] });
    this.#anomalies.add({ check, message, room, seq, describe });
  }

  #checkOrder(list: VisibleList, start: number, { node, seq }: EventOf<'listed'>): void {
    const { entries } = list;
    const mayBeLateDuplicate = this.#lateDuplicatesOf(list);
    const isDuplicate = (message: MessageRecord, index: number) =>
      list.hasTwice(message) && list.indexOf(message) < index;
    const isOrdered = (message: MessageRecord, index: number) =>
      !isDuplicate(message, index) && !mayBeLateDuplicate(message);
    let { last, newest, logicalTime = 0 }: Partial<VisibleEntry> = entries[start - 1] ?? {};
    for (let index = start; index < entries.length; index++) {
      const entry = itemAt(entries, index);
      const message = settledOf(entry);
      if (message !== undefined && isOrdered(message, index)) {
        const ofSender = message.wasUnknown ? undefined : laterOfSameSender(entries, index, message);
        const effect = findEffect(message, possibleEffects(entries, index, message));
        const evidenceOf = (earlier: MessageRecord) => ({
          excerpt: list.describe(message, earlier),
          observer: this.#findObserver(message, earlier),
        });
        this.#order.check({ node, message, seq, last, newest, ofSender, effect, evidenceOf });
        logicalTime = Math.max(logicalTime, message.logicalTime);
        last = message;
        if (message.sentSeq > (newest?.sentSeq ?? -1)) newest = message;
      }
      entry.last = last;
      entry.newest = newest;
      entry.logicalTime = logicalTime;
    }
  }

  /**
   * Returns a test for list entries that may be duplicates whose original is not in the list. Their position says
   * nothing about the order. For example, under at-least-once:
   *
   * 1. The room has m1, m2, and a retry of m1.
   * 2. The newest page has m2, and then m1.
   */
  #lateDuplicatesOf(list: VisibleList): MessagePredicate {
    if (this.#facts.guarantees.delivery !== 'at-least-once' || list.isFromStart) return () => false;
    const placedSeqOf = (entry: VisibleEntry) => {
      const message = settledOf(entry);
      return message === undefined ? never : this.#placedSeq(message);
    };
    const top = list.entries.find((entry) => placedSeqOf(entry) !== never);
    const placedSeq = top === undefined ? never : placedSeqOf(top);
    const { oldest } = list;
    const mayBeAboveList: MessagePredicate = (message) => message !== oldest && message.sentSeq < placedSeq;
    return (message) => list.thinned.has(message) || mayBeAboveList(message);
  }

  /** A client whose list has the first message above the second. */
  #findObserver(first: MessageRecord, second: MessageRecord): NodeId | undefined {
    for (const [node, list] of this.#lists.get(first.room) ?? [])
      if (list.has(first) && list.indexOf(first) < list.indexOf(second)) return node;
    return undefined;
  }
}

/**
 * Whether some deleted message may be newer than this message. If so, the displayed list may be empty only because
 * deleted messages fill its page.
 */
function mayPrecedeDeleted(message: MessageRecord): boolean {
  const mayBeNewer = (other: MessageRecord) => other !== message && other.committedSeq > message.sentSeq;
  return message.room.changed.some((other) => deletionOf(other) !== undefined && mayBeNewer(other));
}

/** Yields the entries above `index` that may causally depend on the message. A correctly ordered list has none. */
function* possibleEffects(
  entries: readonly VisibleEntry[],
  index: number,
  message: MessageRecord,
): Iterable<MessageRecord> {
  for (let above = index - 1; mayHaveEffectBy(message, entries[above]?.logicalTime ?? 0); above--) {
    const { last } = itemAt(entries, above);
    if (last !== undefined) yield last;
  }
}

/** Finds an entry above `index` that the same sender sent after the message. A list in send order needs no search. */
function laterOfSameSender(
  entries: readonly VisibleEntry[],
  index: number,
  message: MessageRecord,
): MessageRecord | undefined {
  for (let above = index - 1; (entries[above]?.newest?.sentSeq ?? -1) > message.sentSeq; above--) {
    const { last } = itemAt(entries, above);
    if (last?.firstOfSender === message.firstOfSender && last.sentSeq > message.sentSeq) return last;
  }
  return undefined;
}
