/** Checks histories with the checker, and prints them as sentences. */

import { Checker, mergeViolations } from '../../../src/checker/index.ts';
import {
  completeGuarantees,
  type Message,
  type NodeId,
  type NodeInfo,
  type Violation,
} from '../../../src/contract/index.ts';
import { FakeDiskReader } from '../../support/fake-disk-reader.ts';
import { causesOf } from '../../support/results.ts';
import type { Fact, FactKind, FactOf, History, HistorySetup, Voters } from './facts.ts';

/** Histories have no deadlines before their end. */
const never = 1_000_000_000_000;

const observations = [
  ...(['broadcast', 'outcome', 'delivered', 'resumed', 'truncated', 'connected', 'disconnected'] as const),
  ...(['readStarted', 'readReturned', 'applied', 'restored', 'memberJoined', 'memberLeft', 'becameLeader'] as const),
];

/** The findings of a run with these facts. */
export function checkHistory({ setup, facts }: History): readonly Violation[] {
  const disks = disksOf(setup);
  let now = 0;
  const nodes = setup.nodes.map(({ id, name, role }): NodeInfo => {
    return { id, name, role, shard: role === 'replica' ? 1 : undefined, disk: disks.get(id) };
  });
  const checker = new Checker({
    recoveryLimitUs: 3_600_000_000,
    facts: {
      nodes: [undefined, ...nodes],
      rooms: setup.rooms,
      retention: setup.retention,
      observes: new Set(observations),
      deadlines: { responseUs: never, deliveryUs: never },
      guarantees: completeGuarantees({ history: Number.isFinite(setup.retention) ? setup.retention : 'all' }),
      hasConsecutivePositions: true,
      nowUs: () => now * 1000,
      event: () => now,
    },
    deadlineOrigin: 'default',
    properties: [],
  });
  for (const fact of facts) {
    now++;
    reportFact(fact, { checker, disks });
  }
  for (const page of checker.history.finalReads.values()) checker.history.add(page);
  checker.ended();
  return causesOf(mergeViolations(checker.findings(true).violations));
}

function disksOf({ nodes, voters, stores }: HistorySetup): ReadonlyMap<NodeId, FakeDiskReader> {
  const disks = new Map<NodeId, FakeDiskReader>();
  for (const { id, name, role } of nodes) {
    if (role === 'replica' && voters !== undefined) disks.set(id, new FakeDiskReader('shard-1', voters));
    if (role === 'client' && stores) disks.set(id, new FakeDiskReader(`store-${name}`, []));
  }
  return disks;
}

interface CheckerWithDisks {
  readonly checker: Checker;
  readonly disks: ReadonlyMap<NodeId, FakeDiskReader>;
}

type Reporters = { readonly [Kind in FactKind]: (fact: FactOf<Kind>, target: CheckerWithDisks) => void };

const reporters: Reporters = {
  booted: ({ node, incarnation }, { checker }) => checker.booted(node, incarnation),
  crashed: ({ node }, { checker }) => checker.crashed(node),
  retired: ({ node }, { checker }) => checker.retired(node),
  asked: ({ node, operation }, { checker }) => checker.requested(node, operation),
  healed: (_, { checker }) => checker.healed(),
  settled: (_, { checker }) => checker.settled(),
  overdue: (_, { checker }) => checker.onDeadline(),
  broadcast: ({ node, room, messageId }, { checker }) => checker.broadcast(node, room, messageId),
  outcome: ({ node, room, messageId, outcome }, { checker }) => checker.outcome(node, room, messageId, outcome),
  delivered: ({ node, room, position, message }, { checker }) => checker.delivered(node, room, position, message),
  applied: ({ node, room, position, message }, { checker }) => checker.applied(node, room, position, message),
  resumed: ({ node, room, cursor }, { checker }) => checker.resumed(node, room, cursor),
  truncated: ({ node, room, from, to }, { checker }) => checker.truncated(node, room, from, to),
  connected: ({ node, gateway }, { checker }) => checker.connected(node, gateway),
  disconnected: ({ node }, { checker }) => checker.disconnected(node),
  readStarted: ({ node, read, room }, { checker }) => checker.readStarted(node, read, room),
  readReturned: ({ node, read, from, items, head, oldest }, { checker }) =>
    checker.readReturned(node, read, from, items, head, oldest),
  restored: ({ node, room, position }, { checker }) => checker.restored(node, room, position),
  memberJoined: ({ node, room, client, request, position }, { checker }) =>
    checker.memberJoined(node, room, client, request, position),
  memberLeft: ({ node, room, client, request, position }, { checker }) =>
    checker.memberLeft(node, room, client, request, position),
  becameLeader: ({ node, shard, epoch }, { checker }) => checker.becameLeader(node, shard, epoch),
  writes: ({ node, room, message, epoch }, target) => sync(target, node, (disk) => disk.write(epoch, room, message)),
  votes: ({ node, sets, epoch }, target) => sync(target, node, (disk) => disk.vote(epoch, sets)),
  cuts: ({ node, index }, target) => sync(target, node, (disk) => disk.cut(index)),
  snapshots: ({ node, index }, target) => sync(target, node, (disk) => disk.snapshot(index)),
};

function sync({ checker, disks }: CheckerWithDisks, node: NodeId, change: (disk: FakeDiskReader) => void): void {
  const disk = disks.get(node);
  if (disk === undefined) return;
  change(disk);
  checker.synced(node);
}

function reportFact(fact: Fact, target: CheckerWithDisks): void {
  const report = reporters[fact.kind] as (fact: Fact, target: CheckerWithDisks) => void;
  report(fact, target);
}

/** A history in sentences, one fact a line, numbered by their times. */
export function describeHistory(history: History): string {
  const { nodes, rooms, retention, voters, stores } = history.setup;
  const name = (id: NodeId) => nodes[id - 1]?.name ?? `node ${id}`;
  const header = [
    `nodes ${nodes.map((node) => node.name).join(' ')}`,
    ...rooms.map((room) => `room ${room.name} of clients ${room.members.join(' ') || 'none'}`),
    `retention ${retention}`,
    `disks ${voters === undefined ? 'unseen' : `seen, voters ${voters.map(name).join('+')}`}`,
    `stores ${stores ? 'seen' : 'unseen'}`,
  ];
  const facts = history.facts.map((fact, index) => `${String(index + 1).padStart(4)} ${description(fact, name)}`);
  return [...header, ...facts].join('\n');
}

type Namer = (id: NodeId) => string;

function description(fact: Fact, name: Namer): string {
  switch (fact.kind) {
    case 'healed':
    case 'settled':
    case 'overdue':
      return fact.kind;
    case 'asked':
      return `${name(fact.node)} is asked to ${Object.values(fact.operation).map(shown).join(' ')}`;
    case 'memberJoined':
    case 'memberLeft':
      return `${name(fact.node)} ${fact.kind} ${fact.room} ${name(fact.client)} by ${fact.request} behind ${fact.position}`;
    case 'votes':
      return `${name(fact.node)} votes ${shownVoters(fact.sets, name)} epoch ${fact.epoch}`;
    default: {
      const { kind, node, ...rest } = fact;
      const details = Object.entries(rest).map(([key, value]) => `${key} ${shown(value)}`);
      return `${name(node)} ${kind} ${details.join(' ')}`;
    }
  }
}

function shownVoters(sets: Voters, name: Namer): string {
  return sets.map((voters) => voters.map(name).join('+')).join(' and ');
}

function shown(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(shown).join(' ')}]`;
  if (typeof value !== 'object' || value === null) return String(value);
  if (!('bytes' in value)) return Object.values(value).map(shown).join(' ');
  const { bytes } = value as Message;
  return JSON.stringify(new TextDecoder().decode(bytes));
}
