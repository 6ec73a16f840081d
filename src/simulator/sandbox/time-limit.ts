/**
 * Aborts protocol code that does not return. The platform can abort a call after a wall-clock timeout, which is
 * the watchdog. So events are handled in batches, each in one such call. Aborted code skips its `catch` and
 * `finally`. If it got too little CPU time before the timeout, the whole run is retried. SIGINT can abort a whole run
 * in the same way.
 */

import { defined } from '../../base/assert.ts';
import { platform } from '../../base/platform/index.ts';
import { debugHooks } from './debug-hooks.ts';
import { guard, onRealPromise } from './guard.ts';

/** Ends `watchPromises` for the running batch. */
let stopWatchingPromises: (() => void) | undefined;

/** Saved before the guard replaces it. */
export const realNowMs = performance.now.bind(performance);
export const { cpuClock } = platform;

/** A batch starts no events after this time, so a handler that hits the timeout has had its full limit. */
const batchMs = 50;

/** The timeout as a multiple of the CPU time limit. Above 1, because no thread has a CPU to itself. */
const minTimeoutFactor = 1.25;
let timeoutFactor = minTimeoutFactor;

/** Each watchdog keeps some memory until its timeout, also after its batch. A longer handler gets its time in a retry. */
const longestFirstTimeoutMs = 60_000;

/**
 * A batch reads the clock only once per this many events, because a read takes half as long as an event.
 */
const clockInterval = 64;

/**
 * Set once several calls have timed out together. To find the slow one, the retry and all later runs share no watchdog,
 * and read the clock after each event.
 */
let isSeekingSlowCall = false;

/** The CPU time at the latest `noteHandlerStart`. */
let handlerStartMs = Number.NEGATIVE_INFINITY;

/** One step of a batch may call many handlers, such as the boots of all nodes. Each of them has its own limit. */
export function noteHandlerStart(): void {
  if (isSeekingSlowCall) handlerStartMs = cpuClock.read();
}

/** Whether `shareWatchdog` is running. */
let isShared = false;

/**
 * A batch timed out, but no handler is known to have exceeded its limit. Either the machine was busy and the batch got
 * too little CPU time, or several events shared the time.
 */
export class Starved extends Error {
  override readonly name = 'Starved';
  readonly needsMoreTime: boolean;

  constructor(needsMoreTime: boolean) {
    super();
    this.needsMoreTime = needsMoreTime;
  }
}

/** Whether `retryOnSpuriousTimeout` is running. */
let isRetrying = false;

/**
 * Runs code that calls `runWithTimeLimit`, and retries on `Starved`: with a longer timeout, or with a timeout per
 * event. If calls are nested, only the outermost retries.
 */
export function retryOnSpuriousTimeout<Value>(callback: () => Value): Value {
  if (isRetrying) return callback();
  isRetrying = true;
  try {
    // A busy machine stays busy for a while.
    timeoutFactor = Math.max(minTimeoutFactor, timeoutFactor / 2);
    for (;;) {
      try {
        return callback();
      } catch (error) {
        if (!(error instanceof Starved)) throw error;
        if (error.needsMoreTime) timeoutFactor *= 2;
        else isSeekingSlowCall = true;
      }
    }
  } finally {
    isRetrying = false;
  }
}

/** The limit of the last batch. */
let lastLimitMs = 0;

/** Milliseconds of CPU time that a handler may take. For handlers that enforce the limit on their own threads. */
export function handlerLimitMs(): number {
  return lastLimitMs;
}

/**
 * Runs a batch of handlers. Each may take `ms` milliseconds of CPU time, at least 1. The batch must return as soon as
 * `isOver()` is true. Its errors are rethrown, and the guard is off afterwards. Must not be nested. With
 * `enforcesOwnLimit` there is no timeout: the handlers wait for other threads, and limit those.
 *
 * @returns `timed-out` if a handler exceeded its limit and was aborted.
 * @throws Starved if a timeout cannot be attributed to one handler: call this within `retryOnSpuriousTimeout`.
 */
export function runWithTimeLimit(
  batch: (isOver: () => boolean) => void,
  ms: number,
  enforcesOwnLimit = false,
): 'done' | 'timed-out' {
  lastLimitMs = ms;
  const endMs = realNowMs() + batchMs;
  const allowedMs = ms + batchMs;
  const cpuStartMs = cpuClock.read();
  let events = 0;
  // A timeout would not stand still at a breakpoint.
  const hasTimeout = !enforcesOwnLimit && debugHooks === undefined;
  // One event on another thread, such as a boot, may take seconds.
  const interval = hasTimeout && !isSeekingSlowCall ? clockInterval : 1;
  const isOver = () => ++events % interval === 0 && realNowMs() >= endMs;
  if (isShared) {
    try {
      batch(isOver);
      return 'done';
    } finally {
      guard.isGuarding = false;
    }
  }
  debugHooks?.setTimeLimit(enforcesOwnLimit ? 0 : allowedMs);
  const timeoutMs = Math.min(allowedMs, longestFirstTimeoutMs) * timeoutFactor;
  const isDone = runBatch(() => batch(isOver), hasTimeout ? timeoutMs : undefined);
  debugHooks?.setTimeLimit(0);
  if (isDone) return 'done';
  const cpuEndMs = cpuClock.read();
  const needsMoreTime = cpuEndMs - cpuStartMs < allowedMs || cpuEndMs - handlerStartMs < ms;
  if (needsMoreTime || (events > 0 && interval > 1)) throw new Starved(needsMoreTime);
  return 'timed-out';
}

/**
 * Lets the calls of `runWithTimeLimit` within `steps` share one watchdog. A further step may begin until `isOver()` is
 * true. The steps may be aborted anywhere.
 *
 * @throws Starved after a timeout. The retry gives each call its own watchdog, and so blames the right one.
 */
export function shareWatchdog(steps: (isOver: () => boolean) => void, ms: number): void {
  const endMs = realNowMs() + batchMs;
  const isOver = () => realNowMs() >= endMs;
  const batch = () => {
    isShared = true;
    steps(isOver);
  };
  const mayShare = isRetrying && !isSeekingSlowCall && debugHooks === undefined;
  if (!mayShare) steps(isOver);
  else if (runWithTimeLimit(batch, ms) === 'timed-out') throw new Starved(false);
}

/** Returns whether the code finished within this wall-clock time. */
function runBatch(callback: () => void, realMs: number | undefined): boolean {
  let ended: 'threw' | 'done' | undefined;
  let thrown: unknown;
  const run = () => {
    try {
      callback();
      ended = 'done';
    } catch (error) {
      ended = 'threw';
      thrown = error;
    }
  };
  stopWatchingPromises = platform.watchPromises?.(onPromise);
  guard.isRecording = true;
  try {
    // The limit may pass after the batch has ended and before the call has. Then `ended` is set.
    if (platform.runWithTimeout === undefined) run();
    else platform.runWithTimeout(run, realMs);
  } finally {
    endBatch();
  }
  if (ended === 'threw') throw thrown;
  return ended === 'done';
}

/**
 * Runs code that SIGINT may abort. Returns undefined if it did; objects that the code was using must then be discarded.
 * SIGINT listeners are not called meanwhile. Only for the main thread; must not be nested.
 */
export function runInterruptible<Value>(callback: () => Value): { readonly value: Value } | undefined {
  let returned: { readonly value: Value } | undefined;
  const run = () => {
    returned = { value: callback() };
  };
  const runUntilSigint = defined(platform.runUntilSigint, 'a platform with signals');
  if (runUntilSigint(run)) return returned;
  // The code was ended without its `finally`.
  endBatch();
  isRetrying = false;
  return undefined;
}

function endBatch(): void {
  isShared = false;
  guard.isGuarding = false;
  guard.isRecording = false;
  stopWatchingPromises?.();
  stopWatchingPromises = undefined;
}

/**
 * No replaced function can detect a native `async` function. V8 calls this hook when it creates a promise, so the report
 * names the right handler. Watching a batch costs about ten microseconds.
 */
function onPromise(promise: unknown): void {
  if (guard.isGuarding) onRealPromise(promise as Promise<unknown>, onPromise);
}
