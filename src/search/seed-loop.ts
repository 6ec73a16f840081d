/**
 * The loop over the runs of an exploration. It hands jobs to workers, passes on their failures, repeats some runs to
 * check that they are deterministic, and stops at an interrupt or a bug. Its results do not depend on the workers'
 * speed.
 */

import { assert } from '../base/assert.ts';
import { itemAt } from '../base/lists.ts';
import type { Deadline } from '../harness/deadline.ts';
import { formatDuration } from '../scenario/index.ts';
import { FailureAnnouncer, type ShowListener } from './failure-announcer.ts';
import { type FailureListener, FailureLog, recordOf } from './failure-log.ts';
import type { Attempt, Job, JobRunner } from './job.ts';
import { JobOrder } from './job-order.ts';
import type { RunRecord, RunWithoutResult, Suite } from './results.ts';
import { type DispatchOptions, RunDispatcher, type RunListener } from './run-dispatcher.ts';
import { RunLog } from './run-log.ts';
import { onEachWorker, type Pool } from './workers/pool.ts';
import type { RanReply, RunRequest, SeedReply } from './workers/seed-tasks.ts';

export interface SeedListener extends RunListener, FailureListener, ShowListener {
  onRun?(ran: RunRecord): void;
}

export interface SeedLoopOptions extends DispatchOptions {
  /** The fraction of runs to repeat and compare, in parts per million. Any fraction above 0 includes the first run. */
  readonly selfCheckPpm: number;
  readonly stopOnFirst: boolean;
  /** Once this deadline is interrupted, no more runs start. */
  readonly deadline: Deadline;
  readonly listener: SeedListener;
}

export class SeedLoop {
  readonly order: JobOrder;
  readonly log: RunLog;
  readonly failures: FailureLog;
  readonly dispatcher: RunDispatcher;
  readonly #announcer: FailureAnnouncer;
  readonly #suites: readonly Suite[];
  readonly #workers: number;
  readonly #options: SeedLoopOptions;
  readonly #inProgress = new Set<Job>();

  constructor(suites: readonly Suite[], pool: Pool, options: SeedLoopOptions) {
    this.order = new JobOrder(suites.length, options.stopOnFirst);
    this.log = new RunLog(this.order);
    this.failures = new FailureLog(suites, this.order, options.listener);
    this.dispatcher = new RunDispatcher(suites, pool, options);
    this.#announcer = new FailureAnnouncer(this.failures, this.order, this.dispatcher, options.listener);
    this.#suites = suites;
    this.#workers = pool.size;
    this.#options = options;
  }

  get isInterrupted(): boolean {
    return this.#options.deadline.isInterrupted;
  }

  /**
   * Runs the jobs on all workers. If the iterator yields a promise, the worker awaits it and then takes the next item.
   */
  async run(jobs: Iterator<Job | Promise<unknown>>): Promise<void> {
    await onEachWorker(this.#workers, (worker) => {
      const job = this.isInterrupted || this.dispatcher.bug !== undefined ? undefined : this.#nextOf(jobs);
      return job === undefined || job instanceof Promise ? job : this.#runAndCheck(worker, job);
    });
    assert(this.#inProgress.size === 0, 'each job has ended when the workers are idle');
  }

  /** Repeats each of these runs to check that it is deterministic, unless it was already checked. */
  async selfCheck(runs: readonly RunRecord[]): Promise<void> {
    const { deadline } = this.#options;
    const queue = [...new Set(runs)].filter((ran) => ran.selfCheck === undefined);
    await onEachWorker(this.#workers, (worker) => {
      const ran = deadline.hasPassed || this.dispatcher.bug !== undefined ? undefined : queue.shift();
      return ran && this.#selfCheck(worker, ran, deadline);
    });
  }

  #nextOf(jobs: Iterator<Job | Promise<unknown>>): Job | Promise<unknown> | undefined {
    while (!this.order.isStoppedByFailure) {
      const step = jobs.next();
      if (step.done === true) break;
      if (step.value instanceof Promise || !this.log.setupErrors.has(step.value.suite)) return step.value;
    }
    return undefined;
  }

  async #runAndCheck(worker: number, job: Job): Promise<void> {
    this.#inProgress.add(job);
    await job.run(this.#runnerOf(worker, job)).finally(() => this.#inProgress.delete(job));
    await this.#announcer.showDue(worker, this.#inProgress);
    if (itemAt(this.#suites, job.suite).isRegression || !isSelfChecked(job.jobIndex, this.#options.selfCheckPpm))
      return;
    const ran = this.log.lastRunOf(job);
    // Postpone the determinism check of a test plan's first job until the search ends, to report findings sooner.
    if (ran === undefined || job.measuresProfile) return;
    await this.#selfCheck(worker, ran, job.deadline);
  }

  #runnerOf(worker: number, job: Job): JobRunner {
    let runs = 0;
    const hasEnded = ({ deadline }: RunRequest) =>
      deadline.hasPassed ||
      this.dispatcher.bug !== undefined ||
      this.log.setupErrors.has(job.suite) ||
      this.order.hasStopped(job);
    return {
      attempt: async (request) => (runs++ > 0 && hasEnded(request) ? undefined : this.#attempt(worker, job, request)),
      reject: (error) => this.log.addSetupError(job, error),
    };
  }

  async #attempt(worker: number, job: Job, request: RunRequest): Promise<Attempt | undefined> {
    const { suite, jobIndex, seed, planned } = request;
    const reply = await this.dispatcher.run(worker, request, this.failures.purposesUpTo(request), true);
    if (reply.kind === 'ran') return this.#addRun(job, request, reply);
    if (reply.kind === 'timed-out') return this.#addTimedOut(request, reply);
    if (reply.kind === 'worker-died')
      return this.#addRunWithoutResult(request, { suite, jobIndex, seed, planned, why: reply.why });
    if (reply.kind === 'setup-error') this.log.addSetupError(request, reply.error);
    return undefined;
  }

  #addRun(job: Job, request: RunRequest, reply: RanReply): Attempt {
    const ran = this.log.addRun(request, reply);
    const { result } = ran;
    for (const found of reply.failures) this.failures.add(job, recordOf(found, request));
    this.#options.listener.onRun?.(ran);
    if (result.verdict === 'failed') this.order.stopAt(request);
    return { request, result, profile: reply.profile };
  }

  #addRunWithoutResult(request: RunRequest, run: RunWithoutResult): Attempt {
    this.log.addRunWithoutResult(run);
    this.order.stopAt(run);
    return { request, result: undefined, why: run.why };
  }

  #addTimedOut(
    request: RunRequest,
    { wallMs, virtualUs, events, usage, output, traffic }: Extract<SeedReply, { kind: 'timed-out' }>,
  ): Attempt | undefined {
    const { suite, jobIndex, seed, planned } = request;
    const timeoutMs = this.dispatcher.timeoutMsOf(request) ?? Number.POSITIVE_INFINITY;
    const seconds = (ms: number) => `${Math.round(ms / 1000)}s`;
    const reached = formatDuration(virtualUs - (virtualUs % 1000));
    const why = `unfinished after ${seconds(wallMs)}, at ${reached} of virtual time`;
    const run = { suite, jobIndex, seed, planned, why, spent: { wallMs, events, usage } };
    if (wallMs >= timeoutMs)
      return this.#addRunWithoutResult(request, { ...run, why: `${why}; --timeout sets this limit`, output, traffic });
    this.log.addRunCutOff(run);
    return undefined;
  }

  async #selfCheck(worker: number, ran: RunRecord, deadline: Deadline): Promise<void> {
    const reply = await this.dispatcher.repeat(worker, ran, this.log.generatedOf(ran), deadline);
    if (reply.kind !== 'checked') return;
    this.log.addSelfCheck(ran, reply.selfCheck);
    if (reply.selfCheck?.divergence !== undefined) this.order.stopAt(ran);
  }
}

/** Whether a job gets a determinism check: always the first job, then the given fraction of jobs, spread evenly. */
export function isSelfChecked(jobIndex: number, fractionPpm: number): boolean {
  if (fractionPpm === 0) return false;
  const upTo = (count: number) => Math.floor((count * fractionPpm) / 1_000_000);
  return jobIndex === 0 || upTo(jobIndex) > upTo(jobIndex - 1);
}
