/** All mutants, where each is caught and by what. */

import type { Protocol } from '../../src/contract/index.ts';
import { protocolSystem } from '../../src/run/index.ts';
import type { Scenario } from '../../src/scenario/index.ts';
import { registry } from '../../src/scenario/loader/registry.ts';
import { scheduleOfSeed } from '../../src/simulator/random/index.ts';
import { shipped } from './shipped.ts';

/** Where a mutant is caught, and by what. A run that is stuck objects by what it leaves open. */
export interface Pin {
  readonly in: string;
  readonly set?: readonly string[];
  readonly seed: number;
  readonly by: string;
  /** Without the fault under which alone it breaks anything. */
  readonly without?: (scenario: Scenario) => Scenario;
}

const without = (...faults: readonly (keyof Scenario['disk'])[]): Pick<Pin, 'without'> => ({
  without: (scenario) => {
    const disk = { ...scenario.disk, ...Object.fromEntries(faults.map((fault) => [fault, 0])) };
    return { ...scenario, disk };
  },
});
const withoutActs = (...verbs: readonly string[]): Pick<Pin, 'without'> => ({
  without: (scenario) => ({ ...scenario, faults: scenario.faults.filter(({ verb }) => !verbs.includes(verb)) }),
});

/** A fault hits the new leader, or other nodes right after the election. */
const afterLed = (wait: string, act: string) =>
  `{ after: { observed: becameLeader }, times: 60, wait: ${wait}, ${act} }`;

/** The new leader writes entries that the other replicas do not get. */
const unheard = (wait: string, length: string) =>
  afterLed(wait, `partition: { from: it, to: replicas }, for: ${length}`);

/** Figure 8 of the Raft paper with little beside it: and now and then a leader forgets how far it has committed. */
const figure8 = {
  in: 'figure-8',
  set: [
    `faults=[${unheard('0us..5ms', '60ms..200ms')}, { every: 100ms..300ms, power-loss: leader, restart: 1ms..100ms }]`,
  ],
} as const;

/** One long file, so that what is bad or torn in it has something behind it. */
const longFile = ['settings.segmentBytes=65536', 'settings.snapshotBytes=65536'] as const;

/** Two of the old voters are on their own while others are to take over. */
const parted = {
  in: 'voters',
  set: [
    'faults=[{ every: 100ms..400ms, partition: { between: [[s1r2, s1r3], [s1r1, s1r4, s1r5, s1r6]] }, for: 200ms..500ms }]',
  ],
} as const;

/** The only replica crashes again and again, and its disk fails; where one disk decides, an error shows at once. */
const failingDisk = (fault: string, ...more: readonly string[]) => ({
  in: 'single-replica',
  set: [
    `disk={ latency: ssd, sector: 64B, ${fault} }`,
    'faults=[{ every: 150ms..300ms, crash: replica, restart: 10ms..50ms }]',
    ...more,
  ],
});

/** Clients restart all the time, and meet packets that are for the process before them. */
const restartedClients = (...more: readonly string[]) => ({
  in: 'stragglers',
  set: ['faults=[{ every: 50ms..150ms, crash: client, restart: 1ms..30ms }]', ...more],
});

/** By protocol and mutant. */
export const pins: Readonly<Record<string, Pin>> = {
  'chat-server ack-before-sync': {
    in: 'chat-server-forgets',
    seed: 1,
    by: 'persisted',
    ...withoutActs('power-loss'),
  },
  'rooms ack-before-sync': { in: 'power-loss', seed: 1, by: 'persisted' },
  'rooms rename-without-directory-sync': { in: 'small-log', seed: 1, by: 'persisted' },
  'rooms term-and-vote-apart': {
    in: 'test/fixtures/scenarios/votes.yaml',
    set: [
      'topology={ shards: 1, replicas: 3, gateways: 1, clients: 2, rooms: 1 }',
      'settings={ electionUs: 400000, heartbeatUs: 100000 }',
      'network={ latency: { min: 1ms, p50: 80ms, p90: 200ms, p99: 300ms, max: 400ms } }',
      'disk.latency=ssd',
      'workload={ broadcasts: 4, every: 50ms..150ms }',
      // With such a network among replicas it may take as long.
      'deadlines.response=30s',
      'deadlines.delivery=30s',
      'heal.within=40s',
      // Two stand in the first term. Who would vote for either votes for one, and its power fails as it says so.
      'faults=[{ after: { sent: requestVoteResponse, from: s1r3 }, nth: 3, power-loss: it, restart: 1ms }]',
    ],
    seed: 18,
    by: 'one-leader',
  },
  'rooms vote-before-sync': {
    in: 'test/fixtures/scenarios/votes.yaml',
    seed: 1,
    by: 'one-leader',
    ...withoutActs('power-loss'),
  },
  'rooms bad-frame-is-end': {
    in: 'rot',
    set: [
      ...longFile,
      'topology={ shards: 1, replicas: 3, gateways: 1, clients: 2, rooms: 1 }',
      'workload={ broadcasts: 60, every: 5ms..10ms }',
      // Who has lost what it had acknowledged votes for another who never had it, while the third is alone.
      'faults=[{ every: 10ms..50ms, rot: replica }, { every: 40ms..150ms, crash: replica, restart: 1ms..30ms }, { every: 60ms..200ms, partition: { isolate: leader }, for: 100ms..300ms }]',
    ],
    seed: 6,
    by: 'persisted',
  },
  'rooms append-after-torn-tail': { in: 'small-log', set: longFile, seed: 10, by: 'persisted' },
  'rooms late-completion-confirms': {
    in: 'leader-isolated',
    set: [
      'network.loss=0%',
      // A leader's disk stalls, then it is cut off and deposed; of the others one has a slow disk, too.
      `faults=[${afterLed('50ms..300ms', 'disk-stall: it, for: 400ms..1s')}, ${afterLed('100ms..400ms', 'partition: { between: [it, replicas] }, for: 200ms..400ms')}, ${afterLed('0ms..5ms', 'disk-stall: replica, for: 300ms..800ms')}]`,
    ],
    seed: 2,
    by: 'all-or-nothing',
  },
  'rooms epoch-before-history': { ...figure8, seed: 21, by: 'all-or-nothing' },
  'rooms keeps-uncommitted-tail': { in: 'leader-isolated', seed: 1, by: 'persisted' },
  'rooms state-kept-over-election': { in: 'leader-isolated', seed: 2, by: 'persisted' },
  'rooms commit-unverified-tail': { in: 'leader-isolated', seed: 1, by: 'persisted' },
  'rooms commit-older-term-by-count': { ...figure8, seed: 1, by: 'persisted' },
  'rooms stale-append-truncates': {
    in: 'leader-isolated',
    set: [
      'settings.append=1',
      'workload.broadcasts=200',
      // Appends come late to one replica, and the others are soon without their leader.
      'faults=[{ every: 50ms..150ms, clog: { isolate: replica }, for: 5ms..50ms }, { every: 100ms..300ms, partition: { isolate: leader }, for: 200ms..300ms }]',
    ],
    seed: 19,
    by: 'all-or-nothing',
  },
  'rooms fresh-by-empty-log': {
    in: 'test/fixtures/scenarios/compacted.yaml',
    set: [
      'topology={ shards: 1, replicas: 3, gateways: 2, clients: 6, rooms: 1, retention: 1 }',
      'network.loss=0%',
      // Each message is more than the snapshot before it, so that the log is soon empty again.
      'workload.size=300B..400B',
      // One has just been given an entry when it is cut off; it is back, and the leader is gone.
      'faults=[{ after: { received: appendEntries, to: s1r3 }, nth: 30, times: 20, wait: 0us..1ms, partition: { isolate: it }, for: 100ms..200ms }, { every: 300ms..500ms, crash: leader, restart: 300ms..500ms }]',
    ],
    seed: 11,
    by: 'ordered',
  },
  'rooms log-under-snapshot': {
    in: 'test/fixtures/scenarios/compacted.yaml',
    set: [
      'network.loss=0%',
      // Clients still reach it, and it writes what the others will have under a snapshot.
      `faults=[${afterLed('0us..100ms', 'partition: { between: [it, replicas] }, for: 100ms..400ms')}]`,
    ],
    seed: 14,
    by: 'all-or-nothing',
  },
  'rooms config-before-own-term': { ...parted, seed: 2, by: 'persisted' },
  'rooms failover-forgets': { in: 'leader-crash', seed: 1, by: 'persisted' },
  'rooms change-without-joint': { ...parted, seed: 2, by: 'one-leader' },
  'rooms one-majority-while-joint': { in: 'voters', seed: 2, by: 'all-or-nothing' },
  'rooms change-upon-change': { ...parted, seed: 2, by: 'one-leader' },
  'rooms read-without-no-op': { in: 'power-loss', seed: 1, by: 'no-stale-reads' },
  'rooms staged-id-acknowledges': { in: 'leader-isolated', seed: 1, by: 'persisted' },
  'rooms sessions-not-in-snapshot': {
    in: 'single-replica',
    // Responses get lost, so clients retry requests that are already in a snapshot.
    set: [
      'settings.snapshotBytes=1',
      'topology={ replicas: 1, gateways: 1, clients: 4, rooms: 1, retention: 1 }',
      'disk.latency=ssd',
      'workload={ broadcasts: 100, every: 10ms..20ms, size: 500B }',
      'faults=[{ every: 100ms..300ms, partition: { from: replicas, to: gateways }, for: 100ms }, { every: 100ms..300ms, crash: replica, restart: 10ms }]',
    ],
    seed: 1,
    by: 'exactly-once',
  },
  'rooms dedupe-per-server': { in: 'leader-crash', seed: 1, by: 'exactly-once' },
  'rooms new-id-on-resend': { in: 'drain', seed: 1, by: 'exactly-once' },
  'rooms numbers-used-again': { in: 'drain', seed: 1, by: 'persisted' },
  'rooms fetch-before-subscribe': {
    in: 'membership',
    // Joins and leaves overtake the slow response to a lookup.
    set: ['network={ latency: zone, straggle: 20%, straggle-delay: 20ms..200ms }'],
    seed: 1,
    by: 'all-or-nothing',
  },
  'rooms resume-from-newest': { in: 'test/fixtures/scenarios/pages.yaml', seed: 15, by: 'all-or-nothing' },
  'rooms short-page-is-end': { in: 'test/fixtures/scenarios/pages.yaml', seed: 1, by: 'all-or-nothing' },
  'rooms old-link-delivers': { in: 'slow-readers', seed: 2, by: 'exactly-once' },
  'rooms two-links-share': { in: 'half-open', seed: 3, by: 'all-or-nothing' },
  'rooms drop-when-full': { in: 'slow-readers', seed: 4, by: 'all-or-nothing' },
  'rooms votes-for-stale-logs': { ...figure8, seed: 21, by: 'all-or-nothing' },
  'rooms counts-before-own-sync': { in: 'leader-crash', seed: 1, by: 'persisted' },
  'rooms acknowledges-before-sync': { in: 'power-loss', seed: 1, by: 'persisted' },
  'rooms applies-repeats': { in: 'leader-crash', seed: 1, by: 'exactly-once' },
  'rooms ignores-sync-error': {
    ...failingDisk('fail-sync: 10%'),
    seed: 1,
    by: 'persisted',
    ...without('failSyncPpm'),
  },
  'rooms syncs-again': { ...failingDisk('fail-sync: 10%'), seed: 1, by: 'persisted', ...without('failSyncPpm') },
  'rooms ignores-write-error': {
    ...failingDisk('fail-write: 10%'),
    seed: 1,
    by: 'persisted',
    ...without('failWritePpm'),
  },
  'rooms believes-the-cache': { ...failingDisk('fail-sync: 10%'), seed: 1, by: 'persisted', ...without('failSyncPpm') },
  'rooms unreadable-is-empty': {
    ...failingDisk('fail-read: 10%', 'settings={ segmentBytes: 1024 }'),
    seed: 6,
    by: 'persisted',
    ...without('failReadPpm'),
  },
  'rooms snapshot-without-directory-sync': { in: 'small-log', seed: 1, by: 'all-or-nothing' },
  'rooms nonce-from-wall-clock': {
    in: 'wall-clocks',
    set: [
      'faults=[{ at: 0s, clock-freeze: c1, clock: wall, for: 3s }, { every: 400ms..900ms, crash: c1, restart: 10ms..100ms }]',
    ],
    seed: 1,
    by: 'persisted',
    ...withoutActs('clock-freeze'),
  },
  'rooms nonce-outlives-process': { in: 'stragglers', seed: 1, by: 'persisted', ...withoutActs('crash') },
  'rooms expires-by-wall-clock': {
    in: 'wall-clocks',
    seed: 2,
    by: 'all-or-nothing',
    ...withoutActs('clock-step'),
  },
  'rooms takes-former-answer': {
    ...restartedClients('network={ latency: zone, straggle: 20%, straggle-delay: 20ms..500ms }'),
    seed: 3,
    by: 'persisted',
    ...withoutActs('crash'),
  },
  'rooms old-link-acknowledges': {
    ...restartedClients(
      'network={ latency: zone, loss: 2%, straggle: 20%, straggle-delay: 20ms..500ms }',
      'settings={ window: 4, page: 2, cache: 2 }',
    ),
    seed: 1,
    by: 'all-or-nothing',
    ...withoutActs('crash'),
  },
  'rooms gateway-numbers-repeat': {
    in: 'stragglers',
    seed: 12,
    by: 'all-or-nothing',
    ...withoutActs('crash'),
  },
  'rooms late-page-follows': { in: 'test/fixtures/scenarios/pages.yaml', seed: 1, by: 'ordered' },
  'rooms waits-for-everyone': { in: 'server-replaced', seed: 1, by: 'liveness', ...withoutActs('wipe') },
  'rooms waits-for-lost-entries': {
    in: 'rot',
    set: [
      'topology={ shards: 1, replicas: 3, gateways: 1, clients: 4, rooms: 1 }',
      'settings={ electionUs: 150000, heartbeatUs: 20000, cache: 1 }',
      'network={ latency: zone }',
      'disk.latency=ssd',
      'workload={ broadcasts: 150, every: 5ms..20ms }',
      'operations=[{ at: 300ms, node: s1r1, command: voters, arguments: { replicas: 1 2 } }]',
      'faults=[{ every: 50ms..150ms, rot: replica }, { every: 300ms..600ms, power-loss: replica, restart: 20ms..100ms }, { every: 200ms..500ms, partition: { isolate: leader }, for: 50ms..200ms }]',
    ],
    seed: 11,
    by: 'liveness',
    ...withoutActs('rot'),
  },
  'rooms answers-every-response': {
    in: 'steady',
    set: ['topology={ replicas: 3, gateways: 1, clients: 4, rooms: 1 }', 'disk.latency=hdd', 'network.duplicate=1%'],
    seed: 1,
    by: 'contract',
  },
  'rooms change-never-ends': {
    in: 'steady',
    set: ['operations=[{ at: 300ms, node: s1r1, command: voters, arguments: { replicas: 1 2 } }]'],
    seed: 1,
    by: 'contract',
  },
  'rooms drops-second-command': {
    in: 'steady',
    set: [
      'operations=[{ at: 300ms, node: s1r1, command: voters, arguments: { replicas: 1 2 } }, { at: 320ms, node: s1r1, command: voters, arguments: { replicas: 1 3 } }]',
    ],
    seed: 1,
    by: 'commands-applied',
  },
  'rooms old-voters-after-change': { in: 'grow-shrink', seed: 1, by: 'persisted' },
};

/** Every mutant of every protocol. */
export const mutants = [...registry.values()].flatMap((protocol) =>
  Object.entries(protocol.mutants ?? {}).map(([name, mutant]) => ({ protocol, name, mutant })),
);

/** The pin of a mutant, and the options that run the sound protocol there. */
export function pinnedRun(protocol: Protocol, mutant: string) {
  const pin = pins[`${protocol.name} ${mutant}`];
  if (pin === undefined) throw new Error(`${protocol.name} ${mutant} has no pin`);
  return {
    pin,
    options: {
      scenario: shipped(pin.in, pin.set),
      system: protocolSystem(protocol),
      schedule: scheduleOfSeed(String(pin.seed)),
    },
  };
}
