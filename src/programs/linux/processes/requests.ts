/**
 * Follows each thread from its read of a TCP socket to its next write to one, as from a request to the answer. Each
 * system call in between is a step that a hold may delay. The read is no step, because its connection can be held instead.
 *
 * Each atomic instruction is a step too, because a free lock makes no call. That needs single steps, so it counts only
 * while a hold waits for one, and only in a process in which several threads read or wait for requests.
 *
 * A held thread stays slow until it answers, because another thread may need two delays to overtake it:
 *
 * 1. A takes id 1, locks the log, and is delayed after its write to the log.
 * 2. B takes id 2, and waits for the lock.
 * 3. A unlocks the log, wakes B, and is delayed again.
 * 4. B commits before A.
 */
import type { Call } from '../kernel/call.ts';
import type { Kernel, LinuxProcess, Thread } from '../kernel/kernel.ts';
import type { Wait } from '../kernel/wait.ts';
import { stops } from '../tracer/ptrace.ts';

/** Each delay is this share of the rest of the hold, so any number of delays ends within the hold. */
const delayShare = 1 / 8;

const epollWaits = new Set(['epoll_wait', 'epoll_pwait', 'epoll_pwait2']);

interface Request {
  /** The latest read, and the number of its event. */
  readonly read: Call;
  readonly event: number;
  /** In the past, unless the thread is held. */
  slowUntilNs: number;
}

export class ThreadRequests {
  readonly #kernel: Kernel;
  readonly #open = new WeakMap<Thread, Request>();
  readonly #firstReaders = new WeakMap<LinuxProcess, Thread>();
  readonly #withSeveralReaders = new WeakSet<LinuxProcess>();

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  onRead(read: Call): void {
    const { thread } = read;
    const slowUntilNs = this.#open.get(thread)?.slowUntilNs ?? 0;
    this.#open.set(thread, { read, event: this.#kernel.machine.steps.event(), slowUntilNs });
    this.#addReader(read);
  }

  #addReader({ thread, process }: Call): void {
    if (this.#firstReaders.getOrInsert(process, thread) === thread) return;
    this.#withSeveralReaders.add(process);
    this.#kernel.machine.steps.offerLocks();
  }

  onWrite({ thread }: Call): void {
    this.#open.delete(thread);
  }

  /** Returns the delay of the thread after this call, if it is held. */
  delayAfter(call: Call): Wait | undefined {
    const { thread, process } = call;
    // Without load, one thread of Go reads all requests, but the others poll for them too.
    if (epollWaits.has(call.name)) this.#addReader(call);
    const request = this.#open.get(thread);
    if (request === undefined || request.read === call) return undefined;
    const hasEnded = process.isDying || !process.threads.has(thread);
    if (hasEnded) return undefined;
    return this.#delay(request, this.#kernel.machine.steps.takeStep('thread', request.event));
  }

  /** Returns the delay of a thread that is held at a lock, or the ptrace stop that came first. Undefined if it is to run on. */
  stepToLock(thread: Thread): number | Wait | undefined {
    const request = this.#open.get(thread);
    if (request === undefined || !this.#withSeveralReaders.has(thread.process)) return undefined;
    const { steps } = this.#kernel.machine;
    const { tracee } = thread;
    while (steps.watchInstruction(request.event)) {
      const stop = tracee.singleStep();
      if (stop !== stops.singleStep) return stop;
      const heldUs = tracee.steppedInstruction === 'atomic' ? steps.takeStep('lock', request.event) : 0;
      if (heldUs > 0) return this.#delay(request, heldUs);
    }
    return undefined;
  }

  /** `heldUs` is the length of a hold that begins at this step, or 0. */
  #delay(request: Request, heldUs: number): Wait | undefined {
    const { nowNs } = this.#kernel.clock;
    if (heldUs > 0) request.slowUntilNs = nowNs + heldUs * 1e3;
    // Timers fire at whole milliseconds, so a shorter delay could outlast the hold.
    const delayMs = Math.floor(((request.slowUntilNs - nowNs) * delayShare) / 1e6);
    return delayMs > 0 ? { queues: [], deadlineNs: nowNs + delayMs * 1e6, interruption: 'none' } : undefined;
  }
}
