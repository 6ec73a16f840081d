/**
 * Batches tests into groups that share a run, because booting and the final reads are expensive. The
 * tests of a group have equal fault classes. So the classes of a finding are known without another run, and a bug under
 * one class cannot spoil the tests of another.
 */
import { lastOf } from '../../base/lists.ts';
import type { CaseBuilder } from './case-builder.ts';
import type { Test } from './generators/combine.ts';
import type { ProfiledSystem } from './generators/system.ts';
import { browserStartsOf } from './pages.ts';
import type { Profile } from './profile.ts';
import type { Script } from './script.ts';
import { injectedClassesOf } from './script-phases.ts';

export type Group = readonly Test[];

/**
 * Longer runs spread the fixed cost of a run over more tests. But they report later, replay more slowly, and keep fewer
 * workers busy.
 */
interface Grouping {
  readonly maxSize: number;
  /**
   * The CPU cost limit for the tests of the first run, the second run, and so on. The unit is the fixed cost of a run.
   * The last number applies to all later runs.
   */
  readonly costsInRuns: readonly number[];
}

const groupings = {
  long: { maxSize: 20, costsInRuns: [27] },
  short: { maxSize: 8, costsInRuns: [3, 4, 5, 6, 7] },
  pages: { maxSize: 12, costsInRuns: [3, 4, 5, 6, 7] },
} satisfies Record<string, Grouping>;

/**
 * Smoke tests are batched into long runs, because all of them run in any case. Later tests get short runs, because they
 * alternate with random runs until the budget is spent.
 */
export function groupingOf(part: 'smoke' | 'rest', { system }: CaseBuilder): Grouping {
  if (system.pages.length > 0) return groupings.pages;
  return part === 'smoke' && !hasLimitedHistory(system) ? groupings.long : groupings.short;
}

/** If the service keeps only a limited history, reading it at the end of a long run would not cover the early tests. */
function hasLimitedHistory({ scenario }: ProfiledSystem): boolean {
  const { history } = scenario.guarantees;
  return history !== 'all' && history !== 'none';
}

/** The fixed cost of a run, measured in restarts of all servers. */
const restartsPerRun = 4;

/** The fixed cost of a run (booting, and reading the history at the end), in simulator events. */
export function runCostOf(profile: Profile): number {
  return restartsPerRun * profile.events.restart + browserStartsOf(profile);
}

interface OpenGroup {
  readonly tests: Test[];
  readonly maxCost: number;
  cost: number;
  virtualUs: number;
  hasStart: boolean;
  hasEnd: boolean;
}

/**
 * Puts each test into the earliest group that has room for it, so cheap tests may overtake an expensive one. The groups
 * are in the order of their earliest tests.
 */
export function groupsOf(tests: Group, builder: CaseBuilder, { maxSize, costsInRuns }: Grouping): readonly Group[] {
  const { limits, system } = builder;
  const maxCostAt = (place: number) =>
    Math.min(limits.events, (costsInRuns[place] ?? lastOf(costsInRuns)) * runCostOf(system.profile));
  const groups: OpenGroup[] = [];
  const groupsByKey = new Map<string, OpenGroup[]>();
  for (const test of tests) {
    const script = builder.scriptOf(test);
    const { placeInRun, needsEmptyHistory, endUs } = script;
    const cost = builder.costOf(script);
    const hasPlace = (group: OpenGroup) => {
      const isTaken = (placeInRun === 'last' && group.hasEnd) || (needsEmptyHistory && group.hasStart);
      return group.tests.length < maxSize && !isTaken;
    };
    const canAfford = (group: OpenGroup) =>
      group.cost + cost <= group.maxCost && group.virtualUs + endUs <= limits.virtualUs;
    const isAlone = placeInRun === 'alone' || (script.displacesHistory && hasLimitedHistory(system));
    const candidates = isAlone ? [] : groupsByKey.getOrInsertComputed(sharingKeyOf(script), () => []);
    let group = candidates.find((each) => hasPlace(each) && canAfford(each));
    if (group === undefined) {
      group = { tests: [], maxCost: maxCostAt(groups.length), cost: 0, virtualUs: 0, hasStart: false, hasEnd: false };
      groups.push(group);
      candidates.push(group);
    }
    group.tests.push(test);
    group.cost += cost;
    group.virtualUs += endUs;
    group.hasStart ||= needsEmptyHistory;
    group.hasEnd ||= placeInRun === 'last';
  }
  return groups.map((group) => inRunOrder(group.tests, builder));
}

/**
 * Lets the runs without faults and the runs with faults take turns, as in fair queueing. The first group keeps its place.
 * Each further group is placed by the total cost of its side at the group's end. So one long run does not hold up the
 * short runs of the other side.
 */
export function inTurns(groups: readonly Group[], builder: CaseBuilder): readonly Group[] {
  const runCost = runCostOf(builder.system.profile);
  const totals = { withFaults: 0, withoutFaults: 0 };
  const placed = groups.map((group, index) => {
    const scripts = group.map((test) => builder.scriptOf(test));
    const side = scripts.some((script) => injectedClassesOf(script).length > 0) ? 'withFaults' : 'withoutFaults';
    totals[side] += scripts.reduce((sum, script) => sum + builder.costOf(script), runCost);
    return { group, place: index === 0 ? 0 : totals[side] };
  });
  return placed.sort((one, other) => one.place - other.place).map(({ group }) => group);
}

/** Tests may share a run if their keys are equal. */
function sharingKeyOf(script: Script): string {
  return JSON.stringify([script.world, injectedClassesOf(script)]);
}

/**
 * A test that only gives commands shares its run with deploys, and comes first. A program that exits soon after a fault
 * does not fail the run, so an earlier deploy could hide an exit that a command causes.
 */
function inRunOrder(tests: Group, builder: CaseBuilder): Group {
  const placeOf = (test: Test) => {
    const { placeInRun, needsEmptyHistory, faults } = builder.scriptOf(test);
    if (needsEmptyHistory) return -1;
    return placeInRun === 'last' ? 2 : Number(faults.length > 0);
  };
  return tests.toSorted((one, other) => placeOf(one) - placeOf(other));
}
