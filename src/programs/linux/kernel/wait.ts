/**
 * Blocking system calls. The handler of a call that must wait is a generator: it yields a `Wait`, and its thread is
 * parked meanwhile.
 */

export interface Wait {
  readonly queues: readonly WaitQueue[];
  /** On the monotonic clock. */
  readonly deadlineNs?: number | undefined;
  /**
   * The effect of a signal, as in signal(7). With `none`, the signal stays pending. Otherwise the generator is resumed
   * with `signal`. If it then fails with `EINTR`, `restart` repeats the call under `SA_RESTART`, and `eintr` never
   * does.
   */
  readonly interruption: 'restart' | 'eintr' | 'none';
  /**
   * Whether a stop signal ends the wait, even without a handler. After SIGCONT, the generator is resumed with `stop`.
   * It must not check its condition again, because on Linux the call has ended at the stop. If it fails with `EINTR`
   * and no handler runs, `restart` repeats the call.
   */
  readonly isInterruptedByStop?: boolean;
}

/** Other threads may run between a wakeup and the handler, so the handler checks its condition again. */
export type Wakeup = 'woken' | 'timeout' | 'signal' | 'stop';

/** If the thread dies while it waits, only `finally` blocks run. */
export type Blocking<Value> = Generator<Wait, Value, Wakeup>;

export class WaitQueue {
  /** Most queues never have a listener. */
  #listeners: Set<() => void> | undefined;

  /** The listener is called at each `wake`, until it is removed. */
  add(listener: () => void): void {
    this.#listeners ??= new Set();
    this.#listeners.add(listener);
  }

  remove(listener: () => void): void {
    this.#listeners?.delete(listener);
  }

  /** Makes all waiting threads runnable. None runs during this call. */
  wake(): void {
    if (this.#listeners !== undefined) for (const listener of this.#listeners) listener();
  }
}
