/**
 * The list of a reader who scrolls back through a room. A virtualized list drops its newer rows on the way, so each
 * window of rows is joined to those that came before.
 */
import type { Entry } from './sightings.ts';
import { keyOfRow } from './texts.ts';

/** Both lists are oldest first. Undefined if rows may lie between them. */
export function joinWindow(list: readonly Entry[], window: readonly Entry[]): readonly Entry[] | undefined {
  const known = list.filter(isMessage);
  const rows = window.filter(isMessage);
  const knownKeys = known.map(({ text }) => keyOfRow(text));
  const keys = rows.map(({ text }) => keyOfRow(text));
  // With the newest known row, the window has dropped nothing below.
  const hasBottom = known.length === 0 || keys.includes(knownKeys.at(-1));
  const start = knownKeys.indexOf(keys[0]);
  const end = knownKeys.lastIndexOf(keys.at(-1));
  if (!hasBottom && end < 0) return undefined;
  return [...known.slice(0, Math.max(0, start)), ...rows, ...(hasBottom ? [] : known.slice(end + 1))];
}

function isMessage({ text }: Entry): boolean {
  return keyOfRow(text) !== undefined;
}
