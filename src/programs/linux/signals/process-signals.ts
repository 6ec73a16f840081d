/**
 * Emulates the signals of one process: actions, masks and pending signals. The real kernel only builds signal frames,
 * and no signal is blocked there. The reason: tutti makes `rdtsc` raise SIGSEGV in order to emulate it, and if SIGSEGV
 * were blocked, the kernel would reset the program's handler for it.
 */
import { initPid, type LinuxProcess, type Thread } from '../kernel/kernel.ts';
import type { CValue } from '../kernel/struct.ts';
import { WaitQueue } from '../kernel/wait.ts';
import {
  ignoredByDefault,
  maskHas,
  maskOf,
  SA_NODEFER,
  SA_RESETHAND,
  SA_RESTART,
  SIG_DFL,
  SIG_IGN,
  SIGABRT,
  SIGCONT,
  SIGKILL,
  SIGRTMIN,
  type sigaction,
  siginfo,
  stopByDefault,
  unblockable,
} from './signal.ts';

type Action = CValue<typeof sigaction>;

interface Pending {
  readonly signal: number;
  readonly info: Buffer;
  /** Undefined if any thread may take the signal. */
  readonly thread: Thread | undefined;
}

const defaultAction: Action = { handler: SIG_DFL, flags: 0, restorer: 0n, mask: 0n };

export class ProcessSignals {
  /** Woken when the process stops or continues. */
  readonly jobControl = new WaitQueue();
  /** The signal that has stopped or continued the process, until wait(2) reports it. */
  jobControlSignal: number | undefined;
  /** Whether process 1 has survived a SIGABRT for one of its threads, as abort(3) sends it. */
  isAborting = false;
  readonly #process: LinuxProcess;
  /** Woken by each signal, for sigtimedwait(2) and signalfd(2). */
  readonly #arrivals: WaitQueue;
  readonly #actions: Map<number, Action>;
  readonly #masks = new Map<Thread, bigint>();
  readonly #masksAfterHandler = new Map<Thread, bigint>();
  /** In the order of delivery: signals for one thread first, then by number, then by age. */
  #pending: Pending[] = [];

  constructor(process: LinuxProcess, parent: ProcessSignals | undefined, arrivals: WaitQueue) {
    this.#process = process;
    this.#arrivals = arrivals;
    this.#actions = new Map(parent === undefined ? [] : parent.#actions);
  }

  action(signal: number): Action {
    return this.#actions.get(signal) ?? defaultAction;
  }

  setAction(signal: number, action: Action): void {
    this.#actions.set(signal, { ...action, mask: action.mask & ~unblockable });
    if (this.#ignores(signal)) this.#discard((pending) => pending.signal === signal);
    this.#route();
  }

  /** execve(2) keeps ignored signals ignored. */
  resetHandlers(): void {
    for (const [signal, { handler }] of this.#actions) {
      this.setAction(signal, { ...defaultAction, handler: handler === SIG_IGN ? SIG_IGN : SIG_DFL });
    }
  }

  catches(signal: number): boolean {
    return this.action(signal).handler > SIG_IGN;
  }

  mask(thread: Thread): bigint {
    return this.#masks.get(thread) ?? 0n;
  }

  setMask(thread: Thread, mask: bigint): void {
    this.#masks.set(thread, mask & ~unblockable);
    this.#route();
  }

  /** The next handler runs under the current mask, and `mask` applies when that handler returns. */
  setMaskAfterHandler(thread: Thread, mask: bigint): void {
    this.#masksAfterHandler.set(thread, mask);
  }

  removeThread(thread: Thread): void {
    this.#masks.delete(thread);
    this.#discard((pending) => pending.thread === thread);
    this.#route();
  }

  /** `info` is a `siginfo_t`. Only real-time signals are queued more than once. */
  send(info: Buffer, thread?: Thread): void {
    const { signal } = siginfo.decode(info);
    if (signal === 0 || this.#process.isDying) return;
    if (signal === SIGCONT) this.#continue();
    if (maskHas(stopByDefault, signal)) this.#discard((pending) => pending.signal === SIGCONT);
    if (signal >= SIGRTMIN || !this.#pending.some((other) => other.signal === signal && other.thread === thread)) {
      this.#pending.push({ signal, info, thread });
      this.#pending.sort((a, b) => Number(!a.thread) - Number(!b.thread) || a.signal - b.signal);
    }
    this.#route();
    this.#arrivals.wake();
  }

  isPending(info: Buffer): boolean {
    return this.#pending.some((pending) => pending.info === info);
  }

  withdraw(info: Buffer): void {
    this.#discard((pending) => pending.info === info);
  }

  pendingMask(thread: Thread): bigint {
    return maskOf(...this.#pendingFor(thread).map(({ signal }) => signal));
  }

  /** Removes the first pending signal of `mask`, without running a handler. */
  take(thread: Thread, mask: bigint): Buffer | undefined {
    const first = this.#pendingFor(thread).find(({ signal }) => maskHas(mask, signal));
    this.#discard((pending) => pending === first);
    return first?.info;
  }

  hasHandlerToRun(thread: Thread): boolean {
    return this.#nextCaught(thread) !== undefined;
  }

  /**
   * Stacks one frame for each signal that the thread can take. `SA_RESTART` of the first handler decides whether the
   * interrupted call is repeated.
   */
  runHandlers(thread: Thread, isRestartable: boolean): void {
    let next = this.#nextCaught(thread);
    if (isRestartable && (next === undefined || this.action(next.signal).flags & SA_RESTART))
      thread.tracee.restartCall();
    for (; next !== undefined; next = this.#nextCaught(thread)) {
      this.#pending = this.#pending.toSpliced(this.#pending.indexOf(next), 1);
      this.enterHandler(thread, next.signal, next.info);
    }
  }

  enterHandler(thread: Thread, signal: number, info: Buffer): void {
    const action = this.action(signal);
    thread.tracee.enterHandler(signal, info, this.#masksAfterHandler.get(thread) ?? this.mask(thread));
    thread.tracee.signalMask = 0n;
    this.#masksAfterHandler.delete(thread);
    if (action.flags & SA_RESETHAND) this.#actions.set(signal, { ...action, handler: SIG_DFL });
    this.setMask(thread, this.mask(thread) | action.mask | (action.flags & SA_NODEFER ? 0n : maskOf(signal)));
  }

  #pendingFor(thread: Thread): Pending[] {
    return this.#pending.filter((pending) => (pending.thread ?? thread) === thread);
  }

  #nextCaught(thread: Thread): Pending | undefined {
    for (const pending of this.#pending)
      if (this.catches(pending.signal) && this.#recipient(pending) === thread) return pending;
    return undefined;
  }

  /** Linux prefers the main thread, and Python relies on that. */
  #recipient({ signal, thread }: Pending): Thread | undefined {
    for (const candidate of thread === undefined ? this.#masks.keys() : [thread])
      if (!maskHas(this.mask(candidate), signal)) return candidate;
    return undefined;
  }

  /** Acts on each signal that is not blocked. Runs after every change of masks, actions or pending signals. */
  #route(): void {
    for (const pending of this.#pending) {
      const recipient = this.#recipient(pending);
      if (recipient === undefined || (this.#process.isStopped && pending.signal !== SIGKILL)) continue;
      if (this.catches(pending.signal)) recipient.interrupt?.();
      else this.#actWithoutHandler(pending);
    }
  }

  #actWithoutHandler(pending: Pending): void {
    const { signal } = pending;
    this.#discard((other) => other === pending);
    if (this.#ignores(signal) || this.#process.isDying) return;
    // No signal has a default action for process 1: see pid_namespaces(7).
    if (this.#process.pid === initPid) this.isAborting ||= signal === SIGABRT && pending.thread !== undefined;
    else if (maskHas(stopByDefault, signal)) this.#changeJobState(signal);
    else this.#process.kernel.terminate(this.#process, { signal });
  }

  #ignores(signal: number): boolean {
    const { handler } = this.action(signal);
    return handler === SIG_IGN || (handler === SIG_DFL && maskHas(ignoredByDefault, signal));
  }

  #continue(): void {
    this.#discard(({ signal }) => maskHas(stopByDefault, signal));
    if (this.#process.isStopped) this.#changeJobState(SIGCONT);
  }

  #changeJobState(signal: number): void {
    this.#process.isStopped = signal !== SIGCONT;
    if (this.#process.isStopped) this.#process.stops.wake();
    this.jobControlSignal = signal;
    this.jobControl.wake();
  }

  #discard(matches: (pending: Pending) => boolean): void {
    this.#pending = this.#pending.filter((pending) => !matches(pending));
  }
}
