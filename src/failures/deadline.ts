/**
 * The end of some work in real time: a fixed time, or an interrupt, whichever is first. Runs, shrinking and workers
 * poll a deadline. All deadlines that derive from one share its interrupt, also across threads.
 */

/** After an interrupt, results are saved for this long. Docker kills after 10 seconds, Kubernetes after 30. */
const savingMs = 8_000;

/** Monotonic, equal in all threads, and not replaced by the fake timers of a test. */
export function nowMs(): number {
  return process.uptime() * 1_000;
}

export class Deadline {
  readonly atMs: number;
  /** How long the work may go on after an interrupt. */
  readonly afterInterruptMs: number;
  /** One word of shared memory: the time of the first interrupt, or 0. */
  readonly interruptedAtMs: BigInt64Array;

  /** Without an argument, only an interrupt ends the work. A thread passes the copy that it got in a message. */
  constructor({
    atMs = Number.POSITIVE_INFINITY,
    afterInterruptMs = 0,
    interruptedAtMs = new BigInt64Array(new SharedArrayBuffer(8)),
  }: Partial<Pick<Deadline, 'atMs' | 'afterInterruptMs' | 'interruptedAtMs'>> = {}) {
    this.atMs = atMs;
    this.afterInterruptMs = afterInterruptMs;
    this.interruptedAtMs = interruptedAtMs;
  }

  get leftMs(): number {
    const interruptedAtMs = Number(Atomics.load(this.interruptedAtMs, 0)) || Number.POSITIVE_INFINITY;
    return Math.min(this.atMs, interruptedAtMs + this.afterInterruptMs) - nowMs();
  }

  get hasPassed(): boolean {
    return this.leftMs <= 0;
  }

  get isInterrupted(): boolean {
    return Atomics.load(this.interruptedAtMs, 0) !== 0n;
  }

  interrupt(): void {
    Atomics.compareExchange(this.interruptedAtMs, 0, 0n, BigInt(Math.floor(nowMs())));
  }

  /** Ends `ms` from now, even if that is later than this deadline. */
  endingIn(ms: number): Deadline {
    return new Deadline({ ...this, atMs: nowMs() + ms });
  }

  /** Ends `ms` from now, or with this deadline. */
  within(ms = Number.POSITIVE_INFINITY): Deadline {
    return new Deadline({ ...this, atMs: Math.min(this.atMs, nowMs() + ms) });
  }

  /** For work that saves what was found: it outlasts an interrupt by a few seconds. */
  forSaving(): Deadline {
    return new Deadline({ ...this, afterInterruptMs: savingMs });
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
