/**
 * Places the arrows of a sequence diagram, for the viewer and for the SVG. An arrow slopes from the row of its send to
 * the point at which the receiver reads it, so two arrows of one link cross if one has overtaken the other. That read
 * may have no shown row. The arrow then ends between two rows, and keeps its order among the arrows that end there.
 * This file also runs in the browser.
 */
import type { DiagramData, Row } from './diagram-data.ts';

export interface Arrow {
  /** The index of the send's row in the diagram. */
  readonly row: number;
  readonly fromNode: number;
  readonly toNode: number;
  /** Places in the list of shown rows. The arrow begins at the dot of `start`, and ends `dropPx` below that of `end`. */
  readonly start: number;
  readonly end: number;
  readonly dropPx: number;
  /** `open`: the diagram ends before the read. Only an arrow that is `read` reaches its receiver. */
  readonly fate: 'read' | 'unread' | 'open';
}

export interface ArrowLayout {
  readonly arrows: readonly Arrow[];
  /** For each shown row, the space that it needs below its dot. */
  readonly depthsPx: readonly number[];
}

/** The share of the way to its receiver that an arrow without a read covers. */
export const stubShare = 0.7;

const spacingPx = 11;
const maxDropPx = 66;
const marginPx = 6;

/** `shown` has indices of rows, in ascending order. */
export function layOutArrows({ rows }: DiagramData, shown: readonly number[]): ArrowLayout {
  const reads = readsOf(rows, shown);
  const { points, dropsPx } = placeReads(shown, [...reads.values()].flat());
  const arrows: Arrow[] = [];
  for (const [start, row] of shown.entries()) {
    const { node: fromNode, to: toNode, kind } = rows[row] as Row;
    if (toNode === undefined) continue;
    const send = { row, fromNode, toNode, start };
    const ends = (reads.get(row) ?? []).flatMap((read) => points.get(read) ?? []);
    for (const point of ends) arrows.push({ fate: 'read', ...send, ...point });
    if (ends.length > 0) continue;
    arrows.push({ fate: kind === 'unread' ? 'unread' : 'open', end: start, dropPx: spacingPx * stubShare, ...send });
    dropsPx[start] = Math.max(dropsPx[start] ?? 0, spacingPx * stubShare);
  }
  return { arrows, depthsPx: dropsPx.map((dropPx) => Math.ceil(dropPx) + marginPx) };
}

/** The rows that read each shown send. A duplicated packet gets a second arrow if its second read is shown. */
function readsOf(rows: readonly Row[], shown: readonly number[]): ReadonlyMap<number, readonly number[]> {
  const reads = new Map<number, number[]>();
  for (const index of shown) {
    const { to, counterpart } = rows[index] as Row;
    if (counterpart === undefined) continue;
    if (to !== undefined) reads.set(index, [counterpart]);
    else if (rows[counterpart]?.counterpart !== index) reads.get(counterpart)?.push(index);
  }
  return reads;
}

function placeReads(shown: readonly number[], reads: readonly number[]) {
  const points = new Map<number, Pick<Arrow, 'end' | 'dropPx'>>();
  const below = shown.map((): number[] => []);
  let end = 0;
  for (const read of [...new Set(reads)].sort((one, other) => one - other)) {
    while ((shown[end + 1] ?? Number.POSITIVE_INFINITY) <= read) end++;
    if (shown[end] === read) points.set(read, { end, dropPx: 0 });
    else below[end]?.push(read);
  }
  const dropsPx = below.map(({ length }) => Math.min(maxDropPx, length * spacingPx));
  for (const [place, hidden] of below.entries()) {
    const distancePx = (dropsPx[place] ?? 0) / hidden.length;
    for (const [nth, read] of hidden.entries()) points.set(read, { end: place, dropPx: (nth + 1) * distancePx });
  }
  return { points, dropsPx };
}
