/**
 * Generates the case for one seed. First it draws the swarm configuration and a cluster. A profiling run
 * with one crash measures that cluster, and workload and faults are scaled to fit.
 */

import { type Case, caseOf } from '../../../scenario/index.ts';
import type { RandomStream } from '../../../simulator/random/index.ts';
import { roundedUs, withDrawn } from '../drawn.ts';
import type { ChaosInput } from '../input.ts';
import { adversaryRulesOf } from './adversary-rules.ts';
import { drawSettings, drawTopology } from './cluster.ts';
import { drawClocks, drawDisk, drawLatencies, drawNetwork } from './environment.ts';
import type { ProtocolProfile } from './profile.ts';
import type { SeedClasses } from './seeds.ts';
import { drawSwarmConfig, type SwarmConfig } from './swarm.ts';
import { drawOperations, drawWorkload } from './workload.ts';
import { maxAttackUnits, type ProfiledCluster, statedCluster, timeLimitsOf, tryCluster } from './world.ts';

/** @throws SetupError if the user's scenario does not fit the protocol. */
export function drawWorld(random: RandomStream, input: ChaosInput, classes: SeedClasses): Case {
  const swarm = drawSwarmConfig(random.fork('swarm'), input, classes);
  const cluster = drawCluster(random, input, swarm);
  const { workload, durationUs } = drawWorkload(random.fork('workload'), cluster.profile, swarm, input);
  const { profile } = cluster;
  const unitUs = Math.max(profile.timeoutUs, durationUs / maxAttackUnits);
  const { allows } = swarm;
  const timeLimits = timeLimitsOf(profile, durationUs);
  const healsOnlyQuorum =
    swarm.allows('retire') &&
    random.fork('quorum').chance(swarm.features.has('lost-nodes') ? 50 : 10) &&
    survivesLostReplicas(profile);
  return withDrawn(input, cluster.case, {
    ...drawNetwork(random.fork('network'), profile, swarm, input),
    disk: drawDisk(random.fork('disk'), profile, swarm),
    clocks: drawClocks(random.fork('clocks'), swarm),
    eventOrder: 'random',
    workload,
    adversary: { timeoutUs: roundedUs(unitUs) },
    ...timeLimits,
    // In `quorum` mode, some replicas stay down after the other faults have ended. Each counts as a `retire` fault.
    heal: { ...timeLimits.heal, ...(healsOnlyQuorum && { mode: 'quorum' }) },
    optional: healsOnlyQuorum ? ['retire'] : [],
    operations: drawOperations(random.fork('operations'), profile, swarm, durationUs),
    faults: adversaryRulesOf(swarm.faults, { random: random.fork('faults'), profile, unitUs, durationUs, allows }),
  });
}

function survivesLostReplicas({ scenario }: ProtocolProfile): boolean {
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
function drawCluster(random: RandomStream, input: ChaosInput, swarm: SwarmConfig): ProfiledCluster {
  for (let attempt = 0; attempt < 2 * attempts; attempt++) {
    const sized = withDrawn(input, caseOf(input.scenario), {
      topology: attempt < attempts ? drawTopology(random.fork(`topology ${attempt}`), input, swarm) : {},
      settings: drawSettings(random.fork(`settings ${attempt}`), input.code, swarm.features.has('small-limits')),
    });
    const cluster = tryCluster(sized, drawLatencies(random.fork('latencies')), input);
    if (cluster !== undefined) return cluster;
  }
  return statedCluster(input);
}
