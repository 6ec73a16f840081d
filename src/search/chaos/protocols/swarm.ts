/**
 * The swarm configuration of a seed: one role of nodes, and a few features that are all made frequent for that role. A
 * bug that needs three features is rarely hit if each is drawn independently, and other faults mask it (swarm testing:
 * Groce et al., ISSTA 2012).
 */
import { type CommandSpec, roles } from '../../../contract/index.ts';
import { classOfFault } from '../../../faults/index.ts';
import type { FaultClass } from '../../../scenario/index.ts';
import type { SystemUnderTest } from '../../../simulator/index.ts';
import type { RandomStream } from '../random-stream.ts';

export type TargetRole = (typeof roles)[number];

/** The weight of each feature if the role is replica, gateway or client. */
const weights = {
  restarts: [3, 12, 12],
  /** Partitions and disconnects. */
  cuts: [4, 3, 3],
  /** Paused processes, stalled disks, and clients that stop reading. */
  stalls: [2, 2, 3],
  clocks: [1, 1, 5],
  failovers: [6, 1, 1],
  /** Each new leader is cut off soon after its election. */
  'short-terms': [10, 0, 0],
  /** A fault hits the recovery from another one. */
  'second-fault': [6, 3, 3],
  'slow-links': [4, 3, 3],
  /** Packets are duplicated, reordered, or repeated much later. */
  'late-packets': [3, 9, 9],
  loss: [1, 3, 3],
  'disk-errors': [6, 0, 1],
  /** Bits flip on disks. */
  rot: [5, 0, 0],
  /** Nodes lose their disks, and never come back. */
  'lost-nodes': [2, 0, 1],
  /** Commands of operators, with faults that interrupt them. */
  commands: [8, 6, 1],
  /** Clients read the history of rooms. */
  reads: [2, 2, 2],
  /** Clients join and leave rooms. */
  membership: [1, 4, 4],
  /** Small values for the protocol's settings, and rooms that keep only their last few messages. */
  'small-limits': [4, 5, 5],
} as const;

export type Feature = keyof typeof weights;

/**
 * These features find nothing alone. Each adds one feature of its list, unless the swarm configuration already has one.
 */
const needs: Partial<Record<Feature, readonly Feature[]>> = {
  'disk-errors': ['restarts'],
  clocks: ['restarts', 'cuts'],
  rot: ['commands', 'failovers', 'second-fault'],
  'second-fault': ['restarts', 'failovers'],
  'slow-links': ['restarts', 'failovers', 'short-terms'],
  'late-packets': ['restarts', 'failovers', 'short-terms'],
};

/** A feature needs the class of one of its faults. */
const faultsOf: Partial<Record<Feature, readonly string[]>> = {
  restarts: ['crash', 'power-loss'],
  cuts: ['partition', 'disconnect'],
  stalls: ['pause', 'disk-stall', 'stop-reading'],
  clocks: ['clock-step'],
  failovers: ['crash', 'power-loss', 'partition'],
  'short-terms': ['partition'],
  'slow-links': ['grey'],
  'late-packets': ['straggler'],
  loss: ['drop'],
  'disk-errors': ['failed-sync'],
  rot: ['rot'],
  'lost-nodes': ['wipe'],
};

/** Each of these often makes a cluster unavailable. Two of them seldom leave it the time to accept a message. */
const disruptive: readonly Feature[] = ['restarts', 'cuts', 'stalls', 'failovers', 'short-terms'];

export interface SwarmConfig {
  readonly role: TargetRole;
  readonly features: ReadonlySet<Feature>;
  /** The commands that are given often. */
  readonly commands: readonly CommandSpec[];
  /** Whether the scenario allows the class of this fault, which has its name from the catalogue. */
  allows(fault: string): boolean;
}

export function drawSwarmConfig(
  random: RandomStream,
  protocol: SystemUnderTest,
  classes: readonly FaultClass[],
): SwarmConfig {
  const allows = (fault: string) => classes.some((name) => name === classOfFault(fault));
  const role = random.weighted<TargetRole>([
    [13, 'replica'],
    [protocol.topologyOptions?.includes('gateways') === false ? 0 : 3, 'gateway'],
    [4, 'client'],
  ]);
  const column = ['replica', 'gateway', 'client'].indexOf(role);
  const weighted = (features: readonly Feature[]) =>
    features
      .filter((feature) => faultsOf[feature]?.some(allows) ?? true)
      .map((feature) => [isPossible(feature, protocol) ? (weights[feature][column] ?? 0) : 0, feature] as const);
  const all = Object.keys(weights).sort() as Feature[];
  const features = new Set<Feature>();
  const addOneOf = (candidates: readonly Feature[]) => {
    const feature: Feature | undefined = random.weighted(weighted(candidates));
    if (feature !== undefined) features.add(feature);
  };
  for (let left = random.integer(2, 4); left > 0; left--) {
    const isDisrupted = disruptive.some((feature) => features.has(feature)) && random.chance(70);
    const excluded = isDisrupted ? disruptive : [];
    const candidates = all.filter((feature) => !features.has(feature) && !excluded.includes(feature));
    addOneOf(candidates);
  }
  for (const feature of [...features]) {
    const needed = needs[feature];
    if (needed?.every((other) => !features.has(other))) addOneOf(needed);
  }
  const commands = features.has('commands') ? drawCommands(random.fork('commands'), protocol, role) : [];
  return { role, features, commands, allows };
}

function isPossible(feature: Feature, protocol: SystemUnderTest): boolean {
  const { observes = [], faultBudget } = protocol;
  switch (feature) {
    case 'short-terms':
      return observes.includes('becameLeader');
    case 'rot':
      // The protocol must claim to survive a damaged disk.
      return (faultBudget?.badCopies ?? 0) > 0;
    case 'commands':
      return roles.some((role) => commandsOf(protocol, role).length > 0);
    case 'reads':
      return observes.includes('readReturned');
    case 'membership':
      return observes.includes('memberJoined');
    default:
      return true;
  }
}

/** One or two commands, mostly for the role. Commands with arguments are preferred, because they can conflict. */
function drawCommands(random: RandomStream, protocol: SystemUnderTest, role: TargetRole): readonly CommandSpec[] {
  const weighted = roles.flatMap((owner) =>
    commandsOf(protocol, owner).map((spec) => {
      const mayConflict = spec.arguments !== undefined && spec.followedBy === undefined;
      return [(owner === role ? 4 : 1) * (mayConflict ? 5 : 1), spec] as const;
    }),
  );
  return Array.from({ length: random.integer(1, 2) }, () => random.weighted(weighted));
}

/** The commands that may be given at any time, without those that only follow another command. */
export function commandsOf({ commands }: SystemUnderTest, role: TargetRole): readonly CommandSpec[] {
  const specs = (commands?.[role] ?? []).filter((spec) => typeof spec !== 'string');
  return specs.filter(({ name }) => specs.every(({ followedBy }) => followedBy !== name));
}
