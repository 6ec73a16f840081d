import type { Guarantees, Model, NodeId, PropertyContext } from '../contract/index.ts';

/** The facts of a simulated run that are known before it starts, and its clock. */
export interface CheckerFacts
  extends Pick<PropertyContext, 'nodes' | 'rooms' | 'retention' | 'observes' | 'deadlines' | 'nowUs'> {
  readonly guarantees: Guarantees;
  /** Default: fair-loss links and crash-recovery. */
  readonly model?: Pick<Model, 'links' | 'failures'>;
  /** Whether all servers and peers may restart at once, so that only disks survive, and the checker can read those. */
  readonly mayAllRestart?: boolean;
  /** Maps a client node to the additional virtual users in its process. They share its traffic and machine faults. */
  readonly otherUsers?: ReadonlyMap<NodeId, readonly NodeId[]>;
  readonly hasConsecutivePositions: boolean;
  /** Nobody joins or leaves, so the checks of those requests have nothing to miss. */
  readonly hasFixedMembers?: boolean | undefined;
  /** The number of the simulator's current event, from 1. */
  event(): number;
  /** Whether a node of a protocol has a capacity. */
  readonly hasCapacities?: boolean;
  /** Whether the clocks have a skew or a drift. That is a fault of the whole run. */
  readonly hasWrongClocks?: boolean;
  /** The servers that a server depends on by now, including itself. Default: all that it has reached. */
  readonly dependenciesOf?: ((server: NodeId) => ReadonlySet<NodeId>) | undefined;
}
