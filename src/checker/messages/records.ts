/**
 * The history by message id: the sender, the outcome and the deliveries of each message. Fields that end in `At` are
 * event numbers. A message is *owed* to a client that must get it. Nothing is checked here. An *incarnation* is one
 * process of a client, from boot to crash. A message's *rank* is its place in the order that deliveries imply. A
 * *subscription* is a time in which a client is connected and listens to a room (a topic or channel).
 */
import type { Guarantees, MessageId, NodeId, Outcome, RoomId } from '../../contract/index.ts';

/** The time or event number of something that has not happened. */
export const never = Number.POSITIVE_INFINITY;

/** The rank of a message before its first delivery. A small integer, so that V8 does not box the field. */
export const unranked = -(2 ** 30);

export interface MessageCheckerOptions {
  readonly guarantees: Guarantees;
  /** How long a delivery may take. In pub/sub (`to: connected`), a message is owed to clients subscribed that long. */
  readonly latencyLimitUs: number;
  /** Whether a delivery after the latency limit is a violation. */
  readonly checksLatency: boolean;
  /** After its end, a fault excuses late deliveries for at most this long. Undefined: without a limit. */
  readonly recoveryLimitUs?: number | undefined;
  /** Whether the history lists every fault. If not, a loss is tolerated if some unlisted fault could excuse it. */
  readonly listsAllFaults: boolean;
  /** For histories without a common clock: whether the first event surely happened before the second. */
  readonly happensBefore?: ((at: number, other: number) => boolean) | undefined;
  /** Whether the server lost power while it was down. A recorded history does not know. */
  readonly lostPower?: ((node: NodeId, downtime: Interval) => boolean) | undefined;
  nameOfNode(node: NodeId): string;
  nameOfMessage(message: MessageId): string;
}

export class MessageRecord {
  readonly id: MessageId;
  readonly room: Room;
  /** In `room.messages`. */
  readonly index: number;
  /** Undefined if the history does not show the sending. `sentAt` is then -1. */
  sender: NodeId | undefined;
  sentAt = -1;
  sentUs: number | undefined;
  /** A hash of its content, if the history shows it. */
  digest: number | undefined;
  /** The first and the previous message of the same incarnation of its sender in this room. */
  firstOfSender: MessageRecord = this;
  previousOfSender: MessageRecord | undefined;
  /** The answer that its sender got: accepted (confirmed), refused or unknown. */
  outcome: Outcome | undefined;
  /** A request that its sender gave up may take effect at any later time, like an `info` operation in Jepsen. */
  wasUnknown = false;
  /** When it was first confirmed or delivered. From then on it is owed. */
  committedAt = never;
  committedUs: number | undefined;
  /** When it was confirmed. Until then its sender may retry it. */
  confirmedAt = never;
  /** A local echo (the sender shows its own message without the system) does not count. */
  firstReceiver: NodeId | undefined;
  /**
   * The order graph has an edge between two consecutive deliveries of a receiver. Ranks sort it topologically: a
   * successor has a higher rank.
   */
  rank = unranked;
  predecessors: readonly MessageRecord[] = noMessages;
  successors: readonly MessageRecord[] = noMessages;

  constructor(id: MessageId, room: Room) {
    this.id = id;
    this.room = room;
    this.index = room.messages.push(this) - 1;
  }
}

const noMessages: readonly MessageRecord[] = [];

/** The deliveries, without duplicates, of one receiver, one incarnation, or one read of a room's stored messages. */
export class Sequence {
  readonly node: NodeId;
  /** In order of delivery, with the event of each. */
  readonly deliveries = new Map<MessageRecord, number>();
  last: MessageRecord | undefined;
  /** The system's own sequence number for `last`, if it has one. */
  lastPosition: number | undefined;
  /** The delivered message that was sent last: of all, and of each sender's incarnation (keyed by `firstOfSender`). */
  newest: MessageRecord | undefined;
  readonly newestBySender = new Map<MessageRecord, MessageRecord>();

  constructor(node: NodeId) {
    this.node = node;
  }
}

export interface Interval {
  readonly startAt: number;
  readonly startUs: number | undefined;
  endAt: number;
  endUs: number | undefined;
}

/** One membership of a client in a room, over all incarnations of the client. */
export class Receiver extends Sequence {
  /** The deliveries since the latest restart; undefined before the first restart. */
  incarnation: Sequence | undefined;
  /** Messages that are sent after this event are owed. */
  joinedAt = never;
  /**
   * For an unconfirmed join: the time by which any earlier leave has taken effect. The delivery of a message that is
   * sent from then on proves the membership.
   */
  unconfirmedJoinUs: number | undefined;
  state: 'member' | 'leaving' | 'left' = 'member';
  leftAt = never;
  /** The first delivery that was no local echo. */
  firstArrivalAt = never;
  /** Whether the client may show its own messages without the system. Their deliveries then prove nothing. */
  mayEcho = false;
  readonly subscriptions: Interval[] = [];

  /** The latest subscription that started before this event. */
  subscriptionBefore(at: number): Interval | undefined {
    return this.subscriptions[partitionPoint(this.subscriptions, ({ startAt }) => startAt < at) - 1];
  }
}

export class Room {
  readonly name: RoomId;
  /** Invariant: sorted by `sentAt`. */
  readonly messages: MessageRecord[] = [];
  readonly receivers: Receiver[] = [];
  /** The latest membership of each client. */
  readonly receiverOf = new Map<NodeId, Receiver>();
  /** The latest message of each sender's current incarnation. */
  readonly lastSent = new Map<NodeId, MessageRecord>();
  maxRank = 0;
  /** If true, the order graph may have wrong edges, and cannot prove that a receiver skipped a message. */
  isOrderViolated = false;

  constructor(name: RoomId) {
    this.name = name;
  }

  sentBetween(fromAt: number, untilAt: number): readonly MessageRecord[] {
    const countUntil = (at: number) => partitionPoint(this.messages, ({ sentAt }) => sentAt <= at);
    return this.messages.slice(countUntil(fromAt), countUntil(untilAt));
  }
}

/** Binary search for the number of leading items that pass the test. */
export function partitionPoint<Item>(items: readonly Item[], isBefore: (item: Item) => boolean): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(items[middle]!)) low = middle + 1;
    else high = middle;
  }
  return low;
}
