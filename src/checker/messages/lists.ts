/**
 * The rules of the lists that users see. Each list is checked for duplicates and order when it changes, from the place
 * of the change on. It may lack messages for a while, because pages load in any order. After recovery it must have all
 * expected messages from its oldest entry onward.
 */
import { itemAt } from '../../base/lists.ts';
import { getOrCreate } from '../../base/maps.ts';
import type { NodeId } from '../../contract/index.ts';
import type { Anomalies, Anomaly } from './anomalies.ts';
import { findEffect, mayHaveEffectBy } from './causality.ts';
import { deletionOf, mayStayPending } from './changes.ts';
import type { EventOf, HistoryPosition } from './events.ts';
import { type Facts, isUnacknowledged } from './exemptions.ts';
import type { OrderCheck } from './order.ts';
import { descendantsOf } from './order-graph.ts';
import { type MessageRecord, nameOfMessage, never, type Receiver, type Room } from './records.ts';
import { type Entry, settledOf, VisibleList } from './visible-list.ts';

type Test = (message: MessageRecord) => boolean;

/** The state of a receiver's list, for the ledger. */
export interface ListAccount {
  /** Whether a message that the client never showed may be older than its oldest entry. */
  readonly isBeforeList: Test;
  /** Whether the list must have the message, if that exists. */
  readonly covers: Test;
  /** The messages that it has shown, and must still show, but does not. */
  readonly vanished: readonly MessageRecord[];
}

export class ListCheck {
  readonly #facts: Facts;
  readonly #anomalies: Anomalies;
  readonly #order: OrderCheck;
  readonly #lists = new Map<Room, Map<NodeId, VisibleList>>();
  /** Whether each message has one place, which is the same in all lists. */
  readonly #hasFixedPlaces: boolean;

  constructor(facts: Facts, anomalies: Anomalies, order: OrderCheck) {
    this.#facts = facts;
    this.#anomalies = anomalies;
    this.#order = order;
    this.#hasFixedPlaces = facts.guarantees.order.includes('total') && facts.guarantees.delivery !== 'at-least-once';
  }

  /** Undefined if the client has reported none. */
  find(room: Room, node: NodeId): VisibleList | undefined {
    return this.#lists.get(room)?.get(node);
  }

  allOf(room: Room): Iterable<VisibleList> {
    return this.#lists.get(room)?.values() ?? [];
  }

  /** Under a bounded history, `isFromStart` says nothing: the start moves. */
  isWhole({ isFromStart }: VisibleList): boolean {
    return isFromStart && this.#facts.guarantees.history === 'all';
  }

  /** Returns the messages that were expected at the list until now, and that may be older than its oldest entry now. */
  change(room: Room, event: EventOf<'listed'>, added: readonly Entry[]): readonly MessageRecord[] {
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

  /** A user who scrolls back to a message has not waited for it. */
  mayBeScrolledPast({ room, sentSeq }: MessageRecord, { node, showsList }: Receiver): boolean {
    if (!showsList) return false;
    return sentSeq <= (this.find(room, node)?.scrolledSeq ?? -1);
  }

  /** Undefined for a receiver that reports deliveries. */
  accountOf(room: Room, receiver: Receiver): ListAccount | undefined {
    if (!receiver.showsList) return undefined;
    const list = this.#listOf(room, receiver.node);
    const isScrolledPast: Test = (message) => this.mayBeScrolledPast(message, receiver);
    if (receiver.state !== 'member') return { isBeforeList: isScrolledPast, covers: () => false, vanished: [] };
    const isEmpty = list.oldest === undefined;
    const isInRange = this.isWhole(list) ? () => true : this.rangeOf(room, list.messages);
    const { history } = this.#facts.guarantees;
    const keepsNewest = history === 'all' || typeof history === 'number';
    const mustBeInList: Test = (message) => {
      if (list.holes.has(message) || this.isWhole(list)) return true;
      if (!this.#hasFixedPlaces && list.scrolledOut.has(message)) return false;
      // Without a history, a client cannot load again what it has dropped.
      const isDropped = (receiver.deliveries.get(message) ?? never) < list.resetSeq;
      if (history === 'none' && isDropped) return false;
      return isEmpty ? keepsNewest && !mayPrecedeDeleted(message) : isInRange(message);
    };
    const mustShow: Test = (message) => this.#mustStay(message, list, receiver.node) && mustBeInList(message);
    const hasNoRange = isEmpty && !this.isWhole(list);
    return {
      isBeforeList: hasNoRange ? isScrolledPast : (message) => !isInRange(message),
      covers: mustBeInList,
      vanished: receiver.deliveries.messages().filter((message) => !list.has(message) && mustShow(message)),
    };
  }

  /**
   * Tests whether a message is known to be newer than one of these entries:
   *
   * 1. c1 sends m1 while c2 sends m2.
   * 2. The list of c3 begins with m2. m1 may be older, so c3 may lack it.
   * 3. The list of c1 has m2 above m1. Now c3 must show m1.
   */
  rangeOf(room: Room, entries: readonly MessageRecord[]): Test {
    const { order, delivery } = this.#facts.guarantees;
    const placedSeq = entries.reduce((seq, entry) => Math.min(seq, this.#placedSeq(entry)), never);
    const oldestBySender = new Map<MessageRecord, number>();
    const keepsSenderOrder = order.includes('per-sender') && delivery !== 'at-least-once';
    for (const { firstOfSender, sentSeq, wasUnknown } of keepsSenderOrder ? entries : [])
      if (!wasUnknown && !oldestBySender.has(firstOfSender)) oldestBySender.set(firstOfSender, sentSeq);
    const isSentLater: Test = ({ sentSeq, firstOfSender }) =>
      sentSeq > Math.min(placedSeq, oldestBySender.get(firstOfSender) ?? never);
    if (!this.#hasFixedPlaces || room.isOrderViolated) return isSentLater;
    let later: ReadonlySet<MessageRecord> | undefined;
    return (message) => {
      later ??= descendantsOf([...entries, ...room.messages.filter(isSentLater)], never);
      return later.has(message);
    };
  }

  /** `seq` is undefined for the end of the history. */
  anomalyOfVanished(message: MessageRecord, node: NodeId, seq?: number): Anomaly {
    const excerpt = () => this.#listOf(message.room, node).describe(message);
    const earlyExcerpt = seq === undefined ? undefined : excerpt();
    const subject = `${nameOfMessage(message.id)} has vanished from the list of ${this.#facts.nameOfNode(node)}`;
    const describe = () => ({ description: `${subject}: ${earlyExcerpt ?? excerpt()}`, nodes: [node] });
    return { check: 'undelivered', message, room: message.room.name, seq, describe };
  }

  #listOf(room: Room, node: NodeId): VisibleList {
    const lists = getOrCreate(this.#lists, room, () => new Map<NodeId, VisibleList>());
    return getOrCreate(lists, node, () => new VisibleList());
  }

  /**
   * A message that is sent after this event is newer than the entry. Without a total order in real time, a message may get
   * its place only when it reaches a client. Under at-least-once the entry may be a retry, until it is acknowledged.
   */
  #placedSeq(entry: MessageRecord): number {
    const { room, firstReceiver, committedSeq, acknowledgedSeq } = entry;
    if (this.#facts.happensBefore !== undefined) return never;
    if (this.#hasFixedPlaces && this.#facts.guarantees.order.includes('real-time')) return committedSeq;
    const arrivedSeq = firstReceiver === undefined ? never : room.receiverOf(firstReceiver)?.deliveries.get(entry);
    if (arrivedSeq === undefined) return never;
    return acknowledgedSeq === never ? arrivedSeq : Math.max(arrivedSeq, acknowledgedSeq);
  }

  /** A local echo may vanish, and so may a message that is deleted, or that a server was allexpected at forget. */
  #mustStay(message: MessageRecord, list: VisibleList, node: NodeId): boolean {
    const { guarantees, faults } = this.#facts;
    if (message.outcome === 'rejected' || isUnacknowledged({ message }) || deletionOf(message) !== undefined)
      return false;
    if (list.hasPending(message) && mayStayPending(message, node)) return false;
    return guarantees.persisted || !faults.mayHaveCrashed(message.sentSeq);
  }

  /** A later reload may fill a hole, but recovery is due after each fault. */
  #checkHoles(room: Room, list: VisibleList, { node, seq, atUs }: HistoryPosition & { readonly node: NodeId }): void {
    const { faults, listsAllFaults } = this.#facts;
    const receiver = room.receiverOf(node);
    if (receiver?.state !== 'member' || !listsAllFaults) return;
    for (const [message, { sinceUs }] of list.holes) {
      const isDue = faults.isRecoveryDue({ message, receivers: [receiver] }, sinceUs, atUs);
      if (isDue && this.#mustStay(message, list, node)) this.#anomalies.add(this.anomalyOfVanished(message, node, seq));
    }
  }

  #reportTwice(list: VisibleList, message: MessageRecord, { node, room, seq }: EventOf<'listed'>): void {
    if (this.#facts.guarantees.delivery === 'at-least-once') {
      message.hasDuplicates ||= !list.hasPending(message);
      this.#anomalies.exempt('duplicated', message, 'at-least-once');
      return;
    }
    const description = `${this.#facts.nameOfNode(node)} shows ${nameOfMessage(message.id)} twice: ${list.describe(message)}`;
    const describe = () => ({ description, nodes: [node] });
    this.#anomalies.add({ check: 'delivered-twice', message, room, seq, describe });
  }

  #checkOrder(list: VisibleList, start: number, { node, seq }: EventOf<'listed'>): void {
    const { entries } = list;
    const mayBeLateDuplicate = this.#lateDuplicatesOf(list);
    const isDuplicate = (message: MessageRecord, index: number) =>
      list.hasTwice(message) && list.indexOf(message) < index;
    const isOrdered = (message: MessageRecord, index: number) =>
      !isDuplicate(message, index) && !mayBeLateDuplicate(message);
    let { last, newest, logicalTime = 0 }: Partial<Entry> = entries[start - 1] ?? {};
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
   * Tests whether the original of a message may be missing, so that its place says nothing. Under at-least-once:
   *
   * 1. The room has m1, m2, and a retry of m1.
   * 2. The newest page has m2, and then m1.
   */
  #lateDuplicatesOf(list: VisibleList): Test {
    if (this.#facts.guarantees.delivery !== 'at-least-once' || list.isFromStart) return () => false;
    const placedSeqOf = (entry: Entry) => {
      const message = settledOf(entry);
      return message === undefined ? never : this.#placedSeq(message);
    };
    const top = list.entries.find((entry) => placedSeqOf(entry) !== never);
    const placedSeq = top === undefined ? never : placedSeqOf(top);
    const { oldest } = list;
    const mayBeAboveList: Test = (message) => message !== oldest && message.sentSeq < placedSeq;
    return (message) => list.thinned.has(message) || mayBeAboveList(message);
  }

  /** A client whose list has the first message above the second. */
  #findObserver(first: MessageRecord, second: MessageRecord): NodeId | undefined {
    for (const [node, list] of this.#lists.get(first.room) ?? [])
      if (list.has(first) && list.indexOf(first) < list.indexOf(second)) return node;
    return undefined;
  }
}

/** Deleted messages may fill a bounded list. */
function mayPrecedeDeleted(message: MessageRecord): boolean {
  const mayBeNewer = (other: MessageRecord) => other !== message && other.committedSeq > message.sentSeq;
  return message.room.changed.some((other) => deletionOf(other) !== undefined && mayBeNewer(other));
}

/** The entries above the index that the message may causally precede. In a sorted list, there are none. */
function* possibleEffects(entries: readonly Entry[], index: number, message: MessageRecord): Iterable<MessageRecord> {
  for (let above = index - 1; mayHaveEffectBy(message, entries[above]?.logicalTime ?? 0); above--) {
    const { last } = itemAt(entries, above);
    if (last !== undefined) yield last;
  }
}

/** An entry above the index that the message's sender sent later. In a sorted list, the search ends at once. */
function laterOfSameSender(
  entries: readonly Entry[],
  index: number,
  message: MessageRecord,
): MessageRecord | undefined {
  for (let above = index - 1; (entries[above]?.newest?.sentSeq ?? -1) > message.sentSeq; above--) {
    const { last } = itemAt(entries, above);
    if (last?.firstOfSender === message.firstOfSender && last.sentSeq > message.sentSeq) return last;
  }
  return undefined;
}
