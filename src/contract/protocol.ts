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
  /** The node's unique name. Clients must be named `c1`, `c2`, … in order. */
  readonly name: string;
  /** The role says what the checker expects of the node. */
  readonly role: Role;
  /** One of the protocol's `tiers`. Faults, tests and reports group servers by tier. Default: the node's role. */
  readonly tier?: string;
  /** True for a server that never crashes, and whose disk never fails. It can still be slow or cut off. */
  readonly isReliable?: boolean;
  /** The number of a replica's shard, counted from 1. */
  readonly shard?: number;
  /** True if the node always leads its shard. Nodes that cannot reach it are not expected to make progress. */
  readonly isFixedLeader?: boolean;
  /**
   * True for a client that other clients rely on, which therefore counts for `model.faulty`. Default: true if the
   * layout has no servers.
   */
  readonly isPeer?: boolean;
  /** Starts the node's process. It may be `async`, as `Boot` describes. */
  boot(host: Host<Packet>): Process<Packet> | Promise<Process<Packet>>;
  /** Returns the files, by name, that are already durable on the node's disk when the run starts. */
  initialFiles?(): ReadonlyMap<string, Uint8Array>;
}

/** A protocol: its nodes, and what it guarantees. A user's protocol file has this as its default export. */
export interface Protocol<Packet extends AnyPacket = AnyPacket> {
  /** The name consists of lower-case letters, digits and hyphens. */
  readonly name: string;
  /** A description in one line. */
  readonly summary?: string;
  /**
   * The faults that the protocol claims to survive. A scenario may override each key. Default: fair-loss links, and any
   * node may crash and restart.
   */
  readonly model?: Partial<Model>;
  /** The guarantees that the protocol claims. A scenario may override each key. Default: atomic broadcast. */
  readonly guarantees?: StatedGuarantees;
  /**
   * Returns the nodes for a topology. It must be a pure function.
   *
   * @throws InvalidTopologyError if the protocol does not support the topology.
   */
  layout(topology: Topology): readonly NodeSpec<Packet>[];
  /** The keys of the topology that `layout` uses. Default: all. */
  readonly topologyOptions?: readonly ('shards' | 'replicas' | 'gateways' | 'retention')[];
  /**
   * The named groups of servers, such as `web` and `database`. Plain gateways and replicas need no entry, because
   * `topology.gateways` and `topology.replicas` count them.
   */
  readonly tiers?: Readonly<Record<string, Tier>>;
  /** True if the protocol supports no joins and leaves. A scenario that requests one is then an error. */
  readonly hasFixedMembers?: boolean;
  readonly settings?: Readonly<Record<string, Setting>>;
  readonly codec?: Codec<Packet>;
  /** Whether a client may send this packet. Without it, `tutti cluster serve` takes clients only on loopback. */
  admits?(packet: Packet, rights: ClientRights): boolean;
  /**
   * Creates a new parser that reads a node's log from its durable bytes. Returns undefined if the node has no log. Only
   * the logs of nodes with the role `replica` count for the durability of messages.
   */
  diskReader?(node: NodeSpec<Packet>): DiskReader | undefined;
  /**
   * The events that the protocol reports to the checker besides `broadcast`, `outcome` and `delivered`. Each declared
   * event enables more checks.
   */
  readonly observes?: readonly ObservationName[];
  /**
   * The positions of a room's messages. `consecutive` (default): 1, 2, 3 and so on. `sparse`: they ascend with gaps,
   * and 0 means no position. Only consecutive positions are checked in constant memory per client.
   */
  readonly positions?: 'consecutive' | 'sparse';
  /**
   * The names of a replica's files that are copies of each other. As long as the faults stay within `model.damaged`, at
   * least one of the copies stays undamaged.
   */
  readonly redundantFiles?: readonly string[];
  /**
   * The commands that an operator may give to the protocol's nodes, by tier, or by role for nodes without a tier. A
   * scenario with any other command is an error. By default, any command is allowed. `chaos: everything` issues only
   * the commands that have a `CommandSpec`.
   */
  readonly commands?: Readonly<Partial<Record<string, readonly (string | CommandSpec)[]>>>;
  /** The names of the protocol's coverage points: rare code paths that it reports with `observe.sometimes`. */
  readonly sometimes?: readonly string[];
  /**
   * The kinds of packets that the protocol keeps sending while it is idle. Default: any packet that a timer causes.
   * Reports count packets of the declared kinds separately, unless they carry bytes, such as a message.
   */
  readonly heartbeats?: readonly string[];
  /**
   * True if only timers cause heartbeats. tutti then checks that all traffic ends when it stops the timers, which finds
   * a request and a response that trigger each other forever. Default: false, which allows a circulating token.
   */
  readonly heartbeatsNeedTimers?: boolean;
  /** True if the protocol writes or sends packets forever, on purpose. This turns off the check for quiescence. */
  readonly neverQuiescent?: boolean;
  /** The protocol's own properties, which tutti checks in addition to the built-in properties. */
  readonly properties?: readonly PropertyFactory[];
  /** Variants with known bugs, by name. */
  readonly mutants?: Readonly<Record<string, Mutant<Packet>>>;
}

/** A named group of servers that run the same code. */
export interface Tier {
  /** The number of servers, unless the scenario sets another in `topology.tiers`. */
  readonly count: number;
}

/** The rights of a client that has logged in. */
export interface ClientRights {
  readonly id: NodeId;
  readonly mayUseRoom: (room: RoomId) => boolean;
  /** Whether the bytes of a message name this client as its sender, and are within the size limit. */
  readonly maySend: (bytes: Uint8Array) => boolean;
}

/** Thrown by `layout` for an unsupported topology. Its message should say which topologies are supported. */
export class InvalidTopologyError extends Error {
  override readonly name = 'InvalidTopologyError';
}

/** The sizes that a scenario asks for. */
export interface Topology {
  readonly shards: number;
  /** The number of replicas in each shard. */
  readonly replicas: number;
  /** The number of gateways, which are servers between the clients and the replicas. */
  readonly gateways: number;
  /** The number of servers in each of the protocol's `tiers`. */
  readonly tiers: Readonly<Record<string, number>>;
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
  /** True if the setting is a duration. When shrinking scales a huge cluster down, it leaves durations unchanged. */
  readonly isDuration?: boolean;
  /** Narrower bounds for `chaos: everything`. The protocol must work with any mix of these values and defaults. */
  readonly chaos?: { readonly min: number; readonly max: number };
}

/** A command that an operator may give at any time. */
export interface CommandSpec {
  readonly name: string;
  readonly arguments?: Readonly<Record<string, CommandArgument>>;
  /**
   * The name of a command that the same node gets shortly after this one, and never alone. Arguments with the same name
   * have the same value in both commands.
   */
  readonly followedBy?: string;
}

/**
 * The values from which tutti chooses an argument of a command.
 *
 * - `room`: a room of the topology.
 * - `shard`: the number of a shard, counted from 1.
 * - `replicas`: the numbers of some replicas of the node's shard, such as `1 3 4`. For a peer, those of some peers.
 * - A list: one of the values in the list.
 * - A function: it gets a room of the topology, and returns the name of a new room that the command creates.
 */
export type CommandArgument =
  (typeof commandArgumentKinds)[number] | readonly (string | number | boolean)[] | ((room: RoomId) => RoomId);

export const commandArgumentKinds = ['room', 'shard', 'replicas'] as const;

/**
 * Returns the name of a command, which is given as a name or as a `CommandSpec`.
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
  /** The names of properties. The variant must violate at least one of them. */
  readonly breaks: readonly string[];
  /** Gets the correct protocol, and returns the variant with the bug. */
  apply(protocol: Protocol<Packet>): Protocol<Packet>;
}
