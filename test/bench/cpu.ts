import { readFileSync } from 'node:fs';

/** What Node 24 can tell of one thread; older ones cannot. */
interface ThreadUsage {
  threadCpuUsage?(): NodeJS.CpuUsage;
}

/** Of the thread that reads it, where there is Linux: nanoseconds on a processor come first. */
const schedulerFile = '/proc/thread-self/schedstat';

/**
 * CPU time of this thread, in microseconds: what one would wait for on a machine that does
 * nothing else, and steadier than the clock on a busy one. The engine's compiler and its collector
 * work beside it, on other cores, and keep nobody waiting. Where no thread can be told from the others, of all.
 */
export const cpuUs: () => number = clock();

function clock(): () => number {
  const { threadCpuUsage } = process as NodeJS.Process & ThreadUsage;
  if (threadCpuUsage !== undefined) {
    return () => {
      const { user, system } = threadCpuUsage.call(process);
      return user + system;
    };
  }
  const readUs = () => Number.parseInt(readFileSync(schedulerFile, 'latin1'), 10) / 1_000;
  try {
    if (readUs() > 0) return readUs;
  } catch {
    // Another system, or a kernel without statistics.
  }
  return () => process.cpuUsage().user;
}
