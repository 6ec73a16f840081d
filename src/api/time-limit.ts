/**
 * The timeout of the vitest test that calls tutti. When vitest ends a test at its timeout, the report of any failure
 * found so far is lost. So `explore()` and `shrink()` stop earlier. `tutti/vitest` provides the limit.
 */
import type { Deadline } from '../search/load/deadline.ts';

export interface TestTimeLimit {
  readonly timeoutMs: number;
  readonly deadline: Deadline;
}

/** `explore()` leaves this fraction of the timeout for the report, and for the rest of the test. */
const reservedFraction = 0.2;

export function timeToExploreMs({ timeoutMs, deadline }: TestTimeLimit): number {
  return Math.max(0, deadline.leftMs - reservedFraction * timeoutMs);
}

let provider: () => TestTimeLimit | undefined = () => undefined;

export function provideTimeLimit(findTimeLimit: () => TestTimeLimit | undefined): void {
  provider = findTimeLimit;
}

/** Returns undefined outside a test, or if `tutti/vitest` is not imported. */
export function currentTimeLimit(): TestTimeLimit | undefined {
  return provider();
}
