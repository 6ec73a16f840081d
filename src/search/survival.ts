/**
 * Answers "what does my system survive?" under `chaos`: a table with a row for each class of faults and a
 * column for each kind of finding, and the settings under which these runs pass. A vacuous run counts in no row.
 */

import { allowedClassesOfSeed, classesOfSeed } from '../chaos/index.ts';
import { findingKinds, type Guarantees } from '../contract/index.ts';
import { isFailed, isUndecided, type RunResult, withEachKindFirst } from '../run/index.ts';
import { classOfFault } from '../scenario/fault-catalogue.ts';
import type { FaultClass } from '../scenario/index.ts';
import type { Cell, TestCase } from './results.ts';

type TableTestCase = Pick<TestCase, 'faultClasses' | 'hasPrograms'>;

const noFaults = 'no faults';
const mixed = 'mixed';

export function rowOfClasses(classes: readonly FaultClass[]): string {
  return classes.length > 1 ? mixed : (classes[0] ?? noFaults);
}

function pickedClasses(seed: string, { faultClasses, hasPrograms }: TableTestCase): readonly FaultClass[] {
  return allowedClassesOfSeed(seed, faultClasses ?? [], hasPrograms).classes;
}

/** The classes of the run's seed, without those whose faults never happened. */
function exercisedClasses({ seed, faults }: RunResult, testCase: TableTestCase): readonly FaultClass[] {
  const happened = new Set(Array.from(faults.keys(), classOfFault));
  return pickedClasses(seed, testCase).filter((name) => happened.has(name));
}

export function rowOf(result: RunResult, testCase: TableTestCase): string {
  return rowOfClasses(exercisedClasses(result, testCase));
}

/** The kind of the first finding. `crashed` stands for every error of a program itself. */
function columnOf({ verdict, violations: [first] }: RunResult): string {
  return first === undefined ? verdict : (first.kind ?? 'crashed');
}

/** Undefined if the test case has no table. */
export function cellOf(failed: RunResult, testCase: TableTestCase | undefined): Cell | undefined {
  return testCase?.faultClasses ? { row: rowOf(failed, testCase), column: columnOf(failed) } : undefined;
}

/** One copy of the result for each kind of finding in it, with that kind first. */
export function resultsByFinding(result: RunResult): readonly RunResult[] {
  // The run of a mutant goes on after its one bug, and all later findings follow from that.
  return result.mutant === null ? withEachKindFirst(result) : [result];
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
  return results.filter(({ verdict }) => isFailed(verdict));
}

/** From mild to harsh. */
export function rowsOf({ faultClasses }: TableTestCase): readonly string[] {
  const classes = faultClasses ?? [];
  return [noFaults, ...classes, ...(classes.length > 1 ? [mixed] : [])];
}

/** `crashed`: a program exited by itself, or broke another rule that concerns no message. */
const tableColumns = [...findingKinds, 'crashed', 'cut-short'] as const;

interface SurvivalRow {
  /** `no faults`, a class, or `mixed`. */
  readonly faults: string;
  readonly runs: number;
  /** Without the consequences of faults, such as restarts. */
  readonly faultCount: number;
  /** Only the cells with runs, in the order of the columns. `file` is the name of a failure file. */
  readonly findings: readonly { readonly kind: string; readonly runs: number; readonly file: string | null }[];
  /** A run can hold although a program crashed, because `restart` starts the program again. */
  readonly hasFailed: boolean;
}

/** The exploration passes with these settings, as long as the code stays the same. */
interface PassingSettings {
  readonly chaos: readonly FaultClass[];
  /** For `--seed`. */
  readonly firstSeed: number;
  /** For `--seeds`. More seeds would include runs that this exploration did not make. */
  readonly seeds: number;
}

export interface Survival {
  readonly testCase: TestCase;
  readonly runs: readonly RunResult[];
  readonly rows: readonly SurvivalRow[];
  /** Classes that no seed has picked. */
  readonly classesNotDrawn: readonly FaultClass[];
  /** Classes that a seed picked, but none of their faults happened. */
  readonly classesWithoutEffect: readonly FaultClass[];
  /** These runs count in no row. */
  readonly vacuousSeeds: readonly string[];
  readonly seedsWithoutResult: readonly string[];
  /** Undefined if the system fails without faults from `chaos`, if no class has passed, or if a seed has no result. */
  readonly passingSettings: PassingSettings | undefined;
  readonly weakerGuarantees: Partial<Guarantees> | undefined;
}

/** `runs` has at least one. */
export function survivalOf(
  testCase: TestCase,
  runs: readonly RunResult[],
  fileOf: (cell: Cell) => string | undefined,
  seedsWithoutResult: readonly string[] = [],
): Survival {
  const runRows = runs.map((run) => rowOf(run, testCase));
  const rows = rowsOf(testCase).flatMap((row) => {
    const own = runs.filter(({ verdict }, index) => runRows[index] === row && verdict !== 'vacuous');
    return own.length === 0 ? [] : survivalRow(row, own, fileOf);
  });
  const picked = new Set(runs.map(({ seed }) => rowOfClasses(pickedClasses(seed, testCase))));
  const missing = (testCase.faultClasses ?? []).filter((name) => !runRows.includes(name));
  return {
    testCase,
    runs,
    rows,
    classesNotDrawn: missing.filter((name) => !picked.has(name)),
    classesWithoutEffect: missing.filter((name) => picked.has(name)),
    vacuousSeeds: runs.flatMap(({ seed, verdict }) => (verdict === 'vacuous' ? seed : [])),
    seedsWithoutResult,
    passingSettings:
      seedsWithoutResult.length > 0 || runs.some(isUndecided) ? undefined : findPassingSettings(testCase, runs, rows),
    weakerGuarantees: weakerGuarantees(failedRuns(runs)),
  };
}

function survivalRow(row: string, runs: readonly RunResult[], fileOf: (cell: Cell) => string | undefined): SurvivalRow {
  const columnsByRun = runs.map(columnsOf);
  const findings = tableColumns.flatMap((column) => {
    const count = columnsByRun.filter((columns) => columns.includes(column)).length;
    return count === 0 ? [] : { kind: column, runs: count, file: fileOf({ row, column }) ?? null };
  });
  const faults = runs.flatMap((run) => [...run.faults]).filter(([name]) => classOfFault(name) !== undefined);
  const faultCount = faults.reduce((total, [, count]) => total + count, 0);
  return { faults: row, runs: runs.length, faultCount, findings, hasFailed: failedRuns(runs).length > 0 };
}

function columnsOf({ verdict, violations, crashes }: RunResult): readonly string[] {
  const kinds =
    verdict === 'stuck' || verdict === 'cut-short' ? [verdict] : violations.map(({ kind = 'crashed' }) => kind);
  return crashes.length > 0 ? [...kinds, 'crashed'] : kinds;
}

/** Leaves out each class that has no row, or whose faults happened in a failed run: any of them may be the cause. */
function findPassingSettings(
  testCase: TestCase,
  runs: readonly RunResult[],
  rows: readonly SurvivalRow[],
): PassingSettings | undefined {
  if (rows.some(({ faults, hasFailed }) => faults === noFaults && hasFailed)) return undefined;
  const allowed = testCase.faultClasses ?? [];
  const suspects = new Set(failedRuns(runs).flatMap((failed) => exercisedClasses(failed, testCase)));
  const chaos = allowed.filter((name) => rows.some(({ faults }) => faults === name) && !suspects.has(name));
  const isEligible = (seed: string) => !testCase.hasPrograms || isEligibleSeed(seed, chaos);
  // With a shorter list, the seeds of a protocol would make other runs.
  if (chaos.length < allowed.length && (chaos.length === 0 || !testCase.hasPrograms)) return undefined;
  const verdicts = new Map(runs.map(({ seed, verdict }) => [seed, verdict]));
  const firstSeed = runs.reduce((first, { seed }) => Math.min(first, Number(seed)), Infinity);
  // `--seed` counts up only from a number.
  if (!Number.isSafeInteger(firstSeed)) return undefined;
  const eligibleVerdicts: (string | undefined)[] = [];
  for (let seed = firstSeed; verdicts.has(String(seed)) || !isEligible(String(seed)); seed++) {
    if (isEligible(String(seed))) eligibleVerdicts.push(verdicts.get(String(seed)));
  }
  return eligibleVerdicts.includes('held') ? { chaos, firstSeed, seeds: eligibleVerdicts.length } : undefined;
}

/**
 * The strongest guarantee without each check. Later entries override earlier ones. No guarantee drops a check of
 * missing messages: it only excuses some of them.
 */
const guaranteesWithout = new Map<string, Partial<Guarantees>>([
  ['delivered-twice', { delivery: 'at-least-once' }],
  ['total-order', { order: 'per-sender' }],
  ['real-time', { order: 'per-sender' }],
  ['sender-order', { order: 'none' }],
]);

/** The changes to the guarantees with which all these failed runs hold. Undefined if none are known. */
export function weakerGuarantees(
  failed: readonly Pick<RunResult, 'guarantees' | 'violations' | 'failedChecks' | 'counts'>[],
): Partial<Guarantees> | undefined {
  const checks = new Set(failed.flatMap((run) => [...run.failedChecks, ...run.violations.map(({ check }) => check)]));
  // A run that is stuck, or ends while messages are under way, may hide a loss.
  const isExplained = failed.every(
    ({ violations, counts }) =>
      violations.length > 0 && !counts.excused.some(({ reason }) => reason === 'unfinished' || reason === 'stuck'),
  );
  if (checks.size === 0 || !isExplained || [...checks].some((check) => !guaranteesWithout.has(check))) return undefined;
  // At-least-once would also forbid the losses that at-most-once has excused.
  if (checks.has('delivered-twice') && failed[0]?.guarantees.delivery === 'at-most-once') return undefined;
  return Object.assign({}, ...Array.from(guaranteesWithout, ([check, weaker]) => checks.has(check) && weaker));
}
