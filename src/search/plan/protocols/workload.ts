/**
 * Draws client requests and operator commands. Each seed makes a few request and
 * command types frequent (swarm testing).
 */

import { commandGroupsOf, groupOf } from '../../../contract/groups.ts';
import type { CommandArgument, CommandSpec, ObservationName } from '../../../contract/index.ts';
import type { Case, PlannedOperation } from '../../../scenario/index.ts';
import { sortedEntries } from '../../../scenario/values/fields.ts';
import { fraction } from '../../../scenario/values/units.ts';
import type { RandomStream } from '../../../simulator/random/index.ts';
import { type DrawnSection, rangeUs } from '../drawn.ts';
import type { ChaosInput } from '../input.ts';
import type { ProtocolProfile } from './profile.ts';
import { independentCommandsOf, type SwarmConfig } from './swarm.ts';

/** Limits the workload to about this many simulator events, so a protocol with many heartbeats gets a shorter run. */
const maxProfiledEvents = 4_000;

/**
 * Draws the workload of a random run. It lasts 6 to 30 times `failoverUs`, unless the scenario sets the message rate.
 * Limits on events and virtual time may shorten it, and peers sometimes send all messages in one burst.
 */
export function drawWorkload(
  random: RandomStream,
  { protocol, scenario, failoverUs, broadcastUs, eventGapUs }: ProtocolProfile,
  { features, isPeerToPeer }: SwarmConfig,
  { statedKeys }: ChaosInput,
): { readonly workload: DrawnSection<'workload'>; readonly durationUs: number } {
  const reports = (name: ObservationName) => protocol.observes?.includes(name) === true;
  const wantedUs = Math.min(
    random.logUniform(6, 30) * failoverUs,
    Math.max(3 * failoverUs, maxProfiledEvents * eventGapUs),
    scenario.limits.virtualUs / 4,
  );
  // Peers get fewer broadcasts, because each broadcast may send a packet on every link.
  const drawnBroadcasts = isPeerToPeer ? random.logUniform(10, 50) : random.logUniform(30, 150);
  const broadcasts = statedKeys.has('workload.broadcasts') ? scenario.workload.broadcasts : drawnBroadcasts;
  const { min, max } = scenario.workload.everyUs;
  // Only concurrent broadcasts can arrive in different orders.
  const overlaps = isPeerToPeer && random.chance(35);
  const evenGapUs = wantedUs / Math.max(1, broadcasts);
  const drawnGapUs = overlaps ? Math.min(evenGapUs, random.logUniform(broadcastUs / 4, 2 * broadcastUs)) : evenGapUs;
  const gapUs = statedKeys.has('workload.every') ? (min + max) / 2 : drawnGapUs;
  const hasNoMembers = scenario.topology.rooms.every(({ members }) => members.length === 0);
  const canRead = reports('readReturned');
  const countOf = (feature: 'reads' | 'membership') =>
    features.has(feature) ? random.logUniform(30, 100) : random.chance(20) ? random.logUniform(2, 30) : 0;
  const reads = countOf('reads');
  const membership = Math.max(countOf('membership'), hasNoMembers ? 10 : 0);
  const others = {
    ...(reads > 0 && canRead && { reads }),
    ...(membership > 0 && reports('memberJoined') && { membership }),
  };
  const workload = {
    broadcasts,
    everyUs: rangeUs(0, 2 * gapUs),
    sizeBytes: { min: 16, max: random.logUniform(20, 500) },
    // The fraction of messages that the protocol may reject. It may do so under any overload.
    rejectedPpm: fraction.max,
    ...(scenario.topology.clients > 0 && others),
  };
  return { workload, durationUs: scenario.workload.fromUs + Math.floor(broadcasts * gapUs) };
}

type Command = Case['adversary']['commands'][number];

/**
 * Draws operator commands: many of those that the swarm configuration selects, and rarely others. Each gets a random
 * time, and a random node that supports it. A follow-up command (`followedBy`) is sent only after its predecessor.
 */
export function drawOperations(
  random: RandomStream,
  profile: ProtocolProfile,
  swarm: SwarmConfig,
  durationUs: number,
): readonly PlannedOperation[] {
  const { protocol, failoverUs } = profile;
  const timed: PlannedOperation[] = [];
  for (const group of commandGroupsOf(profile.protocol.commands)) {
    const nodes = profile.nodes.filter((node) => groupOf(node) === group);
    const specs = (protocol.commands?.[group] ?? []).filter((spec) => typeof spec !== 'string');
    for (const spec of nodes.length === 0 ? [] : independentCommandsOf(protocol, group)) {
      const next = specs.find(({ name }) => name === spec.followedBy);
      for (let left = drawCount(random.fork(`${group} ${spec.name}`), spec, swarm); left > 0; left--) {
        const own = random.fork(`${group} ${spec.name} ${left}`);
        const context = { random: own, node: own.oneOf(nodes), profile, hasRot: swarm.features.has('rot') };
        const atUs = own.integer(0, durationUs);
        // Leaves time before the limit for the command's follow-up operations.
        if (atUs + 5 * failoverUs > profile.scenario.limits.virtualUs) continue;
        timed.push(...commandAt(atUs, spec, context));
        if (next === undefined) continue;
        timed.push(...commandAt(atUs + 1_000 + own.logUniform(failoverUs / 30, 2 * failoverUs), next, context));
      }
    }
  }
  return timed
    .sort((one, other) => one.atUs - other.atUs)
    .map((action) => ({ ...action, atUs: 1_000 * Math.floor(action.atUs / 1_000) }));
}

/** The adversary gets commands for this many nodes of a group, and this many draws of a command with arguments. */
const maxCommandedNodes = 9;
const drawsPerCommand = 6;

/** Draws the commands that the adversary may give: those that need no further operation after them. */
export function drawAdversaryCommands(random: RandomStream, profile: ProtocolProfile): readonly Command[] {
  const commands: Command[] = [];
  for (const group of commandGroupsOf(profile.protocol.commands)) {
    const specs = independentCommandsOf(profile.protocol, group).filter(({ followedBy }) => followedBy === undefined);
    const draws = specs.flatMap((spec) => Array<CommandSpec>(spec.arguments ? drawsPerCommand : 1).fill(spec));
    for (const node of profile.nodes.filter((each) => groupOf(each) === group).slice(0, maxCommandedNodes)) {
      for (const [nth, spec] of draws.entries()) {
        const context = { random: random.fork(`${node.name} ${nth}`), node, profile, hasRot: false };
        const { command, newRooms } = drawCommand(spec, context);
        if (newRooms.length === 0) commands.push(command);
      }
    }
  }
  return commands;
}

/**
 * Draws how often a run sends this operator command. A command with `followedBy` is sent at most twice, because it
 * takes something out of service until its follow-up command.
 */
function drawCount(random: RandomStream, spec: CommandSpec, { commands }: SwarmConfig): number {
  const isFrequent = commands.includes(spec);
  if (!isFrequent && !random.chance(spec.followedBy === undefined ? 8 : 3)) return 0;
  if (spec.followedBy !== undefined) return random.integer(1, 2);
  return isFrequent ? random.logUniform(8, 60) : random.logUniform(1, 20);
}

interface CommandContext {
  readonly hasRot: boolean;
  readonly random: RandomStream;
  readonly node: ProtocolProfile['nodes'][number];
  readonly profile: ProtocolProfile;
}

/** Returns the command as an operation. If it creates a room, a client also joins that room and sends to it. */
function commandAt(atUs: number, spec: CommandSpec, context: CommandContext): readonly PlannedOperation[] {
  const { failoverUs } = context.profile;
  const { command, newRooms } = drawCommand(spec, context);
  const uses = newRooms.flatMap((room): readonly PlannedOperation[] => [
    { atUs: atUs + failoverUs, node: 'c1', operation: { kind: 'join', room } },
    { atUs: atUs + 2 * failoverUs, node: 'c1', operation: { kind: 'broadcast', room, text: '' } },
  ]);
  return [{ atUs, ...command }, ...uses];
}

/** `newRooms` are the rooms that the command creates, if there is a client to use them. */
function drawCommand(spec: CommandSpec, context: CommandContext): { command: Command; newRooms: readonly string[] } {
  const { random, node, profile } = context;
  const values: Record<string, string | number | boolean> = {};
  const newRooms: string[] = [];
  for (const [name, kind] of sortedEntries(spec.arguments)) {
    // Fork the random stream by the argument's name, so that the follow-up command gets the same value.
    values[name] = drawArgument(kind, { ...context, random: random.fork(name) });
    if (typeof kind === 'function' && profile.scenario.topology.clients > 0) newRooms.push(String(values[name]));
  }
  return { command: { node: node.name, operation: { kind: 'command', name: spec.name, arguments: values } }, newRooms };
}

function drawArgument(kind: CommandArgument, context: CommandContext): string | number | boolean {
  const { random, profile } = context;
  const { rooms, shards } = profile.scenario.topology;
  if (typeof kind === 'function') return kind(random.oneOf(rooms).name);
  switch (kind) {
    case 'room':
      return random.oneOf(rooms).name;
    case 'shard':
      return random.integer(1, shards);
    case 'replicas':
      return drawReplicas(context)
        .flatMap((isNamed, nth) => (isNamed ? nth + 1 : []))
        .join(' ');
    default:
      return random.oneOf(kind);
  }
}

/**
 * Draws the replicas that an operator command names, for example as the new voters. Returns one flag per replica of the
 * node's shard. Usually one replica or all are named, because a reconfiguration between very different sets is the hard
 * case.
 */
function drawReplicas(context: CommandContext): readonly boolean[] {
  const { random, node } = context;
  const replicas = replicasOf(context);
  const chosen = random.chance(50) && replicas.includes(node) ? node : random.oneOf(replicas);
  // With bit rot, name all replicas but one, which leaves an even number of voters. Half of them are then not a quorum,
  // and that is when a damaged copy matters most.
  if (context.hasRot && replicas.length > 1) return replicas.map((replica) => replica !== chosen);
  const percent = random.oneOf([0, 0, 40, 100, 100]);
  return replicas.map((replica) => random.chance(percent) || replica === chosen);
}

function replicasOf({ node, profile }: CommandContext): ProtocolProfile['nodes'] {
  if (node.isPeer) return profile.nodes.filter(({ isPeer }) => isPeer);
  return profile.nodes.filter(({ role, shard = 1 }) => role === 'replica' && shard === (node.shard ?? 1));
}
