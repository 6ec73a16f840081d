/** Collects the runs of a search and its setup errors. They arrive in any order, and are read in a fixed one. */

import { assert } from '../base/assert.ts';
import { getOrCreate } from '../base/maps.ts';
import type { RunResult } from '../run/index.ts';
import type { ScenarioError } from '../scenario/index.ts';
import { isSameJob } from './job.ts';
import type { JobOrder } from './job-order.ts';
import type { JobId, PlannedRun, RunRecord, RunWithoutResult } from './results.ts';
import type { RanReply, RunRequest } from './workers/seed-tasks.ts';

/** Bounds the memory for parts that occur only once, such as the scenario of a planned test. */
const maxSharedParts = 200;

export class RunLog {
  /** Keyed by suite index. A suite with an error gets no more runs. */
  readonly setupErrors = new Map<number, ScenarioError>();
  /** By suite, the real paths of the files and folders that its runs have read. */
  readonly filesRead = new Map<number, Set<string>>();
  longestRunMs = 0;
  readonly #order: JobOrder;
  readonly #runs: RunRecord[] = [];
  /** Runs without a result, because their worker died or they reached their timeout. */
  readonly #runsWithoutResult: RunWithoutResult[] = [];
  readonly #runsCutOff: RunWithoutResult[] = [];
  /** For each suite, the index of the job that reported its setup error. */
  readonly #setupErrorJobs = new Map<number, number>();
  /** Recent parts of results, by their JSON. */
  readonly #sharedParts = new Map<string, unknown>();
  /** The generated scenario of each run for which the seed alone is not enough to generate it again. */
  readonly #generated = new WeakMap<RunResult, PlannedRun['generated']>();

  constructor(order: JobOrder) {
    this.#order = order;
  }

  /** The runs, sorted by suite and job. Omits runs after the first failure if the search stopped at that failure. */
  get runs(): readonly RunRecord[] {
    return this.#order.sorted(this.#runs);
  }

  get runsWithoutResult(): readonly RunWithoutResult[] {
    return this.#order.sorted(this.#runsWithoutResult);
  }

  /** Runs that were aborted when the search's time budget ran out. They count as not run. */
  get runsCutOff(): readonly RunWithoutResult[] {
    return this.#order.sorted(this.#runsCutOff);
  }

  lastRunOf(job: JobId): RunRecord | undefined {
    return this.#runs.findLast((each) => isSameJob(each, job));
  }

  generatedOf({ result }: RunRecord): PlannedRun['generated'] {
    return this.#generated.get(result);
  }

  addRun({ suite, jobIndex, generated }: RunRequest, reply: RanReply): RunRecord {
    const result = this.#withSharedParts(reply.result);
    if (generated !== undefined) this.#generated.set(result, generated);
    const ran = { suite, jobIndex, result, selfCheck: undefined };
    this.#runs.push(ran);
    this.longestRunMs = Math.max(this.longestRunMs, result.wallMs);
    const filesRead = getOrCreate(this.filesRead, suite, () => new Set());
    for (const path of reply.filesRead) filesRead.add(path);
    return ran;
  }

  addSelfCheck(ran: RunRecord, selfCheck: RunRecord['selfCheck']): void {
    const index = this.#runs.lastIndexOf(ran);
    assert(index >= 0, 'a repeated run is in the log');
    this.#runs[index] = { ...ran, selfCheck };
  }

  addRunWithoutResult(run: RunWithoutResult): void {
    this.#runsWithoutResult.push(run);
  }

  addRunCutOff(run: RunWithoutResult): void {
    this.#runsCutOff.push(run);
  }

  /** Keeps the error of the earliest job, so that the speed of the workers does not matter. */
  addSetupError({ suite, jobIndex }: JobId, error: ScenarioError): void {
    if (jobIndex > (this.#setupErrorJobs.get(suite) ?? jobIndex)) return;
    this.#setupErrorJobs.set(suite, jobIndex);
    this.setupErrors.set(suite, error);
  }

  /** These parts are equal in most runs, and a worker sends a copy with each. They are most of a result's memory. */
  #withSharedParts(result: RunResult): RunResult {
    if (this.#sharedParts.size > maxSharedParts) this.#sharedParts.clear();
    const shared = <Part>(part: Part) => getOrCreate(this.#sharedParts, JSON.stringify(part), () => part) as Part;
    return {
      ...result,
      generatedScenario: shared(result.generatedScenario),
      guarantees: shared(result.guarantees),
      model: shared(result.model),
      failedGroups: shared(result.failedGroups),
      skippedChecks: shared(result.skippedChecks),
      notes: shared(result.notes),
      unreachedCoveragePoints: shared(result.unreachedCoveragePoints),
    };
  }
}
