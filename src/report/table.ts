/**
 * The table of a scenario's results, with its bounds and advice. `resultTable` chooses the words, so that the terminal,
 * Markdown and HTML only lay them out.
 */

import { defined } from '../base/assert.ts';
import { findingKinds } from '../contract/index.ts';
import type { RunResult } from '../run/index.ts';
import type { Survival } from '../search/survival.ts';
import { triedLines } from './bounds.ts';
import { type CommandCall, commandLine, pathInFolder } from './command.ts';
import { kindInWords } from './finding.ts';
import { type Colors, columnWidths, formatCount, pluralize } from './format.ts';
import { checkedLines, crashLines, section, slowestLines } from './sections.ts';
import { slownessLines } from './slowness.ts';

export interface ResultTable {
  readonly title: string;
  /** The titles of the cells. They follow the columns `runs` and `faults`. */
  readonly columns: readonly string[];
  readonly rows: readonly TableRow[];
  /** The lines below the table: `crashed`, `checked` and `tried`. A label may have no lines. */
  readonly facts: readonly { readonly label: string; readonly lines: readonly string[] }[];
  /** The most useful comes first. */
  readonly advice: readonly Advice[];
}

interface TableRow {
  /** `no faults`, a class of faults, or `mixed`. */
  readonly name: string;
  readonly runs: string;
  readonly faults: string;
  readonly cells: readonly TableCell[];
}

interface TableCell {
  /** The number of runs, or a dot. */
  readonly text: string;
  /** `warn`: a program crashed in runs that held, or a limit cut runs short. */
  readonly mark: 'good' | 'warn' | 'bad';
  /** The path of a failure file. */
  readonly file: string | undefined;
}

/** One line. */
interface Advice {
  /** Has code in backticks. Ends with a colon if a command follows. */
  readonly text: string;
  readonly command?: string;
}

const usualColumns = ['lost', 'duplicated', 'out-of-order', 'stuck', 'crashed'];

const noFaults = 'no faults';

const maxAdvice = 5;

/** A row with fewer runs proves little: a race may need a dozen runs to show. */
const minConvincingRuns = 20;

/** `out` is the folder of failure files. `unwritten` are the names of those that could not be written. */
export function resultTable(survival: Survival, out: string, unwritten: ReadonlySet<string> = new Set()): ResultTable {
  const { testCase, runs, rows } = survival;
  const found = rows.flatMap(({ findings }) => findings.map(({ kind }) => kind));
  const columns = [...findingKinds, 'crashed', 'cut-short'].filter(
    (kind) => usualColumns.includes(kind) || found.includes(kind),
  );
  return {
    title: `What ${testCase.name} survives`,
    columns: columns.map(kindInWords),
    rows: rows.map(({ faults, runs, faultCount, findings, hasFailed }) => ({
      name: faults,
      runs: formatCount(runs),
      faults: formatCount(faultCount),
      cells: columns.map((column): TableCell => {
        const finding = findings.find(({ kind }) => kind === column);
        if (finding === undefined) return { text: '·', mark: 'good', file: undefined };
        const file = finding.file === null || unwritten.has(finding.file) ? undefined : pathInFolder(out, finding.file);
        return { text: formatCount(finding.runs), mark: hasFailed && column !== 'cut-short' ? 'bad' : 'warn', file };
      }),
    })),
    facts: [
      { label: 'crashed', lines: crashLines(runs) },
      { label: 'checked', lines: checkedLines(runs) },
      { label: 'waits', lines: slowestLines(runs) },
      { label: 'tried', lines: triedLines(runs.filter(({ verdict }) => verdict === 'held')) },
    ],
    advice: adviceOf(survival).slice(0, maxAdvice),
  };
}

function adviceOf(survival: Survival): Advice[] {
  const { testCase, runs, rows, seedsWithoutResult, vacuousSeeds, weakerGuarantees } = survival;
  const withCommand = (text: string, command: CommandCall['command'], options: CommandCall['options']) => ({
    text,
    command: commandLine({ command, file: testCase.file, options: { ...options, set: testCase.sets } }),
  });
  const leftOut = (seeds: readonly string[], what: string) =>
    seeds.length > 0 &&
    withCommand(`The table leaves out ${pluralize(seeds.length, 'run')} ${what}. See why:`, 'run', { seed: seeds[0] });
  const claims = Object.entries(weakerGuarantees ?? {}).map(([key, value]) => `\`${key}: ${value}\``);
  const untested = [
    ...(survival.classesNotDrawn.length > 0 ? [`${survival.classesNotDrawn.join(', ')} (too few seeds)`] : []),
    ...survival.classesWithoutEffect.map((name) => `${name} (no such fault happened)`),
    ...(isPowerLossHarmless(runs) ? ['recovery from lost writes (no power loss hit unsynced data)'] : []),
  ];
  const slowness = slownessLines(runs);
  const advice = [
    leftOut(seedsWithoutResult, 'without a result'),
    rows.length > 1 &&
      rows.some(({ faults, hasFailed }) => faults === noFaults && hasFailed) && {
        text: `Fix the row "${noFaults}" first: the other rows may have the same cause.`,
      },
    claims.length > 0 && { text: `If these findings are by design, claim ${claims.join(' and ')} in \`guarantees\`.` },
    slowness.length > 0 && { text: `Slow: ${slowness.join('; ')}.` },
    leftOut(vacuousSeeds, 'with too little to check'),
    untested.length > 0 && { text: `Not tested: ${untested.join('; ')}.` },
    rows.some(({ faults, runs, hasFailed }) => faults !== noFaults && !hasFailed && runs < minConvincingRuns)
      ? withCommand(`A green row with fewer than ${minConvincingRuns} runs proves little. Search further:`, 'explore', {
          for: '5m',
        })
      : adviceForCi(survival),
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

/** The command that repeats the runs that have held. */
function adviceForCi({ testCase, rows, passingSettings }: Survival): Advice | false {
  const hasFailed = rows.some((row) => row.hasFailed);
  if (
    passingSettings === undefined ||
    passingSettings.seeds < minConvincingRuns * Math.max(1, passingSettings.chaos.length)
  )
    return false;
  const { chaos, firstSeed, seeds } = passingSettings;
  const set =
    chaos.length === testCase.faultClasses?.length
      ? testCase.sets
      : [...testCase.sets.filter((setting) => !/^chaos\b/.test(setting)), `chaos=[${chaos.join(',')}]`];
  const options = { ...(firstSeed > 1 && { seed: String(firstSeed) }), seeds: String(seeds), set };
  return {
    text: hasFailed ? 'Only if the red rows are by design, run in CI:' : 'To keep the table green, run in CI:',
    command: commandLine({ command: 'explore', file: testCase.file, options }),
  };
}

/**
 * Without the title and a final line end. A row has one line for each file. `shownFiles` were printed before, and get
 * no line of their own.
 */
export function tableText(
  { columns, rows, facts, advice }: ResultTable,
  colors: Colors,
  shownFiles: readonly string[] = [],
): string {
  const figure = (text: string) => ({ text, mark: 'faint', file: undefined }) as const;
  const grid = [
    { name: '', cells: ['runs', 'faults', ...columns].map(figure) },
    ...rows.map(({ name, runs, faults, cells }) => ({ name, cells: [figure(runs), figure(faults), ...cells] })),
  ];
  const widths = columnWidths(grid.map(({ name, cells }) => [name, ...cells.map(({ text }) => text)]));
  const widthOf = (column: number) => defined(widths[column], 'the width of a column');
  const indent = ' '.repeat(widths.reduce((total, width) => total + width + 3, 2));
  const lines = grid.map(({ name, cells }) => {
    const texts = cells.map(({ text, mark }, column) => colors[mark](text.padStart(widthOf(column + 1))));
    const files = cells.flatMap(({ file }) => file ?? []);
    const paths = files.filter((file) => !shownFiles.includes(file)).join(`\n${indent}`) || (files[0] ?? '');
    return `  ${[name.padEnd(widthOf(0)), ...texts, paths].join('   ')}`.trimEnd();
  });
  return [
    ...lines,
    ...facts.flatMap(({ label, lines }) => section(label, lines, colors.strong)),
    ...(advice.length === 0 ? [] : ['']),
    ...advice.map(({ text, command }) => (command === undefined ? text : `${text} ${command}`)),
  ].join('\n');
}
