/**
 * Draws the size of a cluster and the settings of its protocol. Clusters are small: many
 * small runs find more than a few large ones.
 */
import type { CommandArgument, Setting, Tier } from '../../../contract/index.ts';
import type { Case } from '../../../scenario/index.ts';
import { numberedRooms } from '../../../scenario/topology.ts';
import { sortedEntries } from '../../../scenario/values/fields.ts';
import type { SystemUnderTest } from '../../../simulator/index.ts';
import type { RandomStream } from '../../../simulator/random/index.ts';
import type { ChaosInput } from '../input.ts';
import { minPeersOf } from '../model.ts';
import type { Feature, SwarmConfig } from './swarm.ts';
import { keepsServerCounts } from './world.ts';

/**
 * The swarm testing features that need several replicas, because they involve elections or a second copy of the data.
 */
const replicatedFeatures: readonly Feature[] = ['failovers', 'rot', 'lost-nodes'];

/** Draws a topology that suits the features enabled for this seed. It sets only the keys that the protocol uses. */
export function drawTopology(
  random: RandomStream,
  { code: { topologyOptions, tiers, observes = [] }, scenario: { model } }: ChaosInput,
  swarm: SwarmConfig,
): Case['topology'] {
  const { features, commands } = swarm;
  const uses = (part: NonNullable<typeof topologyOptions>[number]) => topologyOptions?.includes(part) ?? true;
  const isArgument = (kind: CommandArgument) =>
    commands.some((spec) => Object.values(spec.arguments ?? {}).includes(kind));
  const needsReplicas = isArgument('replicas') || replicatedFeatures.some((feature) => features.has(feature));
  // A single replica makes runs cheap, and no other copy hides an error of its disk.
  const singlePercent = features.has('disk-errors') ? 60 : needsReplicas ? 0 : 50;
  const canTruncate = uses('retention') && observes.includes('truncated');
  const drawsServers = !keepsServerCounts(model);
  // A protocol of peers has no `layout` in which it could refuse a count. A smaller tier may not survive a loss.
  const drawsTiers = drawsServers && !swarm.isPeerToPeer && !features.has('lost-nodes');
  return {
    ...(uses('shards') && { shards: isArgument('shard') || random.chance(5) ? 2 : 1 }),
    ...(uses('replicas') &&
      drawsServers && {
        replicas: random.chance(singlePercent) ? 1 : random.chance(isArgument('replicas') ? 60 : 90) ? 3 : 5,
      }),
    ...(uses('gateways') && drawsServers && { gateways: random.oneOf(needsReplicas ? [1, 1, 1, 2] : [1, 1, 2, 2, 3]) }),
    ...(tiers && drawsTiers && { tiers: drawTiers(random.fork('tiers'), tiers) }),
    clients: swarm.isPeerToPeer
      ? minPeersOf(model) + random.integer(0, 2)
      : random.logUniform(2, needsReplicas ? 4 : 6),
    rooms: numberedRooms(random.oneOf([1, 1, 1, 1, 2, 3])),
    ...(canTruncate &&
      random.chance(features.has('small-limits') ? 50 : 15) && { retention: random.logUniform(1, 30) }),
  };
}

/** A tier of one server keeps its size, because it is usually unique by design, like a master. */
function drawTiers(random: RandomStream, tiers: Readonly<Record<string, Tier>>): Record<string, number> {
  const drawCount = ({ count }: Tier) => (count > 1 && random.chance(40) ? random.integer(1, count + 1) : count);
  return Object.fromEntries(sortedEntries(tiers).map(([name, tier]) => [name, drawCount(tier)]));
}

/**
 * Draws random values for the protocol's settings. Each setting is changed with a probability of 20% to 60%, depending
 * on the seed, or 70% to 95% if the seed wants small limits.
 */
export function drawSettings(
  random: RandomStream,
  { settings = {} }: SystemUnderTest,
  hasSmallLimits: boolean,
): Case['settings'] {
  const changedPercent = random.oneOf(hasSmallLimits ? [70, 95] : [20, 40, 60]);
  const entries = Object.keys(settings)
    .sort()
    .flatMap((name) => {
      const setting = settings[name] as Setting;
      const own = random.fork(name);
      const value = own.chance(changedPercent) ? drawValue(own, setting) : setting.default;
      return value === setting.default ? [] : [[name, value]];
    });
  return Object.fromEntries(entries);
}

/**
 * Draws a value for a protocol setting. It is usually below the default, because a short run can fill a window, cache
 * or file only if it is small.
 */
function drawValue(random: RandomStream, setting: Setting): number {
  // A setting may state a narrower range for random runs (`chaos`).
  const { min, max } = setting.chaos ?? setting;
  const offset = Math.min(0, min - 1);
  const upTo = (top: number) => Math.max(min, Math.min(max, offset + random.logUniform(min - offset, top - offset)));
  if (setting.default <= min) return upTo(max);
  return random.weighted([
    [3, min],
    [5, upTo(setting.default)],
    [1, upTo(max)],
  ]);
}
