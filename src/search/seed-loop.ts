/**
 * The loop over the runs of an exploration. It hands runs to workers, repeats some to check that they are
 * deterministic, records the first of similar failures for replay, and stops at an interrupt or a bug. Its results do
 * not depend on the workers' speed.
 */

import type { Deadline } from '../failures/deadline.ts';
import type { EncodedRunHashes } from '../failures/failure.ts';
import type { RunResult } from '../run/index.ts';
import { formatDuration, type ScenarioError } from '../scenario/index.ts';
import {
  labelOfRecord,
  type RecordedFailure,
  type RunRecord,
  type RunWithoutResult,
  type TestCase,
} from './results.ts';
import { eventsToFailure, type FailedRun, failedRunsOf } from './summary.ts';
import type { Pool } from './workers/pool.ts';
import type { RunRequest, SeedReply } from './workers/seed-tasks.ts';

export interface SeedListener {
  onRunStart?(request: RunRequest, testCase: TestCase): void;
  /** Called also if the run has no result. */
  onRunEnd?(request: RunRequest, testCase: TestCase): void;
  onRun?(ran: RunRecord): void;
  /** A failure was recorded, or replaced by a smaller one. */
  onFailure?(recorded: RecordedFailure, testCase: TestCase): void;
}

export interface SeedLoopOptions {
  /** Name and version, for failure files. */
  readonly toolVersion: string;
  /** The fraction of runs to repeat and compare, in parts per million. Any fraction above 0 includes the first seed. */
  readonly selfCheckPpm: number;
  readonly stopOnFirst: boolean;
  /** Whether every failure gets its timeline. Regressions and recorded ones always do. */
  readonly buildsTimelines: boolean;
  /** The longest real time for one run. Default: that of the system under test. */
  readonly timeoutMs?: number | undefined;
  /** After its interrupt, no more runs start. */
  readonly deadline: Deadline;
  readonly listener: SeedListener;
}

type RunId = Pick<RunRecord, 'testCase' | 'seedIndex'>;

/**
 * The end of an exploration's time cuts off the runs in progress. Such a run counts as hanging if it has taken this
 * time, and `hangingFactor` times as long as the slowest finished run of its test case.
 */
const minHangingMs = 30_000;
const hangingFactor = 3;

export class SeedLoop {
  /** By test case. A test case with an error gets no more runs. */
  readonly setupErrors = new Map<number, ScenarioError>();
  bug: { readonly message: string; readonly stack: string } | undefined;
  readonly testCases: readonly TestCase[];
  readonly #pool: Pool;
  readonly #options: SeedLoopOptions;
  #runs: RunRecord[] = [];
  /** Runs without a result, because their worker died or they hang. */
  readonly #runsWithoutResult: RunWithoutResult[] = [];
  readonly #runsCutOff: RunWithoutResult[] = [];
  /** The place of the first failure in the order of runs (by seed, then test case), if `stopOnFirst` is set. */
  #firstFailure = Number.POSITIVE_INFINITY;
  /** By test case, the index of the seed that has its setup error. */
  readonly #setupErrorSeeds = new Map<number, number>();
  /** The first result of each test case. */
  readonly #firstResults = new Map<number, RunResult>();
  /** Recorded failures by `failureKey`. */
  readonly #recorded = new Map<string, RecordedFailure>();
  /** Groups with a recorded failure, or one in `#toRecord`. */
  readonly #knownGroups = new Set<string>();
  readonly #inProgress = new Map<RunRequest, Promise<void>>();
  /** Failures that wait for recording, each with its checkpoints. */
  readonly #toRecord: (readonly [FailedRun, EncodedRunHashes | undefined])[] = [];

  constructor(testCases: readonly TestCase[], pool: Pool, options: SeedLoopOptions) {
    this.testCases = testCases;
    this.#pool = pool;
    this.#options = options;
  }

  /** In order of test case and seed. Leaves out runs after the first failure if that ended the loop. */
  get runs(): readonly RunRecord[] {
    return this.#inOrder(this.#runs);
  }

  get runsWithoutResult(): readonly RunWithoutResult[] {
    return this.#inOrder(this.#runsWithoutResult);
  }

  /** Runs that were in progress when the time for all runs ended, and not yet for unusually long. */
  get runsCutOff(): readonly RunWithoutResult[] {
    return this.#inOrder(this.#runsCutOff);
  }

  get isInterrupted(): boolean {
    return this.#options.deadline.isInterrupted;
  }

  get isStoppedByFailure(): boolean {
    return this.#firstFailure < Number.POSITIVE_INFINITY;
  }

  /** The number of groups of failures so far. */
  get failures(): number {
    return this.#knownGroups.size;
  }

  /**
   * Makes the requested runs. Records the first failure of each new group at once. A worker that gets a promise instead
   * of a request waits for it, and asks again.
   */
  async run(requests: Iterator<RunRequest | Promise<void>>): Promise<void> {
    const withoutTimeLimit = this.#options.deadline.endingIn(Number.POSITIVE_INFINITY);
    await onEachWorker(this.#pool.size, (worker) => {
      if (this.isInterrupted || this.bug !== undefined) return undefined;
      const failed = this.#toRecord.shift();
      if (failed !== undefined) return this.#record(worker, ...failed, withoutTimeLimit);
      const request = this.#nextOf(requests);
      if (request === undefined || request instanceof Promise) return request;
      const run = this.#run(worker, request).finally(() => this.#inProgress.delete(request));
      this.#inProgress.set(request, run);
      return run;
    });
  }

  /** Resolves at the end of the run. Undefined unless the run is in progress. */
  endOf(request: RunRequest): Promise<void> | undefined {
    return this.#inProgress.get(request);
  }

  resultOf({ testCase, seedIndex }: RunId): RunResult | undefined {
    return this.#runs.findLast((ran) => ran.testCase === testCase && ran.seedIndex === seedIndex)?.result;
  }

  /** Records those of the failures that are not recorded yet, also for a short time after an interrupt. */
  async record(failures: readonly FailedRun[], deadline: Deadline): Promise<void> {
    const queue = failures.filter(({ ran, signature }) => this.recorded(ran, signature) === undefined);
    await onEachWorker(this.#pool.size, (worker) => {
      const failed = this.bug === undefined && !deadline.forSaving().hasPassed ? queue.shift() : undefined;
      return failed && this.#record(worker, failed, undefined, deadline);
    });
  }

  /** The recorded failure of a run. */
  recorded(run: RunId, signature: string): RecordedFailure | undefined {
    return this.#recorded.get(failureKey(run, signature));
  }

  /** Adds a failure, or replaces it with a shrunk one. */
  store(recorded: RecordedFailure): void {
    this.#recorded.set(failureKey(recorded, recorded.signature), recorded);
    this.#options.listener.onFailure?.(recorded, this.testCases[recorded.testCase]!);
  }

  #nextOf(requests: Iterator<RunRequest | Promise<void>>): RunRequest | Promise<void> | undefined {
    while (!this.isStoppedByFailure) {
      const step = requests.next();
      if (step.done === true) break;
      if (step.value instanceof Promise || !this.setupErrors.has(step.value.testCase)) return step.value;
    }
    return undefined;
  }

  async #run(worker: number, request: RunRequest): Promise<void> {
    const { testCase, seedIndex, seed, syncPoint } = request;
    const explored = this.testCases[testCase]!;
    const { isRegression } = explored;
    const { selfCheckPpm, buildsTimelines, listener, timeoutMs = explored.cost.timeoutMs } = this.#options;
    const hasSelfCheck = !isRegression && isSelfChecked(seedIndex, selfCheckPpm);
    const buildsTimeline = buildsTimelines || isRegression;
    listener.onRunStart?.(request, explored);
    const reply = await this.#pool.run({ kind: 'run', ...request, hasSelfCheck, buildsTimeline, timeoutMs }, worker);
    listener.onRunEnd?.(request, explored);
    if (reply.kind === 'setup-error') this.#addSetupError(request, reply.error);
    else if (reply.kind === 'bug') this.bug = reply;
    else if (reply.kind === 'worker-died') this.#addRunWithoutResult({ testCase, seedIndex, seed, why: reply.why });
    else if (reply.kind === 'timed-out') this.#addTimedOut(request, reply, timeoutMs);
    else if (reply.kind === 'ran') {
      const result = shareEqualLists(reply.result, this.#firstResults.get(testCase));
      if (!this.#firstResults.has(testCase)) this.#firstResults.set(testCase, result);
      const ran = { testCase, seedIndex, result, selfCheck: reply.selfCheck, ...(syncPoint && { syncPoint }) };
      this.#runs.push(ran);
      listener.onRun?.(ran);
      if ((isRegression && !result.asExpected) || ran.selfCheck?.divergence !== undefined) this.#stopAt(ran);
      for (const failed of failedRunsOf(ran, explored)) {
        this.#stopAt(ran);
        if (!this.#knownGroups.has(failed.groupKey)) this.#toRecord.push([failed, reply.checkpoints]);
        this.#knownGroups.add(failed.groupKey);
      }
    }
  }

  #addRunWithoutResult(run: RunWithoutResult): void {
    this.#runsWithoutResult.push(run);
    this.#stopAt(run);
  }

  #addTimedOut(
    { testCase, seedIndex, seed }: RunRequest,
    { wallMs, virtualUs, events, usage, output }: Extract<SeedReply, { kind: 'timed-out' }>,
    timeoutMs = Number.POSITIVE_INFINITY,
  ): void {
    const seconds = (ms: number) => `${Math.round(ms / 1000)}s`;
    const reached = formatDuration(virtualUs - (virtualUs % 1000));
    const why = `unfinished after ${seconds(wallMs)}, at ${reached} of virtual time`;
    const run = { testCase, seedIndex, seed, why, spent: { wallMs, events, usage } };
    const finished = this.#runs.filter((ran) => ran.testCase === testCase);
    const slowestMs = finished.reduce((slowest, { result }) => Math.max(slowest, result.wallMs), 0);
    if (wallMs >= timeoutMs) {
      this.#addRunWithoutResult({ ...run, why: `${why}; --timeout sets this limit`, output });
    } else if (finished.length > 0 && wallMs >= Math.max(minHangingMs, hangingFactor * slowestMs)) {
      this.#addRunWithoutResult({
        ...run,
        why: `${why}; no finished run took over ${seconds(slowestMs + 500)}`,
        output,
      });
    } else this.#runsCutOff.push(run);
  }

  async #record(
    worker: number,
    { ran, signature, groupKey }: FailedRun,
    checkpoints: EncodedRunHashes | undefined,
    deadline: Deadline,
  ): Promise<void> {
    const { testCase, seedIndex, syncPoint } = ran;
    const { seed, digest, violations } = ran.result;
    const { toolVersion } = this.#options;
    const found = { seed, digest, violations };
    const task = { testCase, seedIndex, syncPoint, found, signature, toolVersion, checkpoints };
    const reply = await this.#pool.run({ kind: 'record', ...task, deadline: deadline.forSaving() }, worker);
    if (reply.kind === 'bug') this.bug = reply;
    if (reply.kind !== 'recorded') return;
    const { failure, report, selfCheck } = reply;
    const events = eventsToFailure(ran);
    if (failure !== undefined)
      this.store({ testCase, seedIndex, seed: labelOfRecord(ran), signature, groupKey, events, failure, report });
    if (selfCheck === undefined) return;
    this.#runs = this.#runs.map((each) => {
      // An existing self-check is more precise: it compared with the original run, and found the range of events
      // (`window`) where they differ.
      const isKnown = each.selfCheck?.divergence?.window !== undefined;
      return each.testCase === testCase && each.seedIndex === seedIndex && !isKnown ? { ...each, selfCheck } : each;
    });
  }

  /** Keeps the error of the earliest seed, whichever worker is faster. */
  #addSetupError({ testCase, seedIndex }: RunId, error: ScenarioError): void {
    if (seedIndex > (this.#setupErrorSeeds.get(testCase) ?? seedIndex)) return;
    this.#setupErrorSeeds.set(testCase, seedIndex);
    this.setupErrors.set(testCase, error);
  }

  #stopAt(run: RunId): void {
    if (this.#options.stopOnFirst) this.#firstFailure = Math.min(this.#firstFailure, this.#orderOf(run));
  }

  #orderOf({ testCase, seedIndex }: RunId): number {
    return seedIndex * this.testCases.length + testCase;
  }

  #inOrder<Item extends RunId>(items: readonly Item[]): Item[] {
    const counted = items.filter((item) => this.#orderOf(item) <= this.#firstFailure);
    return counted.sort((one, other) => one.testCase - other.testCase || one.seedIndex - other.seedIndex);
  }
}

/** Keeps each worker busy until `startTask` has no task for it. */
export async function onEachWorker(
  workers: number,
  startTask: (worker: number) => Promise<void> | undefined,
): Promise<void> {
  const work = async (_: unknown, worker: number) => {
    for (let task = startTask(worker); task !== undefined; task = startTask(worker)) await task;
  };
  await Promise.all(Array.from({ length: workers }, work));
}

/** Whether a run is repeated: always the first one, then the given fraction, spread evenly. */
export function isSelfChecked(seedIndex: number, fractionPpm: number): boolean {
  if (fractionPpm === 0) return false;
  const upTo = (count: number) => Math.floor((count * fractionPpm) / 1_000_000);
  return seedIndex === 0 || upTo(seedIndex) > upTo(seedIndex - 1);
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

function failureKey({ testCase, seedIndex }: RunId, signature: string): string {
  return `${testCase} ${signature} ${seedIndex}`;
}
