/**
 * Runs tasks in worker threads, or in the main thread if there are none. If a worker runs out of memory or is silent
 * for too long, only its current task is lost: the next task gets a new worker. The main thread is not watched.
 */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { assert } from '../../base/assert.ts';
import { shippedPath } from '../../base/installation/shipped-files.ts';
import { takeAbortedRun } from '../../run/index.ts';
import type { Deadline } from '../load/deadline.ts';
import { nowMs } from '../load/deadline.ts';
import { availableHeapMb } from './memory.ts';
import type { TaskWrapper } from './seed-tasks.ts';
import { openTaskRunner, type SuiteSource, type TaskResult, type TaskStatus, type WorkerTask } from './tasks.ts';
import { cutOffOf } from './time-limit.ts';

export interface PoolOptions {
  /** Number of threads. 0 runs tasks in the main thread. */
  readonly workers: number;
  /** The largest heap of a worker. The default is that of a Node process. */
  readonly maxHeapMb?: number | undefined;
  /** A worker that sends no message for longer than this is terminated. */
  readonly heartbeatTimeoutMs: number;
  /** Wraps each task. Used only if `workers` is 0. */
  readonly wrapTask?: TaskWrapper | undefined;
  /** Runs a task so that an interrupt ends it at once, and then returns undefined. Used only if `workers` is 0. */
  readonly withInterrupts?: ((task: () => TaskResult) => TaskResult | undefined) | undefined;
  /** Called with the output of protocol code in a worker thread. */
  readonly onOutput?: (text: string) => void;
}

type OnStatus = (status: TaskStatus) => void;

export interface Pool {
  /** Number of parallel tasks, at least 1. */
  readonly size: number;
  /** `worker` counts from 0. Each worker takes one task at a time. */
  run(task: WorkerTask, worker: number, onStatus?: OnStatus): Promise<TaskResult>;
  close(): Promise<void>;
}

/** `sources` are the scenarios and failure files that tasks refer to by index. */
export function openPool(sources: readonly SuiteSource[], options: PoolOptions): Pool {
  return options.workers === 0 ? singleThreadPool(sources, options) : new ThreadPool(sources, options);
}

function singleThreadPool(sources: readonly SuiteSource[], options: PoolOptions): Pool {
  const { wrapTask, withInterrupts = (task) => task() } = options;
  const taskRunner = openTaskRunner(sources, wrapTask);
  return {
    size: 1,
    async run(task, _worker, onStatus = () => undefined) {
      // Lets the process handle signals between tasks.
      await nextTurn();
      const startedMs = nowMs();
      const result = withInterrupts(() => taskRunner.run(task, onStatus));
      if (result !== undefined) return result;
      const progress = takeAbortedRun()?.progress();
      return { kind: 'given-up', cutOff: progress && cutOffOf('deadline', nowMs() - startedMs, progress, true) };
    },
    close: async () => undefined,
  };
}

/** A starting worker gets at least this timeout, because all workers load their protocols at the same time. */
const startTimeoutMs = 60_000;

class ThreadPool implements Pool {
  readonly size: number;
  readonly #start: () => WorkerThread;
  readonly #threads: (WorkerThread | undefined)[];

  constructor(sources: readonly SuiteSource[], options: PoolOptions) {
    this.size = options.workers;
    this.#start = () => new WorkerThread(sources, options);
    this.#threads = Array.from({ length: options.workers });
  }

  async run(task: WorkerTask, worker: number, onStatus?: OnStatus): Promise<TaskResult> {
    const previous = this.#threads[worker];
    const thread = previous === undefined || previous.hasFailed ? this.#start() : previous;
    this.#threads[worker] = thread;
    const reply = await thread.run(task, onStatus);
    if (thread.hasFailed) {
      this.#threads[worker] = undefined;
      // Not awaited, because a worker that cannot be ended must not delay the others.
      void thread.end();
    }
    return reply;
  }

  async close(): Promise<void> {
    await Promise.all(this.#threads.map((thread) => thread?.end()));
  }
}

const checksPerTimeout = 10;
const interruptPollMs = 100;
/** After an interrupt, a worker has this long to cut off its run and to report the findings. The report is due in 2 s. */
const interruptGraceMs = 1_200;

/** A thread with its current task. */
class WorkerThread {
  /** Whether the thread has died or gone silent. It may also die between tasks. */
  hasFailed = false;
  readonly #worker: Worker;
  readonly #heartbeatTimeoutMs: number;
  #isReady = false;
  #onReply: ((reply: TaskResult) => void) | undefined;
  #onStatus: OnStatus | undefined;
  #heartbeatTimer: NodeJS.Timeout | undefined;
  #interruptTimer: NodeJS.Timeout | undefined;
  #checksWithoutHeartbeat = 0;

  constructor(sources: readonly SuiteSource[], options: PoolOptions) {
    const { heartbeatTimeoutMs, onOutput } = options;
    this.#heartbeatTimeoutMs = heartbeatTimeoutMs;
    this.#worker = new Worker(shippedPath('dist/search/workers/worker.js'), {
      workerData: sources,
      resourceLimits: { maxOldGenerationSizeMb: heapPerWorkerMb(options) },
      stdout: true,
      stderr: onOutput !== undefined,
    });
    this.#worker.stdout.setEncoding('utf8').on('data', (text: string) => onOutput?.(text));
    if (onOutput !== undefined) this.#worker.stderr.setEncoding('utf8').on('data', onOutput);
    this.#worker
      .on('message', (message: 'ready' | TaskStatus | TaskResult) => {
        if (message === 'ready') {
          this.#started();
          return;
        }
        this.#checksWithoutHeartbeat = 0;
        if (
          message.kind === 'alive' ||
          message.kind === 'milestone' ||
          message.kind === 'found' ||
          message.kind === 'shrink-run' ||
          message.kind === 'smaller'
        )
          this.#onStatus?.(message);
        else this.#reply(message);
      })
      .on('error', (error: Error) => {
        const isMemory = 'code' in error && error.code === 'ERR_WORKER_OUT_OF_MEMORY';
        this.#fail(isMemory ? 'out of memory' : `its worker died: ${error.message}`);
      })
      .on('exit', (code) => this.#fail(`its worker exited unexpectedly with code ${code}`));
  }

  run(task: WorkerTask, onStatus: OnStatus | undefined): Promise<TaskResult> {
    assert(this.#onReply === undefined, 'a worker has one task at a time');
    return new Promise((resolve) => {
      this.#onStatus = onStatus;
      this.#onReply = resolve;
      this.#watchHeartbeat(
        this.#isReady ? this.#heartbeatTimeoutMs : Math.max(this.#heartbeatTimeoutMs, startTimeoutMs),
      );
      this.#watchInterrupt(task.deadline);
      this.#worker.postMessage(task);
    });
  }

  #started(): void {
    this.#isReady = true;
    if (this.#onReply !== undefined) this.#watchHeartbeat(this.#heartbeatTimeoutMs);
  }

  /**
   * Counts several short intervals instead of one long timeout. If the process is suspended, only one interval elapses,
   * so the worker is not wrongly declared dead.
   */
  #watchHeartbeat(ms: number): void {
    clearInterval(this.#heartbeatTimer);
    this.#checksWithoutHeartbeat = 0;
    this.#heartbeatTimer = setInterval(() => {
      if (++this.#checksWithoutHeartbeat < checksPerTimeout) return;
      // A missed heartbeat can be due to a busy machine. So it is not reported as a bug in tutti, even during startup.
      this.hasFailed = true;
      this.#reply({ kind: 'no-result', why: `its worker did not respond for ${ms / 1000}s` });
    }, ms / checksPerTimeout);
  }

  /**
   * A worker that is inside a long handler or boot cannot notice an interrupt, so the main thread abandons its task.
   */
  #watchInterrupt(deadline: Deadline): void {
    let waitedMs = 0;
    this.#interruptTimer = setInterval(() => {
      if (deadline.isInterrupted) waitedMs += interruptPollMs;
      if (waitedMs < interruptGraceMs) return;
      this.hasFailed = true;
      this.#reply({ kind: 'given-up' });
    }, interruptPollMs);
  }

  async end(): Promise<void> {
    await this.#worker.terminate();
  }

  #reply(reply: TaskResult): void {
    clearInterval(this.#heartbeatTimer);
    clearInterval(this.#interruptTimer);
    this.#onReply?.(reply);
    this.#onReply = undefined;
    this.#onStatus = undefined;
  }

  /** A worker that dies before it is ready is a bug in tutti, not the fault of a run. */
  #fail(why: string): void {
    this.hasFailed = true;
    const bug = { message: `a worker cannot start: ${why}`, stack: why };
    this.#reply(this.#isReady ? { kind: 'no-result', why } : { kind: 'bug', ...bug });
  }
}

/** An equal share of the available memory, between 256 MB and `maxHeapMb`. */
export function heapPerWorkerMb({ workers, maxHeapMb = 4096 }: Pick<PoolOptions, 'workers' | 'maxHeapMb'>): number {
  const partMb = Math.floor(availableHeapMb() / workers);
  return Math.min(maxHeapMb, Math.max(256, partMb));
}

/** Keeps each worker busy until `startTask` has no task for it. */
export async function onEachWorker(
  workers: number,
  startTask: (worker: number) => Promise<unknown> | undefined,
): Promise<void> {
  const work = async (_: unknown, worker: number) => {
    for (let task = startTask(worker); task !== undefined; task = startTask(worker)) await task;
  };
  await Promise.all(Array.from({ length: workers }, work));
}
