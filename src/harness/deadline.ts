/**
 * The end of some work in wall time: a fixed time, or an interrupt, whichever is first. Runs, shrinking and workers
 * poll a deadline. All deadlines that derive from one share its interrupt, also across threads.
 */

/** Monotonic, equal in all threads, and not replaced by the fake timers of a test. */
export function nowMs(): number {
  return process.uptime() * 1_000;
}

export class Deadline {
  atMs: number;
  /** One word of shared memory: 1 after an interrupt. */
  readonly interruptFlag: Int32Array;

  /** Without an argument, only an interrupt ends the work. A thread passes the copy that it got in a message. */
  constructor({
    atMs = Number.POSITIVE_INFINITY,
    interruptFlag = new Int32Array(new SharedArrayBuffer(4)),
  }: Partial<Pick<Deadline, 'atMs' | 'interruptFlag'>> = {}) {
    this.atMs = atMs;
    this.interruptFlag = interruptFlag;
  }

  get leftMs(): number {
    return this.isInterrupted ? 0 : this.atMs - nowMs();
  }

  get hasPassed(): boolean {
    return this.leftMs <= 0;
  }

  get isInterrupted(): boolean {
    return Atomics.load(this.interruptFlag, 0) !== 0;
  }

  interrupt(): void {
    Atomics.store(this.interruptFlag, 0, 1);
  }

  /** Unlike an interrupt, this affects no other deadline. */
  endNow(): void {
    this.atMs = nowMs();
  }

  /** Ends `ms` from now, even if that is later than this deadline. */
  endingIn(ms: number): Deadline {
    return new Deadline({ ...this, atMs: nowMs() + ms });
  }

  /** Ends `ms` from now, or with this deadline. */
  within(ms = Number.POSITIVE_INFINITY): Deadline {
    return new Deadline({ ...this, atMs: Math.min(this.atMs, nowMs() + ms) });
  }

  /** Ends a run from its `onProgress`. `unlessAborted` catches the exception. */
  abortIfPassed(): void {
    if (this.hasPassed) throw new Aborted();
  }
}

class Aborted extends Error {}

/** Undefined if `abortIfPassed` has ended the action. */
export function unlessAborted<Value>(action: () => Value): Value | undefined {
  try {
    return action();
  } catch (error) {
    if (error instanceof Aborted) return undefined;
    throw error;
  }
}
