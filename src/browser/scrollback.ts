/**
 * The list of a reader who scrolls back through a room. A virtualized list drops its newer rows on the way, so each
 * window of rows is joined to those that came before.
 */
import type { Entry } from './sightings.ts';
import { likelyIdIn } from './texts.ts';

/** `known` and `window` are oldest first. Undefined if rows may lie between them. */
export function joinWindow(known: readonly Entry[], window: readonly Entry[]): readonly Entry[] | undefined {
  const rows = window.filter(({ text }) => likelyIdIn(text) !== undefined);
  const knownIds = known.map(({ text }) => likelyIdIn(text));
  const ids = rows.map(({ text }) => likelyIdIn(text));
  // With the newest known row, the window has dropped nothing below.
  const hasBottom = known.length === 0 || ids.includes(knownIds.at(-1));
  const start = knownIds.indexOf(ids[0]);
  const end = knownIds.lastIndexOf(ids.at(-1));
  if (!hasBottom && end < 0) return undefined;
  return [...known.slice(0, Math.max(0, start)), ...rows, ...(hasBottom ? [] : known.slice(end + 1))];
}
