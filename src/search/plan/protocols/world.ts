/** What small and drawn worlds share: a profiled cluster, and deadlines that fit its timing. */
import { arePeerToPeer } from '../../../contract/groups.ts';
import { type Case, caseOf, type Scenario } from '../../../scenario/index.ts';
import { type Drawn, roundedUs, withDrawn } from '../drawn.ts';
import { type ChaosInput, scenarioIfFitting } from '../input.ts';
import { machinesOf } from '../model.ts';
import { measureProtocolProfile, type ProtocolProfile } from './profile.ts';

export interface ProfiledCluster {
  readonly case: Case;
  readonly profile: ProtocolProfile;
}

/** Profiles the cluster of `sized` with these latencies. Undefined if it does not fit the scenario or the protocol. */
export function tryCluster(sized: Case, latencies: Drawn, input: ChaosInput): ProfiledCluster | undefined {
  const cluster = profiled(withDrawn(input, sized, latencies), input);
  // If the cluster did not recover from the profiling run's crash, try again without the drawn latencies. The
  // protocol's timeouts may just be too short for slow links or disks, which is not a bug.
  return cluster?.profile.hasRecovered === false ? (profiled(sized, input) ?? cluster) : cluster;
}

/** The cluster that the user has written. @throws SetupError if it does not fit the protocol. */
export function statedCluster(input: ChaosInput): ProfiledCluster {
  const stated = caseOf(input.scenario);
  return profiled(stated, input) ?? { case: stated, profile: measureProtocolProfile(input, stated) };
}

/** A scenario that fixes its topology and settings yields few different clusters, so their profiles are cached. */
const knownClusters = new WeakMap<Scenario, Map<string, ProfiledCluster>>();
const maxKnownClusters = 200;

function profiled(given: Case, input: ChaosInput): ProfiledCluster | undefined {
  const known = knownClusters.getOrInsertComputed(input.scenario, () => new Map<string, ProfiledCluster>());
  const key = JSON.stringify([given.topology, given.settings, given.network, given.disk]);
  if (known.has(key)) return known.get(key);
  if (scenarioIfFitting(input, given) === undefined) return undefined;
  const cluster = { case: given, profile: measureProtocolProfile(input, given) };
  if (known.size < maxKnownClusters) known.set(key, cluster);
  return cluster;
}

/** Cached per scenario, because building the node list of a large cluster is expensive. */
const knownArchitectures = new WeakMap<Scenario, boolean>();

/** Whether all clients are peers, without a gateway or a replica. */
export function hasOnlyPeers(input: ChaosInput): boolean {
  return knownArchitectures.getOrInsertComputed(input.scenario, () => arePeerToPeer(machinesOf(input)));
}

/** A number of faulty or lost nodes is a claim about the scenario's own cluster, and may be too high for a smaller one. */
export function keepsServerCounts({ faulty, lost }: Scenario['model']): boolean {
  return typeof faulty === 'number' || (typeof lost === 'number' && lost > 1);
}

/** The longest timer that a protocol is assumed to start only after a fault. */
export const longestUnitUs = 60_000_000;

/** The longest attack, in units of time. It bounds the number of faults if the scenario states a long workload. */
export const maxAttackUnits = 200;

/**
 * Deadlines are this many failover times long, to allow for many failed elections in a row and for retries that have
 * backed off.
 */
const deadlineFailovers = 40;

/**
 * The time limits for a workload that lasts `durationUs`. A backoff that doubles during a fault may take as long again
 * after it, and a fixed backoff may be as long as the longest unit of time.
 */
export function timeLimitsOf({ scenario, failoverUs }: ProtocolProfile, durationUs: number) {
  const deadlineUs = Math.max(longestUnitUs, 2 * durationUs, deadlineFailovers * failoverUs);
  const withinUs = roundedUs(deadlineUs);
  const longestUs = 2 * durationUs + 10 * deadlineUs;
  return {
    deadlines: { responseUs: withinUs, deliveryUs: withinUs },
    heal: { withinUs },
    limits: longestUs > scenario.limits.virtualUs ? { virtualUs: roundedUs(longestUs) } : {},
  };
}
