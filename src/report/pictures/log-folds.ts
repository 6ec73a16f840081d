/** Chooses the lines of output beside a picture that has only a few events. This file also runs in the browser. */
import type { Row } from './diagram-data.ts';

/** More lines of one event would push the other events out of view. */
const maxLinesOfEvent = 40;
/** The lines that stay at the end of a fold. They lead up to the next event. */
const linesAfterFold = 2;
/** Fewer lines take about as much room as their fold. */
const minFoldedLines = 3;

export interface FoldedLog {
  /** The indices of the rows to show. */
  readonly indices: readonly number[];
  /** By the index of the row that stands for a fold: all its rows. */
  readonly folds: ReadonlyMap<number, readonly number[]>;
}

/** `shown` are the rows of the picture. Their events keep their output, as do the rows for which `isKept` holds. */
export function foldLog(
  rows: readonly Row[],
  shown: ReadonlySet<number>,
  outputs: readonly number[],
  isKept: (index: number) => boolean,
): FoldedLog {
  const eventOf = (index: number) => rows[index]?.event;
  const shownEvents = new Set([...shown].map(eventOf));
  const counts = new Map<number | undefined, number>();
  for (const event of outputs.map(eventOf)) counts.set(event, (counts.get(event) ?? 0) + 1);
  const isNear = (event?: number) => shownEvents.has(event) && (counts.get(event) ?? 0) <= maxLinesOfEvent;
  const stretches: number[][] = [[]];
  for (const index of [...shown, ...outputs].sort((a, b) => a - b)) {
    if (shown.has(index) || isKept(index) || isNear(eventOf(index))) stretches.push([]);
    else stretches.at(-1)?.push(index);
  }
  const folded = stretches.map((all) => all.slice(0, -linesAfterFold)).filter(({ length }) => length >= minFoldedLines);
  const hidden = new Set(folded.flatMap((fold) => fold.slice(1)));
  return {
    indices: outputs.filter((index) => !hidden.has(index)),
    folds: new Map(folded.map((fold) => [fold[0] ?? -1, fold])),
  };
}
