/**
 * Measures the timing of a protocol in a short profiling run: a few broadcasts, one that a replica misses, and the
 * failure of the leader. `chaos` scales all times by the result, so it needs no knowledge of the protocol.
 */
import { defined } from '../../../base/assert.ts';
import type { MessageId, NodeId } from '../../../contract/index.ts';
import { runCase, scenarioOfRun } from '../../../run/index.ts';
import type { LiveRun } from '../../../run/options.ts';
import { type Case, type FaultRule, type Scenario, withIds } from '../../../scenario/index.ts';
import {
  describeFullMemory,
  OutOfResources,
  type SimNodeSpec,
  type Simulator,
  type SystemUnderTest,
  type TraceEntry,
} from '../../../simulator/index.ts';
import type { ChaosInput } from '../input.ts';
import { machinesOf } from '../model.ts';

/** Everything that `chaos` knows about a protocol in one cluster. */
export interface ProtocolProfile {
  readonly protocol: SystemUnderTest;
  /** The cluster, without generated faults. */
  readonly scenario: Scenario;
  /** The cluster's nodes. `isFixedLeader` marks a leader that the protocol never replaces. */
  readonly nodes: readonly Pick<
    SimNodeSpec,
    'name' | 'role' | 'tier' | 'isReliable' | 'shard' | 'isFixedLeader' | 'isPeer'
  >[];
  /** The time from a broadcast to its first delivery. A peer's delivery to itself does not count. */
  readonly broadcastUs: number;
  /**
   * How long the protocol takes to recover from a server's crash: the time from the crash to the first delivery of a
   * later message, and at least three times `broadcastUs`. If no other server took over, the time counts from the
   * restart. Without such a crash, it is at least the protocol's longest timer.
   */
  readonly failoverUs: number;
  /** The time until another node reports that it leads, without the rest of the failover. Default: `failoverUs`. */
  readonly timeoutUs: number;
  /** False if no message was delivered, or none after the crash. Then `failoverUs` is a guess. */
  readonly hasRecovered: boolean;
  /** Mean time between two events. */
  readonly eventGapUs: number;
  readonly usesDisks: boolean;
  /** No timer is set while there is nothing to do. */
  readonly isSilent: boolean;
  /** Whether a timer was set at any broadcast, or has fired. */
  readonly usesTimers: boolean;
  /** The kinds of packets that were seen, except those that a node sends to itself. */
  readonly packetKinds: readonly string[];
}

const broadcastGapUs = 250_000;

/** The profiling run cuts off one replica at this time, just before its fourth broadcast. */
const cutAtUs = 4 * broadcastGapUs - 1_000;

/** Makes one replica miss a broadcast, so that profiling also sees the packet types of a catch-up. */
const missedBroadcast: FaultRule = {
  verb: 'partition',
  cut: { kind: 'one-way', from: { kind: 'leader', shard: 1 }, to: { kind: 'one', role: 'replica' } },
  packets: undefined,
  for: { min: 100_000, max: 100_000 },
  timing: { kind: 'at', atUs: cutAtUs },
  atLeast: undefined,
};

/** The profiling run crashes a server at this time, just before its fifth broadcast. */
const crashAtUs = 5 * broadcastGapUs - 1_000;

/**
 * A lower bound for `failoverUs`. Fault durations are fractions of that time, and a link fault must last at least 1 ms.
 */
const minFailoverUs = 20_000;

/** Timers longer than this are assumed to do cleanup rather than failure detection. */
const maxTimerUs = 5_000_000;

/** @throws SetupError if the protocol rejects the cluster. */
export function measureProtocolProfile(input: ChaosInput, cluster: Case): ProtocolProfile {
  const { code: protocol, onProgress } = input;
  const scenario = scenarioOfRun({ system: input, case: cluster });
  // If the protocol elects leaders, keep the crashed leader down long enough to force a failover. After a quick restart
  // it might simply continue.
  const reportsLeaders = protocol.observes?.includes('becameLeader') === true;
  const downUs = scenario.topology.replicas > 1 && reportsLeaders ? 10_000_000 : 2_000;
  const quorumNodes = machinesOf({ ...input, scenario }).filter(
    ({ role, isPeer, isFixedLeader }) => isPeer || (role === 'replica' && !isFixedLeader),
  );
  const mayCrash = scenario.model.failures !== 'none';
  // If the run cannot crash the leader, it cuts off the node that sends the most packets.
  const guessesLeader = quorumNodes.length >= 3 && !(reportsLeaders && mayCrash);
  const profiling = new ProfilingRun();
  /** The longest timer that was set just before each broadcast. */
  const timersUs: number[] = [];
  let running: Simulator | undefined;
  const record = (entry: TraceEntry) => {
    profiling.record(entry, running?.nodes[entry.node]?.spec.isPeer === true);
    if (entry.name === 'broadcast') timersUs.push(running?.longestTimerUs ?? 0);
    if (profiling.failoverUs !== undefined) running?.stop();
  };
  const onStart = ({ simulator }: LiveRun) => {
    running = simulator;
    if (guessesLeader) simulator.schedule(crashAtUs, () => profiling.isolateBusiest(simulator));
  };
  const given = profilingCaseOf(cluster, scenario, mayCrash && !guessesLeader ? downUs : undefined);
  const options = { system: input, case: given, onProgress };
  const { end, events, virtualUs } = runCase({ ...options, tracer: { record }, onStart }, 'unjudged').details;
  // A partial profile would make the case of a seed depend on the machine.
  if (end === 'memory') throw new OutOfResources(`the profiling run ${describeFullMemory()}`);
  const simulator = defined(running, 'the simulator of the profiling run');
  const { broadcastUs = broadcastGapUs, electionUs, hasCrashed, usesDisks } = profiling;
  const measuredUs = profiling.failoverUs ?? (hasCrashed ? broadcastGapUs : 0);
  const longestTimerUs = Math.max(simulator.longestTimerUs, ...timersUs);
  const timerUs = hasCrashed ? 0 : Math.min(longestTimerUs, maxTimerUs);
  const atLeast = (us: number, minUs: number) => Math.max(us > downUs ? us - downUs : us, minUs, minFailoverUs);
  const failoverUs = atLeast(measuredUs, Math.max(timerUs, 3 * broadcastUs));
  return {
    protocol,
    scenario,
    broadcastUs,
    usesDisks,
    // Profiles are cached, and `boot` would keep the variables of the protocol's module alive.
    nodes: simulator.participants.map(({ spec }) => ({ ...spec, boot: undefined })),
    failoverUs,
    timeoutUs: electionUs === undefined ? failoverUs : atLeast(electionUs, 0),
    isSilent: timersUs[0] === 0,
    usesTimers: longestTimerUs > 0 || profiling.hasTimerFired,
    packetKinds: [...profiling.packetKinds],
    hasRecovered: (hasCrashed ? profiling.failoverUs : profiling.broadcastUs) !== undefined,
    eventGapUs: Math.ceil(virtualUs / Math.max(1, events)),
  };
}

/** Without `downUs`, no leader crashes. */
function profilingCaseOf(cluster: Case, { topology }: Scenario, downUs: number | undefined): Case {
  const { workload, limits, model } = cluster;
  const crash = (shard: number, us: number): FaultRule => ({
    verb: 'crash',
    target: { kind: 'leader', shard },
    restart: model.failures === 'crash-stop' ? 'never' : { min: us, max: us },
    timing: { kind: 'at', atUs: crashAtUs },
    atLeast: undefined,
  });
  const shards = Array.from({ length: topology.shards }, (_, nth) => nth + 1);
  return {
    ...cluster,
    // Every profiling run uses the same arbitrary seed.
    seed: 'calm',
    workload: {
      ...workload,
      reads: 0,
      membership: 0,
      broadcasts: topology.clients > 0 ? 8 : 0,
      fromUs: 0,
      everyUs: { min: broadcastGapUs, max: broadcastGapUs },
    },
    operations: [],
    faults: withIds([missedBroadcast, ...(downUs === undefined ? [] : shards.map((shard) => crash(shard, downUs)))]),
    limits: { ...limits, events: 20_000 + 100 * topology.clients },
  };
}

class ProfilingRun {
  broadcastUs: number | undefined;
  failoverUs: number | undefined;
  electionUs: number | undefined;
  hasCrashed = false;
  usesDisks = false;
  hasTimerFired = false;
  readonly packetKinds = new Set<string>();
  #failedUs = Number.POSITIVE_INFINITY;
  readonly #sendCounts = new Map<NodeId, number>();
  readonly #broadcasts = new Map<MessageId, Pick<TraceEntry, 'atUs' | 'node'>>();

  isolateBusiest({ participants, links, nowUs }: Simulator): void {
    const countOf = (id: NodeId) => this.#sendCounts.get(id) ?? 0;
    const candidates = participants.filter(({ spec }) => spec.isPeer || spec.role === 'replica').map(({ id }) => id);
    const busiest = candidates.sort((one, other) => countOf(other) - countOf(one)).slice(0, 1);
    const others = participants.map(({ id }) => id).filter((id) => !busiest.includes(id));
    links.clog(busiest, others);
    links.clog(others, busiest);
    this.#failedUs = nowUs;
  }

  record({ what, name, detail, atUs, node, other }: TraceEntry, isOfPeer: boolean): void {
    // A process that exits by itself is also traced as a `crash`.
    if (what === 'crash' && name !== 'exit') {
      this.hasCrashed = true;
      this.#failedUs = Math.min(this.#failedUs, atUs);
    }
    // No other node has taken over from the isolated one, so there is no failover to measure.
    if (what === 'heal' && !this.hasCrashed) this.#failedUs = Number.POSITIVE_INFINITY;
    if (what === 'send') this.#sendCounts.set(node, (this.#sendCounts.get(node) ?? 0) + 1);
    if (what === 'disk') this.usesDisks = true;
    if (what === 'timer') this.hasTimerFired = true;
    if (what === 'receive' && node !== other) this.packetKinds.add(detail.kind);
    if (what !== 'observe') return;
    if (name === 'becameLeader' && atUs > this.#failedUs) this.electionUs ??= atUs - this.#failedUs;
    if (name === 'broadcast') this.#broadcasts.set(detail[1], { atUs, node });
    const sent = name === 'delivered' ? this.#broadcasts.get(detail[2].id) : undefined;
    if (sent === undefined || (isOfPeer && sent.node === node)) return;
    this.broadcastUs = Math.min(this.broadcastUs ?? Number.POSITIVE_INFINITY, atUs - sent.atUs);
    if (sent.atUs > this.#failedUs) this.failoverUs ??= atUs - this.#failedUs;
  }
}
