/**
 * Measures the timing of a protocol in a short profiling run: a few broadcasts, and one crash of a server. The
 * generator of faults and workloads scales all times by the result, so it needs no knowledge of the protocol.
 */
import type { MessageId, Role } from '../../contract/index.ts';
import { execute, type RunOptions } from '../../run/execution.ts';
import type { FaultRule, Scenario } from '../../scenario/index.ts';
import type { SimNodeSpec, Simulator, SystemUnderTest, TraceEntry } from '../../simulator/index.ts';
import { scheduleOfSeed } from '../../simulator/random/index.ts';
import type { ScenarioFragment } from '../random-stream.ts';

/** Everything that the generator knows about a protocol in one cluster. */
export interface Profile {
  readonly protocol: SystemUnderTest;
  /** The cluster, without generated faults. */
  readonly scenario: Scenario;
  /** A fixed leader is never replaced. */
  readonly nodes: readonly Pick<SimNodeSpec, 'name' | 'role' | 'shard' | 'isFixedLeader' | 'isPeer'>[];
  /** From a broadcast to its first delivery. A peer's delivery to itself does not count. */
  readonly broadcastUs: number;
  /**
   * From the crash of a server, or from its restart if no other took over, to the first delivery of a later message.
   * If no server may crash, the protocol's longest timer. At least three times `broadcastUs`.
   */
  readonly failoverUs: number;
  /** False if no message was delivered, or none after the crash. Then `failoverUs` is a guess. */
  readonly hasRecovered: boolean;
  /** Mean time between two events. */
  readonly eventGapUs: number;
  readonly usesDisks: boolean;
  /** The sending and the receipt of each kind of packet. */
  readonly events: readonly ProfiledEvent[];
}

/** `recovery` has the packets that only startup and recovery use. */
export type Phase = 'traffic' | 'recovery';

interface ProfiledEvent {
  readonly phase: Phase;
  /** The value of `after:` in a fault rule of a scenario file, such as `{ sent: 'ack' }`. */
  readonly event: ScenarioFragment;
  /** The roles of the node at which the event happens, and of the other end. */
  readonly role: Role | undefined;
  readonly peer: Role | undefined;
}

const broadcastGapUs = 250_000;

/** Just before the fifth broadcast. */
const crashAtUs = 5 * broadcastGapUs - 1_000;

/** Faults of links last a millisecond or more, so shorter scales make no sense. */
const minFailoverUs = 20_000;

/** Longer timers clean up, and detect no failure. */
const maxTimerUs = 5_000_000;

/** @throws SetupError if the protocol rejects the cluster. */
export function measureProfile(options: Omit<RunOptions, 'schedule'>): Profile {
  const { system: protocol, scenario } = options;
  // A leader that restarts at once may just continue. The others have to notice that it is gone.
  const downUs = scenario.topology.replicas > 1 && protocol.observes?.includes('becameLeader') ? 10_000_000 : 2_000;
  const profiling = new ProfilingRun();
  let running: Simulator | undefined;
  const record = (entry: TraceEntry) => {
    profiling.record(entry, running?.nodes[entry.node]?.spec.isPeer === true);
    if (profiling.failoverUs !== undefined) running?.stop();
  };
  // The seed is fixed, and its name has no meaning.
  const { simulator } = execute(
    { ...options, scenario: profilingScenarioOf(scenario, downUs), schedule: scheduleOfSeed('calm'), keepGoing: true },
    { tracer: { record }, onStart: (execution) => (running = execution.simulator) },
  );
  const guessUs = profiling.hasCrashed ? broadcastGapUs : Math.min(simulator.longestTimerUs, maxTimerUs);
  const { broadcastUs = broadcastGapUs, failoverUs = guessUs, usesDisks } = profiling;
  return {
    protocol,
    scenario,
    broadcastUs,
    usesDisks,
    nodes: simulator.participants.map(({ spec }) => spec),
    failoverUs: Math.max(failoverUs > downUs ? failoverUs - downUs : failoverUs, 3 * broadcastUs, minFailoverUs),
    events: eventsOf(profiling, simulator),
    hasRecovered: (profiling.hasCrashed ? profiling.failoverUs : profiling.broadcastUs) !== undefined,
    eventGapUs: Math.ceil(simulator.nowUs / Math.max(1, simulator.events)),
  };
}

function eventsOf({ links, steadyKinds }: ProfilingRun, { nodes }: Simulator): readonly ProfiledEvent[] {
  return [...links].flatMap(([kind, ends]) => {
    const [from, to] = ends.map((id) => nodes[id]?.spec.role);
    const phase = steadyKinds.has(kind) ? 'traffic' : 'recovery';
    return [
      { phase, event: { sent: kind }, role: from, peer: to },
      { phase, event: { received: kind }, role: to, peer: from },
    ];
  });
}

function profilingScenarioOf(scenario: Scenario, downUs: number): Scenario {
  const { workload, limits, topology, model } = scenario;
  const crash = (shard: number): FaultRule => ({
    verb: 'crash',
    target: { kind: 'leader', shard },
    restart: model.failures === 'crash-stop' ? 'never' : { min: downUs, max: downUs },
    timing: { kind: 'at', atUs: crashAtUs },
    atLeast: undefined,
  });
  const shards = Array.from({ length: topology.shards }, (_, nth) => nth + 1);
  return {
    ...scenario,
    chaos: undefined,
    workload: {
      ...workload,
      reads: 0,
      membership: 0,
      broadcasts: topology.clients > 0 ? 8 : 0,
      everyUs: { min: broadcastGapUs, max: broadcastGapUs },
    },
    operations: [],
    faults: model.failures === 'none' ? [] : shards.map(crash),
    limits: { ...limits, events: 20_000 + 100 * topology.clients },
  };
}

class ProfilingRun {
  broadcastUs: number | undefined;
  failoverUs: number | undefined;
  usesDisks = false;
  /** By kind of packet, the first sender and receiver. */
  readonly links = new Map<string, readonly number[]>();
  /** The kinds of packets between the first delivery and the crash. */
  readonly steadyKinds = new Set<string>();
  #crashedUs = Number.POSITIVE_INFINITY;
  readonly #broadcasts = new Map<MessageId, Pick<TraceEntry, 'atUs' | 'node'>>();

  get hasCrashed(): boolean {
    return Number.isFinite(this.#crashedUs);
  }

  record({ what, name, detail, atUs, node, other }: TraceEntry, isOfPeer: boolean): void {
    // A process that exits by itself is also traced as a `crash`.
    if (what === 'crash' && name !== 'exit') this.#crashedUs = Math.min(this.#crashedUs, atUs);
    if (what === 'disk') this.usesDisks = true;
    if (what === 'receive') {
      const { kind } = detail;
      if (!this.links.has(kind)) this.links.set(kind, [other, node]);
      if (this.broadcastUs !== undefined && atUs < this.#crashedUs) this.steadyKinds.add(kind);
    }
    if (what !== 'observe') return;
    if (name === 'broadcast') this.#broadcasts.set(detail[1], { atUs, node });
    const sent = name === 'delivered' ? this.#broadcasts.get(detail[2].id) : undefined;
    if (sent === undefined || (isOfPeer && sent.node === node)) return;
    this.broadcastUs = Math.min(this.broadcastUs ?? Number.POSITIVE_INFINITY, atUs - sent.atUs);
    if (sent.atUs > this.#crashedUs) this.failoverUs ??= atUs - this.#crashedUs;
  }
}
