/** The clocks of a machine as its processes see them, and the kernel's timers. */
import { defined } from '../../../base/assert.ts';
import type { ClockReadings } from '../../machine/guest.ts';

export interface Timer {
  readonly dueNs: number;
  readonly fire: () => void;
}

/** The monotonic time at boot. It is not 0, because programs use 0 to mean "never". */
const bootNs = 1e9;

export class Clock {
  /**
   * The monotonic time and the wall clock's offset, in memory that is shared with the program. Each clock read advances
   * the monotonic time.
   */
  readonly #words: BigInt64Array;
  /** Sorted by time, then by age. */
  readonly #timers: Timer[] = [];

  constructor(words: BigInt64Array) {
    this.#words = words;
  }

  /** `CLOCK_MONOTONIC` */
  get nowNs(): number {
    return Number(this.#words[0]);
  }

  /** `CLOCK_REALTIME` minus `CLOCK_MONOTONIC` */
  get wallOffsetNs(): bigint {
    return defined(this.#words[1], 'the offset of the wall clock');
  }

  /** Lets time pass while a program computes, so that busy waits end. */
  spend(durationNs: number): void {
    this.#words[0] = defined(this.#words[0], 'the monotonic time') + BigInt(durationNs);
  }

  setTimer(dueNs: number, fire: () => void): Timer {
    const timer = { dueNs, fire };
    this.#timers.splice(this.#timers.findLastIndex((other) => other.dueNs <= dueNs) + 1, 0, timer);
    return timer;
  }

  cancel(timer: Timer | undefined): void {
    const index = timer === undefined ? -1 : this.#timers.indexOf(timer);
    if (index >= 0) this.#timers.splice(index, 1);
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
}

/** Converts a time of `Clock` to the simulated machine's monotonic clock. */
export function machineUs(timeNs: number): number {
  return Math.ceil((timeNs - bootNs) / 1000);
}
