/** Connects the signals of each process to the scheduler. A handler starts only when its thread is stopped. */
import { constants } from 'node:os';
import { defined } from '../../../base/assert.ts';
import type { MachineEvent } from '../../machine/guest.ts';
import type { Call, Result } from '../kernel/call.ts';
import { errno, fail } from '../kernel/errno.ts';
import type { Kernel, LinuxProcess, Subsystem, Thread } from '../kernel/kernel.ts';
import { encode, u64 } from '../kernel/struct.ts';
import { type Blocking, WaitQueue } from '../kernel/wait.ts';
import { ProcessSignals } from './process-signals.ts';
import { maskHas, SI_USER, SIGABRT, SIGKILL, SIGPIPE, siginfo, siginfoFrom } from './signal.ts';

export class Signals implements Subsystem {
  /** Woken by each signal to any process: a signalfd may be shared between processes. */
  readonly arrivals = new WaitQueue();
  readonly #kernel: Kernel;
  readonly #processes = new WeakMap<LinuxProcess, ProcessSignals>();

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  of(process: LinuxProcess): ProcessSignals {
    return defined(this.#processes.get(process), 'the signal state of a process');
  }

  onEvent(event: MachineEvent): void {
    if (event.type !== 'signal') return;
    const [program] = this.#kernel.processes.values();
    const signal = constants.signals[event.name as NodeJS.Signals];
    if (program === undefined) return;
    // From outside its container, SIGKILL also ends process 1.
    if (signal === SIGKILL) this.#kernel.terminate(program, { signal });
    else this.of(program).send(encode(siginfo, { signal, code: SI_USER }));
  }

  onProcessStart(process: LinuxProcess): void {
    this.#processes.set(process, new ProcessSignals(process, process.parent && this.of(process.parent), this.arrivals));
  }

  onThreadStart(thread: Thread, creator: Thread | undefined): void {
    this.of(thread.process).setMask(thread, creator === undefined ? 0n : this.of(creator.process).mask(creator));
  }

  onExec(thread: Thread): void {
    this.of(thread.process).resetHandlers();
  }

  onThreadExit(thread: Thread): void {
    this.of(thread.process).removeThread(thread);
  }

  hasSignal(thread: Thread): boolean {
    return this.of(thread.process).hasHandlerToRun(thread);
  }

  onReturnToUserMode(thread: Thread, isRestartable: boolean): void {
    this.of(thread.process).runHandlers(thread, isRestartable);
  }

  /**
   * A signal from a CPU fault can be neither blocked nor ignored. In process 1, abort(3) survives its SIGABRT and then
   * faults on purpose. That exit counts as SIGABRT, because a database may abort after a disk error, but never segfault.
   */
  onCpuFault(thread: Thread, signal: number, info: Buffer): void {
    const signals = this.of(thread.process);
    if (signals.catches(signal) && !maskHas(signals.mask(thread), signal)) signals.enterHandler(thread, signal, info);
    else this.#kernel.terminate(thread.process, { signal: signals.isAborting ? SIGABRT : signal });
  }
}

export function signalsOf(process: LinuxProcess): ProcessSignals {
  return process.kernel.get(Signals).of(process);
}

export function raiseSigpipe({ process, thread }: Call): void {
  signalsOf(process).send(siginfoFrom(process, SIGPIPE), thread);
}

export function readSignalMask(call: Call, address: number, sizeBytes: number): bigint {
  return sizeBytes === u64.size ? call.memory.get(address, u64) : fail('EINVAL');
}

/** Runs `wait` under another mask, as sigsuspend(2) and ppoll(2) do. `wait` must return `EINTR`, not throw it. */
export function* withSignalMask({ process, thread }: Call, mask: bigint, wait: Blocking<Result>): Blocking<Result> {
  const signals = signalsOf(process);
  const original = signals.mask(thread);
  let result: Result | undefined;
  signals.setMask(thread, mask);
  try {
    result = yield* wait;
    return result;
  } finally {
    if (result === -errno.EINTR && signals.hasHandlerToRun(thread)) signals.setMaskAfterHandler(thread, original);
    else if (process.threads.has(thread)) signals.setMask(thread, original);
  }
}
