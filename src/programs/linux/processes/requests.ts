/**
 * Follows each thread from its read of a TCP socket to its next write to one, as from a request to the answer. Each
 * system call in between is a step that a hold may delay. The read is no step, because its connection can be held instead.
 *
 * A held thread stays slow until it answers, because another thread may need two delays to overtake it:
 *
 * 1. A takes id 1, locks the log, and is delayed after its write to the log.
 * 2. B takes id 2, and waits for the lock.
 * 3. A unlocks the log, wakes B, and is delayed again.
 * 4. B commits before A.
 */
import type { Call } from '../kernel/call.ts';
import type { Kernel, Thread } from '../kernel/kernel.ts';
import type { Wait } from '../kernel/wait.ts';

/** Each delay is this share of the rest of the hold, so any number of delays ends within the hold. */
const delayShare = 1 / 8;

interface Request {
  /** The latest read, and the number of its event. */
  readonly read: Call;
  readonly event: number;
  /** In the past, unless the thread is held. */
  slowUntilNs: number;
}

export class Requests {
  readonly #kernel: Kernel;
  readonly #open = new WeakMap<Thread, Request>();

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  onRead(read: Call): void {
    const slowUntilNs = this.#open.get(read.thread)?.slowUntilNs ?? 0;
    this.#open.set(read.thread, { read, event: this.#kernel.machine.steps.event(), slowUntilNs });
  }

  onWrite({ thread }: Call): void {
    this.#open.delete(thread);
  }

  /** Returns the delay of the thread after this call, if it is held. */
  delayAfter(call: Call): Wait | undefined {
    const { thread, process } = call;
    const request = this.#open.get(thread);
    if (request === undefined || request.read === call) return undefined;
    const hasEnded = process.isDying || !process.threads.has(thread);
    if (hasEnded) return undefined;
    const { machine, clock } = this.#kernel;
    const { nowNs } = clock;
    const heldUs = machine.steps.takeStep('thread', request.event);
    if (heldUs > 0) request.slowUntilNs = nowNs + heldUs * 1e3;
    // Timers fire at whole milliseconds, so a shorter delay could outlast the hold.
    const delayMs = Math.floor(((request.slowUntilNs - nowNs) * delayShare) / 1e6);
    return delayMs > 0 ? { queues: [], deadlineNs: nowNs + delayMs * 1e6, interruption: 'none' } : undefined;
  }
}
