/**
 * The loop over the runs of an exploration. It hands runs to workers, passes on their failures, repeats some runs to
 * check that they are deterministic, and stops at an interrupt or a bug. Its results do not depend on the workers'
 * speed.
 */

import { defined } from '../base/assert.ts';
import type { Deadline } from '../harness/deadline.ts';
import type { RunResult } from '../run/index.ts';
import { formatDuration, type ScenarioError } from '../scenario/index.ts';
import { groupKeyOf, savedFailures, shownFailures, unexpectedResults } from './failure-groups.ts';
import {
  labelOfRecord,
  type RecordedFailure,
  type RunRecord,
  type RunWithoutResult,
  type TestCase,
} from './results.ts';
import type { Pool } from './workers/pool.ts';
import type { RunRequest, SeedReply } from './workers/seed-tasks.ts';

export interface SeedListener {
  onRunStart?(request: RunRequest, testCase: TestCase): void;
  /** Called also if the run has no result. */
  onRunEnd?(request: RunRequest, testCase: TestCase): void;
  onRun?(ran: RunRecord): void;
  /** A failure needs a file, or was shrunk. */
  onFailure?(recorded: RecordedFailure, testCase: TestCase): void;
  /** The first failure of a kind, after its `onFailure`. It waits for the runs of earlier seeds that are in progress. */
  onShow?(recorded: RecordedFailure, testCase: TestCase): void;
}

export interface SeedLoopOptions {
  /** Name and version, for failure files. */
  readonly toolVersion: string;
  /** The fraction of runs to repeat and compare, in parts per million. Any fraction above 0 includes the first seed. */
  readonly selfCheckPpm: number;
  readonly stopOnFirst: boolean;
  /** Whether every run keeps its trace, and every failed result gets its timeline. Regressions always do. */
  readonly buildsTimelines: boolean;
  /** The longest real time for one run. Default: that of the system under test. */
  readonly timeoutMs?: number | undefined;
  /** After its interrupt, no more runs start. */
  readonly deadline: Deadline;
  readonly listener: SeedListener;
}

type RunId = Pick<RunRecord, 'testCase' | 'seedIndex'>;

export class SeedLoop {
  /** By test case. A test case with an error gets no more runs. */
  readonly setupErrors = new Map<number, ScenarioError>();
  bug: { readonly message: string; readonly stack: string } | undefined;
  readonly testCases: readonly TestCase[];
  readonly #pool: Pool;
  readonly #options: SeedLoopOptions;
  readonly #runs: RunRecord[] = [];
  /** Runs without a result, because their worker died or they reached their timeout. */
  readonly #runsWithoutResult: RunWithoutResult[] = [];
  readonly #runsCutOff: RunWithoutResult[] = [];
  /** The place of the first failure in the order of runs (by seed, then test case), if `stopOnFirst` is set. */
  #firstFailure = Number.POSITIVE_INFINITY;
  /** By test case, the index of the seed that has its setup error. */
  readonly #setupErrorSeeds = new Map<number, number>();
  /** The first result of each test case. */
  readonly #firstResults = new Map<number, RunResult>();
  /** The first failure of each group so far. */
  #recorded: readonly RecordedFailure[] = [];
  /** The place of the latest shown failure in the order of runs. */
  #lastShown = -1;
  readonly #inProgress = new Map<RunRequest, Promise<unknown>>();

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
    return shownFailures(this.recorded);
  }

  /** Makes the requested runs. A worker that gets a promise instead of a request waits for it, and asks again. */
  async run(requests: Iterator<RunRequest | Promise<unknown>>): Promise<void> {
    await onEachWorker(this.#pool.size, (worker) => {
      const request = this.isInterrupted || this.bug !== undefined ? undefined : this.#nextOf(requests);
      return request === undefined || request instanceof Promise ? request : this.#runAndCheck(worker, request);
    });
  }

  /** Resolves at the end of the run. Undefined unless the run is in progress. */
  endOf(request: RunRequest): Promise<unknown> | undefined {
    return this.#inProgress.get(request);
  }

  resultOf(id: RunId): RunResult | undefined {
    return this.#runs.findLast((ran) => isSameRun(ran, id))?.result;
  }

  /** Repeats those of the runs that were not repeated yet. */
  async selfCheck(ids: readonly RunId[]): Promise<void> {
    const { deadline } = this.#options;
    const queue = this.runs.filter((ran) => ran.selfCheck === undefined && ids.some((id) => isSameRun(ran, id)));
    await onEachWorker(this.#pool.size, (worker) => {
      const ran = deadline.hasPassed || this.bug !== undefined ? undefined : queue.shift();
      return ran && this.#selfCheck(worker, ran, deadline);
    });
  }

  /** Adds a failure, or replaces it with a shrunk one. Ignores it if an earlier seed has failed in the same way. */
  store(found: RecordedFailure): void {
    const isReplaced = (known: RecordedFailure) => isSameRun(known, found) && known.kind === found.kind;
    const all = this.#recorded.map((known) => (isReplaced(known) ? found : known));
    this.#recorded = savedFailures([...all, found]);
    if (this.#recorded.includes(found)) this.#options.listener.onFailure?.(found, this.#testCaseAt(found.testCase));
  }

  #testCaseAt(index: number): TestCase {
    return defined(this.testCases[index], 'the test case of a run');
  }

  #nextOf(requests: Iterator<RunRequest | Promise<unknown>>): RunRequest | Promise<unknown> | undefined {
    while (!this.isStoppedByFailure) {
      const step = requests.next();
      if (step.done === true) break;
      if (step.value instanceof Promise || !this.setupErrors.has(step.value.testCase)) return step.value;
    }
    return undefined;
  }

  async #runAndCheck(worker: number, request: RunRequest): Promise<void> {
    const running = this.#run(worker, request).finally(() => this.#inProgress.delete(request));
    this.#inProgress.set(request, running);
    const ran = await running;
    this.#showFailures();
    if (ran === undefined || this.#testCaseAt(ran.testCase).isRegression) return;
    if (isSelfChecked(ran.seedIndex, this.#options.selfCheckPpm)) await this.#selfCheck(worker, ran, request.deadline);
  }

  async #run(worker: number, request: RunRequest): Promise<RunRecord | undefined> {
    const { testCase, seedIndex, seed } = request;
    const explored = this.#testCaseAt(testCase);
    const { toolVersion, buildsTimelines, listener, timeoutMs = explored.cost.timeoutMs } = this.#options;
    const buildsTimeline = buildsTimelines || explored.isRegression;
    const knownGroups = this.#recorded.filter((known) => known.testCase === testCase).map(groupKeyOf);
    const task = { ...request, buildsTimeline, timeoutMs, recording: { toolVersion, knownGroups } };
    listener.onRunStart?.(request, explored);
    const reply = await this.#pool.run({ kind: 'run', ...task }, worker);
    listener.onRunEnd?.(request, explored);
    if (reply.kind === 'setup-error') this.#addSetupError(request, reply.error);
    else if (reply.kind === 'bug') this.bug = reply;
    else if (reply.kind === 'worker-died') this.#addRunWithoutResult({ testCase, seedIndex, seed, why: reply.why });
    else if (reply.kind === 'timed-out') this.#addTimedOut(request, reply, timeoutMs);
    return reply.kind === 'ran' ? this.#addRun(request, reply) : undefined;
  }

  #addRun({ testCase, seedIndex, syncPoint }: RunRequest, reply: Extract<SeedReply, { kind: 'ran' }>): RunRecord {
    const explored = this.#testCaseAt(testCase);
    const result = shareEqualLists(reply.result, this.#firstResults.get(testCase));
    if (!this.#firstResults.has(testCase)) this.#firstResults.set(testCase, result);
    const ran = { testCase, seedIndex, result, selfCheck: undefined, ...(syncPoint && { syncPoint }) };
    this.#runs.push(ran);
    for (const found of reply.failures) this.store({ testCase, seedIndex, seed: labelOfRecord(ran), ...found });
    this.#options.listener.onRun?.(ran);
    if (explored.isRegression ? !result.asExpected : unexpectedResults(result, explored).length > 0) this.#stopAt(ran);
    return ran;
  }

  /** Shows the failures that no run in progress can precede. Runs start in order, so no later run can either. */
  #showFailures(): void {
    const oldest = Math.min(...Array.from(this.#inProgress.keys(), (request) => this.#orderOf(request)));
    const due = this.shown.filter((found) => this.#orderOf(found) > this.#lastShown && this.#orderOf(found) < oldest);
    for (const found of due.sort((one, other) => this.#orderOf(one) - this.#orderOf(other))) {
      this.#lastShown = this.#orderOf(found);
      this.#options.listener.onShow?.(found, this.#testCaseAt(found.testCase));
    }
  }

  async #selfCheck(worker: number, ran: RunRecord, deadline: Deadline): Promise<void> {
    const { testCase, seedIndex, syncPoint } = ran;
    const { seed, digest, violations, verdict, endedEarly } = ran.result;
    const { timeoutMs = this.#testCaseAt(testCase).cost.timeoutMs } = this.#options;
    const task = { testCase, seedIndex, seed, syncPoint, digest, violations, verdict, endedEarly, deadline, timeoutMs };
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
    { testCase, seedIndex, seed }: RunRequest,
    { wallMs, virtualUs, events, usage, output }: Extract<SeedReply, { kind: 'timed-out' }>,
    timeoutMs = Number.POSITIVE_INFINITY,
  ): void {
    const seconds = (ms: number) => `${Math.round(ms / 1000)}s`;
    const reached = formatDuration(virtualUs - (virtualUs % 1000));
    const why = `unfinished after ${seconds(wallMs)}, at ${reached} of virtual time`;
    const run = { testCase, seedIndex, seed, why, spent: { wallMs, events, usage } };
    if (wallMs >= timeoutMs) this.#addRunWithoutResult({ ...run, why: `${why}; --timeout sets this limit`, output });
    else this.#runsCutOff.push(run);
  }

  /** Keeps the error of the earliest seed, whichever worker is faster. */
  #addSetupError({ testCase, seedIndex }: RunId, error: ScenarioError): void {
    if (seedIndex > (this.#setupErrorSeeds.get(testCase) ?? seedIndex)) return;
    this.#setupErrorSeeds.set(testCase, seedIndex);
    this.setupErrors.set(testCase, error);
  }

  /** A failure that was shown stays in the results. */
  #stopAt(run: RunId): void {
    if (!this.#options.stopOnFirst) return;
    this.#firstFailure = Math.max(this.#lastShown, Math.min(this.#firstFailure, this.#orderOf(run)));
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
  startTask: (worker: number) => Promise<unknown> | undefined,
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

function isSameRun(one: RunId, other: RunId): boolean {
  return one.testCase === other.testCase && one.seedIndex === other.seedIndex;
}
