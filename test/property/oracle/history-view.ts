/**
 * Queries on a whole history, for the oracle: the order of each room, incarnations, memberships,
 * retention, and when messages became durable. Each query searches all facts again, to stay simple.
 */
import type { Message, MessageId, NodeId, RoomId } from '../../../src/contract/index.ts';
import { Durable } from './durable.ts';
import type { Fact, FactKind, FactOf, History, HistorySetup } from './facts.ts';

/** A fact and its place in the history. */
export type At<Kind extends FactKind> = FactOf<Kind> & { readonly at: number };

export interface Fixed {
  readonly position: number;
  readonly message: Message;
  /** When this position was fixed. */
  readonly at: number;
}

/** Member at the positions above `after`, up to `until`. */
export interface Interval {
  readonly after: number;
  until: number;
  /** When the client asked for it; -1 for members that the topology names. */
  readonly wantedAt: number;
}

export class HistoryView {
  readonly setup: HistorySetup;
  readonly clients: readonly NodeId[];
  readonly replicas: readonly NodeId[];
  readonly #facts: readonly (Fact & { readonly at: number })[];
  readonly #sequences = new Map<RoomId, readonly Fixed[]>();
  #durable: Durable | undefined;

  constructor({ setup, facts }: History) {
    this.setup = setup;
    this.#facts = facts.map((fact, at) => ({ ...fact, at }));
    this.clients = setup.nodes.filter(({ role }) => role === 'client').map(({ id }) => id);
    this.replicas = setup.nodes.filter(({ role }) => role === 'replica').map(({ id }) => id);
  }

  of<Kind extends FactKind>(kind: Kind): readonly At<Kind>[] {
    return this.#facts.filter((fact): fact is At<Kind> => fact.kind === kind);
  }

  get rooms(): readonly RoomId[] {
    return this.setup.rooms.map(({ name }) => name);
  }

  name(node: NodeId): string {
    return this.setup.nodes[node - 1]?.name ?? `node ${node}`;
  }

  /** When the first fact of this kind came; Infinity when it never did. */
  first(kind: FactKind): number {
    return this.of(kind)[0]?.at ?? Number.POSITIVE_INFINITY;
  }

  /** How often the node had booted by then. */
  incarnation(node: NodeId, at: number): number {
    return this.of('booted').filter((boot) => boot.node === node && boot.at < at).length;
  }

  /** The room's log, L(r), in order of positions. The first replica that applies a position fixes it. */
  sequence(room: RoomId): readonly Fixed[] {
    let sequence = this.#sequences.get(room);
    if (sequence === undefined) {
      sequence = this.of('applied')
        .filter((fact) => fact.room === room)
        .filter((report, index, all) => !all.slice(0, index).some(({ position }) => position === report.position))
        .sort((a, b) => a.position - b.position);
      this.#sequences.set(room, sequence);
    }
    return sequence;
  }

  fixed(room: RoomId, position: number): Fixed | undefined {
    return this.sequence(room).find((fixed) => fixed.position === position);
  }

  /**
   * The deliveries of what stood in its place by then. Positions are those of L(r): who delivers
   * something else, or where nothing stands yet, has not delivered "position p", and what it did is
   * another check's matter; nobody else is to be blamed for it.
   */
  deliveredInPlace(room: RoomId): readonly At<'delivered'>[] {
    return this.of('delivered').filter((each) => {
      const fixed = each.room === room ? this.fixed(room, each.position) : undefined;
      return fixed !== undefined && fixed.at <= each.at && same(fixed.message, each.message);
    });
  }

  /** Where the message id stands first. */
  positionOf(room: RoomId, messageId: MessageId): number | undefined {
    return this.sequence(room).find(({ message }) => message.id === messageId)?.position;
  }

  /** The highest position fixed by then. */
  length(room: RoomId, at = Number.POSITIVE_INFINITY): number {
    return Math.max(
      0,
      ...this.sequence(room)
        .filter((fixed) => fixed.at < at)
        .map(({ position }) => position),
    );
  }

  /** "Members that the topology names": clients are counted among clients. */
  founders(room: RoomId): readonly NodeId[] {
    const members = this.setup.rooms.find(({ name }) => name === room)?.members ?? [];
    return this.clients.filter((_, index) => members.includes(index + 1));
  }

  /**
   * "Member at p: joined at a position < p, left at one ≥ p", as far as it was reported by then. In
   * order; joins and leaves are reported in the log's order. What nobody asked for, has taken effect
   * already or is out of its place is void: exactly-once objects to it, and it changes nothing else.
   */
  intervals(room: RoomId, client: NodeId, by = Number.POSITIVE_INFINITY): readonly Interval[] {
    const intervals: Interval[] = [];
    if (this.founders(room).includes(client)) {
      intervals.push({ after: 0, until: Number.POSITIVE_INFINITY, wantedAt: -1 });
    }
    for (const { kind, position, asked } of this.changes(room, client, by)) {
      const last = intervals.at(-1);
      // A join of one who is a member begins a new interval all the same.
      if (last?.until === Number.POSITIVE_INFINITY) last.until = position;
      if (kind === 'memberJoined')
        intervals.push({ after: position, until: Number.POSITIVE_INFINITY, wantedAt: asked });
    }
    return intervals;
  }

  /** Reports of joins and leaves that took effect by then, in order, each with when it was asked for. */
  changes(room: RoomId, client: NodeId, by: number) {
    const reports = [...this.of('memberJoined'), ...this.of('memberLeft')]
      .filter((report) => report.room === room && report.client === client && report.at < by)
      .sort((a, b) => a.at - b.at);
    const changes: ((typeof reports)[number] & { readonly asked: number })[] = [];
    for (const report of reports) {
      const { kind, request, position, at } = report;
      const asked = this.requested(kind, room, client, request);
      if (asked === undefined || asked >= at || changes.some((each) => each.request === request)) continue;
      if (position !== this.length(room, at)) continue;
      changes.push({ ...report, asked });
    }
    return changes;
  }

  /** "At boot it reports its cursor": before it delivers anything in that incarnation. What comes later is void. */
  get cursors(): readonly At<'resumed'>[] {
    return this.of('resumed').filter(
      ({ node, room, at }) =>
        !this.of('delivered').some(
          (each) =>
            each.node === node &&
            each.room === room &&
            each.at < at &&
            this.incarnation(node, each.at) === this.incarnation(node, at),
        ),
    );
  }

  /** What replicas restored; nobody restores what nobody has applied. */
  get restores(): readonly At<'restored'>[] {
    return this.of('restored').filter(({ room, position, at }) => position <= this.length(room, at));
  }

  intervalAt(room: RoomId, client: NodeId, position: number, by?: number): Interval | undefined {
    return this.intervals(room, client, by).findLast(({ after, until }) => after < position && position <= until);
  }

  /**
   * "Allowed until the leave's position." Nobody delivers by a join not reported by then; a leave binds whenever it is.
   */
  isMember(room: RoomId, client: NodeId, position: number, by: number): boolean {
    const known = this.intervalAt(room, client, position, by);
    return this.intervals(room, client).some(
      ({ wantedAt, until }) => wantedAt === known?.wantedAt && position <= until,
    );
  }

  /**
   * "Due until the client asks to leave". Of two intervals, the one wanted last before that is meant.
   */
  isDue(room: RoomId, client: NodeId, interval: Interval): boolean {
    const next = this.intervals(room, client).find(({ wantedAt }) => wantedAt > interval.wantedAt);
    const end = next?.wantedAt ?? Number.POSITIVE_INFINITY;
    return !this.asked('leave').some(
      ({ node, operation, at }) => node === client && operation.room === room && at > interval.wantedAt && at < end,
    );
  }

  /**
   * Whether the client is due this position and never delivered it. What is delivered elsewhere than
   * it stands is delivered, and ordered objects.
   */
  lacks(room: RoomId, client: NodeId, position: number): boolean {
    const interval = this.intervalAt(room, client, position);
    if (interval === undefined || !this.isDue(room, client, interval)) return false;
    if (this.isTruncated(room, client, position, Number.POSITIVE_INFINITY)) return false;
    const fixed = this.fixed(room, position);
    const cursors = this.cursors.filter((each) => each.node === client && each.room === room);
    const isResumed =
      fixed === undefined ? cursors.some(({ cursor }) => position <= cursor) : this.resumedTo(room, client, fixed);
    if (isResumed) return false;
    const messageId = fixed?.message.id;
    return !this.of('delivered').some((each) => {
      if (each.node !== client || each.room !== room) return false;
      if (each.position === position) return messageId === undefined || each.message.id === messageId;
      return each.message.id === messageId && this.fixed(room, each.position)?.message.id !== messageId;
    });
  }

  /** "A truncated range all of which was beyond the scenario's retention at that moment." */
  isTruncated(room: RoomId, client: NodeId, position: number, by: number, since = 0): boolean {
    return this.of('truncated').some(
      ({ node, room: of, from, to, at }) =>
        node === client &&
        of === room &&
        since <= at &&
        at < by &&
        from <= position &&
        position <= to &&
        to <= this.length(room, at) - this.setup.retention,
    );
  }

  /** Durable clients report their cursors when they boot. */
  isDurable(client: NodeId): boolean {
    return this.cursors.some(({ node }) => node === client);
  }

  /**
   * "At boot it reports its cursor; what its synced store holds up to there counts as delivered."
   * Where the store cannot be read, the client is taken at its word. But no store holds what no
   * replica had applied yet, and what the client passed over before it went is still missing.
   */
  resumedTo(room: RoomId, client: NodeId, { position, message, at }: Fixed, by = Number.POSITIVE_INFINITY): boolean {
    return this.cursors.some(
      (resumed) =>
        resumed.node === client &&
        resumed.room === room &&
        resumed.at < by &&
        at < resumed.at &&
        position <= resumed.cursor &&
        (!this.setup.stores || this.#holds(client, room, message.id, resumed.at)) &&
        !this.#hasPassed(client, room, { position, message, at: resumed.at }),
    );
  }

  /** When the client asked for this join or leave; undefined when it never did. */
  requested(kind: 'memberJoined' | 'memberLeft', room: RoomId, client: NodeId, request: MessageId): number | undefined {
    const asks = kind === 'memberJoined' ? this.asked('join') : this.asked('leave');
    return asks.find(
      ({ node, operation }) => node === client && operation.room === room && operation.request === request,
    )?.at;
  }

  /** What was asked for under this verb. */
  asked<Verb extends 'broadcast' | 'join' | 'leave' | 'read'>(verb: Verb) {
    type Ask = At<'asked'> & { readonly operation: { readonly kind: Verb } };
    return this.of('asked').filter((fact): fact is Ask => fact.operation.kind === verb);
  }

  /** The request to this client that a read, begun or returned by then, answers. */
  askedRead(client: NodeId, read: number, by: number) {
    return this.asked('read').find(({ node, operation, at }) => node === client && operation.read === read && at < by);
  }

  #holds(client: NodeId, room: RoomId, messageId: MessageId, by: number): boolean {
    return this.of('writes').some(
      (write) => write.node === client && write.room === room && write.message.id === messageId && write.at < by,
    );
  }

  /** Whether it reported other deliveries, at this position or beyond it. */
  #hasPassed(client: NodeId, room: RoomId, { position, message, at }: Fixed): boolean {
    const { id: messageId } = message;
    return this.of('delivered').some(
      (delivery) =>
        delivery.node === client &&
        delivery.room === room &&
        delivery.at < at &&
        delivery.position >= position &&
        delivery.message.id !== messageId,
    );
  }

  get hasDisks(): boolean {
    return this.setup.voters !== undefined;
  }

  /** Whether it was durable by then. */
  wasDurable(messageId: MessageId, by: number): boolean {
    this.#durable ??= new Durable(this.setup, this.replicas, this.#facts);
    return (this.#durable.since.get(messageId) ?? Number.POSITIVE_INFINITY) < by;
  }

  /** The voters of the configuration that last became durable, or of all replicas where no disk can be read. */
  get voters(): readonly NodeId[] {
    this.#durable ??= new Durable(this.setup, this.replicas, this.#facts);
    return this.hasDisks ? this.#durable.voters : this.replicas;
  }
}

/** "In message id and digest": the bytes begin with the message id. */
export function same(a: Message, b: Message): boolean {
  return a.bytes.length === b.bytes.length && a.bytes.every((byte, index) => byte === b.bytes[index]);
}
