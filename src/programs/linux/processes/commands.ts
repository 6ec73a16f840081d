/**
 * Runs a command beside the program, as `docker exec` does. Its process has the program's user, environment and working
 * directory, no parent, its own session and its own standard streams.
 */
import { defined } from '../../../base/assert.ts';
import type { CommandEvent } from '../../machine/guest.ts';
import { StandardInput, StandardOutput } from '../descriptors/standard-streams.ts';
import { descriptorsOf } from '../descriptors/table.ts';
import { findOnPath } from '../files/executable.ts';
import type { Call, Result } from '../kernel/call.ts';
import { CallFailure, errorName } from '../kernel/errno.ts';
import type { ExitStatus, Kernel, LinuxProcess, Subsystem } from '../kernel/kernel.ts';
import { SIGKILL } from '../tracer/ptrace.ts';
import { environmentOf, executeProgram } from './exec.ts';
import { exitOf } from './exit.ts';
import { ProcessTree } from './process-tree.ts';

/** A shell reports a missing command with this code. */
const cannotStartCode = 127;

export class Commands implements Subsystem {
  readonly #kernel: Kernel;
  readonly #running = new Map<LinuxProcess, (status: ExitStatus) => void>();

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  /** The first call of a new process. */
  start(call: Call, { words, env, timeoutUs, print, write, onStartError, onEnd }: CommandEvent): Result {
    const { process } = call;
    const { clock } = this.#kernel;
    Object.assign(this.#kernel.get(ProcessTree).of(process), { groupId: process.pid, sessionId: process.pid });
    descriptorsOf(process).add(new StandardInput());
    for (const stream of ['stdout', 'stderr'] as const)
      descriptorsOf(process).add(new StandardOutput(print, (bytes) => write?.(stream, bytes)));
    let hasTimedOut = false;
    const timer = clock.setTimer(clock.nowNs + timeoutUs * 1_000, () => {
      hasTimedOut = true;
      this.#killSession(process.pid);
    });
    this.#running.set(process, (status) => {
      clock.cancel(timer);
      onEnd(hasTimedOut ? 'timeout' : exitOf(status));
    });
    const error = executeFromPath(call, words, env);
    if (error === undefined) return 0;
    onStartError?.(error);
    print(`execve of ${words[0]} fails with ${error}`);
    this.#kernel.terminate(process, { code: cannotStartCode });
    return 0;
  }

  onProcessExit(process: LinuxProcess): void {
    this.#running.get(process)?.(defined(process.status, 'the exit status'));
    this.#running.delete(process);
  }

  #killSession(sessionId: number): void {
    const tree = this.#kernel.get(ProcessTree);
    for (const process of this.#kernel.processes.values())
      if (tree.of(process).sessionId === sessionId) this.#kernel.terminate(process, { signal: SIGKILL });
  }
}

/** Returns the name of the error, if any. */
function executeFromPath(call: Call, words: readonly string[], env: CommandEvent['env']): string | undefined {
  const { processSpec } = call.kernel;
  try {
    const path = findOnPath(call.process, defined(words[0], 'the command'), processSpec.env.PATH);
    const result = executeProgram(
      call,
      path,
      words,
      environmentOf({ ...processSpec, env: { ...processSpec.env, ...env } }),
    );
    return result < 0 ? errorName(result) : undefined;
  } catch (failure) {
    if (failure instanceof CallFailure) return failure.errno;
    throw failure;
  }
}
