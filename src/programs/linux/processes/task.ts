/** A thread as the scheduler sees it: it runs to its next ptrace stop, has its system call handled, or waits. */
import { defined } from '../../../base/assert.ts';
import type { Handler, Result } from '../kernel/call.ts';
import type { Clock, KernelTimer } from '../kernel/clock.ts';
import { CallFailure, errno } from '../kernel/errno.ts';
import type { Thread } from '../kernel/kernel.ts';
import { unsupportedCall } from '../kernel/unsupported.ts';
import type { Blocking, Wait, Wakeup } from '../kernel/wait.ts';
import { processor } from '../processor/index.ts';
import { stops } from '../tracer/ptrace.ts';
import { TracedCall } from '../tracer/traced-call.ts';
import { BusyWaits } from './busy-waits.ts';
import type { Hooks } from './hooks.ts';
import type { Pauses } from './pauses.ts';
import type { Preemptions } from './preemptions.ts';
import type { ThreadRequests } from './requests.ts';
import type { Spins, Waiting } from './spins.ts';

/** Each system call takes this long, as the fastest real ones do. */
const callNs = 100;

/** All tasks of a machine share these. */
export interface TaskContext {
  /** By the number of the system call. */
  readonly handlers: readonly (Handler | undefined)[];
  readonly hooks: Hooks;
  readonly clock: Clock;
  readonly preemptions: Preemptions;
  readonly requests: ThreadRequests;
  readonly spins: Spins;
  readonly pauses: Pauses;
  /** Records the duration of a timeout. Some generated faults last about as long, to race with the timeout. */
  recordTimeoutDuration(durationUs: number): void;
  /** In the order in which the tasks became runnable. */
  readonly runnable: Set<Task>;
}

export class Task {
  readonly thread: Thread;
  /** Whether the last `advance` ended with a wait, even one that is over at once, as in sched_yield(2). */
  hasWaited = false;
  readonly #context: TaskContext;
  readonly #busyWaits: BusyWaits;
  /** The call whose handler has yielded. */
  #blocked: { readonly call: TracedCall; readonly coroutine: Blocking<Result> } | undefined;
  /** How the current call has waited so far. */
  #waiting: Waiting = 'none';
  #lastCall: string | undefined;
  #wait: Wait | undefined;
  #timer: KernelTimer | undefined;
  #wakeup: Wakeup = 'woken';
  #isRestartable = false;
  #runsSinceWait = 0;
  /** Whether the process was stopped during the current call. The stop may come between two waits of the call. */
  #wasStopped = false;
  readonly #onWake = () => this.#wake('woken');
  readonly #onTimeout = () => this.#wake('timeout');
  readonly #onSignal = () => this.#wake('signal');
  readonly #onStop = () => {
    this.#wasStopped = true;
    if (this.#wait?.isInterruptedByStop) this.#wake('stop');
  };

  constructor(thread: Thread, context: TaskContext) {
    this.thread = thread;
    this.#context = context;
    this.#busyWaits = new BusyWaits(thread.tracee, context.clock);
    context.runnable.add(this);
    thread.process.stops.add(this.#onStop);
  }

  /** Such as `waits in futex`. A thread that tutti has parked in a loop counts as running. */
  get activity(): string {
    if (this.#blocked !== undefined) return `waits in ${this.#blocked.call.name}`;
    return this.#lastCall === undefined ? 'is running' : `is running (last system call: ${this.#lastCall})`;
  }

  advance(): void {
    this.hasWaited = false;
    if (this.#blocked !== undefined) this.#continueCall();
    else this.#runToStop();
  }

  /** Handles the call at which the thread is stopped. */
  handle(handler?: Handler): void {
    const call = new TracedCall(this.thread);
    this.#wasStopped = false;
    this.#waiting = 'none';
    this.#lastCall = call.name;
    this.#context.clock.spend(callNs);
    this.#busyWaits.onSystemCall(call.name);
    let outcome: ReturnType<Handler>;
    try {
      outcome = (handler ?? this.#context.handlers[this.thread.tracee.callNumber] ?? unsupportedCall)(call);
    } catch (error) {
      outcome = resultOf(error);
    }
    if (typeof outcome === 'number') {
      this.#finishCall(call, outcome);
    } else {
      this.#blocked = { call, coroutine: outcome };
      this.#continueCall();
    }
  }

  end(): void {
    this.#stopWaiting();
    this.thread.process.stops.remove(this.#onStop);
    this.#context.runnable.delete(this);
    this.#blocked?.coroutine.return(0);
  }

  #runToStop(): void {
    const { thread } = this;
    const { hooks, preemptions, requests, pauses, runnable } = this.#context;
    hooks.onReturnToUserMode(thread, this.#isRestartable);
    this.#isRestartable = false;
    if (thread.process.isStopped || thread.process.isDying) return;
    const busyWaits = this.#busyWaits;
    busyWaits.onResume();
    const stop =
      pauses.remove(thread) ??
      requests.stepToLock(thread) ??
      preemptions.attempt(thread, busyWaits, ++this.#runsSinceWait, runnable.size > 1) ??
      busyWaits.run();
    busyWaits.onStop();
    if (typeof stop !== 'number') this.#startWaiting(stop);
    else if (stop === stops.seccomp) this.handle();
    else this.#handleFault(stop);
  }

  #handleFault(signal: number): void {
    const { thread } = this;
    const address = thread.tracee.get(processor.registers.instruction);
    const { clock } = this.#context;
    const beforeNs = clock.nowNs;
    if (processor.emulateInstruction(thread, signal)) {
      const wait = this.#busyWaits.onTrap(address, clock.nowNs > beforeNs);
      if (wait !== undefined) this.#startWaiting(wait);
    } else {
      this.#context.hooks.each((hook) => hook.onCpuFault?.(thread, signal, thread.tracee.siginfo));
    }
  }

  #continueCall(): void {
    const { call, coroutine } = defined(this.#blocked, 'the blocked call');
    let next: IteratorResult<Wait, Result>;
    try {
      next = coroutine.next(this.#wakeup);
    } catch (error) {
      next = { done: true, value: resultOf(error) };
    }
    if (next.done) {
      this.#finishCall(call, next.value);
    } else {
      call.log();
      const { deadlineNs } = next.value;
      const { clock, spins, recordTimeoutDuration } = this.#context;
      if (deadlineNs !== undefined) recordTimeoutDuration((deadlineNs - clock.nowNs) / 1_000);
      const waiting = deadlineNs === undefined || deadlineNs > clock.nowNs ? 'blocked' : 'expired';
      spins.onWait(call, waiting);
      if (this.#waiting !== 'blocked') this.#waiting = waiting;
      this.#waitInCall(next.value);
    }
  }

  #finishCall(call: TracedCall, result: Result): void {
    call.log(result);
    this.#blocked = undefined;
    this.#isRestartable &&= result === -errno.EINTR;
    const { clock, spins, requests } = this.#context;
    const sleep = spins.sleepAfter(call, result, this.#waiting);
    this.thread.tracee.setResult(result);
    // A wait would lose the restart of an interrupted call.
    if (this.#isRestartable) return;
    const delay = call.name === 'sched_yield' ? undefined : requests.delayAfter(call);
    const isDelayed = (delay?.deadlineNs ?? 0) > clock.nowNs;
    const wait = isDelayed ? delay : (sleep ?? delay);
    if (wait !== undefined) this.#waitInCall(wait);
  }

  #waitInCall(wait: Wait): void {
    this.#runsSinceWait = 0;
    this.#busyWaits.onWait();
    this.#startWaiting(wait);
  }

  #startWaiting(wait: Wait): void {
    const { clock, hooks, runnable } = this.#context;
    runnable.delete(this);
    this.hasWaited = true;
    this.#wait = wait;
    for (const queue of wait.queues) queue.add(this.#onWake);
    if (wait.deadlineNs !== undefined) this.#timer = clock.setTimer(wait.deadlineNs, this.#onTimeout);
    if (wait.interruption === 'none') return;
    this.thread.interrupt = this.#onSignal;
    if (this.#wasStopped && wait.isInterruptedByStop) this.#wake('stop');
    else if (hooks.hasSignal(this.thread)) this.#wake('signal');
  }

  #wake(wakeup: Wakeup): void {
    this.#wakeup = wakeup;
    this.#isRestartable = this.#wait?.interruption === 'restart';
    this.#stopWaiting();
    this.#context.runnable.add(this);
  }

  #stopWaiting(): void {
    if (this.#wait !== undefined) for (const queue of this.#wait.queues) queue.remove(this.#onWake);
    this.#context.clock.cancel(this.#timer);
    this.#wait = undefined;
    this.#timer = undefined;
    this.thread.interrupt = undefined;
  }
}

function resultOf(error: unknown): Result {
  if (error instanceof CallFailure) return -errno[error.errno];
  throw error;
}
