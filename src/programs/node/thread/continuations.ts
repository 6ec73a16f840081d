/**
 * Follows promises, ticks, immediates and microtasks from their creation to their callback, without any effect that the
 * program can see. `async_hooks` cannot do that: it puts ids on each promise, which Node prints, and shifts all later ids.
 */
import { beforeEachWaitForEvent, binding, internal, type NodeInternal, replace } from './system.ts';

const { async_hook_fields: hookFields, execution_async_resources: resourceStack, constants } = binding('async_wrap');
const { async_id_symbol: asyncIdSymbol } = internal('internal/async_hooks').symbols;
const { enqueueMicrotask } = binding('task_queue');

type Listener = (continuation: object) => void;

/** The promise or microtask whose callback runs. Node itself knows only the running tick or immediate. */
let runningJob: object | undefined;
let lastCounted: object | undefined;
let callbackCount = 0;

/** The continuation, or other asynchronous resource, whose callback runs now. */
export function currentContinuation(): object | undefined {
  return runningJob ?? resourceStack[hookFields[constants.kStackLength] - 1];
}

/** The same within one callback, and higher in each later one. */
export function currentCallbackNumber(): number {
  const current = currentContinuation();
  if (current !== lastCounted) callbackCount++;
  lastCounted = current;
  return callbackCount;
}

/** Each run calls this, also without a listener, because a program could notice the first two replacements. */
export function watchContinuations(onCreate: Listener | undefined): void {
  watchMicrotasks(onCreate);
  const promiseHooks = internal('internal/promise_hooks');
  hideEarlierPromises(promiseHooks);
  if (onCreate === undefined) return;
  promiseHooks.createHook({ init: onCreate, before: enterJob, after: leaveJob });
  watchQueue(internal('internal/timers').immediateQueue, 'append', onCreate);
  watchQueue(internal('internal/fixed_queue').prototype, 'push', (item) => {
    // `events.on` uses this class of queue too.
    if (hasAsyncId(item)) onCreate(item);
  });
  // A socket or an interval is one resource with many callbacks.
  beforeEachWaitForEvent(() => callbackCount++);
}

function hasAsyncId(resource: NodeInternal): boolean {
  return resource?.[asyncIdSymbol] !== undefined;
}

/**
 * V8 makes a further promise for an `await` only while any hook is set. That would reveal the recording:
 *
 * 1. A function awaits. V8 makes the further promise only in the run that records.
 * 2. The program first uses `AsyncLocalStorage`, which enables `async_hooks`.
 * 3. The function continues. Node gives the further promise an id, and all later ids are one higher.
 *
 * So in each run, `async_hooks` ignores the promises from before step 2.
 */
function hideEarlierPromises(promiseHooks: NodeInternal): void {
  const { createHook } = promiseHooks;
  const filtered = (hook: Listener | undefined) => hook && ((promise: object) => hasAsyncId(promise) && hook(promise));
  const createFilteredHook = (hooks: NodeInternal) => {
    // A program may also call this function itself, as `v8.promiseHooks`.
    if (hooks?.before?.name !== 'promiseBeforeHook' || hooks.init === undefined) return createHook(hooks);
    const { init, before, after, settled } = hooks;
    return createHook({ init, before: filtered(before), after: filtered(after), settled: filtered(settled) });
  };
  replace(promiseHooks, { createHook: createFilteredHook });
}

function enterJob(job: object): void {
  runningJob = job;
}

function leaveJob(): void {
  runningJob = undefined;
}

function watchQueue(queue: NodeInternal, method: string, onCreate: Listener): void {
  const add = queue[method];
  queue[method] = function (this: unknown, item: NodeInternal) {
    onCreate(item);
    return add.call(this, item);
  };
}

/** A wrapper of the callback would show in its stack traces. So two further microtasks run just before and after it. */
function watchMicrotasks(onCreate: Listener | undefined): void {
  const taskQueues = internal('internal/process/task_queues');
  const real = taskQueues.queueMicrotask;
  function queueMicrotask(callback: unknown): void {
    const isWatched = onCreate !== undefined && typeof callback === 'function';
    if (isWatched) {
      const job = {};
      onCreate(job);
      enqueueMicrotask(() => enterJob(job));
    }
    real(callback);
    if (isWatched) enqueueMicrotask(leaveJob);
  }
  for (const owner of [taskQueues, globalThis]) replace(owner, { queueMicrotask });
}
