/**
 * **liveness**: every request gets an answer. While nothing fails that a client depends on, each of its broadcasts gets
 * an *outcome* (accepted or refused, not `unknown`) before a deadline. After all faults have ended (*heal*), every
 * request of a running client is answered, and test messages (probes) are accepted and delivered. Joins, leaves and
 * reads are only checked if the protocol reports them.
 *
 * A broadcast may wait in a queue. Its deadline restarts with each answer to an earlier request, and while its room is
 * copied to another shard. Answers to later requests do not count.
 */
import {
  isLivenessProbe,
  type MessageId,
  type NodeId,
  type Operation,
  type Outcome,
  type PropertyFactory,
  type RoomId,
} from '../../contract/index.ts';
import type { BroadcastRecord, BroadcastRequest } from '../history/room.ts';
import { BuiltInProperty, type CheckerContext, formatMs, impossibleChecks } from './context.ts';

/** The parts of the guarantee. A violation names one. */
const checks = {
  late: 'while nothing fails, every broadcast of a running client gets an outcome in time after its request, or after the answer to an earlier one',
  unknown: 'while nothing fails, no outcome is unknown',
  unresolved: 'after heal every pending broadcast gets an outcome',
  'probe-unaccepted': 'after heal a probe broadcast is accepted in each room',
  'probe-undelivered': 'after heal a probe broadcast is delivered in each room that has members',
  'join-unreported': 'every join that a running client requests takes effect, if the protocol reports joins',
  'leave-unreported': 'every leave that a member requests takes effect, if the protocol reports leaves',
  'read-unreturned': 'every read that a running client requests returns, if the protocol reports reads',
};

type Check = keyof typeof checks;

/** A join, leave or read without an answer. */
interface PendingRequest {
  readonly atUs: number;
  readonly client: NodeId;
  readonly operation: Extract<Operation, { kind: 'join' | 'leave' | 'read' }>;
}

/** A violation, unless the answer comes before the deadline. */
interface Obligation {
  readonly check: Check;
  readonly description: string;
  readonly client: NodeId;
  readonly room: RoomId;
  readonly messageId?: MessageId;
}

class Liveness extends BuiltInProperty<Check> {
  /** Broadcasts without an outcome, in order of their requests. */
  readonly #broadcasts = new Set<BroadcastRecord>();
  /** Probes that are not accepted yet, whatever their outcome so far. */
  readonly #unacceptedProbes = new Set<BroadcastRecord>();
  readonly #refusedProbes = new Set<BroadcastRecord>();
  readonly #acceptedProbes = new Set<BroadcastRecord>();
  readonly #requests = new Map<MessageId, PendingRequest>();
  readonly #reads = new Map<number, PendingRequest>();
  /** All reads without an answer, also those that need none. */
  readonly #unreturned = new Map<number, { readonly client: NodeId; readonly room: RoomId }>();
  /** Answers that pending broadcasts may have waited for. Sorted by `requestedUs`, and also by `atUs`. */
  readonly #answers: { readonly requestedUs: number; readonly atUs: number }[] = [];
  /** True once all expected answers and deliveries have arrived or timed out. Later requests are not tracked. */
  #isSettled = false;

  requested(client: NodeId, operation: Operation): void {
    const { observes, nodes, history } = this.context;
    if (nodes[client]?.role !== 'client' || this.#isSettled) return;
    if (operation.kind === 'read') this.#unreturned.set(operation.read, { client, room: operation.room });
    // In a deleted room (one with an `end`), joins, leaves and reads need no answer. A broadcast must be refused.
    if (operation.kind !== 'broadcast' && 'room' in operation && history.room(operation.room).end !== undefined) return;
    const atUs = this.context.nowUs();
    switch (operation.kind) {
      case 'broadcast': {
        const broadcast = history.broadcasts.latestRequested;
        if (broadcast === undefined) break;
        this.#broadcasts.add(broadcast);
        if (isLivenessProbe(broadcast.messageId)) this.#addProbe(broadcast);
        break;
      }
      case 'join':
        if (observes.has('memberJoined')) this.#requests.set(operation.request, { client, operation, atUs });
        break;
      case 'leave':
        if (observes.has('memberLeft') && this.#willBeMember(client, operation.room)) {
          this.#requests.set(operation.request, { client, operation, atUs });
        }
        break;
      case 'read':
        if (observes.has('readReturned')) this.#reads.set(operation.read, { client, operation, atUs });
        break;
      case 'disconnect':
        this.#checkPending();
        break;
    }
  }

  outcome(client: NodeId, room: RoomId, messageId: MessageId, outcome: Outcome): void {
    const broadcast = this.context.history.broadcasts.of(messageId);
    const { request } = broadcast;
    if (request === undefined || request.sender !== client || request.room.name !== room) return;
    const isProbing = this.#unacceptedProbes.has(broadcast);
    if (!this.#broadcasts.delete(broadcast) && !isProbing) return;
    this.#checkLateness(broadcast, request);
    this.#recordAnswer(request.atUs);
    if (outcome === 'unknown' && this.#healthySinceUs(client) <= request.atUs) {
      const description = `${this.nameOf(client)} does not know the outcome of ${messageId}, although nothing failed since its request`;
      this.context.reportViolation('unknown', { description, nodes: [client], room, messageId });
    }
    if (isProbing && outcome === 'refused') this.#refusedProbes.add(broadcast);
    if (!isProbing || outcome !== 'accepted') return;
    this.#unacceptedProbes.delete(broadcast);
    this.#acceptedProbes.add(broadcast);
  }

  memberJoined(_node: NodeId, room: RoomId, client: NodeId, request: MessageId): void {
    this.#resolveRequest('join', room, client, request);
  }

  memberLeft(_node: NodeId, room: RoomId, client: NodeId, request: MessageId): void {
    this.#resolveRequest('leave', room, client, request);
  }

  roomDeleted(_node: NodeId, room: RoomId): void {
    if (this.context.history.room(room).end === undefined) return;
    for (const [messageId, { operation }] of this.#requests)
      if (operation.room === room) this.#requests.delete(messageId);
    for (const [read, { operation }] of this.#reads) if (operation.room === room) this.#reads.delete(read);
  }

  readReturned(client: NodeId, read: number): void {
    this.#unreturned.delete(read);
    if (this.#reads.get(read)?.client === client) this.#reads.delete(read);
  }

  /** The requests of a client end with its process. */
  crashed(node: NodeId): void {
    this.#checkPending();
    for (const broadcasts of [this.#broadcasts, this.#unacceptedProbes]) {
      for (const broadcast of broadcasts) if (broadcast.request?.sender === node) broadcasts.delete(broadcast);
    }
    for (const [messageId, { client }] of this.#requests) if (client === node) this.#requests.delete(messageId);
    for (const [read, { client }] of this.#unreturned) if (client === node) this.#unreturned.delete(read);
    for (const [read, { client }] of this.#reads) if (client === node) this.#reads.delete(read);
  }

  paused(): void {
    this.#checkPending();
  }

  /** A node runs, but is slow, shutting down, or has a faulty disk or clock. */
  degraded(): void {
    this.#checkPending();
  }

  outageStarted(): void {
    this.#checkPending();
  }

  settled(): void {
    this.#isSettled = true;
  }

  /**
   * Describes the first request without an answer. Leaves out unaccepted probes, because the run waits for those
   * itself.
   */
  pending(): string | undefined {
    for (const { check, description } of this.#obligations()) if (check !== 'probe-unaccepted') return description;
    return undefined;
  }

  /** The time to recover after heal is over. */
  onDeadline(): void {
    for (const { check, client, ...finding } of this.#obligations())
      this.context.reportViolation(check, { ...finding, nodes: [client] });
  }

  *#obligations(): Iterable<Obligation> {
    // A probe must be accepted, not just answered, unless its room is deleted.
    const isInLiveRoom = ({ request }: BroadcastRecord) => request?.room.end === undefined;
    for (const broadcast of this.#broadcasts) {
      const { request, messageId } = broadcast;
      if (request === undefined || (this.#unacceptedProbes.has(broadcast) && isInLiveRoom(broadcast))) continue;
      const finding = { client: request.sender, room: request.room.name, messageId };
      yield { check: 'unresolved', description: `${messageId} has no outcome`, ...finding };
    }
    for (const broadcast of [...this.#unacceptedProbes, ...this.#acceptedProbes]) {
      const { request, messageId } = broadcast;
      const isAccepted = this.#acceptedProbes.has(broadcast);
      if (request === undefined || !isInLiveRoom(broadcast) || (isAccepted && !isDeliveryDue(broadcast, request)))
        continue;
      const check = isAccepted ? 'probe-undelivered' : 'probe-unaccepted';
      const description = `${request.room.name} does not ${isAccepted ? 'deliver' : 'accept'} ${messageId}`;
      yield { check, description, client: request.sender, room: request.room.name, messageId };
    }
    for (const { client, operation } of [...this.#requests.values(), ...this.#reads.values()]) {
      const { kind, room } = operation;
      // The room may never have been created: no property requires that an operator's command takes effect.
      if (!this.context.history.room(room).exists) continue;
      const whose = `${this.nameOf(client)}'s ${kind}`;
      if (kind === 'read') {
        // Some clients send one read at a time, so blame the room of the client's oldest unanswered read.
        const awaited = [...this.#unreturned.values()].find((each) => each.client === client)?.room ?? room;
        const behind = awaited === room ? '' : `, nor did its earlier read of ${awaited}`;
        const description = `${whose} ${operation.read} of ${room} returned nothing${behind}`;
        yield { check: 'read-unreturned', description, client, room: awaited };
      } else {
        const { request: messageId } = operation;
        yield {
          check: `${kind}-unreported`,
          description: `${whose} ${messageId} in ${room} took no effect`,
          client,
          room,
          messageId,
        };
      }
    }
  }

  /**
   * Whether the client is a member once all of its requests have taken effect. If it is not, a
   * protocol need not report its leave.
   */
  #willBeMember(client: NodeId, name: RoomId): boolean {
    let latest: Operation['kind'] | undefined;
    for (const { client: requester, operation } of this.#requests.values()) {
      if (requester === client && operation.room === name) latest = operation.kind;
    }
    if (latest !== undefined) return latest === 'join';
    const { members, length } = this.context.history.room(name);
    return members.isMember(client, length + 1);
  }

  /** A probe replaces a refused one of its client in its room. */
  #addProbe(probe: BroadcastRecord): void {
    for (const earlier of this.#refusedProbes) {
      if (earlier.request?.sender !== probe.request?.sender || earlier.request?.room !== probe.request?.room) continue;
      this.#refusedProbes.delete(earlier);
      this.#unacceptedProbes.delete(earlier);
    }
    this.#unacceptedProbes.add(probe);
  }

  #resolveRequest(kind: 'join' | 'leave', room: RoomId, client: NodeId, request: MessageId): void {
    const pending = this.#requests.get(request);
    if (pending === undefined || pending.client !== client) return;
    if (pending.operation.kind !== kind || pending.operation.room !== room) return;
    this.#requests.delete(request);
    this.#recordAnswer(pending.atUs);
  }

  /** Restarts the deadlines of later requests. They can be overdue only if the answered request is old enough. */
  #recordAnswer(requestedUs: number): void {
    const { nowUs, deadlines } = this.context;
    if (nowUs() - requestedUs > deadlines.responseUs) this.#checkPending();
    const answers = this.#answers;
    while ((answers.at(-1)?.requestedUs ?? -1) >= requestedUs) answers.pop();
    if (this.#broadcasts.size === 0) answers.length = 0;
    else answers.push({ requestedUs, atUs: nowUs() });
  }

  /** Runs before a deadline restarts: reports the requests whose deadline has already passed. */
  #checkPending(): void {
    const { nowUs, deadlines } = this.context;
    for (const broadcast of this.#broadcasts) {
      const { request } = broadcast;
      if (request === undefined || nowUs() - this.#lastProgressUs(request.atUs) <= deadlines.responseUs) break;
      this.#checkLateness(broadcast, request);
    }
  }

  #checkLateness({ messageId }: BroadcastRecord, { sender, room, atUs }: BroadcastRequest): void {
    const { nowUs, deadlines } = this.context;
    if (nowUs() - atUs <= deadlines.responseUs) return;
    const sinceUs = Math.max(this.#lastProgressUs(atUs), room.lastCopyToNewShardUs, this.#healthySinceUs(sender));
    const waitedUs = nowUs() - sinceUs;
    if (waitedUs <= deadlines.responseUs) return;
    const description = `${this.nameOf(sender)} waited ${formatMs(waitedUs)} for the outcome of ${messageId}, although nothing failed; the limit is ${formatMs(deadlines.responseUs)} (deadlines.response)`;
    this.context.reportViolation('late', { description, nodes: [sender], room: room.name, messageId });
  }

  /** The time of a request, or of the last answer to an earlier one. It never decreases with `atUs`. */
  #lastProgressUs(atUs: number): number {
    return Math.max(atUs, this.#answers.findLast(({ requestedUs }) => requestedUs <= atUs)?.atUs ?? 0);
  }

  /** Since when nothing fails that this client depends on, while its user wants it to be connected. */
  #healthySinceUs(client: NodeId): number {
    const { connectivity, sessions } = this.context.history.health;
    return Math.max(connectivity.healthySinceUs(client), sessions.wantsConnectionSinceUs(client));
  }
}

/** Whether an accepted message still has to be delivered: no client has got it, and a member lacks it. */
function isDeliveryDue(broadcast: BroadcastRecord, { room }: BroadcastRequest): boolean {
  if (broadcast.delivered) return false;
  const position = broadcast.positionIn(room);
  // 0: the message has no position in the room's log yet.
  return position === 0 ? room.members.hasMemberThatMustReceive : room.members.isMissingAt(position);
}

export const liveness: PropertyFactory = {
  name: 'liveness',
  summary: 'every request is answered in time, and after heal every room works',
  checks,
  // All checks demand progress, so none applies after more damage than the protocol claims to survive.
  livenessChecks: Object.keys(checks).sort(),
  create: (context: CheckerContext<Check>) => new Liveness(context),
  skippedChecks: (context) =>
    impossibleChecks(context, [
      ['whether joins are answered', 'memberJoined'],
      ['whether leaves are answered', 'memberLeft'],
      ['whether reads are answered', 'readReturned'],
    ]),
};
