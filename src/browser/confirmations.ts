/** The messages and changes that the user has submitted, until the page shows them as done. */
import type { Entry } from './sightings.ts';
import { indexOfId, showsText } from './texts.ts';

/** Tests the list in front. */
export type Expectation = (entries: readonly Entry[]) => boolean;

export function isSettled(text: string): Expectation {
  return (entries) => entries.some((entry) => !entry.pending && showsText(entry.text, text));
}

/** A placeholder may keep the id. */
export function isGone(id: string, text: string): Expectation {
  const remains = (entry: Entry) => (entry.pending ? indexOfId(entry.text, id) >= 0 : showsText(entry.text, text));
  return (entries) => !entries.some(remains);
}

export class Confirmations {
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
