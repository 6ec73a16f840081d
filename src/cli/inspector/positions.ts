/** Translates positions between a source file and its compiled code. Lines and columns count from 0. */
import { decode } from '@jridgewell/sourcemap-codec';
import type { SourceMappedFile } from '../../simulator/sandbox/debug-hooks.ts';

export interface Position {
  readonly lineNumber: number;
  readonly columnNumber: number;
}

export interface Positions {
  /** False for a line that a compiler or a module loader has added. */
  hasSource(lineNumber: number): boolean;
  /** Returns the source position that is nearest to a position in the compiled code. */
  toSource(position: Position): Position;
  /** Returns the first compiled position at or after a source position, or undefined if no code follows. */
  toCode(position: Position): Position | undefined;
}

/**
 * Positions for a file that runs without compilation. A CommonJS wrapper adds one line before the file and one after
 * it.
 */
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

export function compiledPositions({ mappings, wrapperLength }: SourceMappedFile): Positions {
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
