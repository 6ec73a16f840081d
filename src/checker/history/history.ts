/**
 * The history of a run, recorded once and read by all properties: the log of each room (the agreed order of its
 * messages), the broadcasts and their outcomes, the members, and the progress of every node. Gets each event before the
 * properties do, and keeps its analysis of the latest `applied` or `delivered` for them. Nothing is checked here.
 *
 * A replica *applies* a message at a position of the log, and a client *delivers* it to its user. Nodes *report* such
 * events to the checker. A client *broadcasts* a message to a room, and the *outcome* is accepted, refused or unknown.
 * An *incarnation* is one process of a node, from boot to crash. A *property* checks one guarantee.
 */

import { digest, messageIdOf } from '../../contract/bytes/index.ts';
import {
  type History,
  isPosition,
  isPositionOrZero,
  type Message,
  type MessageId,
  type NodeId,
  nameOfRoom,
  type Operation,
  type Outcome,
  type Property,
  type PropertyContext,
  type RoomId,
} from '../../contract/index.ts';
import { ClusterHealth, Incarnations } from '../cluster/health.ts';
import { QuorumDurability, Voters } from './durability.ts';
import { Reads } from './reads.ts';
import {
  Broadcasts,
  compareWithLog,
  type LogEntry,
  type MessageAnalysis,
  RoomRecord,
  storedDeliveries,
} from './room.ts';

/** A request to join or leave a room. */
export interface MembershipRequest {
  readonly kind: 'join' | 'leave';
  readonly room: RoomId;
  readonly client: NodeId;
  /** In order of requests over the whole run, from 1. */
  readonly order: number;
  /** The position at which the request took effect; undefined before. */
  position: number | undefined;
}

/** The joins and leaves that users requested, and the arguments of operators' commands. */
class Requests {
  readonly #byId = new Map<MessageId, MembershipRequest>();
  readonly #commandArguments = new Set<string>();

  add(kind: 'join' | 'leave', client: NodeId, room: RoomId, messageId: MessageId): MembershipRequest {
    const request = { kind, room, client, order: this.#byId.size + 1, position: undefined };
    this.#byId.set(messageId, request);
    return request;
  }

  /** The request with this id, if it matches the report. */
  find(kind: 'join' | 'leave', client: NodeId, room: RoomId, messageId: MessageId): MembershipRequest | undefined {
    const request = this.#byId.get(messageId);
    const isSame = request?.kind === kind && request.client === client && request.room === room;
    return isSame ? request : undefined;
  }

  addCommand({ arguments: values }: Extract<Operation, { kind: 'command' }>): void {
    for (const value of Object.values(values).sort()) this.#commandArguments.add(String(value));
  }

  /**
   * Whether an operator may have requested to delete or move this room. Only the protocol knows what
   * its commands mean, so any command that names the room counts.
   */
  isNamedByCommand(room: RoomId): boolean {
    return this.#commandArguments.has(room) || this.#commandArguments.has(nameOfRoom(room));
  }
}

/** The facts of a run that are known before it starts, and its clock. */
export type HistoryContext = Omit<PropertyContext, 'reportViolation' | 'history'>;

export class HistoryRecorder implements History, Property {
  /** The message just applied or delivered; undefined if there is nothing to check. */
  currentMessage: MessageAnalysis | undefined;
  /** The log entry at the position of the latest delivery; undefined if there was none before. */
  deliveredEntry: LogEntry | undefined;
  /**
   * Whether the latest `applied` or `delivered` was at its node's next position, and some node had already applied (or
   * delivered) that message. A delivery must also be within the latency limit.
   */
  isExpectedNextEntry = false;
  /** The time of the client's previous delivery in the room of the latest delivery. Not kept on the fast path. */
  previousDeliveryUs = 0;
  /**
   * Whether the latest `resumed` (a client has loaded its progress from disk) came after a delivery of the same
   * incarnation. Such a report is ignored.
   */
  resumedLate = false;
  readonly broadcasts = new Broadcasts();
  readonly requests = new Requests();
  readonly reads = new Reads();
  readonly durability: QuorumDurability;
  readonly voters: Voters;
  readonly health: ClusterHealth;
  readonly context: HistoryContext;
  readonly #rooms = new Map<RoomId, RoomRecord>();
  readonly #incarnations: Incarnations;
  /** Clients that remember their deliveries across restarts. They show this by reporting `resumed`. */
  readonly #durableClients = new Set<NodeId>();
  readonly #appliedIsReported: boolean;
  #isSettled = false;
  /** Most reports are about the same room as the one before. */
  #latestRoom = new RoomRecord('');

  constructor(context: HistoryContext) {
    this.context = context;
    this.#incarnations = new Incarnations(context.nodes.length - 1);
    this.durability = new QuorumDurability(context.nodes, this.broadcasts, context.nowUs);
    this.voters = new Voters(context.nodes, this.durability);
    this.health = new ClusterHealth(context);
    // `observes`: the kinds of events that this protocol reports.
    this.#appliedIsReported = context.observes.has('applied');
    const clients = context.nodes.filter((node) => node?.role === 'client');
    for (const { name, members } of context.rooms) {
      const room = this.room(name);
      room.existsFromStart = true;
      for (const number of members) {
        const client = clients[number - 1];
        if (client !== undefined) room.members.addInitialMember(client.id);
      }
    }
  }

  get rooms(): Iterable<RoomRecord> {
    return this.#rooms.values();
  }

  /** Creates the record if there is none. */
  room(name: RoomId): RoomRecord {
    if (this.#latestRoom.name === name) return this.#latestRoom;
    let room = this.#rooms.get(name);
    if (room === undefined) {
      room = new RoomRecord(name);
      this.#rooms.set(name, room);
    }
    this.#latestRoom = room;
    return room;
  }

  /** The oldest position that retention must keep in a room of this length. */
  oldestRetained(length: number): number {
    return Math.max(1, length - this.context.retention + 1);
  }

  delivered(client: NodeId, name: RoomId, position: number, message: Message): void {
    const room = this.room(name);
    const entry = room.log[position];
    this.deliveredEntry = entry;
    const isNext = entry?.delivered === true && entry.matches(message) && room.members.deliverNext(client, position);
    this.currentMessage = isNext ? undefined : this.#compareDelivery(client, room, position, message);
    const nowUs = this.context.nowUs();
    this.isExpectedNextEntry = isNext && nowUs - entry.dueSinceUs <= this.context.deadlines.deliveryUs;
    if (!this.isExpectedNextEntry) this.previousDeliveryUs = room.lastDeliveryUs.get(client);
    // The next delivery's deadline counts from now if a later message is already in the log or accepted.
    if (position < room.length || room.unpositioned.size > 0) room.lastDeliveryUs.set(client, nowUs);
  }

  applied(node: NodeId, name: RoomId, position: number, message: Message): void {
    const room = this.room(name);
    const entry = room.log[position];
    this.currentMessage = undefined;
    this.isExpectedNextEntry =
      entry?.broadcast.applied === true && entry.matches(message) && room.applyNext(node, position);
    if (this.isExpectedNextEntry) return;
    // If the position is still empty, a replica's report always fills it.
    const {
      broadcast,
      match,
      digest: contents,
    } = compareWithLog({ room, position, message }, this.broadcasts, 'always');
    if (match === 'assigned') this.#setDueTime(room, position);
    const expected = room.apply(node, position, match);
    const isFirst = !broadcast.applied;
    broadcast.applied = true;
    if (isFirst) this.durability.onFirstApplied(node, name);
    const placement = position === expected ? 'next' : 'ahead';
    this.currentMessage = { room, broadcast, digest: contents, match, isFirst, placement, isRepeat: false, expected };
  }

  /** The replica has loaded everything up to `position` from a snapshot or its disk. */
  restored(node: NodeId, name: RoomId, position: number): void {
    const room = this.room(name);
    if (this.#isReached(room, position)) room.restore(node, position);
  }

  broadcast(sender: NodeId, name: RoomId, messageId: MessageId): void {
    this.broadcasts.start(messageId, this.room(name), sender, this.incarnationOf(sender));
  }

  outcome(_client: NodeId, name: RoomId, messageId: MessageId, outcome: Outcome): void {
    this.broadcasts.recordOutcome(messageId, this.room(name), outcome, this.context.nowUs());
  }

  /** `cursor`: the client has delivered up to this position before its restart. */
  resumed(client: NodeId, name: RoomId, cursor: number): void {
    const room = this.room(name);
    this.resumedLate = room.members.hasDelivered(client);
    if (this.resumedLate) return;
    this.#durableClients.add(client);
    if (!isPositionOrZero(cursor)) return;
    const disk = this.context.nodes[client]?.disk;
    const trusted = this.#appliedIsReported ? Math.min(cursor, room.length) : cursor;
    room.members.resume(client, disk ? storedDeliveries(client, disk, room, cursor) : { upTo: trusted, holes: [] });
  }

  /** The client cannot get positions `from` to `to` any more, because of retention. */
  truncated(client: NodeId, name: RoomId, from: number, to: number): void {
    const room = this.room(name);
    if (isPosition(from) && from <= to && to < this.oldestRetained(room.length))
      room.members.truncate(client, from, to);
  }

  memberJoined(_node: NodeId, name: RoomId, client: NodeId, messageId: MessageId, position: number): void {
    const request = this.#requestTakingEffect('join', client, name, messageId, position);
    if (request !== undefined) this.room(name).members.join(client, position, request.order);
  }

  memberLeft(_node: NodeId, name: RoomId, client: NodeId, messageId: MessageId, position: number): void {
    const request = this.#requestTakingEffect('leave', client, name, messageId, position);
    if (request !== undefined) this.room(name).members.leave(client, position);
  }

  /**
   * The first plausible report counts: a deletion was requested, and the position is not below the
   * room's last message.
   */
  roomDeleted(_node: NodeId, name: RoomId, position: number): void {
    const room = this.room(name);
    if (room.end !== undefined || position < room.length || !this.#isReached(room, position)) return;
    if (!this.requests.isNamedByCommand(name)) return;
    room.end = position;
    room.members.close(position);
  }

  readStarted(client: NodeId, read: number): void {
    this.reads.start(read, client);
  }

  /** `head`: the room's newest position, according to the answer. */
  readReturned(client: NodeId, read: number, from: number, items: readonly Message[], head: number): void {
    this.reads.finish(read, client, items.length === 0 ? head : Math.max(head, from + items.length - 1));
  }

  requested(node: NodeId, operation: Operation): void {
    switch (operation.kind) {
      case 'broadcast': {
        const { bytes } = operation.message;
        const [room, atUs] = [this.room(operation.room), this.context.nowUs()];
        this.broadcasts.addRequest(messageIdOf(bytes), { room, sender: node, digest: digest(bytes), atUs });
        break;
      }
      case 'join':
        this.requests.add('join', node, operation.room, operation.request);
        if (!this.context.observes.has('memberJoined')) this.room(operation.room).members.allowAnyDelivery(node);
        break;
      case 'leave': {
        const { order } = this.requests.add('leave', node, operation.room, operation.request);
        this.room(operation.room).members.requestLeave(node, order);
        break;
      }
      case 'command':
        this.requests.addCommand(operation);
        break;
      case 'read':
        this.reads.addRequest(operation, node, this.room(operation.room), this.#isSettled);
        break;
    }
  }

  booted(node: NodeId, incarnation: number): void {
    this.#incarnations.boot(node, incarnation);
    if (incarnation === 1) return;
    for (const room of this.#rooms.values()) room.reboot(node, this.#durableClients.has(node));
  }

  crashed(node: NodeId): void {
    this.#incarnations.stop(node);
  }

  /** The node never boots again, so it need not deliver anything more. */
  retired(node: NodeId): void {
    this.#incarnations.retire(node);
    for (const room of this.#rooms.values()) room.members.requestLeave(node, Number.POSITIVE_INFINITY);
  }

  isDurableClient(node: NodeId): boolean {
    return this.#durableClients.has(node);
  }

  isRetired(node: NodeId): boolean {
    return this.#incarnations.isRetired(node);
  }

  /** All expected deliveries have arrived or timed out. Later reads are the final reads of the run. */
  settled(): void {
    this.#isSettled = true;
  }

  messageAt(room: RoomId, position: number): Message | undefined {
    return this.#rooms.get(room)?.log[position]?.message;
  }

  lengthOf(room: RoomId): number {
    return this.#rooms.get(room)?.length ?? 0;
  }

  positionOf(messageId: MessageId): number | undefined {
    return this.broadcasts.find(messageId)?.location?.position;
  }

  outcomeOf(messageId: MessageId): Outcome | undefined {
    return this.broadcasts.find(messageId)?.outcome;
  }

  isMember(room: RoomId, client: NodeId, position: number): boolean {
    return this.#rooms.get(room)?.members.isMember(client, position) ?? false;
  }

  mustGetNextMessage(name: RoomId, client: NodeId): boolean {
    const { members, length, end } = this.room(name);
    if (this.isRetired(client) || end !== undefined) return false;
    return !this.context.observes.has('memberJoined') || members.isDue(client, length + 1);
  }

  incarnationOf(node: NodeId): number {
    return this.#incarnations.incarnationOf(node);
  }

  isUp(node: NodeId): boolean {
    return this.#incarnations.isUp(node);
  }

  /**
   * Whether any replica has applied everything up to the position. Always true if the protocol does
   * not report `applied`.
   */
  #isReached({ length }: RoomRecord, position: number): boolean {
    return isPositionOrZero(position) && (!this.#appliedIsReported || position <= length);
  }

  /** The matching request, if it can take effect at this position: joins and leaves are reported in log order. */
  #requestTakingEffect(kind: 'join' | 'leave', client: NodeId, name: RoomId, messageId: MessageId, position: number) {
    const request = this.requests.find(kind, client, name, messageId);
    const room = this.room(name);
    if (request === undefined || request.position !== undefined || room.end !== undefined) return undefined;
    if (!this.#isReached(room, position) || position < room.members.changedAt(client)) return undefined;
    request.position = position;
    return request;
  }

  /** Handles a delivery that is not simply the client's next one. */
  #compareDelivery(client: NodeId, room: RoomRecord, position: number, message: Message): MessageAnalysis {
    // A delivery fills an empty position only if replicas do not report `applied`, and the message has no position.
    const assignWhen = this.#appliedIsReported ? 'never' : 'when new';
    const compared = compareWithLog({ room, position, message }, this.broadcasts, assignWhen);
    const { broadcast, match } = compared;
    if (match === 'assigned') this.#setDueTime(room, position);
    const isFirst = !broadcast.delivered;
    broadcast.delivered = true;
    const matchesLog = match === 'same' || match === 'assigned';
    if (matchesLog) room.markDelivered(position);
    const { placement, isRepeat, expected } = isPosition(position)
      ? room.members.deliver(client, position, broadcast.messageId, broadcast.positionIn(room), matchesLog)
      : { placement: 'ahead' as const, isRepeat: false, expected: room.members.maxCursor(client) + 1 };
    return { room, broadcast, digest: compared.digest, match, isFirst, placement, isRepeat, expected };
  }

  /** Starts the deadline for deliveries of the message that was just assigned to this position. */
  #setDueTime({ log }: RoomRecord, position: number): void {
    const entry = log[position] as LogEntry;
    entry.dueSinceUs = Math.min(this.context.nowUs(), entry.broadcast.acceptedUs);
  }
}
