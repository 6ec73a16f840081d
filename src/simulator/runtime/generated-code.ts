/** Leads from a position in compiled code back to its source, and to the function around it. */
import { decode, type SourceMapMappings } from '@jridgewell/sourcemap-codec';
import type { GeneratedCode } from '../sandbox/stack-trace.ts';

/** Lines and columns count from 1. */
export type CodePosition = readonly [line: number, column: number];

export interface NamedFunction {
  readonly name: string;
  readonly start: CodePosition;
  readonly end: CodePosition;
}

/** Without `mappings` the code is its own source. `listFunctions` must list each function after those inside it. */
export function generatedCodeOf(
  mappings: string | undefined,
  listFunctions: () => readonly NamedFunction[],
): GeneratedCode {
  let lines: SourceMapMappings | undefined;
  let functions: readonly NamedFunction[] | undefined;
  return {
    toSource(line, column) {
      if (mappings === undefined) return { line, column };
      lines ??= decode(mappings);
      // The compiler adds some lines, which belong to the statement before them.
      const segments = lines.slice(0, line).findLast(({ length }) => length > 0) ?? [];
      const [, , sourceLine, sourceColumn] = segments.findLast(([start]) => start < column) ?? segments[0] ?? [];
      if (sourceLine === undefined || sourceColumn === undefined) return undefined;
      return { line: sourceLine + 1, column: sourceColumn + 1 };
    },
    functionAt(line, column) {
      functions ??= listFunctions();
      const isBefore = ([otherLine, otherColumn]: CodePosition) =>
        otherLine < line || (otherLine === line && otherColumn <= column);
      return functions.find(({ start, end }) => isBefore(start) && !isBefore(end))?.name;
    },
  };
}
