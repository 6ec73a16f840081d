/**
 * The filter between reports and the terminal. It escapes every control character except tutti's own colours. A
 * colour carries a random token up to this filter, so that no text from a file or a program can forge one.
 */
import { randomUUID } from 'node:crypto';
import { escapeControls, escapeOutput } from '../base/escape.ts';
import type { Colors } from '../report/format.ts';

const escapeByte = '\u001b';

/** Stands for the ESC of a colour. */
const colorToken = randomUUID();

/** The results of these colours must go through `safeOutput`. */
export function withTokens(colors: Colors): Colors {
  const paint = (color: (text: string) => string) => (text: string) =>
    // chalk needs the real codes of nested colours.
    color(restoreColors(escapeControls(text))).replaceAll(escapeByte, colorToken);
  return {
    good: paint(colors.good),
    bad: paint(colors.bad),
    warn: paint(colors.warn),
    strong: paint(colors.strong),
    faint: paint(colors.faint),
    ofNode: (nth, text) => paint((inner) => colors.ofNode(nth, inner))(text),
  };
}

export function safeOutput(text: string): string {
  return restoreColors(escapeOutput(text));
}

function restoreColors(text: string): string {
  return text.replaceAll(colorToken, escapeByte);
}
