/** Checks that replicas apply each join and leave once, in log order, and that clients report only requested reads. */
import type { MessageId, NodeId, Operation, Property, RoomId } from '../../contract/index.ts';
import { formatPosition } from '../cluster/room-log.ts';
import type { Invariant, InvariantContext } from './invariant.ts';

const checks = {
  'membership-unasked': {
    property: 'exactly-once',
    kind: 'unexpected',
    rule: 'a join or leave takes effect only if it was requested',
  },
  'membership-twice': {
    property: 'exactly-once',
    kind: 'unexpected',
    rule: 'a join or leave takes effect at only one log position',
  },
  'membership-out-of-place': {
    property: 'exactly-once',
    kind: 'unexpected',
    rule: 'a join or leave takes effect at the end of the log, and not in a closed room',
  },
  'resumed-late': {
    property: 'exactly-once',
    rule: 'after a restart, a client with a disk reports its resume position before it delivers anything',
  },
  'read-unasked': { property: 'no-stale-reads', rule: 'only requested reads begin and return' },
} as const;

interface Request {
  readonly client: NodeId;
  readonly kind: Operation['kind'];
  readonly room: RoomId;
  /** The log position at which a join or leave took effect. */
  position?: number;
}

class Requests implements Property {
  readonly #context: InvariantContext<keyof typeof checks>;
  /** Joins and leaves by their id, and reads by their number. */
  readonly #requests = new Map<MessageId | number, Request>();

  constructor(context: InvariantContext<keyof typeof checks>) {
    this.#context = context;
  }

  requested(client: NodeId, operation: Operation): void {
    const { kind } = operation;
    if (kind === 'read') this.#requests.set(operation.read, { client, kind, room: operation.room });
    if (kind === 'join' || kind === 'leave')
      this.#requests.set(operation.request, { client, kind, room: operation.room });
  }

  memberJoined(node: NodeId, room: RoomId, client: NodeId, id: MessageId, position: number): void {
    this.#checkMembership(node, id, { kind: 'join', room, client, position });
  }

  memberLeft(node: NodeId, room: RoomId, client: NodeId, id: MessageId, position: number): void {
    this.#checkMembership(node, id, { kind: 'leave', room, client, position });
  }

  resumed(node: NodeId, room: RoomId): void {
    const { messages, nameOf, report } = this.#context;
    if (!messages.rooms.get(room)?.receiverOf(node)?.hasDeliveredSinceBoot) return;
    const description = `${nameOf(node)} resumed ${room} after it had delivered something since its boot`;
    report('resumed-late', { description, nodes: [node], room });
  }

  readStarted(node: NodeId, read: number, room: RoomId): void {
    this.#checkRead(node, read, room);
  }

  readReturned(node: NodeId, read: number): void {
    this.#checkRead(node, read);
  }

  #checkRead(node: NodeId, read: number, room?: RoomId): void {
    const request = this.#requests.get(read);
    const isSameRoom = room === undefined || room === request?.room;
    if (request?.client === node && isSameRoom) return;
    const description = `${this.#context.nameOf(node)} reports the read ${read}, which nobody requested`;
    this.#context.report('read-unasked', { description, nodes: [node] });
  }

  #checkMembership(node: NodeId, messageId: MessageId, { kind, room, client, position }: Required<Request>): void {
    const { cluster, observes, hasConsecutivePositions, nameOf, report } = this.#context;
    const log = cluster.log(room);
    const request = this.#requests.get(messageId);
    const reportAs = (check: keyof typeof checks, problem: string) => {
      const description = `${nameOf(client)}'s ${kind} ${messageId} took effect after ${formatPosition(log, position)}, ${problem}`;
      report(check, { description, nodes: [node, client], room, position, messageId });
    };
    const isOfClient = request?.client === client && request.room === room;
    if (!isOfClient || request.kind !== kind) {
      reportAs('membership-unasked', 'but it never requested that');
    } else if (request.position !== undefined) {
      if (request.position !== position && !cluster.mayHaveForgotten)
        reportAs('membership-twice', `and also after #${request.position}`);
    } else {
      request.position = position;
      const reportsLog = observes.has('applied') && hasConsecutivePositions;
      const isLogKnown = reportsLog && !cluster.mayHaveForgotten;
      if (log.isClosed) reportAs('membership-out-of-place', 'but the room was closed');
      else if (isLogKnown && position !== log.length)
        reportAs('membership-out-of-place', `but the log ends at #${log.length}`);
    }
  }
}

export const requests: Invariant<keyof typeof checks> = {
  checks,
  needs: [
    ['membership-twice', 'whether joins take effect, and only once', 'memberJoined'],
    ['membership-twice', 'whether leaves take effect, and only once', 'memberLeft'],
    ['read-unasked', 'whether reads are right', 'readReturned'],
  ],
  create: (context) => new Requests(context),
};
