/**
 * Watches a thread during one step: its processor time, its memory, and whether it still exists. A busy thread answers no
 * message, so the kernel counts its time, and a diagnostic report of Node interrupts it for its stack.
 */

import { type ProcessorClock, processorClock } from '../../simulator/sandbox/processor-time.ts';
import { callSite } from '../../simulator/sandbox/stack-trace.ts';
import { handlerLimitMs } from '../../simulator/sandbox/time-limit.ts';
import { memoryMb } from './channel.ts';

/** Why a program gave no answer. Completes a sentence that begins with its name. */
export class NoAnswer extends Error {
  override readonly name = 'NoAnswer';

  constructor(sentence: string, stack: string) {
    super(sentence);
    this.stack = stack;
  }
}

/** The process may grow this much during one step. Buffers lie outside the heap. */
const growthBytes = 2 ** 31;

/** A program may wait this long for something outside the simulation. */
const patienceMs = 20_000;

/** The first report is made after so much processor time, each later one after twice as long. */
const firstReportMs = 100;

/** Between two steps of a promise there is no stack. */
const maxReports = 10;
const maxLastReports = 100;

/** The part of a report of Node that says where its threads are. */
interface Report {
  readonly workers?: readonly {
    readonly header: { readonly threadId: number };
    readonly javascriptStack: { readonly stack: readonly string[] };
  }[];
}

export class Watchdog {
  readonly #threadId: number;
  readonly #limitMs = handlerLimitMs();
  readonly #processor: ProcessorClock;
  readonly #startMs: number;
  readonly #startBytes = process.memoryUsage.rss();
  #usedMs = 0;
  #idleMs = 0;
  #nextReportMs = firstReportMs;
  #stack = '';

  /** Without a valid `linuxThreadId`, the clock counts the whole process. */
  constructor(threadId: number, linuxThreadId: number) {
    this.#threadId = threadId;
    this.#processor = processorClock({}, `/proc/${process.pid}/task/${linuxThreadId}/schedstat`);
    this.#startMs = this.#readMs();
  }

  /**
   * Call this again and again, `passedMs` after the last time.
   *
   * @throws NoAnswer once the thread has worked or waited for too long, or is gone.
   */
  check(passedMs: number): void {
    const usedMs = (this.#readMs() - this.#startMs) / this.#processor.tolerance;
    this.#idleMs = usedMs - this.#usedMs < 1 ? this.#idleMs + passedMs : 0;
    this.#usedMs = usedMs;
    if (usedMs > Math.min(this.#nextReportMs, this.#limitMs)) {
      this.#nextReportMs *= 2;
      this.#sampleStack(usedMs > this.#limitMs ? maxLastReports : maxReports);
    }
    if (usedMs > this.#limitMs) this.#end(`does not become idle within ${this.#limitMs / 1_000} s of processor time`);
    if (process.memoryUsage.rss() - this.#startBytes > growthBytes) this.#end('takes more and more memory');
    if (this.#idleMs > patienceMs) this.#end('waits for something that is not simulated');
  }

  #end(sentence: string): never {
    throw new NoAnswer(sentence, this.#stack);
  }

  /** Node ends a thread whose heap is full. */
  #readMs(): number {
    try {
      return this.#processor.read();
    } catch {
      return this.#end(`needs more than ${memoryMb} MB of memory`);
    }
  }

  #sampleStack(maxTries: number): void {
    for (let tries = 0; tries < maxTries; tries++) {
      const stack = stackOf(this.#threadId);
      if (callSite({ stack }) === undefined) continue;
      this.#stack = stack;
      return;
    }
  }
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
