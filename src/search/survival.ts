/**
 * Answers "what does my system survive?" for programs under `chaos`: a table with a row for each class of faults and a
 * column for each kind of finding, and the settings under which these runs pass. A cell is red if a run had that
 * finding, and green otherwise. A vacuous run counts in no row.
 */

import { findingKinds, type Guarantees } from '../contract/index.ts';
import { classOfFault } from '../faults/index.ts';
import { type RunResult, withViolationKindFirst } from '../run/index.ts';
import type { FaultClass } from '../scenario/index.ts';
import { allowedClassesOfSeed, classesOfSeed } from './chaos/index.ts';
import type { RecordedFailure, TestCase } from './results.ts';

type TableTestCase = Pick<TestCase, 'faultClasses'>;

const noFaults = 'no faults';
const mixed = 'mixed';

export function rowOfClasses(classes: readonly FaultClass[]): string {
  return classes.length > 1 ? mixed : (classes[0] ?? noFaults);
}

/** The classes of the run's seed, without those whose faults never happened. */
function exercisedClasses({ seed, faults }: RunResult, { faultClasses }: TableTestCase): readonly FaultClass[] {
  const happened = new Set(Array.from(faults.keys(), classOfFault));
  return allowedClassesOfSeed(seed, faultClasses ?? []).classes.filter((name) => happened.has(name));
}

export function rowOf(result: RunResult, testCase: TableTestCase): string {
  return rowOfClasses(exercisedClasses(result, testCase));
}

/** The kind of the first finding. `crashed` stands for every error of a program itself. */
function columnOf({ violations: [first] }: RunResult): string {
  return first === undefined ? 'stuck' : (first.kind ?? 'crashed');
}

export interface Cell {
  readonly row: string;
  readonly column: string;
}

/** Undefined if the test case has no table. */
export function cellOf(failed: RunResult, testCase: TableTestCase | undefined): Cell | undefined {
  return testCase?.faultClasses ? { row: rowOf(failed, testCase), column: columnOf(failed) } : undefined;
}

/** One copy of the result for each kind of finding in it, with that kind first. Without a table, the run as it is. */
export function resultsByFinding(result: RunResult, testCase: TableTestCase | undefined): readonly RunResult[] {
  if (!testCase?.faultClasses || result.violations.length < 2) return [result];
  const kinds = new Set(result.violations.map(({ kind }) => kind));
  // A crash of a program has no kind, and may be the cause of all that follows.
  if (kinds.has(undefined)) return [result];
  return Array.from(kinds, (kind) => ({ ...result, violations: withViolationKindFirst(result.violations, kind) }));
}

/**
 * A failed run with only the faults that shrinking has left, so that it counts in their row. `recorded` are the
 * failures of its test case.
 */
export function withFaultsLeft(failed: RunResult, recorded: readonly RecordedFailure[]): RunResult {
  const shrunk = recorded.find(
    ({ seed, failure: { counterexample, violation } }) =>
      seed === failed.seed && counterexample !== undefined && (violation.kind ?? 'crashed') === columnOf(failed),
  );
  return shrunk?.report === undefined ? failed : { ...failed, faults: shrunk.report.faults };
}

/**
 * Whether the same kind of finding also happens without faults. Such a cell most likely has the same cause, so its
 * failure is saved, but neither shrunk nor printed.
 */
export function alsoFailsWithoutFaults(cell: Cell | undefined, cells: readonly (Cell | undefined)[]): boolean {
  if (cell === undefined || cell.row === noFaults) return false;
  return cells.some((other) => other?.row === noFaults && other.column === cell.column);
}

/**
 * Each round has one seed without faults. With fewer classes than this, that seed would take too much of the time, so
 * only every fourth round runs it.
 */
const fewClasses = 4;

/** Whether an exploration of these classes may run the seed. */
export function isEligibleSeed(seed: string, allowed: readonly FaultClass[]): boolean {
  const { classes, round } = classesOfSeed(seed);
  if (classes.length > 0) return classes.every((name) => allowed.includes(name));
  return allowed.length === 0 || allowed.length >= fewClasses || round % 4 === 0;
}

export function failedRuns(results: readonly RunResult[]): readonly RunResult[] {
  return results.filter(({ verdict }) => verdict === 'violated' || verdict === 'stuck');
}

/** From mild to harsh. */
export function rowsOf({ faultClasses }: TableTestCase): readonly string[] {
  const classes = faultClasses ?? [];
  return [noFaults, ...classes, ...(classes.length > 1 ? [mixed] : [])];
}

export interface SurvivalRow {
  /** `no faults`, a class, or `mixed`. */
  readonly faults: string;
  readonly runs: number;
  /** Only the red cells, in the order of the columns. `file` is the name of a failure file. */
  readonly findings: readonly { readonly kind: string; readonly runs: number; readonly file: string | null }[];
}

/** The exploration passes with these settings, as long as the code stays the same. */
export interface PassingSettings {
  readonly chaos: readonly FaultClass[];
  readonly guarantees: Guarantees;
  /** For `--seed`. */
  readonly firstSeed: number;
  /** For `--seeds`. More seeds would include runs that this exploration did not make. */
  readonly seeds: number;
}

export interface Survival {
  readonly testCase: TestCase;
  readonly columns: readonly string[];
  /** Only rows with runs that are not vacuous. */
  readonly rows: readonly SurvivalRow[];
  /** Classes that no seed has picked. */
  readonly classesNotDrawn: readonly FaultClass[];
  /** Classes that a seed picked, but none of their faults happened. */
  readonly classesWithoutEffect: readonly FaultClass[];
  /** These runs count in no row. */
  readonly seedsWithoutResult: readonly string[];
  /** Undefined if the system fails without faults from `chaos`, if no class has passed, or if a seed has no result. */
  readonly passingSettings: PassingSettings | undefined;
  /** Classes that pass alone, and are left out of `passingSettings` because a mix with them has failed. */
  readonly failsInMix: readonly FaultClass[];
  /** Failures that also happen with fewer classes than their runs had. They count in the row `to`. */
  readonly reclassified: readonly {
    readonly seed: string;
    readonly kind: string;
    readonly from: string;
    readonly to: string;
  }[];
  /** Failures with a file in the table that are not printed, because they are like the one of `earlierSeed`. */
  readonly repeats: readonly (Cell & { readonly seed: string; readonly earlierSeed: string })[];
  /** The name of a failure file of the `mixed` row that may not need all its faults. */
  readonly fileToShrink: string | undefined;
  /** The number of power losses, if none of them lost or tore unsynced data. Otherwise 0. */
  readonly harmlessPowerLosses: number;
  /** The vacuous runs, by the row in which they would count. */
  readonly vacuous: readonly { readonly faults: string; readonly seeds: readonly string[] }[];
  /** Weaker guarantees that tolerate every finding of some rows. */
  readonly weaker:
    | { readonly claims: Partial<Pick<Guarantees, 'delivery' | 'order'>>; readonly rows: readonly string[] }
    | undefined;
}

/** The parts of a `FoundFailure` that the notes of the table need. */
interface TableFailure {
  readonly cell: Cell | undefined;
  readonly seed: string;
  readonly earlierSeed: string | undefined;
  readonly file: { readonly name: string; readonly recorded: RecordedFailure } | undefined;
}

const usualColumns = ['lost', 'duplicated', 'out-of-order', 'stuck'];

/** `results` has at least one run. `recorded` are the failures among them. */
export function survivalOf(
  testCase: TestCase,
  results: readonly RunResult[],
  fileOf: (cell: Cell) => string | undefined,
  recorded: readonly RecordedFailure[] = [],
  seedsWithoutResult: readonly string[] = [],
  found: readonly TableFailure[] = [],
): Survival {
  const asFound = failedRuns(results).flatMap((result) => resultsByFinding(result, testCase));
  const failures = asFound.map((failed) => withFaultsLeft(failed, recorded));
  const cells = failures.map((failed) => cellOf(failed, testCase)!);
  const reclassified = asFound
    .map((failed, at) => ({
      seed: failed.seed,
      kind: columnOf(failed),
      from: rowOf(failed, testCase),
      to: cells[at]!.row,
    }))
    .filter(({ from, to }) => from !== to);
  const counted = [...results.filter(({ verdict }) => verdict === 'held'), ...failures];
  const isUsed = (kind: string) => usualColumns.includes(kind) || cells.some(({ column }) => column === kind);
  const columns = [...findingKinds, 'crashed'].filter(isUsed);
  const runRows = results.map((result) => rowOf(result, testCase));
  const vacuous = rowsOf(testCase).flatMap((row) => {
    const seeds = results.flatMap(({ seed, verdict }, at) =>
      verdict === 'vacuous' && runRows[at] === row ? seed : [],
    );
    return seeds.length === 0 ? [] : { faults: row, seeds };
  });
  const rows = rowsOf(testCase).flatMap((row) => {
    const findings = columns.flatMap((column) => {
      const runs = cells.filter((cell) => cell.row === row && cell.column === column).length;
      return runs === 0 ? [] : { kind: column, runs, file: fileOf({ row, column }) ?? null };
    });
    const runs = new Set(counted.filter((result) => rowOf(result, testCase) === row).map(({ seed }) => seed)).size;
    return runs === 0 ? [] : { faults: row, runs, findings };
  });
  const picked = new Set(results.map(({ seed }) => rowOfClasses(classesOfSeed(seed).classes)));
  const missing = (testCase.faultClasses ?? []).filter(
    (name) => !runRows.includes(name) && !reclassified.some(({ to }) => to === name),
  );
  const passingSettings =
    seedsWithoutResult.length > 0 ? undefined : findPassingSettings(testCase, results, failures, rows);
  return {
    testCase,
    columns,
    rows,
    classesNotDrawn: missing.filter((name) => !picked.has(name)),
    classesWithoutEffect: missing.filter((name) => picked.has(name)),
    reclassified,
    repeats: found.flatMap(({ cell, seed, earlierSeed, file }) =>
      cell && file && earlierSeed !== undefined && fileOf(cell) === file.name ? { ...cell, seed, earlierSeed } : [],
    ),
    fileToShrink: found.find(
      ({ cell, file }) => cell?.row === mixed && file && !file.recorded.failure.counterexample?.isMinimal,
    )?.file?.name,
    harmlessPowerLosses: harmlessPowerLosses(results),
    vacuous,
    seedsWithoutResult,
    passingSettings,
    failsInMix: greenClasses(testCase, rows).filter((name) => passingSettings?.chaos.includes(name) === false),
    weaker: weakerGuarantees(results[0]!.guarantees, rows),
  };
}

function harmlessPowerLosses(results: readonly RunResult[]): number {
  const total = (name: string) => results.reduce((sum, { faults }) => sum + (faults.get(name) ?? 0), 0);
  return ['lost-sector', 'torn-sector', 'lost-directory-entry'].some((name) => total(name) > 0)
    ? 0
    : total('power-loss');
}

function greenClasses({ faultClasses }: TestCase, rows: readonly SurvivalRow[]): readonly FaultClass[] {
  return (faultClasses ?? []).filter((name) =>
    rows.some(({ faults, findings }) => faults === name && findings.length === 0),
  );
}

/** Leaves out each class that has no row, or whose faults happened in one of the `failures`: any may be the cause. */
function findPassingSettings(
  testCase: TestCase,
  results: readonly RunResult[],
  failures: readonly RunResult[],
  rows: readonly SurvivalRow[],
): PassingSettings | undefined {
  if (rows.some(({ faults, findings }) => faults === noFaults && findings.length > 0)) return undefined;
  const suspects = new Set(failures.flatMap((failed) => exercisedClasses(failed, testCase)));
  const chaos = greenClasses(testCase, rows).filter((name) => !suspects.has(name));
  const isEligible = (seed: string) => isEligibleSeed(seed, chaos);
  if (chaos.length === 0 && testCase.faultClasses?.length !== 0) return undefined;
  const verdicts = new Map(results.map(({ seed, verdict }) => [seed, verdict]));
  const firstSeed = results.reduce((first, { seed }) => Math.min(first, Number(seed)), Infinity);
  // `--seed` counts up only from a number.
  if (!Number.isSafeInteger(firstSeed)) return undefined;
  const eligibleVerdicts: (string | undefined)[] = [];
  for (let seed = firstSeed; verdicts.has(String(seed)) || !isEligible(String(seed)); seed++) {
    if (isEligible(String(seed))) eligibleVerdicts.push(verdicts.get(String(seed)));
  }
  const { guarantees } = results[0]!;
  return eligibleVerdicts.includes('held')
    ? { chaos, guarantees, firstSeed, seeds: eligibleVerdicts.length }
    : undefined;
}

function weakerGuarantees(claimed: Guarantees, rows: readonly SurvivalRow[]): Survival['weaker'] {
  const isTolerable = ({ kind }: SurvivalRow['findings'][number]) =>
    (kind === 'duplicated' && claimed.delivery === 'exactly-once') || kind === 'out-of-order';
  const tolerable = rows.filter(({ findings }) => findings.length > 0 && findings.every(isTolerable));
  const has = (kind: string) => tolerable.some(({ findings }) => findings.some((each) => each.kind === kind));
  // A client that resumes after the last id that it saw repeats or skips messages that arrive out of order.
  const mayFollowFromOrder = ({ kind }: SurvivalRow['findings'][number]) =>
    ['duplicated', 'not-delivered'].includes(kind);
  const isOrderNeeded = has('out-of-order') && rows.some(({ findings }) => findings.some(mayFollowFromOrder));
  if (tolerable.length === 0 || isOrderNeeded) return undefined;
  const claims: NonNullable<Survival['weaker']>['claims'] = {
    ...(has('duplicated') && { delivery: 'at-least-once' }),
    ...(has('out-of-order') && { order: claimed.order === 'total' ? 'per-sender' : 'none' }),
  };
  return { claims, rows: tolerable.map(({ faults }) => faults) };
}
