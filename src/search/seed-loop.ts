/**
 * The way of a job, from top to bottom: a free worker takes it and makes its runs. Each run is added to the report, and
 * its new entries are announced. Some passing runs are repeated, to check that they are deterministic. Only the order of the
 * announcements depends on the speed of the workers.
 */

import { itemAt } from '../base/lists.ts';
import { isUncovered } from '../judge/gate.ts';
import type { RunResult, SelfCheck } from '../run/index.ts';
import type { ScenarioError } from '../scenario/index.ts';
import { addFindingCount, type Entry, findingCountsOf, findingsToCount, withEntry } from './entries.ts';
import { type Attempt, type Job, type JobId, type JobRunner, type RunRequest, runIdOf } from './job.ts';
import { JobOrder } from './job-order.ts';
import type { Deadline } from './load/deadline.ts';
import type { PreparedScenario } from './load/prepare.ts';
import type { CheckedResult } from './load/self-check.ts';
import { maxRepeats, type Report, type ScenarioReport, type Suite, type UnfinishedRun } from './report.ts';
import { addCounters } from './totals/counters.ts';
import { countersOf, countersOfRepetition, countersOfRung } from './totals/of-run.ts';
import { type JudgedEntry, judgedEntryOf, worstFirst } from './verdicts.ts';
import { onEachWorker, type Pool } from './workers/pool.ts';
import type { RanReply } from './workers/seed-tasks.ts';
import type { TaskResult } from './workers/tasks.ts';

/** The default timeout of a run is multiplied by its number of tests divided by this value, rounded up. */
const testsPerTimeout = 7;

export interface SeedListener {
  onRunStart?(request: RunRequest, suite: Suite): void;
  /** Called when the first run makes progress, such as its first delivery. */
  onMilestone?(text: string): void;
  /** Called even if the run has no result. */
  onRunEnd?(request: RunRequest, suite: Suite): void;
  /** Called for each run that has finished. The search does not keep the result. */
  onRun?(result: RunResult, request: RunRequest): void;
  /** Called for each new entry, and again whenever an earlier job, shrinking or its description replaces its failure. */
  onEntry?(entry: JudgedEntry): void;
}

export interface SeedLoopOptions {
  /** Name and version, for failure files. */
  /** The wall-time limit of one run. The default depends on the kind of system under test. */
  readonly timeoutMs?: number | undefined;
  /** The fraction of runs to repeat and compare, in parts per million. Any fraction above 0 includes the first run. */
  readonly selfCheckPpm: number;
  /** The values of `--test`. */
  readonly tests?: readonly string[] | undefined;
  readonly stopOnFirst: boolean;
  /** Whether the report gets the counters over time. Only for a search with one run of each scenario. */
  readonly keepsSeries?: boolean;
  /** Set for the search of a base revision, which needs no descriptions and no determinism check. */
  readonly onlyCounts?: boolean;
  /** Once this deadline is interrupted, no more runs start. */
  readonly deadline: Deadline;
  readonly listener: SeedListener;
}

/** The search of one scenario or regression test, while it goes on. */
export interface SuiteSearch {
  readonly prepared: PreparedScenario;
  readonly report: ScenarioReport;
  readonly hasPlan: boolean;
  /** The real paths of the files and folders that its runs have read. */
  readonly filesRead: Set<string>;
  /** The error of its earliest job. A suite with an error gets no more runs. */
  setupError?: { readonly jobIndex: number; readonly error: ScenarioError } | undefined;
  /** Only if the system has a startup: the first job of this command. Other jobs wait for it, because it may show an error in the setup. */
  firstJob?: Promise<unknown>;
  /** The failing seeds since the last new entry. Set only if the suite stops at `maxRepeats` of them. */
  repeats?: number;
  /** Whether a run has been sent to a worker. */
  hasBegun?: boolean;
  /** The last run of its profiling job that has not failed. */
  profilingRun?: RepeatableRun | undefined;
}

export interface OpenEntry {
  readonly suite: number;
  readonly entry: Entry;
}

/** All that the determinism check needs of a run. */
type RepeatableRun = RunRequest & CheckedResult & { readonly hasFailed: boolean };

export class SeedLoop {
  readonly order: JobOrder;
  readonly searches: readonly SuiteSearch[];
  /** A bug in tutti that a worker has reported. It ends the search. */
  bug: Report['bug'] = null;
  /** The runs that count, and their simulated cost. */
  readonly spent = { runs: 0, costUs: 0 };
  longestRunMs = 0;
  readonly #pool: Pool;
  readonly #options: SeedLoopOptions;

  constructor(searches: readonly SuiteSearch[], pool: Pool, options: SeedLoopOptions) {
    this.order = new JobOrder(
      searches.map(({ repeats }) => repeats !== undefined),
      options.stopOnFirst,
    );
    this.searches = searches;
    this.#pool = pool;
    this.#options = options;
  }

  /** The entries of scenarios that neither a waiver nor the base revision covers so far, worst first. */
  get openEntries(): readonly OpenEntry[] {
    return this.searches.flatMap(({ report }, suite) => {
      const open = report.suite.isRegression ? [] : report.entries.filter((entry) => isUncovered(entry, report.base));
      return open.sort(worstFirst).map((entry) => ({ suite, entry }));
    });
  }

  /**
   * Runs the jobs on all workers. If the iterator yields a promise, the worker awaits it and then takes the next item.
   */
  async run(jobs: Iterator<Job | Promise<unknown>, undefined>): Promise<void> {
    await onEachWorker(this.#pool.size, (worker) => {
      const hasEnded = this.#options.deadline.isInterrupted || this.bug !== null || this.order.isStoppedByFailure;
      const job = hasEnded ? undefined : jobs.next().value;
      return job === undefined || job instanceof Promise ? job : this.#runJob(worker, job);
    });
  }

  announce(suite: number, entry: Entry): void {
    this.#options.listener.onEntry?.(judgedEntryOf(entry, itemAt(this.searches, suite).report));
  }

  async #runJob(worker: number, job: Job): Promise<void> {
    const search = itemAt(this.searches, job.suite);
    if (search.setupError !== undefined) return;
    const finished: RepeatableRun[] = [];
    const runJob = () => job.run(this.#runnerOf(worker, job, finished));
    this.order.start(job);
    // The jobs of a plan already wait for its profile.
    if (!search.prepared.code.hasStartup || search.hasPlan) await runJob();
    else if (search.firstJob !== undefined) await search.firstJob.then(() => search.setupError ?? runJob());
    else {
      search.firstJob = runJob();
      await search.firstJob;
    }
    // A failed run has an entry, or is covered by one. The run that describes that entry is its check.
    const last = finished.findLast(({ hasFailed }) => !hasFailed);
    const { tests, selfCheckPpm } = this.#options;
    // The tests that the user has selected begin after the profiling job. Their check replaces its deferred one.
    const isFirstSelected = search.hasPlan && tests !== undefined && job.jobIndex === 1;
    const isSampled = isSelfChecked(isFirstSelected ? 0 : job.jobIndex, selfCheckPpm);
    const isChecked = isSampled && !search.report.suite.isRegression;
    // The check of the profiling job waits until the search ends, to report findings sooner.
    if (isChecked && job.measuresProfile) search.profilingRun = last;
    else if (isChecked && last !== undefined) await this.#repeat(worker, last, job.deadline);
    this.order.end(job);
  }

  #runnerOf(worker: number, job: Job, finished: RepeatableRun[]): JobRunner {
    const search = itemAt(this.searches, job.suite);
    let runs = 0;
    // A ladder ends by itself, once it knows whether its failure needs a fault.
    const hasStopped = ({ isRung }: RunRequest) =>
      isRung ? this.order.hasStoppedBefore(job) : this.order.hasStopped(job);
    const hasEnded = (request: RunRequest) =>
      job.deadline.hasPassed || this.bug !== null || search.setupError !== undefined || hasStopped(request);
    return {
      attempt: async (request) =>
        runs++ > 0 && hasEnded(request) ? undefined : this.#attempt(worker, job, request, finished),
      reject: (error) => this.#reject(job, error),
    };
  }

  async #attempt(
    worker: number,
    job: Job,
    request: RunRequest,
    finished: RepeatableRun[],
  ): Promise<Attempt | undefined> {
    const { reply, ran } = await this.#send(worker, job, request);
    if (ran !== undefined && job.isOwn) finished.push(this.#addRun(request, ran));
    if (reply.kind === 'bug') this.bug = reply;
    if (reply.kind === 'setup-error') this.#reject(job, reply.error);
    const unfinished = unfinishedRunOf(request, reply, ran);
    if (unfinished === undefined) return ran && { request, result: ran.result, profile: ran.profile };
    const { report } = itemAt(this.searches, job.suite);
    if (!unfinished.isAtDeadline) this.order.stopAt(job);
    this.order.whenCounted(job, () => {
      report.unfinished = [...report.unfinished, unfinished].sort((one, other) => one.job - other.job);
    });
    return unfinished.isAtDeadline ? undefined : { request, result: undefined, why: unfinished.why };
  }

  /** `ran` is set if the run has ended, even if the task was lost during the further runs that measure a profile. */
  async #send(
    worker: number,
    job: Job,
    request: RunRequest,
  ): Promise<{ reply: TaskResult; ran: RanReply | undefined }> {
    const search = itemAt(this.searches, request.suite);
    const { suite, entries, base } = search.report;
    const { stopOnFirst, listener } = this.#options;
    // The first runs of later scenarios overlap other runs, so their milestones would be mixed up.
    const isFirstScenario = search === this.searches.find(({ report }) => !report.suite.isRegression);
    const task = {
      ...request,
      timeoutMs: this.timeoutMsOf(request),
      seen: entries.map(({ key, faults, waiver, run }) => ({ key, faults, waiver, run })),
      // A base that does not start must not block the change that repairs it.
      isFirstStart: search.hasBegun !== true && this.#options.onlyCounts !== true,
      reportsMilestones: isFirstScenario && request.beginsPlan === true,
      keepsSeries: this.#options.keepsSeries === true && !suite.isRegression,
      isLastIfFailed: stopOnFirst && job.isOwn && base === null,
    };
    search.hasBegun = true;
    listener.onRunStart?.(request, suite);
    let found: RanReply | undefined;
    const reply = await this.#pool.run({ kind: 'run', ...task }, worker, (status) => {
      if (status.kind === 'milestone') listener.onMilestone?.(status.text);
      if (status.kind !== 'found') return;
      found = status.reply;
      if (job.isOwn) this.#addEntries(job, found.entries);
    });
    listener.onRunEnd?.(request, suite);
    return { reply, ran: reply.kind === 'ran' ? reply : found };
  }

  #addEntries(job: JobId, entries: readonly Entry[]): void {
    const { report } = itemAt(this.searches, job.suite);
    if (entries.some((entry) => isUncovered(entry, report.base))) this.order.stopAt(job);
    this.order.whenCounted(job, () => {
      for (const entry of entries.toSorted(worstFirst)) {
        if (report.entries.includes(entry)) continue;
        report.entries = withEntry(report.entries, entry);
        if (report.entries.includes(entry)) this.announce(job.suite, entry);
      }
    });
  }

  /** A run that was cut off adds its findings, but not its counters. */
  #addRun(request: RunRequest, reply: RanReply): RepeatableRun {
    const { report, hasPlan, filesRead } = itemAt(this.searches, request.suite);
    const { result } = reply;
    const { digest, findings, limit, endedEarly } = result;
    this.longestRunMs = Math.max(this.longestRunMs, result.wallMs);
    for (const path of reply.filesRead) filesRead.add(path);
    this.#addEntries(request, reply.entries);
    this.order.whenCounted(request, () => {
      for (const count of findingCountsOf(findingsToCount(reply), runIdOf(request), hasPlan))
        addFindingCount(report.findingCounts, count);
      this.spent.runs++;
      this.spent.costUs += reply.costUs;
      if (reply.cutOff !== undefined) return;
      this.#countRepeat(request, result);
      const { isRung, jobIndex } = request;
      const counters = isRung ? countersOfRung(result, jobIndex) : countersOf(result, jobIndex, report.suite.seed);
      report.counters = addCounters(report.counters, counters);
      this.#options.listener.onRun?.(result, request);
    });
    return { ...request, digest, findings, limit, endedEarly, hasFailed: result.verdict === 'failed' };
  }

  /** The jobs of such a suite are counted in their order, each after its entries. */
  #countRepeat(job: JobId, { verdict }: RunResult): void {
    const search = itemAt(this.searches, job.suite);
    if (search.repeats === undefined) return;
    if (search.report.entries.some(({ run }) => run.job === job.jobIndex)) search.repeats = 0;
    else if (verdict === 'failed') search.repeats++;
    if (search.repeats < maxRepeats) return;
    search.report.isStoppedByRepeats = true;
    // A single worker would not have begun a later job.
    if (search.setupError !== undefined && search.setupError.jobIndex > job.jobIndex) search.setupError = undefined;
    this.order.stopSuiteAt(job);
  }

  #reject({ suite, jobIndex }: JobId, error: ScenarioError): void {
    const search = itemAt(this.searches, suite);
    if (search.report.isStoppedByRepeats) return;
    if (jobIndex <= (search.setupError?.jobIndex ?? jobIndex)) search.setupError = { jobIndex, error };
  }

  /** Repeats the profiling run of each plan that has had no other check. */
  async checkDeterminism(): Promise<void> {
    const { deadline } = this.#options;
    const queue = this.searches
      .filter(({ report }) => report.counters.measured.repeatedRuns === 0)
      .flatMap(({ profilingRun }) => profilingRun ?? []);
    await onEachWorker(this.#pool.size, (worker) => {
      const run = deadline.hasPassed || this.bug !== null ? undefined : queue.shift();
      return run && this.#repeat(worker, run, deadline);
    });
  }

  async #repeat(worker: number, run: RepeatableRun, deadline: Deadline): Promise<void> {
    const limits = { deadline, timeoutMs: this.timeoutMsOf(run), healedUntilMs: undefined };
    const reply = await this.#pool.run({ kind: 'self-check', ...run, ...limits }, worker);
    if (reply.kind === 'bug') this.bug = reply;
    if (reply.kind === 'checked' && reply.selfCheck !== undefined) this.addSelfCheck(run, reply.selfCheck);
  }

  addSelfCheck(run: RunRequest, selfCheck: SelfCheck): void {
    const { report } = itemAt(this.searches, run.suite);
    const counters = countersOfRepetition(runIdOf(run), selfCheck);
    if (selfCheck.divergence !== undefined) this.order.stopAt(run);
    this.order.whenCounted(run, () => {
      report.counters = addCounters(report.counters, counters);
    });
  }

  timeoutMsOf({ suite, planned = [] }: RunRequest): number | undefined {
    const usualMs = itemAt(this.searches, suite).prepared.code.cost.timeoutMs;
    const factor = Math.max(1, Math.ceil(planned.length / testsPerTimeout));
    return this.#options.timeoutMs ?? (usualMs === undefined ? undefined : factor * usualMs);
  }
}

function unfinishedRunOf(request: RunRequest, reply: TaskResult, ran: RanReply | undefined): UnfinishedRun | undefined {
  const run = runIdOf(request);
  if (reply.kind === 'no-result') return { ...run, isAtDeadline: false, why: reply.why, ...reply.cutOff?.state };
  if (reply.kind === 'given-up' && ran === undefined)
    return { ...run, isAtDeadline: true, why: reply.cutOff?.why ?? 'unfinished', ...reply.cutOff?.state };
  if (ran?.cutOff === undefined) return undefined;
  const { by, why, state, traffic, isHealed } = ran.cutOff;
  const { wallMs, events, usage } = ran.result;
  const spent = { wallMs, events, usage };
  if (by === 'timeout') return { ...run, isAtDeadline: false, why, spent, ...state, traffic };
  // A large world is slow in any event, and `Reached` leaves it out.
  const wasRecovering = isHealed === true && request.isRung !== true;
  return { ...run, isAtDeadline: true, why, spent, ...state, ...(wasRecovering && { wasRecovering }) };
}

/** Whether a job gets a determinism check: always the first job, then the given fraction of jobs, spread evenly. */
export function isSelfChecked(jobIndex: number, fractionPpm: number): boolean {
  if (fractionPpm === 0) return false;
  const upTo = (count: number) => Math.floor((count * fractionPpm) / 1_000_000);
  return jobIndex === 0 || upTo(jobIndex) > upTo(jobIndex - 1);
}
