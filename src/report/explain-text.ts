/** The first difference between two runs, as text. */

import type { Difference, EventText } from '../failures/difference.ts';
import { type Colors, columnWidths, formatCount, formatRow, formatTimestamp } from './format.ts';

interface ComparedRun {
  /** The argument as the user typed it. */
  readonly given: string;
  /** Scenario, protocol and seed. */
  readonly description: string;
}

/** The last common events, then those of each run. Without a final line end. */
export function differenceText(of: {
  readonly a: ComparedRun;
  readonly b: ComparedRun;
  readonly difference: Difference | undefined;
  readonly colors: Colors;
}): string {
  const { a, b, difference, colors } = of;
  const rows = [a, b].map(({ given, description }) => [given, description]);
  const widths = columnWidths(rows);
  const names = rows.map((row, index) => `${colors.strong(index === 0 ? 'A' : 'B')}  ${formatRow(row, widths, [])}`);
  if (difference === undefined) return [`${colors.good('✓  the runs are the same')}`, '', ...names].join('\n');
  return [
    `${colors.bad(`✗  ${describeDivergence(difference)}`)}`,
    '',
    ...names,
    ...eventLines(difference, colors),
  ].join('\n');
}

/** A digest is the hash of a whole run. */
function describeDivergence({ event, isHidden }: Difference): string {
  if (event === null)
    return 'all events look the same, but the digests differ: the difference is in data that traces leave out';
  return `the runs differ from event ${formatCount(event)}${isHidden ? ', in data that is not shown' : ''}`;
}

/** `before` has the last common events. `first` and `second` have the next events of runs A and B. */
function eventLines({ event, before, first, second }: Difference, colors: Colors): string[] {
  if (event === null) return [];
  const cells = ({ atUs, event }: EventText) => [formatTimestamp(atUs), formatCount(event)];
  const widths = columnWidths([...before, ...first, ...second].map(cells));
  const eventLine = (mark: string) => (one: EventText) => {
    const when = formatRow(cells(one), widths, [{ align: 'right' }, { align: 'right' }]);
    return `${mark}  ${colors.faint(when)}  ${one.text}`;
  };
  const side = (mark: string, all: readonly EventText[]) =>
    all.length === 0 ? [`${mark}  the run has ended`] : all.map(eventLine(mark));
  return ['', ...before.map(eventLine(' ')), ...side(colors.good('A'), first), ...side(colors.bad('B'), second)];
}
