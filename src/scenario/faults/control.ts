/** The interface through which faults control the simulator. Unit tests replace it with a fake. */
import type { NodeId, Operation } from '../../contract/index.ts';
import type {
  ClockControl,
  DiskControl,
  DueFault,
  FaultCounters,
  Holds,
  LinkControl,
  NodeControl,
  SimNodeSpec,
  TabControl,
  TabFault,
} from '../../simulator/index.ts';
import type { Decisions } from '../../simulator/random/index.ts';

/** The properties of a node that faults need. */
export interface FaultTarget {
  readonly id: NodeId;
  readonly name: string;
  readonly spec: Pick<
    SimNodeSpec,
    | 'role'
    | 'isFixedLeader'
    | 'tier'
    | 'isReliable'
    | 'allowsStatedFaults'
    | 'shard'
    | 'isPeer'
    | 'rooms'
    | 'program'
    | 'stop'
  >;
  readonly state: 'up' | 'paused' | 'down';
  readonly incarnation: number;
  readonly retired: boolean;
  /** The process runs, but has reported with `failure()` that it needs a restart. */
  readonly hasStopped?: boolean;
  readonly isRecovering?: boolean;
  readonly tabFault?: TabFault | undefined;
  /**
   * The node whose process runs this virtual user, or else this node itself. Read `state`, `incarnation` and `retired`
   * from `runsOn`.
   */
  readonly runsOn: FaultTarget;
}

/** The parts of the simulator that faults may use. */
export interface SimulatorControl {
  readonly nowUs: number;
  /** The number of events that the simulator has processed so far. */
  readonly events: number;
  readonly decisions: Decisions;
  readonly runningHost: unknown;
  readonly crashPoints: { offer(fault: DueFault): void };
  readonly counters: FaultCounters;
  /** All nodes, indexed by node id. */
  readonly nodes: readonly (FaultTarget | undefined)[];
  /** The nodes that faults may hit. */
  readonly participants: readonly FaultTarget[];
  /** The nodes that a disconnect may hit. */
  readonly participantsAndUsers: readonly FaultTarget[];
  schedule(timeUs: number, callback: () => void): void;
  beginCapacities(): void;
  /** Whether more events are due in this microsecond. */
  readonly hasMoreEventsNow: boolean;
  readonly nodeControl: Omit<
    NodeControl,
    'heal' | 'afterDiskError' | 'freeze' | 'startsBy' | 'isUpgraded' | 'unmetDependenciesOf'
  >;
  readonly clocks: Pick<ClockControl, 'step' | 'freeze' | 'unfreeze'>;
  readonly links: Pick<LinkControl, 'cut' | 'clog' | 'grey' | 'end' | 'hasMetTraffic'>;
  readonly tabs: Pick<TabControl, 'begin' | 'end'>;
  readonly holds: Pick<Holds, 'arm'>;
  readonly disks: Omit<DiskControl, 'heal'>;
  /** Makes a node perform an operation, such as disconnecting. Returns false if the node is down or paused. */
  perform(node: NodeId, operation: Operation): boolean;
}

export function isRunning({ state }: FaultTarget): boolean {
  return state !== 'down';
}

export function idsOf(nodes: readonly FaultTarget[]): readonly NodeId[] {
  return nodes.map(({ id }) => id);
}
