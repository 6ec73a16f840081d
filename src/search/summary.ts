/**
 * Summarizes the raw results of an exploration: the batch of each test case, its failures, the coverage points that
 * were reached, and the survival tables.
 */

import { defined } from '../base/assert.ts';
import { getOrCreate } from '../base/maps.ts';
import { type Failure, failureFileName } from '../failures/failure.ts';
import { type Batch, evaluateBatch, type FailureReport } from '../run/index.ts';
import { isAllowedExit } from '../run/verdict/allowed-exits.ts';
import { groupOf, shownFailures, unexpectedResults } from './failure-groups.ts';
import {
  type Cell,
  type ExplorationResults,
  labelOfRecord,
  type RecordedFailure,
  type RunRecord,
  type TestCase,
} from './results.ts';
import { resultsByFinding, type Survival, survivalOf } from './survival.ts';

/** An unexpected failure that has a file. */
export interface FoundFailure {
  readonly testCase: TestCase;
  readonly signature: string;
  /** Its cell in the survival table. Undefined if the test case has no table. */
  readonly cell: Cell | undefined;
  /** The first of its kind in its test case: printed when it was found, and shrunk. Others are cells of the table. */
  readonly isShown: boolean;
  readonly description: string;
  /** With its timeline; after shrinking, that of the shrunk run. */
  readonly report: FailureReport;
  readonly seed: string;
  /** All seeds of the test case with this kind of finding. */
  readonly seeds: readonly string[];
  readonly file: { readonly name: string; readonly recorded: RecordedFailure };
}

export interface ExplorationSummary {
  readonly results: ExplorationResults;
  /**
   * One for each test case with runs. A test case that a scenario error aborted is left out, unless its runs failed.
   */
  readonly batches: readonly { readonly testCase: TestCase; readonly batch: Batch }[];
  readonly failures: readonly FoundFailure[];
  /** They have files like failures, but fail no run. */
  readonly allowedExits: readonly FoundFailure[];
  readonly coverage: Coverage;
  /** One for each batch of programs under `chaos`, unless it was aborted. */
  readonly survival: readonly Survival[];
}

/** Returns the name of the file, which differs from the preferred name if another failure has that. */
type SaveFailure = (preferredName: string, failure: Failure) => string;

/** If only some of the seeds were run, a batch does not fail because of coverage points that no seed reached. */
export function summarize(results: ExplorationResults, save: SaveFailure = (name) => name): ExplorationSummary {
  const { testCases, runs, ended, shard, testCasesEndedByError } = results;
  const isPartial = ended !== 'done' || shard !== undefined || results.bug !== undefined;
  const seedsWithoutResult = (testCase: TestCase) =>
    results.runsWithoutResult.flatMap((run) => (testCases[run.testCase] === testCase ? run.seed : []));
  const batches = testCases.flatMap((testCase, index) => {
    const own = runs.filter((ran) => ran.testCase === index);
    if (own.length === 0) return [];
    const isAborted = testCasesEndedByError.includes(index);
    const batch = batchOf(testCase, own, (isPartial || isAborted) && !testCase.isRegression);
    return isAborted && batch.asExpected
      ? []
      : [{ testCase, batch: withUnfinished(batch, seedsWithoutResult(testCase)) }];
  });
  const saved = failuresOf(results, save);
  const allowedExits = saved.filter(({ file }) => isAllowedExit(file.recorded.failure.violation));
  const failures = saved.filter((each) => !allowedExits.includes(each));
  const survival = batches.flatMap(({ testCase, batch }) => {
    if (testCasesEndedByError.includes(testCases.indexOf(testCase))) return [];
    const own = failures.filter((failure) => failure.testCase === testCase);
    const fileOf = ({ row, column }: Cell) =>
      own.find(({ cell }) => cell?.row === row && cell.column === column)?.file.name;
    return testCase.faultClasses === null || testCase.isRegression
      ? []
      : survivalOf(testCase, batch.runs, fileOf, seedsWithoutResult(testCase));
  });
  return { results, batches, failures, allowedExits, coverage: coverageOf(results), survival };
}

/** `records` has at least one. `isPartial`: some runs are missing. */
function batchOf(testCase: TestCase, records: readonly RunRecord[], isPartial: boolean): Batch {
  const runs = records.map((ran) => (ran.syncPoint ? { ...ran.result, seed: labelOfRecord(ran) } : ran.result));
  return evaluateBatch(testCase, runs, {
    isPartial,
    unit: records[0]?.syncPoint === undefined ? 'seed' : 'sync',
    selfChecks: records.flatMap((ran) => (ran.selfCheck ? { ...ran.selfCheck, seed: labelOfRecord(ran) } : [])),
    byFinding: resultsByFinding,
  });
}

/** A scenario has not passed while one of its seeds has no result. */
function withUnfinished(batch: Batch, seeds: readonly string[]): Batch {
  if (seeds.length === 0) return batch;
  const description = `no result for ${seeds.length === 1 ? 'seed' : 'seeds'} ${seeds.join(', ')}`;
  return { ...batch, asExpected: false, problems: [...batch.problems, { kind: 'unfinished', description }] };
}

export function savedFileNames({ failures, allowedExits }: ExplorationSummary): readonly string[] {
  return [...failures, ...allowedExits].map(({ file }) => file.name);
}

/** The name of the failure file. */
export function recordedFileName(
  { failure, seed }: RecordedFailure,
  { protocol, inputHash }: Pick<TestCase, 'protocol' | 'inputHash'>,
): string {
  return failureFileName(failure, protocol, { inputHash, seed });
}

function failuresOf({ testCases, runs, recorded }: ExplorationResults, save: SaveFailure): readonly FoundFailure[] {
  const seedsByKind = new Map<string, string[]>();
  for (const ran of runs) {
    const testCase = defined(testCases[ran.testCase], 'the test case of a run');
    for (const failed of unexpectedResults(ran.result, testCase))
      getOrCreate(seedsByKind, `${ran.testCase} ${groupOf(failed, testCase).kind}`, () => []).push(labelOfRecord(ran));
  }
  const shown = shownFailures(recorded);
  return recorded.map((one) => {
    const { failure, report, kind, cell, seed } = one;
    const { signature, description } = failure.violation;
    const testCase = defined(testCases[one.testCase], 'the test case of a failure');
    const seeds = seedsByKind.get(`${one.testCase} ${kind}`) ?? [seed];
    const file = { name: save(recordedFileName(one, testCase), failure), recorded: one };
    return { testCase, signature, cell, isShown: shown.includes(one), description, report, seed, seeds, file };
  });
}

/** The coverage points that a protocol reached in all its scenarios. */
export interface ProtocolCoverage {
  readonly protocol: string;
  readonly mutant: string | null;
  /** Number of seeds by name, in the protocol's order. */
  readonly reached: ReadonlyMap<string, number>;
  readonly never: readonly string[];
}

/** Coverage points that a scenario expects and no seed reached. */
export interface ScenarioCoverage {
  readonly testCase: number;
  readonly never: readonly string[];
}

interface Coverage {
  readonly protocols: readonly ProtocolCoverage[];
  /** Scenarios with missing coverage points. */
  readonly scenarios: readonly ScenarioCoverage[];
}

/** Leaves out regressions. */
export function coverageOf({ testCases, runs }: Pick<ExplorationResults, 'testCases' | 'runs'>): Coverage {
  const countsByTestCase = testCases.map(() => new Map<string, number>());
  for (const { testCase, result } of runs) {
    const counts = countsByTestCase[testCase];
    if (counts === undefined || testCases[testCase]?.isRegression === true) continue;
    for (const name of result.sometimes.keys()) counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  const protocols = new Map<string, ProtocolCoverage>();
  const scenarios: ScenarioCoverage[] = [];
  for (const [index, { protocol, mutant, reachable, sometimes, isRegression }] of testCases.entries()) {
    if (isRegression) continue;
    const counts = countsByTestCase[index] ?? new Map<string, number>();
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
    if (missing.length > 0) scenarios.push({ testCase: index, never: missing });
  }
  return { protocols: [...protocols.values()], scenarios };
}
