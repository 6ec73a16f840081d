/**
 * The members of one room, and the cursor of each: its highest delivered *position* (the sequence number of a message
 * in the room). A position is *due* to a member that must deliver it. Rooms may have 100,000 members that deliver every
 * message. So a client with a single membership interval and deliveries in order is just a record of four integers, and
 * its next delivery touches nothing else. All other clients have a `MembershipHistory` and no record. An *incarnation*
 * is one process of a client, from boot to crash.
 */
import type { MessageId, NodeId } from '../../contract/index.ts';
import {
  type DeliveryOrder,
  MembershipHistory,
  MembershipInterval,
  noEnd,
  type StoredDeliveries,
} from './membership.ts';

/** The fields of a record. */
const ClientField = {
  /** The highest position delivered in this incarnation. */
  cursor: 0,
  /** The last position of the membership; 0 without a record. */
  until: 1,
  /** The highest position delivered in any incarnation. */
  maxCursor: 2,
  /** 1 if deliveries are due, else 0. */
  due: 3,
} as const;

/** A record with the start of its interval. */
export interface ClientRecord {
  readonly start: number;
  readonly cursor: number;
  readonly until: number;
  readonly maxCursor: number;
  readonly due: boolean;
}

const fieldsPerClient = 4;
const clientsPerPage = 256;

/**
 * Four integers per client, in pages that are created on demand. This keeps cache misses low with
 * 100,000 clients, and memory low with many rooms.
 */
class ClientTable {
  readonly #pages: (Int32Array | undefined)[] = [];
  /** The start positions of intervals, if not 0. */
  readonly #starts = new Map<NodeId, number>();

  /** The page of this client, for the hot path; undefined if it has none. */
  page(client: NodeId): Int32Array | undefined {
    return this.#pages[client >>> 8];
  }

  /** The index of the client's first field in its page. */
  offset(client: NodeId): number {
    return (client & (clientsPerPage - 1)) * fieldsPerClient;
  }

  /** 0 if the field was never set. */
  get(client: NodeId, field: number): number {
    return this.page(client)?.[this.offset(client) + field] ?? 0;
  }

  set(client: NodeId, field: number, value: number): void {
    const index = client >>> 8;
    while (this.#pages.length <= index) this.#pages.push(undefined);
    let page = this.#pages[index];
    if (page === undefined) {
      page = new Int32Array(clientsPerPage * fieldsPerClient);
      this.#pages[index] = page;
    }
    page[this.offset(client) + field] = value;
  }

  setStart(client: NodeId, start: number): void {
    if (start > 0) this.#starts.set(client, start);
    else this.#starts.delete(client);
  }

  has(client: NodeId): boolean {
    return this.get(client, ClientField.until) > 0;
  }

  /** Zeros if the client has no record. */
  record(client: NodeId): ClientRecord {
    return {
      start: this.#starts.get(client) ?? 0,
      cursor: this.get(client, ClientField.cursor),
      until: this.get(client, ClientField.until),
      maxCursor: this.get(client, ClientField.maxCursor),
      due: this.get(client, ClientField.due) === 1,
    };
  }

  /** All clients with a record, by id. */
  *clients(): Iterable<NodeId> {
    for (const [index, page] of this.#pages.entries()) {
      for (let slot = 0; page !== undefined && slot < clientsPerPage; slot++) {
        if ((page[slot * fieldsPerClient + ClientField.until] as number) > 0) yield index * clientsPerPage + slot;
      }
    }
  }
}

export interface MissingPosition {
  readonly client: NodeId;
  readonly position: number;
}

export class RoomMembers {
  /** The highest position that any client delivered. Only `raiseHighest` changes it. */
  highestDelivered = 0;
  readonly #records = new ClientTable();
  readonly #histories = new Map<NodeId, MembershipHistory>();
  readonly #durableClients = new Set<NodeId>();
  /** The position at which the latest join or leave of a client took effect. */
  readonly #changedAt = new Map<NodeId, number>();
  /** The cursor at the start of a client's incarnation, if it is not the start of the interval. */
  readonly #startCursors = new Map<NodeId, number>();
  /** Clients without a record that delivered something in this incarnation. */
  readonly #activeClients = new Set<NodeId>();
  /** The sequence number of each client's latest request to leave. */
  readonly #leaveRequests = new Map<NodeId, number>();
  /** How many clients with a record must deliver, and how many of those have reached `highestDelivered`. */
  #dueCount = 0;
  #caughtUpCount = 0;
  /** Clients that joined after a message that nobody has delivered yet. */
  #joinedAhead: NodeId[] = [];

  /** A member since before the first message. */
  addInitialMember(client: NodeId): void {
    this.#addRecord(client, 0, true);
  }

  /**
   * The fast path for the client's next delivery. Returns false, and changes nothing, if the client
   * has no record or this is not its next position. Call `raiseHighest` first.
   */
  deliverNext(client: NodeId, position: number): boolean {
    const page = this.#records.page(client);
    if (page === undefined) return false;
    const offset = this.#records.offset(client);
    if (
      position !== (page[offset + ClientField.cursor] as number) + 1 ||
      position > (page[offset + ClientField.until] as number)
    )
      return false;
    page[offset + ClientField.cursor] = position;
    if (position > (page[offset + ClientField.maxCursor] as number)) {
      page[offset + ClientField.maxCursor] = position;
      if (position === this.highestDelivered) this.#caughtUpCount += page[offset + ClientField.due] as number;
    }
    return true;
  }

  /** A client delivered this position. */
  raiseHighest(position: number): void {
    if (position <= this.highestDelivered) return;
    this.highestDelivered = position;
    this.#caughtUpCount = 0;
    this.#joinedAhead = this.#joinedAhead.filter((client) => {
      const maxCursor = this.#records.get(client, ClientField.maxCursor);
      if (maxCursor >= position) this.#caughtUpCount += this.#records.get(client, ClientField.due);
      return maxCursor > position;
    });
  }

  /**
   * Records any delivery. `position` is the one that the client reports. `logPosition` is where the room's log has the
   * message, or 0 if nowhere. `matchesLog` says whether the two agree.
   */
  deliver(
    client: NodeId,
    position: number,
    messageId: MessageId,
    logPosition: number,
    matchesLog: boolean,
  ): DeliveryOrder {
    this.raiseHighest(position);
    if (matchesLog && this.deliverNext(client, position))
      return { placement: 'next', isRepeat: false, expected: position };
    const membership = this.#trackFully(client);
    this.#activeClients.add(client);
    const expected = membership.expected(position);
    const isRepeat = membership.hasDelivered(messageId, logPosition);
    return { placement: membership.deliver(position, messageId, matchesLog), isRepeat, expected };
  }

  /** A join takes effect. `order` is the sequence number of its request, among all joins and leaves. */
  join(client: NodeId, position: number, order: number): void {
    const due = order > (this.#leaveRequests.get(client) ?? 0);
    this.#changedAt.set(client, position);
    if (this.#histories.has(client) || this.#records.has(client)) this.#trackFully(client).join(position, due);
    else this.#addRecord(client, position, due);
  }

  /** A leave takes effect. Earlier messages stay due, unless the client requested the leave. */
  leave(client: NodeId, position: number): void {
    this.#changedAt.set(client, position);
    const { due, maxCursor, until } = this.#records.record(client);
    if (this.#histories.has(client) || due || maxCursor > position) this.#trackFully(client).leave(position);
    else if (until === noEnd) this.#records.set(client, ClientField.until, position);
  }

  /** The room is deleted after this position. All members leave there, and nothing is due any more. */
  close(position: number): void {
    for (const client of new Set([...this.#records.clients(), ...this.#histories.keys()])) {
      this.requestLeave(client, Number.POSITIVE_INFINITY);
      this.leave(client, position);
    }
  }

  /** The client requests to leave. Nothing is due to it until it joins again. */
  requestLeave(client: NodeId, order: number): void {
    this.#leaveRequests.set(client, order);
    this.#histories.get(client)?.requestLeave();
    this.#clearDue(client);
  }

  /** The client requests to join, and the protocol does not report joins. So every delivery is allowed. */
  allowAnyDelivery(client: NodeId): void {
    this.#trackFully(client).isJoinUnreported = true;
  }

  /** A new incarnation begins. A durable client remembers its deliveries. */
  reboot(client: NodeId, durable: boolean): void {
    this.#activeClients.delete(client);
    this.#startCursors.delete(client);
    if (durable) this.#markDurable(client);
    else if (this.#records.has(client))
      this.#records.set(client, ClientField.cursor, this.#records.record(client).start);
    else this.#histories.get(client)?.forget();
  }

  /** A durable client starts with its stored deliveries. Like new deliveries, they can raise `highestDelivered`. */
  resume(client: NodeId, stored: StoredDeliveries): void {
    this.#markDurable(client);
    if (stored.holes.length > 0) this.#trackFully(client);
    const { until, maxCursor, due } = this.#records.record(client);
    const upTo = this.#histories.get(client)?.lastRetained(stored.upTo) ?? Math.min(stored.upTo, until);
    if (upTo > this.maxCursor(client) && this.isMember(client, upTo)) this.raiseHighest(upTo);
    this.#histories.get(client)?.resume(upTo, stored.holes);
    if (!this.#records.has(client) || upTo <= maxCursor) return;
    this.#records.set(client, ClientField.cursor, upTo);
    this.#records.set(client, ClientField.maxCursor, upTo);
    this.#startCursors.set(client, upTo);
    if (due && upTo === this.highestDelivered) this.#caughtUpCount++;
  }

  /** The client cannot get positions `from` to `to` any more, because of retention. */
  truncate(client: NodeId, from: number, to: number): void {
    this.#trackFully(client).truncate(from, to);
  }

  /** The highest position that the client delivered in its latest interval; 0 if it never was a member. */
  maxCursor(client: NodeId): number {
    return this.#histories.get(client)?.intervals.at(-1)?.maxCursor ?? this.#records.record(client).maxCursor;
  }

  /** Whether the client delivered anything after the end of its membership. */
  deliveredAfterLeave(client: NodeId): boolean {
    return this.#histories.get(client)?.deliveredAfterLeave ?? false;
  }

  /** Whether any join or leave took effect. */
  get haveChanged(): boolean {
    return this.#changedAt.size > 0;
  }

  /** The position of the client's latest join or leave; 0 before the first. */
  changedAt(client: NodeId): number {
    return this.#changedAt.get(client) ?? 0;
  }

  /** Whether the client delivered anything in this incarnation, as a member or not. */
  hasDelivered(client: NodeId): boolean {
    const { cursor, start } = this.#records.record(client);
    return (
      this.#activeClients.has(client) ||
      (this.#records.has(client) && cursor > (this.#startCursors.get(client) ?? start))
    );
  }

  isMember(client: NodeId, position: number): boolean {
    const membership = this.#histories.get(client);
    if (membership !== undefined) return membership.isMember(position);
    const { start, until } = this.#records.record(client);
    return start < position && position <= until;
  }

  get hasMemberThatMustReceive(): boolean {
    return (
      this.#dueCount > 0 || [...this.#histories.values()].some(({ intervals }) => intervals.some(({ due }) => due))
    );
  }

  isDue(client: NodeId, position: number): boolean {
    const membership = this.#histories.get(client);
    if (membership !== undefined) return membership.isDue(position);
    const { start, until, due } = this.#records.record(client);
    return due && start < position && position <= until;
  }

  /** Whether the position is due to the client, and no incarnation of it has delivered or stored its message. */
  lacks(client: NodeId, position: number): boolean {
    const membership = this.#histories.get(client);
    if (membership !== undefined) return membership.isMissing(position);
    return this.isDue(client, position) && this.#records.record(client).maxCursor < position;
  }

  /** Whether any client lacks the message at exactly this position. */
  isMissingAt(position: number): boolean {
    for (const client of this.#records.clients()) {
      if (this.lacks(client, position)) return true;
    }
    for (const membership of this.#histories.values()) if (membership.isMissing(position)) return true;
    return false;
  }

  /**
   * The first position up to `upTo` that is due to the client and was not delivered. If no message is known at a
   * position, `messageIdAt` returns null to skip it, or undefined to let it count as missing.
   */
  firstMissing(
    client: NodeId,
    upTo: number,
    messageIdAt: (position: number) => MessageId | undefined | null,
  ): number | undefined {
    const membership = this.#histories.get(client);
    if (membership !== undefined) return membership.firstMissing(upTo, messageIdAt);
    const { maxCursor, due } = this.#records.record(client);
    return due && maxCursor < upTo ? maxCursor + 1 : undefined;
  }

  /**
   * The clients that lack something due up to `upTo`: the first `limit` of them, and their number.
   * Records are only searched if one of them lacks something.
   */
  missing(
    limit: number,
    messageIdAt: (position: number) => MessageId | undefined | null,
    upTo = this.highestDelivered,
  ): { first: MissingPosition[]; count: number } {
    const first: MissingPosition[] = [];
    let count =
      upTo > this.highestDelivered ? this.#dueCount - this.#countAhead(upTo) : this.#dueCount - this.#caughtUpCount;
    for (const client of count === 0 ? [] : this.#records.clients()) {
      if (first.length === Math.min(limit, count)) break;
      const { maxCursor, due } = this.#records.record(client);
      if (due && maxCursor < upTo) first.push({ client, position: maxCursor + 1 });
    }
    for (const [client, membership] of this.#histories) {
      const position = membership.firstMissing(upTo, messageIdAt);
      if (position === undefined) continue;
      count++;
      if (first.length < limit) first.push({ client, position });
    }
    return { first, count };
  }

  /** How many of the clients in `#dueCount` have reached this undelivered position, by joining after it. */
  #countAhead(position: number): number {
    let count = 0;
    for (const client of this.#joinedAhead) {
      const { maxCursor, due } = this.#records.record(client);
      if (due && maxCursor >= position) count++;
    }
    return count;
  }

  #addRecord(client: NodeId, start: number, due: boolean): void {
    this.#records.set(client, ClientField.cursor, start);
    this.#records.set(client, ClientField.until, noEnd);
    this.#records.set(client, ClientField.maxCursor, start);
    this.#records.set(client, ClientField.due, due ? 1 : 0);
    this.#records.setStart(client, start);
    if (!due) return;
    this.#dueCount++;
    if (start >= this.highestDelivered) this.#caughtUpCount++;
    if (start > this.highestDelivered) this.#joinedAhead.push(client);
  }

  #markDurable(client: NodeId): void {
    this.#durableClients.add(client);
    this.#histories.get(client)?.markDurable();
    if (!this.#records.has(client)) return;
    const { maxCursor } = this.#records.record(client);
    this.#records.set(client, ClientField.cursor, maxCursor);
    this.#startCursors.set(client, maxCursor);
  }

  #clearDue(client: NodeId): void {
    const { due, maxCursor } = this.#records.record(client);
    if (!due) return;
    this.#dueCount--;
    if (maxCursor >= this.highestDelivered) this.#caughtUpCount--;
    this.#records.set(client, ClientField.due, 0);
  }

  /** Replaces the client's record by a full `MembershipHistory`. */
  #trackFully(client: NodeId): MembershipHistory {
    let membership = this.#histories.get(client);
    if (membership !== undefined) return membership;
    membership = new MembershipHistory();
    if (this.#durableClients.has(client)) membership.markDurable();
    if (this.hasDelivered(client)) this.#activeClients.add(client);
    this.#histories.set(client, membership);
    if (!this.#records.has(client)) return membership;
    const { start, due, until, cursor, maxCursor } = this.#records.record(client);
    membership.intervals.push(Object.assign(new MembershipInterval(start, due), { until, cursor, maxCursor }));
    this.#clearDue(client);
    this.#records.set(client, ClientField.until, 0);
    return membership;
  }
}
