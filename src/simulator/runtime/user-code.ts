/**
 * Sandboxes protocol code that runs outside any handler: a module's top level, or the function that lists the
 * protocol's nodes.
 */
import type { ContractViolation } from '../../contract/index.ts';
import { revertUnfinishedWatch, watchBuiltins } from '../sandbox/builtins.ts';
import { guard, runGuarded } from '../sandbox/guard.ts';
import { retryOnSpuriousTimeout, runWithTimeLimit, shareWatchdog } from '../sandbox/time-limit.ts';
import { installGlobals } from './globals.ts';
import { dropJobs, runJobs } from './jobs.ts';
import { runInScope, running, StaticScope } from './scope.ts';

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
 * Runs protocol code under the guard, and aborts it after `limitMs` milliseconds of CPU time.
 */
export function runUserCode<Value>(callback: () => Value, limitMs: number): UserCodeResult<Value> {
  return retryOnSpuriousTimeout(() => runOnce(callback, limitMs));
}

/**
 * Runs code of tutti that calls protocol code several times, with one watchdog for all those calls. Each watchdog takes
 * 50 µs, and a run with disk readers would need several.
 */
export function underOneWatchdog<Value>(steps: (isOver: () => boolean) => Value, limitMs: number): Value {
  let value: Value | undefined;
  try {
    shareWatchdog((isOver) => {
      value = steps(isOver);
    }, limitMs);
    return value as Value;
  } catch (error) {
    cleanUp(revertUnfinishedWatch);
    throw error;
  }
}

/** Aborted code has skipped its `finally` blocks. */
function cleanUp(undoChanges: () => void): void {
  undoChanges();
  running.scope = undefined;
  dropJobs();
}

/** Runs the code and its jobs. It gets the same time and the same random numbers at each call. */
export function runOutsideProcesses<Value>(callback: () => Value): Value {
  return runInScope(new StaticScope(''), () => {
    const value = callback();
    if (running.hasJobs) runJobs();
    return value;
  });
}

function runOnce<Value>(callback: () => Value, limitMs: number): UserCodeResult<Value> {
  installGlobals();
  guard.contractViolations.length = 0;
  let ended: UserCodeResult<Value>['ended'] = 'timed-out';
  let value: Value | undefined;
  let thrown: unknown;
  const undoChanges = watchBuiltins();
  try {
    runWithTimeLimit(() => {
      try {
        value = runGuarded(() => runOutsideProcesses(callback));
        ended = 'returned';
      } catch (error) {
        thrown = error;
        ended = 'threw';
      }
    }, limitMs);
  } finally {
    // Changes to built-ins are undone but not reported, because packages install polyfills when they load.
    cleanUp(undoChanges);
  }
  return { ended, value, thrown, contractViolations: guard.contractViolations.splice(0) };
}
