/**
 * The run that this thread is executing, for a user who watches or interrupts a command. A command also makes runs that
 * it does not ask for itself, such as a profile or a repetition, and each of them may be the slow one. A signal aborts a
 * run, mostly without unwinding its stack, so no result or exception could bring its state to the command.
 */
import { Interrupted } from '../base/platform/platform.ts';
import type { TraceEntry } from '../simulator/index.ts';
import type { Progress, RunOptions } from './options.ts';

/** Reading it does not change the run. */
export interface RunInProgress {
  readonly options: RunOptions;
  /** The real paths of the user's files that programs have read so far. */
  readonly filesRead: ReadonlySet<string>;
  progress(): Progress;
  /** The unmasked trace so far. Empty if the run keeps none. */
  entries(): readonly TraceEntry[];
}

/** Called before the first event of each run, and between its batches of events. */
type Watcher = (run: RunInProgress) => void;

let current: RunInProgress | undefined;
let watcher: Watcher | undefined;

export function whileInProgress<Value>(run: RunInProgress, execute: () => Value): Value {
  current = run;
  let isAborted = false;
  try {
    return execute();
  } catch (error) {
    isAborted = error instanceof Interrupted;
    throw error;
  } finally {
    if (!isAborted) current = undefined;
  }
}

export function notifyWatcher(run: RunInProgress): void {
  watcher?.(run);
}

export function withWatcher<Value>(given: Watcher, action: () => Value): Value {
  watcher = given;
  try {
    return action();
  } finally {
    watcher = undefined;
  }
}

/** Returns the run that a signal has aborted, only once. Call it outside a run. */
export function takeAbortedRun(): RunInProgress | undefined {
  const aborted = current;
  current = undefined;
  return aborted;
}
