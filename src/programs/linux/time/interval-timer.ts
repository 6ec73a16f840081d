/** The timer behind setitimer(2), timer_create(2) and timerfd_create(2). On a CPU-time clock it never expires. */
import { defined } from '../../../base/assert.ts';
import type { Call, Result } from '../kernel/call.ts';
import type { Clock, KernelTimer } from '../kernel/clock.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { struct, timespec } from '../kernel/struct.ts';
import type { WaitQueue } from '../kernel/wait.ts';
import { ClockJumps } from './clock-jumps.ts';
import { type ClockKind, deadlineAt, TIMER_ABSTIME, timespecNs, toTimespec } from './time-values.ts';

const itimerspec = struct({ interval: timespec, value: timespec });

export class IntervalTimer {
  intervalNs = 0;
  readonly #clock: Clock;
  readonly #jumps: WaitQueue;
  readonly #kind: ClockKind;
  readonly #onExpiry: (count: number) => void;
  #timer: KernelTimer | undefined;
  /** The offset of the wall clock when `#timer` was set. */
  #offsetNs = 0n;

  constructor(kernel: Kernel, kind: ClockKind, onExpiry: (count: number) => void) {
    this.#clock = kernel.clock;
    this.#jumps = kernel.get(ClockJumps).queue;
    this.#kind = kind;
    this.#onExpiry = onExpiry;
  }

  /** 0 means disarmed, so an armed timer has at least a microsecond left. */
  get remainingNs(): number {
    return this.#timer === undefined ? 0 : Math.max(1000, this.#timer.dueNs - this.#clock.nowNs);
  }

  /** A delay of 0 disarms the timer. */
  set(delayNs: number, intervalNs: number): void {
    this.disarm();
    this.intervalNs = intervalNs;
    if (delayNs > 0) this.#arm(this.#clock.nowNs + delayNs);
  }

  disarm(): void {
    this.#clock.cancel(this.#timer);
    this.#timer = undefined;
    this.#jumps.remove(this.#followJump);
  }

  /** timer_settime(2) and timerfd_settime(2) */
  settime(call: Call): Result {
    const { interval, value } = call.memory.get(call.pointer(2), itimerspec);
    if (call.pointer(3) !== 0) this.gettime(call, call.pointer(3));
    this.set(timespecNs(value), timespecNs(interval));
    if (this.#timer !== undefined && call.int(1) & TIMER_ABSTIME) {
      this.#arm(deadlineAt(this.#clock, this.#kind, value));
      if (this.#kind === 'wall') this.#jumps.add(this.#followJump);
      this.#clock.fireDueTimers();
    }
    return 0;
  }

  /** timer_gettime(2) and timerfd_gettime(2) */
  gettime(call: Call, address: number): Result {
    call.memory.set(address, itimerspec, {
      interval: toTimespec(this.intervalNs),
      value: toTimespec(this.remainingNs),
    });
    return 0;
  }

  readonly #followJump = (): void => {
    const { dueNs } = defined(this.#timer, 'the armed timer');
    this.#arm(dueNs - Number(this.#clock.wallOffsetNs - this.#offsetNs));
  };

  #arm(dueNs: number): void {
    if (this.#kind === 'cpu') return;
    this.#clock.cancel(this.#timer);
    this.#offsetNs = this.#clock.wallOffsetNs;
    this.#timer = this.#clock.setTimer(dueNs, () => this.#expire(dueNs));
  }

  #expire(dueNs: number): void {
    const count = this.intervalNs === 0 ? 1 : 1 + Math.floor((this.#clock.nowNs - dueNs) / this.intervalNs);
    if (this.intervalNs === 0) this.disarm();
    else this.#arm(dueNs + count * this.intervalNs);
    this.#onExpiry(count);
  }
}
