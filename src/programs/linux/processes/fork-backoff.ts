/**
 * Delays fork(2) while a program replaces child processes that crash again and again, as Postgres does on a full disk.
 * Each round takes milliseconds of virtual time and far more wall time, so a fault of minutes would take hours.
 * `RestartBackoff` does the same for the main process.
 */
import { constants } from 'node:os';
import type { Kernel, Process } from '../kernel/kernel.ts';
import type { Blocking } from '../kernel/wait.ts';

/** Signals that report a bug or a failed assertion. Parents send others, such as SIGQUIT, to stop their children. */
const crashSignals = ['SIGABRT', 'SIGBUS', 'SIGFPE', 'SIGILL', 'SIGSEGV', 'SIGTRAP'] as const;

/** This much time without a crash or a backoff resets the crash count. */
const stableNs = 5e9;
const crashesWithoutBackoff = 10;
const minBackoffNs = 1e8;
const maxBackoffNs = 5e9;

export class ForkBackoff {
  readonly #kernel: Kernel;
  #crashes = 0;
  #endNs = 0;

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  onProcessExit({ status }: Process): void {
    const { clock, machine, processes } = this.#kernel;
    const signal = crashSignals.find(
      (name) => status && 'signal' in status && status.signal === constants.signals[name],
    );
    if (signal === undefined || processes.size === 0) return;
    this.#crashes = clock.nowNs - this.#endNs < stableNs ? this.#crashes + 1 : 1;
    const doublings = Math.min(this.#crashes - crashesWithoutBackoff - 1, 30);
    this.#endNs = clock.nowNs + (doublings < 0 ? 0 : Math.min(minBackoffNs * (1 << doublings), maxBackoffNs));
    machine.process.recordChildCrash(signal, doublings >= 0);
  }

  *wait(): Blocking<void> {
    if (this.#kernel.clock.nowNs < this.#endNs) yield { queues: [], deadlineNs: this.#endNs, interruption: 'none' };
  }
}
