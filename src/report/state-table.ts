/** The table of a conflict between replicas, as text. The HTML report shares its wording and its marks. */
import { escapeControls, escapeLineBreaks } from '../base/escape.ts';
import { formatTime } from '../explain/trace/describe.ts';
import type { StateRow, StateTable } from '../run/evidence.ts';
import type { Colors } from './format.ts';
import { maxColumns, padEnd, widestOf, wrap } from './width.ts';

const maxLabelWidth = 20;
const minCellWidth = 8;
const indent = ' '.repeat(5);
const gap = '  ';

/** The signs of the first and the second rival. They work without colours. */
const signs = ['*', '+'];

/** Puts its sign before each mention of a rival. */
export function withSigns({ messages }: StateTable, text: string): string {
  return text.replace(/\w+(?:[.-]\w+)*/g, (word) => (signs[messages.indexOf(word)] ?? '') + word);
}

export function paintRivals({ messages }: StateTable, signed: string, colors: Colors): string {
  const paints = [colors.good, colors.bad];
  return signed.replace(/[*+](\w+(?:[.-]\w+)*)/g, (word, id) => paints[messages.indexOf(id)]?.(word) ?? word);
}

export function stateTableHeadingOf(table: StateTable): string {
  const { messages } = table;
  const conflict = messages.length === 2 ? `${messages.join(' and ')} compete` : `${messages[0]} is lost`;
  return withSigns(table, `The states while ${messages.length === 0 ? 'two leaders compete' : conflict}`);
}

/** Whether a node's field differs from the last row above that has cells. */
export function isChanged({ rows }: StateTable, row: number, column: number, field: number): boolean {
  const above = rows.slice(0, row).findLast(({ cells }) => cells.length > 0);
  return rows[row]?.cells[column]?.values[field] !== above?.cells[column]?.values[field];
}

export function stateTableLines(table: StateTable | undefined, colors: Colors): string[] {
  if (table === undefined) return [];
  const { nodes, fields, rows } = table;
  const widths = widthsOf(table);
  const legend = [
    'Only changes are shown',
    ...(rows.some(({ cells }) => cells.some(({ isDown }) => isDown)) ? ['(x): the node is down'] : []),
    ...(rows.some(({ cells }) => cells.some(({ values }) => values.join().includes('‹')))
      ? ['‹3›: 3 other items']
      : []),
  ].join('; ');
  const body = rows.flatMap((row, nth) => {
    const isLast = nth === rows.length - 1;
    const values = fields.flatMap((name, field) => {
      const changes = nodes.map((_, column) => isChanged(table, nth, column, field));
      if (row.cells.length === 0 || !changes.includes(true)) return [];
      const paint = (text: string, column: number) =>
        (changes[column - 1] ? colors.strong : colors.faint)(paintRivals(table, text, colors));
      return gridLines([name, ...valuesOf(table, row, field)], widths, paint);
    });
    return [...captionLines(table, row, isLast, colors), ...values];
  });
  const heading = wrap(escaped(`${stateTableHeadingOf(table)}. ${legend}.`), maxColumns - indent.length);
  return [
    ...heading.map((line) => indent + paintRivals(table, line, colors)),
    ...gridLines(['', ...nodes], widths, (text) => colors.strong(text)),
    ...body,
  ];
}

function captionLines(table: StateTable, { atUs, text }: StateRow, isLast: boolean, colors: Colors): string[] {
  const time = formatTime(atUs);
  const margin = ' '.repeat(`${indent}${time}${gap}`.length);
  const start = `   ${isLast ? colors.bad('✗') : ' '} ${colors.faint(time)}${gap}`;
  return wrap(escaped(withSigns(table, text)), maxColumns - margin.length).map(
    (line, nth) => (nth === 0 ? start : margin) + paintRivals(table, line, colors),
  );
}

function valuesOf(table: StateTable, { cells }: StateRow, field: number): readonly string[] {
  return cells.map(({ isDown, values }) => {
    const text = withSigns(table, values[field] ?? '');
    return isDown ? `(${text})` : text;
  });
}

/** Returns the width of the labels, and then that of each node's column. */
function widthsOf(table: StateTable): readonly number[] {
  const { nodes, fields, rows } = table;
  const longest = (texts: readonly string[]) => Math.max(minCellWidth, widestOf(texts.map(escaped)));
  const labelWidth = Math.min(longest(fields), maxLabelWidth);
  const available = Math.floor((maxColumns - indent.length - labelWidth) / nodes.length) - gap.length;
  const values = rows.flatMap((row) => fields.flatMap((_, field) => valuesOf(table, row, field)));
  const width = Math.min(longest([...nodes, ...values]), Math.max(available, minCellWidth));
  return [labelWidth, ...nodes.map(() => width)];
}

/** Puts the texts side by side, and wraps each within its column. */
function gridLines(
  texts: readonly string[],
  widths: readonly number[],
  paint: (text: string, column: number) => string,
): string[] {
  const columns = widths.map((width, column) => ({ width, lines: wrap(escaped(texts[column] ?? ''), width) }));
  return Array.from({ length: Math.max(...columns.map(({ lines }) => lines.length)) }, (_, nth) => {
    const parts = columns.map(({ width, lines }, column) =>
      padEnd(lines[nth] ?? '', width, (text) => paint(text, column)),
    );
    return (indent + parts.join(gap)).trimEnd();
  });
}

/** A table may come from a stranger's shard. Escaping changes the length of a text, so it precedes the layout. */
function escaped(text: string): string {
  return escapeLineBreaks(escapeControls(text));
}
