/** Translates between positions in a file and in the code that runs for it. Lines and columns count from 0. */
import { decode } from '@jridgewell/sourcemap-codec';
import type { CompiledFile } from '../simulator/sandbox/debug-hooks.ts';

export interface Position {
  readonly lineNumber: number;
  readonly columnNumber: number;
}

export interface Positions {
  /** False for a line that a compiler or a module loader has added. */
  hasSource(lineNumber: number): boolean;
  /** The nearest position in the file. */
  toSource(position: Position): Position;
  /** The first code at or after a position in the file. Undefined if none follows. */
  toCode(position: Position): Position | undefined;
}

/** For a file that runs as it is. The wrapper of a CommonJS module has a line before it and one after it. */
export function unchangedPositions(lineCount: number): Positions {
  const hasSource = (lineNumber: number) => lineNumber >= 0 && lineNumber < lineCount;
  return {
    hasSource,
    toSource: ({ lineNumber, columnNumber }) =>
      hasSource(lineNumber)
        ? { lineNumber, columnNumber }
        : { lineNumber: lineNumber < 0 ? 0 : lineCount - 1, columnNumber: 0 },
    toCode: (position) => position,
  };
}

const compare = (one: Position, other: Position): number =>
  one.lineNumber - other.lineNumber || one.columnNumber - other.columnNumber;

export function compiledPositions({ mappings, wrapperLength }: CompiledFile): Positions {
  const lines = decode(mappings).map((segments, lineNumber) =>
    segments.flatMap(([column, , sourceLine, sourceColumn = 0]) => {
      const code = { lineNumber, columnNumber: column + (lineNumber === 0 ? wrapperLength : 0) };
      return sourceLine === undefined ? [] : { code, source: { lineNumber: sourceLine, columnNumber: sourceColumn } };
    }),
  );
  const byCode = lines.flat();
  const bySource = byCode.toSorted((one, other) => compare(one.source, other.source));
  return {
    hasSource: (lineNumber) => (lines[lineNumber]?.length ?? 0) > 0,
    toSource(position) {
      const isBefore = ({ code }: { code: Position }) => compare(code, position) <= 0;
      const line = lines[position.lineNumber] ?? [];
      const nearest = line.findLast(isBefore) ?? line[0] ?? byCode.findLast(isBefore);
      return nearest?.source ?? { lineNumber: 0, columnNumber: 0 };
    },
    toCode: (position) => bySource.find(({ source }) => compare(source, position) >= 0)?.code,
  };
}
