/**
 * A search keeps one failure for each key of a test case: the first in the order of jobs, whichever worker is
 * faster.
 */

import { getOrCreate } from '../base/maps.ts';
import { idOfKey } from '../contract/finding-key.ts';
import { findingsToReport } from '../judge/index.ts';
import { isAllowedExit } from '../run/allowed-exits.ts';
import type { RunResult } from '../run/index.ts';
import type { RecordedFailure } from './results.ts';

/** For each key without a waiver, a copy of the result in which its first such finding leads. */
export function resultsToReport(result: RunResult): readonly RunResult[] {
  const { findings, mutant } = result;
  const firsts = firstOfEach(findingsToReport(result), ({ key }) => idOfKey(key));
  // The run of a mutant goes on after its one bug, and all later findings follow from that.
  const reported = mutant === null ? firsts : firsts.slice(0, 1);
  return reported.map((first) => ({
    ...result,
    findings: [first, ...findings.filter((other) => other !== first)],
  }));
}

/** In order of test case and job. */
export function firstFailures(found: readonly RecordedFailure[]): readonly RecordedFailure[] {
  const inOrder = found.toSorted((one, other) => one.testCase - other.testCase || one.jobIndex - other.jobIndex);
  return firstOfEach(inOrder, keyOfFailure);
}

export function keyOfFailure({ testCase, failure }: RecordedFailure): string {
  return `${testCase} ${idOfKey(failure.violation.key)}`;
}

/** An allowed exit has a file, but is no finding. */
export function isFinding({ failure }: RecordedFailure): boolean {
  return !isAllowedExit(failure.violation);
}

/** Counts from 1 in each test case. `all` are the first failures. */
export function numberOf(found: RecordedFailure, all: readonly RecordedFailure[]): number {
  const own = all.filter((each) => each.testCase === found.testCase && isFinding(each));
  return own.map(keyOfFailure).indexOf(keyOfFailure(found)) + 1;
}

function firstOfEach<Item>(items: readonly Item[], keyOf: (item: Item) => string): readonly Item[] {
  const first = new Map<string, Item>();
  for (const item of items) getOrCreate(first, keyOf(item), () => item);
  return [...first.values()];
}
