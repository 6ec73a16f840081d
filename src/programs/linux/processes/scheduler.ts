/**
 * Chooses the thread that runs next. One random number seeds all thread switches at system calls, so the shrinker
 * has one random choice to simplify for each program, not one per switch. If that number is 0, threads run
 * in wakeup order with the longest time slice.
 */
import { defined } from '../../../base/assert.ts';
import { mix32 } from '../../../simulator/random/hash.ts';
import type { Subsystem, Thread } from '../kernel/kernel.ts';
import { Task, type TaskContext } from './task.ts';

/** A time slice lasts 2^n ptrace stops, with a random n up to this. A wait ends it. */
const maxSliceExponent = 8;

export class Scheduler implements Subsystem {
  readonly #context: TaskContext;
  readonly #random: () => number;
  readonly #tasks = new Map<Thread, Task>();
  #current: Task | undefined;
  #sliceLeft = 0;
  /** Drawn when there is first a choice between threads. */
  #seed: number | undefined;
  #draws = 0;

  constructor(context: Omit<TaskContext, 'runnable'>, random: () => number) {
    this.#context = { ...context, runnable: new Set() };
    this.#random = random;
  }

  onThreadStart(thread: Thread): void {
    this.#tasks.set(thread, new Task(thread, this.#context));
    // The new thread may run before its creator continues.
    if (this.#draw(2) === 1) this.#sliceLeft = 0;
  }

  onThreadExit(thread: Thread): void {
    const task = this.taskOf(thread);
    this.#tasks.delete(thread);
    task.end();
  }

  taskOf(thread: Thread): Task {
    return defined(this.#tasks.get(thread), 'the task of a thread');
  }

  get tasks(): readonly Task[] {
    return [...this.#tasks.values()];
  }

  get currentThread(): Thread | undefined {
    return this.#current?.thread;
  }

  /** Undefined if all threads wait. */
  next(): Task | undefined {
    const { runnable } = this.#context;
    const current = this.#current;
    if (current !== undefined && runnable.has(current)) {
      if (this.#sliceLeft-- > 0 && !current.hasWaited && !current.thread.process.isStopped) return current;
      runnable.delete(current);
      runnable.add(current);
    }
    const candidates: Task[] = [];
    for (const task of runnable) if (!task.thread.process.isStopped) candidates.push(task);
    this.#current = candidates.length === 0 ? undefined : candidates[this.#draw(candidates.length)];
    this.#sliceLeft = 1 << (maxSliceExponent - this.#draw(maxSliceExponent + 1));
    return this.#current;
  }

  #draw(bound: number): number {
    if (bound <= 1 || this.#tasks.size <= 1) return 0;
    this.#seed ??= Math.floor(this.#random() * 2 ** 32);
    return this.#seed === 0 ? 0 : (mix32(this.#seed ^ mix32(++this.#draws)) >>> 0) % bound;
  }
}
