/**
 * The time that vitest gives the test that calls tutti. vitest ends a test at its timeout, and the report of a failure
 * that was found by then is lost. So `explore()` and `shrink()` stop earlier. `tutti/vitest` provides the limit.
 */
import type { Deadline } from '../harness/deadline.ts';

export interface TimeLimit {
  readonly timeoutMs: number;
  readonly deadline: Deadline;
}

/** `explore()` leaves this fraction of the timeout for the report, and for the rest of the test. */
const reservedFraction = 0.2;

export function timeToExploreMs({ timeoutMs, deadline }: TimeLimit): number {
  return Math.max(0, deadline.leftMs - reservedFraction * timeoutMs);
}

let provider: () => TimeLimit | undefined = () => undefined;

export function provideTimeLimit(findTimeLimit: () => TimeLimit | undefined): void {
  provider = findTimeLimit;
}

/** Undefined outside of tests, and without `tutti/vitest`. */
export function currentTimeLimit(): TimeLimit | undefined {
  return provider();
}
