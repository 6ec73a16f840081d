/** The system under test: the programs of a scenario, or a protocol. The type is internal; users write a `Protocol`. */
import type { AnyPacket, NodeId, NodeSpec, Protocol, Topology } from '../contract/index.ts';
import type { Machine, MachineHost } from './nodes/machine.ts';
import type { ProgramStatus } from './nodes/program-status.ts';

/** Every `Protocol` is a system under test. `programSystem` makes the other kind. */
export interface SystemUnderTest extends Omit<Protocol, 'layout'> {
  /** Lists the nodes. Each run calls this once, so the nodes may hold state of the run. */
  layout(topology: Topology): readonly SimNodeSpec[];
  /** The names of its coverage points are not known before the run. */
  readonly hasDynamicCoveragePoints?: boolean;
}

export type SimNodeSpec = ProtocolNodeSpec | ProgramNodeSpec;

interface ProtocolNodeSpec extends NodeSpec {
  readonly program?: undefined;
  readonly isOnlyForFinalRead?: undefined;
  readonly isReliable?: undefined;
}

export interface ProgramNodeSpec<Packet extends AnyPacket = AnyPacket> extends Omit<NodeSpec, 'boot' | 'role'> {
  readonly role: 'server' | 'client';
  readonly program: ProgramStatus;
  /** Boots only for the final read. Faults and workload skip it. */
  readonly isOnlyForFinalRead: boolean;
  /** Its disk has no random faults. */
  readonly isReliable?: boolean;
  /** The copies of each program that must be ready before this one starts. */
  readonly after: readonly (readonly NodeId[])[];
  powerOn(host: MachineHost<Packet>): Machine<Packet>;
}
