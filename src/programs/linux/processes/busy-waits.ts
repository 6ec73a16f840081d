/**
 * Parks a thread that waits in user space, so that other threads run and time advances. The point must not depend on
 * wall time. A loop that reads a clock is parked after a count of reads. Any other loop is parked once its state
 * provably repeats: then it is endless while the thread runs alone, and the number of its rounds leaves no trace. Wall
 * time only decides when the proof is tried. A loop that reads a count of its rounds runs into the watchdog.
 */
import { assert, defined } from '../../../base/assert.ts';
import type { Clock } from '../kernel/clock.ts';
import type { Wait } from '../kernel/wait.ts';
import { processor } from '../processor/index.ts';
import { sharedAddress } from '../processor/processor.ts';
import { stops } from '../tracer/ptrace.ts';
import type { Tracee } from '../tracer/tracee.ts';
import { Calibrations } from './calibrations.ts';
import { type Cycle, findCycle } from './cycle.ts';

export const maxSleepMs = 10;
/** It is prime, so that the sleep falls on each read of a loop in turn. */
const readsPerParking = 4093;
/** A stop costs wall time, so it counts as this many reads through the vDSO. */
const readsPerStop = 16;
/** After this many reads without a call, the thread waits for a time, and sampling it would only be slow. */
const maxCalibrationReads = 2048;
/** A computation may also read the clock often, so its sleep starts at 0, and grows by 1 ms after this many. */
const parkingsPerMs = 16;

/** A step costs about 30 µs, so failed proofs slow a computation by half at most. */
const stepsPerTick = 128;
const ticksFactor = 4;
/** The breakpoint in a known loop is removed after this many passes that did not wait. */
const maxMisses = 8;

const clockReads = new Set(['clock_gettime', 'gettimeofday', 'time', 'times', 'getrusage']);

/** The sleep of a thread that may also be computing, after `count` parkings in a row. */
export function parkingMs(count: number): number {
  return Math.min(Math.floor(count / parkingsPerMs), maxSleepMs);
}

export class BusyWaits {
  readonly #tracee: Tracee;
  readonly #clock: Clock;
  readonly #calibrations: Calibrations;
  /** Since the last system call or parking. */
  #reads = 0;
  /** Since the last system call. */
  #parkings = 0;
  #cycles = 0;
  /** The last loop that the thread was parked in. It only saves wall time. */
  #known: { readonly cycle: Cycle; misses: number } | undefined;
  /** While the thread is parked in a cycle: the index of its state, and the parkings since the cycle was found. */
  #parked: { readonly cycle: Cycle; readonly index: number; readonly count: number } | undefined;

  constructor(tracee: Tracee, clock: Clock) {
    this.#clock = clock;
    this.#tracee = tracee;
    this.#calibrations = new Calibrations(tracee, clock);
  }

  /** Call these two before and after the thread runs its own code. All threads share one counter of clock reads. */
  onResume(): void {
    const nth = this.#calibrations.isSampling ? 1 : Math.max(1, readsPerParking - this.#reads);
    this.#clock.vdsoReads.arm(nth, this.#mayCalibrate ? this.#calibrations.firstRead : undefined);
  }

  onStop(): void {
    this.#reads += this.#clock.vdsoReads.count;
  }

  /** Runs the thread to its next system call or fault, and returns that stop, unless the thread is parked before. */
  run(): number | Wait {
    return this.#continueCycle() ?? this.#runFreely();
  }

  onSystemCall(name: string): void {
    this.#reads = 0;
    this.#parkings = 0;
    if (clockReads.has(name)) this.#calibrations.onOtherRead();
  }

  /** A system call blocks or yields. */
  onWait(): void {
    this.#calibrations.onWait();
  }

  /** The tracer has emulated the instruction at `address`: a read of a clock, or another such as `cpuid`. */
  onTrap(address: number, isRead: boolean): Wait | undefined {
    const calibrations = this.#calibrations;
    if (address !== sharedAddress + processor.clockTrapOffset) {
      this.#reads += readsPerStop;
      if (isRead && this.#mayCalibrate) calibrations.onOtherRead();
    } else if (this.#mayCalibrate || calibrations.isSampling) {
      calibrations.onVdsoRead();
    }
    if (this.#reads < readsPerParking) return undefined;
    this.#reads -= readsPerParking;
    return this.#sleep(parkingMs(this.#parkings++));
  }

  get #mayCalibrate(): boolean {
    return this.#parkings === 0 && this.#reads < maxCalibrationReads;
  }

  #runFreely(): number | Wait {
    const tracee = this.#tracee;
    let samples: Set<string> | undefined;
    for (let ticks = 0, hits = 0, nextProofTicks = 0; ;) {
      const known = this.#known;
      const stop = tracee.run(known?.cycle.outermostAddress);
      let maxSteps: number;
      if (stop === stops.breakpoint) {
        // In the first round, registers still hold values from before the loop.
        if (++hits === 1) continue;
        assert(known !== undefined, 'only a known cycle has a breakpoint');
        maxSteps = 2 * known.cycle.states.length + stepsPerTick;
        if (++known.misses === maxMisses) this.#known = undefined;
      } else if (stop === stops.tick) {
        // A computation almost never has the same registers at two ticks.
        const sample = processor.stateOf(tracee.registers);
        samples ??= new Set();
        const isRepeated = samples.has(sample);
        samples.add(sample);
        if (++ticks < nextProofTicks || !isRepeated) continue;
        nextProofTicks = ticks * ticksFactor;
        maxSteps = ticks * stepsPerTick;
      } else {
        return stop;
      }
      const found = findCycle(tracee, maxSteps);
      if (typeof found === 'number') return found;
      if (found === undefined) continue;
      this.#known = { cycle: found, misses: 0 };
      // At the same point each time, the thread could starve another one that needs its lock.
      const index = defined(found.parkingPoints[this.#cycles++ % found.parkingPoints.length], 'a parking point');
      for (let steps = 0; steps < index; steps++) tracee.singleStep();
      this.#parked = { cycle: found, index, count: 0 };
      return this.#sleep(1);
    }
  }

  /**
   * Steps to the next parking point of the cycle, because the thread may hold a lock at this one. Undefined if the
   * thread leaves the cycle.
   */
  #continueCycle(): number | Wait | undefined {
    if (this.#parked === undefined) return undefined;
    const tracee = this.#tracee;
    const { cycle, count } = this.#parked;
    let { index } = this.#parked;
    this.#parked = undefined;
    do {
      const stop = tracee.singleStep();
      if (stop !== stops.singleStep) return stop;
      index = (index + 1) % cycle.states.length;
      const expected = defined(cycle.states[index], 'a state of the cycle');
      if (!expected.startsWith(processor.stateOf(tracee.registers))) return undefined;
    } while (!cycle.parkingPoints.includes(index));
    this.#parked = { cycle, index, count: count + 1 };
    return this.#sleep(count + 1);
  }

  #sleep(ms: number): Wait {
    return { queues: [], deadlineNs: this.#clock.nowNs + Math.min(ms, maxSleepMs) * 1e6, interruption: 'eintr' };
  }
}
