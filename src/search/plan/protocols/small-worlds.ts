/**
 * The small worlds: a few servers, one room, and an adversary that also sends the messages. With default settings,
 * the cluster of a world is profiled once, and serves many seeds. Sizes and settings that the user's scenario states are kept.
 */

import { itemAt } from '../../../base/lists.ts';
import { type Case, caseOf, classesOf, type Scenario } from '../../../scenario/index.ts';
import { numberedRooms } from '../../../scenario/topology.ts';
import { exactly, fraction } from '../../../scenario/values/units.ts';
import type { RandomStream } from '../../../simulator/random/index.ts';
import { type Drawn, rangeUs, roundedUs, withDrawn } from '../drawn.ts';
import { type ChaosInput, isEmptied } from '../input.ts';
import { isAllowed, minPeersOf } from '../model.ts';
import { adversaryRulesOf, kindGates, latePackets, linkGates, quickRestarts, rot, wipes } from './adversary-rules.ts';
import { drawSettings } from './cluster.ts';
import { metro, quantiles } from './environment.ts';
import type { ProtocolProfile } from './profile.ts';
import { drawAdversaryCommands } from './workload.ts';
import {
  hasOnlyPeers,
  keepsServerCounts,
  longestUnitUs,
  maxAttackUnits,
  type ProfiledCluster,
  statedCluster,
  timeLimitsOf,
  tryCluster,
} from './world.ts';

interface SmallWorld {
  /** The number of replicas or peers. */
  readonly size: number;
  /** If nodes never restart, a cluster of three survives only one crash in the whole run. */
  readonly crashStopSize?: number;
  readonly latencies: Drawn;
  /** Makes packets arrive a second time. */
  readonly stragglers?: (unitUs: number) => Drawn;
}

const fast = {};
const slowDisks = { disk: { latency: quantiles(1_000, 3_000, 6_000, 10_000) } };
const slow = { ...slowDisks, link: { latency: metro } };

function somePackets(unitUs: number): Drawn {
  return { link: { stragglePpm: 150_000 }, network: { stragglerUs: rangeUs(unitUs / 20, 8 * unitUs) } };
}

/** Independent duplicates would hardly ever repeat all packets of an old exchange, in their order. */
function wholeExchanges(unitUs: number): Drawn {
  return { link: { stragglePpm: fraction.max }, network: { stragglerUs: exactly(roundedUs(12 * unitUs)) } };
}

/** Seeds take these in turn. Most flaws show with three servers, whose runs cost half as much as those of five. */
const smallWorlds: readonly SmallWorld[] = [
  { size: 3, latencies: slowDisks },
  { size: 5, latencies: fast },
  { size: 3, latencies: slow },
  { size: 3, crashStopSize: 5, latencies: slowDisks, stragglers: somePackets },
  { size: 4, latencies: slow },
  { size: 3, crashStopSize: 5, latencies: fast, stragglers: wholeExchanges },
];

const maxMessageCount = 300;
const clientCount = 3;

/** The attack lasts this many units of time, which is enough for about ten changes of leader. */
const attackUnits = 36;
const minAttackUnits = 12;

/** Bounds the attack on a protocol whose heartbeats are far more frequent than its timeout. */
const maxEvents = 10_000;

/**
 * The case of the `nth` run in small worlds, counted from 0.
 *
 * @throws SetupError if the user's scenario does not fit the protocol.
 */
export function smallWorld(random: RandomStream, input: ChaosInput, nth: number): Case {
  const index = nth % smallWorlds.length;
  const { case: cluster, profile } = withSmallLimits(random.fork('settings'), clusterOf(index, input), input);
  const { model } = profile.scenario;
  const allows = (fault: string) => isAllowed(fault, model, classesOf(input.scenario));
  const drawnUnitUs = drawUnitUs(random.fork('unit'), profile);
  const { durationUs, workload, adversary } = drawMessages(random.fork('messages'), profile, drawnUnitUs, input);
  // A stated workload fixes the length of the attack, and a unit that is far above the timeout must fit into it.
  const fittingUs = Math.min(drawnUnitUs, Math.max(profile.timeoutUs, durationUs / minAttackUnits));
  const unitUs = Math.max(fittingUs, durationUs / maxAttackUnits);
  const losesNodes = random.chance(15) && model.lost !== 0;
  const faults = [
    linkGates,
    kindGates,
    quickRestarts,
    ...(random.chance(profile.isSilent ? 70 : 25) ? [latePackets] : []),
    ...(losesNodes ? [wipes] : []),
    ...(random.chance(10) ? [rot] : []),
  ];
  // A protocol without timers never retransmits, so only the network can show how it handles an old packet.
  const stragglers = !profile.usesTimers && random.chance(50) ? wholeExchanges : itemAt(smallWorlds, index).stragglers;
  // A command could make the lost node the only voter, which no model survives.
  const givesCommands = !losesNodes && !isEmptied(input, 'operations');
  const commands = givesCommands ? drawAdversaryCommands(random.fork('commands'), profile) : [];
  return withDrawn(input, cluster, {
    ...(allows('straggler') && stragglers?.(unitUs)),
    workload: { sizeBytes: exactly(16), rejectedPpm: fraction.max, ...workload },
    adversary: { timeoutUs: roundedUs(unitUs), commands, ...adversary },
    ...timeLimitsOf(profile, durationUs),
    faults: adversaryRulesOf(faults, { random: random.fork('faults'), profile, unitUs, durationUs, allows }),
  });
}

/** A cluster of three servers or peers, with fast links or slow ones. @throws SetupError like `smallWorld`. */
export function smallCluster(random: RandomStream, input: ChaosInput): ProfiledCluster {
  return clusterOf(random.oneOf([0, 0, 2]), input);
}

const knownClusters = new WeakMap<Scenario, Map<number, ProfiledCluster>>();

function clusterOf(index: number, input: ChaosInput): ProfiledCluster {
  const known = knownClusters.getOrInsertComputed(input.scenario, () => new Map<number, ProfiledCluster>());
  return known.getOrInsertComputed(index, () => {
    const { latencies, ...sizes } = itemAt(smallWorlds, index);
    const size = input.scenario.model.failures === 'crash-stop' ? (sizes.crashStopSize ?? sizes.size) : sizes.size;
    const trySize = (count: number) =>
      tryCluster(withDrawn(input, caseOf(input.scenario), { topology: topologyOf(count, input) }), latencies, input);
    return trySize(size) ?? trySize(size - 1) ?? statedCluster(input);
  });
}

/** A short run fills a window or takes a snapshot only if the limits are small. These also slow a protocol down. */
function withSmallLimits(random: RandomStream, cluster: ProfiledCluster, input: ChaosInput): ProfiledCluster {
  const settings = drawSettings(random, input.code, true);
  if (Object.keys(settings).length === 0 || random.chance(50)) return cluster;
  return tryCluster(withDrawn(input, cluster.case, { settings }), {}, input) ?? cluster;
}

function topologyOf(size: number, input: ChaosInput): Case['topology'] {
  const { model } = input.scenario;
  const rooms = numberedRooms(1);
  if (hasOnlyPeers(input)) return { clients: Math.max(size, minPeersOf(model)), rooms };
  const counts = keepsServerCounts(model) ? { shards: 1 } : { shards: 1, replicas: size, gateways: 1 };
  const isUsed = (key: string) => input.code.topologyOptions?.some((option) => option === key) ?? true;
  return {
    ...Object.fromEntries(Object.entries(counts).filter(([key]) => isUsed(key))),
    clients: clientCount,
    rooms,
  };
}

/**
 * Draws the adversary's unit of time. Virtual time costs nothing while a protocol is silent, so such a protocol also
 * gets faults that outlast a timer which only a fault starts. If it retransmits, long faults are costly after all.
 */
function drawUnitUs(random: RandomStream, { isSilent, usesTimers, timeoutUs }: ProtocolProfile): number {
  if (isSilent) return random.logUniform(1_000, usesTimers ? Math.min(longestUnitUs, 100 * timeoutUs) : longestUnitUs);
  return random.chance(85) ? timeoutUs : random.logUniform(timeoutUs / 3, 3 * timeoutUs);
}

/** The adversary sends the messages, unless the scenario states their number or their rate, or its rooms are empty. */
function drawMessages(random: RandomStream, profile: ProtocolProfile, unitUs: number, input: ChaosInput) {
  const { scenario, protocol, isSilent, timeoutUs, eventGapUs } = profile;
  const { workload: stated, limits, topology } = scenario;
  const { statedKeys } = input;
  const affordableUs = isSilent ? Number.POSITIVE_INFINITY : Math.max(3 * timeoutUs, maxEvents * eventGapUs);
  const allowedUs = statedKeys.has('limits.virtual') ? limits.virtualUs / 4 : Number.POSITIVE_INFINITY;
  const wantedUs = roundedUs(Math.min(attackUnits * unitUs, affordableUs, allowedUs));
  const count = random.oneOf([20, 20, 50]);
  const needsJoins = topology.clients > 0 && topology.rooms.every(({ members }) => members.length === 0);
  const hasRate = statedKeys.has('workload.every');
  const hasCount = statedKeys.has('workload.broadcasts');
  const isStated = hasRate || hasCount || stated.fromUs > 0;
  if (!isStated && !needsJoins && !isEmptied(input, 'faults'))
    return { durationUs: wantedUs, workload: { broadcasts: 0 }, adversary: { forUs: wantedUs, broadcasts: count } };

  const statedGapUs = Math.max(1, (stated.everyUs.min + stated.everyUs.max) / 2);
  // The attack ends with the workload, so a high rate needs more messages.
  const neededCount = hasRate ? Math.min(maxMessageCount, Math.floor(wantedUs / statedGapUs)) : 0;
  const broadcasts = hasCount ? stated.broadcasts : Math.max(count, neededCount);
  const gapUs = hasRate ? statedGapUs : wantedUs / Math.max(1, broadcasts);
  const joins = needsJoins && protocol.observes?.includes('memberJoined') && { membership: 10 };
  const workload = { broadcasts, everyUs: rangeUs(0, 2 * gapUs), ...joins };
  return { durationUs: stated.fromUs + Math.floor(broadcasts * gapUs), workload, adversary: {} };
}
