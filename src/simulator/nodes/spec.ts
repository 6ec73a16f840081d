/** The description from which the simulator builds a node. */
import type { AnyPacket, Codec, NodeId, NodeSpec, OperationKind, RoomId } from '../../contract/index.ts';
import type { FileTreeNode } from '../disk/volume.ts';
import type { Machine, MachineHost } from './machine.ts';
import type { ProgramStatus } from './program-status.ts';

/** A node runs a process directly, or a kernel that runs the process. */
export type SimNodeSpec = ((NodeSpec & Partial<Record<keyof MachineParts, undefined>>) | ProgramNodeSpec) & {
  /** For a peer, the rooms of which it is a member at the start. */
  readonly rooms?: readonly RoomId[];
  /** Per second: the packets that a protocol's process receives or sends, or the network reads of a program. */
  readonly capacity?: number | undefined;
};

export type ProgramNodeSpec<Packet extends AnyPacket = AnyPacket> = Omit<NodeSpec, 'boot' | 'role'> &
  MachineParts<Packet> & { readonly role: 'server' | 'client'; readonly capacity?: number | undefined };

/** The next version of a protocol. That of a program is part of its machine. */
export interface NextVersion {
  /** The same nodes as those of the first version. */
  readonly layout: readonly SimNodeSpec[];
  readonly codec: Codec<AnyPacket> | undefined;
  /** Called once for a node, while it is down. */
  onUpgrade(node: NodeId): void;
}

export type StartCondition = 'started' | 'ready' | 'completed';

/** The kinds of a node's packets that have each meaning. For a node without these lists, each packet has all three. */
export interface PacketKinds {
  /** They carry application data. */
  readonly withPayload: readonly string[];
  /** They show that the node has opened or accepted a connection. */
  readonly opening: readonly string[];
  /** The process sends them itself. */
  readonly ofProcess: readonly string[];
}

export function isPacketOfKind(
  { packetKinds }: Pick<SimNodeSpec, 'packetKinds'>,
  meaning: keyof PacketKinds,
  kind: string,
): boolean {
  return packetKinds?.[meaning].includes(kind) ?? true;
}

interface MachineParts<Packet extends AnyPacket = AnyPacket> {
  readonly program: ProgramStatus;
  /** Set for a user in the process of another client. It never boots, and shares that node's state and faults. */
  readonly runsOn?: NodeId;
  /** The programs that must meet a condition before this one starts. */
  readonly after: readonly { readonly instances: readonly NodeId[]; readonly condition: StartCondition }[];
  /** The program's own choices for a deploy. */
  readonly stop?: {
    readonly signal: string | undefined;
    readonly signalAfterUpgrade?: string | undefined;
    readonly graceUs: number | undefined;
  };
  /** Whether the process listens for this kind of operation. Default: for all. */
  handles?(kind: OperationKind): boolean;
  /** Its kernel has its own send buffers, so a failure of the node loses no packet that is already in flight. */
  readonly hasSendBuffers?: boolean;
  /** A supervisor decides whether a process that has exited by itself starts again. The heal does not. */
  readonly isSupervised?: boolean;
  /** `isReliable` only keeps generated faults away, and the scenario may still state any fault. */
  readonly allowsStatedFaults?: boolean;
  readonly packetKinds?: PacketKinds;
  /** Whether its machine implements `exec`. */
  readonly runsCommands?: boolean;
  /** Works without power too. A relative path starts in the program's working directory. */
  findFile?(disk: MachineHost['device'], path: string): FileTreeNode | undefined;
  powerOn(host: MachineHost<Packet>): Machine<Packet>;
}
