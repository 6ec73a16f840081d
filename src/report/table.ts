/**
 * The result table of a test plan, with tests as rows and programs as columns, followed by coverage facts and advice.
 * `resultTable` chooses the wording, so that the terminal, Markdown and HTML output only do the layout.
 */

import { defined } from '../base/assert.ts';
import { escapeLineBreaks } from '../base/escape.ts';
import { itemAt } from '../base/lists.ts';
import { getOrCreate } from '../base/maps.ts';
import { formatOrder } from '../contract/guarantees.ts';
import { type Judgement, mergeAll, type Verdict } from '../judge/index.ts';
import type { RunResult } from '../run/index.ts';
import { entriesOf, type PlanTable, roomsRow, type Stage, stages, type TriedTest } from '../search/plan-table.ts';
import { triedLines } from './bounds.ts';
import { checkedLines } from './checked-lines.ts';
import { type CommandCall, commandLine, pathInFolder, scenarioOptionsOf } from './command.ts';
import { entryLabel, knownLabel } from './entries.ts';
import { kindInWords } from './finding.ts';
import { type Colors, columnWidths, formatCount, pluralize, roughTime, shortDuration } from './format.ts';
import { inconclusiveCounts } from './gaps.ts';
import { crashLines, slowestLines } from './run-sections.ts';
import { section } from './sections.ts';
import { slownessLines } from './slowness.ts';

export interface ResultTable {
  readonly title: string;
  /** Such as `83 of 155 tests inconclusive`, for the first line of a pass. */
  readonly inconclusive: readonly string[];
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
export function resultTable(table: PlanTable, out: string, isVerbose = true): ResultTable {
  const { suite, runs, tests } = table;
  const programs = [null, ...new Set(tests.flatMap(({ program }) => program ?? []))];
  const rows = table.rows.flatMap((row) => {
    const own = tests.filter((test) => test.row === row);
    const cells = programs.map((program) =>
      cellOf(
        own.filter((test) => test.program === program),
        table,
        out,
      ),
    );
    return own.every(({ hasRun }) => !hasRun) ? [] : { name: kindInWords(row), cells };
  });
  const rowOfRuns = (name: string, results: readonly Judgement[]): readonly TableRow[] => {
    if (results.length === 0) return [];
    const emptyCells = programs.slice(1).map(() => cellOf([], table, out));
    return [{ name, cells: [cellOfResults(results, table, out), ...emptyCells] }];
  };
  return {
    title: `What ${suite.name} survives`,
    inconclusive: inconclusiveCounts(table),
    columns: programs.map((program) => program ?? wholeSystem),
    rows: [...rows, ...rowOfRuns(finalCrashRow, table.finalCrashes), ...rowOfRuns(randomRow, table.randomRuns)],
    facts: [
      { label: 'plan', lines: planLines(table) },
      { label: 'inconclusive', lines: inconclusiveLines(tests) },
      { label: 'rejected', lines: rejectedLines(table) },
      { label: 'crashed', lines: crashLines(runs) },
      { label: 'checked', lines: checkedLines(runs, isVerbose) },
      { label: 'waits', lines: isVerbose ? [...slowestLines(runs), ...slowestWithoutFaults(tests)] : [] },
      { label: 'tried', lines: isVerbose ? triedLines(runs.filter(({ verdict }) => verdict === 'passed')) : [] },
      { label: 'reduced', lines: table.omissions },
    ],
    advice: adviceOf(table),
  };
}

function withVerdict(tests: readonly TriedTest[], verdict: Verdict): readonly TriedTest[] {
  return tests.filter((test) => test.hasRun && test.verdict === verdict);
}

function tickOf(runs: number): TableCell {
  return { text: `✓ ${formatCount(runs)}`, runs, inconclusive: 0, mark: 'good', files: [] };
}

function otherCellOf(text: string, mark: TableCell['mark'], files: readonly string[] = []): TableCell {
  return { text, runs: 0, inconclusive: 0, mark, files };
}

function cellOf(tests: readonly TriedTest[], table: PlanTable, out: string): TableCell {
  const ran = tests.filter(({ hasRun }) => hasRun);
  if (ran.length === 0) return otherCellOf(tests.length === 0 ? '' : 'not run', 'faint');
  return cellOfResults(ran, table, out);
}

/**
 * Returns the table cell for some test results, such as `✓ 3`, `#1 #2` or `k1 (2 inconclusive)`. If all results are
 * inconclusive, the cell just says `inconclusive`.
 */
function cellOfResults(results: readonly Judgement[], table: PlanTable, out: string): TableCell {
  const decided = results.filter(({ verdict }) => verdict !== 'inconclusive');
  if (decided.length === 0) return otherCellOf('inconclusive', 'warn');
  const cell = cellOfFindings(mergeAll(results), table, out) ?? tickOf(decided.length);
  const inconclusive = results.length - decided.length;
  if (inconclusive === 0) return cell;
  const text = `${cell.text} (${formatCount(inconclusive)} inconclusive)`;
  return { ...cell, text, inconclusive, mark: cell.mark === 'bad' ? 'bad' : 'warn' };
}

/**
 * Returns a cell with the labels of the findings, or undefined if there are none. Waived findings are shown only if
 * there are no new ones.
 */
function cellOfFindings(cell: Judgement, table: PlanTable, out: string): TableCell | undefined {
  if (cell.verdict === 'failed') {
    const entries = entriesOf(table, cell);
    const files = entries.map(({ file }) => pathInFolder(out, file.name));
    // The consequences of a mutant's finding have no entry.
    return otherCellOf(entries.map(entryLabel).join(' ') || 'failed', 'bad', files);
  }
  const labels = cell.findings.flatMap(({ waiver }) => {
    if (waiver?.by === 'base') return 'old';
    return waiver?.by === 'known' ? knownLabel(waiver.entry + 1) : 'expected';
  });
  return labels.length === 0 ? undefined : otherCellOf([...new Set(labels)].sort().join(' '), 'warn');
}

/**
 * Says how much of the test plan has run, such as `smoke 58 of 58, steps 40 of 310, pairs 21 of 420, 3 random runs; the
 * rest of the plan would take about 12 minutes`. A test that had no effect counts as run; the report's `plan` line
 * counts it as inconclusive.
 */
export function extentText(table: PlanTable): string {
  const { tests, totals, randomRuns, selection } = table;
  const ranOf = (stage: Stage) => tests.filter((each) => each.hasRun && each.stage === stage).length;
  const ofPlan = totals
    ? stages.map((stage) => `${stage} ${ranOf(stage)}${totals[stage] ? ` of ${totals[stage].count}` : ''}`)
    : ['no plan'];
  const parts = [...ofPlan, ...(randomRuns.length === 0 ? [] : [pluralize(randomRuns.length, 'random run')])];
  const seconds = restSecondsOf(table);
  const rest = seconds === 0 ? '' : `; the rest of the plan would take about ${roughTime(seconds)}`;
  return `${selection === undefined ? '' : 'a selection: '}${parts.join(', ')}${rest}`;
}

/**
 * Estimates the seconds that the remaining tests would take, from the speed of those that have run. Returns 0 if a run
 * has failed.
 */
function restSecondsOf({ tests, totals, runs }: PlanTable): number {
  if (totals === undefined || runs.some(({ verdict }) => verdict === 'failed')) return 0;
  const doneUs = tests.reduce((sum, { hasRun, costUs }) => sum + (hasRun ? costUs : 0), 0);
  const leftUs = stages.reduce((sum, stage) => sum + (totals[stage]?.costUs ?? 0), 0) - doneUs;
  const spentMs = runs.reduce((sum, { planned, wallMs }) => sum + (planned.length > 0 ? wallMs : 0), 0);
  return Math.ceil((leftUs * spentMs) / Math.max(1, doneUs) / 1_000);
}

function planLines({ tests, runs }: PlanTable): string[] {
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
  const planRuns = runs.filter(({ planned }) => planned.length > 0);
  return [`${states.join(', ')}, in ${pluralize(planRuns.length, 'run')}`];
}

/** Returns the first test's name and the number of others, such as `hard-texts and 2 more`. */
function nameTests([first, ...others]: readonly TriedTest[]): string {
  return others.length === 0 ? `${first?.name}` : `${first?.name} and ${others.length} more`;
}

/** Lists each reason for an inconclusive verdict with the tests that it affects, followed by its remedy. */
function inconclusiveLines(tests: readonly TriedTest[]): string[] {
  const byReason = new Map<string, { readonly remedy: string; readonly own: TriedTest[] }>();
  for (const test of withVerdict(tests, 'inconclusive')) {
    const { reason, remedy } = itemAt(test.questions, 0);
    getOrCreate(byReason, reason, () => ({ remedy, own: [] as TriedTest[] })).own.push(test);
  }
  const lines = Array.from(byReason, ([reason, { remedy, own }]) => [`${nameTests(own)}: ${reason}`, `  ${remedy}`]);
  const rest =
    lines.length > maxReasons ? [`and ${pluralize(lines.length - maxReasons, 'more reason')}: see --json`] : [];
  return [...lines.slice(0, maxReasons).flat(), ...rest];
}

function rejectedLines({ tests, runs }: PlanTable): string[] {
  const rejected = runs.reduce((sum, { outcomes }) => sum + outcomes.rejected, 0);
  if (rejected === 0) return [];
  const sent = runs.reduce((sum, { broadcasts }) => sum + broadcasts, 0);
  const own = tests.filter((test) => test.rejected > 0).sort((one, other) => other.rejected - one.rejected);
  const where = own.length === 0 ? '' : `, in ${nameTests(own)}`;
  return [`${formatCount(rejected)} of ${pluralize(sent, 'message')}${where}`];
}

function slowestWithoutFaults(tests: readonly TriedTest[]): string[] {
  const [slowest] = tests
    .filter(({ hasFaults, slowestDeliveryUs }) => !hasFaults && slowestDeliveryUs > 0)
    .sort((one, other) => other.slowestDeliveryUs - one.slowestDeliveryUs);
  return slowest === undefined
    ? []
    : [`without faults, slowest delivery ${shortDuration(slowest.slowestDeliveryUs)} (${slowest.name})`];
}

export function adviceOf({ suite, runs, tests, totals, randomRuns, weakerGuarantees }: PlanTable): Advice[] {
  const withCommand = (text: string, command: CommandCall['command'], options: CommandCall['options']) => ({
    text,
    command: commandLine({ command, file: suite.file, options: { ...options, ...scenarioOptionsOf(suite) } }),
  });
  const inconclusive = withVerdict(tests, 'inconclusive').find(({ stage }) => stage === 'smoke');
  const inconclusiveRuns = randomRuns.filter(({ verdict }) => verdict === 'inconclusive');
  const claims = Object.entries(weakerGuarantees ?? {}).map(
    ([key, value]) => `\`${key}: ${Array.isArray(value) ? formatOrder(value) : value}\``,
  );
  const slowness = slownessLines(runs);
  const isGreen = runs.every(({ verdict }) => verdict !== 'failed');
  const hasSmokeTests =
    tests.filter(({ hasRun, stage }) => hasRun && stage === 'smoke').length === totals?.smoke?.count;
  const hasPrograms = runs.some(({ protocol }) => protocol === 'programs');
  const failsWithRooms = withVerdict(tests, 'failed').some(({ row }) => row === roomsRow);
  const advice = [
    claims.length > 0 && { text: `If these findings are by design, claim ${claims.join(' and ')} in \`guarantees\`.` },
    failsWithRooms && {
      text: 'If the service has only certain rooms, or ignores rooms, list the rooms to test in `topology.rooms`.',
    },
    isGreen &&
      inconclusive !== undefined &&
      withCommand('To see an inconclusive test:', 'run', { test: inconclusive.name }),
    inconclusiveRuns[0] !== undefined &&
      withCommand(
        `${pluralize(inconclusiveRuns.length, 'random run is', 'random runs are')} inconclusive. See why:`,
        'run',
        {
          seed: inconclusiveRuns[0].seed,
        },
      ),
    isGreen && slowness.length > 0 && { text: `Slow: ${slowness.join('; ')}.` },
    isPowerLossHarmless(runs) && { text: 'Not tested: recovery from lost writes (no power loss hit unsynced data).' },
    isGreen &&
      hasSmokeTests &&
      hasPrograms &&
      tests.every(({ hasVirtualUsers }) => !hasVirtualUsers) && {
        text: 'Not tested: virtual users. Add `users: 1000` to a client of `defineClient`.',
      },
    isGreen &&
      tests.some(({ hasVirtualUsers }) => hasVirtualUsers) &&
      hasPrograms &&
      runs.every(({ backlogs }) => backlogs.length === 0) && {
        text: 'Not tested: overload. Simulated servers are infinitely fast unless you give them a `capacity`.',
      },
  ];
  return advice.filter((each) => each !== false).slice(0, maxAdvice);
}

/**
 * Whether some runs had a power loss, and none of them has a finding or lost or tore unsynced data. Inconclusive runs
 * are ignored.
 */
function isPowerLossHarmless(runs: readonly RunResult[]): boolean {
  const hasPowerLoss = ({ faults }: RunResult) => faults.has('power-loss') || faults.has('posix-power-loss');
  const own = runs.filter((run) => hasPowerLoss(run) && run.verdict !== 'inconclusive');
  const damage = ['lost-sector', 'torn-sector', 'lost-directory-entry'];
  const isHarmless = ({ faults, findings }: RunResult) =>
    findings.length === 0 && !damage.some((name) => faults.has(name));
  return own.length > 0 && own.every(isHarmless);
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
