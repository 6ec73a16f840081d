/** Has the judge decide the status of each entry of a report, and the verdict of each test, each scenario and the whole. */

import { assert } from '../base/assert.ts';
import { groupBy } from '../base/lists.ts';
import { type Damage, type EntryStatus, failsSearch, judgeEntries, judgeEntry } from '../judge/gate.ts';
import {
  covers,
  incomplete,
  type Judgement,
  mergeAll,
  nameOfEntry,
  noResult,
  notRun,
  type OpenQuestion,
  outOfTime,
  outOfTimeInRecovery,
  questionsOfBatch,
  questionsOfPlan,
  questionsOfRegression,
  questionsOfSelection,
  questionsOfSmokeTests,
  spoiledByFinding,
  withQuestions,
} from '../judge/index.ts';
import { isWithinScope } from '../judge/known.ts';
import { labelOfRun, nameOfRun } from '../run/index.ts';
import type { KnownFinding } from '../scenario/index.ts';
import { type Entry, type Extent, extentOf, includes, placeOf, textOfId } from './entries.ts';
import { failureFileName } from './failures/file-names.ts';
import { isMeant, type PlanEntry } from './plan/index.ts';
import { randomSearchRuns } from './random-search.ts';
import {
  type PlanResults,
  type Report,
  type ScenarioReport,
  type Suite,
  searchedFindingsOf,
  type TestOutcome,
  type UnfinishedRun,
} from './report.ts';
import { seedRunsOf } from './totals/counters.ts';

export interface JudgedReport extends Report, Judgement {
  readonly scenarios: readonly JudgedScenario[];
}

/** Its `findings` are those of its entries. */
export interface JudgedScenario extends ScenarioReport, Judgement {
  /** Worst first. */
  readonly entries: readonly JudgedEntry[];
  /** The tests that have run, and any smoke tests or selected tests that have not. */
  readonly tests: readonly JudgedTest[];
  readonly known: readonly KnownLine[];
}

export interface JudgedEntry extends Entry, Extent {
  readonly suite: Suite;
  /** Such as `lost after power-loss`. */
  readonly name: string;
  readonly status: EntryStatus;
  readonly damage?: Damage;
  /** The name of the failure file. Null for a known, expected or old entry, and for that of a regression test. */
  readonly file: string | null;
  /**
   * The saved entries that this one covers, and whose files no entry of the report has. They affect no verdict. Unlike
   * the rest of a report, they depend on the order in which runs end.
   */
  readonly also: readonly JudgedEntry[];
}

export interface JudgedTest extends PlanEntry, Omit<TestOutcome, 'hasFindings'>, Judgement {
  readonly hasRun: boolean;
  readonly state: TestState;
  readonly entries: readonly JudgedEntry[];
}

/** The statuses of entries that are findings, but fail no search. */
const waivedStates = ['old', 'known', 'expected'] as const;

/**
 * How reports count a test. A test with a waived finding has that finding's status, because it has not passed. Nor has
 * a `redundant` test, which only repeated the restart of an earlier test.
 */
export const testStates = ['passed', 'failed', ...waivedStates, 'inconclusive', 'redundant', 'not run'] as const;

export type TestState = (typeof testStates)[number];

export interface KnownLine extends KnownFinding, Extent {
  /** Whether the search was complete, and had no finding that this line covers. */
  readonly isStale: boolean;
}

/** `saved` are the entries as they were during the search, when their files were written. */
export function judgeReport(report: Report, saved: readonly JudgedEntry[] = []): JudgedReport {
  const scenarios = report.scenarios.map((scenario) => judgeScenario(scenario, report, saved));
  const { findings, questions } = mergeAll([...scenarios, { questions: isIncomplete(report) ? [incomplete] : [] }]);
  return { ...report, ...mergeAll([{ findings, questions: [...new Set(questions)] }]), scenarios };
}

export function judgedEntryOf(entry: Entry, scenario: ScenarioReport): JudgedEntry {
  const { suite, findingCounts, base } = scenario;
  const judged = judgeEntry(entry, searchedFindingsOf(scenario), base);
  const hasFile = failsSearch(judged) || judged.status === 'undecided' || judged.status === 'allowed';
  return {
    ...entry,
    ...judged,
    ...extentOf(findingCounts.filter((count) => includes(entry, count))),
    suite,
    name: nameOfEntry(entry),
    file: hasFile && !suite.isRegression ? failureFileName(suite.fileStem, entry) : null,
    also: [],
  };
}

/** Lists each saved file that none of the entries has with the first entry that covers it. */
function withAlso(entries: readonly JudgedEntry[], saved: readonly JudgedEntry[]): readonly JudgedEntry[] {
  const others = saved.filter(({ file }) => file !== null && entries.every((entry) => entry.file !== file));
  const listed = groupBy(others.toSorted(worstFirst), ({ file }) => `${file}`).map(([first]) => first);
  const coverOf = (other: JudgedEntry) =>
    entries.find((entry) => entry.suite.fileStem === other.suite.fileStem && includes(entry, other));
  return entries.map((entry) => ({ ...entry, also: listed.filter((other) => coverOf(other) === entry) }));
}

function judgeScenario(scenario: ScenarioReport, report: Report, saved: readonly JudgedEntry[]): JudgedScenario {
  const { counters, findingCounts, plan } = scenario;
  const sorted = scenario.entries.toSorted(worstFirst).map((entry) => judgedEntryOf(entry, scenario));
  const entries = withAlso(sorted, saved);
  const hasEntry = findingCounts.every((count) => entries.some((entry) => includes(entry, count)));
  assert(hasEntry, 'each finding has an entry');
  assert(!counters.verdicts.failed || entries.some(({ waiver }) => waiver === null), 'a failed run has an entry');
  const tests = plan === null ? [] : testsOf(plan, entries);
  const judged = { ...scenario, ...judgeEntries(entries), entries, tests, known: knownLinesOf(scenario, report) };
  return withQuestions(judged, questionsOf(judged, report));
}

function isIncomplete({ ended, errors, bug }: Report): boolean {
  return ended !== 'done' || errors.length > 0 || bug !== null;
}

function questionsOf(scenario: JudgedScenario, report: Report): readonly OpenQuestion[] {
  const { suite, counters, entries, tests, unfinished, notStarted, isAborted } = scenario;
  const lacksRuns = report.ended !== 'done' || report.bug !== null || isAborted;
  const isPartial = lacksRuns || scenario.isStoppedByRepeats || (report.shard?.of ?? 1) > 1;
  const hasOldEntry = entries.some(({ status }) => status === 'known' || status === 'old');
  const batch = { ...suite, unit: unitOf(scenario), isPartial, hasOldEntry, labelOf: labelOfRun };
  const ofUnfinished = unfinished.filter(({ isAtDeadline }) => !isAtDeadline).map(questionOfUnfinished);
  const hasNoResult = counters.runs + ofUnfinished.length === 0;
  // A regression needs all its runs, and a scenario at least one.
  const isOutOfTime = suite.isRegression
    ? notStarted > 0 || unfinished.length > ofUnfinished.length
    : hasNoResult && report.isTimeLimited;
  const recovering = lacksRuns || isOutOfTime ? [] : unfinished.filter(({ wasRecovering }) => wasRecovering);
  return [
    ...(suite.isRegression ? questionsOfRegression(counters) : questionsOfBatch(counters, batch)),
    ...ofUnfinished,
    ...recovering.map((run) => outOfTimeInRecovery(nameOfRun(run))),
    ...questionsOfPlan(tests),
    ...(isPartial || counters.runs === 0 ? [] : questionsOfWholeSearch(scenario)),
    ...(lacksRuns ? [incomplete] : []),
    ...(isOutOfTime && !lacksRuns ? [outOfTime] : []),
  ];
}

/** What reports call the runs of a scenario. */
export function unitOf({ suite, counters }: ScenarioReport): 'seed' | 'run' {
  return suite.isRegression || counters.randomRuns.count < counters.runs ? 'run' : 'seed';
}

export function questionOfUnfinished(run: UnfinishedRun): OpenQuestion {
  return noResult(`${nameOfRun(run)} has no result: ${run.why}`);
}

function questionsOfWholeSearch(scenario: JudgedScenario): readonly OpenQuestion[] {
  const { plan, smokeRuns } = scenario;
  if (plan !== null) return questionsOfWholePlan(plan, scenario);
  return questionsOfSmokeTests({ ran: endedRunsOf(scenario), total: smokeRuns ?? 0, beyondLimits: [] });
}

/** Includes the runs without a result, which have their own open question. */
export function endedRunsOf({ counters, unfinished }: ScenarioReport): number {
  return seedRunsOf(counters) + unfinished.filter(({ isAtDeadline }) => !isAtDeadline).length;
}

/**
 * With `--test`, only the selected smoke tests are required. The tests of job 1, which follows the profiling job, are
 * then required too, so that a search cannot pass without running any selected test.
 */
function questionsOfWholePlan({ selection, smokeBeyondLimits }: PlanResults, { tests, counters }: JudgedScenario) {
  const required = tests.filter(({ stage, job }) => stage === 'smoke' || (selection !== undefined && job === 1));
  const ran = required.filter(({ hasRun }) => hasRun).length;
  const ofSmokeTests = questionsOfSmokeTests({ ran, total: required.length, beyondLimits: smokeBeyondLimits });
  const { count, inconclusive } = counters.randomRuns;
  // Random runs exist only if they were selected.
  if (selection === undefined || count > inconclusive.count) return ofSmokeTests;
  const selected = tests.filter((test) => test.hasRun && selection.some((given) => isMeant(test, given)));
  const randomRuns = inconclusive.examples.map(({ questions }) => mergeAll([{ questions }]));
  return [...ofSmokeTests, ...questionsOfSelection([...selected, ...randomRuns])];
}

const withoutOutcome = {
  hasFindings: false,
  questions: [notRun],
  rejected: 0,
  slowestDeliveryUs: 0,
  hasHarmlessPowerLoss: false,
  wallMs: 0,
};

function testsOf({ entries: planned, outcomes, selection }: PlanResults, all: readonly JudgedEntry[]): JudgedTest[] {
  const byName = new Map(outcomes.map((outcome) => [outcome.name, outcome]));
  const tests = planned.flatMap((test) => {
    const entries = entriesOfTest(all, test.name);
    const hasRun = byName.has(test.name) || entries.some(failsSearch);
    if (!hasRun && test.stage !== 'smoke' && selection === undefined) return [];
    const { hasFindings, ...outcome } = byName.get(test.name) ?? withoutOutcome;
    const questions =
      hasFindings && entries.length === 0 ? [...outcome.questions, spoiledByFinding] : outcome.questions;
    const judgement = withQuestions(judgeEntries(entries), questions);
    const state: TestState = hasRun ? testStateOf(judgement, entries) : 'not run';
    return { ...outcome, ...test, ...judgement, hasRun, state, entries };
  });
  const harmless = tests.filter(({ state, hasHarmlessPowerLoss }) => state === 'passed' && hasHarmlessPowerLoss);
  const repeats = groupBy(harmless, ({ program, faults }) => `${program} ${faults}`).flatMap((equal) => equal.slice(1));
  return tests.map((test) => (repeats.includes(test) ? { ...test, state: 'redundant' } : test));
}

/** The state of a test or a run with these entries. */
export function testStateOf({ verdict }: Pick<Judgement, 'verdict'>, entries: readonly JudgedEntry[]): TestState {
  if (verdict !== 'passed') return verdict;
  return waivedStates.find((state) => entries.some(({ status }) => status === state)) ?? 'passed';
}

export function entriesOfTest(entries: readonly JudgedEntry[], test: string): readonly JudgedEntry[] {
  return entries.filter(({ status, tests }) => status !== 'allowed' && tests.some(({ name }) => name === test));
}

function knownLinesOf(scenario: ScenarioReport, report: Report): readonly KnownLine[] {
  const { suite, findingCounts, plan, smokeRuns, counters, unfinished, nextSeed, isStoppedByRepeats } = scenario;
  // Running the entire test plan takes hours, so a search with the default budget counts as complete.
  const { selection, outcomes = [], defaultSize = Number.POSITIVE_INFINITY } = plan ?? { defaultSize: 0 };
  const hasWholePlan = selection === undefined && outcomes.length >= defaultSize;
  const hasEnoughRuns = smokeRuns === null ? !isStoppedByRepeats : seedRunsOf(counters) >= randomSearchRuns.default;
  const hasAllResults = !isIncomplete(report) && unfinished.every(({ isAtDeadline }) => isAtDeadline);
  const isComplete = hasWholePlan && hasEnoughRuns && hasAllResults && report.shard === null && nextSeed !== null;
  return suite.known.map((line) => {
    const counts = findingCounts.filter((count) => covers(line, count) && isWithinScope(count.scope ?? {}, line));
    // A server that serves nobody may hide the one stuck client that the line accepts.
    const mayBeHidden = findingCounts.some((count) => count.waiver === null && covers(line, count));
    return { ...line, ...extentOf(counts), isStale: isComplete && counts.length === 0 && !mayBeHidden };
  });
}

/** Irreparable damage comes first. Any other key, such as a crash or a broken invariant, ranks as `stuck`. */
const kindsFromWorst = [
  'not-durable',
  'lost',
  'lost-update',
  'altered',
  'unexpected',
  'stuck',
  'not-delivered',
  'diverged',
  'reverted',
  'out-of-order',
  'duplicated',
  'send-failed',
  'still-pending',
  'late',
];

/** Sorts by the severity of the kind, and then by the number of fault classes. */
export function worstFirst(one: Entry, other: Entry): number {
  const rankOf = ({ key: { name } }: Entry) => kindsFromWorst.indexOf(kindsFromWorst.includes(name) ? name : 'stuck');
  const order = rankOf(one) - rankOf(other) || one.faults.length - other.faults.length || one.run.job - other.run.job;
  return order || (textOfId(one) < textOfId(other) ? -1 : 1);
}

/** Groups the entries that a printed report joins. */
export function joinedByPlace(entries: readonly JudgedEntry[]) {
  return groupBy(entries, (entry) => `${entry.suite.fileStem} ${entry.status} ${placeOf(entry)}`);
}
