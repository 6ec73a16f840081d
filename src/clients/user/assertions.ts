/** Assertions and coverage points for any program of a run, servers included. */
import { simulation } from './simulation.ts';

/**
 * Asserts an invariant. If the condition is falsy, tutti records a violation with this description. The function does
 * not throw, so the program continues.
 *
 * @example
 * always(next > cursor, 'the cursor only moves forward');
 */
export function always(condition: unknown, description: string): void {
  simulation()?.assert(condition, description);
}

/**
 * Marks rare code that some runs should reach. tutti counts the calls by name, and shows the counts in its reports.
 *
 * @example
 * if (missed.length > 0) sometimes('caught-up');
 */
export function sometimes(name: string): void {
  simulation()?.report({ type: 'sometimes', name });
}

/**
 * Marks code that must never run. A call records a violation with this description. The function does not throw.
 *
 * @example
 * if (session === undefined) unreachable('a message arrived without a session');
 */
export function unreachable(description: string): void {
  simulation()?.assert(false, description);
}
