/**
 * sched_yield(2), and threads that spin on it. A yield lets other threads run, and takes almost no virtual time. So a
 * thread that keeps yielding without progress sleeps instead, until the machine has news. Progress is a call with a
 * positive result, or a call that blocks.
 */
import { getOrCreate } from '../../../base/maps.ts';
import type { Kernel, Subsystem, Thread } from '../kernel/kernel.ts';
import { type Wait, WaitQueue } from '../kernel/wait.ts';
import { processor } from '../processor/index.ts';
import { stops } from '../tracer/ptrace.ts';
import { parkingMs } from './busy-waits.ts';

/** A thread that computes between its yields sleeps once in this many. Erlang yields 200 times before it blocks. */
const yieldsPerSleep = 256;
const stackBytes = 1024;

/** Each loop is searched for pauses once, after a few yields in a row. A search costs about 8 ms. */
const search = { afterYields: 8, steps: 256, maxPerProcess: 256 };

interface Spin {
  yields: number;
  /** The stack pointer at the last yield, and the yields in a row that had it. */
  stack: number;
  yieldsInLoop: number;
  /** The last yields that had the state of the yield before them. */
  repeats: number;
  /** The registers and the top of the stack at the last yield. */
  state: string | undefined;
}

export class Yields implements Subsystem {
  readonly #kernel: Kernel;
  readonly #spins = new Map<Thread, Spin>();
  readonly #news = new WaitQueue();
  /** By address space, the stack pointers of the loops that were searched. */
  readonly #searched = new WeakMap<object, Set<number>>();
  readonly #searchers = new WeakSet<Thread>();

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  onEvent(): void {
    this.#news.wake();
  }

  onThreadExit(thread: Thread): void {
    this.onProgress(thread);
  }

  onProgress(thread: Thread): void {
    this.#spins.delete(thread);
    this.#news.wake();
  }

  onYield(thread: Thread): Wait {
    const spin = getOrCreate(this.#spins, thread, () => ({
      yields: 0,
      stack: 0,
      yieldsInLoop: 0,
      repeats: 0,
      state: undefined,
    }));
    this.#planSearch(thread, spin);
    const state = ++spin.yields < yieldsPerSleep ? undefined : stateOf(thread);
    spin.repeats = state !== undefined && state === spin.state ? spin.repeats + 1 : 0;
    spin.state = state;
    if (spin.repeats > 0) return this.#sleep(parkingMs(spin.repeats), [this.#news]);
    // The thread may be computing. Two such threads would keep waking each other, so news does not end its sleep.
    this.#news.wake();
    return this.#sleep(spin.yields % yieldsPerSleep === 0 ? parkingMs(spin.yields / yieldsPerSleep) : 0, []);
  }

  /**
   * Between its yields, a thread spins on an instruction that pauses the processor. That wastes wall time, since no
   * other thread runs. A runtime that times the instruction also finds it free: .NET then pauses for up to 60 ms.
   * So the tracer steps through the code after a yield, and replaces each pause with a no-op. Returns the ptrace stop
   * that ends the steps early.
   */
  removePauses(thread: Thread): number | undefined {
    if (!this.#searchers.delete(thread)) return undefined;
    for (let steps = 0; steps < search.steps; steps++) {
      processor.removePause?.(thread.tracee);
      const stop = thread.tracee.singleStep();
      if (stop !== stops.singleStep) return stop;
    }
    return undefined;
  }

  #sleep(ms: number, queues: readonly WaitQueue[]): Wait {
    return { queues, deadlineNs: this.#kernel.clock.nowNs + ms * 1e6, interruption: 'eintr' };
  }

  #planSearch(thread: Thread, spin: Spin): void {
    const stack = thread.tracee.get(processor.registers.stack);
    spin.yieldsInLoop = stack === spin.stack ? spin.yieldsInLoop + 1 : 1;
    spin.stack = stack;
    if (spin.yieldsInLoop !== search.afterYields || processor.removePause === undefined) return;
    const searched = getOrCreate(this.#searched, thread.process.addressSpace, () => new Set<number>());
    if (searched.has(stack) || searched.size === search.maxPerProcess) return;
    searched.add(stack);
    this.#searchers.add(thread);
  }
}

function stateOf({ tracee }: Thread): string {
  const stack = tracee.memory.peek(tracee.get(processor.registers.stack), stackBytes);
  return processor.stateOf(tracee.registers) + stack.toString('latin1');
}
