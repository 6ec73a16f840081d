/**
 * Delays fork(2) while a program replaces child processes that crash again and again, as Postgres does on a full disk.
 * Each round takes milliseconds of virtual time and far more wall time, so a fault of minutes would take hours.
 * `RestartBackoff` does the same for the main process.
 */
import type { Kernel } from '../kernel/kernel.ts';
import type { Blocking } from '../kernel/wait.ts';

/** This much time without a crash or a backoff resets the crash count. */
const stableNs = 5e9;
const crashesWithoutBackoff = 10;
const minBackoffNs = 1e8;
const maxBackoffNs = 5e9;

export class ForkBackoff {
  readonly #kernel: Kernel;
  #crashes = 0;
  #endNs = 0;
  #deliveryCount = 0;

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  /** Returns whether so many children have crashed in a row that the next fork(2) is delayed. */
  countCrash(): boolean {
    const { clock, machine } = this.#kernel;
    // A system that still delivers is in no loop. Delays would stall a server that starts a helper for each message.
    const deliveryCount = machine.process.countDeliveries();
    const isInRow = clock.nowNs - this.#endNs < stableNs && deliveryCount === this.#deliveryCount;
    this.#deliveryCount = deliveryCount;
    this.#crashes = isInRow ? this.#crashes + 1 : 1;
    const doublings = Math.min(this.#crashes - crashesWithoutBackoff - 1, 30);
    this.#endNs = clock.nowNs + (doublings < 0 ? 0 : Math.min(minBackoffNs * (1 << doublings), maxBackoffNs));
    return doublings >= 0;
  }

  *wait(): Blocking<void> {
    if (this.#kernel.clock.nowNs < this.#endNs) yield { queues: [], deadlineNs: this.#endNs, interruption: 'none' };
  }
}
