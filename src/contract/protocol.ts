// The declaration of a protocol: its nodes, settings, commands, model and buggy variants.

import type { DiskReader } from './disk.ts';
import type { StatedGuarantees } from './guarantees.ts';
import type { Model } from './model.ts';
import type { ObservationName } from './observer.ts';
import type { AnyPacket, Codec, Host, Process } from './process.ts';
import type { PropertyFactory } from './property.ts';
import type { NodeId, Role, RoomId, RoomSpec } from './values.ts';

/** One node of a layout, which is the protocol's list of nodes. Its id is its position in the layout, from 1. */
export interface NodeSpec<Packet extends AnyPacket = AnyPacket> {
  /** Unique; clients are `c1`, `c2`, … in order. */
  readonly name: string;
  /** The plain role `server` is only for programs. A protocol's servers are gateways and replicas. */
  readonly role: Exclude<Role, 'server'>;
  /** For replicas: the shard, from 1. */
  readonly shard?: number;
  /** It always leads its shard. Nodes that cannot reach it are not expected to make progress. */
  readonly isFixedLeader?: boolean;
  /** For a client that other clients rely on, so that it counts for `model.faulty`. Default: true without servers. */
  readonly isPeer?: boolean;
  boot(host: Host<Packet>): Process<Packet>;
  /** Files that are durable before the first event. */
  initialFiles?(): ReadonlyMap<string, Uint8Array>;
}

/** A protocol: its nodes, and what it guarantees. The default export of a user's file. */
export interface Protocol<Packet extends AnyPacket = AnyPacket> {
  /** Lower-case letters, digits and hyphens. */
  readonly name: string;
  /** One line. */
  readonly summary?: string;
  /** Its assumptions. A scenario may override each key. Default: fair-loss links, and any node may crash and restart. */
  readonly model?: Partial<Model>;
  /** Its claims. A scenario may override each key. Default: atomic broadcast. */
  readonly guarantees?: StatedGuarantees;
  /** A pure function. Throws an `InvalidTopologyError` for a topology that the protocol cannot serve. */
  layout(topology: Topology): readonly NodeSpec<Packet>[];
  /** The parts of the topology that `layout` uses; default: all. */
  readonly topologyOptions?: readonly ('shards' | 'replicas' | 'gateways' | 'retention')[];
  /** It has no joins and leaves, so a scenario with one is an error. */
  readonly hasFixedMembers?: boolean;
  readonly settings?: Readonly<Record<string, Setting>>;
  readonly codec?: Codec<Packet>;
  /** Whether a client may send this packet. `tutti cluster serve` checks it on untrusted clients. Default: true. */
  admits?(packet: Packet, rights: ClientRights): boolean;
  /** Reads a node's log from its durable bytes; undefined for a node without a log. */
  diskReader?(node: NodeSpec<Packet>): DiskReader | undefined;
  /**
   * The events that it reports to the checker besides `broadcast`, `outcome` and `delivered`. Each allows more checks.
   */
  readonly observes?: readonly ObservationName[];
  /**
   * The positions of a room's messages. `consecutive` (default): 1, 2, 3 and so on. `sparse`: they ascend with gaps,
   * and 0 means no position. Only consecutive positions are checked in constant memory per client.
   */
  readonly positions?: 'consecutive' | 'sparse';
  /** Files of a replica that are copies of each other. Within `model.damaged`, one of them stays undamaged. */
  readonly redundantFiles?: readonly string[];
  /**
   * The commands that an operator may give to its nodes, by role. A scenario with another command is an error. Default:
   * any. `chaos: everything` issues only the commands that have a `CommandSpec`.
   */
  readonly commands?: Readonly<Partial<Record<NodeSpec['role'], readonly (string | CommandSpec)[]>>>;
  /** The names of its coverage points: rare code paths that it reports with `observe.sometimes`. */
  readonly sometimes?: readonly string[];
  /**
   * The kinds of packets that it keeps sending while idle. Default: any that a timer causes. The report counts the
   * declared kinds apart, except for packets that carry bytes, such as a message.
   */
  readonly heartbeats?: readonly string[];
  /**
   * Only timers cause its heartbeats, so they must end when the timers stop. This finds a request and a response that
   * cause each other for ever. Default: false, which allows a token that circulates.
   */
  readonly heartbeatsNeedTimers?: boolean;
  /** The protocol writes or sends packets for ever, on purpose. Turns off the check for quiescence. */
  readonly neverQuiescent?: boolean;
  /** Guarantees of its own, checked besides the common ones. */
  readonly properties?: readonly PropertyFactory[];
  /** Variants with known bugs, by name. */
  readonly mutants?: Readonly<Record<string, Mutant<Packet>>>;
}

/** The rights of a client that has logged in. */
export interface ClientRights {
  readonly id: NodeId;
  readonly mayUseRoom: (room: RoomId) => boolean;
  /** Whether the bytes of a message name this client as its sender, and are within the size limit. */
  readonly maySend: (bytes: Uint8Array) => boolean;
}

/** Thrown by `layout` for a topology that the protocol does not support. The message says which ones it does. */
export class InvalidTopologyError extends Error {
  override readonly name = 'InvalidTopologyError';
}

/** The sizes that a scenario asks for. */
export interface Topology {
  readonly shards: number;
  /** Per shard. */
  readonly replicas: number;
  /** Servers between clients and replicas. */
  readonly gateways: number;
  readonly clients: number;
  readonly rooms: readonly RoomSpec[];
  /** The minimum number of messages that a room retains; `Infinity` keeps all. */
  readonly retention: number;
  /** The protocol's own settings, with defaults for those that the scenario leaves out. */
  readonly settings: Readonly<Record<string, number>>;
}

/** A setting of a protocol: an integer within bounds. */
export interface Setting {
  readonly summary: string;
  readonly default: number;
  readonly min: number;
  readonly max: number;
  /** Shrinking scales the settings of a huge cluster down, except for durations. */
  readonly isDuration?: boolean;
  /** Narrower bounds for `chaos: everything`. The protocol must work with any mix of these values and defaults. */
  readonly chaos?: { readonly min: number; readonly max: number };
}

/** A command that an operator may give at any time. */
export interface CommandSpec {
  readonly name: string;
  readonly arguments?: Readonly<Record<string, CommandArgument>>;
  /** A command that the same node gets shortly after this one, and never alone. Both share same-named arguments. */
  readonly followedBy?: string;
}

/**
 * The values of an argument. `room`: a room of the topology. `shard`: a number from 1. `replicas`: some replicas of the
 * node's shard by their numbers, `1 3 4`. A list: one of its values. A function: the room that the command creates,
 * named after a room of the topology.
 */
export type CommandArgument =
  | (typeof commandArgumentKinds)[number]
  | readonly (string | number | boolean)[]
  | ((room: RoomId) => RoomId);

export const commandArgumentKinds = ['room', 'shard', 'replicas'] as const;

/**
 * The name of a command in either form.
 *
 * @example
 * commandName({ name: 'compact' }); // 'compact'
 */
export function commandName(command: string | CommandSpec): string {
  return typeof command === 'string' ? command : command.name;
}

/** A variant of a protocol with a known bug. It shows that the checks find such a bug. */
export interface Mutant<Packet extends AnyPacket> {
  readonly summary: string;
  /** Properties of which at least one must be violated. */
  readonly breaks: readonly string[];
  /** `protocol` is the correct one. */
  apply(protocol: Protocol<Packet>): Protocol<Packet>;
}
