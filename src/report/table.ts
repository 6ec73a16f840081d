/**
 * The table of a plan: situations by programs, with the bounds of what was tried, and advice. `resultTable` chooses the
 * words, so that the terminal, Markdown and HTML only lay them out.
 */

import { defined } from '../base/assert.ts';
import { escapeLineBreaks } from '../base/escape.ts';
import { itemAt } from '../base/lists.ts';
import { getOrCreate } from '../base/maps.ts';
import { isUnwaived, type Judgement, judgeCell, type Verdict, withoutCoverageGaps } from '../judge/index.ts';
import type { RunResult } from '../run/index.ts';
import type { PlanTable, TriedSituation } from '../search/plan-table.ts';
import { triedLines } from './bounds.ts';
import { type CommandCall, commandLine, pathInFolder } from './command.ts';
import { kindInWords } from './finding.ts';
import { type Colors, columnWidths, formatCount, pluralize, shortDuration } from './format.ts';
import { checkedLines, crashLines, section, slowestLines } from './sections.ts';
import { slownessLines } from './slowness.ts';
import { findingLabel } from './verdict.ts';

export interface ResultTable {
  readonly title: string;
  /** `all` for situations of the whole system, and then the programs. */
  readonly columns: readonly string[];
  /** Without the rows in which nothing has run. */
  readonly rows: readonly TableRow[];
  /** The lines below the table, such as `plan`, `checked` and `tried`. A label may have no lines. */
  readonly facts: readonly { readonly label: string; readonly lines: readonly string[] }[];
  /** The most useful comes first. */
  readonly advice: readonly Advice[];
}

interface TableRow {
  /** A kind of situation, or `random runs`. */
  readonly name: string;
  readonly cells: readonly TableCell[];
}

interface TableCell {
  /** Empty if no such situation applies. */
  readonly text: string;
  /** `warn`: unknown, or only waived findings. `faint`: not all has run. */
  readonly mark: 'good' | 'warn' | 'bad' | 'faint';
  /** The paths of failure files. */
  readonly files: readonly string[];
}

/** One line. */
interface Advice {
  /** Has code in backticks. Ends with a colon if a command follows. */
  readonly text: string;
  readonly command?: string;
}

type KnownFinding = PlanTable['staleEntries'][number];

const wholeSystem = 'all';
const maxAdvice = 5;
const maxReasons = 4;

/** `out` is the folder of failure files. `unwritten` are the names of those that could not be written. */
export function resultTable(table: PlanTable, out: string, unwritten: ReadonlySet<string> = new Set()): ResultTable {
  const { testCase, runs, situations, staleEntries } = table;
  const pathsOf = (names: readonly string[]) =>
    [...new Set(names)].filter((name) => !unwritten.has(name)).map((name) => pathInFolder(out, name));
  const programs = [null, ...new Set(situations.flatMap(({ program }) => program ?? []))];
  const rows = table.kinds.flatMap((kind) => {
    const own = situations.filter((situation) => situation.kind === kind);
    const cells = programs.map((program) =>
      cellOf(
        own.filter((situation) => situation.program === program),
        pathsOf,
      ),
    );
    return own.every(({ hasRun }) => !hasRun) ? [] : { name: kindInWords(kind), cells };
  });
  const random = {
    name: 'random runs',
    cells: programs.map((program) => (program === null ? randomCellOf(table, pathsOf) : cellOf([], pathsOf))),
  };
  return {
    title: `What ${testCase.name} survives`,
    columns: programs.map((program) => program ?? wholeSystem),
    rows: table.randomRuns.length === 0 ? rows : [...rows, random],
    facts: [
      { label: 'plan', lines: planLines(table) },
      { label: 'known', lines: testCase.known.filter((entry) => !staleEntries.includes(entry)).map(describeKnown) },
      { label: 'unknown', lines: unknownLines(situations) },
      { label: 'refused', lines: refusedLines(table) },
      { label: 'warning', lines: [...sharedRunLines(situations), ...staleEntries.map(staleLine)] },
      { label: 'crashed', lines: crashLines(runs) },
      { label: 'checked', lines: checkedLines(runs) },
      { label: 'waits', lines: [...slowestLines(runs), ...slowestWithoutFaults(situations)] },
      { label: 'tried', lines: triedLines(runs.filter(({ verdict }) => verdict === 'held')) },
    ],
    advice: adviceOf(table).slice(0, maxAdvice),
  };
}

type PathsOf = (names: readonly string[]) => readonly string[];

function withVerdict(situations: readonly TriedSituation[], verdict: Verdict): readonly TriedSituation[] {
  return situations.filter((situation) => situation.hasRun && situation.verdict === verdict);
}

/** `✓`, `3/4` held, the kinds of findings, or `unknown`. */
function cellOf(situations: readonly TriedSituation[], pathsOf: PathsOf): TableCell {
  const { length } = situations;
  const files = pathsOf(situations.flatMap((situation) => situation.files));
  const ran = situations.filter(({ hasRun }) => hasRun);
  if (ran.length === 0) return { text: length === 0 ? '' : 'not run', mark: 'faint', files };
  const held = withVerdict(ran, 'held').length;
  const cell = judgeCell(ran);
  const isInDoubt = cell.questions.some(({ kind }) => kind !== 'no-effect');
  if (cell.verdict === 'violated') return { text: findingsText(cell), mark: 'bad', files };
  if (isInDoubt || held === 0) return { text: 'unknown', mark: 'warn', files };
  if (cell.findings.length > 0) return { text: findingsText(cell), mark: 'warn', files };
  if (held === length) return { text: length === 1 ? '✓' : `${held}/${length}`, mark: 'good', files };
  return { text: `${held}/${length}`, mark: ran.length === length ? 'warn' : 'faint', files };
}

/** The findings without a waiver, or else the waived ones. */
function findingsText({ findings }: Judgement): string {
  const unwaived = findings.filter(isUnwaived);
  return (unwaived.length > 0 ? unwaived : findings).map(findingLabel).join(', ');
}

function nameOfKnown({ finding }: KnownFinding): string {
  return finding;
}

function describeKnown(entry: KnownFinding): string {
  return `${nameOfKnown(entry)}: ${entry.reason.replace(/\s+/g, ' ').trim()}`;
}

function staleLine(entry: KnownFinding): string {
  return `the known finding "${nameOfKnown(entry)}" did not happen; if it is fixed, remove its entry`;
}

function randomCellOf({ randomRuns, randomFindings }: PlanTable, pathsOf: PathsOf): TableCell {
  const files = pathsOf(randomFindings.flatMap(({ file }) => file ?? []));
  const held = randomRuns.filter(({ verdict }) => verdict === 'held').length;
  const cell = judgeCell(randomRuns.map(withoutCoverageGaps));
  if (cell.verdict === 'violated') return { text: findingsText(cell), mark: 'bad', files };
  if (cell.verdict === 'unknown') return { text: 'unknown', mark: 'warn', files };
  if (cell.findings.length > 0) return { text: findingsText(cell), mark: 'warn', files };
  return { text: `${formatCount(held)}/${formatCount(randomRuns.length)}`, mark: held > 0 ? 'good' : 'warn', files };
}

/** Such as `41 of 58 situations, 3 random runs`. A situation counts only if it is not `unknown`. */
export function extentText({ situations, size, randomRuns }: PlanTable): string {
  const decided = situations.filter(({ verdict }) => verdict !== 'unknown').length;
  const ofPlan = size === undefined ? 'no plan' : `${decided} of ${pluralize(size, 'situation')}`;
  return randomRuns.length === 0 ? ofPlan : `${ofPlan}, ${pluralize(randomRuns.length, 'random run')}`;
}

function planLines({ situations, runs, randomRuns }: PlanTable): string[] {
  const held = withVerdict(situations, 'held');
  const notRun = situations.filter(({ hasRun }) => !hasRun);
  const waived = held.filter(({ findings }) => findings.length > 0);
  const counts = [
    [held.length, waived.length === 0 ? 'held' : `held (${waived.length} with waived findings)`],
    [withVerdict(situations, 'violated').length, 'violated'],
    [withVerdict(situations, 'unknown').length, 'unknown'],
    [notRun.length, 'not run'],
  ] as const;
  const states = counts.flatMap(([count, words]) => (count === 0 ? [] : `${count} ${words}`));
  const planRuns = runs.filter(({ planned }) => planned.length > 0);
  const costOf = (list: readonly TriedSituation[]) => list.reduce((sum, { cost }) => sum + cost, 0);
  const restCost = costOf(notRun);
  const msPerCost = planRuns.reduce((sum, { wallMs }) => sum + wallMs, 0) / Math.max(1, costOf(situations) - restCost);
  const rest = shortDuration(Number((Math.ceil((restCost * msPerCost) / 1_000) * 1_000_000).toPrecision(2)));
  const canEstimate = restCost > 0 && held.length > 0;
  return [
    `${states.join(', ')}, in ${pluralize(planRuns.length, 'run')}${randomRuns.length === 0 ? '; no random runs' : ''}`,
    ...(canEstimate ? [`the rest would take about ${rest} on one core`] : []),
  ];
}

/** `hard-texts and 2 more` */
function nameSituations([first, ...others]: readonly TriedSituation[]): string {
  return others.length === 0 ? `${first?.name}` : `${first?.name} and ${others.length} more`;
}

/** Each reason with its situations, and then its remedy. */
function unknownLines(situations: readonly TriedSituation[]): string[] {
  const byReason = new Map<string, { readonly remedy: string; readonly own: TriedSituation[] }>();
  for (const situation of withVerdict(situations, 'unknown')) {
    const { reason, remedy } = itemAt(situation.questions, 0);
    getOrCreate(byReason, reason, () => ({ remedy, own: [] as TriedSituation[] })).own.push(situation);
  }
  const lines = Array.from(byReason, ([reason, { remedy, own }]) => [
    `${nameSituations(own)}: ${reason}`,
    `  ${remedy}`,
  ]);
  const rest =
    lines.length > maxReasons ? [`and ${pluralize(lines.length - maxReasons, 'more reason')}: see --json`] : [];
  return [...lines.slice(0, maxReasons).flat(), ...rest];
}

function refusedLines({ situations, runs }: PlanTable): string[] {
  const refused = runs.reduce((sum, { outcomes }) => sum + outcomes.refused, 0);
  if (refused === 0) return [];
  const sent = runs.reduce((sum, { broadcasts }) => sum + broadcasts, 0);
  const own = situations.filter((situation) => situation.refused > 0).sort((one, other) => other.refused - one.refused);
  const where = own.length === 0 ? '' : `, in ${nameSituations(own)}`;
  return [`${formatCount(refused)} of ${pluralize(sent, 'message')}${where}`];
}

function sharedRunLines(situations: readonly TriedSituation[]): string[] {
  const own = situations.filter(({ needsOthers }) => needsOthers);
  return own.length === 0
    ? []
    : [`${nameSituations(own)}: fails only after other situations; repeat it with \`tutti replay\``];
}

function slowestWithoutFaults(situations: readonly TriedSituation[]): string[] {
  const [slowest] = situations
    .filter(({ hasFaults, slowestDeliveryUs }) => !hasFaults && slowestDeliveryUs > 0)
    .sort((one, other) => other.slowestDeliveryUs - one.slowestDeliveryUs);
  return slowest === undefined
    ? []
    : [`without faults, slowest delivery ${shortDuration(slowest.slowestDeliveryUs)} (${slowest.name})`];
}

function adviceOf({ testCase, runs, situations, size, randomRuns, weakerGuarantees }: PlanTable): Advice[] {
  const withCommand = (text: string, command: CommandCall['command'], options: CommandCall['options']) => ({
    text,
    command: commandLine({ command, file: testCase.file, options: { ...options, set: testCase.sets } }),
  });
  const failed = withVerdict(situations, 'violated');
  const calm = failed.find(({ hasFaults }) => !hasFaults);
  const [unknown] = withVerdict(situations, 'unknown');
  const unknownRuns = randomRuns.filter(({ verdict }) => verdict === 'unknown');
  const claims = Object.entries(weakerGuarantees ?? {}).map(([key, value]) => `\`${key}: ${value}\``);
  const slowness = slownessLines(runs);
  const isGreen = runs.every(({ verdict }) => verdict !== 'violated');
  const isComplete = situations.filter(({ hasRun }) => hasRun).length === size;
  const advice = [
    calm !== undefined &&
      failed.some(({ hasFaults }) => hasFaults) && {
        text: `Fix "${kindInWords(calm.kind)}" first: it has no faults, and other rows may have the same cause.`,
      },
    claims.length > 0 && { text: `If these findings are by design, claim ${claims.join(' and ')} in \`guarantees\`.` },
    unknown !== undefined && withCommand('To see an unknown situation:', 'run', { situation: unknown.name }),
    unknownRuns[0] !== undefined &&
      withCommand(`${pluralize(unknownRuns.length, 'random run is', 'random runs are')} unknown. See why:`, 'run', {
        seed: unknownRuns[0].seed,
      }),
    slowness.length > 0 && { text: `Slow: ${slowness.join('; ')}.` },
    isPowerLossHarmless(runs) && { text: 'Not tested: recovery from lost writes (no power loss hit unsynced data).' },
    isGreen &&
      isComplete &&
      runs.some(({ protocol }) => protocol === 'programs') &&
      situations.every(({ hasCrowd }) => !hasCrowd) && {
        text: 'Not tested: a crowd. Add `users: 1000` to a client of `defineClient`.',
      },
    isGreen &&
      isComplete &&
      randomRuns.length === 0 &&
      withCommand('Random runs overlap these situations, and find rarer bugs:', 'explore', { for: '10m' }),
  ];
  return advice.filter((each) => each !== false);
}

/** Whether all runs with a power loss have held, and none of them lost or tore unsynced data. */
function isPowerLossHarmless(runs: readonly RunResult[]): boolean {
  const hasPowerLoss = ({ faults }: RunResult) => faults.has('power-loss') || faults.has('posix-power-loss');
  const own = runs.filter((run) => hasPowerLoss(run) && run.verdict !== 'unknown');
  const damage = ['lost-sector', 'torn-sector', 'lost-directory-entry'];
  const isHarmless = ({ faults, violations }: RunResult) =>
    violations.length === 0 && !damage.some((name) => faults.has(name));
  return own.length > 0 && own.every(isHarmless);
}

/** Without the title and a final line end. A row has one line for each of its files. */
export function tableText({ columns, rows, facts, advice }: ResultTable, colors: Colors): string {
  const header = { name: '', cells: columns.map((text): TableCell => ({ text, mark: 'faint', files: [] })) };
  const grid = rows.length === 0 ? [] : [header, ...rows];
  const widths = columnWidths(grid.map(({ name, cells }) => [name, ...cells.map(({ text }) => text)]));
  const widthOf = (column: number) => defined(widths[column], 'the width of a column');
  const indent = ' '.repeat(widths.reduce((total, width) => total + width + 3, 2));
  const lines = grid.map(({ name, cells }) => {
    const texts = cells.map(
      ({ text, mark }, column) =>
        ' '.repeat(widthOf(column + 1) - text.length) + (text && colors[mark](escapeLineBreaks(text))),
    );
    const paths = cells.flatMap(({ files }) => files).join(`\n${indent}`);
    return `  ${[name.padEnd(widthOf(0)), ...texts, paths].join('   ')}`.trimEnd();
  });
  return [
    ...lines,
    '',
    ...facts.flatMap(({ label, lines }) => section(label, lines, colors.strong)),
    ...(advice.length === 0 ? [] : ['']),
    ...advice.map(({ text, command }) => (command === undefined ? text : `${text} ${command}`)),
  ].join('\n');
}
