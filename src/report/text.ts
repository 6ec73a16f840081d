/**
 * The one layout of the terminal. No text has a trailing newline. A text is measured before it is coloured, because
 * the colour codes of `api/safe-output.ts` have a width until they are printed.
 */

import { escapeLineBreaks, escapeOutput } from '../base/escape.ts';
import { lastOf } from '../base/lists.ts';
import { formatTime } from '../explain/trace/describe.ts';
import type { Verdict } from '../judge/index.ts';
import type { SourceLine } from '../simulator/index.ts';
import { type Colors, shortDuration } from './format.ts';
import { stateTableLines } from './state-table.ts';
import {
  type BlockRow,
  type Fact,
  type FindingBlock,
  fact,
  omissionText,
  type ResultTable,
  type Summary,
  sentenceOf,
  type VerdictLine,
} from './summary.ts';
import {
  type Column,
  columnWidths,
  formatRow,
  maxColumns,
  padEnd,
  truncate,
  truncateMiddle,
  widestOf,
  wrap,
  wrapData,
} from './width.ts';

const indent = '   ';
const gap = '  ';

export function summaryText(summary: Summary, colors: Colors): string {
  const { preface = [], findings, counts, tables = [], facts, next, verdict } = summary;
  return paragraphs([
    prefaceLines(preface, colors),
    ...findings.map((block, index) => [blockText(block, colors, index + 1)]),
    countLines(counts),
    ...tables.map((table) => tableLines(table, colors)),
    factLines([...facts, ...fact('Next', next === undefined ? [] : [next], 'command')], colors),
    [verdictText(verdict, colors)],
  ]);
}

export function prefaceLines(preface: readonly string[], colors: Colors): string[] {
  return preface.flatMap((text) => wrap(safe(text), maxColumns)).map((line) => colors.warn(line));
}

/** Later names are not known yet, so this width aligns the usual ones. */
const announcedNameWidth = 32;

/** The line that a search prints when it finds an entry. An `inconclusive` entry may still turn out to be old. */
export function announcementText(verdict: Verdict, name: string, location: string, colors: Colors): string {
  const { mark, color } = verdictStyles[verdict];
  return `${gap}${colors[color](mark)} ${padEnd(safe(name) + gap, announcedNameWidth)}${colors.faint(safe(location))}`;
}

export function blockText(block: FindingBlock, colors: Colors, number?: number): string {
  const { sentences, paths, race, steps, stateTable, custody, connections, codeFrame, facts } = block;
  const omission = omissionText(block);
  const file = race && codeFrame?.source.file;
  const onlyFile = steps.every(({ source }) => source === undefined || source.file === file) ? file : undefined;
  const rows = race === undefined ? rowLines(steps, colors) : raceLines(race.columns, steps, onlyFile, colors);
  return paragraphs([
    titleLines(block, colors, number),
    proseLines(paragraphOf(sentences)),
    paths === undefined ? [] : rowLines(paths.rows, colors, paths.columns),
    [...rows, ...(omission === undefined ? [] : [`${indent}${gap}${colors.faint(omission)}`])],
    stateTableLines(stateTable, colors),
    custodyLines(custody),
    connections.flatMap(({ text, requests }) => [...proseLines(text), ...rowLines(requests, colors)]),
    [...(file === undefined ? [] : proseLines(file)), ...codeFrameLines(codeFrame, colors)],
    factLines(facts, colors),
  ]);
}

function proseLines(text: string): string[] {
  return wrap(safe(text), maxColumns - indent.length).map((line) => indent + line);
}

/** The names of nodes and messages keep their case. A sentence that begins with another word has an article or a pronoun. */
function capitalized(text: string): string {
  return text.replace(/^(?=(the|an?|its?|that|no|nothing|nobody|none|if|this|both) )./, (letter) =>
    letter.toUpperCase(),
  );
}

function custodyLines(custody: FindingBlock['custody']): string[] {
  const nameOf = (node: string) => truncate(safe(node), maxActorWidth);
  const nameWidth = widestOf(custody.map(({ node }) => nameOf(node))) + gap.length;
  return custody.flatMap(({ node, text }) => {
    if (node === '') return proseLines(text);
    const lines = wrap(safe(text), Math.max(minTextWidth, maxColumns - indent.length - nameWidth));
    return lines.map((line, nth) => indent + padEnd(nth === 0 ? nameOf(node) : '', nameWidth) + line);
  });
}

export function paragraphs(parts: readonly (readonly string[])[]): string {
  return parts.flatMap((lines) => (lines.length === 0 ? [] : lines.join('\n'))).join('\n\n');
}

/** Any text may come from a program or from a stranger's file. Escaping changes its width, so it precedes the layout. */
export function safe(text: string): string {
  return escapeLineBreaks(escapeOutput(text)).replaceAll('\t', gap);
}

export function paragraphOf(sentences: readonly string[]): string {
  return sentences.map((text) => asSentence(capitalized(text))).join(' ');
}

function asSentence(text: string): string {
  return /[.?!…]$/.test(text) ? text : `${text}.`;
}

function titleLines({ title, guarantee }: FindingBlock, colors: Colors, number: number | undefined): string[] {
  const start = number === undefined ? '' : `${number}) `;
  const end = `(${safe(guarantee)})`;
  const width = Math.max(maxColumns / 2, maxColumns - widestOf([start + gap + end]));
  return wrap(safe(title), width).map((line, nth) =>
    nth === 0
      ? `${colors.bad(start)}${padEnd(line, width, colors.strong)}${gap}${colors.faint(end)}`
      : ' '.repeat(start.length) + colors.strong(line),
  );
}

const maxActorWidth = 28;
const maxSourceWidth = 20;

const minTextWidth = 20;

/**
 * A row has a mark, a time, an actor, a text and a source line. With `columns`, its cells follow the actor, and replace
 * its time. A long text is wrapped, and never cut.
 */
function rowLines(steps: readonly BlockRow[], colors: Colors, columns: readonly string[] = []): string[] {
  const startsOf = ({ atUs, actor, cells }: BlockRow) => {
    const name = truncateMiddle(safe(actor), maxActorWidth);
    return cells === undefined ? [atUs === undefined ? '' : formatTime(atUs), name] : [name, ...cells.map(safe)];
  };
  const heading = columns.length === 0 ? [] : ['', ...columns.map(safe)];
  const widths = columnWidths([heading, ...steps.map(startsOf)]);
  const layout: Column[] = columns.length === 0 ? [{ align: 'right', paint: colors.faint }] : [];
  const startWidth = widths.reduce((sum, width) => sum + (width === 0 ? 0 : width + gap.length), 0);
  const margin = ' '.repeat(`${indent}! `.length + startWidth);
  const rows = steps.flatMap((row) => {
    const { mark, text, source } = row;
    const starts = startsOf(row);
    const padding = ' '.repeat(
      startWidth -
        widestOf([
          formatRow(
            starts,
            widths,
            layout.map(({ align }) => ({ align })),
          ),
        ]),
    );
    const start = `${indent}${markText(mark, colors)} ${formatRow(starts, widths, layout)}${padding}`;
    const width = Math.max(minTextWidth, maxColumns - margin.length);
    const paint = mark === 'fault' ? colors.warn : undefined;
    const lines = withLocation(wrapData(safe(text), width), source && shortLocation(source), width, colors, paint);
    return lines.map((line, nth) => ((nth === 0 ? start : margin) + line).trimEnd());
  });
  return heading.length === 0 ? rows : [`${indent}${gap}${colors.strong(formatRow(heading, widths, []))}`, ...rows];
}

function markText(mark: BlockRow['mark'], colors: Colors): string {
  if (mark === undefined) return ' ';
  return mark === 'fault' ? colors.warn('!') : colors.bad('✗');
}

/** A column for each of the two operations. If all source lines are in `onlyFile`, they have only their number. */
function raceLines(
  columns: readonly string[],
  steps: readonly BlockRow[],
  onlyFile: string | undefined,
  colors: Colors,
): string[] {
  const timeWidth = widestOf(steps.map(({ atUs = 0 }) => formatTime(atUs)));
  const margin = ' '.repeat(`${indent}! `.length + timeWidth + gap.length);
  const wholeWidth = maxColumns - margin.length;
  const columnWidth = Math.floor((wholeWidth - gap.length) / 2);
  const rows = steps.flatMap(({ mark, atUs = 0, actor, text, source, column, isDuringHold }) => {
    const bar = isDuringHold ? '┆ ' : '';
    const left = column === 1 ? padEnd(bar, wholeWidth - columnWidth) : bar;
    const width = (column === 0 ? columnWidth : wholeWidth) - left.length;
    const location = source && (source.file === onlyFile ? `:${source.line}` : shortLocation(source));
    const lines = withLocation(wrapData(safe(sentenceOf({ actor, text })), width), location, width, colors);
    const start = `${indent}${markText(mark, colors)} ${colors.faint(formatTime(atUs).padStart(timeWidth))}${gap}`;
    return lines.map((line, nth) => ((nth === 0 ? start : margin) + left + line).trimEnd());
  });
  const [held = '', other = ''] = columns.map((text) => truncate(safe(text), columnWidth));
  return [margin + colors.strong(padEnd(held, wholeWidth - columnWidth) + other), ...rows];
}

/** The source line stands at the right of the last line of text, or below it. */
function withLocation(
  lines: readonly string[],
  location: string | undefined,
  width: number,
  colors: Colors,
  paint = (plain: string) => plain,
): readonly string[] {
  if (location === undefined) return lines.map((line) => paint(line));
  const room = width - widestOf([location]);
  const all = widestOf([lastOf(lines) + gap]) <= room ? lines : [...lines, ''];
  return all.map((line, nth) =>
    nth < all.length - 1 ? paint(line) : padEnd(line, room, paint) + colors.faint(location),
  );
}

/** Drops leading folders of a long path. */
function shortLocation({ file, line }: SourceLine): string {
  const parts = safe(`${file}:${line}`).split('/');
  const tails = parts.map((_, nth) => (nth === 0 ? '' : '…/') + parts.slice(nth).join('/'));
  const fitting = tails.find((tail) => widestOf([tail]) <= maxSourceWidth);
  return fitting ?? truncateMiddle(parts.at(-1) ?? '', 1.5 * maxSourceWidth);
}

function codeFrameLines(frame: FindingBlock['codeFrame'], colors: Colors): string[] {
  const { source, lines = [] } = frame ?? {};
  const width = widestOf(lines.map(({ line }) => String(line)));
  return lines.map(({ line, text }) => {
    const isMarked = line === source?.line;
    const code = truncate(`${String(line).padStart(width)} | ${safe(text)}`, maxColumns - indent.length - 4).trimEnd();
    return indent + gap + (isMarked ? `${colors.bad('>')} ${code}` : gap + colors.faint(code));
  });
}

function countLines(counts: Summary['counts']): string[] {
  const nameOf = (name: string) => truncateMiddle(safe(name), maxColumns / 2);
  const nameWidth = widestOf(counts.map(({ name }) => nameOf(name)));
  const digitsOf = (text: string) => /^[\d,]*/.exec(text)?.[0] ?? '';
  const digits = widestOf(counts.map(({ text }) => digitsOf(text)));
  return counts.flatMap(({ name, text }) => {
    const padding = digitsOf(text) === '' ? '' : ' '.repeat(digits - digitsOf(text).length);
    const lines = wrapIndented(padding + safe(text), maxColumns - indent.length - nameWidth - gap.length);
    return lines.map((line, nth) => indent + padEnd(nth === 0 ? nameOf(name) : '', nameWidth) + gap + line);
  });
}

function tableLines({ columns, rows }: ResultTable, colors: Colors): string[] {
  const header = { name: '', cells: columns.map((text) => ({ text, mark: 'faint' as const })) };
  const grid = rows.length === 0 ? [] : [header, ...rows];
  const textsOf = ({ name, cells }: (typeof grid)[number]) => [name, ...cells.map(({ text }) => text)].map(safe);
  const widths = columnWidths(grid.map(textsOf));
  return grid.map((row) => {
    const ofCells = row.cells.map(({ mark }): Column => ({ align: 'right', paint: colors[mark] }));
    return indent + formatRow(textsOf(row), widths, [{ align: 'left' }, ...ofCells]);
  });
}

export function factLines(facts: readonly Fact[], colors: Colors, columns = maxColumns): string[] {
  const labelWidth = widestOf(facts.map(({ label }) => label)) + gap.length;
  const width = columns - indent.length - labelWidth;
  return facts.flatMap(({ label, lines, kind }) => {
    const paint = kind === 'warning' ? colors.warn : colors.strong;
    const wrapped = lines.map(safe).flatMap((line) => (kind === 'command' ? line : wrapIndented(line, width)));
    return wrapped.map((line, nth) => indent + padEnd(nth === 0 ? label : '', labelWidth, paint) + line);
  });
}

/** Keeps a line that fits as it is, because it may be the row of a table. */
function wrapIndented(line: string, width: number): string[] {
  if (widestOf([line]) <= width) return [line];
  const margin = ' '.repeat(Math.min(width / 2, line.length - line.trimStart().length));
  return wrap(line, width - margin.length).map((part) => margin + part);
}

export const verdictStyles = {
  passed: { mark: '✓', color: 'good', verb: 'passed' },
  failed: { mark: '✗', color: 'bad', verb: 'failed' },
  inconclusive: { mark: '?', color: 'warn', verb: 'is inconclusive' },
} as const satisfies Record<Verdict, { mark: string; color: keyof Colors; verb: string }>;

export function verdictText({ verdict, subject, outcome, wallMs }: VerdictLine, colors: Colors): string {
  const { mark, color, verb } = verdictStyles[verdict];
  const start = `${mark} ${truncate(safe(subject), maxColumns / 2)} ${verb}`;
  const time = wallMs === undefined ? '' : ` (${shortDuration(Math.round(wallMs) * 1000)})`;
  // The same run gives the same words, however long it takes.
  const timeWidth = time === '' ? 0 : ' (99,999s)'.length;
  const rest = outcome === '' ? '' : truncate(`: ${safe(outcome)}`, maxColumns - widestOf([start]) - timeWidth);
  return colors[color](start) + rest + colors.faint(time);
}
