/**
 * libuv's event loop on virtual time, under Node's own timers: timers, poll, check, close (docs.libuv.org, "Design
 * overview"). A turn is one iteration, and it is busy if it does not wait. It runs within one callback of the real
 * loop, so no real I/O callback can run in between.
 */
import { AsyncResource } from 'node:async_hooks';
import { defined } from '../../../base/assert.ts';
import type { MachineEvent } from '../../machine/guest.ts';
import { exceedsMemory } from '../../machine/memory-limit.ts';
import { memoryMbOf } from '../channel.ts';
import { delayHeldTurn } from './held-turns.ts';
import { binding, internal, processSpec, replace, simulator, simulatorOneWay, watchesTurns } from './system.ts';
import { block, inbox, monotonicUs, spendTime, startUs } from './time.ts';
import { sampleDueTimer } from './timer-places.ts';

type Task = () => void;

interface PendingTask {
  readonly dueUs: number;
  /** Orders tasks that are due at the same time. */
  readonly serial: number;
  readonly task: Task;
}

const timers = binding('timers');
const realTimers = { ...timers };
const { getTimerCallbacks, immediateInfoFields, timerListMap } = internal('internal/timers');
const runNextTicks: Task = Reflect.get(process, '_tickCallback');
const { processImmediate, processTimers } = getTimerCallbacks(runNextTicks);
const { triggerUncaughtException } = binding('errors');
const { memoryUsage } = process;

const turnsPerMemoryCheck = 64;

/** A busy turn costs 1 µs, and 1 µs more per this many in a row, until there are `maxBusyTurns`. */
const turnsPerSlowdown = 10_000;

/** A busy loop is legal and may still end, so these bounds cause a warning, and no finding. */
const maxBusyTurns = 100_000;
const maxClockReads = 500_000;

/** After `maxBusyTurns`, the loop sleeps once in this many turns, as if the scheduler had preempted it. */
const turnsPerSleep = 100;
const maxSleepUs = 10_000;

/** The virtual run time of the main script. It makes `setTimeout(0)` fire before `setImmediate`, as it usually does. */
const mainScriptUs = 1_000;

/** The range of delays for work in the thread pool. Most are near the minimum. */
const minWorkUs = 50;
const maxWorkUs = 5_000;

const listeners = new Map<string, (event: never) => void>();
const referenced = new Set<object>();
const PriorityQueue = internal('internal/priority_queue');
const pending: { insert(task: PendingTask): void; peek(): PendingTask | undefined; shift(): PendingTask } =
  new PriorityQueue((one: PendingTask, other: PendingTask) => one.dueUs - other.dueUs || one.serial - other.serial);
let lastTaskSerial = 0;
const closing: Task[] = [];
const wakeUps = new Set<Task>();
const reportedTimersMs = new Set<string>();
const maxReportedTimers = 100;
let timersDueUs = Infinity;
let turnCount = 0;
let busyTurnCount = 0;
/** The turns that have run immediates since the loop last waited, and the next count that the simulator learns of. */
const immediateTurns = { count: 0, nextReport: 2 };
/** Clock reads in the current turn. */
let clockReadCount = 0;
let realWorkCount = 0;
let realTurnCount = 0;

/** Handles all events of one type in the poll phase, each as a macrotask. */
export function subscribe<Type extends MachineEvent['type']>(
  type: Type,
  listener: (event: MachineEvent & { readonly type: Type }) => void,
): void {
  listeners.set(type, listener);
}

/** The process does not exit by itself while any handle is active and referenced. */
export function keepAlive(handle: object, isAlive: boolean): void {
  if (isAlive) referenced.add(handle);
  else referenced.delete(handle);
}

export const activeHandles = (): object[] => [...referenced];

/** Binds a callback to the current asynchronous context, for `AsyncLocalStorage` and hooks. Call the result once. */
export function withAsyncContext<Args extends unknown[]>(
  callback: (...args: Args) => void,
  type = 'TASK',
): (...args: Args) => void {
  const resource = new AsyncResource(type, { requireManualDestroy: true });
  return (...args) => {
    resource.runInAsyncScope(runCatching, undefined, () => callback(...args));
    resource.emitDestroy();
  };
}

/** Runs a macrotask in the next poll phase after the delay, in the current context. It keeps the process alive. */
export function queueTask(task: Task, delayUs = 0): void {
  pending.insert({ dueUs: monotonicUs() + delayUs, serial: ++lastTaskSerial, task: withAsyncContext(task) });
}

const nextTaskDueUs = (): number => pending.peek()?.dueUs ?? Infinity;

/** Like `queueTask`, after a random delay (derived from `name`): thread pool work completes in any order. */
export function queueWork(name: string, task: Task, extraUs = 0): void {
  const { draw, heldUs } = simulator.process.startWork(name);
  queueTask(task, extraUs + heldUs + minWorkUs + Math.floor(draw * draw * draw * draw * (maxWorkUs - minWorkUs)));
}

/**
 * Like `uv_async_send`: calls `callback` once in the next poll phase, and does not keep the process alive. The callback
 * runs the program's code with `runTask`.
 */
export function wakeUp(callback: Task): void {
  wakeUps.add(callback);
}

/** Like `queueTask`, in the close phase. */
export function queueClose(task: Task): void {
  closing.push(withAsyncContext(task));
}

/**
 * Stops virtual time after this turn and runs the real loop, until the returned function is called. For work that only
 * real threads can do. Its real callback must run no code of the program.
 */
export function beginRealWork(): Task {
  realWorkCount++;
  return () => {
    if (--realWorkCount === 0) realTimers.scheduleTimer.call(timers, 0);
  };
}

/** Runs this many turns of the real loop after the current virtual one. */
export function requestRealTurns(count: number): void {
  realTurnCount = count;
}

/** False if the task threw, and a handler of the program kept the process alive. */
export function runCatching(task: Task): boolean {
  try {
    task();
    return true;
  } catch (error) {
    triggerUncaughtException(error, false);
    return false;
  }
}

/** Runs a macrotask now, and then all ticks and microtasks. For code that runs several macrotasks in a row. */
export function runTask(task: Task): void {
  runCatching(task);
  drainTicks();
}

function drainTicks(): void {
  while (!runCatching(runNextTicks));
}

/** The virtual time since the start of the process. */
const loopTimeMs = (): number => Math.floor((monotonicUs() - startUs) / 1_000);

function scheduleTimer(delayMs: number): void {
  timersDueUs = startUs + (loopTimeMs() + Math.max(1, delayMs)) * 1_000;
}

function runTimers(): void {
  if (monotonicUs() < timersDueUs) return;
  sampleDueTimer();
  const nowMs = loopTimeMs();
  timersDueUs = Infinity;
  const runDue = () => {
    // The sign says whether a timer is referenced. 0 means that none is left, but Node still counts on the wake-up
    // for a timer that a callback has set and cleared.
    const expiryMs = Math.abs(processTimers(nowMs));
    if (expiryMs !== 0) scheduleTimer(expiryMs - loopTimeMs());
  };
  while (!runCatching(runDue));
  drainTicks();
}

/** `kRefCount` also counts native immediates, such as the finalizers of an addon. Only the real loop runs those. */
function hasImmediates(): boolean {
  const { immediateInfo } = timers;
  return immediateInfo[immediateInfoFields.kCount] > 0 && immediateInfo[immediateInfoFields.kRefCount] > 0;
}

function isAlive(): boolean {
  return referenced.size + closing.length + timers.timeoutInfo[0] > 0 || nextTaskDueUs() < Infinity || hasImmediates();
}

/** Warns of a loop that spins on the clock. Each read advances virtual time, so the watchdog sees no hang. */
export function countClockRead(): void {
  if (++clockReadCount !== maxClockReads) return;
  const [location = 'an unknown line'] = /(?<=[( ]|file:\/\/)\/.*:\d+/.exec(String(new Error().stack)) ?? [];
  simulatorOneWay.process.warn(
    `blocks its event loop: it reads the clock ${maxClockReads} times without waiting, at ${location}`,
  );
}

/** The simulator sizes some faults to race with the program's timers. `timerListMap` is keyed by duration. */
function reportTimerDurations(): void {
  if (reportedTimersMs.size >= maxReportedTimers) return;
  for (const durationMs in timerListMap) {
    if (!reportedTimersMs.has(durationMs)) simulatorOneWay.process.recordTimeoutDuration(Number(durationMs) * 1_000);
    reportedTimersMs.add(durationMs);
  }
}

/** An event, a timer or a task ends a sleep. */
function spendBusyTurn(dueUs: number): void {
  const nowUs = monotonicUs();
  if (busyTurnCount <= maxBusyTurns) spendTime(Math.ceil(busyTurnCount / turnsPerSlowdown));
  else if (busyTurnCount % turnsPerSleep > 0) spendTime(1);
  else block(Math.min(dueUs > nowUs ? dueUs : Infinity, nowUs + maxSleepUs));
}

function poll(): void {
  const dueUs = Math.min(timersDueUs, nextTaskDueUs());
  const isBusy = inbox.length + closing.length + wakeUps.size > 0 || hasImmediates() || dueUs <= monotonicUs();
  busyTurnCount = isBusy ? busyTurnCount + 1 : 0;
  clockReadCount = 0;
  if (busyTurnCount === maxBusyTurns) {
    simulatorOneWay.process.warn(
      `runs ${maxBusyTurns} turns of its event loop without waiting; look for a loop of setImmediate`,
    );
  }
  if (isBusy) spendBusyTurn(dueUs);
  else {
    immediateTurns.count = 0;
    reportTimerDurations();
    block(dueUs);
  }
  delayHeldTurn(isBusy);
  const due: Task[] = [];
  while (nextTaskDueUs() <= monotonicUs()) due.push(pending.shift().task);
  for (const task of due) runTask(task);
  for (const callback of [...wakeUps]) if (wakeUps.delete(callback)) callback();
  // A synchronous call within a listener may add events. They wait for the next turn.
  for (let left = inbox.length; left > 0; left--) {
    const event = defined(inbox.shift(), 'the next event');
    runTask(withAsyncContext(() => listeners.get(event.type)?.(event as never)));
  }
}

function runImmediates(): void {
  if (timers.immediateInfo[immediateInfoFields.kCount] === 0) return;
  if (watchesTurns) simulatorOneWay.process.recordImmediates();
  if (++immediateTurns.count === immediateTurns.nextReport) {
    simulatorOneWay.process.recordTurnsInRow(immediateTurns.count);
    immediateTurns.nextReport *= 2;
  }
  while (!runCatching(processImmediate) && timers.immediateInfo[immediateInfoFields.kHasOutstanding]);
  drainTicks();
}

/** `memory` limits the heap. Buffers lie outside the heap, and get the same limit. */
function checkBuffers(): void {
  const memoryMb = memoryMbOf(processSpec);
  if (memoryUsage().arrayBuffers > memoryMb * 2 ** 20) simulator.process.endAtLimit(exceedsMemory(memoryMb, 'buffers'));
}

function turn(): void {
  if (++turnCount % turnsPerMemoryCheck === 0) checkBuffers();
  poll();
  runImmediates();
  // libuv keeps closing handles on a stack.
  for (const task of closing.splice(0).reverse()) runTask(task);
  runTimers();
}

/** The stages of a process. Each runs as a macrotask. */
interface Lifecycle {
  start(): void;
  /** Nothing keeps the process alive. This may add new work. */
  beforeExit(): void;
  exit(): void;
}

/** Takes over the thread, as soon as the current real callback has returned. */
export function runEventLoop(lifecycle: Lifecycle): void {
  const ignore = () => undefined;
  const coroutine = run(lifecycle);
  // The result is the time of the next real callback: 1 means as soon as possible.
  realTimers.setupTimers(ignore, () => coroutine.next().value);
  realTimers.scheduleTimer.call(timers, 1);
  realTimers.toggleTimerRef.call(timers, true);
  replace(timers, { getLibuvNow: loopTimeMs, scheduleTimer, toggleTimerRef: ignore, toggleImmediateRef: ignore });
}

function* run(lifecycle: Lifecycle): Generator<number> {
  runTask(lifecycle.start);
  spendTime(mainScriptUs);
  if (isAlive()) runTimers();
  for (;;) {
    for (; realTurnCount > 0; realTurnCount--) yield 1;
    while (realWorkCount > 0) yield 1;
    if (isAlive()) turn();
    else {
      runTask(lifecycle.beforeExit);
      if (!isAlive() && realWorkCount === 0) runTask(lifecycle.exit);
    }
  }
}
