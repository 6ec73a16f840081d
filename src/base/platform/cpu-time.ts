/**
 * The CPU time of this thread. It does not advance while other programs use the CPUs, the process is stopped or the
 * machine sleeps. So it distinguishes an event handler that never returns from a slow machine.
 */
import { openSync, readFileSync, readSync } from 'node:fs';

export interface CpuClock {
  /** Milliseconds of CPU time so far. */
  readonly read: () => number;
  /** A factor for time limits. More than 1 if the clock also counts other threads. */
  readonly overcountFactor: number;
}

interface Usage {
  readonly user: number;
  readonly system: number;
}

/** Available from Node 22.19 and 23.9. */
type ThreadUsage = { readonly threadCpuUsage?: () => Usage };

const msOf = ({ user, system }: Usage): number => (user + system) / 1_000;

/** Of another thread of this process, by its id in Linux. 0 if that thread is gone, and on other systems. */
export function threadCpuMs(threadId: number): number {
  try {
    return Number.parseInt(readFileSync(`/proc/self/task/${threadId}/schedstat`, 'latin1'), 10) / 1_000_000;
  } catch {
    return 0;
  }
}

/** `schedstat` is the file in which Linux keeps the time of the thread that opens it. */
export function createCpuClock(
  { threadCpuUsage }: ThreadUsage = process as ThreadUsage,
  schedstat = '/proc/thread-self/schedstat',
): CpuClock {
  if (threadCpuUsage !== undefined) return { read: () => msOf(threadCpuUsage()), overcountFactor: 1 };
  const cpuUsage = process.cpuUsage.bind(process);
  try {
    const file = openSync(schedstat, 'r');
    const text = Buffer.alloc(64);
    // The first of its numbers is in nanoseconds.
    return {
      read: () => Number.parseInt(text.toString('latin1', 0, readSync(file, text, 0, text.length, 0)), 10) / 1_000_000,
      overcountFactor: 1,
    };
  } catch {
    return { read: () => msOf(cpuUsage()), overcountFactor: 10 };
  }
}
