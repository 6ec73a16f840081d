/** What small and drawn worlds share: a profiled cluster, and deadlines that fit its timing. */
import { getOrCreate } from '../../../base/maps.ts';
import { arePeerToPeer } from '../../../contract/groups.ts';
import { duration, type ScenarioFragment } from '../fragments.ts';
import { type ChaosInput, hasNamedNodes, withDrawn } from '../input.ts';
import { machinesOf } from '../model.ts';
import { measureProfile, type Profile } from './profile.ts';

export interface Cluster {
  readonly data: ScenarioFragment;
  readonly profile: Profile;
}

/** Profiles the cluster of `data` with these latencies. Undefined if it does not fit the scenario or the protocol. */
export function tryCluster(
  data: ScenarioFragment,
  latencies: ScenarioFragment,
  input: ChaosInput,
): Cluster | undefined {
  const cluster = profiled(withDrawn(data, latencies), input);
  // If the cluster did not recover from the profiling run's crash, try again without the drawn latencies. The
  // protocol's timeouts may just be too short for slow links or disks, which is not a bug.
  return cluster?.profile.hasRecovered === false ? (profiled(data, input) ?? cluster) : cluster;
}

/** The cluster that the user has written. @throws SetupError if it does not fit the protocol. */
export function statedCluster(input: ChaosInput): Cluster {
  return profiled(input.data, input) ?? { data: input.data, profile: measureProfile(input) };
}

/** A scenario that fixes its topology and settings yields few different clusters, so their profiles are cached. */
const knownClusters = new WeakMap<ScenarioFragment, Map<string, Cluster>>();
const maxKnownClusters = 200;

function profiled(data: ScenarioFragment, input: ChaosInput): Cluster | undefined {
  const known = knownClusters.get(input.data) ?? new Map<string, Cluster>();
  knownClusters.set(input.data, known);
  const key = JSON.stringify(data);
  if (known.has(key)) return known.get(key);
  const scenario = input.parse(data);
  if (scenario === undefined || !hasNamedNodes({ ...input, scenario })) return undefined;
  const cluster = { data, profile: measureProfile({ ...input, scenario }) };
  if (known.size < maxKnownClusters) known.set(key, cluster);
  return cluster;
}

/** The kinds of nodes in a protocol's layout. */
export interface Architecture {
  /** All clients are peers, and there is no gateway or replica. */
  readonly isPeerToPeer: boolean;
  /** Some nodes with the role `server` may fail. */
  readonly hasFallibleServers: boolean;
}

/** Cached per scenario, because building the node list of a large cluster is expensive. */
const knownArchitectures = new WeakMap<ScenarioFragment, Architecture>();

export function architectureOf(input: ChaosInput): Architecture {
  return getOrCreate(knownArchitectures, input.data, () => {
    const nodes = machinesOf(input);
    const hasFallibleServers = nodes.some(({ role, isReliable }) => role === 'server' && !isReliable);
    return { isPeerToPeer: arePeerToPeer(nodes), hasFallibleServers };
  });
}

/**
 * Deadlines are this many failover times long, to allow for many failed elections in a row and for retries that have
 * backed off.
 */
const deadlineFailovers = 40;
const minDeadlineUs = 20_000_000;

/** The scenario's sections with time limits, for a workload that lasts `durationUs`. */
export function timeLimitsOf({ scenario, failoverUs }: Profile, durationUs: number) {
  const deadlineUs = Math.max(minDeadlineUs, deadlineFailovers * failoverUs);
  const within = duration(deadlineUs);
  const longestUs = 2 * durationUs + 10 * deadlineUs;
  return {
    deadlines: { response: within, delivery: within },
    heal: { within },
    limits: longestUs > scenario.limits.virtualUs ? { virtual: duration(longestUs) } : {},
  };
}
