/**
 * One room as the checker knows it: its log (the agreed order of its messages), the progress of its replicas, and the
 * state of each *broadcast* (one message sent to the room). A *position* is an index of that log. A message is
 * *accepted* once it is confirmed to its sender. Nodes *report* to the checker which messages they apply and deliver.
 * An *incarnation* is one process of a node, from boot to crash.
 */

import { digest, messageIdOf } from '../../contract/bytes/index.ts';
import {
  type DiskReader,
  isPosition,
  type Message,
  type MessageId,
  type NodeId,
  type Outcome,
  type RoomId,
} from '../../contract/index.ts';
import { RoomMembers } from './members.ts';
import type { DeliveryOrder, StoredDeliveries } from './membership.ts';

/** The progress of one replica in one room. */
class ReplicaProgress {
  /** The next position to apply in this incarnation. */
  next = 1;
  /** The highest position that it ever applied, or restored from a snapshot or its disk. */
  highestPosition = 0;
}

/** A virtual time for each client, 0 at first. Pages of 64 clients keep memory low with many rooms. */
class ClientTimes {
  readonly #pages: (Float64Array | undefined)[] = [];

  get(client: NodeId): number {
    return this.#pages[client >>> 6]?.[client & 63] ?? 0;
  }

  set(client: NodeId, atUs: number): void {
    const index = client >>> 6;
    this.#pages[index] ??= new Float64Array(64);
    this.#pages[index][client & 63] = atUs;
  }
}

export class RoomRecord {
  readonly name: RoomId;
  readonly members = new RoomMembers();
  /** The agreed order of messages, from index 1. */
  readonly log: (LogEntry | undefined)[] = [undefined];
  /** The highest position with a message. */
  length = 0;
  /** The highest position that was accepted or delivered. */
  highWaterMark = 0;
  /** The highest position that a client's read of the history returned, or said to exist. */
  highestRead = 0;
  /** The room is deleted after this position; undefined if it is not deleted. */
  end: number | undefined;
  /** Whether the room exists before the run starts. Other rooms exist from their first message or change of members. */
  existsFromStart = false;
  acceptedCount = 0;
  /** A room migrates to another shard message by message. This is when the latest copy became durable there. */
  lastCopyToNewShardUs = 0;
  /** The time of each client's last delivery in this room. */
  readonly lastDeliveryUs = new ClientTimes();
  /** Accepted messages without a position in the log yet. */
  readonly unpositioned = new Set<BroadcastRecord>();
  readonly #replicas = new Map<NodeId, ReplicaProgress>();

  constructor(name: RoomId) {
    this.name = name;
  }

  /** Replicas that reported something in this room. */
  get replicas(): ReadonlyMap<NodeId, Readonly<ReplicaProgress>> {
    return this.#replicas;
  }

  get exists(): boolean {
    return this.existsFromStart || this.length > 0 || this.members.haveChanged;
  }

  /** A replica applies a message at this position. Returns the position that should have come next. */
  apply(node: NodeId, position: number, match: Match): number {
    const progress = this.#replicas.get(node);
    if (!isPosition(position)) return progress?.next ?? 1;
    const { next } = progress ?? new ReplicaProgress();
    this.#advance(node, position, match !== 'differs');
    return next;
  }

  /** The fast path: returns false, and changes nothing, if this is not the replica's next position. */
  applyNext(node: NodeId, position: number): boolean {
    const progress = this.#replicas.get(node);
    if (progress?.next !== position) return false;
    progress.next = position + 1;
    if (position > progress.highestPosition) progress.highestPosition = position;
    return true;
  }

  restore(node: NodeId, position: number): void {
    this.#advance(node, position, true);
  }

  /** A node begins a new incarnation. `durable`: it is a client that keeps its deliveries across restarts. */
  reboot(node: NodeId, durable: boolean): void {
    this.members.reboot(node, durable);
    const progress = this.#replicas.get(node);
    if (progress !== undefined) progress.next = 1;
  }

  /** Gives a message its position. */
  assignPosition(position: number, message: Message, broadcast: BroadcastRecord, contentDigest: number): LogEntry {
    const entry = new LogEntry(message, broadcast, contentDigest);
    this.log[position] = entry;
    if (position > this.length) this.length = position;
    broadcast.location ??= { room: this, position };
    if (this.unpositioned.delete(broadcast)) this.#raiseHighWaterMark(position);
    return entry;
  }

  accept(broadcast: BroadcastRecord): void {
    broadcast.acceptanceOrder = ++this.acceptedCount;
    const position = broadcast.positionIn(this);
    if (position === 0) this.unpositioned.add(broadcast);
    else this.#raiseHighWaterMark(position);
  }

  /** The message at this position, if there is one, was delivered there. */
  markDelivered(position: number): void {
    const entry = this.log[position];
    if (entry === undefined) return;
    entry.delivered = true;
    this.#raiseHighWaterMark(position);
  }

  /** The replica has passed this position. `isRight` says whether it applied the right message. */
  #advance(node: NodeId, position: number, isRight: boolean): void {
    let progress = this.#replicas.get(node);
    if (progress === undefined) {
      progress = new ReplicaProgress();
      this.#replicas.set(node, progress);
    }
    progress.next = position + 1;
    if (isRight && position > progress.highestPosition) progress.highestPosition = position;
  }

  #raiseHighWaterMark(position: number): void {
    if (position > this.highWaterMark) this.highWaterMark = position;
  }
}

/** How many copies of its message's bytes a `LogEntry` remembers: about one per server. */
const maxEqualArrays = 8;

/** A message at its position in the room's log. */
export class LogEntry {
  readonly message: Message;
  readonly broadcast: BroadcastRecord;
  readonly digest: number;
  /** Whether the message was delivered at this position. Later deliveries need fewer checks. */
  delivered = false;
  /** When it was first applied or accepted, in virtual time. Deliveries are due from then on. */
  dueSinceUs = 0;
  /**
   * Arrays known to have the same bytes. Most deliveries share the array of a packet, so comparing
   * references is enough.
   */
  readonly #equalArrays: Uint8Array[];
  #oldest = 0;

  constructor(message: Message, broadcast: BroadcastRecord, contentDigest: number) {
    this.message = message;
    this.broadcast = broadcast;
    this.digest = contentDigest;
    this.#equalArrays = [message.bytes];
  }

  /** Whether all of these arrays are still unchanged. Protocol code shares them, and byte arrays cannot be frozen. */
  get isIntact(): boolean {
    return this.#equalArrays.every((bytes) => digest(bytes) === this.digest);
  }

  /** Whether the bytes are the same, including the message id. */
  matches({ bytes }: Message): boolean {
    const equalArrays = this.#equalArrays;
    for (let i = 0; i < equalArrays.length; i++) if (equalArrays[i] === bytes) return true;
    if (digest(bytes) !== this.digest) return false;
    if (equalArrays.length < maxEqualArrays) equalArrays.push(bytes);
    else equalArrays[this.#oldest++ % maxEqualArrays] = bytes;
    return true;
  }
}

/**
 * How a reported message compares with the room's log. `assigned`: the report decided the position. `same` and
 * `differs`: the position already had this message, or another. `unplaced`: the position is open, and this report
 * cannot decide it.
 */
type Match = 'assigned' | 'same' | 'differs' | 'unplaced';

export interface LogComparison {
  readonly room: RoomRecord;
  /** The reported message, not the one that has the position. */
  readonly broadcast: BroadcastRecord;
  readonly digest: number;
  readonly match: Match;
}

/** The analysis of one `applied` or `delivered`. */
export interface MessageAnalysis extends LogComparison, DeliveryOrder {
  /** Whether no node had applied, or delivered, this message before. */
  readonly isFirst: boolean;
}

/**
 * Compares a reported message with the room's log. `assignWhen` says whether the message takes an empty position. With
 * `when new`, it does so only if it has no position yet; otherwise the result is `differs`. A deleted room has no
 * positions after its end.
 */
export function compareWithLog(
  report: { readonly room: RoomRecord; readonly position: number; readonly message: Message },
  broadcasts: Broadcasts,
  assignWhen: 'always' | 'when new' | 'never',
): LogComparison {
  const { room, position, message } = report;
  const entry = room.log[position];
  if (entry?.matches(message)) return { room, broadcast: entry.broadcast, digest: entry.digest, match: 'same' };
  const broadcast = broadcasts.of(messageIdOf(message.bytes));
  const contentDigest = digest(message.bytes);
  const { end = Number.POSITIVE_INFINITY } = room;
  let match: Match = 'assigned';
  if (entry !== undefined) match = 'differs';
  else if (assignWhen === 'never' || !isPosition(position) || position > end) match = 'unplaced';
  else if (assignWhen === 'when new' && broadcast.positionIn(room) > 0) match = 'differs';
  else room.assignPosition(position, message, broadcast, contentDigest);
  return { room, broadcast, digest: contentDigest, match };
}

/**
 * The state of one message, by its id. Messages that nobody requested have a record too, so that they can be detected.
 */
export class BroadcastRecord {
  readonly messageId: MessageId;
  /** Undefined if the application never requested it. */
  request: BroadcastRequest | undefined;
  /** When its sender first reported `broadcast`; undefined before. */
  start: BroadcastStart | undefined;
  /** The first position that the message got; undefined before. */
  location: { readonly room: RoomRecord; readonly position: number } | undefined;
  /** The best outcome known to the sender. `unknown` may still change, the others may not. */
  outcome: Outcome | undefined;
  /** In order of acceptance within the room, from 1; 0 if it is not accepted. */
  acceptanceOrder = 0;
  /** In virtual time; `Infinity` if it is not accepted. */
  acceptedUs = Number.POSITIVE_INFINITY;
  /** Whether any node has applied it, and whether any has delivered it. */
  applied = false;
  delivered = false;
  /** Whether a quorum's disks hold it, or once did. */
  durable = false;
  /** The replicated log (of a shard) in which it last became durable. */
  durableIn: string | undefined;

  constructor(messageId: MessageId) {
    this.messageId = messageId;
  }

  /** Whether the application requested it in this room, and its sender began to broadcast it. */
  wasBroadcastIn(room: RoomRecord): boolean {
    return this.start !== undefined && this.request?.room === room;
  }

  /** Whether its position in this room is below `position`. */
  isBefore(room: RoomRecord, position: number): boolean {
    const own = this.positionIn(room);
    return own > 0 && own < position;
  }

  /** 0 if it has none there. */
  positionIn(room: RoomRecord): number {
    return this.location?.room === room ? this.location.position : 0;
  }
}

/** The request of the application, with its virtual time and the digest of the message. */
export interface BroadcastRequest {
  readonly room: RoomRecord;
  readonly sender: NodeId;
  readonly digest: number;
  readonly atUs: number;
}

/** The state of the room when a broadcast began. */
export interface BroadcastStart {
  /** In order over the whole run. */
  readonly order: number;
  readonly incarnation: number;
  /** The highest position of the room that was accepted or delivered. */
  readonly highWaterMark: number;
  /** How many messages of the room were accepted. */
  readonly acceptedCount: number;
}

/** All messages of a run, by id. */
export class Broadcasts {
  /** The outcome that the message of the latest `recordOutcome` had before that call. */
  previousOutcome: Outcome | undefined;
  /** The message of the latest request. */
  latestRequested: BroadcastRecord | undefined;
  readonly #records = new Map<MessageId, BroadcastRecord>();
  #startCount = 0;

  /** Creates the record if there is none. */
  of(messageId: MessageId): BroadcastRecord {
    let record = this.#records.get(messageId);
    if (record === undefined) {
      record = new BroadcastRecord(messageId);
      this.#records.set(messageId, record);
    }
    return record;
  }

  /** Undefined if nothing is known about this message. */
  find(messageId: MessageId): BroadcastRecord | undefined {
    return this.#records.get(messageId);
  }

  get all(): Iterable<BroadcastRecord> {
    return this.#records.values();
  }

  addRequest(messageId: MessageId, request: BroadcastRequest): void {
    this.latestRequested = this.of(messageId);
    this.latestRequested.request ??= request;
  }

  /**
   * Records that the sender begins to broadcast. Only its first report counts, and only if the message was requested.
   */
  start(messageId: MessageId, room: RoomRecord, sender: NodeId, incarnation: number): void {
    const record = this.of(messageId);
    if (record.start !== undefined || record.request?.room !== room || record.request.sender !== sender) return;
    record.start = {
      order: ++this.#startCount,
      incarnation,
      highWaterMark: room.highWaterMark,
      acceptedCount: room.acceptedCount,
    };
  }

  /** `unknown` may still change to another outcome. */
  recordOutcome(messageId: MessageId, room: RoomRecord, outcome: Outcome, nowUs: number): void {
    const record = this.of(messageId);
    this.previousOutcome = record.outcome;
    if (record.outcome === 'accepted' || record.outcome === 'refused') return;
    record.outcome = outcome;
    if (outcome !== 'accepted') return;
    record.acceptedUs = nowUs;
    room.accept(record);
  }
}

/**
 * Checks a client's claim, after a restart, that it has every position up to `cursor`. Positions above its highest
 * reported delivery (`maxCursor`) count only if the message is on its disk.
 */
export function storedDeliveries(client: NodeId, disk: DiskReader, room: RoomRecord, cursor: number): StoredDeliveries {
  let upTo = Math.min(room.members.maxCursor(client), cursor);
  const missing: number[] = [];
  for (let position = upTo + 1; position <= Math.min(cursor, room.length); position++) {
    const messageId = room.log[position]?.broadcast.messageId;
    if (messageId !== undefined && disk.slotOf(room.name, messageId) !== undefined) upTo = position;
    else missing.push(position);
  }
  return { upTo, holes: missing.filter((position) => position < upTo) };
}
