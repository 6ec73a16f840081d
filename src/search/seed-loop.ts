/**
 * The way of a job, from top to bottom: a free worker takes it and makes its runs. Each run is logged, and its new
 * findings are saved and printed. Some runs are repeated, to check that they are deterministic. Only the order of
 * printing depends on the speed of the workers.
 */

import { itemAt } from '../base/lists.ts';
import { byMessage } from './failure-entries.ts';
import { type FailureListener, FailureLog, recordOf } from './failure-log.ts';
import { keyOfFailure } from './first-failures.ts';
import type { Attempt, Job, JobRunner } from './job.ts';
import { JobOrder } from './job-order.ts';
import type { Deadline } from './load/deadline.ts';
import type { ExplorationResults, RecordedFailure, RunRecord, RunWithoutResult, Suite } from './results.ts';
import { RunLog } from './run-log.ts';
import { onEachWorker, type Pool } from './workers/pool.ts';
import type { RanReply, RunRequest } from './workers/seed-tasks.ts';
import type { TaskResult } from './workers/tasks.ts';

/** The default timeout of a run is multiplied by its number of tests divided by this value, rounded up. */
const testsPerTimeout = 7;

export interface SeedListener extends FailureListener {
  onRunStart?(request: RunRequest, suite: Suite): void;
  /**
   * Called during a run with a notice for the user, e.g. that a program failed to start or a client keeps failing. The
   * first run also reports its progress this way. Each distinct text is reported once.
   */
  onNotice?(text: string, suite: Suite): void;
  /** Called even if the run has no result. */
  onRunEnd?(request: RunRequest, suite: Suite): void;
  onRun?(ran: RunRecord): void;
  /** Called to print the failures of one message, worst first, after `onFailure` and `onRun`. A key leads only once. */
  onShow?(group: readonly RecordedFailure[], suite: Suite): void;
}

export interface SeedLoopOptions {
  /** Name and version, for failure files. */
  readonly toolVersion: string;
  /** Whether every run keeps its trace, and every failed result gets its timeline. Regressions always do. */
  readonly buildsTimelines: boolean;
  /** The wall-time limit of one run. The default depends on the kind of system under test. */
  readonly timeoutMs?: number | undefined;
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
  /** A bug in tutti that a worker has reported. It ends the search. */
  bug: ExplorationResults['bug'];
  readonly #suites: readonly Suite[];
  readonly #pool: Pool;
  readonly #options: SeedLoopOptions;
  readonly #notices = new Set<string>();
  readonly #shownKeys = new Set<string>();

  constructor(suites: readonly Suite[], pool: Pool, options: SeedLoopOptions) {
    this.order = new JobOrder(suites.length, options.stopOnFirst);
    this.log = new RunLog(this.order);
    this.failures = new FailureLog(suites, this.order, options.listener);
    this.#suites = suites;
    this.#pool = pool;
    this.#options = options;
  }

  get isInterrupted(): boolean {
    return this.#options.deadline.isInterrupted;
  }

  /**
   * Runs the jobs on all workers. If the iterator yields a promise, the worker awaits it and then takes the next item.
   */
  async run(jobs: Iterator<Job | Promise<unknown>>): Promise<void> {
    await onEachWorker(this.#pool.size, (worker) => {
      const job = this.isInterrupted || this.bug !== undefined ? undefined : this.#nextOf(jobs);
      return job === undefined || job instanceof Promise ? job : this.#runAndCheck(worker, job);
    });
    this.#showNewFailures();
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
    await job.run(this.#runnerOf(worker, job));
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
      deadline.hasPassed || this.bug !== undefined || this.log.setupErrors.has(job.suite) || this.order.hasStopped(job);
    return {
      attempt: async (request) => (runs++ > 0 && hasEnded(request) ? undefined : this.#attempt(worker, request)),
      reject: (error) => this.log.addSetupError(job, error),
    };
  }

  async #attempt(worker: number, request: RunRequest): Promise<Attempt | undefined> {
    const { suite, jobIndex, seed, planned } = request;
    const reply = await this.#send(worker, request);
    if (reply.kind === 'ran' && reply.cutOff) return this.#addCutOff(request, reply, reply.cutOff);
    if (reply.kind === 'ran') return this.#addRun(request, reply);
    if (reply.kind === 'no-result')
      return this.#addRunWithoutResult(request, { suite, jobIndex, seed, planned, why: reply.why });
    if (reply.kind === 'setup-error') this.log.addSetupError(request, reply.error);
    return undefined;
  }

  async #send(worker: number, request: RunRequest): Promise<TaskResult> {
    const suite = itemAt(this.#suites, request.suite);
    const { toolVersion, buildsTimelines, listener } = this.#options;
    // The first runs of later scenarios overlap other runs, so their milestones would be mixed up.
    const isFirstScenario = suite === this.#suites.find(({ isRegression }) => !isRegression);
    const task = {
      ...request,
      toolVersion,
      buildsTimeline: buildsTimelines,
      timeoutMs: this.#timeoutMsOf(request),
      seen: this.failures.purposesUpTo(request),
      reportsMilestones: suite.hasPrograms && isFirstScenario && request.beginsPlan === true,
    };
    listener.onRunStart?.(request, suite);
    let provisional: RanReply | undefined;
    const reply = await this.#pool.run({ kind: 'run', ...task }, worker, (status) => {
      if (status.kind === 'notice') this.#notify(status.text, suite);
      if (status.kind === 'provisional') provisional = status.reply;
    });
    listener.onRunEnd?.(request, suite);
    if (reply.kind === 'bug') this.bug = reply;
    return reply.kind === 'given-up' ? (provisional ?? reply) : reply;
  }

  #addRun(request: RunRequest, reply: RanReply): Attempt {
    const ran = this.log.addRun(request, reply);
    const { result } = ran;
    for (const found of reply.failures) this.failures.add(recordOf(found, request));
    this.#options.listener.onRun?.(ran);
    if (result.verdict === 'failed') this.order.stopAt(request);
    // A search that stops reports only its earliest failed job, which is known once the other workers are idle.
    if (reply.failures.length > 0 && !this.order.isStoppedByFailure) this.#showNewFailures();
    return { request, result, profile: reply.profile };
  }

  #showNewFailures(): void {
    for (const group of byMessage(this.failures.shown, (found) => found)) {
      const [worst] = group;
      if (this.#shownKeys.has(keyOfFailure(worst))) continue;
      this.#shownKeys.add(keyOfFailure(worst));
      this.#options.listener.onShow?.(group, itemAt(this.#suites, worst.suite));
    }
  }

  #addRunWithoutResult(request: RunRequest, run: RunWithoutResult): Attempt {
    this.log.addRunWithoutResult(run);
    this.order.stopAt(run);
    return { request, result: undefined, why: run.why };
  }

  #addCutOff(request: RunRequest, reply: RanReply, cutOff: NonNullable<RanReply['cutOff']>): Attempt | undefined {
    const { suite, jobIndex, seed, planned } = request;
    const { by, why, output, traffic } = cutOff;
    const { wallMs, events, usage, verdict } = reply.result;
    if (verdict === 'failed') return this.#addRun(request, reply);
    const run = { suite, jobIndex, seed, planned, why, spent: { wallMs, events, usage } };
    if (by === 'timeout') return this.#addRunWithoutResult(request, { ...run, output, traffic });
    this.log.addRunCutOff(run);
    return undefined;
  }

  /** Repeats each of these runs to check that it is deterministic, unless it was already checked. */
  async selfCheck(runs: readonly RunRecord[]): Promise<void> {
    const { deadline } = this.#options;
    const queue = [...new Set(runs)].filter((ran) => ran.selfCheck === undefined);
    await onEachWorker(this.#pool.size, (worker) => {
      const ran = deadline.hasPassed || this.bug !== undefined ? undefined : queue.shift();
      return ran && this.#selfCheck(worker, ran, deadline);
    });
  }

  async #selfCheck(worker: number, ran: RunRecord, deadline: Deadline): Promise<void> {
    const { suite, jobIndex } = ran;
    const { seed, planned, digest, findings, limit, endedEarly } = ran.result;
    const run = { suite, jobIndex, seed, planned, generated: this.log.generatedOf(ran) };
    const task = { ...run, digest, findings, limit, endedEarly, deadline, timeoutMs: this.#timeoutMsOf(run) };
    const reply = await this.#pool.run({ kind: 'self-check', ...task }, worker);
    if (reply.kind === 'bug') this.bug = reply;
    if (reply.kind !== 'checked') return;
    this.log.addSelfCheck(ran, reply.selfCheck);
    if (reply.selfCheck?.divergence !== undefined) this.order.stopAt(ran);
  }

  #timeoutMsOf({ suite, planned = [] }: Pick<RunRequest, 'suite' | 'planned'>): number | undefined {
    const usualMs = itemAt(this.#suites, suite).cost.timeoutMs;
    const factor = Math.max(1, Math.ceil(planned.length / testsPerTimeout));
    return this.#options.timeoutMs ?? (usualMs === undefined ? undefined : factor * usualMs);
  }

  #notify(text: string, suite: Suite): void {
    const key = `${suite.file} ${text}`;
    if (!this.#notices.has(key)) this.#options.listener.onNotice?.(text, suite);
    this.#notices.add(key);
  }
}

/** Whether a job gets a determinism check: always the first job, then the given fraction of jobs, spread evenly. */
export function isSelfChecked(jobIndex: number, fractionPpm: number): boolean {
  if (fractionPpm === 0) return false;
  const upTo = (count: number) => Math.floor((count * fractionPpm) / 1_000_000);
  return jobIndex === 0 || upTo(jobIndex) > upTo(jobIndex - 1);
}
