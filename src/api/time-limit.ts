/**
 * The time that vitest gives the test that calls tutti. vitest ends a test at its timeout, and the report of a failure
 * that was found by then is lost. So `explore()` and the matcher `toHold()` stop earlier. `tutti/vitest` provides the
 * limit.
 */
export interface TimeLimit {
  readonly timeoutMs: number;
  /** The fraction of the time that is used: 1 at the timeout. */
  usedFraction(): number;
}

/** The fraction of the timeout after which `explore()` stops. The remaining time is for shrinking a failure. */
export const exploreFractionOfTimeout = 0.8;

let provider: () => TimeLimit | undefined = () => undefined;

export function provideTimeLimit(findTimeLimit: () => TimeLimit | undefined): void {
  provider = findTimeLimit;
}

/** Undefined outside of tests, and without `tutti/vitest`. */
export function currentTimeLimit(): TimeLimit | undefined {
  return provider();
}
