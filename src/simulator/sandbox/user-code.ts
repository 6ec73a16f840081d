/**
 * Sandboxes protocol code that runs outside any handler: a module's top level, or the function that lists the
 * protocol's nodes.
 */
import type { ContractViolation } from '../../contract/index.ts';
import { watchBuiltins } from './builtins.ts';
import { guard, installNondeterminismGuard, runGuarded } from './guard.ts';
import { retryOnSpuriousTimeout, runWithTimeLimit } from './time-limit.ts';

/** The result of protocol code that ran outside any handler. */
export interface UserCodeResult<Value> {
  /** `timed-out`: the time limit aborted the code. */
  readonly ended: 'returned' | 'threw' | 'timed-out';
  /** Defined when it returned. */
  readonly value: Value | undefined;
  /** Defined when it threw. */
  readonly thrown: unknown;
  /** Calls of banned functions, even if the code caught the error. */
  readonly contractViolations: readonly ContractViolation[];
}

/**
 * Runs protocol code under the guard, which bans clocks, randomness and I/O, and aborts it after `limitMs` milliseconds
 * of CPU time.
 */
export function runUserCode<Value>(callback: () => Value, limitMs: number): UserCodeResult<Value> {
  return retryOnSpuriousTimeout(() => runOnce(callback, limitMs));
}

function runOnce<Value>(callback: () => Value, limitMs: number): UserCodeResult<Value> {
  installNondeterminismGuard();
  guard.contractViolations.length = 0;
  let ended: UserCodeResult<Value>['ended'] = 'timed-out';
  let value: Value | undefined;
  let thrown: unknown;
  const undoChanges = watchBuiltins();
  try {
    runWithTimeLimit(() => {
      try {
        value = runGuarded(callback);
        ended = 'returned';
      } catch (error) {
        thrown = error;
        ended = 'threw';
      }
    }, limitMs);
  } finally {
    // Changes to built-ins are undone but not reported, because packages install polyfills when they load.
    undoChanges();
  }
  return { ended, value, thrown, contractViolations: guard.contractViolations.splice(0) };
}
