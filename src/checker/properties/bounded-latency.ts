/**
 * **bounded-latency**: while a client is connected, messages of its rooms reach it before a deadline; and a client that
 * wants to be connected gets connected before one. A client counts as connected only while it and its gateway (the
 * server that it talks to) run, packets pass between them, and the gateway can reach a quorum of the room's shard.
 * *all-or-nothing* checks that everything arrives in the end; this property is about time. The time for a message
 * starts again with each earlier delivery in its room, so a client that catches up over a slow link is not late. *Heal*
 * is the moment at which all faults of the run end. A *position* is the sequence number of a message in its room. A
 * message is *due* to the members of its room once a replica has applied it, or its sender knows that it is accepted.
 */
import type { Message, NodeId, PropertyFactory, RoomId } from '../../contract/index.ts';
import { Quorums } from '../cluster/connectivity.ts';
import type { RoomRecord } from '../history/room.ts';
import { BuiltInProperty, type CheckerContext, describeMessageAt, formatMs, messageFieldsAt } from './context.ts';

const checks = {
  late: 'a connected client delivers a message in time after it was applied or accepted, or after the message before it',
  uncovered: 'when a client disconnects, and at the end, it has delivered everything that was due by then',
  'connected-late': 'while nothing fails, a client that wants to be connected gets connected in time',
  unconnected: 'after heal every client is connected',
};

type Check = keyof typeof checks;

/** How many clients one description names. */
const maxNamed = 3;

class BoundedLatency extends BuiltInProperty<Check> {
  readonly #deadlineUs: number;
  /** Appended to the description of something late. */
  readonly #limitText: string;
  readonly #quorums: Quorums;

  constructor(context: CheckerContext<Check>) {
    super(context);
    this.#deadlineUs = context.deadlines.deliveryUs;
    this.#limitText = `the limit is ${formatMs(this.#deadlineUs)} (deadlines.delivery)`;
    this.#quorums = new Quorums(context.nodes, context.history.health.connectivity, context.history.voters);
  }

  delivered(client: NodeId, name: RoomId, position: number, _message: Message): void {
    const { history } = this.context;
    const { deliveredEntry: entry } = history;
    if (entry === undefined || this.context.nowUs() - entry.dueSinceUs <= this.#deadlineUs) return;
    this.#checkLate(client, history.room(name), position);
  }

  /** Runs before the history closes the session, so the client still counts as connected. */
  disconnected(client: NodeId): void {
    this.#checkSessionEnd(client);
  }

  crashed(client: NodeId): void {
    this.#checkSessionEnd(client);
    this.#checkWait(client);
  }

  connected(client: NodeId): void {
    this.#checkWait(client);
  }

  requested(client: NodeId, { kind }: { readonly kind: string }): void {
    if (kind === 'disconnect') this.#checkWait(client);
  }

  pending(): string | undefined {
    for (const client of this.context.history.health.sessions.waiting) return `${this.nameOf(client)} is not connected`;
    for (const room of this.context.history.rooms) {
      for (const { client, position } of this.#missingIn(room, 1)) return this.#describeMissing(client, room, position);
    }
    return undefined;
  }

  /** The time to recover after heal is over. This is another deadline than `#deadlineUs`. */
  onDeadline(): void {
    const { rooms, health } = this.context.history;
    const { sessions } = health;
    for (const client of sessions.waiting) {
      const description = `${this.nameOf(client)} is not connected`;
      this.context.reportViolation('unconnected', { description, nodes: [client] });
    }
    for (const room of rooms) {
      for (const { client, position } of this.#missingIn(room, maxNamed)) {
        if (sessions.isConnected(client)) this.#reportStillMissing(client, room, position);
      }
    }
  }

  /** The delivery seems late. Check whether the client was reachable all that time. */
  #checkLate(client: NodeId, room: RoomRecord, position: number): void {
    if (!room.members.isDue(client, position)) return;
    const waitedUs = this.#waitedUs(client, room, position, this.context.history.previousDeliveryUs);
    if (waitedUs <= this.#deadlineUs) return;
    const description = `${this.nameOf(client)} got ${describeMessageAt(room, position)} ${formatMs(waitedUs)} after it could have; ${this.#limitText}`;
    this.context.reportViolation('late', { description, nodes: [client], ...messageFieldsAt(room, position) });
  }

  #checkSessionEnd(client: NodeId): void {
    const { rooms, health } = this.context.history;
    const { sessions } = health;
    if (!sessions.isConnected(client)) return;
    for (const room of rooms) {
      const position = room.members.firstMissing(
        client,
        room.length,
        (missing) => room.log[missing]?.broadcast.messageId,
      );
      if (position === undefined || room.log[position] === undefined) continue;
      if (this.#waitedUs(client, room, position, room.lastDeliveryUs.get(client)) <= this.#deadlineUs) continue;
      this.#reportStillMissing(client, room, position, `; ${this.#limitText}`);
    }
  }

  #checkWait(client: NodeId): void {
    const { connectivity, sessions } = this.context.history.health;
    if (!sessions.waiting.has(client)) return;
    const sinceUs = Math.max(sessions.waitingSinceUs(client), connectivity.healthySinceUs(client));
    const waitedUs = this.context.nowUs() - sinceUs;
    if (waitedUs <= this.#deadlineUs) return;
    const description = `${this.nameOf(client)} waited ${formatMs(waitedUs)} to be connected, although nothing failed; ${this.#limitText}`;
    this.context.reportViolation('connected-late', { description, nodes: [client] });
  }

  /** For how long the client could have delivered this position; -Infinity while it cannot reach the room. */
  #waitedUs(client: NodeId, room: RoomRecord, position: number, previousDeliveryUs: number): number {
    const { connectivity, sessions } = this.context.history.health;
    const nowUs = this.context.nowUs();
    const gateway = sessions.gatewayOf(client);
    let sinceUs = Math.max(room.log[position]?.dueSinceUs ?? nowUs, sessions.connectedSinceUs(client));
    sinceUs = Math.max(
      sinceUs,
      previousDeliveryUs,
      // A room that moves to another shard is unavailable while its messages are copied.
      room.lastCopyToNewShardUs,
      sessions.wantsConnectionSinceUs(client),
      connectivity.runningSinceUs(client),
      connectivity.runningSinceUs(gateway),
    );
    sinceUs = Math.max(sinceUs, connectivity.linkUpSinceUs(client, gateway));
    if (nowUs - sinceUs <= this.#deadlineUs) return nowUs - sinceUs;
    // Without gateways, clients talk to the replicas.
    const sender = this.context.nodes[gateway]?.role === 'gateway' ? gateway : client;
    return nowUs - Math.max(sinceUs, this.#quorums.reachableSinceUs(room, sender));
  }

  /** Skips gaps in the room's log: positions for which no node has reported a message. */
  #missingIn(room: RoomRecord, limit: number): readonly { readonly client: NodeId; readonly position: number }[] {
    return room.members.missing(limit, (position) => room.log[position]?.broadcast.messageId ?? null, room.length)
      .first;
  }

  #reportStillMissing(client: NodeId, room: RoomRecord, position: number, limitText = ''): void {
    const description = `${this.#describeMissing(client, room, position)}${limitText}`;
    this.context.reportViolation('uncovered', { description, nodes: [client], ...messageFieldsAt(room, position) });
  }

  #describeMissing(client: NodeId, room: RoomRecord, position: number): string {
    const entry = room.log[position];
    const since = entry === undefined ? '' : `, due since ${formatMs(entry.dueSinceUs)}`;
    return `${this.nameOf(client)} lacks ${describeMessageAt(room, position)}${since}`;
  }
}

export const boundedLatency: PropertyFactory = {
  name: 'bounded-latency',
  summary: 'clients get connected in time, and connected clients get each message in time',
  checks,
  livenessChecks: Object.keys(checks).sort(),
  create: (context: CheckerContext<Check>) => (isCheckable(context) ? new BoundedLatency(context) : {}),
  skippedChecks(context) {
    return isCheckable(context)
      ? []
      : ['whether messages come in time: the protocol does not report `connected` and `disconnected`'];
  },
};

function isCheckable({ observes }: Pick<CheckerContext<Check>, 'observes'>): boolean {
  return observes.has('connected') && observes.has('disconnected');
}
