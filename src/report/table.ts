/**
 * The table of a plan: situations by programs, with the bounds of what was tried, and advice. `resultTable` chooses the
 * words, so that the terminal, Markdown and HTML only lay them out.
 */

import { defined } from '../base/assert.ts';
import { escapeLineBreaks } from '../base/escape.ts';
import { nameOfKind, type RunResult } from '../run/index.ts';
import type { PlanTable, TriedSituation } from '../search/plan-table.ts';
import { triedLines } from './bounds.ts';
import { type CommandCall, commandLine, pathInFolder } from './command.ts';
import { kindInWords } from './finding.ts';
import { type Colors, columnWidths, formatCount, pluralize, shortDuration } from './format.ts';
import { checkedLines, crashLines, section, slowestLines } from './sections.ts';
import { slownessLines } from './slowness.ts';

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
  /** `warn`: known, undecided, or without effect. `faint`: not all has run. */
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
const maxWarnings = 4;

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
    return own.every(({ state }) => state === 'not run') ? [] : { name: kindInWords(kind), cells };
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
      { label: 'warning', lines: [...warningLines(situations), ...staleEntries.map(staleLine)] },
      { label: 'crashed', lines: crashLines(runs) },
      { label: 'checked', lines: checkedLines(runs) },
      { label: 'waits', lines: [...slowestLines(runs), ...slowestWithoutFaults(situations)] },
      { label: 'tried', lines: triedLines(runs.filter(({ verdict }) => verdict === 'held')) },
      { label: 'accept', lines: acceptLines(table) },
    ],
    advice: adviceOf(table).slice(0, maxAdvice),
  };
}

type PathsOf = (names: readonly string[]) => readonly string[];

function countIn(situations: readonly TriedSituation[], state: TriedSituation['state']): number {
  return situations.filter((situation) => situation.state === state).length;
}

/** `✓`, `3/4` held, the kinds of findings, or the state of all. */
function cellOf(situations: readonly TriedSituation[], pathsOf: PathsOf): TableCell {
  const { length } = situations;
  const files = pathsOf(situations.flatMap((situation) => situation.files));
  const findingsIf = (wanted: TriedSituation['state']) =>
    [...new Set(situations.flatMap(({ state, findings }) => (state === wanted ? findings : [])))]
      .map(findingInWords)
      .join(', ');
  const held = countIn(situations, 'held');
  const isComplete = countIn(situations, 'not run') === 0;
  if (length === 0) return { text: '', mark: 'faint', files };
  if (countIn(situations, 'failed') > 0) return { text: findingsIf('failed'), mark: 'bad', files };
  if (countIn(situations, 'undecided') > 0) return { text: 'undecided', mark: 'warn', files };
  if (countIn(situations, 'known') > 0) return { text: `known: ${findingsIf('known')}`, mark: 'warn', files };
  if (held === length) return { text: length === 1 ? '✓' : `${held}/${length}`, mark: 'good', files };
  if (held > 0) return { text: `${held}/${length}`, mark: isComplete ? 'warn' : 'faint', files };
  return countIn(situations, 'without effect') > 0
    ? { text: 'no effect', mark: 'warn', files }
    : { text: 'not run', mark: 'faint', files };
}

function findingInWords(kind: string): string {
  return kindInWords(nameOfKind(kind));
}

/** `lost in power-loss of db` */
function nameOfKnown({ finding, situation, class: faultClass, program }: KnownFinding): string {
  return `${finding} in ${situation ?? faultClass}${program === undefined ? '' : ` of ${program}`}`;
}

function describeKnown(entry: KnownFinding): string {
  return `${nameOfKnown(entry)}: ${entry.reason.replace(/\s+/g, ' ').trim()}`;
}

function staleLine(entry: KnownFinding): string {
  return `the known finding "${nameOfKnown(entry)}" did not happen; if it is fixed, remove its entry`;
}

/** A sentence, and then YAML. */
function acceptLines({ testCase, suggestedEntries }: PlanTable): string[] {
  if (suggestedEntries.length === 0) return [];
  const lineOf = (entry: PlanTable['suggestedEntries'][number]) =>
    `  - { ${Object.entries({ ...entry, reason: 'TODO' })
      .map(([key, value]) => `${key}: ${value}`)
      .join(', ')} }`;
  return [
    `to live with a finding and search on, add its line to ${testCase.file}:`,
    'known:',
    ...suggestedEntries.map(lineOf),
  ];
}

function randomCellOf({ randomRuns, randomFindings }: PlanTable, pathsOf: PathsOf): TableCell {
  const files = pathsOf(randomFindings.flatMap(({ file }) => file ?? []));
  const held = randomRuns.filter(({ verdict }) => verdict === 'held').length;
  const unknown = randomFindings.filter(({ isKnown }) => !isKnown);
  const inWords = (findings: typeof randomFindings) => findings.map(({ kind }) => findingInWords(kind)).join(', ');
  if (unknown.length > 0) return { text: inWords(unknown), mark: 'bad', files };
  if (randomFindings.length > 0) return { text: `known: ${inWords(randomFindings)}`, mark: 'warn', files };
  return { text: `${formatCount(held)}/${formatCount(randomRuns.length)}`, mark: held > 0 ? 'good' : 'warn', files };
}

/** Such as `41 of 58 situations, 3 random runs`. A situation counts only if it has held or failed. */
export function extentText({ situations, size, randomRuns }: PlanTable): string {
  const decided = countIn(situations, 'held') + countIn(situations, 'failed') + countIn(situations, 'known');
  const ofPlan = size === undefined ? 'no plan' : `${decided} of ${pluralize(size, 'situation')}`;
  return randomRuns.length === 0 ? ofPlan : `${ofPlan}, ${pluralize(randomRuns.length, 'random run')}`;
}

function planLines({ situations, runs, randomRuns }: PlanTable): string[] {
  const states = (['held', 'failed', 'known', 'undecided', 'without effect', 'not run'] as const).flatMap((state) =>
    countIn(situations, state) === 0 ? [] : `${countIn(situations, state)} ${state}`,
  );
  const planRuns = runs.filter(({ planned }) => planned.length > 0);
  const costOf = (list: readonly TriedSituation[]) => list.reduce((sum, { cost }) => sum + cost, 0);
  const restCost = costOf(situations.filter(({ state }) => state === 'not run'));
  const msPerCost = planRuns.reduce((sum, { wallMs }) => sum + wallMs, 0) / Math.max(1, costOf(situations) - restCost);
  const rest = shortDuration(Number((Math.ceil((restCost * msPerCost) / 1_000) * 1_000_000).toPrecision(2)));
  const canEstimate = restCost > 0 && countIn(situations, 'held') > 0;
  return [
    `${states.join(', ')}, in ${pluralize(planRuns.length, 'run')}${randomRuns.length === 0 ? '; no random runs' : ''}`,
    ...(canEstimate ? [`the rest would take about ${rest} on one core`] : []),
  ];
}

function warningLines(situations: readonly TriedSituation[]): string[] {
  const reasons = [...new Set(situations.flatMap(({ reason }) => reason ?? []))];
  return reasons.slice(0, maxWarnings).map((reason) => {
    const [first, ...others] = situations.filter((situation) => situation.reason === reason);
    return `${first?.name}${others.length === 0 ? '' : ` and ${others.length} more`} ${first?.state}: ${reason}`;
  });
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
  const failed = situations.filter(({ state }) => state === 'failed');
  const calm = failed.find(({ hasFaults }) => !hasFaults);
  const undecided = situations.find(({ state }) => state === 'undecided');
  const vacuous = randomRuns.filter(({ verdict }) => verdict === 'vacuous');
  const claims = Object.entries(weakerGuarantees ?? {}).map(([key, value]) => `\`${key}: ${value}\``);
  const slowness = slownessLines(runs);
  const isGreen = runs.every(({ verdict, asExpected }) => asExpected || verdict === 'held' || verdict === 'vacuous');
  const isComplete = situations.length - countIn(situations, 'not run') === size;
  const advice = [
    calm !== undefined &&
      failed.some(({ hasFaults }) => hasFaults) && {
        text: `Fix "${kindInWords(calm.kind)}" first: it has no faults, and other rows may have the same cause.`,
      },
    claims.length > 0 && { text: `If these findings are by design, claim ${claims.join(' and ')} in \`guarantees\`.` },
    undecided !== undefined && withCommand('To see an undecided situation:', 'run', { situation: undecided.name }),
    vacuous[0] !== undefined &&
      withCommand(
        `${pluralize(vacuous.length, 'random run has', 'random runs have')} too little to check. See why:`,
        'run',
        { seed: vacuous[0].seed },
      ),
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
  const own = runs.filter((run) => hasPowerLoss(run) && run.verdict !== 'vacuous');
  const damage = ['lost-sector', 'torn-sector', 'lost-directory-entry'];
  const isHarmless = ({ faults, verdict }: RunResult) => verdict === 'held' && !damage.some((name) => faults.has(name));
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
