/** The results of a test plan: a count for each fault class, and the full table of tests and programs. */

import { groupBy } from '../base/lists.ts';
import { failsSearch, judgeEntries } from '../judge/gate.ts';
import { finalCrashName } from '../run/index.ts';
import { faultClasses } from '../scenario/index.ts';
import { rowNames } from '../search/report.ts';
import {
  entriesOfTest,
  type JudgedEntry,
  type JudgedReport,
  type JudgedScenario,
  type JudgedTest,
  type TestState,
  testStateOf,
  testStates,
} from '../search/verdicts.ts';
import { type NumberedEntries, numberedEntriesOf, pathOf } from './entries.ts';
import { kindInWords } from './finding.ts';
import { formatCount } from './format.ts';
import type { ResultTable, Summary, TableCell } from './summary.ts';

const wholeSystem = 'all';
const randomRow = 'random runs';
const finalCrashRow = 'final crash';

/** Such as `power-loss` and `6 passed, 4 failed`. */
export function countsByClass(scenarios: readonly JudgedScenario[]): Summary['counts'] {
  const tests = scenarios.flatMap((scenario) => scenario.tests);
  const classOf = ({ faults }: JudgedTest) => (faults.length > 1 ? 'combined' : (faults[0] ?? 'no faults'));
  const ofClasses = ['no faults', ...faultClasses, 'combined'].map((name) => {
    const own = tests.filter((test) => classOf(test) === name);
    return { name, text: statesText(testStates, (state) => own.filter((test) => test.state === state).length) };
  });
  const hasFailedFinalCrash = scenarios.some(({ entries }) => entriesOfTest(entries, finalCrashName).some(failsSearch));
  return [
    ...ofClasses,
    { name: finalCrashRow, text: hasFailedFinalCrash ? 'failed' : '' },
    { name: randomRow, text: randomRunsText(scenarios) },
  ].filter(({ text }) => text !== '');
}

function randomRunsText(scenarios: readonly JudgedScenario[]): string {
  const states = scenarios.flatMap(({ entries }) => statesOfSeeds(entries));
  const runs = scenarios.map(({ counters }) => counters.randomRuns.withoutFindings);
  return statesText(testStates, (state) => {
    const withoutFindings = runs.reduce((sum, verdicts) => sum + (verdicts[state] ?? 0), 0);
    return withoutFindings + states.filter((each) => each === state).length;
  });
}

/** One state for each random run with a finding. */
function statesOfSeeds(entries: readonly JudgedEntry[]): readonly TestState[] {
  const found = entries
    .filter(({ status }) => status !== 'allowed')
    .flatMap((entry) => entry.seeds.map((seed) => ({ seed, entry })));
  return groupBy(found, ({ seed }) => seed).map((ofSeed) => {
    const own = ofSeed.map(({ entry }) => entry);
    return testStateOf(judgeEntries(own), own);
  });
}

function statesText<const State extends string>(states: readonly State[], countOf: (state: State) => number): string {
  return states.flatMap((state) => (countOf(state) > 0 ? `${formatCount(countOf(state))} ${state}` : [])).join(', ');
}

/** `out` is the folder of failure files. */
export function resultTable(scenario: JudgedScenario, report: JudgedReport, out: string): ResultTable {
  const { suite, tests } = scenario;
  const numbered = numberedEntriesOf(report);
  const programs = [null, ...new Set(tests.flatMap(({ program }) => program ?? []))];
  const rows = rowNames.flatMap((row) => {
    const own = tests.filter((test) => test.row === row);
    const results = programs.map((program) => resultsOfTests(own.filter((test) => test.program === program)));
    if (own.every(({ hasRun }) => !hasRun)) return [];
    return { name: kindInWords(row), cells: results.map((each) => cellOf(each, numbered, out)) };
  });
  const rowOfRuns = (name: string, results: CellResults) => {
    const cell = cellOf(results, numbered, out);
    const emptyCells = programs.slice(1).map(() => cellWith('', 'faint'));
    return cell.text === '' ? [] : [{ name, cells: [cell, ...emptyCells] }];
  };
  return {
    title: `What ${suite.name} survives`,
    columns: programs.map((program) => program ?? wholeSystem),
    rows: [
      ...rows,
      ...rowOfRuns(finalCrashRow, resultsOfFinalCrashes(scenario)),
      ...rowOfRuns(randomRow, resultsOfRandomRuns(scenario)),
    ],
  };
}

function cellWith(text: string, mark: TableCell['mark'], files: readonly string[] = []): TableCell {
  return { text, mark, files };
}

/** The tests or runs of one cell. */
interface CellResults {
  readonly conclusive: number;
  readonly inconclusive: number;
  readonly notRun?: number;
  readonly entries: readonly JudgedEntry[];
}

function resultsOfTests(all: readonly JudgedTest[]): CellResults {
  const tests = all.filter(({ state }) => state !== 'redundant');
  const ran = tests.filter(({ hasRun }) => hasRun).length;
  const inconclusive = tests.filter(({ hasRun, verdict }) => hasRun && verdict === 'inconclusive').length;
  const entries = tests.flatMap((test) => test.entries);
  return { conclusive: ran - inconclusive, inconclusive, notRun: tests.length - ran, entries };
}

function resultsOfFinalCrashes({ counters, entries }: JudgedScenario): CellResults {
  const { passed = 0, inconclusive = 0 } = counters.finalReads.finalCrashes;
  return { conclusive: passed, inconclusive, entries: entriesOfTest(entries, finalCrashName) };
}

function resultsOfRandomRuns({ counters: { randomRuns }, entries }: JudgedScenario): CellResults {
  const inconclusive = randomRuns.inconclusive.count;
  const own = entries.filter(({ status, seeds }) => status !== 'allowed' && seeds.length > 0);
  return { conclusive: randomRuns.count - inconclusive, inconclusive, entries: own };
}

/** Returns a cell such as `✓ 3`, `#1 #2`, `known (2 inconclusive)` or `inconclusive`. */
function cellOf(results: CellResults, numbered: readonly NumberedEntries[], out: string): TableCell {
  const { conclusive, inconclusive, notRun, entries } = results;
  if (conclusive === 0 && entries.length === 0)
    return inconclusive > 0 ? cellWith('inconclusive', 'warn') : cellWith(notRun ? 'not run' : '', 'faint');
  const cell =
    entries.length > 0 ? cellOfEntries(entries, numbered, out) : cellWith(`✓ ${formatCount(conclusive)}`, 'good');
  if (inconclusive === 0) return cell;
  const text = `${cell.text} (${formatCount(inconclusive)} inconclusive)`;
  return { ...cell, text, mark: cell.mark === 'bad' ? 'bad' : 'warn' };
}

/** Waived entries are shown only if there are no others. */
function cellOfEntries(entries: readonly JudgedEntry[], numbered: readonly NumberedEntries[], out: string): TableCell {
  const own = numbered.filter((each) => each.entries.some((entry) => entries.includes(entry)));
  if (own.length === 0) return cellWith([...new Set(entries.map(({ status }) => status))].sort().join(' '), 'warn');
  const files = own.flatMap(({ entries: [first] }) => pathOf(first, { out }) ?? []);
  return cellWith(own.map(({ label }) => label).join(' '), 'bad', files);
}
