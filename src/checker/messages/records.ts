/**
 * The history by message id: the sender, the outcome and the deliveries of each message. Nothing is checked here.
 */
import { partitionPoint } from '../../base/lists.ts';
import type { Guarantees, MessageId, NodeId, Outcome, RoomId } from '../../contract/index.ts';
import { Deliveries, RunStore } from './deliveries.ts';
import type { HistoryPosition } from './events.ts';

/**
 * The time or event number of something that has not happened. Assign it in constructors: as the initializer of a field,
 * it makes V8 box a double for that field in every object.
 */
export const never = Number.POSITIVE_INFINITY;

/** The rank of a message before its first delivery. A small integer, so that V8 does not box the field. */
export const unranked = -(2 ** 30);

export interface MessageCheckerOptions {
  readonly guarantees: Guarantees;
  /** Whether the model is crash-stop: no server returns from a crash. */
  readonly isCrashStop?: boolean;
  /** How long a delivery may take. Under `to: connected`, a message is expected at clients subscribed that long. */
  readonly latencyLimitUs: number;
  /** Whether a delivery after the latency limit is a violation. */
  readonly checksLatency: boolean;
  /** `heal.within`: recovery is due after this long without a fault on the path, and without progress. */
  readonly recoveryLimitUs: number;
  /** Whether a member always tries to be subscribed, as in a simulated run. A real user may close the app. */
  readonly clientsResubscribe?: boolean;
  /**
   * Since when the client is connected to a working quorum of the room; `never` if it is not. If this is known, it
   * decides which delays are exempted. Otherwise any fault on a message's path does.
   */
  readonly reachableSinceUs?: ((node: NodeId, room: RoomId) => number) | undefined;
  /** Whether the client or the room depends on nodes with damage outside the model. */
  readonly isOutsideModel?: ((node: NodeId, room: RoomId) => boolean) | undefined;
  /** Whether the history lists every fault. If not, a loss is undecided if an unlisted fault could exempt it. */
  readonly listsAllFaults: boolean;
  /** For histories without a common clock: whether the first event surely happened before the second. */
  readonly happensBefore?: ((seq: number, other: number) => boolean) | undefined;
  /** The time of the latest packet from or to the node. A recorded history does not know. */
  readonly lastTrafficUs?: ((node: NodeId) => number | undefined) | undefined;
  /** The servers that a server needs, and itself. A recorded history does not know: any that it reaches may be one. */
  readonly dependenciesOf?: ((server: NodeId) => ReadonlySet<NodeId>) | undefined;
  /** Whether the server lost power while it was down. A recorded history does not know. */
  readonly lostPower?: ((node: NodeId, downtime: Interval) => boolean) | undefined;
  /** The client whose process runs this user. Default: each client has its own. */
  readonly machineOf?: ((node: NodeId) => NodeId) | undefined;
  /** Called for the first delivery of a message to each member, except for probes and for a new member's history. */
  readonly onLatency?: ((latencyUs: number) => void) | undefined;
  /** False stores and examines each delivery by itself, which gives the same findings. Default: true. */
  readonly isCompressed?: boolean;
  nameOfNode(node: NodeId): string;
  /** The time of an earlier event; undefined in a log without times. */
  timeOf(seq: number): number | undefined;
}

export class MessageRecord {
  readonly id: MessageId;
  readonly room: Room;
  /** In `room.messages`. For a change: the number of messages before it. */
  readonly index: number;
  /** In `room.order`; -1 until it is applied or delivered. */
  orderIndex = -1;
  isProbe = false;
  /** Undefined if the history does not show the sending. `sentSeq` is then -1. */
  sender: NodeId | undefined;
  sentSeq = -1;
  sentUs: number | undefined;
  /** Undefined if the history does not show it. */
  content: string | undefined;
  /** The first and the previous message of the same incarnation of its sender in this room. */
  firstOfSender: MessageRecord = this;
  previousOfSender: MessageRecord | undefined;
  /** Whether a later message of that incarnation precedes it in `room.order`. */
  isOvertaken = false;
  /** The previous message of its sender, in any room. */
  previousInOutbox: MessageRecord | undefined;
  outcome: Outcome | undefined;
  outcomeUs: number | undefined;
  /** A request that its sender gave up may take effect at any later time, like an `info` operation in Jepsen. */
  wasUnknown = false;
  /** When it was first acknowledged or delivered. */
  committedSeq: number;
  committedUs: number | undefined;
  /** When it was acknowledged. Until then its sender may retry it. */
  acknowledgedSeq: number;
  /** When replicas put it into the room's log. They may do so again if duplicates or losses are allowed. */
  appliedSeq: number;
  lastAppliedSeq: number;
  appliedUs: number | undefined;
  firstReplica: NodeId | undefined;
  /** When the run stopped waiting for it. No later fault exempts it. */
  declaredLostSeq: number;
  /** A read has returned it, so the system has it, whatever its sender was told. */
  wasRead = false;
  /** A local echo does not count. */
  firstReceiver: NodeId | undefined;
  arrivedUs: number | undefined;
  /** Its sender got it some time after sending, which may be a local echo or not. */
  hasLateEcho = false;
  /** A list or a read has had it twice. A change may meet only one of the copies. */
  hasDuplicates = false;
  /**
   * The order graph has an edge between two consecutive deliveries of a receiver. Ranks sort it topologically: a
   * successor has a higher rank.
   */
  rank = unranked;
  predecessors: readonly MessageRecord[] = none;
  successors: readonly MessageRecord[] = none;
  /** The messages of others that its sender got since `previousOfSender`. Empty unless causal order is claimed. */
  causes: readonly MessageRecord[] = none;
  /** A Lamport clock: above that of its causes and of `previousOfSender`. */
  logicalTime = 0;
  /** The lowest `logicalTime` of a message that has this one, or a later one of its sender, among its causes. */
  firstEffectTime: number | undefined;
  /** In the order in which they were requested. */
  changes: readonly Change[] = none;

  constructor(id: MessageId, room: Room) {
    this.id = id;
    this.room = room;
    this.index = room.messages.length;
    this.committedSeq = never;
    this.acknowledgedSeq = never;
    this.appliedSeq = never;
    this.lastAppliedSeq = never;
    this.declaredLostSeq = never;
  }
}

/** A message that nobody sent has no record. */
export type MessageName = Pick<MessageRecord, 'id' | 'isProbe'>;

/** An edit or a deletion. Like a message, it has a sender, an outcome, and faults on its path. */
export class Change extends MessageRecord {
  readonly kind: 'edit' | 'delete';
  readonly target: MessageRecord;
  /** Among the changes of its target, from 1. */
  readonly place: number;

  constructor(id: MessageId, kind: Change['kind'], target: MessageRecord) {
    super(id, target.room);
    this.kind = kind;
    this.target = target;
    this.place = target.changes.length + 1;
  }
}

export function commit(message: MessageRecord, { seq, atUs }: HistoryPosition): void {
  if (message.committedSeq !== never) return;
  message.committedSeq = seq;
  message.committedUs = atUs;
}

const none: readonly never[] = [];

/** The deliveries, without duplicates, of one receiver, one incarnation, or one read. */
export class Sequence {
  readonly node: NodeId;
  readonly deliveries: Deliveries<MessageRecord>;
  last: MessageRecord | undefined;
  /** The system's own position of `last`, if it has one. */
  lastPosition: number | bigint | undefined;
  /** The delivered message that was sent last. */
  newest: MessageRecord | undefined;
  /** The same for each incarnation of a sender, by `firstOfSender`. Built when it is first needed. */
  newestBySender: Map<MessageRecord, MessageRecord> | undefined;
  /** The highest one of a delivered message. */
  logicalTime = 0;

  constructor(node: NodeId, deliveries = new Deliveries<MessageRecord>()) {
    this.node = node;
    this.deliveries = deliveries;
  }
}

export interface Interval {
  readonly startSeq: number;
  readonly startUs: number | undefined;
  endSeq: number;
  endUs: number | undefined;
}

export interface Subscription extends Interval {
  /** The client has restarted, or has reconnected because it joins or leaves some room. */
  isEndedByClient?: boolean;
}

/** One membership of a client in a room, over all incarnations of the client. */
export class Receiver extends Sequence {
  /** The client's earlier membership. */
  readonly previous: Receiver | undefined;
  /** The deliveries since the latest restart that made the client forget the earlier ones; undefined without one. */
  incarnation: Sequence | undefined;
  /** The most deliveries that one such incarnation had. */
  longestReplay = 0;
  hasDeliveredSinceBoot = false;
  /** The deliveries since the latest message of this incarnation. Undefined before its first: most members never send. */
  gotSinceSending: MessageRecord[] | undefined;
  lastDeliveryUs = 0;
  /** The same without repetitions and local echoes. */
  lastArrivalUs = 0;
  /** Messages that are applied, or else sent, after this event are expected. */
  joinedSeq: number;
  /**
   * For an unacknowledged join: the time by which any earlier leave has taken effect. The delivery of a message that is
   * sent from then on proves the membership.
   */
  unacknowledgedJoinUs: number | undefined;
  /** When the client asked to join, or joined. */
  requestedUs = 0;
  state: 'member' | 'stuck' | 'leaving' | 'left' = 'member';
  /** When the state ceased to be `member`, and when it became `left`. */
  leavingSeq: number;
  leftSeq: number;
  /** The client has joined again, and the history shows no leave. */
  isReplaced = false;
  /** The first delivery that was no local echo. */
  firstArrivalSeq: number;
  /** Whether the client may show its own messages without the system. Their deliveries then prove nothing. */
  mayEcho = false;
  /** The client reports lists. The order of its deliveries then means nothing. */
  showsList: boolean;
  subscriptions: readonly Subscription[] = none;

  constructor(node: NodeId, deliveries: Deliveries<MessageRecord>, previous: Receiver | undefined) {
    super(node, deliveries);
    this.previous = previous;
    this.showsList = previous?.showsList ?? false;
    this.joinedSeq = never;
    this.leavingSeq = never;
    this.leftSeq = never;
    this.firstArrivalSeq = never;
  }

  /** False for a client that only sends. */
  get hasListened(): boolean {
    return this.deliveries.size > 0 || this.subscriptions.length > 0;
  }

  /** Whether one subscription spans both events. A client that reports none counts from its first delivery. */
  wasSubscribed(fromSeq: number, untilSeq: number): boolean {
    if (this.subscriptions.length === 0) return this.firstArrivalSeq < fromSeq;
    return (this.subscriptionBefore(fromSeq)?.endSeq ?? -1) >= untilSeq;
  }

  /** The latest subscription that started before this event. */
  subscriptionBefore(seq: number): Subscription | undefined {
    return this.subscriptions[partitionPoint(this.subscriptions, ({ startSeq }) => startSeq < seq) - 1];
  }

  /** Whether the log shows on which side of the join the message lies. */
  isPlacedByLog({ appliedSeq }: MessageRecord): boolean {
    return appliedSeq !== never && this.unacknowledgedJoinUs === undefined;
  }
}

export class Room {
  readonly name: RoomId;
  /** Invariant: sorted by `sentSeq`. */
  readonly messages: MessageRecord[] = [];
  /** Invariant: sorted by `appliedSeq`. */
  readonly applied: MessageRecord[] = [];
  /** Messages in the order in which any node first applied or delivered them. No finding depends on this order. */
  readonly order: MessageRecord[] = [];
  /** The messages that have a change, in order of their first. */
  readonly changed: MessageRecord[] = [];
  readonly receivers: Receiver[] = [];
  /** All that ever joined, in order of their first joins. */
  readonly clients: NodeId[] = [];
  readonly senders = new Set<NodeId>();
  /** The latest message of each sender's current incarnation. */
  readonly lastSent = new Map<NodeId, MessageRecord>();
  maxRank = 0;
  /** If true, the order graph may have wrong edges, and cannot prove that a receiver skipped a message. */
  isOrderViolated = false;
  hasDeclaredLosses = false;
  /** By node. A `Map` costs a room of 100,000 a second in cache misses. */
  readonly #latestReceivers: (Receiver | undefined)[] = [];
  readonly #runStore: RunStore<MessageRecord> | undefined;
  /** By `firstOfSender`, the highest `sentSeq` in `order`. */
  readonly #newestInOrder = new Map<MessageRecord, number>();

  constructor(name: RoomId, isCompressed: boolean) {
    this.name = name;
    this.#runStore = isCompressed ? new RunStore(this.order) : undefined;
  }

  /** The client's latest membership. */
  receiverOf(node: NodeId): Receiver | undefined {
    return this.#latestReceivers[node];
  }

  addReceiver(node: NodeId): Receiver {
    const receiver = new Receiver(node, this.newDeliveries(), this.receiverOf(node));
    if (receiver.previous === undefined) this.clients.push(node);
    this.receivers.push(receiver);
    this.#latestReceivers[node] = receiver;
    return receiver;
  }

  newDeliveries(): Deliveries<MessageRecord> {
    return new Deliveries(this.#runStore);
  }

  addToOrder(message: MessageRecord): void {
    if (message.orderIndex >= 0) return;
    message.orderIndex = this.order.push(message) - 1;
    message.isOvertaken = (this.#newestInOrder.get(message.firstOfSender) ?? -1) > message.sentSeq;
    if (!message.isOvertaken) this.#newestInOrder.set(message.firstOfSender, message.sentSeq);
  }

  sentBetween(fromSeq: number, untilSeq: number): readonly MessageRecord[] {
    const countUntil = (seq: number) => partitionPoint(this.messages, ({ sentSeq }) => sentSeq <= seq);
    return this.messages.slice(countUntil(fromSeq), countUntil(untilSeq));
  }

  appliedBetween(fromSeq: number, untilSeq: number): readonly MessageRecord[] {
    const countUntil = (seq: number) => partitionPoint(this.applied, ({ appliedSeq }) => appliedSeq <= seq);
    return this.applied.slice(countUntil(fromSeq), countUntil(untilSeq));
  }
}

const maxNameLength = 40;

/** An id as reports print it. In a recorded history, or for a message that nobody sent, it may be a whole text. */
export function nameOfMessage(id: MessageId): string {
  const short = id.length > maxNameLength ? `${id.slice(0, maxNameLength)}…` : id;
  return /^[\w.:@/+~-]+$/.test(short) ? short : JSON.stringify(short);
}
