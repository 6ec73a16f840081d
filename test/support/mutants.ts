/** All mutants, each with a scenario that is aimed at its bug, and the search for a seed that catches it there. */

import type { Protocol, Violation } from '../../src/contract/index.ts';
import { protocolSystem, type RunOptions } from '../../src/run/index.ts';
import type { Scenario } from '../../src/scenario/index.ts';
import { registry } from '../../src/search/load/built-in-protocols.ts';
import { violatedPropertiesOf } from './results.ts';
import { run } from './run.ts';
import { optionsOf } from './run-options.ts';
import { shipped } from './shipped.ts';

/**
 * Bounds of the search. Any change of the simulator may reshuffle the seeds, so each bound has a margin: if a scenario
 * catches its mutant with 25% of all seeds (`common`) or 3% (`rare`), fewer than 1 in 5,000 searches miss.
 */
const common = 30;
const rare = 300;

interface Aim {
  readonly in: string;
  readonly set?: readonly string[];
  /** The property that must be violated. */
  readonly by: string;
  /** The number of seeds to try. Default: `common`. */
  readonly within?: number;
  /** Removes the fault that the bug needs. */
  readonly without?: (scenario: Scenario) => Scenario;
}

const without = (...faults: readonly (keyof Scenario['disk'])[]): Pick<Aim, 'without'> => ({
  without: (scenario) => {
    const disk = { ...scenario.disk, ...Object.fromEntries(faults.map((fault) => [fault, 0])) };
    return { ...scenario, disk };
  },
});
const withoutActs = (...verbs: readonly string[]): Pick<Aim, 'without'> => ({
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

/** One replica falls behind. Then all lose power and forget their commit index. */
const staleCandidate = {
  in: 'figure-8',
  set: [
    'network.loss=0%',
    'workload={ broadcasts: 80, every: 5ms..20ms }',
    'heal.within=2s',
    // After the next elections, the stale replica knows a term of which no entry exists.
    'faults=[{ at: 100ms, partition: { isolate: s1r3 }, for: 200ms }, { at: 300ms, power-loss: replicas, restart: 1ms }, { after: { observed: becameLeader }, from: 300ms, times: 2, power-loss: replicas, restart: 1ms }]',
  ],
  within: rare,
} as const;

const chainCrashes = { in: 'test/support/fixtures/scenarios/chain-crashes.yaml', ...withoutActs('crash') } as const;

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
export const aims: Readonly<Record<string, Aim>> = {
  'channel-servers deliver-on-arrival': { in: 'lost-push', by: 'ordered', ...withoutActs('partition') },
  'channel-servers retry-without-id': { in: 'lost-ack', by: 'exactly-once', ...withoutActs('partition') },
  'channel-servers no-gap-repair': { in: 'lost-push', by: 'all-or-nothing', ...withoutActs('partition') },
  'channel-servers no-polling': { in: 'lost-publish', by: 'bounded-latency', ...withoutActs('partition') },
  'channel-servers retry-without-backoff': { in: 'retry-storm', by: 'liveness', within: 1, ...withoutActs('crash') },
  'channel-servers broadcast-then-store': { in: 'channel-crash', by: 'persisted' },
  'channel-servers asynchronous-commit': { in: 'database-power-loss', by: 'persisted' },
  'chat-server ack-before-sync': {
    in: 'chat-server-forgets',
    by: 'persisted',
    ...withoutActs('power-loss'),
  },
  'raft-chat ack-before-sync': { in: 'power-loss', by: 'persisted' },
  'raft-chat rename-without-directory-sync': { in: 'small-log', by: 'persisted' },
  'raft-chat term-and-vote-apart': {
    in: 'test/support/fixtures/scenarios/votes.yaml',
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
    by: 'one-leader',
    within: rare,
  },
  'raft-chat vote-before-sync': {
    in: 'test/support/fixtures/scenarios/votes.yaml',
    by: 'one-leader',
    ...withoutActs('power-loss'),
  },
  'raft-chat bad-frame-is-end': {
    in: 'rot',
    set: [
      ...longFile,
      'topology={ shards: 1, replicas: 3, gateways: 1, clients: 2, rooms: 1 }',
      'workload={ broadcasts: 60, every: 5ms..10ms }',
      // Who has lost what it had acknowledged votes for another who never had it, while the third is alone.
      'faults=[{ every: 10ms..50ms, rot: replica }, { every: 40ms..150ms, crash: replica, restart: 1ms..30ms }, { every: 60ms..200ms, partition: { isolate: leader }, for: 100ms..300ms }]',
    ],
    by: 'persisted',
    within: rare,
  },
  'raft-chat append-after-torn-tail': { in: 'small-log', set: longFile, by: 'persisted', within: rare },
  'raft-chat late-completion-confirms': {
    in: 'leader-isolated',
    set: [
      'network.loss=0%',
      // A leader's disk stalls, then it is cut off and deposed; of the others one has a slow disk, too.
      `faults=[${afterLed('50ms..300ms', 'disk-stall: it, for: 400ms..1s')}, ${afterLed('100ms..400ms', 'partition: { between: [it, replicas] }, for: 200ms..400ms')}, ${afterLed('0ms..5ms', 'disk-stall: replica, for: 300ms..800ms')}]`,
    ],
    by: 'persisted',
    within: rare,
  },
  'raft-chat epoch-before-history': { ...staleCandidate, by: 'persisted' },
  'raft-chat keeps-uncommitted-tail': { in: 'leader-isolated', by: 'persisted' },
  'raft-chat state-kept-over-election': { in: 'leader-isolated', by: 'persisted' },
  'raft-chat commit-unverified-tail': { in: 'leader-isolated', by: 'persisted' },
  'raft-chat commit-older-term-by-count': { ...figure8, by: 'persisted', within: rare },
  'raft-chat stale-append-truncates': {
    in: 'figure-8',
    set: [
      'settings={ electionUs: 60000, heartbeatUs: 10000 }',
      'workload={ broadcasts: 40, every: 2ms..10ms }',
      'heal.within=2s',
      // A duplicate of an append arrives after the next appends, at the only follower, which then becomes leader.
      'network={ latency: zone, straggle: 20%, straggle-delay: 1ms..10ms }',
      'faults=[{ at: 0ms, partition: { isolate: s1r3 }, for: 400ms }, { at: 400ms, crash: leader, restart: 500ms }]',
    ],
    by: 'persisted',
    within: rare,
  },
  'raft-chat fresh-by-empty-log': {
    in: 'test/support/fixtures/scenarios/compacted.yaml',
    set: [
      'topology={ shards: 1, replicas: 3, gateways: 2, clients: 6, rooms: 1, retention: 1 }',
      'network.loss=0%',
      // Each message is more than the snapshot before it, so that the log is soon empty again.
      'workload.size=300B..400B',
      // One has just been given an entry when it is cut off; it is back, and the leader is gone.
      'faults=[{ after: { received: appendEntries, to: s1r3 }, nth: 30, times: 20, wait: 0us..1ms, partition: { isolate: it }, for: 100ms..200ms }, { every: 300ms..500ms, crash: leader, restart: 300ms..500ms }]',
    ],
    by: 'ordered',
  },
  'raft-chat log-under-snapshot': {
    in: 'test/support/fixtures/scenarios/compacted.yaml',
    set: [
      'network.loss=0%',
      // Clients still reach it, and it writes what the others will have under a snapshot.
      `faults=[${afterLed('0us..100ms', 'partition: { between: [it, replicas] }, for: 100ms..400ms')}]`,
    ],
    by: 'all-or-nothing',
  },
  'raft-chat config-before-own-term': { ...parted, by: 'persisted', within: rare },
  'raft-chat failover-forgets': { in: 'leader-crash', by: 'persisted' },
  'raft-chat change-without-joint': { ...parted, by: 'one-leader', within: rare },
  'raft-chat one-majority-while-joint': { in: 'voters', by: 'all-or-nothing', within: rare },
  'raft-chat change-upon-change': { ...parted, by: 'one-leader', within: rare },
  'raft-chat read-without-no-op': { in: 'power-loss', by: 'no-stale-reads' },
  'raft-chat staged-id-acknowledges': { in: 'leader-isolated', by: 'persisted' },
  'raft-chat sessions-not-in-snapshot': {
    in: 'single-replica',
    // Responses get lost, so clients retry requests that are already in a snapshot.
    set: [
      'settings.snapshotBytes=1',
      'topology={ replicas: 1, gateways: 1, clients: 4, rooms: 1, retention: 1 }',
      'disk.latency=ssd',
      'workload={ broadcasts: 100, every: 10ms..20ms, size: 500B }',
      'faults=[{ every: 100ms..300ms, partition: { from: replicas, to: gateways }, for: 100ms }, { every: 100ms..300ms, crash: replica, restart: 10ms }]',
    ],
    by: 'exactly-once',
  },
  'raft-chat dedupe-per-server': { in: 'leader-crash', by: 'exactly-once' },
  'raft-chat new-id-on-resend': { in: 'drain', by: 'exactly-once' },
  'raft-chat numbers-used-again': { in: 'drain', by: 'persisted' },
  'raft-chat fetch-before-subscribe': {
    in: 'membership',
    // Joins and leaves overtake the slow response to a lookup.
    set: ['network={ latency: zone, straggle: 20%, straggle-delay: 20ms..200ms }'],
    by: 'all-or-nothing',
  },
  'raft-chat resume-from-newest': {
    in: 'test/support/fixtures/scenarios/pages.yaml',
    by: 'all-or-nothing',
    within: rare,
  },
  'raft-chat short-page-is-end': { in: 'test/support/fixtures/scenarios/pages.yaml', by: 'all-or-nothing' },
  'raft-chat old-link-delivers': { in: 'slow-readers', by: 'exactly-once' },
  'raft-chat two-links-share': {
    in: 'half-open',
    // Each client returns to the gateway that knows its old connection.
    set: ['topology={ replicas: 1, gateways: 1, clients: 4, rooms: 1 }'],
    by: 'all-or-nothing',
  },
  'raft-chat drop-when-full': { in: 'slow-readers', by: 'all-or-nothing' },
  'raft-chat votes-for-stale-logs': { ...staleCandidate, by: 'persisted' },
  'raft-chat counts-before-own-sync': { in: 'leader-crash', by: 'persisted' },
  'raft-chat acknowledges-before-sync': { in: 'power-loss', by: 'persisted' },
  'raft-chat applies-repeats': { in: 'leader-crash', by: 'exactly-once' },
  'raft-chat ignores-sync-error': {
    ...failingDisk('fail-sync: 10%'),
    by: 'persisted',
    ...without('failSyncPpm'),
  },
  'raft-chat syncs-again': { ...failingDisk('fail-sync: 10%'), by: 'persisted', ...without('failSyncPpm') },
  'raft-chat ignores-write-error': {
    ...failingDisk('fail-write: 10%'),
    by: 'persisted',
    ...without('failWritePpm'),
  },
  'raft-chat believes-the-cache': { ...failingDisk('fail-sync: 10%'), by: 'persisted', ...without('failSyncPpm') },
  'raft-chat unreadable-is-empty': {
    ...failingDisk('fail-read: 10%', 'settings={ segmentBytes: 1024 }'),
    by: 'persisted',
    within: rare,
    ...without('failReadPpm'),
  },
  'raft-chat snapshot-without-directory-sync': { in: 'small-log', by: 'persisted' },
  'raft-chat nonce-from-wall-clock': {
    in: 'wall-clocks',
    set: [
      'faults=[{ at: 0s, clock-freeze: c1, clock: wall, for: 3s }, { every: 400ms..900ms, crash: c1, restart: 10ms..100ms }]',
    ],
    by: 'persisted',
    ...withoutActs('clock-freeze'),
  },
  'raft-chat nonce-outlives-process': { in: 'stragglers', by: 'persisted', ...withoutActs('crash') },
  'raft-chat expires-by-wall-clock': {
    in: 'wall-clocks',
    by: 'all-or-nothing',
    within: rare,
    ...withoutActs('clock-step'),
  },
  'raft-chat takes-former-answer': {
    ...restartedClients('network={ latency: zone, straggle: 20%, straggle-delay: 20ms..500ms }'),
    by: 'persisted',
    within: rare,
    ...withoutActs('crash'),
  },
  'raft-chat old-link-acknowledges': {
    ...restartedClients(
      'network={ latency: zone, loss: 2%, straggle: 20%, straggle-delay: 20ms..500ms }',
      'settings={ window: 4, page: 2, cache: 2 }',
    ),
    by: 'all-or-nothing',
    ...withoutActs('crash'),
  },
  'raft-chat gateway-numbers-repeat': {
    in: 'stragglers',
    by: 'all-or-nothing',
    within: rare,
    ...withoutActs('crash'),
  },
  'raft-chat late-page-follows': { in: 'test/support/fixtures/scenarios/pages.yaml', by: 'ordered' },
  'raft-chat waits-for-everyone': { in: 'server-replaced', by: 'liveness', ...withoutActs('wipe') },
  'raft-chat waits-for-lost-entries': {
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
    by: 'liveness',
    within: rare,
    ...withoutActs('rot'),
  },
  'raft-chat answers-every-response': {
    in: 'steady',
    set: ['topology={ replicas: 3, gateways: 1, clients: 4, rooms: 1 }', 'disk.latency=hdd', 'network.duplicate=1%'],
    by: 'liveness',
  },
  'raft-chat change-never-ends': {
    in: 'steady',
    set: ['operations=[{ at: 300ms, node: s1r1, command: voters, arguments: { replicas: 1 2 } }]'],
    by: 'contract',
  },
  'raft-chat drops-second-command': {
    in: 'steady',
    set: [
      'operations=[{ at: 300ms, node: s1r1, command: voters, arguments: { replicas: 1 2 } }, { at: 320ms, node: s1r1, command: voters, arguments: { replicas: 1 3 } }]',
    ],
    by: 'commands-applied',
  },
  'raft-chat old-voters-after-change': { in: 'grow-shrink', by: 'persisted' },
  'zab epoch-before-history': {
    in: 'test/support/fixtures/scenarios/zab-half-stored.yaml',
    by: 'persisted',
    ...withoutActs('power-loss'),
  },
  'zab acks-leader-before-storing': {
    in: 'test/support/fixtures/scenarios/zab-synchronization.yaml',
    by: 'persisted',
    ...withoutActs('power-loss'),
  },
  'zab keeps-uncommitted-tail': {
    in: 'test/support/fixtures/scenarios/zab-old-leader.yaml',
    by: 'all-or-nothing',
    ...withoutActs('partition'),
  },
  'zab epoch-from-last-zxid': {
    in: 'test/support/fixtures/scenarios/zab-empty-epoch.yaml',
    by: 'one-leader',
    ...withoutActs('crash'),
  },
  'chain-replication timeouts': {
    ...chainCrashes,
    set: ['workload={ broadcasts: 10, every: 100ms }', 'faults=[{ at: 100ms, pause: c2, for: 500ms }]'],
    by: 'all-or-nothing',
    ...withoutActs('pause'),
  },
  'chain-replication delivers-before-ack': { ...chainCrashes, by: 'all-or-nothing' },
  'chain-replication skips-sent-list': { ...chainCrashes, by: 'liveness' },
  'chain-replication applies-retries': { ...chainCrashes, by: 'exactly-once' },
  'chain-replication trusts-removed-server': {
    ...chainCrashes,
    set: ['faults=[{ at: 1ms, clog: { from: c1, to: c2 }, for: 12ms }, { at: 10ms, crash: c1 }]'],
    by: 'exactly-once',
    within: rare,
  },
  'viewstamped-replication truncates-before-state-transfer': {
    in: 'test/support/fixtures/scenarios/vr-state-transfer.yaml',
    by: 'persisted',
  },
  'viewstamped-replication diskless-recovery': {
    in: 'test/support/fixtures/scenarios/vr-recovery.yaml',
    by: 'persisted',
    ...withoutActs('crash'),
  },
};

/** Every mutant of every protocol. */
export const mutants = [...registry.values()].flatMap((protocol) =>
  Object.entries(protocol.mutants ?? {}).map(([name, mutant]) => ({ protocol, name, mutant })),
);

export function aimOf(protocol: Protocol, mutant: string): Aim {
  const aim = aims[`${protocol.name} ${mutant}`];
  if (aim === undefined) throw new Error(`${protocol.name} ${mutant} has no aimed scenario`);
  return aim;
}

/** The first seed that catches the mutant, and the options that run the sound protocol with that seed. */
export function catchMutant(protocol: Protocol, mutant: string): { seed: string; options: RunOptions } {
  const { by, within = common, ...aim } = aimOf(protocol, mutant);
  const scenario = shipped(aim.in, aim.set);
  const outcomes = new Set<string>();
  for (let nth = 1; nth <= within; nth++) {
    const seed = String(nth);
    const options = optionsOf(protocolSystem(protocol), scenario, seed);
    const result = run({ ...options, system: { ...options.system, mutant } });
    // A run that only hangs proves nothing about a safety property.
    const isOfAim = ({ check }: Violation) => (check === result.stuck?.cause) === (by === 'liveness');
    const violated = violatedPropertiesOf({ findings: result.findings.filter(isOfAim) });
    if (violated.includes(by)) return { seed, options };
    outcomes.add([result.verdict, ...new Set(violated)].join(' '));
  }
  throw new Error(`${by} does not catch ${mutant} within ${within} seeds; the runs were: ${[...outcomes].join(', ')}`);
}
