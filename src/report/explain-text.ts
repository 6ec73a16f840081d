/**
 * Explanations of failures, and differences between runs, as text. An *element* is one fault, client operation or
 * random value that a failure needs. The *contrast* compares the failing run with one that passes (holds) without one
 * element. The `counterexample` of a shrunk failure lists its elements. A `TimelineStep` is one event, in words.
 */

import type { Difference, EventText } from '../failures/difference.ts';
import type { TimelineStep } from '../run/index.ts';
import type { Contrast, Explanation } from '../search/explain/index.ts';
import { commandLine } from './command.ts';
import { type Colors, columnWidths, formatCount, formatRow, formatTimestamp, pluralize } from './format.ts';
import { runTitle } from './run-text.ts';
import { type ChangesSinceRecording, changesSinceRecordingSection, section } from './sections.ts';
import { sizeAfterShrinking, violationLines } from './violation.ts';

export interface ExplainTextOptions {
  readonly colors: Colors;
  readonly file: string;
  /** The value of `--protocol`. */
  readonly protocol?: string | undefined;
  /** The changes to the code since the failure file was written. */
  readonly changes: ChangesSinceRecording;
}

/** The width of each side of the comparison, in characters. */
const sideWidth = 62;

/** Without a final line end. */
export function explainText(explanation: Explanation, { colors, file, protocol, changes }: ExplainTextOptions): string {
  const { result, contrast } = explanation;
  const lines = [
    explanationHeadline(explanation, colors),
    '',
    ...violationLines(result, colors),
    '',
    ...contrastLines(contrast, explanation, colors),
    '',
    ...changesSinceRecordingSection(changes, colors),
    ...section('repeat', [commandLine({ command: 'explain', file, options: { protocol } })], colors.strong),
  ];
  return lines.join('\n');
}

function explanationHeadline({ failure, result, wasShrunkFirst }: Explanation, colors: Colors): string {
  const { sizeBeforeShrinking = 0 } = failure.counterexample ?? {};
  const of = wasShrunkFirst ? `, shrunk from ${formatCount(sizeBeforeShrinking)}` : '';
  return [
    colors.bad('✗'),
    colors.bad('explained'),
    runTitle({ ...result, seed: undefined }, colors),
    `${pluralize(sizeAfterShrinking(failure), 'element')}${of}`,
  ].join('  ');
}

function contrastLines(contrast: Contrast | undefined, { failure }: Explanation, colors: Colors): string[] {
  if (contrast === undefined) {
    const isEmpty = failure.counterexample?.elements.length === 0;
    const why = isEmpty
      ? 'the failure needs no fault and no operation'
      : 'without any one element, the run still fails in some way';
    return section('compare', [`there is no similar run that holds: ${why}`], colors.strong);
  }
  const { element, event, rows, omitted, sameEvents, unrelated } = contrast;
  const leftOut = [
    ...(sameEvents > 0 ? [`events of both runs (${formatCount(sameEvents)})`] : []),
    ...(unrelated > 0 ? [`events of other messages (${formatCount(unrelated)})`] : []),
  ];
  const texts = {
    failing: rows.flatMap(({ failing }) => failing?.text ?? []),
    holding: rows.flatMap(({ holding }) => holding?.text ?? []),
  };
  const lines = rows.map(({ atUs, failing, holding }) => {
    const left = sideCell(failing, texts.holding, colors);
    const right = sideCell(holding, texts.failing, colors);
    return `  ${colors.faint(formatTimestamp(atUs))}  ${left} ${colors.faint('│')} ${right}`.trimEnd();
  });
  if (omitted !== undefined)
    lines.splice(omitted.after, 0, `  ${colors.faint(`… ${pluralize(omitted.count, 'line')} more`)}`);
  const indent = ' '.repeat(formatTimestamp(rows.at(-1)?.atUs ?? 0).length + 4);
  return [
    ...section(
      'compare',
      [
        `the run holds without this: ${element}`,
        `the two runs differ from event ${formatCount(event)}`,
        ...(leftOut.length > 0 ? [`not shown: ${leftOut.join(', ')}`] : []),
      ],
      colors.strong,
    ),
    '',
    `${indent}${colors.strong('  the run that fails'.padEnd(sideWidth))} ${colors.faint('│')} ${colors.strong('  without this element')}`,
    ...lines,
  ];
}

/** One cell of the comparison. A long text is shortened so that its difference from the other column stays visible. */
function sideCell(step: TimelineStep | undefined, others: readonly string[], colors: Colors): string {
  if (step === undefined) return ' '.repeat(sideWidth);
  const width = sideWidth - 2;
  const text = excerpt(step.text, others, width).padEnd(width);
  if (step.mark === 'fault') return `${colors.warn('!')} ${colors.warn(text)}`;
  return `${step.mark === 'violation' ? colors.bad('✗') : ' '} ${text}`;
}

interface ComparedRun {
  /** The argument as the user typed it. */
  readonly given: string;
  /** Scenario, protocol and seed. */
  readonly description: string;
}

/** The last common events, then those of each run. Without a final line end. */
export function differenceText(of: {
  readonly a: ComparedRun;
  readonly b: ComparedRun;
  readonly difference: Difference | undefined;
  readonly colors: Colors;
}): string {
  const { a, b, difference, colors } = of;
  const rows = [a, b].map(({ given, description }) => [given, description]);
  const widths = columnWidths(rows);
  const names = rows.map((row, index) => `${colors.strong(index === 0 ? 'A' : 'B')}  ${formatRow(row, widths, [])}`);
  if (difference === undefined) return [`${colors.good('✓  the runs are the same')}`, '', ...names].join('\n');
  return [
    `${colors.bad(`✗  ${describeDivergence(difference)}`)}`,
    '',
    ...names,
    ...eventLines(difference, colors),
  ].join('\n');
}

/** A digest is the hash of a whole run. */
function describeDivergence({ event, isHidden }: Difference): string {
  if (event === null)
    return 'all events look the same, but the digests differ: the difference is in data that traces leave out';
  return `the runs differ from event ${formatCount(event)}${isHidden ? ', in data that is not shown' : ''}`;
}

/** `before` has the last common events. `first` and `second` have the next events of runs A and B. */
function eventLines({ event, before, first, second }: Difference, colors: Colors): string[] {
  if (event === null) return [];
  const cells = ({ atUs, event }: EventText) => [formatTimestamp(atUs), formatCount(event)];
  const widths = columnWidths([...before, ...first, ...second].map(cells));
  const eventLine = (mark: string) => (one: EventText) => {
    const when = formatRow(cells(one), widths, [{ align: 'right' }, { align: 'right' }]);
    return `${mark}  ${colors.faint(when)}  ${one.text}`;
  };
  const side = (mark: string, all: readonly EventText[]) =>
    all.length === 0 ? [`${mark}  the run has ended`] : all.map(eventLine(mark));
  return ['', ...before.map(eventLine(' ')), ...side(colors.good('A'), first), ...side(colors.bad('B'), second)];
}

/** The start of a shortened line, which says which node does what, keeps at most this many columns. */
const maxHeadColumns = 18;

/** Columns of context kept before a difference. */
const contextColumns = 8;

/**
 * Shortens a line to `columns`. Keeps its start, its end after the packet's fields (in parentheses), and the first
 * difference from the most similar of the `others`.
 */
export function excerpt(text: string, others: Iterable<string>, columns: number): string {
  if (text.length <= columns) return text;
  const end = /[^)]*$/.exec(text)?.[0] ?? '';
  if (end.length > columns - maxHeadColumns) return shorten(text, firstDifference(text, others), columns);
  const body = text.slice(0, text.length - end.length);
  return `${shorten(body, firstDifference(body, others), columns - end.length)}${end}`;
}

/** The first offset at which the line differs from the most similar other line. */
function firstDifference(text: string, others: Iterable<string>): number {
  let longest = 0;
  for (const other of others) {
    let sameLength = 0;
    while (sameLength < text.length && text[sameLength] === other[sameLength]) sameLength++;
    // If the other line contains this one, there is no difference to show.
    if (sameLength < text.length) longest = Math.max(longest, sameLength);
  }
  return longest;
}

function shorten(text: string, at: number, columns: number): string {
  if (text.length <= columns) return text;
  const to = text.indexOf(' ', at);
  if (at === 0 || (to >= 0 && to < columns)) return `${text.slice(0, columns - 1)}…`;
  const [beforeFields = ''] = text.split(' (', 1);
  const head = beforeFields.length > maxHeadColumns ? text.slice(0, maxHeadColumns) : beforeFields;
  const width = columns - head.length - 1;
  const start = Math.min(Math.max(at - contextColumns, head.length), text.length - width);
  const rest = text.slice(start, start + width);
  return `${head}…${start + width < text.length ? `${rest.slice(0, -1)}…` : rest}`;
}
