/** The facts about a test plan: how much of it has run, and what its tests leave open. */

import { groupBy, itemAt } from '../base/lists.ts';
import { optionTexts } from '../base/option-texts.ts';
import { type Stage, stages } from '../search/report.ts';
import type { JudgedScenario, JudgedTest } from '../search/verdicts.ts';
import { triedLines } from './bounds.ts';
import { questionText } from './checked-facts.ts';
import { formatCount, pluralize, roughTime, shortDuration } from './format.ts';
import { type Fact, fact } from './summary.ts';

/** Says what weakens a pass of the plan. */
export function planFacts(scenario: JudgedScenario, isVerbose: boolean): Fact[] {
  const { plan, tests, counters } = scenario;
  if (plan === null) return [];
  const { omissions } = plan;
  const reduced = `the plan shortens or omits ${pluralize(omissions.length, 'part')}, ${optionTexts.listOmissions.command}`;
  const ofOmissions = isVerbose || omissions.length === 0 ? omissions : [reduced];
  return [
    ...fact('Gaps', [...rejectedLines(scenario), ...untestedLines(scenario), ...ofOmissions], 'warning'),
    ...fact('Plan', [planExtentText(scenario)]),
    ...fact('Tried', isVerbose ? [...triedLines(counters), ...slowestWithoutFaults(tests)] : []),
  ];
}

/**
 * Says how much of the test plan has run, such as `smoke 58 of 58, steps 40 of 310, pairs 21 of 420, 3 random runs; the
 * rest of the plan would take about 12 minutes`. An inconclusive test counts as run.
 */
function planExtentText(scenario: JudgedScenario): string {
  const { tests, plan, counters } = scenario;
  const { totals, selection } = plan ?? {};
  const { randomRuns } = counters;
  const ranOf = (stage: Stage) => tests.filter((each) => each.hasRun && each.stage === stage).length;
  const ofPlan = totals
    ? stages.map((stage) => `${stage} ${ranOf(stage)}${totals[stage] ? ` of ${totals[stage].count}` : ''}`)
    : ['no plan'];
  const parts = [...ofPlan, ...(randomRuns.count === 0 ? [] : [pluralize(randomRuns.count, 'random run')])];
  const seconds = restSecondsOf(scenario);
  const known = stages.every((stage) => totals?.[stage]) ? 'plan' : 'smoke tests';
  const rest = seconds === 0 ? '' : `; the rest of the ${known} would take about ${roughTime(seconds)}`;
  return `${selection === undefined ? '' : 'a selection: '}${parts.join(', ')}${rest}`;
}

/**
 * Estimates the seconds that the remaining tests of the stages with `totals` would take, from the speed of the tests that
 * have run. Returns 0 if a run has failed.
 */
function restSecondsOf({ tests, plan, verdict }: JudgedScenario): number {
  const totals = plan?.totals;
  if (totals === undefined || verdict === 'failed') return 0;
  const done = tests.filter(({ hasRun }) => hasRun);
  const costUsOf = (some: readonly JudgedTest[]) => some.reduce((sum, { costUs }) => sum + costUs, 0);
  const leftUsOf = (stage: Stage) => {
    const { count = 0, costUs = 0 } = totals[stage] ?? {};
    const own = done.filter((each) => each.stage === stage);
    // A test's cost includes its share of a run, and a selection makes other runs than the whole plan.
    return own.length < count ? Math.max(0, costUs - costUsOf(own)) : 0;
  };
  const leftUs = stages.reduce((sum, stage) => sum + leftUsOf(stage), 0);
  const spentMs = tests.reduce((sum, { wallMs }) => sum + wallMs, 0);
  return Math.ceil((leftUs * spentMs) / Math.max(1, costUsOf(done)) / 1_000);
}

/** Returns the first test's name and the number of others, such as `hard-texts and 2 more`. */
function nameTests([first, ...others]: readonly JudgedTest[]): string {
  return others.length === 0 ? `${first?.name}` : `${first?.name} and ${others.length} more`;
}

export function inconclusiveTestsOf({ tests }: JudgedScenario): readonly JudgedTest[] {
  return tests.filter(({ hasRun, verdict }) => hasRun && verdict === 'inconclusive');
}

const maxReasons = 4;

/** Gives the reasons for which tests are inconclusive, each with its tests and its remedy. */
export function inconclusiveTestFacts(scenario: JudgedScenario): Fact[] {
  const questionOf = ({ questions }: JudgedTest) => itemAt(questions, 0);
  const groups = groupBy(inconclusiveTestsOf(scenario), (test) => questionOf(test).reason);
  const lines = groups
    .slice(0, maxReasons)
    .map((tests) => `${nameTests(tests)}: ${questionText(questionOf(tests[0]))}`);
  if (groups.length > maxReasons)
    lines.push(`and ${pluralize(groups.length - maxReasons, 'more reason')}: ${optionTexts.listReasons.command}`);
  return fact('Open', lines, 'warning');
}

function rejectedLines({ tests, counters }: JudgedScenario): string[] {
  const { rejected } = counters.outcomes;
  if (rejected === 0) return [];
  const sent = counters.broadcasts;
  const own = tests.filter((test) => test.rejected > 0).sort((one, other) => other.rejected - one.rejected);
  const where = own.length === 0 ? '' : `, in ${nameTests(own)}`;
  return [`${formatCount(rejected)} of ${pluralize(sent, 'message')} were rejected${where}`];
}

function slowestWithoutFaults(tests: readonly JudgedTest[]): string[] {
  const [slowest] = tests
    .filter(({ faults, slowestDeliveryUs }) => faults.length === 0 && slowestDeliveryUs > 0)
    .sort((one, other) => other.slowestDeliveryUs - one.slowestDeliveryUs);
  return slowest === undefined
    ? []
    : [`without faults, slowest delivery ${shortDuration(slowest.slowestDeliveryUs)} (${slowest.name})`];
}

function untestedLines({ counters, tests, plan }: JudgedScenario): string[] {
  const { powerLosses, busiest } = counters;
  const smokeTests = tests.filter(({ hasRun, stage }) => hasRun && stage === 'smoke');
  const hasAllSmokeTests = smokeTests.length === plan?.totals?.smoke?.count;
  const hasVirtualUsers = tests.some((test) => test.hasVirtualUsers);
  const isPowerLossHarmless = powerLosses.runs > 0 && powerLosses.harmful === 0;
  const lacksVirtualUsers = hasAllSmokeTests && !hasVirtualUsers;
  const lacksCapacity = hasVirtualUsers && busiest === null;
  return [
    isPowerLossHarmless && 'recovery from lost writes was not tested: no power loss hit unsynced data',
    lacksVirtualUsers && 'virtual users were not tested: add `users: 1000` to a client of `defineClient`',
    lacksCapacity && 'overload was not tested: servers are infinitely fast unless they have a `capacity`',
  ].filter((line) => line !== false);
}
