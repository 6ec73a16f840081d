/**
 * The result table of a test plan, with tests as rows and programs as columns, followed by coverage facts and advice.
 * `resultTable` chooses the wording, so that the terminal, Markdown and HTML output only do the layout.
 */

import { defined } from '../base/assert.ts';
import { escapeLineBreaks } from '../base/escape.ts';
import { itemAt } from '../base/lists.ts';
import { getOrCreate } from '../base/maps.ts';
import { formatOrder } from '../contract/guarantees.ts';
import type { Verdict } from '../judge/index.ts';
import { finalCrashName } from '../run/index.ts';
import { roomsRow, rowNames, type Stage, stages } from '../search/report.ts';
import {
  entriesOfTest,
  type JudgedEntry,
  type JudgedReport,
  type JudgedScenario,
  type JudgedTest,
} from '../search/verdicts.ts';
import { weakerGuarantees } from '../search/weaker-guarantees.ts';
import { triedLines } from './bounds.ts';
import { checkedLines } from './checked-lines.ts';
import { type CommandCall, commandLine, scenarioOptionsOf } from './command.ts';
import { type NumberedEntries, numberedEntriesOf, pathOf } from './entries.ts';
import { kindInWords } from './finding.ts';
import { type Colors, columnWidths, formatCount, pluralize, roughTime, shortDuration } from './format.ts';
import { crashLines, slowestLines } from './run-sections.ts';
import { section } from './sections.ts';
import { slowestRunLines } from './slowness.ts';

export interface ResultTable {
  readonly title: string;
  /** `all` for tests of the whole system, and then the programs. */
  readonly columns: readonly string[];
  /** Rows in which no test has run are omitted. */
  readonly rows: readonly TableRow[];
  /** The lines below the table, such as `plan`, `checked` and `tried`. A label may have no lines. */
  readonly facts: readonly { readonly label: string; readonly lines: readonly string[] }[];
  /** The most useful advice comes first. */
  readonly advice: readonly Advice[];
}

interface TableRow {
  /**
   * The traffic pattern, condition or event that the row tests. Three special rows are named `pairs`, `final crash` and
   * `random runs`.
   */
  readonly name: string;
  readonly cells: readonly TableCell[];
}

interface TableCell {
  /** Empty if the plan has no test for this row and column. */
  readonly text: string;
  /** The number of passed runs, if `text` is a check mark with a count. 0 for any other text. */
  readonly runs: number;
  /** The number of inconclusive results that the cell shows in parentheses: 2 for `✓ 3 (2 inconclusive)`. */
  readonly inconclusive: number;
  /** `warn`: some results are inconclusive, or all findings are waived. `faint`: no test of this cell has run. */
  readonly mark: 'good' | 'warn' | 'bad' | 'faint';
  /**
   * The failure files of the findings in the cell. For the text `#1 #2`, these are the files of #1 and #2, in that
   * order.
   */
  readonly files: readonly string[];
}

/** One line of advice below the table. */
interface Advice {
  /** Code is marked with backticks. The text ends with a colon if a command follows. */
  readonly text: string;
  readonly command?: string;
}

const wholeSystem = 'all';
const randomRow = 'random runs';
const finalCrashRow = 'final crash';
const ownLines = ['pairs', finalCrashRow, randomRow];
const maxAdvice = 5;
const maxReasons = 4;

/** Builds the result table of a test plan. `out` is the folder of failure files. */
export function resultTable(
  scenario: JudgedScenario,
  report: JudgedReport,
  out: string,
  isVerbose = true,
): ResultTable {
  const { suite, counters, tests, plan } = scenario;
  const numbered = numberedEntriesOf(report);
  const programs = [null, ...new Set(tests.flatMap(({ program }) => program ?? []))];
  const rows = rowNames.flatMap((row) => {
    const own = tests.filter((test) => test.row === row);
    const results = programs.map((program) => resultsOfTests(own.filter((test) => test.program === program)));
    if (own.every(({ hasRun }) => !hasRun)) return [];
    return { name: kindInWords(row), cells: results.map((each) => cellOf(each, numbered, out)) };
  });
  const rowOfRuns = (name: string, results: CellResults): readonly TableRow[] => {
    const cell = cellOf(results, numbered, out);
    const emptyCells = programs.slice(1).map(() => otherCellOf('', 'faint'));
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
    facts: [
      { label: 'plan', lines: planLines(scenario) },
      { label: 'inconclusive', lines: inconclusiveLines(tests) },
      { label: 'rejected', lines: rejectedLines(scenario) },
      { label: 'crashed', lines: crashLines(counters) },
      { label: 'checked', lines: checkedLines(counters, isVerbose) },
      { label: 'waits', lines: isVerbose ? [...slowestLines(counters), ...slowestWithoutFaults(tests)] : [] },
      { label: 'tried', lines: isVerbose ? triedLines(counters) : [] },
      { label: 'reduced', lines: plan?.omissions ?? [] },
    ],
    advice: adviceOf(scenario),
  };
}

function withVerdict(tests: readonly JudgedTest[], verdict: Verdict): readonly JudgedTest[] {
  return tests.filter((test) => test.hasRun && test.verdict === verdict);
}

function tickOf(runs: number): TableCell {
  return { text: `✓ ${formatCount(runs)}`, runs, inconclusive: 0, mark: 'good', files: [] };
}

function otherCellOf(text: string, mark: TableCell['mark'], files: readonly string[] = []): TableCell {
  return { text, runs: 0, inconclusive: 0, mark, files };
}

/** The tests or runs of one cell. */
interface CellResults {
  readonly conclusive: number;
  readonly inconclusive: number;
  readonly notRun?: number;
  readonly entries: readonly JudgedEntry[];
}

function resultsOfTests(tests: readonly JudgedTest[]): CellResults {
  const ran = tests.filter(({ hasRun }) => hasRun).length;
  const inconclusive = withVerdict(tests, 'inconclusive').length;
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
    return inconclusive > 0 ? otherCellOf('inconclusive', 'warn') : otherCellOf(notRun ? 'not run' : '', 'faint');
  const cell = entries.length > 0 ? cellOfEntries(entries, numbered, out) : tickOf(conclusive);
  if (inconclusive === 0) return cell;
  const text = `${cell.text} (${formatCount(inconclusive)} inconclusive)`;
  return { ...cell, text, inconclusive, mark: cell.mark === 'bad' ? 'bad' : 'warn' };
}

/** Waived entries are shown only if there are no others. */
function cellOfEntries(entries: readonly JudgedEntry[], numbered: readonly NumberedEntries[], out: string): TableCell {
  const own = numbered.filter((each) => each.entries.some((entry) => entries.includes(entry)));
  if (own.length === 0) return otherCellOf([...new Set(entries.map(({ status }) => status))].sort().join(' '), 'warn');
  const files = own.flatMap(({ entries: [first] }) => pathOf(first, { out }) ?? []);
  return otherCellOf(own.map(({ label }) => label).join(' '), 'bad', files);
}

/**
 * Says how much of the test plan has run, such as `smoke 58 of 58, steps 40 of 310, pairs 21 of 420, 3 random runs; the
 * rest of the plan would take about 12 minutes`. A test that had no effect counts as run; the report's `plan` line
 * counts it as inconclusive.
 */
export function planExtentText(scenario: JudgedScenario): string {
  const { tests, plan, counters } = scenario;
  const { totals, selection } = plan ?? {};
  const { randomRuns } = counters;
  const ranOf = (stage: Stage) => tests.filter((each) => each.hasRun && each.stage === stage).length;
  const ofPlan = totals
    ? stages.map((stage) => `${stage} ${ranOf(stage)}${totals[stage] ? ` of ${totals[stage].count}` : ''}`)
    : ['no plan'];
  const parts = [...ofPlan, ...(randomRuns.count === 0 ? [] : [pluralize(randomRuns.count, 'random run')])];
  const seconds = restSecondsOf(scenario);
  const rest = seconds === 0 ? '' : `; the rest of the plan would take about ${roughTime(seconds)}`;
  return `${selection === undefined ? '' : 'a selection: '}${parts.join(', ')}${rest}`;
}

/**
 * Estimates the seconds that the remaining tests would take, from the speed of those that have run. Returns 0 if a run
 * has failed.
 */
function restSecondsOf({ tests, plan, verdict }: JudgedScenario): number {
  const totals = plan?.totals;
  if (totals === undefined || verdict === 'failed') return 0;
  const doneUs = tests.reduce((sum, { hasRun, costUs }) => sum + (hasRun ? costUs : 0), 0);
  const leftUs = stages.reduce((sum, stage) => sum + (totals[stage]?.costUs ?? 0), 0) - doneUs;
  const spentMs = tests.reduce((sum, { wallMs }) => sum + wallMs, 0);
  return Math.ceil((leftUs * spentMs) / Math.max(1, doneUs) / 1_000);
}

function planLines({ tests, counters }: JudgedScenario): string[] {
  const passed = withVerdict(tests, 'passed');
  const notRun = tests.filter(({ hasRun }) => !hasRun);
  const waived = passed.filter(({ findings }) => findings.length > 0);
  const counts = [
    [passed.length, waived.length === 0 ? 'passed' : `passed (${waived.length} with waived findings)`],
    [withVerdict(tests, 'failed').length, 'failed'],
    [withVerdict(tests, 'inconclusive').length, 'inconclusive'],
    [notRun.length, 'not run'],
  ] as const;
  const states = counts.flatMap(([count, words]) => (count === 0 ? [] : `${count} ${words}`));
  const planRuns = counters.runs - counters.randomRuns.count;
  return [`${states.join(', ')}, in ${pluralize(planRuns, 'run')}`];
}

/** Returns the first test's name and the number of others, such as `hard-texts and 2 more`. */
function nameTests([first, ...others]: readonly JudgedTest[]): string {
  return others.length === 0 ? `${first?.name}` : `${first?.name} and ${others.length} more`;
}

/** Lists each reason for an inconclusive verdict with the tests that it affects, followed by its remedy. */
function inconclusiveLines(tests: readonly JudgedTest[]): string[] {
  const byReason = new Map<string, { readonly remedy: string; readonly own: JudgedTest[] }>();
  for (const test of withVerdict(tests, 'inconclusive')) {
    const { reason, remedy } = itemAt(test.questions, 0);
    getOrCreate(byReason, reason, () => ({ remedy, own: [] as JudgedTest[] })).own.push(test);
  }
  const lines = Array.from(byReason, ([reason, { remedy, own }]) => [`${nameTests(own)}: ${reason}`, `  ${remedy}`]);
  const rest =
    lines.length > maxReasons ? [`and ${pluralize(lines.length - maxReasons, 'more reason')}: see --json`] : [];
  return [...lines.slice(0, maxReasons).flat(), ...rest];
}

function rejectedLines({ tests, counters }: JudgedScenario): string[] {
  const { rejected } = counters.outcomes;
  if (rejected === 0) return [];
  const sent = counters.broadcasts;
  const own = tests.filter((test) => test.rejected > 0).sort((one, other) => other.rejected - one.rejected);
  const where = own.length === 0 ? '' : `, in ${nameTests(own)}`;
  return [`${formatCount(rejected)} of ${pluralize(sent, 'message')}${where}`];
}

function slowestWithoutFaults(tests: readonly JudgedTest[]): string[] {
  const [slowest] = tests
    .filter(({ hasFaults, slowestDeliveryUs }) => !hasFaults && slowestDeliveryUs > 0)
    .sort((one, other) => other.slowestDeliveryUs - one.slowestDeliveryUs);
  return slowest === undefined
    ? []
    : [`without faults, slowest delivery ${shortDuration(slowest.slowestDeliveryUs)} (${slowest.name})`];
}

export function adviceOf({ suite, counters, tests, plan, verdict }: JudgedScenario): Advice[] {
  const withCommand = (text: string, command: CommandCall['command'], options: CommandCall['options']) => ({
    text,
    command: commandLine({ command, file: suite.file, options: { ...options, ...scenarioOptionsOf(suite) } }),
  });
  const inconclusive = withVerdict(tests, 'inconclusive').find(({ stage }) => stage === 'smoke');
  const inconclusiveRuns = counters.randomRuns.inconclusive;
  const claims = Object.entries(weakerGuarantees(counters) ?? {}).map(
    ([key, value]) => `\`${key}: ${Array.isArray(value) ? formatOrder(value) : value}\``,
  );
  const slowness = slowestRunLines(counters);
  const isGreen = verdict !== 'failed';
  const hasSmokeTests =
    tests.filter(({ hasRun, stage }) => hasRun && stage === 'smoke').length === plan?.totals?.smoke?.count;
  const hasPrograms = suite.protocol === 'programs';
  const isPowerLossHarmless = counters.powerLosses.runs > 0 && counters.powerLosses.harmful === 0;
  const failsWithRooms = withVerdict(tests, 'failed').some(({ row }) => row === roomsRow);
  const advice = [
    !isGreen &&
      claims.length > 0 && {
        text: `If these findings are by design, claim ${claims.join(' and ')} in \`guarantees\`.`,
      },
    failsWithRooms && {
      text: 'If the service has only certain rooms, or ignores rooms, list the rooms to test in `topology.rooms`.',
    },
    isGreen &&
      inconclusive !== undefined &&
      withCommand('To see an inconclusive test:', 'run', { test: inconclusive.name }),
    inconclusiveRuns.examples[0] !== undefined &&
      withCommand(
        `${pluralize(inconclusiveRuns.count, 'random run is', 'random runs are')} inconclusive. See why:`,
        'run',
        {
          seed: inconclusiveRuns.examples[0].seed,
        },
      ),
    isGreen && slowness.length > 0 && { text: `Slow: ${slowness.join('; ')}.` },
    isPowerLossHarmless && { text: 'Not tested: recovery from lost writes (no power loss hit unsynced data).' },
    isGreen &&
      hasSmokeTests &&
      hasPrograms &&
      tests.every(({ hasVirtualUsers }) => !hasVirtualUsers) && {
        text: 'Not tested: virtual users. Add `users: 1000` to a client of `defineClient`.',
      },
    isGreen &&
      tests.some(({ hasVirtualUsers }) => hasVirtualUsers) &&
      hasPrograms &&
      counters.busiest === null && {
        text: 'Not tested: overload. Simulated servers are infinitely fast unless you give them a `capacity`.',
      },
  ];
  return advice.filter((each) => each !== false).slice(0, maxAdvice);
}

/** In a table with more rows than this, similar rows are merged. */
const maxUnfoldedRows = 20;
const maxNamesLength = 60;

/**
 * Merges rows whose cells differ only in their pass counts. The names of the merged rows wrap over as many lines as
 * needed, so that no name is hidden.
 */
function folded(rows: readonly TableRow[]): readonly TableRow[] {
  if (rows.length <= maxUnfoldedRows) return rows;
  const byCells = new Map<string, TableRow[]>();
  for (const row of rows) {
    const key = row.cells.map(({ text, runs }) => (runs > 0 ? '✓' : text)).join();
    const hasOwnLine = ownLines.includes(row.name) || row.cells.some(({ inconclusive }) => inconclusive > 0);
    getOrCreate(byCells, hasOwnLine ? row.name : key, () => []).push(row);
  }
  return [...byCells.values()].flatMap((equal) => {
    if (equal.length === 1) return equal;
    const cells = itemAt(equal, 0).cells.map((cell, column) => {
      const runs = equal.reduce((sum, row) => sum + itemAt(row.cells, column).runs, 0);
      return runs > 0 ? tickOf(runs) : cell;
    });
    const lines = wrapNames(equal.map(({ name }) => name));
    return lines.map((name, line) => (line === 0 ? { name, cells } : { name: `  ${name}`, cells: [] }));
  });
}

function wrapNames(names: readonly string[]): readonly string[] {
  const lines: string[] = [];
  for (const name of names) {
    const line = lines.pop();
    if (line === undefined) lines.push(name);
    else if (line.length + name.length < maxNamesLength) lines.push(`${line}, ${name}`);
    else lines.push(`${line},`, name);
  }
  return lines;
}

/** Formats the table for the terminal, without its title, its advice or a trailing newline. */
export function tableText({ columns, rows, facts }: ResultTable, colors: Colors): string {
  const header = { name: '', cells: columns.map((text) => otherCellOf(text, 'faint')) };
  const grid = rows.length === 0 ? [] : [header, ...folded(rows)];
  const widths = columnWidths(grid.map(({ name, cells }) => [name, ...cells.map(({ text }) => text)]));
  const widthOf = (column: number) => defined(widths[column], 'the width of a column');
  const lines = grid.map(({ name, cells }) => {
    const texts = cells.map(
      ({ text, mark }, column) =>
        ' '.repeat(widthOf(column + 1) - text.length) + (text && colors[mark](escapeLineBreaks(text))),
    );
    return `  ${[name.padEnd(widthOf(0)), ...texts].join('   ')}`.trimEnd();
  });
  return [...lines, '', ...facts.flatMap(({ label, lines }) => section(label, lines, colors.strong))].join('\n');
}
