/** Swarm testing for drawn worlds: each seed enables only a few features, such as restarts or packet loss. */

import { commandGroupsOf } from '../../../contract/groups.ts';
import type { CommandSpec, ObservationName } from '../../../contract/index.ts';
import type { SystemUnderTest } from '../../../simulator/index.ts';
import type { RandomStream } from '../../../simulator/random/index.ts';
import type { ChaosInput } from '../input.ts';
import { isAllowed } from '../model.ts';
import * as rules from './adversary-rules.ts';
import type { SeedClasses } from './seeds.ts';
import { hasOnlyPeers } from './world.ts';

interface FeatureSpec {
  /**
   * The probability, in percent, that a seed gets this feature as an extra, on top of the seed's predefined feature
   * set.
   */
  readonly extraPercent: number;
  /** The feature is enabled only if the seed allows at least one of these faults. */
  readonly faults?: readonly string[];
  /** The faults that the adversary gets. Features without any change the workload or the environment. */
  readonly rules?: readonly rules.Faults[];
  /** The feature is enabled only if the protocol reports this event to the checker. */
  readonly observes?: ObservationName;
}

/**
 * The features that swarm testing can enable for a seed. The first four have a low `extraPercent`, because two of them
 * together seldom leave a cluster enough time to accept a message.
 */
const specs = {
  restarts: { extraPercent: 15, faults: ['crash', 'power-loss'], rules: [rules.quickRestarts, rules.processCrashes] },
  cuts: { extraPercent: 8, faults: ['partition', 'clog', 'disconnect'], rules: [rules.linkGates, rules.disconnects] },
  stalls: { extraPercent: 8, faults: ['pause', 'disk-stall', 'stop-reading'], rules: [rules.stalls, rules.slowNodes] },
  /** The faults of small worlds, with stalls and longer outages. */
  failovers: {
    extraPercent: 6,
    faults: ['partition', 'crash', 'power-loss'],
    rules: [rules.linkGates, rules.kindGates, rules.quickRestarts, rules.processCrashes, rules.stalls],
  },
  clocks: { extraPercent: 4, faults: ['clock-step', 'clock-freeze'], rules: [rules.clockFaults] },
  'slow-links': { extraPercent: 8, faults: ['grey'], rules: [rules.slowLinks] },
  /** Packets are duplicated, reordered, or repeated much later. */
  'late-packets': { extraPercent: 10, faults: ['straggler', 'reorder'] },
  loss: { extraPercent: 8, faults: ['drop'] },
  'disk-errors': { extraPercent: 0, faults: ['failed-sync'], rules: [rules.fullDisks] },
  /** Corruption shows only when a file is read again, so nodes also restart. */
  rot: { extraPercent: 8, faults: ['rot'], rules: [rules.rot, rules.quickRestarts] },
  'lost-nodes': { extraPercent: 4, faults: ['wipe'], rules: [rules.wipes] },
  /** One or two operator commands, many times. */
  commands: { extraPercent: 15 },
  reads: { extraPercent: 12, observes: 'readReturned' },
  membership: { extraPercent: 12, observes: 'memberJoined' },
  /** Small values for the protocol's settings, and rooms that keep only their last few messages. */
  'small-limits': { extraPercent: 20 },
} as const satisfies Record<string, FeatureSpec>;

export type Feature = keyof typeof specs;

const featureSpecs: Readonly<Record<Feature, FeatureSpec>> = specs;

const extraPercent = Object.fromEntries(
  Object.entries(specs).map(([name, spec]) => [name, spec.extraPercent]),
) as Record<Feature, number>;

/**
 * The combinations of features that seeds take in turn. A combination is skipped if its first feature does not apply to
 * the protocol or to the seed's fault classes.
 */
const sets: readonly (readonly [Feature, ...Feature[]])[] = [
  ['failovers', 'small-limits'],
  ['disk-errors', 'restarts'],
  ['clocks', 'restarts'],
  ['restarts', 'late-packets', 'clocks'],
  ['rot', 'failovers', 'commands'],
  ['failovers', 'slow-links', 'small-limits'],
  ['cuts', 'membership', 'small-limits'],
  ['restarts', 'slow-links', 'clocks'],
  ['failovers', 'late-packets', 'small-limits'],
  ['disk-errors', 'restarts', 'small-limits'],
  ['commands'],
  ['commands', 'failovers'],
  ['rot', 'failovers'],
  ['restarts', 'late-packets', 'membership', 'small-limits'],
  ['lost-nodes', 'stalls'],
  ['commands', 'restarts'],
  ['stalls', 'small-limits'],
  ['loss', 'late-packets', 'restarts', 'small-limits'],
];

export interface SwarmConfig {
  /** The protocol has no gateways or replicas. Its peers have the role `client`. */
  readonly isPeerToPeer: boolean;
  readonly features: ReadonlySet<Feature>;
  /** The faults of the features. */
  readonly faults: readonly rules.Faults[];
  /** The operator commands that this seed sends often. */
  readonly commands: readonly CommandSpec[];
  /** Whether both the fault model and the seed's fault classes allow `fault`, a name from the fault catalogue. */
  allows(fault: string): boolean;
}

export function drawSwarmConfig(
  random: RandomStream,
  input: ChaosInput,
  { classes, seedsBefore }: SeedClasses,
): SwarmConfig {
  const { code: protocol, scenario } = input;
  const isPeerToPeer = hasOnlyPeers(input);
  const allows = (fault: string) => isAllowed(fault, scenario.model, classes);
  const isPossible = (feature: Feature) => {
    const { faults, observes } = featureSpecs[feature];
    // The protocol must claim to survive a damaged disk.
    if (feature === 'rot' && scenario.model.damaged === 0) return false;
    if (feature === 'lost-nodes' && isPeerToPeer && scenario.model.lost === 0) return false;
    if (feature === 'commands')
      return commandGroupsOf(protocol.commands).some((owner) => independentCommandsOf(protocol, owner).length > 0);
    return (faults?.some(allows) ?? true) && (observes === undefined || protocol.observes?.includes(observes) === true);
  };
  const possibleSets = sets.filter(([first]) => isPossible(first));
  const drawn = drawFeatures(random, possibleSets, seedsBefore);
  const features = new Set([...drawn].filter(isPossible));
  const commands = features.has('commands') ? drawCommands(random.fork('frequent commands'), protocol) : [];
  const faults = [...features].sort().flatMap((feature) => featureSpecs[feature].rules ?? []);
  return { isPeerToPeer, features, faults, commands, allows };
}

/**
 * A bug that needs three independent features is rarely hit, so related features form sets, and seeds take the sets in
 * turn. Each seed gets a few more features in addition to its set.
 */
function drawFeatures(
  random: RandomStream,
  possible: readonly (readonly Feature[])[],
  turn: number,
): ReadonlySet<Feature> {
  const features = Object.keys(extraPercent).sort() as Feature[];
  const extras = features.filter((feature) => random.fork(feature).chance(extraPercent[feature]));
  return new Set([...(possible[turn % possible.length] ?? []), ...extras]);
}

/** Draws one or two commands. Those with arguments are preferred, because they can conflict. */
function drawCommands(random: RandomStream, protocol: SystemUnderTest): readonly CommandSpec[] {
  const weighted = commandGroupsOf(protocol.commands).flatMap((owner) =>
    independentCommandsOf(protocol, owner).map((spec) => {
      const mayConflict = spec.arguments !== undefined && spec.followedBy === undefined;
      return [mayConflict ? 5 : 1, spec] as const;
    }),
  );
  return Array.from({ length: random.integer(1, 2) }, () => random.weighted(weighted));
}

/** The commands that may be given at any time, without those that only follow another command. */
export function independentCommandsOf({ commands }: SystemUnderTest, group: string): readonly CommandSpec[] {
  const specs = (commands?.[group] ?? []).filter((spec) => typeof spec !== 'string');
  return specs.filter(({ name }) => specs.every(({ followedBy }) => followedBy !== name));
}
