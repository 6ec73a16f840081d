/** The messages and changes that the user has submitted, until the page shows them as done. */
import type { Entry } from './sightings.ts';
import { beginningOf, indexOfId, keyOfRow, showsText } from './texts.ts';

/** Tests the list in front. */
export type Expectation = (entries: readonly Entry[]) => boolean;

export interface DeletedMessage {
  readonly id: string;
  /** The original text and each edit. They come from tutti, because an earlier process may have sent them. */
  readonly versions: readonly string[];
}

export function isSettled(text: string): Expectation {
  return (entries) => entries.some((entry) => !entry.pending && showsText(entry.text, text));
}

/**
 * `before` is the list that still has the message. A placeholder may keep the id, but shows none of the `versions`.
 * A list that is loading, or has scrolled on, lacks the message too. So a row from above it must remain, or else the
 * next one.
 */
export function isGone({ id, versions }: DeletedMessage, before: readonly Entry[]): Expectation {
  const [text = id] = before.flatMap((entry) => beginningOf(entry.text, id) ?? []);
  const keys = keysOf(before);
  const index = keys.findIndex((key) => indexOfId(key, id) >= 0);
  const neighbors = index === 0 ? keys.slice(1, 2) : keys.slice(0, index);
  const coversPlace: Expectation = (entries) =>
    neighbors.length === 0 || keysOf(entries).some((key) => neighbors.includes(key));
  const showsVersion = (entry: Entry) => [text, ...versions].some((version) => showsText(entry.text, version));
  const remains = (entry: Entry) => (entry.pending ? indexOfId(entry.text, id) >= 0 : showsVersion(entry));
  return (entries) => coversPlace(entries) && !entries.some(remains);
}

function keysOf(entries: readonly Entry[]): readonly string[] {
  return entries.flatMap(({ text }) => keyOfRow(text) ?? []);
}

export class Acknowledgements {
  readonly #awaited = new Map<Expectation, () => void>();

  /** Resolves at the first list that meets the expectation, unless it is given up before. */
  expect(expectation: Expectation, entries: readonly Entry[]): Promise<void> {
    if (expectation(entries)) return Promise.resolve();
    return new Promise((resolve) => this.#awaited.set(expectation, resolve));
  }

  giveUp(expectation: Expectation): void {
    this.#awaited.delete(expectation);
  }

  onList(entries: readonly Entry[]): void {
    for (const [expectation, resolve] of this.#awaited) {
      if (!expectation(entries)) continue;
      this.#awaited.delete(expectation);
      resolve();
    }
  }
}
