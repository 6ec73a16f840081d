// A schedule fixes everything that is random in a run. Shrinking edits it, and a failure file stores it.

import type { NodeId, Operation } from '../../contract/index.ts';
import type { Decision, FaultId } from './decision.ts';

/** Fixes a decision, or all that match a pattern. The value is an integer, or the name of the node to pick. */
export interface Override {
  readonly decision: Decision;
  readonly value: number | string;
}

/** An operation that the workload gives to a node at a time. */
export interface TimedOperation {
  readonly atUs: number;
  readonly node: NodeId;
  readonly operation: Operation;
}

/** As `TimedOperation`, with the node's name: ids depend on the number of nodes. */
export interface ScheduledOperation {
  readonly atUs: number;
  readonly node: string;
  readonly operation: Operation;
}

/** A virtual time, or a delay after a named event, such as `r2 receives append from r1 #7`. */
export type FaultTime = { readonly atUs: number } | { readonly after: string; readonly delayUs: number };

export interface ScheduledFault {
  readonly fault: FaultId;
  readonly when: FaultTime;
}

/** All random decisions of a run, as data. */
export interface Schedule {
  /** The source of all decisions without an override: a seed, or the default values. */
  readonly base: { readonly seed: string } | 'defaults';
  readonly overrides: readonly Override[];
  /** Replaces the operations of the workload. */
  readonly operations?: readonly ScheduledOperation[];
  /** Replaces the times at which the scenario's fault rules inject their faults. */
  readonly faults?: readonly ScheduledFault[];
  /** Ends the chaos phase at this time, and cancels later faults. The heal still waits for triggered faults to end. */
  readonly healAtUs?: number;
}

/**
 * The schedule that takes every decision from this seed.
 *
 * @example
 * simulate('tutti.yaml', { schedule: { ...scheduleOfSeed('7'), healAtUs: 500_000 } });
 */
export function scheduleOfSeed(seed: string): Schedule {
  return { base: { seed }, overrides: [] };
}

/** Undefined if the schedule has no seed, as in a shrunk failure. */
export function seedOf({ base }: Pick<Schedule, 'base'>): string | undefined {
  return base === 'defaults' ? undefined : base.seed;
}

/** The seed as reports and traces name it. */
export function describeSeed(schedule: Pick<Schedule, 'base'>): string {
  return seedOf(schedule) ?? 'defaults';
}
