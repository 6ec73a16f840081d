/** Filters and searches the rows of a diagram. Lists of row indices are always in ascending order. */
import { type DiagramData, type Level, levels, type Row } from '../diagram-data.ts';

/**
 * The selected row, which all panes of the viewer share. If a pane does not show that row, it highlights the nearest
 * earlier row.
 */
export interface RowSelection {
  readonly diagram: DiagramData;
  readonly selected: number;
  select(index: number | undefined): void;
}

export interface Filter {
  readonly level: Level;
  /** The id of the message to show, or an empty string for all messages. */
  readonly message: string;
  /** The index of the node to show, or -1 for all nodes. */
  readonly node: number;
}

export function indicesOf({ rows }: DiagramData, test: (row: Row, index: number) => boolean): readonly number[] {
  return rows.flatMap((row, index) => (test(row, index) ? index : []));
}

function isLandmark({ kind }: Row): boolean {
  return kind === 'fault' || kind === 'violation';
}

export function isInDiagram(row: Row, { level, message, node }: Filter): boolean {
  if (levels.indexOf(row.level) > levels.indexOf(level)) return false;
  const hasMessage = message === '' || row.messageIds.includes(message);
  const hasNode = node < 0 || row.node === node || row.to === node;
  return isLandmark(row) || (hasMessage && hasNode);
}

/** Returns the indices of the rows that match the query, including rows that the filter hides. */
export function matchesOf(diagram: DiagramData, query: string): readonly number[] {
  if (query === '') return [];
  const pattern = queryPatternOf(query);
  const timeline = new Map(diagram.timeline.map(({ row, actor, text }) => [row, `${actor} ${text}`]));
  return indicesOf(diagram, ({ label, payload }, index) =>
    [label, payload, timeline.get(index)].some((text = '') => pattern.test(text)),
  );
}

export function queryPatternOf(query: string): RegExp {
  return new RegExp(RegExp.escape(query), 'i');
}

export function next(indices: readonly number[], selected: number): number | undefined {
  return indices.find((index) => index > selected);
}

export function previous(indices: readonly number[], selected: number): number | undefined {
  return indices.findLast((index) => index < selected);
}
