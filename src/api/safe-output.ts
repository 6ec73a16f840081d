/**
 * Sanitizes reports for the terminal by escaping every control character except tutti's own colour codes. Until this
 * step, those codes contain a random token instead of ESC, so that text from a file or a program cannot forge them.
 */
import { randomUUID } from 'node:crypto';
import { escapeControls, escapeOutput } from '../base/escape.ts';
import type { Colors } from '../report/format.ts';

const escapeByte = '\u001b';

/** Replaces the ESC byte in tutti's own colour codes. */
const colorToken = randomUUID();

/** Returns colour functions that write the token instead of ESC. Their output must go through `safeOutput`. */
export function withTokens(colors: Colors): Colors {
  const paint = (color: (text: string) => string) => (text: string) =>
    // Turn the tokens back into real escape codes first, because chalk needs these to handle nested colours.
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
