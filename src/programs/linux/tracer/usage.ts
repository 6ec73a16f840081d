/**
 * Measures the real CPU time of a program, for reports. getrusage(2) does not count the program's processes,
 * because no real parent waits for them.
 */
import type { LinuxProcess, Subsystem, Thread } from '../kernel/kernel.ts';
import { timespec } from '../kernel/struct.ts';
import { libc } from './libc.ts';

export class UsageMeter implements Subsystem {
  readonly #realPids = new Map<LinuxProcess, number>();
  #endedMs = 0;

  get cpuMs(): number {
    return [...this.#realPids.values()].reduce((sum, realPid) => sum + cpuMsOf(realPid), this.#endedMs);
  }

  onThreadStart({ process, tracee }: Thread): void {
    this.#realPids.set(process, tracee.realPid);
  }

  onThreadExit({ process, tracee }: Thread): void {
    if (process.threads.size > 0) return;
    this.#realPids.delete(process);
    this.#endedMs += cpuMsOf(tracee.realPid);
  }

  onKill(): void {
    this.#endedMs = this.cpuMs;
    this.#realPids.clear();
  }
}

const CPUCLOCK_SCHED = 2;

/** Reads the clock of clock_getcpuclockid(3), which also counts ended threads. 0 if the process is gone. */
function cpuMsOf(realPid: number): number {
  const bytes = Buffer.alloc(timespec.size);
  libc().clock_gettime((~realPid << 3) | CPUCLOCK_SCHED, bytes);
  const { seconds, nanoseconds } = timespec.decode(bytes);
  return seconds * 1e3 + nanoseconds / 1e6;
}
