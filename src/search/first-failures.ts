/**
 * A search shows and shrinks one failure for each key of a test case: the first in the order of jobs, whichever worker is
 * faster.
 */

import { getOrCreate } from '../base/maps.ts';
import { idOfKey } from '../contract/finding-key.ts';
import { isAllowedExit } from '../run/allowed-exits.ts';
import type { RecordedFailure } from './results.ts';

/** `kept` are in order of test case and job. */
export function firstFailures(kept: readonly RecordedFailure[]): readonly RecordedFailure[] {
  const causes = kept.filter(({ purpose }) => purpose.causeKey === undefined);
  return firstOfEach(causes, keyOfFailure);
}

export function keyOfFailure({ testCase, failure }: RecordedFailure): string {
  return `${testCase} ${idOfKey(failure.violation.key)}`;
}

/** An allowed exit has a file, but is no finding. */
export function isFinding({ failure }: RecordedFailure): boolean {
  return !isAllowedExit(failure.violation);
}

/** Counts from 1 in each test case. */
export function numberOf(found: RecordedFailure, all: readonly RecordedFailure[]): number {
  const own = firstFailures(all).filter((each) => each.testCase === found.testCase && isFinding(each));
  return own.map(keyOfFailure).indexOf(keyOfFailure(found)) + 1;
}

function firstOfEach<Item>(items: readonly Item[], keyOf: (item: Item) => string): readonly Item[] {
  const first = new Map<string, Item>();
  for (const item of items) getOrCreate(first, keyOf(item), () => item);
  return [...first.values()];
}

/** A smaller run with the same key might show only the bug that the base has too. */
export function isWorseThanBase({ failure }: RecordedFailure): boolean {
  return failure.violation.comparison?.result === 'worse';
}
