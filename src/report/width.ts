/** Fits text into the columns of a terminal. A width counts what is displayed, so an emoji has two. */

import stringWidth from 'string-width';
import wrapAnsi from 'wrap-ansi';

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

export function truncate(line: string, width: number): string {
  if (stringWidth(line) <= width) return line;
  let start = '';
  for (const { segment } of new Intl.Segmenter('en').segment(line)) {
    if (stringWidth(start + segment) >= width) break;
    start += segment;
  }
  return `${start}…`;
}
