/** The last parts of the summary of a search: its next step, and its verdict. */

import { failsSearch } from '../judge/gate.ts';
import { isShortRun, nameOfRun } from '../run/index.ts';
import { withoutFaults } from '../search/plan/index.ts';
import { seedRunsOf } from '../search/totals/counters.ts';
import { endedRunsOf, type JudgedReport, type JudgedScenario, joinedByPlace, unitOf } from '../search/verdicts.ts';
import type { CommandCall } from './arguments.ts';
import { commandLine, isSeedNumber, scenarioOptionsOf } from './command.ts';
import { isOpen, rerunCall, shownScenarios } from './entries.ts';
import { formatCount, pluralize } from './format.ts';
import { inconclusiveTestsOf } from './plan-facts.ts';
import type { VerdictLine } from './summary.ts';

export function searchVerdict(report: JudgedReport): VerdictLine {
  const { verdict, shard, ended, errors, bug, measured } = report;
  const [only, ...others] = report.scenarios;
  const isSingle = only !== undefined && others.length === 0;
  const name = isSingle ? only.suite.name : 'the search';
  const mishaps = [
    ended === 'interrupted' && 'interrupted',
    errors.length > 0 && pluralize(errors.length, 'error'),
    bug !== null && 'a bug in tutti',
  ];
  return {
    verdict,
    subject: shard === null ? name : `shard ${shard.index} of ${shard.of} of ${name}`,
    outcome: listOf([...mishaps, isSingle ? outcomeOf(only, report) : outcomeOfSeveral(report)]),
    wallMs: measured.wallMs,
  };
}

function listOf(parts: readonly (string | false)[]): string {
  return parts.filter(Boolean).join(', ');
}

function outcomeOfSeveral(report: JudgedReport): string {
  const scenarios = shownScenarios(report);
  const countOf = (wanted: string) => scenarios.filter(({ verdict }) => verdict === wanted).length;
  const all = pluralize(report.scenarios.length, 'scenario');
  if (report.verdict === 'failed') return `${findingsText(scenarios)}, in ${countOf('failed')} of ${all}`;
  if (report.verdict === 'inconclusive')
    return listOf([`${countOf('passed')} of ${all} passed`, unfinishedText(report.scenarios)]);
  return listOf([...waiversOf(scenarios), pluralize(scenarios.length, 'scenario'), unfinishedText(report.scenarios)]);
}

/** Such as `2 findings, in 4 of 71 tests`, or `40 deliveries, seed 1`. */
export function outcomeOf(scenario: JudgedScenario, report: JudgedReport): string {
  const { verdict, plan, counters } = scenario;
  if (verdict === 'failed') return `${findingsText([scenario])}, ${failedRunsText(scenario)}`;
  if (counters.runs === 0) return 'no run has finished';
  if (lacksSmokeTests(scenario, report)) {
    const { done, all } = smokeTestsOf(scenario);
    return `the time ran out after ${done} of ${pluralize(all, 'smoke test')}`;
  }
  const inconclusive =
    plan === null
      ? (counters.verdicts.inconclusive ?? 0)
      : inconclusiveTestsOf(scenario).length + counters.randomRuns.inconclusive.count;
  return listOf([
    ...waiversOf([scenario]),
    plan === null && pluralize(counters.deliveries, 'delivery', 'deliveries'),
    runsText(scenario),
    counters.runs > 1 && inconclusive > 0 && `${formatCount(inconclusive)} inconclusive`,
    unfinishedText([scenario]),
  ]);
}

/** Counts the runs for which `--for` has left no time. */
function unfinishedText(scenarios: readonly JudgedScenario[]): string | false {
  const cutOff = scenarios.flatMap(({ unfinished }) => unfinished).filter(({ isAtDeadline }) => isAtDeadline);
  const count = scenarios.reduce((sum, { notStarted }) => sum + notStarted, cutOff.length);
  return count > 0 && `${pluralize(count, 'run')} not finished`;
}

function findingsText(scenarios: readonly JudgedScenario[]): string {
  const entries = scenarios.flatMap((scenario) => scenario.entries);
  return pluralize(joinedByPlace(entries.filter(isOpen)).length, 'finding');
}

/** These come first, because many readers stop at the verdict, and a long line is cut. */
function waiversOf(scenarios: readonly JudgedScenario[]): (string | false)[] {
  const entries = scenarios.flatMap((scenario) => scenario.entries);
  const waived = ['expected', 'known', 'old'].map((wanted) => {
    const { length } = entries.filter(({ status }) => status === wanted);
    return length > 0 && pluralize(length, `${wanted} finding`);
  });
  const bases = scenarios.flatMap(({ base }) => base ?? []);
  const { length: alone } = bases.filter(({ hasScenario }) => !hasScenario);
  return [
    bases.some(({ weakerClaims }) => weakerClaims.length > 0) && 'a weaker claim',
    alone > 0 && (scenarios.length === 1 ? 'not compared' : `${formatCount(alone)} not compared`),
    ...waived,
  ];
}

function runsText(scenario: JudgedScenario): string {
  const { plan, tests, counters } = scenario;
  const { firstRun, randomRuns } = counters;
  const runs = seedRunsOf(counters);
  if (plan === null) return runs === 1 && firstRun !== null ? nameOfRun(firstRun) : pluralize(runs, unitOf(scenario));
  const ofTests = pluralize(tests.filter(({ hasRun }) => hasRun).length, 'test');
  return randomRuns.count === 0 ? ofTests : `${ofTests} and ${pluralize(randomRuns.count, 'random run')}`;
}

function failedRunsText(scenario: JudgedScenario): string {
  const { plan, tests, counters, entries } = scenario;
  const all = runsText(scenario);
  const { failed = 0 } = counters.verdicts;
  if (plan === null && counters.runs <= 1) return counters.runs === 0 ? 'in an unfinished run' : all;
  const seeds = new Set(entries.filter(failsSearch).flatMap((entry) => entry.seeds));
  const failedTests = tests.filter(({ verdict }) => verdict === 'failed');
  // The runs' own verdicts also count old findings.
  const runCount = plan === null && scenario.base === null ? failed : failedTests.length + seeds.size;
  // A large world that has failed runs again without its faults, as part of the same seed.
  const count = runCount - [...seeds].filter((seed) => seeds.has(seed + withoutFaults)).length;
  if (count === 0) return `after ${all}`;
  const random = plan === null ? 0 : counters.randomRuns.count;
  const total = tests.filter(({ hasRun }) => hasRun).length + random;
  return `in ${formatCount(count)} of ${random === 0 ? all : `${formatCount(total)} tests and random runs`}`;
}

function smokeTestsOf(scenario: JudgedScenario): { readonly all: number; readonly done: number } {
  if (scenario.smokeRuns !== null) return { all: scenario.smokeRuns, done: endedRunsOf(scenario) };
  const tests = scenario.tests.filter(({ stage }) => stage === 'smoke');
  return { all: tests.length, done: tests.filter(({ hasRun }) => hasRun).length };
}

/** Whether `--for` has ended the search before its smoke tests. */
export function lacksSmokeTests(scenario: JudgedScenario, { isTimeLimited }: JudgedReport): boolean {
  const { all, done } = smokeTestsOf(scenario);
  const isAsked = scenario.questions.some(({ kind }) => kind === 'no-smoke-tests');
  const fitsLimits = !scenario.plan?.smokeBeyondLimits.length;
  return isTimeLimited && isAsked && fitsLimits && done < all;
}

/** The command that answers the most important open question. A finding has its command in its block. */
export function nextCommandOf(report: JudgedReport): string | undefined {
  const scenarios = shownScenarios(report);
  const ofDoubts = report.verdict === 'failed' ? [] : scenarios.flatMap((scenario) => doubtCalls(scenario, report));
  const searches = report.verdict === 'passed' ? scenarios.filter(hasOnlyShortRun).map(searchCall) : [];
  const [call] = [...scenarios.flatMap(divergenceCalls), ...ofDoubts, ...searches];
  return call && commandLine(call);
}

export function hasOnlyShortRun({ counters: { firstRun } }: JudgedScenario): boolean {
  return firstRun !== null && isShortRun(firstRun);
}

/** Without `chaos`, a search would inject no fault. */
function searchCall({ suite }: JudgedScenario): CommandCall {
  const set = suite.hasChaos ? suite.sets : [...suite.sets, 'chaos=everything'];
  return { command: 'explore', file: suite.file, options: { ...scenarioOptionsOf(suite), set } };
}

/**
 * The command has to execute the run twice. `tutti explore` repeats the first run of the tests that `--test` selects.
 * `tutti run` repeats its first seed only if it has several seeds.
 */
function divergenceCalls({ suite, counters }: JudgedScenario): CommandCall[] {
  return counters.coverage.diverged.examples.map((run) => {
    const call = rerunCall(suite, run);
    if (suite.isRegression) return call;
    if (run.planned.length > 0) return { ...call, command: 'explore' };
    return isSeedNumber(run.seed) ? { ...call, options: { ...call.options, seeds: '2' } } : call;
  });
}

function doubtCalls(scenario: JudgedScenario, report: JudgedReport): CommandCall[] {
  const { suite, verdict, plan, counters } = scenario;
  const { file } = suite;
  const options = scenarioOptionsOf(suite);
  if (lacksSmokeTests(scenario, report)) {
    const time = { for: `${minutesForSmokeTests(scenario, report)}m` };
    return [{ command: 'explore', file, options: { test: plan?.selection, ...time, ...options } }];
  }
  const hasOneRun = counters.runs === 1 && plan === null;
  if (hasOneRun) return [];
  const doubts = verdict === 'inconclusive' ? Object.values(counters.coverage.doubts) : [];
  const smokeTests = inconclusiveTestsOf(scenario).filter(({ stage }) => stage === 'smoke');
  return [
    ...doubts.flatMap(({ examples }) => examples).map((run) => rerunCall(suite, run)),
    ...smokeTests.map(({ name }): CommandCall => ({ command: 'run', file, options: { test: name, ...options } })),
    ...counters.randomRuns.inconclusive.examples.map((run) => rerunCall(suite, run)),
  ];
}

/** Doubles the estimate, because shrinking and later tests share the time. */
function minutesForSmokeTests(scenario: JudgedScenario, { measured }: JudgedReport): number {
  const { all, done } = smokeTestsOf(scenario);
  return Math.ceil((2 * measured.wallMs * all) / Math.max(1, done) / 60_000);
}
