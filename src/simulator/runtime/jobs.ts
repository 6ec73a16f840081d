/**
 * The jobs of protocol code: callbacks of `process.nextTick`, and microtasks. They run after each handler, as part of
 * its event, in Node's order: all ticks, then all microtasks, and again until both queues are empty. So the queues are
 * empty between events, and one pair of them serves all nodes.
 */
import { Queue } from '../../base/queue.ts';
import { guard } from '../sandbox/guard.ts';
import { running } from './scope.ts';

export interface QueuedJob {
  run(): void;
}

/** A promise that had no handler when it was rejected. */
export interface Rejection {
  isHandled: boolean;
  readonly reason: unknown;
}

/** Ends an endless chain of promises at the same point on every machine, and before it fills the heap. */
export const maxJobsPerEvent = 3_000_000;

let ticks = new Queue<QueuedJob>();
let microtasks = new Queue<QueuedJob>();
let rejections: Rejection[] = [];

/** Without a scope, the caller is `state()` or code of a run that has ended. Its jobs never run. */
export function enqueueMicrotask(job: QueuedJob): void {
  if (running.scope === undefined) return;
  running.hasJobs = true;
  microtasks.push(job);
}

export function trackRejection(rejection: Rejection): void {
  if (running.scope === undefined) return;
  running.hasJobs = true;
  rejections.push(rejection);
}

export function queueMicrotask(callback: () => void): void {
  enqueueMicrotask(new Callback(callback, []));
}

export function nextTick(callback: (...values: unknown[]) => void, ...values: unknown[]): void {
  const job = new Callback(callback, values);
  if (running.scope === undefined) return;
  running.hasJobs = true;
  ticks.push(job);
}

class Callback implements QueuedJob {
  readonly #callback: (...values: unknown[]) => void;
  readonly #values: readonly unknown[];

  constructor(callback: (...values: unknown[]) => void, values: readonly unknown[]) {
    checkCallback(callback);
    this.#callback = callback;
    this.#values = values;
  }

  run(): void {
    Reflect.apply(this.#callback, undefined, this.#values);
  }
}

export function checkCallback(callback: unknown): void {
  if (typeof callback === 'function') return;
  const error = new TypeError(`The "callback" argument must be of type function. Received ${typeof callback}`);
  throw Object.assign(error, { code: 'ERR_INVALID_ARG_TYPE' });
}

/** Runs all jobs. @throws the exception of a callback, or the reason of a rejection that no job has handled. */
export function runJobs(): void {
  try {
    if (!drainQueues()) {
      const description = `runs more than ${maxJobsPerEvent} jobs in one event: a chain of promises or ticks does not end`;
      guard.contractViolations.push({ check: 'limit-exceeded', description });
      return;
    }
    const unhandled = rejections.find(({ isHandled }) => !isHandled);
    if (unhandled !== undefined) throw unhandled.reason;
  } finally {
    dropJobs();
  }
}

/** False if the limit has ended it. */
function drainQueues(): boolean {
  let count = 0;
  do {
    for (; ticks.length > 0 && count < maxJobsPerEvent; count++) ticks.shift()?.run();
    for (; microtasks.length > 0 && count < maxJobsPerEvent; count++) microtasks.shift()?.run();
  } while (ticks.length > 0 && count < maxJobsPerEvent);
  return ticks.length + microtasks.length === 0;
}

export function dropJobs(): void {
  running.hasJobs = false;
  if (ticks.length > 0) ticks = new Queue();
  if (microtasks.length > 0) microtasks = new Queue();
  if (rejections.length > 0) rejections = [];
}
