/**
 * The CPU time of threads. It does not advance while other programs use the CPUs, the process is stopped or the
 * machine sleeps. So it distinguishes an event handler that never returns from a slow machine.
 */
import { readFileSync } from 'node:fs';

export interface CpuClock {
  /** Milliseconds of CPU time so far. */
  read(): number;
}

/** Saved before the guard replaces it. */
const { threadCpuUsage } = process;

/** Of the thread that reads it. */
export const cpuClock: CpuClock = { read: () => msOf(threadCpuUsage()) };

export function msOf({ user, system }: NodeJS.CpuUsage): number {
  return (user + system) / 1_000;
}

/** Of another thread of this process, by its id in Linux. Undefined if that thread is gone, and on other systems. */
export function threadCpuMs(threadId: number): number | undefined {
  try {
    return Number.parseInt(readFileSync(`/proc/self/task/${threadId}/schedstat`, 'latin1'), 10) / 1_000_000;
  } catch {
    return undefined;
  }
}
