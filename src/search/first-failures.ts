/**
 * A search prints and shrinks one failure for each finding key of a suite. It takes the first in job order, so the
 * choice does not depend on the speed of the workers.
 */

import { groupBy } from '../base/lists.ts';
import { idOfKey } from '../contract/finding-key.ts';
import { inGroups, isAboutSameMessage } from '../explain/groups.ts';
import { isAllowedExit } from '../run/allowed-exits.ts';
import { rankOfKind } from './entries.ts';
import type { RecordedFailure } from './results.ts';

/** Returns the first failure of each finding key. `kept` must be sorted by suite and job. */
export function firstFailures(kept: readonly RecordedFailure[]): readonly RecordedFailure[] {
  const causes = kept.filter(({ purpose }) => purpose.causeKey === undefined && purpose.waivedAs === undefined);
  const firsts = groupBy(causes, keyOfFailure).map(([first]) => first);
  return inBlocks(firsts, (found) => found).flat();
}

/**
 * Groups the related failures of one run and test into a block, worst first, because one timeline explains them all.
 * Blocks keep the order of `items`. They are based on the unshrunk runs, so shrinking changes neither the blocks nor
 * the numbers of the failures.
 */
export function inBlocks<Item>(
  items: readonly Item[],
  recordOf: (item: Item) => RecordedFailure,
): readonly (readonly Item[])[] {
  const findingOf = (item: Item) => asFound(recordOf(item)).failure.violation;
  const shareMessage = (one: Item, other: Item) => isAboutSameMessage(findingOf(one), findingOf(other));
  const worstFirst = items.toSorted((one, other) => rankOfKind(findingOf(one)) - rankOfKind(findingOf(other)));
  const byOrigin = groupBy(worstFirst, (item) => originOf(recordOf(item)));
  const linked = byOrigin.flatMap((each) => inGroups(each, findingOf, shareMessage));
  const blocks = groupBy(linked, ({ item, link }) => link?.first ?? item).map((block) => block.map(({ item }) => item));
  const placeOf = (block: readonly Item[]) => items.findIndex((item) => block.includes(item));
  return blocks.sort((one, other) => placeOf(one) - placeOf(other));
}

function asFound(found: RecordedFailure) {
  return found.original ?? found;
}

function originOf(found: RecordedFailure): string {
  return JSON.stringify([found.suite, found.jobIndex, found.seed, found.planned, isFinding(found)]);
}

export function keyOfFailure({ suite, failure }: RecordedFailure): string {
  return `${suite} ${idOfKey(failure.violation.key)}`;
}

/** False for a program exit that the scenario allows. Such an exit gets a failure file, but is not a finding. */
export function isFinding({ failure }: RecordedFailure): boolean {
  return !isAllowedExit(failure.violation);
}

/** The failure's number in the report, counted from 1 in each suite. */
export function numberOf(found: RecordedFailure, all: readonly RecordedFailure[]): number {
  const own = firstFailures(all).filter((each) => each.suite === found.suite && isFinding(each));
  return own.map(keyOfFailure).indexOf(keyOfFailure(found)) + 1;
}
