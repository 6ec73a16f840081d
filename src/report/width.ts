/** Fits text into the columns of a terminal. A width counts what is displayed, so an emoji has two. */

import stringWidth from 'string-width';
import wrapAnsi from 'wrap-ansi';
import { cutText } from '../base/cut.ts';
import { escapeLineBreaks } from '../base/escape.ts';

/** Only a command may be wider. */
export const maxColumns = 100;

export function widestOf(texts: readonly string[]): number {
  return texts.reduce((widest, text) => Math.max(widest, stringWidth(text)), 0);
}

export function padEnd(text: string, width: number, paint = (plain: string) => plain): string {
  return paint(text) + ' '.repeat(Math.max(0, width - stringWidth(text)));
}

/** Splits a line at spaces. A word that is wider than a line is split too. */
export function wrap(line: string, width: number): string[] {
  return wrapAnsi(line, width, { hard: true }).split('\n');
}

/** Like `wrap`, but also splits after a comma, because data such as JSON has no spaces. */
export function wrapData(line: string, width: number): string[] {
  const lines: string[] = [];
  let current = '';
  for (const part of line.split(/(?<=[ ,])(?! )/)) {
    const hasRoom = stringWidth((current + part).trimEnd()) <= width;
    if (!hasRoom && current !== '') lines.push(current.trimEnd());
    current = hasRoom ? current + part : part;
  }
  return [...lines, current].flatMap((each) => (stringWidth(each) > width ? wrap(each, width) : each));
}

export function truncate(line: string, width: number): string {
  if (stringWidth(line) <= width) return line;
  let end = 0;
  while (stringWidth(cutText(line, 0, end + 1)) < width) end++;
  return `${cutText(line, 0, end)}…`;
}

/** Keeps both ends of the line, such as the two nodes of a link, or a file and its line number. */
export function truncateMiddle(line: string, width: number): string {
  if (stringWidth(line) <= width) return line;
  let start = line.length;
  while (stringWidth(cutText(line, start - 1)) <= width / 3) start--;
  const end = cutText(line, start);
  return truncate(line, width - stringWidth(end)) + end;
}

export interface Column {
  /** `right` for numbers. */
  readonly align: 'left' | 'right';
  readonly paint?: (text: string) => string;
}

/** Returns the width of each column, which is that of its widest cell. */
export function columnWidths(rows: readonly (readonly string[])[]): number[] {
  const widths: number[] = [];
  for (const row of rows) {
    row.forEach((cell, index) => {
      widths[index] = Math.max(widths[index] ?? 0, widestOf([cell]));
    });
  }
  return widths;
}

/** One row: two spaces between columns, none at the end; empty columns (of width 0) leave no gap. */
export function formatRow(row: readonly string[], widths: readonly number[], columns: readonly Column[]): string {
  const cells: string[] = [];
  row.forEach((cell, index) => {
    const width = widths[index] ?? 0;
    if (width === 0) return;
    const column = columns[index];
    const padding = ' '.repeat(Math.max(0, width - widestOf([cell])));
    const painted = column?.paint === undefined || cell === '' ? cell : column.paint(cell);
    cells.push(column?.align === 'right' ? padding + painted : painted + padding);
  });
  return escapeLineBreaks(cells.join('  ').trimEnd());
}
