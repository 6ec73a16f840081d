/** Notices steps of the wall clock, which move the deadlines on that clock. A program sees a step at its next event. */
import type { Clock } from '../kernel/clock.ts';
import type { Kernel, Subsystem } from '../kernel/kernel.ts';
import { WaitQueue } from '../kernel/wait.ts';

/** Smaller changes of the offset are drift or rounding. */
const smallestJumpNs = 1e6;

export class ClockJumps implements Subsystem {
  readonly queue = new WaitQueue();
  readonly #clock: Clock;
  #offsetNs: bigint;

  constructor({ clock }: Kernel) {
    this.#clock = clock;
    this.#offsetNs = clock.wallOffsetNs;
  }

  onEvent(): void {
    if (Math.abs(Number(this.#clock.wallOffsetNs - this.#offsetNs)) < smallestJumpNs) return;
    this.#offsetNs = this.#clock.wallOffsetNs;
    this.queue.wake();
  }
}
