import type { Guarantees, PropertyContext } from '../contract/index.ts';

/** The facts of a simulated run that are known before it starts, and its clock. */
export interface RunFacts
  extends Pick<PropertyContext, 'nodes' | 'rooms' | 'retention' | 'observes' | 'deadlines' | 'nowUs'> {
  readonly guarantees: Guarantees;
  readonly hasConsecutivePositions: boolean;
  /** The number of the simulator's current event, from 1. */
  event(): number;
}
