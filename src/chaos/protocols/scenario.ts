/**
 * Generates a random scenario for a protocol. First it draws the swarm configuration and a cluster. A profiling run
 * with one crash measures that cluster, and workload and faults are scaled to fit.
 */
import { getOrCreate } from '../../base/maps.ts';
import { buildNodeLayout, SetupError, topologyOf } from '../../run/index.ts';
import { checkNodeNames, nodesByRegionOf } from '../../run/setup/layout.ts';
import { type ChaosInput, withDrawn } from '../input.ts';
import { machinesOf } from '../model.ts';
import { duration, type RandomStream, type ScenarioFragment } from '../random-stream.ts';
import type { SeedClasses } from './classes.ts';
import { drawSettings, drawTopology } from './cluster.ts';
import { drawClocks, drawDisk, drawLatencies, drawNetwork } from './environment.ts';
import { drawFaults } from './faults.ts';
import { measureProfile, type Profile } from './profile.ts';
import { drawSwarmConfig, type SwarmConfig } from './swarm.ts';
import { drawOperations, drawWorkload } from './workload.ts';

/**
 * Generates the scenario data for one random run. @throws SetupError if the user's scenario does not fit the protocol.
 */
export function drawProtocolRun(random: RandomStream, input: ChaosInput, classes: SeedClasses): ScenarioFragment {
  const swarm = drawSwarmConfig(random.fork('swarm'), input, classes, hasOnlyPeers(input));
  const { data, profile } = drawCluster(random, input, swarm);
  const { scenario, failoverUs } = profile;
  const { workload, durationUs } = drawWorkload(random.fork('workload'), profile, swarm, data);
  const network = drawNetwork(random.fork('network'), profile, swarm, (data.network ?? {}) as ScenarioFragment);
  const { operations, commands } = drawOperations(random.fork('operations'), profile, swarm, durationUs);
  const deadlineUs = Math.max(minDeadlineUs, deadlineFailovers * failoverUs);
  const within = duration(deadlineUs);
  const longestUs = 2 * durationUs + 10 * deadlineUs;
  const healsOnlyQuorum =
    swarm.allows('retire') &&
    random.fork('quorum').chance(swarm.features.has('lost-nodes') ? 50 : 10) &&
    survivesLostReplicas(profile);
  return withDrawn(data, {
    network,
    disk: drawDisk(random.fork('disk'), profile, swarm),
    clocks: drawClocks(random.fork('clocks'), swarm),
    'event-order': 'random',
    workload,
    operations,
    faults: drawFaults(random.fork('faults'), { profile, swarm, durationUs }, commands),
    deadlines: { response: within, delivery: within },
    // In `quorum` mode, some replicas stay down after the other faults have ended. Each counts as a `retire` fault.
    heal: { within, ...(healsOnlyQuorum && { mode: 'quorum' }) },
    limits: longestUs > scenario.limits.virtualUs ? { virtual: duration(longestUs) } : {},
    'at-least': healsOnlyQuorum ? { retire: 0 } : {},
  });
}

/** Caches `hasOnlyPeers` per scenario, because building the node list of a large cluster is expensive. */
const knownPeerSystems = new WeakMap<ScenarioFragment, boolean>();

function hasOnlyPeers(input: ChaosInput): boolean {
  return getOrCreate(knownPeerSystems, input.data, () => machinesOf(input).every(({ isPeer }) => isPeer));
}

function survivesLostReplicas({ scenario }: Profile): boolean {
  return scenario.model.lost === 'minority' && scenario.topology.replicas >= 3;
}

/**
 * Deadlines are this many failover times long, to allow for many failed elections in a row and for retries that have
 * backed off.
 */
const deadlineFailovers = 40;
const minDeadlineUs = 20_000_000;

/**
 * The number of attempts to draw a topology and settings that the protocol accepts. If all fail, the same number of
 * further attempts keep the scenario's topology and draw only settings.
 */
const attempts = 6;

interface Cluster {
  readonly data: ScenarioFragment;
  readonly profile: Profile;
}

/**
 * Draws clusters until one is valid. The protocol may reject a topology or settings, and the scenario may name nodes
 * that a small cluster lacks.
 */
function drawCluster(random: RandomStream, input: ChaosInput, swarm: SwarmConfig): Cluster {
  const { chaos: _, ...stated } = input.data;
  const { system: protocol } = input;
  for (let attempt = 0; attempt < 2 * attempts; attempt++) {
    const data = withDrawn(stated, {
      topology: attempt < attempts ? drawTopology(random.fork(`topology ${attempt}`), input, swarm) : {},
      settings: drawSettings(random.fork(`settings ${attempt}`), protocol, swarm),
    });
    const cluster = tryCluster(withDrawn(data, drawLatencies(random.fork('latencies'))), input);
    if (cluster === undefined) continue;
    // If the cluster did not recover from the profiling run's crash, try again without the drawn latencies. The
    // protocol's timeouts may just be too short for slow links or disks, which is not a bug.
    return cluster.profile.hasRecovered ? cluster : (tryCluster(data, input) ?? cluster);
  }
  return { data: stated, profile: measureProfile(input) };
}

/** A scenario that fixes its topology and settings yields few different clusters, so their profiles are cached. */
const knownClusters = new WeakMap<ScenarioFragment, Map<string, Cluster>>();
const maxKnownClusters = 200;

/** Profiles the cluster. Returns undefined if the cluster does not fit the scenario or the protocol. */
function tryCluster(data: ScenarioFragment, input: ChaosInput): Cluster | undefined {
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

/** Whether the protocol accepts the cluster, and creates every node that the scenario names. */
export function hasNamedNodes({ scenario, system }: ChaosInput): boolean {
  try {
    const layout = buildNodeLayout(system, topologyOf(scenario, system));
    checkNodeNames(scenario, layout);
    nodesByRegionOf(scenario, layout);
    return true;
  } catch (error) {
    // `path` names the scenario key that caused the error. If it is empty, the mistake is in the protocol.
    if (error instanceof SetupError && error.path.length > 0) return false;
    throw error;
  }
}
