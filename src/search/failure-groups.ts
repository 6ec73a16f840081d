/**
 * Chooses the failures that a search keeps. It saves the first failure of each kind of finding in each row of a test
 * case's table, and shows the first of each kind. First means first in the order of seeds, whichever worker is faster.
 */

import { isFailure, kindOfFinding, type RunResult, signatureOf } from '../run/index.ts';
import { isAllowedExit } from '../run/verdict/allowed-exits.ts';
import type { RecordedFailure, TestCase } from './results.ts';
import { cellOf, resultsByFinding } from './survival.ts';

export type FailureGroup = Pick<RecordedFailure, 'kind' | 'cell'>;

/** The unexpected findings of a run, each as a result in which it comes first. A regression has its file already. */
export function unexpectedResults(result: RunResult, { isRegression, expect }: TestCase): readonly RunResult[] {
  if (isRegression || signatureOf(result) === undefined || !isFailure(expect, result)) return [];
  const byFinding = resultsByFinding(result);
  if (byFinding.length === 1) return byFinding;
  return byFinding.filter(({ violations }) =>
    isFailure(expect, { ...result, violations: violations.filter(({ kind }) => kind === violations[0]?.kind) }),
  );
}

export function groupOf(failed: RunResult, testCase: TestCase): FailureGroup {
  return {
    kind: failed.verdict === 'cut-short' ? failed.verdict : kindOfFinding(failed.violations[0]),
    cell: failed.violations.some(isAllowedExit) ? undefined : cellOf(failed, testCase),
  };
}

/** Identifies a group within its test case. */
export function groupKeyOf({ kind, cell }: FailureGroup): string {
  return `${cell?.row ?? ''} ${kind}`;
}

/** In order of test case and seed. */
export function savedFailures(found: readonly RecordedFailure[]): readonly RecordedFailure[] {
  return firstOfEach(found, groupKeyOf);
}

export function shownFailures(found: readonly RecordedFailure[]): readonly RecordedFailure[] {
  const failures = found.filter(({ failure }) => !isAllowedExit(failure.violation));
  return firstOfEach(failures, ({ kind }) => kind);
}

function firstOfEach(found: readonly RecordedFailure[], keyOf: (failure: RecordedFailure) => string) {
  const first = new Map<string, RecordedFailure>();
  for (const failure of found.toSorted(
    (one, other) => one.testCase - other.testCase || one.seedIndex - other.seedIndex,
  )) {
    const key = `${failure.testCase} ${keyOf(failure)}`;
    if (!first.has(key)) first.set(key, failure);
  }
  return [...first.values()];
}
