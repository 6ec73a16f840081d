/**
 * Summarizes the raw results of an exploration: the batch of each test case, distinct failures, the coverage points
 * that were reached, and the survival tables. A failure is recorded once a second run of its seed has reproduced it and
 * saved its decisions.
 */

import { getOrCreate } from '../contract/maps.ts';
import { type Failure, failureFileName } from '../failures/failure.ts';
import { elementsOf } from '../failures/shrink/elements.ts';
import { type Batch, evaluateBatch, type FailureReport, isFailure, type RunResult, signatureOf } from '../run/index.ts';
import {
  type ExplorationResults,
  labelOfRecord,
  type RecordedFailure,
  type RunRecord,
  type TestCase,
} from './results.ts';
import {
  alsoFailsWithoutFaults,
  type Cell,
  cellOf,
  resultsByFinding,
  rowOf,
  rowsOf,
  type Survival,
  survivalOf,
  withFaultsLeft,
} from './survival.ts';

/** An unexpected failure. */
export interface FoundFailure {
  readonly testCase: TestCase;
  readonly signature: string;
  /** Its cell in the survival table. Undefined if the test case has no table. */
  readonly cell: Cell | undefined;
  /** An earlier failure has the same signature, and needs the same kinds of faults, or none. */
  readonly isSameAsEarlier: boolean;
  /** The seed of that failure. */
  readonly earlierSeed: string | undefined;
  readonly description: string;
  /** Has a timeline if the failure was recorded. */
  readonly report: FailureReport;
  /** The seed of the recorded failure. */
  readonly seed: string;
  /** All seeds that fail with this signature. */
  readonly seeds: readonly string[];
  /** The failure file. Undefined if the seed did not fail again. */
  readonly file: { readonly name: string; readonly recorded: RecordedFailure } | undefined;
}

export interface ExplorationSummary {
  readonly results: ExplorationResults;
  /**
   * One for each test case with runs. A test case that a scenario error aborted is left out, unless its runs failed.
   */
  readonly batches: readonly { readonly testCase: TestCase; readonly batch: Batch }[];
  readonly failures: readonly FoundFailure[];
  readonly coverage: Coverage;
  /** One for each batch of programs under `chaos`, unless it was aborted. */
  readonly survival: readonly Survival[];
  /** The run with the slowest delivery in each row of a survival table, or in each other scenario. Slowest first. */
  readonly slowestRuns: readonly SlowestRun[];
}

interface SlowestRun {
  readonly testCase: TestCase;
  readonly row: string | undefined;
  readonly result: RunResult;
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
  const failures = markRepeats(failuresOf(results, save));
  const survival = batches.flatMap(({ testCase, batch }) => {
    if (testCasesEndedByError.includes(testCases.indexOf(testCase))) return [];
    const own = failures.filter((failure) => failure.testCase === testCase);
    const fileOf = ({ row, column }: Cell) =>
      own.find(({ cell, file }) => cell?.row === row && cell.column === column && file)?.file?.name;
    return testCase.faultClasses === null || testCase.isRegression
      ? []
      : survivalOf(testCase, batch.runs, fileOf, seedsWithoutResult(testCase));
  });
  return { results, batches, failures, coverage: coverageOf(results), survival, slowestRuns: slowestRunsOf(results) };
}

/** `records` has at least one. `isPartial`: some runs are missing. */
function batchOf(testCase: TestCase, records: readonly RunRecord[], isPartial: boolean): Batch {
  const runs = records.map((ran) => (ran.syncPoint ? { ...ran.result, seed: labelOfRecord(ran) } : ran.result));
  return evaluateBatch(testCase, runs, {
    isPartial,
    unit: records[0]?.syncPoint === undefined ? 'seed' : 'sync',
    selfChecks: records.flatMap((ran) => (ran.selfCheck ? { ...ran.selfCheck, seed: labelOfRecord(ran) } : [])),
    byFinding: (result) => resultsByFinding(result, testCase),
  });
}

function slowestRunsOf({ testCases, runs }: ExplorationResults): readonly SlowestRun[] {
  const byRow = new Map<string, SlowestRun>();
  for (const { testCase: index, result } of runs) {
    const testCase = testCases[index];
    if (testCase === undefined || testCase.isRegression) continue;
    const row = testCase.faultClasses === null ? undefined : rowOf(result, testCase);
    const key = `${index} ${row}`;
    if (result.latencyUs.max > (byRow.get(key)?.result.latencyUs.max ?? 0)) byRow.set(key, { testCase, row, result });
  }
  return [...byRow.values()].sort((one, other) => other.result.latencyUs.max - one.result.latencyUs.max);
}

/** A scenario has not passed while one of its seeds has no result. */
function withUnfinished(batch: Batch, seeds: readonly string[]): Batch {
  if (seeds.length === 0) return batch;
  const description = `no result for ${seeds.length === 1 ? 'seed' : 'seeds'} ${seeds.join(', ')}`;
  return { ...batch, asExpected: false, problems: [...batch.problems, { kind: 'unfinished', description }] };
}

/** The name of the failure file. */
export function recordedFileName(
  { failure, seed }: RecordedFailure,
  { protocol, inputHash }: Pick<TestCase, 'protocol' | 'inputHash'>,
): string {
  return failureFileName(failure, protocol, { inputHash, seed });
}

type UnmarkedFailure = Omit<FoundFailure, 'isSameAsEarlier' | 'earlierSeed'>;

/** A failure repeats in several rows of a table if it needs no fault, or only a fault that those rows share. */
function markRepeats(failures: readonly UnmarkedFailure[]): readonly FoundFailure[] {
  const keys = failures.map(({ testCase, signature, cell, file }) => {
    const isComparable = cell !== undefined && file?.recorded.failure.counterexample !== undefined;
    return isComparable ? `${testCase.file} ${signature} ${neededKindsOf(file.recorded, 'fault')}` : undefined;
  });
  // Unless shrinking has shown that each fault is needed, the faults may only have changed the timing.
  const withoutFaults = failures.map(({ testCase, cell, file }) =>
    file?.recorded.failure.counterexample?.isMinimal
      ? undefined
      : failures.find((other) => other.testCase === testCase && alsoFailsWithoutFaults(cell, [other.cell])),
  );
  return failures.map((failure, index) => {
    const hasSameKey = (at: number) => keys[at] !== undefined && keys[at] === keys[index];
    const earlier =
      withoutFaults[index] ?? failures.find((_, at) => at < index && hasSameKey(at) && withoutFaults[at] === undefined);
    return { ...failure, isSameAsEarlier: earlier !== undefined, earlierSeed: earlier?.seed };
  });
}

function failuresOf(results: ExplorationResults, save: SaveFailure): readonly UnmarkedFailure[] {
  return groupFailures(results).flatMap(({ testCase: index, signature, runs }) => {
    const testCase = results.testCases[index];
    const [shortest] = runs;
    if (testCase === undefined || shortest === undefined) return [];
    const bySeed = [...runs].sort((one, other) => one.seedIndex - other.seedIndex);
    const seeds = bySeed.map(labelOfRecord);
    const ofSignature = results.recorded.filter((one) => one.testCase === index && one.signature === signature);
    const recorded = runs.flatMap(({ seedIndex }) => ofSignature.filter((one) => one.seedIndex === seedIndex));
    const cell = cellOf(shortest.result, testCase);
    const found = distinctCounterexamples(recorded).map(
      (one): UnmarkedFailure => ({
        testCase,
        signature,
        cell,
        description: one.failure.violation.description,
        report: one.report ?? (runs.find(({ result }) => result.seed === one.seed) ?? shortest).result,
        seed: one.seed,
        seeds,
        file: { name: save(recordedFileName(one, testCase), one.failure), recorded: one },
      }),
    );
    const { seed, violations, reason } = shortest.result;
    const description = violations[0]?.description ?? reason ?? signature;
    return found.length > 0
      ? found
      : [{ testCase, signature, cell, description, report: shortest.result, seed, seeds, file: undefined }];
  });
}

/** This many failures of one signature are shrunk, to see whether they have different causes. */
export const maxPerGroup = 3;

/**
 * Equal for the failures of a test case with the same signature, in the same cell of its table. Keys sort by row.
 */
export function groupKeyOf({ testCase: index, result }: RunRecord, testCase: TestCase | undefined): string {
  const cell = cellOf(result, testCase);
  const prefix = cell === undefined ? '' : `${rowsOf(testCase!).indexOf(cell.row)} ${cell.column} `;
  return `${index} ${prefix}${signatureOf(result)}`;
}

/** All failing runs with the same key. */
export interface FailureGroup {
  readonly key: string;
  readonly testCase: number;
  readonly signature: string;
  /** The run with the fewest events comes first. */
  readonly runs: readonly RunRecord[];
}

/**
 * In order of test case and key. Leaves out regressions, which have failure files already. With `recorded`, shrunk
 * failures are grouped by the faults that remain after shrinking.
 */
export function groupFailures({
  testCases,
  runs,
  recorded = [],
}: Pick<ExplorationResults, 'testCases' | 'runs'> &
  Partial<Pick<ExplorationResults, 'recorded'>>): readonly FailureGroup[] {
  const groups = new Map<string, FailureGroup & { readonly runs: RunRecord[] }>();
  for (const { ran: found, signature } of runs.flatMap((each) => failedRunsOf(each, testCases[each.testCase]))) {
    const own = recorded.filter(({ testCase }) => testCase === found.testCase);
    const ran = { ...found, result: withFaultsLeft(found.result, own) };
    const key = groupKeyOf(ran, testCases[ran.testCase]);
    getOrCreate(groups, key, () => ({ key, testCase: ran.testCase, signature, runs: [] })).runs.push(ran);
  }
  for (const { runs } of groups.values()) runs.sort(byFewestEvents);
  return [...groups.values()].sort((one, other) => one.testCase - other.testCase || (one.key < other.key ? -1 : 1));
}

/** An unexpected failure. Similar failures have the same `groupKey`, and count as one. */
export interface FailedRun {
  readonly ran: RunRecord;
  readonly signature: string;
  readonly groupKey: string;
}

/** The unexpected failures of a run: one for each kind of finding, if the test case has a survival table. */
export function failedRunsOf(record: RunRecord, testCase: TestCase | undefined): readonly FailedRun[] {
  if (testCase === undefined || testCase.isRegression) return [];
  return resultsByFinding(record.result, testCase).flatMap((result) => {
    const ran = result === record.result ? record : { ...record, result };
    const signature = isFailure(testCase.expect, result) ? signatureOf(result) : undefined;
    return signature === undefined ? [] : { ran, signature, groupKey: groupKeyOf(ran, testCase) };
  });
}

/** Number of events up to the first violation. */
export function eventsToFailure({ result }: RunRecord): number {
  return result.violations[0]?.event ?? result.events;
}

function byFewestEvents(one: RunRecord, other: RunRecord): number {
  return eventsToFailure(one) - eventsToFailure(other) || one.seedIndex - other.seedIndex;
}

/**
 * The failure with the fewest events for each set of needed faults and operations. If none was shrunk, the shortest
 * failure stands for all.
 */
export function distinctCounterexamples(recorded: readonly RecordedFailure[]): readonly RecordedFailure[] {
  const byNeededKinds = new Map<string, RecordedFailure>();
  const shrunk = recorded.filter(({ failure }) => failure.counterexample !== undefined);
  for (const one of shrunk.length > 0 ? shrunk : recorded.slice(0, 1)) {
    const neededKinds = neededKindsOf(one);
    if (!byNeededKinds.has(neededKinds)) byNeededKinds.set(neededKinds, one);
  }
  return [...byNeededKinds.values()];
}

/** The kinds of elements that a failure needs, without numbers, nodes and times. */
function neededKindsOf({ failure }: RecordedFailure, only?: 'fault'): string {
  const elements = elementsOf(failure.schedule).filter(({ kind }) => only === undefined || kind === only);
  return [...new Set(elements.map(({ fault, category }) => fault?.verb ?? category))].sort().join(', ');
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
    for (const name of reachable) {
      const count = (countsSoFar.get(name) ?? 0) + (counts.get(name) ?? 0);
      if (count > 0) reached.set(name, count);
    }
    const never = reachable.filter((name) => !reached.has(name));
    protocols.set(`${protocol} ${mutant}`, { protocol, mutant, reached, never });
    const missing = sometimes.filter((name) => !counts.has(name));
    if (missing.length > 0) scenarios.push({ testCase: index, never: missing });
  }
  return { protocols: [...protocols.values()], scenarios };
}

/** Test cases that may still reach something new. */
export function uncoveredTestCases(results: Pick<ExplorationResults, 'testCases' | 'runs'>): ReadonlySet<number> {
  const { protocols, scenarios } = coverageOf(results);
  const incompleteProtocols = new Set(
    protocols.filter(({ never }) => never.length > 0).map(({ protocol, mutant }) => `${protocol} ${mutant}`),
  );
  const incompleteTestCases = new Set(scenarios.map(({ testCase }) => testCase));
  const uncovered = [...results.testCases.entries()].filter(([index, { protocol, mutant, isRegression }]) => {
    return !isRegression && (incompleteTestCases.has(index) || incompleteProtocols.has(`${protocol} ${mutant}`));
  });
  return new Set(uncovered.map(([index]) => index));
}
