import { itemAt } from '../../base/lists.ts';

/** Quotes a value of a scenario file in an error: short, on one line. */
export function quoteValue(value: unknown): string {
  if (value === undefined || value === null) return 'nothing';
  if (typeof value === 'string') return JSON.stringify(value.length > 40 ? `${value.slice(0, 40)}…` : value);
  if (typeof value === 'number' || typeof value === 'boolean' || typeof value === 'bigint') return String(value);
  return Array.isArray(value) ? 'a list' : 'a mapping';
}

/** The candidate most similar to `word`, or undefined if none is close: a wrong suggestion is worse than none. */
export function nearest(word: string, candidates: readonly string[]): string | undefined {
  const maxEdits = 1 + Math.floor(word.length / 3);
  let best: string | undefined;
  let fewestEdits = maxEdits + 1;
  for (const candidate of candidates) {
    const edits = distance(word.toLowerCase(), candidate.toLowerCase());
    // Reject a candidate that needs as many edits as it has letters, because it has nothing in common with the word.
    if (edits < fewestEdits && edits < Math.max(word.length, candidate.length)) {
      best = candidate;
      fewestEdits = edits;
    }
  }
  return best;
}

/**
 * Returns a suffix for an error message, such as `; did you mean "loss"?`, or an empty string if no candidate is
 * similar.
 */
export function didYouMean(word: string, candidates: readonly string[]): string {
  const best = nearest(word, candidates);
  return best === undefined ? '' : `; did you mean "${best}"?`;
}

/** Optimal string alignment distance: insertions, deletions, replacements and swaps of neighbours. */
function distance(a: string, b: string): number {
  if (a.length > 64 || b.length > 64) return Math.max(a.length, b.length);
  let twoRowsAbove: number[] = [];
  let rowAbove = Array.from({ length: b.length + 1 }, (_, column) => column);
  for (let row = 1; row <= a.length; row++) {
    const current = [row];
    for (let column = 1; column <= b.length; column++) {
      const same = a[row - 1] === b[column - 1];
      let edits = Math.min(
        itemAt(rowAbove, column) + 1,
        itemAt(current, column - 1) + 1,
        itemAt(rowAbove, column - 1) + (same ? 0 : 1),
      );
      if (row > 1 && column > 1 && a[row - 1] === b[column - 2] && a[row - 2] === b[column - 1]) {
        edits = Math.min(edits, itemAt(twoRowsAbove, column - 2) + 1);
      }
      current.push(edits);
    }
    twoRowsAbove = rowAbove;
    rowAbove = current;
  }
  return itemAt(rowAbove, b.length);
}
