/**
 * The loop over the runs of an exploration. It hands jobs to workers, passes on their failures, repeats some runs to
 * check that they are deterministic, and stops at an interrupt or a bug. Its results do not depend on the workers'
 * speed.
 */

import { defined } from '../base/assert.ts';
import { getOrCreate } from '../base/maps.ts';
import type { Profile } from '../chaos/index.ts';
import { isSameKey } from '../contract/finding-key.ts';
import { differenceOf, isOtherDifference } from '../explain/groups.ts';
import { hasOtherCause, withFaults } from '../failures/failure.ts';
import type { Deadline } from '../harness/deadline.ts';
import { unwaivedKeys } from '../judge/index.ts';
import type { RunResult } from '../run/index.ts';
import { formatDuration, type ScenarioError } from '../scenario/index.ts';
import { failuresToKeep } from './fault-files.ts';
import { firstFailures, inBlocks, isFinding, isWorseThanBase, keyOfFailure, numberOf } from './first-failures.ts';
import type {
  FilePurpose,
  JobId,
  PlannedRun,
  RecordedFailure,
  RunRecord,
  RunWithoutResult,
  TestCase,
} from './results.ts';
import type { Pool } from './workers/pool.ts';
import type { RanReply, RunRequest, SeedReply } from './workers/seed-tasks.ts';
import type { TaskResult } from './workers/tasks.ts';

/** A run with more situations than this gets a multiple of the default timeout. */
const situationsPerTimeout = 7;

export interface SeedListener {
  onRunStart?(request: RunRequest, testCase: TestCase): void;
  /** Called also if the run has no result. */
  onRunEnd?(request: RunRequest, testCase: TestCase): void;
  onRun?(ran: RunRecord): void;
  /**
   * A program has failed at its start, a client keeps failing, or the first run has reached a milestone. Called during
   * the run, once for each text.
   */
  onNotice?(text: string, testCase: TestCase): void;
  /** A failure needs a file, or was shrunk. */
  onFailure?(recorded: RecordedFailure, testCase: TestCase): void;
  /** One of `inBlocks`, after the `onFailure` of each part. It waits for the earlier jobs that are in progress. */
  onShow?(block: readonly NumberedFailure[]): void;
}

/** The first failure of a key. */
export interface NumberedFailure {
  readonly recorded: RecordedFailure;
  readonly testCase: TestCase;
  readonly number: number;
}

export interface SeedLoopOptions {
  /** Name and version, for failure files. */
  readonly toolVersion: string;
  /** The fraction of runs to repeat and compare, in parts per million. Any fraction above 0 includes the first run. */
  readonly selfCheckPpm: number;
  readonly stopOnFirst: boolean;
  /** Whether control runs test which fault classes each new finding needs. */
  readonly testsFaults: boolean;
  /** Whether every run keeps its trace, and every failed result gets its timeline. Regressions always do. */
  readonly buildsTimelines: boolean;
  /** The longest real time for one run. Default: that of the system under test. */
  readonly timeoutMs?: number | undefined;
  /** After its interrupt, no more runs start. */
  readonly deadline: Deadline;
  readonly listener: SeedListener;
}

export interface Attempt {
  readonly request: RunRequest;
  /** Undefined if the run has reached its timeout, or its worker has died. */
  readonly result: RunResult | undefined;
  /** Why it has no result. */
  readonly why?: string;
  readonly profile?: Profile | undefined;
}

/** Makes the runs of one job on its worker. */
export interface JobRunner {
  /** Undefined if the search has ended before or during the run. */
  attempt(request: RunRequest): Promise<Attempt | undefined>;
  /** Ends the runs of the test case. */
  reject(error: ScenarioError): void;
}

export interface Job extends JobId {
  readonly deadline: Deadline;
  /** It is the first job of a plan. */
  readonly measuresProfile?: boolean;
  run(runner: JobRunner): Promise<unknown>;
  /** The run that has only this one of its situations. */
  requestAlone?(situation: string): RunRequest | undefined;
}

export class SeedLoop {
  /** By test case. A test case with an error gets no more runs. */
  readonly setupErrors = new Map<number, ScenarioError>();
  /** By test case, the real paths of the files and folders that its runs have read. */
  readonly filesRead = new Map<number, Set<string>>();
  bug: { readonly message: string; readonly stack: string } | undefined;
  longestRunMs = 0;
  readonly testCases: readonly TestCase[];
  readonly #pool: Pool;
  readonly #options: SeedLoopOptions;
  readonly #runs: RunRecord[] = [];
  /** Runs without a result, because their worker died or they reached their timeout. */
  readonly #runsWithoutResult: RunWithoutResult[] = [];
  readonly #runsCutOff: RunWithoutResult[] = [];
  /** The place of the first failure in the order of jobs (by index, then test case), if `stopOnFirst` is set. */
  #firstFailure = Number.POSITIVE_INFINITY;
  /** By test case, the index of the job that has its setup error. */
  readonly #setupErrorJobs = new Map<number, number>();
  /** The first result of each test case. */
  readonly #firstResults = new Map<number, RunResult>();
  /** The failures so far that get files. */
  #recorded: readonly RecordedFailure[] = [];
  /** The place of the latest shown failure in the order of jobs. */
  #lastShown = -1;
  readonly #shownKeys = new Set<string>();
  /** Resolves once all failures that are due have been shown. */
  #showing: Promise<void> = Promise.resolve();
  /** The job of each failure that is not shown yet. */
  readonly #jobsOfFailures = new WeakMap<RecordedFailure, Job>();
  readonly #notices = new Set<string>();
  readonly #inProgress = new Set<Job>();
  /** The scenarios of the runs that a worker cannot generate from their seed. */
  readonly #generated = new WeakMap<RunResult, PlannedRun['generated']>();

  constructor(testCases: readonly TestCase[], pool: Pool, options: SeedLoopOptions) {
    this.testCases = testCases;
    this.#pool = pool;
    this.#options = options;
  }

  /** In order of test case and job. Leaves out runs after the first failure if that ended the loop. */
  get runs(): readonly RunRecord[] {
    return this.#inOrder(this.#runs);
  }

  get runsWithoutResult(): readonly RunWithoutResult[] {
    return this.#inOrder(this.#runsWithoutResult);
  }

  /** Runs that the end of the time for all runs has aborted. They count as not run. */
  get runsCutOff(): readonly RunWithoutResult[] {
    return this.#inOrder(this.#runsCutOff);
  }

  get isInterrupted(): boolean {
    return this.#options.deadline.isInterrupted;
  }

  get isStoppedByFailure(): boolean {
    return this.#firstFailure < Number.POSITIVE_INFINITY;
  }

  get recorded(): readonly RecordedFailure[] {
    return this.#inOrder(this.#recorded);
  }

  get shown(): readonly RecordedFailure[] {
    return firstFailures(this.recorded).filter(isFinding);
  }

  /** Leaves out the jobs after the first failure if that ended the loop. */
  counted<Item extends JobId>(items: readonly Item[]): readonly Item[] {
    return items.filter((item) => this.#orderOf(item) <= this.#firstFailure);
  }

  /** Does the jobs. A worker that gets a promise instead of a job waits for it, and asks again. */
  async run(jobs: Iterator<Job | Promise<unknown>>): Promise<void> {
    await onEachWorker(this.#pool.size, (worker) => {
      const job = this.isInterrupted || this.bug !== undefined ? undefined : this.#nextOf(jobs);
      return job === undefined || job instanceof Promise ? job : this.#runAndCheck(worker, job);
    });
  }

  /** Repeats those of the runs that were not repeated yet. */
  async selfCheck(runs: readonly RunRecord[]): Promise<void> {
    const { deadline } = this.#options;
    const queue = [...new Set(runs)].filter((ran) => ran.selfCheck === undefined);
    await onEachWorker(this.#pool.size, (worker) => {
      const ran = deadline.hasPassed || this.bug !== undefined ? undefined : queue.shift();
      return ran && this.#selfCheck(worker, ran, deadline);
    });
  }

  /** Replaces the failure of the same purpose with a smaller one. */
  replace(smaller: RecordedFailure): void {
    this.#recorded = this.#recorded.map((known) => {
      if (known.purpose !== smaller.purpose) return known;
      const { failure, report, planned } = known.original ?? known;
      return { ...smaller, original: { failure, report, planned } };
    });
    this.#options.listener.onFailure?.(smaller, this.#testCaseAt(smaller.testCase));
  }

  #testCaseAt(index: number): TestCase {
    return defined(this.testCases[index], 'the test case of a run');
  }

  #nextOf(jobs: Iterator<Job | Promise<unknown>>): Job | Promise<unknown> | undefined {
    while (!this.isStoppedByFailure) {
      const step = jobs.next();
      if (step.done === true) break;
      if (step.value instanceof Promise || !this.setupErrors.has(step.value.testCase)) return step.value;
    }
    return undefined;
  }

  async #runAndCheck(worker: number, job: Job): Promise<void> {
    this.#inProgress.add(job);
    await job.run(this.#runnerOf(worker, job)).finally(() => this.#inProgress.delete(job));
    await this.#showFailures(worker);
    if (this.#testCaseAt(job.testCase).isRegression || !isSelfChecked(job.jobIndex, this.#options.selfCheckPpm)) return;
    const ran = this.#runs.findLast((each) => isSameJob(each, job));
    // The first run of a plan is repeated at the end of the search, so that it delays no finding.
    if (ran === undefined || job.measuresProfile) return;
    await this.#selfCheck(worker, ran, job.deadline);
  }

  #runnerOf(worker: number, job: Job): JobRunner {
    let runs = 0;
    const hasEnded = ({ deadline }: RunRequest) =>
      deadline.hasPassed ||
      this.bug !== undefined ||
      this.setupErrors.has(job.testCase) ||
      this.#orderOf(job) >= this.#firstFailure;
    return {
      attempt: async (request) => (runs++ > 0 && hasEnded(request) ? undefined : this.#attempt(worker, job, request)),
      reject: (error) => this.#addSetupError(job, error),
    };
  }

  /** `isJudged` is false for a run that is no part of the results. */
  async #perform(worker: number, request: RunRequest, seen: readonly FilePurpose[], isJudged: boolean) {
    const explored = this.#testCaseAt(request.testCase);
    const { toolVersion, buildsTimelines: buildsTimeline, listener } = this.#options;
    const asksBase = isJudged && explored.hasBase === true;
    const testsFaults = isJudged && !asksBase && this.#options.testsFaults;
    const recording = { toolVersion, seen, testsFaults };
    const timeoutMs = this.#timeoutMsOf(request);
    const reportsMilestones = explored.hasPrograms && this.#isFirstRun(request);
    listener.onRunStart?.(request, explored);
    const reply = await this.#pool.run(
      { kind: 'run', ...request, buildsTimeline, timeoutMs, recording, reportsMilestones, asksBase },
      worker,
      (status) => {
        if (status.kind === 'notice') this.#notify(status.text, explored);
      },
    );
    listener.onRunEnd?.(request, explored);
    return reply;
  }

  /** The first runs of later scenarios overlap other runs, so the order of their lines would depend on the workers. */
  #isFirstRun({ testCase, beginsPlan = false }: RunRequest): boolean {
    return beginsPlan && testCase === this.testCases.findIndex(({ isRegression }) => !isRegression);
  }

  #timeoutMsOf({ testCase, planned = [] }: Pick<RunRequest, 'testCase' | 'planned'>): number | undefined {
    const usualMs = this.#testCaseAt(testCase).cost.timeoutMs;
    const factor = Math.max(1, Math.ceil(planned.length / situationsPerTimeout));
    return this.#options.timeoutMs ?? (usualMs === undefined ? undefined : factor * usualMs);
  }

  async #attempt(worker: number, job: Job, request: RunRequest): Promise<Attempt | undefined> {
    const { testCase, jobIndex, seed, planned } = request;
    const earlier = this.#recorded.filter((known) => known.testCase === testCase && known.jobIndex <= jobIndex);
    const reply = await this.#perform(
      worker,
      request,
      earlier.map(({ purpose }) => purpose),
      true,
    );
    const withoutResult = this.#runsWithoutResult.length;
    if (reply.kind === 'ran') return this.#addRun(job, request, reply);
    if (reply.kind === 'setup-error') this.#addSetupError(request, reply.error);
    else if (reply.kind === 'bug') this.bug = reply;
    else if (reply.kind === 'worker-died')
      this.#addRunWithoutResult({ testCase, jobIndex, seed, planned, why: reply.why });
    else if (reply.kind === 'timed-out') this.#addTimedOut(request, reply, this.#timeoutMsOf(request));
    const why = this.#runsWithoutResult[withoutResult]?.why;
    return why === undefined ? undefined : { request, result: undefined, why };
  }

  #notify(text: string, testCase: TestCase): void {
    const key = `${testCase.file} ${text}`;
    if (!this.#notices.has(key)) this.#options.listener.onNotice?.(text, testCase);
    this.#notices.add(key);
  }

  #addRun(job: Job, request: RunRequest, reply: RanReply): Attempt {
    const { testCase, jobIndex, generated } = request;
    const result = shareEqualLists(reply.result, this.#firstResults.get(testCase));
    if (!this.#firstResults.has(testCase)) this.#firstResults.set(testCase, result);
    if (generated !== undefined) this.#generated.set(result, generated);
    const ran = { testCase, jobIndex, result, selfCheck: undefined };
    this.#runs.push(ran);
    this.longestRunMs = Math.max(this.longestRunMs, result.wallMs);
    const filesRead = getOrCreate(this.filesRead, testCase, () => new Set());
    for (const path of reply.filesRead) filesRead.add(path);
    for (const found of reply.failures) this.#addFailure(job, recordOf(found, request));
    this.#options.listener.onRun?.(ran);
    if (result.verdict === 'violated') this.#stopAt(request);
    return { request, result, profile: reply.profile };
  }

  /** Ignores the failure if an earlier job has one for its purpose. */
  #addFailure(job: Job, found: RecordedFailure): void {
    this.#recorded = failuresToKeep([...this.#recorded, found]);
    if (!firstFailures(this.#recorded).includes(found)) return;
    this.#jobsOfFailures.set(found, job);
    this.#options.listener.onFailure?.(found, this.#testCaseAt(found.testCase));
  }

  /** Shows the failures that no job in progress can precede. Jobs start in order, so no later job can either. */
  async #showFailures(worker: number): Promise<void> {
    const oldest = Math.min(...Array.from(this.#inProgress, (job) => this.#orderOf(job)));
    const due = this.shown
      .filter((found) => !this.#shownKeys.has(keyOfFailure(found)) && this.#orderOf(found) < oldest)
      .sort((one, other) => this.#orderOf(one) - this.#orderOf(other));
    if (due.length === 0) return;
    for (const found of due) {
      this.#shownKeys.add(keyOfFailure(found));
      this.#lastShown = this.#orderOf(found);
    }
    const earlier = this.#showing;
    const show = async () => {
      const repliesAlone = new Map<string, TaskResult>();
      for (const block of inBlocks(due, (found) => found)) {
        const numbered: NumberedFailure[] = [];
        for (const found of block) {
          const recorded = await this.#tryAlone(worker, found, repliesAlone);
          if (recorded !== found) this.replace(recorded);
          numbered.push({
            recorded,
            testCase: this.#testCaseAt(found.testCase),
            number: numberOf(found, this.#recorded),
          });
        }
        await earlier;
        this.#options.listener.onShow?.(numbered);
      }
    };
    this.#showing = show();
    await this.#showing;
  }

  /**
   * The failure of a run with only the situation of the finding, if that run has it. Like a trial of the shrinker, the
   * run is no part of the results: which failures are first differs between shards.
   */
  async #tryAlone(worker: number, found: RecordedFailure, replies: Map<string, TaskResult>): Promise<RecordedFailure> {
    if (isWorseThanBase(found)) return found;
    const [situation, ...others] = found.planned;
    if (situation === undefined || others.length === 0) return found;
    const ofJob = this.#jobsOfFailures.get(found)?.requestAlone?.(situation);
    if (ofJob === undefined || ofJob.deadline.hasPassed) return found;
    const request = { ...ofJob, seed: found.seed };
    const key = `${found.testCase} ${situation}`;
    const reply = replies.get(key) ?? (await this.#perform(worker, request, [], false));
    replies.set(key, reply);
    if (reply.kind === 'bug') this.bug = reply;
    if (reply.kind !== 'ran') return found;
    const alone = reply.failures.map((each) => recordOf(each, request));
    const smaller = alone.find((each) => keyOfFailure(each) === keyOfFailure(found));
    // The base has not judged this run, so its other findings may be existing ones.
    const { hasBase } = this.#testCaseAt(found.testCase);
    const keysAlone = unwaivedKeys(reply.result).filter((each) => !hasBase || isSameKey(each, found.purpose.key));
    const { purpose } = found;
    if (smaller === undefined || hasOtherCause(smaller.failure.violation, purpose.needs))
      return { ...found, keysAlone };
    if (isOtherDifference(differenceOf(smaller.failure.violation), purpose.difference)) return { ...found, keysAlone };
    const report = hasBase ? { ...smaller.report, findings: smaller.report.findings.slice(0, 1) } : smaller.report;
    return { ...smaller, report, failure: withFaults(smaller.failure, purpose.needs), purpose, keysAlone };
  }

  async #selfCheck(worker: number, ran: RunRecord, deadline: Deadline): Promise<void> {
    const { testCase, jobIndex } = ran;
    const { seed, planned, digest, findings, limit, endedEarly } = ran.result;
    const timeoutMs = this.#timeoutMsOf({ testCase, planned });
    const run = { testCase, jobIndex, seed, planned, generated: this.#generated.get(ran.result) };
    const task = { ...run, digest, findings, limit, endedEarly, deadline, timeoutMs };
    const reply = await this.#pool.run({ kind: 'self-check', ...task }, worker);
    if (reply.kind === 'bug') this.bug = reply;
    if (reply.kind !== 'checked') return;
    this.#runs[this.#runs.lastIndexOf(ran)] = { ...ran, selfCheck: reply.selfCheck };
    if (reply.selfCheck?.divergence !== undefined) this.#stopAt(ran);
  }

  #addRunWithoutResult(run: RunWithoutResult): void {
    this.#runsWithoutResult.push(run);
    this.#stopAt(run);
  }

  #addTimedOut(
    { testCase, jobIndex, seed, planned }: RunRequest,
    { wallMs, virtualUs, events, usage, output, traffic }: Extract<SeedReply, { kind: 'timed-out' }>,
    timeoutMs = Number.POSITIVE_INFINITY,
  ): void {
    const seconds = (ms: number) => `${Math.round(ms / 1000)}s`;
    const reached = formatDuration(virtualUs - (virtualUs % 1000));
    const why = `unfinished after ${seconds(wallMs)}, at ${reached} of virtual time`;
    const run = { testCase, jobIndex, seed, planned, why, spent: { wallMs, events, usage } };
    if (wallMs >= timeoutMs)
      this.#addRunWithoutResult({ ...run, why: `${why}; --timeout sets this limit`, output, traffic });
    else this.#runsCutOff.push(run);
  }

  /** Keeps the error of the earliest job, whichever worker is faster. */
  #addSetupError({ testCase, jobIndex }: JobId, error: ScenarioError): void {
    if (jobIndex > (this.#setupErrorJobs.get(testCase) ?? jobIndex)) return;
    this.#setupErrorJobs.set(testCase, jobIndex);
    this.setupErrors.set(testCase, error);
  }

  /** A failure that was shown stays in the results. */
  #stopAt(run: JobId): void {
    if (!this.#options.stopOnFirst) return;
    this.#firstFailure = Math.max(this.#lastShown, Math.min(this.#firstFailure, this.#orderOf(run)));
  }

  #orderOf({ testCase, jobIndex }: JobId): number {
    return jobIndex * this.testCases.length + testCase;
  }

  #inOrder<Item extends JobId>(items: readonly Item[]): Item[] {
    return this.counted(items).toSorted((one, other) => one.testCase - other.testCase || one.jobIndex - other.jobIndex);
  }
}

function recordOf(found: RanReply['failures'][number], request: RunRequest): RecordedFailure {
  const { testCase, jobIndex, seed, planned = [] } = request;
  const situation = found.report.findings[0]?.situation;
  const failedFirst = planned.toSorted((one, other) => Number(other === situation) - Number(one === situation));
  return {
    ...found,
    testCase,
    jobIndex,
    seed,
    planned: failedFirst,
  };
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

/** Whether a run is repeated: always the first one, then the given fraction, spread evenly. */
export function isSelfChecked(jobIndex: number, fractionPpm: number): boolean {
  if (fractionPpm === 0) return false;
  const upTo = (count: number) => Math.floor((count * fractionPpm) / 1_000_000);
  return jobIndex === 0 || upTo(jobIndex) > upTo(jobIndex - 1);
}

/** Runs of a scenario have equal lists. Sharing them saves most of the memory. */
function shareEqualLists(result: RunResult, first: RunResult | undefined): RunResult {
  if (first === undefined) return result;
  const shared = (list: readonly string[], like: readonly string[]) =>
    list.length === like.length && list.every((text, index) => text === like[index]) ? like : list;
  const { skippedChecks, notes, unreachedCoveragePoints } = result;
  return {
    ...result,
    skippedChecks: shared(skippedChecks, first.skippedChecks),
    notes: shared(notes, first.notes),
    unreachedCoveragePoints: shared(unreachedCoveragePoints, first.unreachedCoveragePoints),
  };
}

export function isSameJob(one: JobId, other: JobId): boolean {
  return one.testCase === other.testCase && one.jobIndex === other.jobIndex;
}
