/**
 * Checks the order of first deliveries. Each delivery is tested against each claim separately, so that a violation of
 * one claim hides no other. `order-graph.ts` decides the total order, and `causality.ts` the causal order.
 */
import { defined } from '../../base/assert.ts';
import { getOrCreate } from '../../base/maps.ts';
import type { NodeId, OrderClaim } from '../../contract/index.ts';
import type { Anomalies, Anomaly } from './anomalies.ts';
import { findEffect, mayHaveEffectBy } from './causality.ts';
import type { Facts } from './exemptions.ts';
import { addEdge, assignRank, removeEdges } from './order-graph.ts';
import {
  type MessageRecord,
  nameOfMessage,
  never,
  type Receiver,
  type Room,
  type Sequence,
  unranked,
} from './records.ts';

/** Each cycle costs a search. After this many messages out of total order, only ranks are compared. */
const maxOutOfOrder = 1_000;

const checkOfClaim = {
  total: 'total-order',
  'per-sender': 'sender-order',
  causal: 'causal-order',
  'real-time': 'real-time',
} as const;

/** `earlier` was delivered first, but the claim puts it after the new message. */
interface Inversion {
  readonly claim: OrderClaim;
  readonly earlier: MessageRecord;
}

/** An inversion in a list. `observer` has a list in the opposite order. */
interface ListEvidence {
  readonly excerpt: string;
  readonly observer: NodeId | undefined;
}

/** A message takes its place in a sequence or a list. All other messages here stand before it. */
interface Placement extends Pick<Sequence, 'node' | 'last' | 'newest'>, Partial<Pick<Sequence, 'deliveries'>> {
  readonly message: MessageRecord;
  readonly seq: number;
  /** The newest one of the same sender. */
  readonly ofSender: MessageRecord | undefined;
  /** One that the message causally precedes. */
  readonly effect: MessageRecord | undefined;
  /** The system's own position of the message is not above that of `last`. */
  readonly descends?: boolean;
  readonly evidenceOf?: (earlier: MessageRecord) => ListEvidence;
}

export class OrderCheck {
  readonly #facts: Facts;
  readonly #anomalies: Anomalies;
  /** The messages of the inversions so far. A message counts once for a claim, however many others overtook it. */
  readonly #inverted = new Map<OrderClaim | 'tolerated', Set<MessageRecord>>();
  /** Kept only under `uniform: false`, because a later crash may exempt any of them. */
  #placements: Placement[] | undefined;
  #usesGraph: boolean;

  constructor(facts: Facts, anomalies: Anomalies) {
    const { order, uniform } = facts.guarantees;
    this.#facts = facts;
    this.#anomalies = anomalies;
    this.#placements = uniform || order.length === 0 ? undefined : [];
    this.#usesGraph = order.includes('total');
  }

  /** Appends a message that the sequence does not have yet. */
  append(sequence: Sequence, message: MessageRecord, seq: number, position?: number | bigint): void {
    this.check(this.#placementAfter(sequence, message, seq, position));
    sequence.deliveries.add(message, seq);
    sequence.last = message;
    sequence.lastPosition = position;
    if (message.sentSeq > (sequence.newest?.sentSeq ?? -1)) sequence.newest = message;
    if (message.logicalTime > sequence.logicalTime) sequence.logicalTime = message.logicalTime;
    if (sequence.newestBySender !== undefined) keepNewest(sequence.newestBySender, message);
  }

  /** Adds a message that may come in any order. It must stay out of the index by sender, so that is built first. */
  addUnordered(sequence: Sequence, message: MessageRecord, seq: number): void {
    indexBySender(sequence);
    sequence.deliveries.add(message, seq);
  }

  check(placement: Placement): void {
    const { message, last, descends } = placement;
    if (message.rank === unranked) assignRank(message, last);
    if (last === undefined) return;
    this.#placements?.push(placement);
    const inversions = this.#inversionsAtReceiver(placement);
    if (descends || !this.#agreesWithOthers(last, message)) inversions.push({ claim: 'total', earlier: last });
    const first = inversions[0];
    if (first === undefined) return;
    const violations = inversions.filter(({ claim }) => this.#facts.guarantees.order.includes(claim));
    for (const violation of violations) this.#report(placement, violation);
    if (violations.length === 0 && this.#isNew('tolerated', message, first.earlier))
      this.#anomalies.exempt('out-of-order', message, 'unordered');
  }

  /** Under `uniform: false`, checks the history again without a client that has stopped. */
  exempt(stopped: NodeId, rooms: Iterable<Room>): void {
    const remaining = this.#placements?.filter(({ node }) => node !== stopped);
    if (remaining === undefined) return;
    for (const room of rooms) {
      removeEdges(room);
      room.isOrderViolated = false;
    }
    this.#anomalies.withdraw('out-of-order');
    this.#inverted.clear();
    this.#usesGraph = this.#facts.guarantees.order.includes('total');
    this.#placements = [];
    for (const placement of remaining) this.check(placement);
  }

  /**
   * The deliveries of a peer that has stopped or left must be a prefix of a valid order:
   *
   * 1. c1 gets m2, and crashes for good.
   * 2. c2 gets m1, and then m2. Had c1 lived, it would have had to get m1 out of order.
   */
  checkPrefix(receiver: Receiver, missing: readonly MessageRecord[], anomalies: Anomalies): void {
    const { guarantees, clients } = this.#facts;
    const lastShared = new Map<Receiver, readonly MessageRecord[]>();
    const lastSharedWith = (other: Receiver) =>
      getOrCreate(lastShared, other, () =>
        other.deliveries
          .messages()
          .filter((each) => receiver.deliveries.has(each))
          .slice(-1),
      );
    for (const message of missing) {
      const others = [...clients.correctReceiversOf(message)].filter(({ showsList }) => !showsList);
      if (others.length === 0) continue;
      const placement = this.#placementAfter(receiver, message, never, undefined);
      const inversions = this.#inversionsAtReceiver(placement);
      const [later] = others.flatMap((other) =>
        lastSharedWith(other).filter((last) => hasInOrder(other, message, last)),
      );
      if (later !== undefined) inversions.push({ claim: 'total', earlier: later });
      for (const each of inversions)
        if (guarantees.order.includes(each.claim)) anomalies.add(this.#gapOf(placement, each));
    }
  }

  /**
   * A crashed peer's message may be lost, but only with all that it precedes (Hadzilacos and Toueg 1994, section 3):
   *
   * 1. c1 sends m1 and m2, and crashes.
   * 2. No correct peer gets m1, so they agree.
   * 3. c2 gets m2. That violates the order of the sender.
   */
  checkMissingCauses(receiver: Receiver, missing: readonly MessageRecord[], anomalies: Anomalies): void {
    const { guarantees, clients } = this.#facts;
    const isViolation = ({ claim }: Inversion) => claim !== 'real-time' && guarantees.order.includes(claim);
    for (const message of missing.filter((each) => clients.isOfCrashedPeer(each))) {
      const [other] = clients.correctReceiversOf(message);
      if (other !== undefined) continue;
      const placement = this.#placementAfter(receiver, message, never, undefined);
      for (const each of this.#inversionsAtReceiver(placement).filter(isViolation))
        anomalies.add(this.#gapOf(placement, each));
    }
  }

  #gapOf(placement: Placement, inversion: Inversion): Anomaly {
    const { clients, nameOfNode } = this.#facts;
    const { node, message } = placement;
    const { claim, earlier } = inversion;
    const describe = () => {
      const { conflict, other } = this.#conflictOf(placement, inversion, undefined);
      const got = `${nameOfNode(node)} got ${nameOfMessage(earlier.id)} without ${nameOfMessage(message.id)}`;
      const end = clients.isStopped(node) ? ' before it crashed' : '';
      return { description: `${got}${end}, but ${conflict}`, nodes: [node, other] };
    };
    // No single event shows the gap.
    return { check: checkOfClaim[claim], message, related: earlier, room: message.room.name, seq: undefined, describe };
  }

  #placementAfter(
    sequence: Sequence,
    message: MessageRecord,
    seq: number,
    position: number | bigint | undefined,
  ): Placement {
    const { node, last, lastPosition, newest, deliveries, logicalTime } = sequence;
    const ofSender = message.wasUnknown || last === undefined ? undefined : newestOfSameSender(sequence, message);
    const mayFollowEffect = mayHaveEffectBy(message, logicalTime);
    const effect = mayFollowEffect ? findEffect(message, indexBySender(sequence).values()) : undefined;
    const hasPositions = position !== undefined && lastPosition !== undefined;
    const isLower = hasPositions && position <= lastPosition;
    // A restarted server may number from the start.
    const descends = isLower && !this.#facts.faults.mayHaveCrashed(defined(last, 'the last delivery').sentSeq);
    return { node, message, seq, last, newest, deliveries, ofSender, effect, descends };
  }

  /** The inversions that need no comparison with other receivers. */
  #inversionsAtReceiver({ message, ofSender, effect, newest }: Placement): Inversion[] {
    const inversions: Inversion[] = [];
    if (ofSender !== undefined && ofSender.sentSeq > message.sentSeq)
      inversions.push({ claim: 'per-sender', earlier: ofSender });
    if (effect !== undefined) inversions.push({ claim: 'causal', earlier: effect });
    const precedesNewest = newest !== undefined && message.committedSeq < newest.sentSeq;
    if (precedesNewest && this.#facts.happensBefore === undefined)
      inversions.push({ claim: 'real-time', earlier: newest });
    return inversions;
  }

  #agreesWithOthers(last: MessageRecord, message: MessageRecord): boolean {
    return this.#usesGraph ? addEdge(last, message) : last.rank <= message.rank;
  }

  /** Records an inversion, unless one of its messages is part of an earlier one. */
  #isNew(claim: OrderClaim | 'tolerated', message: MessageRecord, earlier: MessageRecord): boolean {
    const inverted = getOrCreate(this.#inverted, claim, () => new Set());
    if (inverted.has(message) || inverted.has(earlier)) return false;
    inverted.add(message).add(earlier);
    if (claim === 'total' && inverted.size >= maxOutOfOrder) this.#usesGraph = false;
    return true;
  }

  #report(placement: Placement, inversion: Inversion): void {
    const { node, message, seq, evidenceOf } = placement;
    if (!this.#isNew(inversion.claim, message, inversion.earlier)) return;
    message.room.isOrderViolated = true;
    const shown = withoutProbe(placement, inversion);
    const list = evidenceOf?.(shown.earlier);
    const describe = () => {
      const { conflict, other } = this.#conflictOf(placement, shown, list);
      const late = nameOfMessage(message.id);
      const action = list ? `shows ${late} below` : `got ${late} after`;
      const text = `${this.#facts.nameOfNode(node)} ${action} ${nameOfMessage(shown.earlier.id)}, but ${conflict}`;
      return { description: list ? `${text}: ${list.excerpt}` : text, nodes: [node, other] };
    };
    const check = checkOfClaim[shown.claim];
    this.#anomalies.add({ check, message, related: shown.earlier, room: message.room.name, seq, describe });
  }

  /** Why the message belongs before the earlier one, and the other client that shows this. */
  #conflictOf(
    { node, message, descends }: Placement,
    { claim, earlier }: Inversion,
    list: ListEvidence | undefined,
  ): { readonly conflict: string; readonly other?: NodeId | undefined } {
    const { nameOfNode, guarantees, clients } = this.#facts;
    const { receivers } = message.room;
    const late = nameOfMessage(message.id);
    const early = nameOfMessage(earlier.id);
    if (claim === 'real-time') return { conflict: `${late} was acknowledged or delivered before ${early} was sent` };
    if (claim !== 'total') {
      const sender = defined(earlier.sender, 'the sender');
      if (claim === 'per-sender') return { conflict: `${nameOfNode(sender)} sent ${late} first` };
      const gotSeq = message.room.receiverOf(sender)?.deliveries.get(message);
      const cause = gotSeq !== undefined && gotSeq < earlier.sentSeq ? late : `a message that follows ${late}`;
      return { conflict: `${nameOfNode(sender)} had got ${cause} before it sent ${early}`, other: sender };
    }
    if (descends) return { conflict: `${late} does not have a higher position` };
    if (list?.observer !== undefined)
      return { conflict: `${nameOfNode(list.observer)} shows ${late} first`, other: list.observer };
    const counts = (each: Receiver) => !each.showsList && (guarantees.uniform || !clients.isStopped(each.node));
    const other = receivers.find((each) => counts(each) && hasInOrder(each, message, earlier))?.node;
    if (other === node) return { conflict: 'it had got them in the opposite order before' };
    if (other !== undefined) return { conflict: `${nameOfNode(other)} got ${late} first`, other };
    return {
      conflict: `other ${receivers.some(({ showsList }) => showsList) ? 'lists' : 'deliveries'} put ${late} first`,
    };
  }
}

/** A report names a probe only if no message of the workload has overtaken this one in the same way. */
function withoutProbe({ message, deliveries, seq }: Placement, inversion: Inversion): Inversion {
  const { claim, earlier } = inversion;
  if (!earlier.isProbe || message.isProbe) return inversion;
  if (claim === 'total' || deliveries === undefined) return inversion;
  const isBefore = (other: MessageRecord) => defined(deliveries.get(other), 'a delivery') <= seq;
  const others = deliveries.messages().filter((other) => !other.isProbe && isBefore(other));
  const hasOvertaken = (other: MessageRecord) => {
    if (claim === 'real-time') return message.committedSeq < other.sentSeq;
    return other.firstOfSender === message.firstOfSender && other.sentSeq > message.sentSeq;
  };
  const ofWorkload = claim === 'causal' ? findEffect(message, others) : others.find(hasOvertaken);
  return { claim, earlier: ofWorkload ?? earlier };
}

function hasInOrder({ deliveries }: Sequence, first: MessageRecord, second: MessageRecord): boolean {
  const firstSeq = deliveries.get(first);
  const secondSeq = deliveries.get(second);
  if (firstSeq === undefined || secondSeq === undefined) return false;
  return firstSeq < secondSeq;
}

/** A sequence that follows `Room.order` needs no index by sender, and most sequences do. */
function newestOfSameSender(sequence: Sequence, message: MessageRecord): MessageRecord | undefined {
  if (sequence.deliveries.isAhead(message) && !message.isOvertaken) return undefined;
  return indexBySender(sequence).get(message.firstOfSender);
}

function indexBySender(sequence: Sequence): ReadonlyMap<MessageRecord, MessageRecord> {
  if (sequence.newestBySender === undefined) {
    sequence.newestBySender = new Map();
    for (const delivered of sequence.deliveries.messages()) keepNewest(sequence.newestBySender, delivered);
  }
  return sequence.newestBySender;
}

function keepNewest(bySender: Map<MessageRecord, MessageRecord>, message: MessageRecord): void {
  const { sentSeq, firstOfSender } = message;
  if (sentSeq > (bySender.get(firstOfSender)?.sentSeq ?? -1)) bySender.set(firstOfSender, message);
}
