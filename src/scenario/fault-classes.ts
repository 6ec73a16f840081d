/** The fault classes of the operations and clocks of a scenario. */
import { type FaultClass, faultClasses } from './faults/index.ts';
import type { Scenario } from './types.ts';

/**
 * Returns the fault class of a scripted operation, or undefined if it is not a fault. An administrative command counts
 * as a deploy.
 */
export function classOfOperation(operation: {
  readonly kind: string;
  readonly isVoluntary?: true;
}): FaultClass | undefined {
  const { kind, isVoluntary } = operation;
  if (kind === 'disconnect') return isVoluntary ? undefined : 'disconnects';
  return kind === 'command' ? 'deploys' : undefined;
}

/** Removes duplicates, and sorts the fault classes from mildest to harshest. */
export function distinctClasses(classes: readonly (FaultClass | undefined)[]): readonly FaultClass[] {
  return faultClasses.filter((faultClass) => classes.includes(faultClass));
}

/** Healthy clocks differ by this much, even with NTP. */
export const healthySkewUs = 5_000;

export function hasWrongClocks({ clocks }: Pick<Scenario, 'clocks'>): boolean {
  return clocks.skewUs > healthySkewUs || clocks.driftPpm > 0;
}
