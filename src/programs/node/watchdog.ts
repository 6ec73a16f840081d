/**
 * Watches a thread during one time slice: its CPU time, its memory, and whether it still exists. A busy thread answers
 * no messages, so its CPU time comes from /proc, and its stack from a Node diagnostic report.
 */

import { msOf, threadCpuMs } from '../../base/platform/cpu-time.ts';
import { callSite } from '../../simulator/sandbox/stack-trace.ts';
import { handlerLimitMs, realNowMs } from '../../simulator/sandbox/time-limit.ts';
import { exceedsMemory } from '../machine/memory-limit.ts';

/** A program did not respond. The message is a phrase that follows the program's name. */
export class NoAnswer extends Error {
  override readonly name = 'NoAnswer';

  constructor(description: string, stack: string) {
    super(description);
    this.stack = stack;
  }
}

/** During one time slice, the process may grow by this multiple of its memory limit. Buffers lie outside the heap. */
const growthFactor = 4;

/** A program may wait this long for something outside the simulation. */
const maxBlockedMs = 20_000;

/**
 * A thread that has run out of memory has no stack, so samples are taken earlier: after this much CPU time or growth.
 * Both thresholds then double. A sample is expensive, so both lie above what loading a large library takes.
 */
const firstReportMs = 2_000;
const firstReportBytes = 2 ** 27;

/** The tries for one stack sample. A report taken between two microtasks has no stack. */
const maxReports = 10;
const maxReportsAtLimit = 100;

/** The part of a diagnostic report that has the stacks of worker threads. */
interface Report {
  readonly workers?: readonly {
    readonly header: { readonly threadId: number };
    readonly javascriptStack: { readonly stack: readonly string[] };
  }[];
}

/** Saved before the guard replaces it. */
const { cpuUsage } = process;

/** Only Linux measures another thread. Elsewhere, the thread is charged a tenth of the time of the whole process. */
function clockOf(linuxThreadId: number): () => number | undefined {
  if (threadCpuMs(linuxThreadId) === undefined) return () => msOf(cpuUsage()) / 10;
  return () => threadCpuMs(linuxThreadId);
}

export class Watchdog {
  readonly #threadId: number;
  readonly #memoryMb: number;
  readonly #limitMs = handlerLimitMs();
  readonly #readClock: () => number | undefined;
  readonly #startMs: number;
  readonly #startBytes = process.memoryUsage.rss();
  #usedMs = 0;
  #idleMs = 0;
  #nextReportMs = firstReportMs;
  #nextReportBytes = firstReportBytes;
  #stack = '';

  constructor(threadId: number, linuxThreadId: number, memoryMb: number) {
    this.#memoryMb = memoryMb;
    this.#threadId = threadId;
    this.#readClock = clockOf(linuxThreadId);
    this.#startMs = this.#readMs();
  }

  /**
   * Call this again and again, `passedMs` after the last time.
   *
   * @throws NoAnswer once the thread has worked or waited for too long, or is gone.
   */
  check(passedMs: number): void {
    const usedMs = this.#readMs() - this.#startMs;
    this.#idleMs = usedMs - this.#usedMs < 1 ? this.#idleMs + passedMs : 0;
    this.#usedMs = usedMs;
    const grownBytes = process.memoryUsage.rss() - this.#startBytes;
    if (usedMs > Math.min(this.#nextReportMs, this.#limitMs) || grownBytes > this.#nextReportBytes) {
      this.#nextReportMs *= 2;
      this.#nextReportBytes *= 2;
      this.#stack = sampleStack(this.#threadId, usedMs > this.#limitMs ? maxReportsAtLimit : maxReports) ?? this.#stack;
    }
    if (usedMs > this.#limitMs)
      this.#end(`does not become idle within ${this.#limitMs / 1_000} s of CPU time (limits.handler)`);
    if (grownBytes > growthFactor * this.#memoryMb * 2 ** 20) this.#end('takes more and more memory');
    if (this.#idleMs > maxBlockedMs) this.#end('waits for something that is not simulated');
  }

  #end(description: string): never {
    throw new NoAnswer(description, this.#stack);
  }

  /** Reading fails once the thread is gone: Node ends a thread whose heap is full. */
  #readMs(): number {
    return this.#readClock() ?? this.#end(exceedsMemory(this.#memoryMb));
  }
}

/** A try asks every thread for its report. With 40 clients, ten tries delayed the answer to Ctrl-C by 3 s. */
const quickSampleMs = 300;

/** For a user who waits. The stack of a finding must not depend on wall time, so it cannot come from here. */
export function sampleStackQuickly(threadId: number): string | undefined {
  return sampleStack(threadId, maxReports, realNowMs() + quickSampleMs);
}

/** Undefined unless one of the tries finds the thread in the user's code. */
function sampleStack(threadId: number, maxTries: number, untilMs = Number.POSITIVE_INFINITY): string | undefined {
  for (let tries = 0; tries < maxTries && realNowMs() < untilMs; tries++) {
    const stack = stackOf(threadId);
    if (callSite({ stack }) !== undefined) return stack;
  }
  return undefined;
}

/** The stack of a thread as the text of an error. */
function stackOf(threadId: number): string {
  const { report } = process as { report: { excludeNetwork?: boolean; getReport(): object } };
  // Otherwise the report looks up the names of all connected machines.
  report.excludeNetwork = true;
  const { workers = [] } = report.getReport() as Report;
  const { stack = [] } = workers.find(({ header }) => header.threadId === threadId)?.javascriptStack ?? {};
  return stack.map((frame) => `    ${frame.replace('at  (', 'at <anonymous> (')}`).join('\n');
}
