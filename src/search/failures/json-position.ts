/** Finds values and syntax errors in JSON text, so that an error can name a line and a column. */

import { type Node as JsonNode, parseTree, visit } from 'jsonc-parser';
import { walkBrackets } from '../../base/json-text.ts';
import type { SourceLocation } from '../../scenario/index.ts';

/** A path from the root of a JSON value: object keys and array indices. */
export type JsonPath = readonly (string | number)[];

/** The position of the value at a path, or of the nearest enclosing value that exists. The text must be valid JSON. */
export function locationOfValue(text: string, file: string, path: JsonPath): SourceLocation {
  let node = treeOf(text);
  for (const segment of path) {
    const child = childOf(node, segment);
    if (child === undefined) break;
    node = child;
  }
  return locationAt(text, file, node?.offset ?? 0);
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

/** Builds no tree, which would take 50 times the memory of the text. */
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
  const before = text.slice(0, offset).split('\n');
  return { file, line: before.length, column: (before.at(-1)?.length ?? 0) + 1 };
}

/** Undefined if the text is nested so deeply that the parser overflows the stack. */
function treeOf(text: string): JsonNode | undefined {
  try {
    return parseTree(text);
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

/** If a key is repeated, the last one counts, as in `JSON.parse`. The library's own lookup takes the first. */
function childOf(node: JsonNode | undefined, segment: string | number): JsonNode | undefined {
  if (node?.type === 'array') return typeof segment === 'number' ? node.children?.[segment] : undefined;
  const properties = node?.children?.map(({ children = [] }) => children);
  const [, value] = properties?.findLast(([key]) => key?.value === segment) ?? [];
  return value;
}
