/** Finds values and syntax errors in JSON text, so that an error can name a line and a column. */

import { visit } from 'jsonc-parser';
import { walkBrackets } from '../../base/json-text.ts';
import type { SourceLocation } from '../../scenario/index.ts';

/** A path from the root of a JSON value: object keys and array indices. */
export type JsonPath = readonly (string | number)[];

/**
 * The position of the value at a path, or of the nearest enclosing value that exists. The text must be valid JSON. If a
 * key is repeated, the last one counts, as in `JSON.parse`. Builds no tree, which would take 50 times the text's memory.
 */
export function locationOfValue(text: string, file: string, path: JsonPath): SourceLocation {
  let found = 0;
  let depth = 0;
  const onValue = (offset: number, pathOf: () => JsonPath) => {
    if (depth <= path.length && pathOf().every((segment, index) => segment === path[index])) found = offset;
  };
  const onBegin = (offset: number, _length: number, _line: number, _column: number, pathOf: () => JsonPath) => {
    onValue(offset, pathOf);
    depth++;
  };
  const onEnd = () => void depth--;
  try {
    visit(text, {
      onObjectBegin: onBegin,
      onArrayBegin: onBegin,
      onObjectEnd: onEnd,
      onArrayEnd: onEnd,
      onLiteralValue: (_value, offset, _length, _line, _column, pathOf) => onValue(offset, pathOf),
    });
  } catch (error) {
    // Deep nesting overflows the parser's stack.
    if (!(error instanceof RangeError)) throw error;
    found = 0;
  }
  return locationAt(text, file, found);
}

/**
 * The first syntax error of invalid JSON. Some messages of `JSON.parse` have no position. A text is truncated if it is
 * valid up to its last token, and a bracket is still open.
 */
export function syntaxErrorIn(text: string): { readonly offset: number; readonly isTruncated: boolean } {
  const { offset, length } = firstInvalidTokenIn(text);
  const end = text.trimEnd().length;
  const isTruncated = end === 0 || (offset + length >= end && walkBrackets(text) > 0);
  return { offset: isTruncated ? text.length : offset, isTruncated };
}

function firstInvalidTokenIn(text: string): { readonly offset: number; readonly length: number } {
  const token = { offset: 0, length: 0 };
  // Only an exception stops the parser.
  const onError = (_code: unknown, offset: number, length: number) => {
    throw Object.assign(token, { offset, length });
  };
  try {
    visit(text, { onError }, { disallowComments: true });
  } catch (error) {
    if (error !== token) throw error;
  }
  return token;
}

export function locationAt(text: string, file: string, offset: number): SourceLocation {
  let line = 1;
  let lineStart = 0;
  for (let index = 0; index < offset; index++) {
    if (text[index] !== '\n') continue;
    line++;
    lineStart = index + 1;
  }
  return { file, line, column: offset - lineStart + 1 };
}
