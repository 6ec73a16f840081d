/** Finds values in JSON text, so that an error can name a line and a column. */

import { type Node as JsonNode, parseTree } from 'jsonc-parser';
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
  const before = text.slice(0, node?.offset ?? 0).split('\n');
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
