/**
 * Threads that spin on system calls, such as a lock that yields, or an event loop that always has a task. Each call that
 * finds nothing to do is a poll, and so is sched_yield(2). A poll takes almost no virtual time, but costs a ptrace stop.
 * So a thread that keeps polling sleeps between its polls, as if the scheduler had preempted it. News ends the sleep at
 * once: an event of the machine, or any thread that moves data or blocks.
 *
 * A computation may also poll between its steps, and looks the same. So the sleeps begin late, and become frequent slowly.
 * They begin sooner for a thread that keeps yielding in the same state, because it computes nothing.
 */
import type { MachineEvent } from '../../machine/guest.ts';
import type { Call, Result } from '../kernel/call.ts';
import { errno } from '../kernel/errno.ts';
import type { Kernel, Subsystem, Thread } from '../kernel/kernel.ts';
import { i32 } from '../kernel/struct.ts';
import { type Wait, WaitQueue } from '../kernel/wait.ts';
import { processor } from '../processor/index.ts';
import { maxSleepMs, parkingMs } from './busy-waits.ts';
import { Pauses } from './pauses.ts';

/**
 * The polls between two sleeps. Each sleep shortens the period by a quarter, so `min` is reached after about 16,000 polls.
 * Each call that blocks adds `perBlock`, so a thread that spins briefly before it blocks soon has no sleeps.
 */
const period = { max: 4096, min: 4, perBlock: 16 };
/** An event loop needs several turns to handle one message, so this many polls after news do not count. */
const freePolls = 16;
/** The yields in a row until the tracer removes pauses, and compares states. Erlang yields 200 times before it blocks. */
const yieldsUntil = { search: 8, comparison: 256 };
const stackBytes = 1024;

const namesOf = (names: string) => new Set(names.split(' '));
/** These are polls even if they report a descriptor, because a loop may ask for a socket that is always writable. */
const readinessCalls = namesOf('poll ppoll select pselect6 epoll_wait epoll_pwait epoll_pwait2');
const pollsIfZero = namesOf('sched_yield gettimeofday wait4 waitid read readv recvfrom recvmsg');
const transfers = namesOf(
  'read readv pread64 preadv recvfrom recvmsg recvmmsg accept accept4 write writev pwrite64 pwritev sendto sendmsg sendmmsg sendfile splice',
);
/** The ids after `CLOCK_REALTIME` and this one count CPU time, which a sleep does not advance. */
const CLOCK_MONOTONIC = 1;

/** `expired`: the call has waited only for a time that had already come, as in `sleep(0)`. */
export type Waiting = 'none' | 'expired' | 'blocked';

interface Loop {
  period: number;
  /** The polls that count, since the last sleep or block. */
  polls: number;
  freePolls: number;
  /** The latest news that the thread has had, and the targets that it has polled since. */
  news: number;
  readonly targets: Set<string>;
  /** The yields in a row that had this stack pointer. A wait or a positive result ends the row. */
  yields: number;
  stack: number;
  /** The registers and the top of the stack at the last yield. */
  state: string | undefined;
  /** The last yields that had the state of the yield before them. */
  repeats: number;
}

export class Spins implements Subsystem {
  readonly #kernel: Kernel;
  readonly #loops = new WeakMap<Thread, Loop>();
  readonly #sleepers = new WaitQueue();
  /** The sleepers whose state repeats. A yield wakes only these, or two threads that count would never let time pass. */
  readonly #repeaters = new WaitQueue();
  #news = 0;

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  onEvent({ type }: MachineEvent): void {
    if (type !== 'deadline') this.#onNews();
  }

  onThreadExit(): void {
    this.#onNews();
  }

  onWait(call: Call, waiting: Waiting): void {
    if (waiting === 'blocked') this.#onNews();
    const loop = this.#loops.get(call.thread);
    if (loop === undefined) return;
    loop.yields = 0;
    if (waiting !== 'blocked') return;
    loop.polls = 0;
    if (loop.period === period.max) return;
    // A thread that blocks where it has polled was only computing.
    const hasEnded = loop.targets.has(targetOf(call));
    loop.period = hasEnded ? period.max : Math.min(period.max, loop.period + period.perBlock);
  }

  /** Returns the sleep of the thread after this call. Call it before the result replaces an argument in its register. */
  sleepAfter(call: Call, result: Result, waiting: Waiting): Wait | undefined {
    if (result > 0 && transfers.has(call.name)) this.#onNews();
    const loop = this.#loops.getOrInsertComputed(call.thread, newLoop);
    if (result > 0) loop.yields = 0;
    if (!isPoll(call, result, waiting)) return undefined;
    const sleep = this.#countPoll(loop, targetOf(call)) ? this.#sleep(maxSleepMs, [this.#sleepers]) : undefined;
    if (call.name !== 'sched_yield') return sleep;
    this.#countYield(loop, call.thread);
    if (loop.repeats > 0) return this.#sleep(parkingMs(loop.repeats), [this.#sleepers, this.#repeaters]);
    this.#repeaters.wake();
    // Even a sleep of no time lets the other threads run.
    return sleep ?? this.#sleep(0, []);
  }

  /** Returns whether the poll ends a period. */
  #countPoll(loop: Loop, target: string): boolean {
    if (this.#isFree(loop, target)) return false;
    // A loop over many sockets makes a whole round between two sleeps.
    if (++loop.polls < Math.max(loop.period, loop.targets.size)) return false;
    const { process } = this.#kernel.machine;
    loop.polls = 0;
    loop.period = Math.max(period.min, Math.floor((loop.period * 3) / 4));
    if (loop.period === period.min)
      process.warn(`polls without waiting, so tutti lets it sleep for up to ${maxSleepMs} ms between polls`);
    return true;
  }

  #countYield(loop: Loop, thread: Thread): void {
    const stack = thread.tracee.get(processor.registers.stack);
    loop.yields = stack === loop.stack ? loop.yields + 1 : 1;
    loop.stack = stack;
    if (loop.yields === yieldsUntil.search) this.#kernel.get(Pauses).planSearch(thread, stack);
    const state = loop.yields < yieldsUntil.comparison ? undefined : stateOf(thread, stack);
    loop.repeats = state !== undefined && state === loop.state ? loop.repeats + 1 : 0;
    loop.state = state;
  }

  #sleep(ms: number, queues: readonly WaitQueue[]): Wait {
    return { queues, deadlineNs: this.#kernel.clock.nowNs + ms * 1e6, interruption: 'eintr' };
  }

  /** After news, the thread looks at each of its targets before it sleeps again. */
  #isFree(loop: Loop, target: string): boolean {
    if (loop.news !== this.#news) loop.targets.clear();
    loop.news = this.#news;
    if (!loop.targets.has(target)) loop.freePolls = freePolls;
    loop.targets.add(target);
    return loop.freePolls-- > 0;
  }

  #onNews(): void {
    this.#news++;
    this.#sleepers.wake();
  }
}

function newLoop(): Loop {
  return {
    period: period.max,
    polls: 0,
    freePolls,
    news: 0,
    targets: new Set(),
    yields: 0,
    stack: 0,
    state: undefined,
    repeats: 0,
  };
}

function stateOf({ tracee }: Thread, stack: number): string {
  return processor.stateOf(tracee.registers) + tracee.memory.peek(stack, stackBytes).toString('latin1');
}

function isPoll(call: Call, result: Result, waiting: Waiting): boolean {
  const { name } = call;
  if (waiting !== 'none') return waiting === 'expired';
  if (result < 0) return result === -errno.EAGAIN;
  if (name === 'clock_gettime') return call.uint(0) <= CLOCK_MONOTONIC;
  return name === 'time' || readinessCalls.has(name) || (result === 0 && pollsIfZero.has(name));
}

/** The call and its first argument, which is mostly a descriptor. poll(2) has its descriptors in memory. */
function targetOf(call: Call): string {
  const { name } = call;
  if (name === 'sched_yield') return name;
  const hasList = (name === 'poll' || name === 'ppoll') && call.uint(1) > 0;
  const list = hasList ? call.thread.tracee.memory.peek(call.pointer(0), i32.size) : undefined;
  return `${name} ${list?.toString('hex') ?? call.int(0)}`;
}
