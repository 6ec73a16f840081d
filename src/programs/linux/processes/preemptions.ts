/**
 * Preempts threads between two system calls. The tracer single-steps a thread to its nth atomic instruction, and parks
 * the thread just before or after that instruction, as a busy machine may. Few preemptions expose most races (PCT,
 * Burckhardt et al., ASPLOS 2010). Each is a decision of its own, and depends on counts of instructions, not on wall time.
 *
 * Steps are slow and do not get far. So the tracer also sets hardware breakpoints on the atomic instructions that
 * earlier steps have passed (DataCollider, Erickson et al., OSDI 2010).
 */
import { defined } from '../../../base/assert.ts';
import { mix32, uniformBelow } from '../../../simulator/random/hash.ts';
import type { PreemptionBudget } from '../../machine/preemption-budget.ts';
import type { Kernel, LinuxProcess, Thread } from '../kernel/kernel.ts';
import { type Wait, WaitQueue } from '../kernel/wait.ts';
import { processor } from '../processor/index.ts';
import { describeLocation } from '../system/code-location.ts';
import { memoryMap } from '../system/memory-map.ts';
import { stops } from '../tracer/ptrace.ts';
import type { BusyWaits } from './busy-waits.ts';

/** After half of these steps, the next atomic instruction is taken, so that the steps are not wasted. */
const maxSteps = 8192;
/** The cost of one attempt apart from its steps, counted in steps. */
const attemptSteps = 16;

/** A thread is this much less likely to be preempted if no other thread is runnable. */
const rarityWithoutRival = 8;
/**
 * Each atomic instruction has two points, and one of these bounds limits their count. A handler in C has few between
 * two calls. In a runtime such as Go's, dozens belong to the scheduler before the program's own code runs.
 */
const pointBounds = [8, 32, 128, 512];
/** A preemption lasts 2^0 to 2^4 ms, up to a few time slices of Linux. */
const durations = 5;
/** The points of a breakpoint: before and after each of its first four hits. */
const breakpointPoints = 8;
/**
 * A decision has the value `place * durations + exponent`. The place is a point to step to, or the address of a
 * breakpoint times `placesPerByte`, plus its point. So a decision still holds when the shrinker removes the steps that
 * found the address. No address is this low, and each value has at most 53 bits.
 */
const minBreakpointPlace = 4096;
const placesPerByte = breakpointPoints / processor.instructionBytes.alignment;

/** Other threads may poll for a lock of a parked thread. After this many of their stops, it gets a processor again. */
const maxStopsWhileParked = 512;

export class Preemptions {
  readonly #kernel: Kernel;
  readonly #budget: PreemptionBudget;
  readonly #released = new WaitQueue();
  /** The address of each atomic instruction that steps have passed, once for each pass. */
  readonly #atomics = new WeakMap<LinuxProcess, number[]>();
  #stopsSinceParking = 0;

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
    this.#budget = kernel.machine.preemption.budget;
  }

  /**
   * Returns the wait of a preempted thread, or the ptrace stop that came first. Undefined if the thread is to run on.
   * `nthRun` counts from 1, since the thread last waited: a thread handles its input soon after it wakes up.
   * `hasRival`: another thread is runnable.
   */
  attempt(thread: Thread, busyWaits: BusyWaits, nthRun: number, hasRival: boolean): number | Wait | undefined {
    const { machine } = this.#kernel;
    this.#budget.onSystemCall();
    if (++this.#stopsSinceParking === maxStopsWhileParked) this.#released.wake();
    const isAlone = thread.process.threads.size === 1 && this.#kernel.processes.size === 1;
    if (isAlone || !machine.preemption.isUnderLoad()) return undefined;
    const rarity = hasRival ? 1 : rarityWithoutRival * nthRun;
    const value = machine.preemption.decide(thread.tid, (word) => this.#draw(word, thread, rarity));
    if (value === 0) return undefined;
    const durationMs = 1 << (value % durations);
    const place = (value - (value % durations)) / durations;
    if (place < minBreakpointPlace) return this.#stepTo(thread, place, durationMs);
    return this.#runTo(thread, busyWaits, place, durationMs);
  }

  /** Only draws respect the budget, so that a failure file keeps its preemptions when the run shrinks. */
  #draw(word: number, thread: Thread, rarity: number): number {
    const below = (bound: number, nth: number) => uniformBelow(mix32(word + nth), bound);
    const oneOf = (values: readonly number[]) => defined(values[below(values.length, 1)], 'the drawn value');
    const valueAt = (place: number) => place * durations + below(durations, 3);
    if (this.#budget.grants(word, rarity)) {
      this.#budget.spend(attemptSteps);
      return sharesMemory(thread) ? valueAt(1 + below(oneOf(pointBounds), 2)) : 0;
    }
    const atomics = this.#atomics.get(thread.process);
    if (atomics === undefined || !this.#budget.takeBreakpoint(mix32(word + 4))) return 0;
    return valueAt(oneOf(atomics) * placesPerByte + below(breakpointPoints, 2));
  }

  /** A system call, a fault or a wait in user space before that point ends the attempt. */
  #runTo(thread: Thread, busyWaits: BusyWaits, place: number, durationMs: number): number | Wait | undefined {
    const { tracee } = thread;
    for (let pointsLeft = place % breakpointPoints; ; pointsLeft -= 2) {
      tracee.target = (place - (place % breakpointPoints)) / placesPerByte;
      const stop = busyWaits.run();
      tracee.target = undefined;
      if (stop !== stops.target) return stop;
      // The program may have replaced its code.
      if (tracee.nextInstruction !== 'atomic') return undefined;
      if (pointsLeft === 0) return this.#park(thread, durationMs, 'before');
      const next = tracee.singleStep();
      if (next !== stops.singleStep) return next;
      if (pointsLeft === 1) return this.#park(thread, durationMs, 'after');
    }
  }

  /** A system call or a fault before that point ends the attempt. */
  #stepTo(thread: Thread, point: number, durationMs: number): number | Wait | undefined {
    const { tracee } = thread;
    for (let steps = 0, pointsLeft = point; steps < maxSteps; steps++) {
      const isAtomic = tracee.nextInstruction === 'atomic';
      if (isAtomic)
        this.#atomics.getOrInsertComputed(thread.process, () => []).push(tracee.get(processor.registers.instruction));
      if (isAtomic && (--pointsLeft === 0 || steps >= maxSteps / 2)) return this.#park(thread, durationMs, 'before');
      this.#budget.spend(1);
      const stop = tracee.singleStep();
      if (stop !== stops.singleStep) return stop;
      if (isAtomic && --pointsLeft === 0) return this.#park(thread, durationMs, 'after');
    }
    return undefined;
  }

  #park(thread: Thread, durationMs: number, side: 'before' | 'after'): Wait {
    const { machine, clock } = this.#kernel;
    machine.preemption.trace?.(
      `${describeThread(thread)} is preempted ${side} an atomic instruction in ${describeLocation(thread)}`,
    );
    this.#stopsSinceParking = 0;
    return { queues: [this.#released], deadlineNs: clock.nowNs + durationMs * 1e6, interruption: 'none' };
  }
}

function sharesMemory(thread: Thread): boolean {
  if (thread.process.threads.size > 1) return true;
  // The pages that every process shares with the tracer are also executable.
  return memoryMap(thread).some(({ permissions }) => permissions === 'rw-s');
}

function describeThread({ tid, tracee }: Thread): string {
  return `thread ${tid} (${tracee.name})`;
}
