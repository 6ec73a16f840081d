import type { Guarantees, Model, NodeId, PropertyContext } from '../contract/index.ts';

/** The facts of a simulated run that are known before it starts, and its clock. */
export interface RunFacts
  extends Pick<PropertyContext, 'nodes' | 'rooms' | 'retention' | 'observes' | 'deadlines' | 'nowUs'> {
  readonly guarantees: Guarantees;
  /** Default: fair-loss links and crash-recovery. */
  readonly model?: Pick<Model, 'links' | 'failures'>;
  /** By client, the further users that its process runs. They have its traffic, and the faults of its machine. */
  readonly otherUsers?: ReadonlyMap<NodeId, readonly NodeId[]>;
  /** The system need not answer a message with a larger body. */
  readonly maxGuaranteedBytes?: number | undefined;
  readonly hasConsecutivePositions: boolean;
  /** The number of the simulator's current event, from 1. */
  event(): number;
}
