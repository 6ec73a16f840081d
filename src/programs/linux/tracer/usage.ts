/**
 * Measures the real CPU time and memory of a program, for `test/bench/linux.ts`. getrusage(2) does not count the
 * program's processes, because no real parent waits for them.
 */
import { channel } from 'node:diagnostics_channel';
import { readFileSync } from 'node:fs';
import type { Subsystem, Thread } from '../kernel/kernel.ts';
import type { Sandbox } from './sandbox.ts';
import type { Watchdog } from './watchdog.ts';

export interface ProgramUsage {
  /** The number of ptrace stops. */
  readonly stops: number;
  readonly processorMs: number;
  /** The memory in use when the program ends. */
  readonly memoryMb: number;
}

/** Gets a `ProgramUsage` at the end of each program. */
export const usageChannel = channel('tutti:linux-usage');

export class UsageMeter implements Subsystem {
  readonly #sandbox: Sandbox;
  readonly #watchdog: Watchdog;
  readonly #threads = new Set<Thread>();
  #processorMs = 0;

  constructor(sandbox: Sandbox, watchdog: Watchdog) {
    this.#sandbox = sandbox;
    this.#watchdog = watchdog;
  }

  onThreadStart(thread: Thread): void {
    this.#threads.add(thread);
  }

  onThreadExit(thread: Thread): void {
    const { realTid } = thread.tracee;
    this.#threads.delete(thread);
    // The id is 0 if the real thread is already gone.
    if (realTid !== 0)
      this.#processorMs += Number.parseInt(readFileSync(`/proc/${realTid}/schedstat`, 'latin1'), 10) / 1e6;
  }

  onKill(): void {
    for (const thread of this.#threads) this.onThreadExit(thread);
    const usage: ProgramUsage = {
      stops: this.#sandbox.stopCount,
      processorMs: this.#processorMs,
      memoryMb: this.#watchdog.memoryMb,
    };
    usageChannel.publish(usage);
  }
}
