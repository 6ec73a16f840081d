/** The scale of the time bar. */
import type { DiagramData } from '../../pictures/diagram-data.ts';

export interface TimeScale {
  percentOf(row: number): number;
  percentAt(us: number): number;
  usAt(percent: number): number;
}

/** Returns a scale that interpolates linearly between the given points, which must be in ascending order. */
export function scaleThrough(
  rows: DiagramData['rows'],
  times: readonly number[],
  percents: readonly number[],
): TimeScale {
  return {
    percentOf: (row) => interpolate(rows[row]?.atUs ?? 0, times, percents),
    percentAt: (us) => interpolate(us, times, percents),
    usAt: (percent) => interpolate(percent, percents, times),
  };
}

/** `xs` must be in ascending order. */
function interpolate(x: number, xs: readonly number[], ys: readonly number[]): number {
  const start = xs.findLastIndex((each) => each < x);
  if (start < 0) return 0;
  const [x0 = 0, x1 = x] = xs.slice(start);
  const [y0 = 0, y1 = y0] = ys.slice(start);
  return y0 + ((y1 - y0) * (x - x0)) / (x1 - x0);
}
