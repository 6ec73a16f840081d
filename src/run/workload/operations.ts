/**
 * Plans what users do, and when: broadcasts, reads of a room's history, joins and leaves, and the scripted operations
 * that the scenario lists. The plan is complete before the run starts and does not depend on it, so the shrinker can
 * remove single operations. Generated operations make sense if all earlier ones took effect: members broadcast and
 * read, non-members join, and the last member of a room stays.
 */

import { assert, defined } from '../../base/assert.ts';
import { makeMessage, type NodeId, type RoomId, type RoomSpec } from '../../contract/index.ts';
import {
  isRecordedOperation,
  type PlannedOperation,
  type ScheduledOperation,
  type WorkloadPlan,
} from '../../scenario/index.ts';
import type { Decision, Decisions, TimedOperation } from '../../simulator/random/index.ts';
import { messageBody } from './body.ts';
import { Membership, middle, WorkloadChoices, wholePpm, wrapOneBased } from './choices.ts';
import type { MessageNumbers } from './message-numbers.ts';
import { ScriptedOperations, timetableOf } from './scripted.ts';

export interface WorkloadOptions {
  readonly plan: WorkloadPlan;
  /** The operations that the case lists outside its tests. */
  readonly operations: readonly ScheduledOperation[];
  readonly numbers: MessageNumbers;
  readonly rooms: readonly RoomSpec[];
  /** `clients[0]` is client 1. */
  readonly clients: readonly NodeId[];
  readonly nodeId: (name: string) => NodeId | undefined;
  readonly nameOf: (node: NodeId) => string;
  readonly decisions: Decisions;
  /** Messages kept per room. */
  readonly retention: number;
}

/**
 * An operation whose client and room are not chosen yet. Intents are resolved in order of time, so earlier operations
 * are known by then. `resolve` returns undefined if no client can do the operation.
 */
interface Intent {
  readonly atUs: number;
  resolve(soFar: WorkloadSoFar): Omit<TimedOperation, 'atUs'> | undefined;
}

interface WorkloadSoFar {
  readonly membership: Membership;
  readonly broadcasts: Map<RoomId, number>;
}

/**
 * Returns all operations in order of time, except those of test scripts. At equal times, the order is: operations
 * listed in the scenario, broadcasts, reads, joins and leaves.
 *
 * Ids: `c3-17` is message 17, sent by c3. `c3-join-2` or `c3-leave-2` is the second change of membership. The requests
 * that the scenario lists continue that count.
 *
 * @throws Error when a listed operation names an unknown node.
 */
export function planWorkload(options: WorkloadOptions): readonly TimedOperation[] {
  const { rooms, clients } = options;
  const scripted = scriptedOperations(options);
  const generated = rooms.length > 0 && clients.length > 0 ? generatedIntents(options, scripted.at(-1)?.atUs ?? 0) : [];
  const intents = [...scripted.map(({ atUs, ...rest }): Intent => ({ atUs, resolve: () => rest })), ...generated];
  intents.sort((a, b) => a.atUs - b.atUs);

  const soFar: WorkloadSoFar = { membership: new Membership(rooms, clients), broadcasts: new Map() };
  const operations: TimedOperation[] = [];
  for (const { atUs, resolve } of intents) {
    const resolved = resolve(soFar);
    if (resolved === undefined) continue;
    const { node, operation } = resolved;
    soFar.membership.apply(node, operation);
    if (operation.kind === 'broadcast') {
      soFar.broadcasts.set(operation.room, (soFar.broadcasts.get(operation.room) ?? 0) + 1);
    }
    operations.push({ atUs, node, operation });
  }
  return operations;
}

/** Returns the `nth` broadcast after the planned ones. Those of one `burst` have the same sender and room. */
export type FurtherBroadcasts = (nth: number, burst: number) => Omit<TimedOperation, 'atUs'> | undefined;

/** For the adversary, which decides when they are sent. Their senders are among the first members of the rooms. */
export function furtherBroadcastsOf(options: WorkloadOptions): FurtherBroadcasts {
  const { rooms, clients, plan } = options;
  const choices = choicesOf(options);
  let soFar: WorkloadSoFar | undefined;
  return (nth, burst) => {
    if (rooms.length === 0 || clients.length === 0) return undefined;
    soFar ??= { membership: new Membership(rooms, clients), broadcasts: new Map() };
    return broadcastIntent(options, choices, plan.broadcasts + nth, plan.broadcasts + burst)(soFar);
  };
}

function choicesOf({ decisions, clients, rooms }: WorkloadOptions): WorkloadChoices {
  return new WorkloadChoices({ decisions, clients: clients.length, rooms: rooms.length });
}

/**
 * Broadcasts are separated by random gaps, which begin at `plan.fromUs`. Reads, joins and leaves are spread over the
 * same period.
 */
function generatedIntents(options: WorkloadOptions, lastScriptedUs: number): readonly Intent[] {
  const { plan } = options;
  const choices = choicesOf(options);
  const intents: Intent[] = [];
  let atUs = plan.fromUs;
  for (let nth = 1; nth <= plan.broadcasts; nth++) {
    atUs += choices.inRange(decisionOf('broadcast', nth, 'gap'), plan.everyUs);
    intents.push({ atUs, resolve: broadcastIntent(options, choices, nth) });
  }
  const otherCount = plan.reads + plan.membership;
  const minSpanUs = plan.broadcasts === 0 ? otherCount * middle(plan.everyUs) : 0;
  const spanUs = Math.max(Math.max(atUs, lastScriptedUs) - plan.fromUs, minSpanUs);
  // A random fraction of the span, in parts per million. Without a seed, the operations are evenly spaced.
  const spreadOver = (operation: string, nth: number, of: number) =>
    plan.fromUs +
    Math.floor(
      (spanUs * choices.fractionPpm(decisionOf(operation, nth, 'at'), Math.floor((nth * wholePpm) / (of + 1)))) /
        wholePpm,
    );
  for (let nth = 1; nth <= plan.reads; nth++) {
    intents.push({ atUs: spreadOver('read', nth, plan.reads), resolve: readIntent(options, choices, nth) });
  }
  for (let nth = 1; nth <= plan.membership; nth++) {
    const resolve = membershipIntent(options, choices, nth);
    intents.push({ atUs: spreadOver('membership', nth, plan.membership), resolve });
  }
  return intents;
}

function decisionOf(operation: string, nth: number, what: string): Decision {
  return { about: 'workload', operation, nth, what };
}

/** The broadcast has the sender and the room of the one numbered `like`. */
function broadcastIntent(
  options: WorkloadOptions,
  choices: WorkloadChoices,
  nth: number,
  like = nth,
): Intent['resolve'] {
  const { plan, rooms } = options;
  const wantedSender = choices.sender(decisionOf('broadcast', like, 'sender'), like, plan.senders);
  const wantedRoom = choices.room(decisionOf('broadcast', like, 'room'), like, plan.rooms);
  const sizeBytes = choices.inRange(decisionOf('broadcast', nth, 'size'), plan.sizeBytes);
  const allowedSenders = typeof plan.senders === 'string' ? undefined : new Set(plan.senders);
  return (soFar) => {
    const found = nearestMember(soFar.membership, rooms, wantedRoom, wantedSender, allowedSenders);
    if (found === undefined) return undefined;
    assert(soFar.membership.isMember(found.room, found.client), 'a generated message comes from a member');
    const message = makeMessage(
      `${options.nameOf(nodeOf(options, found.client))}-${options.numbers.ofGenerated(nth)}`,
      messageBody(nth, sizeBytes, plan.alphabet),
    );
    return { node: nodeOf(options, found.client), operation: { kind: 'broadcast', room: found.room, message } };
  };
}

const messagesPerRead = { min: 1, max: 20 };

/** Reads go back at most twice the retention, so about half of them begin before the oldest kept message. */
function readIntent(options: WorkloadOptions, choices: WorkloadChoices, nth: number): Intent['resolve'] {
  const { plan, rooms, retention } = options;
  const wantedReader = choices.client(decisionOf('read', nth, 'reader'), nth);
  const wantedRoom = choices.room(decisionOf('read', nth, 'room'), nth, plan.rooms);
  const fromPpm = choices.fractionPpm(decisionOf('read', nth, 'from'), 0);
  const limit = Math.max(1, choices.inRange(decisionOf('read', nth, 'limit'), messagesPerRead));
  return (soFar) => {
    const found = nearestMember(soFar.membership, rooms, wantedRoom, wantedReader);
    if (found === undefined) return undefined;
    const newest = soFar.broadcasts.get(found.room) ?? 0;
    const reach = Math.min(newest, 2 * retention);
    const from = newest - reach + 1 + Math.floor((reach * fromPpm) / wholePpm);
    return {
      node: nodeOf(options, found.client),
      operation: { kind: 'read', read: nth, room: found.room, from, limit },
    };
  };
}

/** A member leaves, a non-member joins. If the chosen client is the last member, the next client joins instead. */
function membershipIntent(options: WorkloadOptions, choices: WorkloadChoices, nth: number): Intent['resolve'] {
  const { plan, rooms, clients } = options;
  const wantedClient = choices.client(decisionOf('membership', nth, 'client'), nth);
  const wantedRoom = choices.room(decisionOf('membership', nth, 'room'), nth, plan.rooms);
  const room = (rooms[wrapOneBased(wantedRoom, rooms.length) - 1] as RoomSpec).name;
  return ({ membership }) => {
    const wanted = wrapOneBased(wantedClient, clients.length);
    const isLast = membership.isMember(room, wanted) && membership.size(room) === 1;
    if (isLast && clients.length === 1) return undefined;
    const client = isLast ? wrapOneBased(wanted + 1, clients.length) : wanted;
    const kind = membership.isMember(room, client) ? 'leave' : 'join';
    const node = nodeOf(options, client);
    return { node, operation: { kind, room, request: `${options.nameOf(node)}-${kind}-${nth}` } };
  };
}

/**
 * Finds a client and a room that it is a member of, as close as possible to the wanted ones. Tries the rooms from
 * `wantedRoom` upwards, and in each the clients from `wantedClient` upwards. Both searches wrap around.
 */
function nearestMember(
  membership: Membership,
  rooms: readonly RoomSpec[],
  wantedRoom: number,
  wantedClient: number,
  allowed?: ReadonlySet<number>,
): { readonly room: RoomId; readonly client: number } | undefined {
  for (let offset = 0; offset < rooms.length; offset++) {
    const room = (rooms[wrapOneBased(wantedRoom + offset, rooms.length) - 1] as RoomSpec).name;
    const client = membership.firstMemberFrom(room, wantedClient, allowed);
    if (client !== undefined) return { room, client };
  }
  return undefined;
}

function nodeOf({ clients }: WorkloadOptions, client: number): NodeId {
  return clients[client - 1] as NodeId;
}

/**
 * Returns the operations that the case lists outside its tests, in order of time. They are not validated: a
 * non-member may broadcast, for example.
 *
 * @throws Error if an operation names an unknown node.
 */
function scriptedOperations({ operations, numbers, plan, nodeId }: WorkloadOptions): readonly TimedOperation[] {
  const scripted = new ScriptedOperations({
    numbers,
    alphabet: plan.alphabet,
    firstRead: plan.reads + 1,
    firstRequest: plan.membership + 1,
  });
  const planned = timetableOf(operations.filter((action): action is PlannedOperation => !isRecordedOperation(action)));
  const actions = [
    ...operations.filter(isRecordedOperation),
    ...planned.map((action) => ({ ...action, operation: defined(scripted.create(action), 'the message of a change') })),
  ];
  return actions
    .map(({ atUs, node, operation }) => ({ atUs, node: defined(nodeId(node), `the node ${node}`), operation }))
    .sort((one, other) => one.atUs - other.atUs);
}
