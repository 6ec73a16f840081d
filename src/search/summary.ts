/**
 * Summarizes the raw results of an exploration: the runs and verdict of each suite, its failures, the coverage points
 * that were reached, and the result tables of test plans.
 */

import { assert } from '../base/assert.ts';
import { distinctKeys, idOfKey, includesKey } from '../contract/finding-key.ts';
import {
  conclusiveRuns,
  findingsToReport,
  incomplete,
  isUnwaived,
  type Judgement,
  judgeSearch,
  noResult,
  type OpenQuestion,
  questionsOfPlan,
  questionsOfSelection,
  questionsOfSmokeTests,
  type SmokeFacts,
  withQuestions,
} from '../judge/index.ts';
import { type Batch, batchOf, labelOfRun, nameOfRun } from '../run/index.ts';
import { type FoundFailure, type KnownEntry, knownEntriesOf } from './entries.ts';
import { failureEntriesOf, type SaveFailure } from './failure-entries.ts';
import { firstFailures, keyOfFailure } from './first-failures.ts';
import { isMeant } from './plan/index.ts';
import { type PlanTable, planTableOf } from './plan-table.ts';
import type { ExplorationResults, PlanResults, RunRecord, RunWithoutResult, Suite } from './results.ts';

export interface ExplorationSummary extends Judgement {
  readonly results: ExplorationResults;
  /** The runs and verdict of each suite that has run. A suite that a scenario error aborted is omitted if it passed. */
  readonly batches: readonly { readonly suite: Suite; readonly batch: Batch }[];
  /** The entries of the findings that are not waived: by suite, and then worst first. */
  readonly failures: readonly FoundFailure[];
  readonly known: readonly KnownEntry[];
  /** Program exits that the scenario allows. They get failure files, but do not fail a run. */
  readonly allowedExits: readonly FoundFailure[];
  readonly coverage: Coverage;
  /** One for each suite with a test plan, unless a scenario error aborted the suite. */
  readonly tables: readonly PlanTable[];
}

/** Evaluates the results of a search. If only some seeds were run, unreached coverage points do not fail a suite. */
export function summarize(results: ExplorationResults, save: SaveFailure = (name) => name): ExplorationSummary {
  const { suites, runs, ended, shard, suitesEndedByError } = results;
  const isPartial = ended !== 'done' || shard !== undefined || results.bug !== undefined;
  const batches = suites.flatMap((suite, index) => {
    const own = runs.filter((ran) => ran.suite === index);
    if (own.length === 0) return [];
    const isAborted = suitesEndedByError.includes(index);
    const records = suite.isRegression ? conclusiveRecords(own) : own;
    // Treat the runs of a regression test as partial, which skips the coverage check across runs. That check is not
    // needed, because inconclusive runs were just dropped.
    const batch = batchOfRecords(suite, records, suite.isRegression ? records.length > 1 : isPartial || isAborted);
    if (isAborted && batch.verdict === 'passed') return [];
    const unfinished = results.runsWithoutResult.filter((run) => run.suite === index).map(questionOfUnfinished);
    const plan = results.plans.find((each) => each.suite === index);
    // A shard, or a search that stopped early, is already reported as partial. So it need not run all smoke tests.
    const requiresSmokeTests = plan !== undefined && (shard?.of ?? 1) === 1 && ended === 'done';
    const ofPlan = [
      ...questionsOfPlan(plan?.outcomes ?? []),
      ...(requiresSmokeTests ? questionsOfSmokeTests(smokeFactsOf(plan)) : []),
    ];
    const ofSelection = requiresSmokeTests ? questionsOfSelection(selectedResultsOf(plan, batch)) : [];
    const lacksRuns = batch.verdict === 'passed' && (ended === 'interrupted' || ended === 'partial');
    const questions = [...unfinished, ...ofPlan, ...ofSelection, ...(lacksRuns ? [incomplete] : [])];
    return { suite, batch: withQuestions(batch, questions) };
  });
  const { failures, allowedExits } = failureEntriesOf(results, save);
  const known = batches.flatMap(({ suite }) => knownEntriesOf(results, suite));
  const tables = results.plans.flatMap((plan) => {
    const { suite, batch } = batches.find((each) => each.suite === suites[plan.suite]) ?? {};
    if (suite === undefined || batch === undefined || suitesEndedByError.includes(plan.suite)) return [];
    return planTableOf(suite, plan, batch.runs, { failures, known });
  });
  const hasBatch = (run: RunWithoutResult) => batches.some(({ suite }) => suite === suites[run.suite]);
  const judgement = judgeSearch({
    batches: batches.map(({ batch }) => batch),
    runsWithoutResult: results.runsWithoutResult.filter((run) => !hasBatch(run)).map(questionOfUnfinished),
    isOutOfTime: isOutOfTime(results),
    isIncomplete: ended !== 'done' || results.errors.length > 0 || results.bug !== undefined,
  });
  assertEachFindingIsReported(results, judgement);
  return {
    ...judgement,
    results,
    batches,
    failures,
    known,
    allowedExits,
    coverage: coverageOf(results),
    tables,
  };
}

/**
 * With `--test`, only the selected smoke tests are required. The tests of job 1, which follows the profiling job, are
 * then required too, so that a search cannot pass without running any selected test.
 */
function smokeFactsOf({ entries, outcomes, selection, smokeBeyondLimits }: PlanResults): SmokeFacts {
  const required = entries.filter(({ stage, job }) => stage === 'smoke' || (selection !== undefined && job === 1));
  const names = new Set(required.map(({ name }) => name));
  const ran = outcomes.filter(({ name }) => names.has(name)).length;
  return { ran, total: names.size, beyondLimits: smokeBeyondLimits };
}

/** Returns the results of the tests selected with `--test`, if any. Random runs exist only if they were selected. */
function selectedResultsOf({ entries, outcomes, selection }: PlanResults, { runs }: Batch): readonly Judgement[] {
  if (selection === undefined) return [];
  const selected = entries.filter((entry) => selection.some((given) => isMeant(entry, given)));
  const names = new Set(selected.map(({ name }) => name));
  const randomRuns = runs.filter(({ planned }) => planned.length === 0);
  return [...outcomes.filter(({ name }) => names.has(name)), ...randomRuns];
}

/** Invariant: every finding of every run is either waived, or fails the search and has a failure file for its key. */
function assertEachFindingIsReported({ suites, runs, recorded }: ExplorationResults, search: Judgement): void {
  const reported = distinctKeys(search.findings.filter(isUnwaived));
  const files = new Set(firstFailures(recorded).map(keyOfFailure));
  for (const ran of runs) {
    const { suite, result } = ran;
    // A regression test needs no new failure file.
    const needsFiles = suites[suite]?.isRegression === false;
    for (const { key } of findingsToReport(result)) {
      const isReported = includesKey(reported, key) && (!needsFiles || files.has(`${suite} ${idOfKey(key)}`));
      assert(isReported, `${idOfKey(key)} in ${labelOfRun(ran.result)} is reported or waived`);
    }
  }
}

export function questionOfUnfinished(run: RunWithoutResult): OpenQuestion {
  return noResult(`${nameOfRun(run)} has no result: ${run.why}`);
}

/** Whether the time limit has left a scenario without any run. */
export function isOutOfTime(results: ExplorationResults): boolean {
  const { suites, runs, runsWithoutResult } = results;
  const hasOtherCause = results.ended !== 'done' || results.errors.length > 0 || results.bug !== undefined;
  if (!results.isTimeLimited || hasOtherCause) return false;
  const finished = new Set([...runs, ...runsWithoutResult].map(({ suite }) => suite));
  return suites.some(({ isRegression }, index) => !isRegression && !finished.has(index));
}

/** Drops the inconclusive runs of a regression test, and adds a warning about them. */
function conclusiveRecords(records: readonly RunRecord[]): readonly RunRecord[] {
  const conclusive = conclusiveRuns(records.map(({ result }) => result));
  const counted = records.filter(({ result }) => conclusive.includes(result));
  const dropped = records.filter((ran) => !counted.includes(ran));
  const reason = dropped[0]?.result.questions[0]?.reason;
  if (reason === undefined) return counted;
  const warning = `${dropped.length} of its ${records.length} runs did not count: ${reason}`;
  return counted.map((ran) => ({ ...ran, result: { ...ran.result, warnings: [...ran.result.warnings, warning] } }));
}

/** `records` must not be empty. `isPartial` means that some runs are missing. */
function batchOfRecords(suite: Suite, records: readonly RunRecord[], isPartial: boolean): Batch {
  const runs = records.map((ran) => ran.result);
  return batchOf(suite, runs, {
    isPartial,
    unit: records[0]?.result.planned.length || suite.isRegression ? 'run' : 'seed',
    selfChecks: records.flatMap((ran) =>
      ran.selfCheck ? { ...ran.selfCheck, seed: ran.result.seed, planned: ran.result.planned } : [],
    ),
  });
}

export function savedFileNames({ failures, allowedExits }: ExplorationSummary): readonly string[] {
  return [...failures, ...allowedExits]
    .flatMap(({ file, furtherFiles }) => [file, ...furtherFiles])
    .map(({ name }) => name);
}

/** The coverage points that a protocol reached in all its scenarios. */
export interface ProtocolCoverage {
  readonly protocol: string;
  readonly mutant: string | null;
  /**
   * For each coverage point, the number of runs that reached it, in the order in which the protocol lists the points.
   */
  readonly reached: ReadonlyMap<string, number>;
  readonly never: readonly string[];
}

/** Coverage points that a scenario expects and no seed reached. */
export interface ScenarioCoverage {
  readonly suite: number;
  readonly never: readonly string[];
}

interface Coverage {
  readonly protocols: readonly ProtocolCoverage[];
  /** Scenarios with missing coverage points. */
  readonly scenarios: readonly ScenarioCoverage[];
}

/** Counts the coverage points that the runs reached. Regression tests are not counted. */
export function coverageOf({ suites, runs }: Pick<ExplorationResults, 'suites' | 'runs'>): Coverage {
  const countsBySuite = suites.map(() => new Map<string, number>());
  for (const { suite, result } of runs) {
    const counts = countsBySuite[suite];
    if (counts === undefined || suites[suite]?.isRegression === true) continue;
    for (const name of result.sometimes.keys()) counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  const protocols = new Map<string, ProtocolCoverage>();
  const scenarios: ScenarioCoverage[] = [];
  for (const [index, { protocol, mutant, reachable, sometimes, isRegression }] of suites.entries()) {
    if (isRegression) continue;
    const counts = countsBySuite[index] ?? new Map<string, number>();
    const countsSoFar = protocols.get(`${protocol} ${mutant}`)?.reached ?? new Map<string, number>();
    const reached = new Map<string, number>();
    for (const name of new Set([...reachable, ...countsSoFar.keys(), ...counts.keys()])) {
      const count = (countsSoFar.get(name) ?? 0) + (counts.get(name) ?? 0);
      if (count > 0) reached.set(name, count);
    }
    const known = new Set([...(protocols.get(`${protocol} ${mutant}`)?.never ?? []), ...reachable]);
    const never = [...known].filter((name) => !reached.has(name));
    protocols.set(`${protocol} ${mutant}`, { protocol, mutant, reached, never });
    const missing = sometimes.filter((name) => !counts.has(name));
    if (missing.length > 0) scenarios.push({ suite: index, never: missing });
  }
  return { protocols: [...protocols.values()], scenarios };
}
