import { createHash } from 'node:crypto';

/** A sequence of choices, read from bytes. Fewer and smaller bytes make simpler histories. After the last byte every choice is 0. */
export class Choices {
  readonly #bytes: Uint8Array;
  #next = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  get isOver(): boolean {
    return this.#next >= this.#bytes.length;
  }

  /** An integer from 0 to below `count`. */
  below(count: number): number {
    return count <= 1 ? 0 : (this.#bytes[this.#next++] ?? 0) % count;
  }

  /** Once in so many times; never past the end. */
  once(times: number): boolean {
    return this.below(times) === times - 1;
  }

  /** One of these; undefined where there is none. */
  pick<Item>(items: readonly Item[]): Item | undefined {
    return items[this.below(items.length)];
  }
}

/** The same choices for the same key, which is any JSON. */
export function choicesOf(key: unknown): Choices {
  return new Choices(createHash('shake128', { outputLength: 1_024 }).update(JSON.stringify(key)).digest());
}
