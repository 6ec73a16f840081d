/**
 * Chooses the failures that a search keeps. It saves the first failure of each kind of finding in each cell of the
 * plan's table and among the seeds, and shows the first of each kind. First means first in the order of jobs, whichever
 * worker is faster.
 */

import { isFailure, kindOfFinding, type RunResult, signatureOf, withEachKindFirst } from '../run/index.ts';
import { isAllowedExit } from '../run/verdict/allowed-exits.ts';
import type { RecordedFailure, TestCase } from './results.ts';

/** One copy of the result for each kind of finding in it, with that kind first. */
export function resultsByFinding(result: RunResult): readonly RunResult[] {
  // The run of a mutant goes on after its one bug, and all later findings follow from that.
  return result.mutant === null ? withEachKindFirst(result) : [result];
}

/** The unexpected findings of a run, each as a result in which it comes first. A regression has its file already. */
export function unexpectedResults(result: RunResult, { isRegression, expect }: TestCase): readonly RunResult[] {
  if (isRegression || result.asExpected || signatureOf(result) === undefined || !isFailure(expect, result)) return [];
  const byFinding = resultsByFinding(result);
  if (byFinding.length === 1) return byFinding;
  return byFinding.filter(({ violations }) =>
    isFailure(expect, { ...result, violations: violations.filter(({ kind }) => kind === violations[0]?.kind) }),
  );
}

export function kindOfFailed({ verdict, violations }: RunResult): string {
  return verdict === 'cut-short' ? verdict : kindOfFinding(violations[0]);
}

/** In order of test case and job. */
export function savedFailures(found: readonly RecordedFailure[]): readonly RecordedFailure[] {
  return firstOfEach(found, ({ kind, cell }) => `${cell?.kind} ${cell?.program} ${kind}`);
}

export function shownFailures(found: readonly RecordedFailure[]): readonly RecordedFailure[] {
  const failures = found.filter(({ failure }) => !isAllowedExit(failure.violation));
  return firstOfEach(failures, ({ kind }) => kind);
}

function firstOfEach(found: readonly RecordedFailure[], keyOf: (failure: RecordedFailure) => string) {
  const first = new Map<string, RecordedFailure>();
  for (const failure of found.toSorted(
    (one, other) => one.testCase - other.testCase || one.jobIndex - other.jobIndex,
  )) {
    const key = `${failure.testCase} ${keyOf(failure)}`;
    if (!first.has(key)) first.set(key, failure);
  }
  return [...first.values()];
}
