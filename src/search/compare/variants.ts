/**
 * Runs the variants of one scenario, for `tutti compare --scenario`. A variant is the scenario with another protocol, or
 * with another value of one key. All variants share one search, and each gets the verdict that it would get alone.
 */
import { itemAt } from '../../base/lists.ts';
import type { RunResult } from '../../run/index.ts';
import type { ScenarioError } from '../../scenario/index.ts';
import type { ExplorationOptions, ExploredScenario, ExplorePlan } from '../explore.ts';
import type { PlannedRun, RunRequest } from '../job.ts';
import type { Report } from '../report.ts';
import { endedRunsOf, type JudgedReport, type JudgedScenario, judgeReport } from '../verdicts.ts';
import { heapPerWorkerMb } from '../workers/pool.ts';

export interface ScenarioVariant extends ExploredScenario {
  /** The key's value, or the protocol's name. */
  readonly label: string;
  readonly runs: readonly PlannedRun[];
}

export interface VariantResult {
  readonly variant: ScenarioVariant;
  /** Has only this variant's scenario and errors. */
  readonly report: JudgedReport;
  readonly scenario: JudgedScenario;
}

interface VariantOptions extends ExplorationOptions {
  /** Makes a search, and saves its failures. */
  search(plan: ExplorePlan, options: ExplorationOptions): Promise<Report>;
  /** Announces the number of runs in the search that begins. */
  onRound(runs: number): void;
}

/**
 * Workers share the machine's memory. So a variant that has run out of memory beside others runs again alone, and its
 * result does not depend on the number of workers.
 */
export async function runVariants(
  variants: readonly ScenarioVariant[],
  given: VariantOptions,
): Promise<readonly VariantResult[]> {
  const scenarios = variants.map(({ prepared }) => prepared.scenario);
  const options = {
    ...given,
    omitsEvidence: true,
    workers: Math.min(given.workers, runCountOf(variants)),
    maxHeapMb: scenarios.some(({ large }) => large) ? Number.POSITIVE_INFINITY : undefined,
    // A worker is silent during a handler, and the boot of a million clients is one handler.
    heartbeatTimeoutMs: Math.max(given.heartbeatTimeoutMs, ...scenarios.map(({ limits }) => 2 * limits.handlerMs)),
  };
  const { results, outOfMemory } = await runRound(variants, options);
  const alone = { ...options, workers: 1 };
  const hasMoreHeapAlone = heapPerWorkerMb(alone) > heapPerWorkerMb(options);
  if (outOfMemory.length === 0 || !hasMoreHeapAlone || options.deadline.isInterrupted) return results;
  const repeated = outOfMemory.map(({ variant, scenario }) => ({ ...variant, fileStem: scenario.suite.fileStem }));
  const again = await runRound(repeated, alone);
  return results.map((result) => {
    const second = again.results[outOfMemory.indexOf(result)];
    // After an interrupt, the first result may have more findings.
    return second?.report.ended === 'done' ? second : result;
  });
}

function runCountOf(variants: readonly ScenarioVariant[]): number {
  return variants.reduce((count, { runs }) => count + runs.length, 0);
}

async function runRound(variants: readonly ScenarioVariant[], options: VariantOptions) {
  const filledHeap = new Set<number>();
  const onRun = (result: RunResult, request: RunRequest) => {
    if (result.limit?.key === 'memory') filledHeap.add(request.suite);
    options.listener.onRun?.(result, request);
  };
  options.onRound(runCountOf(variants));
  const listener = { ...options.listener, onRun };
  const report = await options.search({ regressions: [], scenarios: variants }, { ...options, listener });
  const results = variants.map((variant, index) => resultOf(variant, index, report));
  // A worker dies if one handler fills its heap.
  const hasLostWorker = ({ unfinished }: JudgedScenario) => unfinished.some(({ isAtDeadline }) => !isAtDeadline);
  const outOfMemory = results.filter(({ scenario }, index) => filledHeap.has(index) || hasLostWorker(scenario));
  return { results, outOfMemory };
}

/** An interrupt or an error leaves the verdicts of the variants that have finished as they are. */
function resultOf(variant: ScenarioVariant, index: number, whole: Report): VariantResult {
  const own = itemAt(whole.scenarios, index);
  // The report has one error for each aborted scenario, in the same order.
  const aborted = whole.scenarios.filter(({ isAborted }) => isAborted);
  const errors: ScenarioError[] = own.isAborted ? [itemAt(whole.errors, aborted.indexOf(own))] : [];
  const ended = endedRunsOf(own) === variant.runs.length ? 'done' : whole.ended;
  const report = judgeReport({ ...whole, ended, errors, scenarios: [own] });
  return { variant, report, scenario: itemAt(report.scenarios, 0) };
}
