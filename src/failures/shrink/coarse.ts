/**
 * The first passes of the shrinker remove categories of elements, fault rules, and spans of time. The passes that gain
 * most per run come first.
 */

import { faultName } from '../../simulator/random/index.ts';
import { type ScheduleElement, withoutElements } from './elements.ts';
import type { Shrinker } from './shrinker.ts';

/** Few elements are reduced faster one by one. */
const fewElements = 16;

/** Bisection ends when its bounds differ by less than this fraction. */
const defaultTolerance = 0.25;

/** Takes 10 to 40 runs. */
export function reduceCoarsely(shrinker: Shrinker): void {
  // An early heal shortens all later runs. Decisions are dropped again last: with fewer faults, timing may matter less.
  const dropAnyDecisions = () => dropDecisions(shrinker) || dropDecisionsAfterHeal(shrinker);
  const passes = [
    dropAnyDecisions,
    healEarlier,
    keepLateDecisions,
    dropRules,
    dropOperations,
    startLater,
    dropAnyDecisions,
  ];
  for (const pass of passes) if (shrinker.elements.length > fewElements) pass(shrinker);
}

/** Whether the element is a decision that is no fault, such as a latency. */
function isRandomDecision({ kind }: ScheduleElement): boolean {
  return kind === 'random';
}

/** Removes the random decisions and the random faults of packets, or else only the decisions. True if it did. */
function dropDecisions(shrinker: Shrinker): boolean {
  if (dropAll(shrinker, (element) => isRandomDecision(element) || element.link !== undefined)) return true;
  return dropAll(shrinker, isRandomDecision);
}

function dropDecisionsAfterHeal(shrinker: Shrinker): boolean {
  return healAt(shrinker, shrinker.failing.schedule.healAtUs ?? 0);
}

/** The timing around the last fault often matters, and the timing long before it does not. */
function keepLateDecisions(shrinker: Shrinker): void {
  const decisions = shrinker.elements.filter(isRandomDecision);
  for (let kept = 8; 2 * kept < decisions.length; kept *= 4) if (shrinker.drop(decisions.slice(0, -kept))) return;
}

/**
 * Bisects the time of heal. The run stays the same until then, so this works even if exact timing matters. If the
 * failure needs random decisions, later passes remove little, so this one finds the exact time.
 */
function healEarlier(shrinker: Shrinker): void {
  const timesUs = plannedTimesUs(shrinker);
  const keep = (kept: number) => healAt(shrinker, Math.max(0, (timesUs[kept] as number) - 1));
  bisect(timesUs.length, keep, shrinker.elements.some(isRandomDecision) ? 0 : defaultTolerance);
}

function healAt(shrinker: Shrinker, healAtUs: number): boolean {
  const { schedule, timesUs } = shrinker.failing;
  const later = shrinker.elements.filter(({ name }) => (timesUs.get(name) ?? 0) > healAtUs);
  return shrinker.tryCandidate({ schedule: { ...withoutElements(schedule, namesOf(later)), healAtUs } });
}

/** Bisects the time before which nothing happens. */
function startLater(shrinker: Shrinker): void {
  const timesUs = plannedTimesUs(shrinker).reverse();
  bisect(timesUs.length, (kept) =>
    dropAll(shrinker, ({ name }) => (shrinker.failing.timesUs.get(name) ?? 0) <= (timesUs[kept] as number)),
  );
}

/** Looks for the smallest number of items that `keep` accepts. It tries small numbers first, whose runs are cheap. */
function bisect(count: number, keep: (kept: number) => boolean, tolerance = defaultTolerance): void {
  let [tooFew, enough] = [0, count];
  while (enough - tooFew > Math.max(1, tolerance * enough)) {
    const kept = tooFew === 0 ? Math.ceil(enough / 4) : Math.floor((tooFew + enough) / 2);
    if (keep(kept)) enough = kept;
    else tooFew = kept;
  }
}

/** Removes all faults of each rule, and each category of random faults. The largest comes first. */
function dropRules(shrinker: Shrinker): void {
  for (const name of categoriesOf(shrinker, 'fault')) dropAll(shrinker, (element) => element.category === name);
}

/**
 * A stuck run often needs no operation at all, because probes are sent after heal. Other runs need the first or the
 * last few.
 */
function dropOperations(shrinker: Shrinker): void {
  const operations = shrinker.elements.filter(({ kind }) => kind === 'operation');
  for (const kept of [0, 2, 8]) {
    if (4 * kept < operations.length && shrinker.drop(operations.slice(kept, operations.length - kept))) return;
  }
  for (const name of categoriesOf(shrinker, 'operation')) dropAll(shrinker, (element) => element.category === name);
}

/** The largest first. */
export function categoriesOf({ elements }: Shrinker, ...kinds: readonly ScheduleElement['kind'][]): readonly string[] {
  const sizes = new Map<string, number>();
  for (const { category: name, kind } of elements)
    if (kinds.includes(kind)) sizes.set(name, (sizes.get(name) ?? 0) + 1);
  return [...sizes].sort(([, a], [, b]) => b - a).map(([name]) => name);
}

/** The times of all faults and operations, ascending. */
function plannedTimesUs({ failing: { schedule, timesUs } }: Shrinker): number[] {
  const { faults = [], operations = [] } = schedule;
  const all = [...faults.map(({ fault }) => timesUs.get(faultName(fault)) ?? 0), ...operations.map(({ atUs }) => atUs)];
  return all.sort((a, b) => a - b);
}

/** Whether none of the chosen elements is left. */
function dropAll(shrinker: Shrinker, isChosen: (element: ScheduleElement) => boolean): boolean {
  const chosen = shrinker.elements.filter(isChosen);
  return chosen.length === 0 || shrinker.drop(chosen);
}

function namesOf(elements: readonly ScheduleElement[]): ReadonlySet<string> {
  return new Set(elements.map(({ name }) => name));
}
