/**
 * Chooses the failures that a search keeps. It saves the first failure of each kind of finding in each cell of the
 * plan's table and among the seeds, and shows the first of each kind. First means first in the order of jobs, whichever
 * worker is faster.
 */

import { itemAt } from '../base/lists.ts';
import { kindOfFinding, unwaivedKinds } from '../judge/index.ts';
import { isAllowedExit } from '../run/facts/allowed-exits.ts';
import { type RunResult, withEachSignatureFirst } from '../run/index.ts';
import type { RecordedFailure } from './results.ts';

/** The kinds of the findings without a waiver. Each needs a failure file. */
export function kindsToReport(result: RunResult): readonly string[] {
  const kinds = unwaivedKinds(result);
  // The run of a mutant goes on after its one bug, and all later findings follow from that.
  return result.mutant === null ? kinds : kinds.slice(0, 1);
}

/** For each of `kindsToReport`, a copy of the result in which that kind comes first. */
export function resultsToReport(result: RunResult): readonly RunResult[] {
  const kinds = kindsToReport(result);
  return kinds.length === 0 ? [] : withEachSignatureFirst(result).filter((each) => kinds.includes(leadingKindOf(each)));
}

export function leadingKindOf({ violations }: RunResult): string {
  return kindOfFinding(itemAt(violations, 0));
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
