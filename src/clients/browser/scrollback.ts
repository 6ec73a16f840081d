/**
 * The list of a reader who scrolls back through a room. A virtualized list drops its newer rows on the way, so each
 * window of rows is joined to those that came before.
 */
import type { ShownEntry } from './sightings.ts';
import { keyOfRow } from './texts.ts';

/**
 * Merges the rows in the DOM (`window`) into the rows seen so far (`list`). Both are oldest first. Returns undefined if
 * they do not overlap, because unseen rows may then lie between them.
 */
export function joinWindow(
  list: readonly ShownEntry[],
  window: readonly ShownEntry[],
): readonly ShownEntry[] | undefined {
  const known = list.filter(isMessage);
  const rows = window.filter(isMessage);
  const knownKeys = known.map(({ text }) => keyOfRow(text));
  const keys = rows.map(({ text }) => keyOfRow(text));
  if (known.length === 0) return rows;
  // A message may have two rows far apart, so the search for each end of the window begins at the overlap.
  const overlap = longestOverlap(knownKeys, keys);
  if (overlap.length === 0) return undefined;
  const start = knownKeys.lastIndexOf(keys[0], overlap.inKnown);
  const end = knownKeys.indexOf(keys.at(-1), overlap.inKnown + overlap.length - 1);
  // If the window has the newest known row, the page has dropped no rows below the window.
  const hasBottom = keys.includes(knownKeys.at(-1), overlap.inWindow);
  if (!hasBottom && end < 0) return undefined;
  return [...known.slice(0, Math.max(0, start)), ...rows, ...(hasBottom ? [] : known.slice(end + 1))];
}

function longestOverlap(known: readonly unknown[], window: readonly unknown[]) {
  let longest = { inKnown: 0, inWindow: 0, length: 0 };
  for (const inWindow of window.keys()) {
    for (const inKnown of known.keys()) {
      let length = 0;
      while (inKnown + length < known.length && known[inKnown + length] === window[inWindow + length]) length++;
      if (length > longest.length) longest = { inKnown, inWindow, length };
    }
  }
  return longest;
}

function isMessage({ text }: ShownEntry): boolean {
  return keyOfRow(text) !== undefined;
}
