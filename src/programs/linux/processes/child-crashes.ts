/**
 * Reports each descendant of the program that dies of a crash signal. The machine sees the end of the program itself. A
 * command, such as a `ready` check, runs beside the program, so neither it nor its children count.
 */
import { posix } from 'node:path';
import { defined } from '../../../base/assert.ts';
import type { Kernel, LinuxProcess, Subsystem } from '../kernel/kernel.ts';
import { exitOf } from './exit.ts';
import { ForkBackoff } from './fork-backoff.ts';

/** Signals that report a bug or a failed assertion. Parents send others, such as SIGQUIT, to stop their children. */
const crashSignals = ['SIGABRT', 'SIGBUS', 'SIGFPE', 'SIGILL', 'SIGSEGV', 'SIGTRAP'];

export class ChildCrashReporter implements Subsystem {
  readonly #kernel: Kernel;
  #main: LinuxProcess | undefined;
  /** An orphan stays in this set, although it has lost its parent. */
  readonly #descendants = new WeakSet<LinuxProcess>();

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  onProcessStart(process: LinuxProcess): void {
    const { parent } = process;
    this.#main ??= process;
    if (parent !== undefined && (parent === this.#main || this.#descendants.has(parent)))
      this.#descendants.add(process);
  }

  onProcessExit(process: LinuxProcess): void {
    if (!this.#descendants.has(process)) return;
    const { signal } = exitOf(defined(process.status, 'the exit status'));
    if (signal === undefined || !crashSignals.includes(signal)) return;
    const isLoop = this.#kernel.get(ForkBackoff).countCrash();
    const { executable, pid, parentId } = process;
    this.#kernel.machine.process.recordChildCrash({ name: posix.basename(executable), signal, pid, parentId, isLoop });
  }
}
