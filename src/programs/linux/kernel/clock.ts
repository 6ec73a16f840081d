/** The clocks of a machine as its processes see them, and the kernel's timers. */
import { defined } from '../../../base/assert.ts';
import type { ClockReadings } from '../../machine/guest.ts';
import { VdsoReads } from './vdso-reads.ts';

export interface KernelTimer {
  readonly dueNs: number;
  /** Orders the timers of one time. */
  readonly serial: number;
  readonly fire: () => void;
}

/** The monotonic time at boot. It is not 0, because programs use 0 to mean "never". */
const bootNs = 1e9;

export class Clock {
  readonly vdsoReads: VdsoReads;
  /**
   * The monotonic time and the wall clock's offset, in memory that is shared with the program. Each clock read advances
   * the monotonic time.
   */
  readonly #words: BigInt64Array;
  /** The halves of the monotonic time. Reading them allocates no bigint. */
  readonly #halves: Uint32Array;
  #spentNs = 0;
  /** Sorted by time, then by age. */
  readonly #timers: KernelTimer[] = [];
  #timerCount = 0;

  constructor(words: BigInt64Array) {
    this.#words = words;
    this.#halves = new Uint32Array(words.buffer, words.byteOffset, 2);
    this.vdsoReads = new VdsoReads(words);
  }

  /** `CLOCK_MONOTONIC` */
  get nowNs(): number {
    return (this.#halves[1] ?? 0) * 2 ** 32 + (this.#halves[0] ?? 0);
  }

  /** `CLOCK_REALTIME` minus `CLOCK_MONOTONIC` */
  get wallOffsetNs(): bigint {
    return defined(this.#words[1], 'the offset of the wall clock');
  }

  /** The CPU time of all processes: the sum of `spend`. */
  get spentNs(): number {
    return this.#spentNs;
  }

  /** Lets time pass while a program computes, so that busy waits end. */
  spend(durationNs: number): void {
    const nowNs = this.nowNs + durationNs;
    this.#halves[0] = nowNs % 2 ** 32;
    this.#halves[1] = Math.floor(nowNs / 2 ** 32);
    this.#spentNs += durationNs;
  }

  setTimer(dueNs: number, fire: () => void): KernelTimer {
    const timer = { dueNs, serial: this.#timerCount++, fire };
    this.#timers.splice(this.#placeOf(timer), 0, timer);
    return timer;
  }

  cancel(timer: KernelTimer | undefined): void {
    if (timer === undefined) return;
    const index = this.#placeOf(timer);
    if (this.#timers[index] === timer) this.#timers.splice(index, 1);
  }

  syncWith({ monotonicUs, wallUs }: ClockReadings): void {
    this.#words[0] = BigInt(Math.max(this.nowNs, bootNs + monotonicUs * 1000));
    this.#words[1] = BigInt(wallUs - monotonicUs) * 1000n - BigInt(bootNs);
  }

  fireDueTimers(): void {
    while (this.nextDueNs <= this.nowNs) defined(this.#timers.shift(), 'the due timer').fire();
  }

  get nextDueNs(): number {
    return this.#timers[0]?.dueNs ?? Infinity;
  }

  /** The number of timers that fire before this one. */
  #placeOf({ dueNs, serial }: KernelTimer): number {
    let low = 0;
    for (let high = this.#timers.length; low < high;) {
      const middle = (low + high) >> 1;
      const other = defined(this.#timers[middle], 'a timer');
      if (other.dueNs < dueNs || (other.dueNs === dueNs && other.serial < serial)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

/** Converts a time of `Clock` to the simulated machine's monotonic clock. */
export function machineUs(timeNs: number): number {
  return Math.ceil((timeNs - bootNs) / 1000);
}
