/** The fault classes of the operations and clocks of a scenario. */
import { type FaultClass, faultClasses } from './faults/index.ts';
import type { Scenario } from './types.ts';

/**
 * Returns the fault class of a scripted operation, or undefined if it is not a fault. An administrative command counts
 * as a deploy.
 */
export function classOfOperation({ kind }: { readonly kind: string }): FaultClass | undefined {
  if (kind === 'disconnect' || kind === 'connect') return 'disconnects';
  return kind === 'command' ? 'deploys' : undefined;
}

/** Removes duplicates, and sorts the fault classes from mildest to harshest. */
export function distinctClasses(classes: readonly (FaultClass | undefined)[]): readonly FaultClass[] {
  return faultClasses.filter((faultClass) => classes.includes(faultClass));
}

export function hasWrongClocks({ clocks }: Scenario): boolean {
  return clocks.skewUs > 0 || clocks.driftPpm > 0;
}
