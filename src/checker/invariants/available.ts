/**
 * The availability invariant. While no fault is active, the cluster connects clients and answers their requests in
 * time. After all faults have ended, it answers every request. A request may wait in a queue, so its deadline restarts
 * whenever an earlier request is answered, unless a node was overloaded meanwhile. A probe has no deadline.
 */
import {
  allowsMissedMessages,
  type MessageId,
  type NodeId,
  type Operation,
  type Outcome,
  type Property,
  type RoomId,
  type ViolationDetails,
} from '../../contract/index.ts';
import type { Invariant, InvariantContext } from './invariant.ts';

const checks = {
  'answered-late': {
    property: 'liveness',
    kind: 'late',
    rule: 'while nothing fails, a broadcast gets an outcome in time',
  },
  unknown: { property: 'liveness', kind: 'unresolved', rule: 'while nothing fails, no outcome is unknown' },
  unanswered: {
    property: 'liveness',
    kind: 'stuck',
    rule: 'after the faults have ended, every broadcast, join and leave of a running client is answered',
  },
  'connected-late': {
    property: 'bounded-latency',
    kind: 'late',
    rule: 'while nothing fails, a client that wants to be connected gets connected in time',
  },
  unconnected: {
    property: 'bounded-latency',
    kind: 'stuck',
    rule: 'after the faults have ended, every client is connected',
  },
} as const;

interface Request {
  readonly kind: 'broadcast' | 'join' | 'leave';
  readonly client: NodeId;
  readonly room: RoomId;
  readonly isProbe?: boolean | undefined;
  readonly atUs: number;
}

class Available implements Property {
  readonly #context: InvariantContext<keyof typeof checks>;
  readonly #reportsConnections: boolean;
  /** The requests without an answer, oldest first. */
  readonly #open = new Map<MessageId, Request>();
  /**
   * When recently answered requests were made and answered, ascending in both times. An unanswered request may have
   * been queued behind them, so each answer restarts its deadline.
   */
  readonly #answers: { readonly requestedUs: number; readonly atUs: number }[] = [];

  constructor(context: InvariantContext<keyof typeof checks>) {
    this.#context = context;
    this.#reportsConnections = context.observes.has('connected') && context.observes.has('disconnected');
  }

  requested(client: NodeId, operation: Operation): void {
    switch (operation.kind) {
      case 'disconnect':
        this.#beforeFaultOf(client);
        break;
      case 'broadcast': {
        const { kind, message, room, isProbe } = operation;
        this.#request(message.id, { kind, client, room, isProbe });
        break;
      }
      case 'join':
      case 'leave':
        this.#request(operation.request, { kind: operation.kind, client, room: operation.room });
        break;
    }
  }

  outcome(client: NodeId, room: RoomId, messageId: MessageId, outcome: Outcome): void {
    const request = this.#answer(messageId, { kind: 'broadcast', client, room });
    if (request === undefined || request.isProbe || outcome !== 'unknown') return;
    const hasFailedSince = this.#healthySinceUs(client) > request.atUs;
    if (hasFailedSince) return;
    const description = `${this.#context.nameOf(client)} does not know the outcome of ${messageId}, although nothing failed since its request`;
    this.#context.report('unknown', { description, nodes: [client], room, messageId });
  }

  memberJoined(_node: NodeId, room: RoomId, client: NodeId, request: MessageId): void {
    this.#answer(request, { kind: 'join', client, room });
  }

  memberLeft(_node: NodeId, room: RoomId, client: NodeId, request: MessageId): void {
    this.#answer(request, { kind: 'leave', client, room });
  }

  connected(client: NodeId): void {
    this.#checkConnecting(client);
  }

  /** A crashed client no longer expects answers to its open requests. */
  crashed(node: NodeId): void {
    this.#beforeFaultOf(node);
    for (const [id, { client }] of this.#open) if (client === node) this.#open.delete(id);
  }

  paused(): void {
    this.#checkOpen();
  }

  degraded(): void {
    this.#checkOpen();
  }

  outageStarted(): void {
    this.#checkOpen();
  }

  pending(): string | undefined {
    for (const [, { description }] of this.#obligations()) return description;
    return undefined;
  }

  onDeadline(): void {
    const { report } = this.#context;
    // A system that answers the probes has not stopped, even if it never answers some earlier request.
    const hasStopped = [...this.#open.values()].some(({ isProbe }) => isProbe);
    for (const [check, finding] of this.#obligations())
      report(check, check === 'unanswered' && !hasStopped ? { ...finding, kind: 'unresolved' } : finding);
  }

  *#obligations(): Iterable<readonly [keyof typeof checks, ViolationDetails]> {
    const { cluster, nameOf } = this.#context;
    // Joins and leaves need no answer if the room is closed or was never created, because no invariant requires an
    // operator command to create a room. Broadcasts always need an answer: a closed room must reject them.
    // Without the `persisted` guarantee, joins and leaves also need no answer once a replica has crashed.
    const isOpen = (room: RoomId) => cluster.log(room).exists && !cluster.log(room).isClosed;
    const isServed = (room: RoomId) => isOpen(room) && !cluster.mayHaveForgotten;
    for (const [messageId, { kind, client, room }] of this.#open) {
      if (kind !== 'broadcast' && !isServed(room)) continue;
      const description =
        kind === 'broadcast'
          ? `${messageId} has no outcome`
          : `${nameOf(client)}'s ${kind} ${messageId} in ${room} took no effect`;
      yield ['unanswered', { description, nodes: [client], room, messageId }];
    }
    for (const client of this.#reportsConnections ? cluster.health.sessions.waiting : []) {
      yield ['unconnected', { description: `${nameOf(client)} is not connected`, nodes: [client] }];
    }
  }

  #request(id: MessageId, request: Omit<Request, 'atUs'>): void {
    if (this.#needsAnswer(request)) this.#open.set(id, { atUs: this.#context.nowUs(), ...request });
  }

  #needsAnswer({ kind, client, room }: Omit<Request, 'atUs'>): boolean {
    const { observes, guarantees } = this.#context;
    if (kind === 'broadcast') return !allowsMissedMessages(guarantees);
    if (kind === 'join') return observes.has('memberJoined');
    return observes.has('memberLeft') && this.#willBeMember(client, room);
  }

  /**
   * Whether the client will be a member once its open requests take effect. If not, a leave request needs no answer.
   */
  #willBeMember(client: NodeId, room: RoomId): boolean {
    const latest = [...this.#open.values()].findLast((each) => each.kind !== 'broadcast' && isFrom(each, client, room));
    if (latest !== undefined) return latest.kind === 'join';
    const receiver = this.#context.messages.rooms.get(room)?.receiverOf(client);
    return receiver !== undefined && receiver.state !== 'left';
  }

  /** Records an answer. Returns the open request that it matches, or undefined if there is none. */
  #answer(id: MessageId, { kind, client, room }: Omit<Request, 'atUs'>): Request | undefined {
    const { nowUs, deadlines } = this.#context;
    const request = this.#open.get(id);
    if (request?.kind !== kind || !isFrom(request, client, room)) return undefined;
    // This answer restarts the deadlines of later requests, so check them first. They can only be overdue if this
    // request is older than the response deadline.
    if (nowUs() - request.atUs > deadlines.responseUs) this.#checkOpen();
    this.#open.delete(id);
    const answers = this.#answers;
    while ((answers.at(-1)?.requestedUs ?? -1) >= request.atUs) answers.pop();
    if (this.#open.size === 0) answers.length = 0;
    else answers.push({ requestedUs: request.atUs, atUs: nowUs() });
    return request;
  }

  /**
   * Reports the requests and connection attempts that are already overdue. Call this before a fault takes effect,
   * because the fault restarts their deadlines.
   */
  #beforeFaultOf(node: NodeId): void {
    this.#checkOpen();
    this.#checkConnecting(node);
  }

  #checkOpen(): void {
    const { cluster, messages, deadlines, nowUs, nameOf, report } = this.#context;
    for (const [messageId, { kind, client, room, isProbe, atUs }] of this.#open) {
      const answeredUs = this.#answers.findLast(({ requestedUs }) => requestedUs <= atUs)?.atUs ?? 0;
      // `queuedUs` never decreases from one request to the next, so the loop can stop at the first one that is in time.
      const hadOverload = messages.disturbances.isOverloadedSince(atUs);
      const queuedUs = hadOverload ? atUs : Math.max(atUs, answeredUs);
      if (nowUs() - queuedUs <= deadlines.responseUs) return;
      const waitedUs = nowUs() - Math.max(queuedUs, cluster.log(room).progressedUs, this.#healthySinceUs(client));
      if (kind !== 'broadcast' || isProbe || waitedUs <= deadlines.responseUs) continue;
      const description = `${nameOf(client)} waited ${formatMs(waitedUs)} for the outcome of ${messageId}, although nothing failed; the limit is ${formatMs(deadlines.responseUs)} (deadlines.response)`;
      report('answered-late', { description, nodes: [client], room, messageId });
    }
  }

  #checkConnecting(client: NodeId): void {
    const { cluster, deadlines, nowUs, nameOf, report } = this.#context;
    const { connectivity, sessions } = cluster.health;
    if (!this.#reportsConnections || !sessions.waiting.has(client)) return;
    // tutti boots all clients at once, which real users would not do. That queue is not the fault of the protocol.
    if (cluster.facts.hasCapacities && sessions.waitingSinceUs(client) === 0) return;
    const waitedUs = nowUs() - Math.max(sessions.waitingSinceUs(client), connectivity.healthySinceUs(client));
    if (waitedUs <= deadlines.deliveryUs) return;
    const description = `${nameOf(client)} waited ${formatMs(waitedUs)} to be connected, although nothing failed; the limit is ${formatMs(deadlines.deliveryUs)} (deadlines.delivery)`;
    report('connected-late', { description, nodes: [client] });
  }

  /** Since when the client has wanted to be connected, with no fault on any node or link that it depends on. */
  #healthySinceUs(client: NodeId): number {
    const { connectivity, sessions } = this.#context.cluster.health;
    return Math.max(connectivity.healthySinceUs(client), sessions.wantsConnectionSinceUs(client));
  }
}

function isFrom(request: Request, client: NodeId, room: RoomId): boolean {
  return request.client === client && request.room === room;
}

function formatMs(us: number): string {
  return `${Math.floor(us / 1000)} ms`;
}

export const available: Invariant<keyof typeof checks> = {
  checks,
  needs: [['connected-late', 'whether clients get connected in time', 'connected']],
  create: (context) => new Available(context),
};
