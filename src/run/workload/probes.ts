/**
 * Creates the operations that follow the heal: probes and final reads. They come from the clients that are members at
 * that time, so new rooms are probed and deleted ones are not.
 */

import {
  type MessageId,
  makeMessage,
  type NodeId,
  type Operation,
  type RoomId,
  type RoomSpec,
} from '../../contract/index.ts';
import { type Decisions, type TimedOperation, uniformBelow } from '../../simulator/random/index.ts';
import { Membership, wrapOneBased } from './choices.ts';

export { isLivenessProbe } from '../../contract/index.ts';

/** In rooms with more members, a single member sends a probe. */
export const maxProbersPerRoom = 50;

type BroadcastOperation = Extract<Operation, { kind: 'broadcast' }>;
type ReadOperation = Extract<Operation, { kind: 'read' }>;

export interface PostHealOperation<Kind extends Operation> {
  readonly room: RoomId;
  readonly node: NodeId;
  readonly operation: Kind;
}

export interface PostHealOptions {
  /** The initial rooms. */
  readonly rooms: readonly RoomSpec[];
  /** `clients[0]` is client 1, named `c1`. */
  readonly clients: readonly NodeId[];
  /** The operations that reached a running node, in order. They tell who wants to be a member. */
  readonly performed: readonly TimedOperation[];
  /**
   * Whether the client must receive the room's next message. False if its join was lost, or if the client or the room
   * is gone.
   */
  readonly mustGetNextMessage: (room: RoomId, client: NodeId) => boolean;
  readonly decisions: Decisions;
}

/** In order of rooms and clients. The message ids are like `probe-general-c3`. */
export function probes(options: PostHealOptions): readonly PostHealOperation<BroadcastOperation>[] {
  const membership = currentMembership(options);
  const all: PostHealOperation<BroadcastOperation>[] = [];
  for (const room of membership.rooms) {
    const allProbe = membership.size(room) <= maxProbersPerRoom;
    const probers = allProbe ? membership.members(room) : [drawMember(options, membership, room, 'probe')];
    for (const client of probers) {
      if (client === undefined) continue;
      const message = makeMessage(`probe-${room}-c${client}`, 'still there?');
      all.push({ room, node: options.clients[client - 1] as NodeId, operation: { kind: 'broadcast', room, message } });
    }
  }
  return all;
}

/** The probe that replaces a refused one. A refusal is final, so the retry has a new message id. */
export function repeatedProbe(room: RoomId, refused: MessageId): BroadcastOperation {
  return { kind: 'broadcast', room, message: makeMessage(`${refused}+`, 'still there?') };
}

/** The first page of each room's final read, from its first message. Reads are numbered from `firstRead`. */
export function finalReads(
  options: PostHealOptions & { readonly firstRead: number; readonly limit: number },
): readonly PostHealOperation<ReadOperation>[] {
  const membership = currentMembership(options);
  const all: PostHealOperation<ReadOperation>[] = [];
  for (const room of membership.rooms) {
    const client = drawMember(options, membership, room, 'read-back');
    if (client === undefined) continue;
    const read = options.firstRead + all.length;
    const operation = { kind: 'read', read, room, from: 1, limit: options.limit } as const;
    all.push({ room, node: options.clients[client - 1] as NodeId, operation });
  }
  return all;
}

/**
 * The read after `page`, which returned `count` messages from position `from` on, and `head` as the room's newest
 * position. Undefined at the end of the room, or if nothing was returned.
 */
export function nextPage(
  page: ReadOperation,
  returned: { readonly from: number; readonly count: number; readonly head: number },
  read: number,
): ReadOperation | undefined {
  const from = returned.from + returned.count;
  return returned.count === 0 || from > returned.head ? undefined : { ...page, read, from };
}

/** By room, the clients that must receive its next message. */
export function currentMembers(options: PostHealOptions): ReadonlyMap<RoomId, readonly NodeId[]> {
  const membership = currentMembership(options);
  const nodesOf = (room: RoomId) => membership.members(room).map((client) => options.clients[client - 1] as NodeId);
  return new Map(membership.rooms.map((room) => [room, nodesOf(room)]));
}

function currentMembership({ rooms, clients, performed, mustGetNextMessage }: PostHealOptions): Membership {
  const requested = new Membership(rooms, clients);
  for (const { node, operation } of performed) requested.apply(node, operation);
  const joined = requested.rooms.map((name): RoomSpec => {
    return {
      name,
      members: requested.members(name).filter((number) => mustGetNextMessage(name, clients[number - 1] as NodeId)),
    };
  });
  return new Membership(joined, clients);
}

function drawMember(
  { clients, decisions }: PostHealOptions,
  membership: Membership,
  room: RoomId,
  about: 'probe' | 'read-back',
): number | undefined {
  if (membership.size(room) === 0) return undefined;
  const wanted = decisions.decide({ about, room }, 1, (randomBits) => 1 + uniformBelow(randomBits, clients.length));
  // If that client is no member, the member with the next higher number is taken.
  return membership.firstMemberFrom(room, wrapOneBased(wanted, clients.length));
}
