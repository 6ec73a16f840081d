/**
 * Generates a scenario for one seed. First it draws the swarm configuration and a cluster. A profiling run
 * with one crash measures that cluster, and workload and faults are scaled to fit.
 */

import type { GeneratedScenario } from '../../../scenario/index.ts';
import type { RandomStream } from '../../../simulator/random/index.ts';
import { duration, type ScenarioFragment } from '../fragments.ts';
import { type ChaosInput, withDrawn } from '../input.ts';
import { withTimeoutFor } from './adversary-rules.ts';
import { drawSettings, drawTopology } from './cluster.ts';
import { drawClocks, drawDisk, drawLatencies, drawNetwork } from './environment.ts';
import { drawFaults } from './faults.ts';
import type { Profile } from './profile.ts';
import type { SeedClasses } from './seeds.ts';
import { drawSwarmConfig, type SwarmConfig } from './swarm.ts';
import { drawOperations, drawWorkload } from './workload.ts';
import { architectureOf, type Cluster, statedCluster, timeLimitsOf, tryCluster } from './world.ts';

/**
 * Generates the scenario data for one random run. @throws SetupError if the user's scenario does not fit the protocol.
 */
export function drawWorld(random: RandomStream, input: ChaosInput, classes: SeedClasses): GeneratedScenario {
  const swarm = drawSwarmConfig(random.fork('swarm'), input, classes, architectureOf(input));
  const { data, profile: measured } = drawCluster(random, input, swarm);
  const { workload, durationUs } = drawWorkload(random.fork('workload'), measured, swarm, data);
  const profile = withTimeoutFor(durationUs, measured);
  const network = drawNetwork(random.fork('network'), profile, swarm, (data.network ?? {}) as ScenarioFragment);
  const operations = drawOperations(random.fork('operations'), profile, swarm, durationUs);
  const timeLimits = timeLimitsOf(profile, durationUs);
  const healsOnlyQuorum =
    swarm.allows('retire') &&
    random.fork('quorum').chance(swarm.features.has('lost-nodes') ? 50 : 10) &&
    survivesLostReplicas(profile);
  const drawn = withDrawn(data, {
    network,
    disk: drawDisk(random.fork('disk'), profile, swarm),
    clocks: drawClocks(random.fork('clocks'), swarm),
    'event-order': 'random',
    workload,
    operations,
    adversary: swarm.features.has('adversary') ? { timeout: duration(profile.timeoutUs) } : {},
    ...timeLimits,
    // In `quorum` mode, some replicas stay down after the other faults have ended. Each counts as a `retire` fault.
    heal: { ...timeLimits.heal, ...(healsOnlyQuorum && { mode: 'quorum' }) },
    'at-least': healsOnlyQuorum ? { retire: 0 } : {},
  });
  return { data: drawn, faults: drawFaults(random.fork('faults'), { profile, swarm, durationUs }) };
}

function survivesLostReplicas({ scenario }: Profile): boolean {
  return scenario.model.lost === 'minority' && scenario.topology.replicas >= 3;
}

/**
 * The number of attempts to draw a topology and settings that the protocol accepts. If all fail, the same number of
 * further attempts keep the scenario's topology and draw only settings.
 */
const attempts = 6;

/**
 * Draws clusters until one is valid. The protocol may reject a topology or settings, and the scenario may name nodes
 * that a small cluster lacks.
 */
function drawCluster(random: RandomStream, input: ChaosInput, swarm: SwarmConfig): Cluster {
  const { system: protocol } = input;
  for (let attempt = 0; attempt < 2 * attempts; attempt++) {
    const data = withDrawn(input.data, {
      topology: attempt < attempts ? drawTopology(random.fork(`topology ${attempt}`), input, swarm) : {},
      settings: drawSettings(random.fork(`settings ${attempt}`), protocol, swarm),
    });
    const cluster = tryCluster(data, drawLatencies(random.fork('latencies')), input);
    if (cluster !== undefined) return cluster;
  }
  return statedCluster(input);
}
