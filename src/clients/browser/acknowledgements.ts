/** The messages and changes that the user has submitted, until the page shows them as done. */
import type { ShownEntry } from './sightings.ts';
import { beginningOf, indexOfShownId, keyOfRow, showsText } from './texts.ts';

/** Returns whether the list in the front tab shows the expected result of a send, an edit or a deletion. */
export type ListCondition = (entries: readonly ShownEntry[]) => boolean;

export interface DeletedMessage {
  readonly id: string;
  /** The original text and each edit. They come from tutti, because an earlier process may have sent them. */
  readonly versions: readonly string[];
}

export function showsSettled(text: string): ListCondition {
  return (entries) => entries.some((entry) => !entry.pending && showsText(entry.text, text));
}

/**
 * Expects that the page no longer shows a deleted message. `before` is the list that still has the message. A
 * placeholder may keep the id, but must show none of the `versions`.
 *
 * A list that is still loading, or has scrolled elsewhere, also lacks the message. So the list must still have a row
 * that was above the message. If the message was the first row, the list must have the second row.
 */
export function isGone({ id, versions }: DeletedMessage, before: readonly ShownEntry[]): ListCondition {
  const [text = id] = before.flatMap((entry) => beginningOf(entry.text, id) ?? []);
  const keys = keysOf(before);
  const index = keys.findIndex((key) => indexOfShownId(key, id) >= 0);
  const neighbors = index === 0 ? keys.slice(1, 2) : keys.slice(0, index);
  const coversPlace: ListCondition = (entries) =>
    neighbors.length === 0 || keysOf(entries).some((key) => neighbors.includes(key));
  const showsVersion = (entry: ShownEntry) => [text, ...versions].some((version) => showsText(entry.text, version));
  const remains = (entry: ShownEntry) => (entry.pending ? indexOfShownId(entry.text, id) >= 0 : showsVersion(entry));
  return (entries) => coversPlace(entries) && !entries.some(remains);
}

function keysOf(entries: readonly ShownEntry[]): readonly string[] {
  return entries.flatMap(({ text }) => keyOfRow(text) ?? []);
}

export class Acknowledgements {
  readonly #awaited = new Map<ListCondition, () => void>();

  /** Resolves at the first list that meets the expectation. It never resolves after `giveUp`. */
  expect(expectation: ListCondition, entries: readonly ShownEntry[]): Promise<void> {
    if (expectation(entries)) return Promise.resolve();
    return new Promise((resolve) => this.#awaited.set(expectation, resolve));
  }

  giveUp(expectation: ListCondition): void {
    this.#awaited.delete(expectation);
  }

  onList(entries: readonly ShownEntry[]): void {
    for (const [expectation, resolve] of this.#awaited) {
      if (!expectation(entries)) continue;
      this.#awaited.delete(expectation);
      resolve();
    }
  }
}
