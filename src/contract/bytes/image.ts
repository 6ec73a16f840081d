import { newBytes } from './slab.ts';

/**
 * An in-memory copy of one file, built from a stream of changes. The buffer grows by doubling, so an append costs only
 * the appended bytes.
 *
 * @example
 * const image = new InMemoryFile();
 * image.change(0, 2, Uint8Array.of(1, 2));
 * image.bytes; // Uint8Array.of(1, 2)
 */
export class InMemoryFile {
  #buffer = newBytes(0);
  #length = 0;

  /** The file's content, as a view that later changes may overwrite. */
  get bytes(): Uint8Array {
    return this.#buffer.subarray(0, this.#length);
  }

  /** Replaces `from` (inclusive) to `to` (exclusive) by `bytes`. With fewer bytes, the file ends after them. */
  change(from: number, to: number, bytes: Uint8Array): void {
    const end = from + bytes.length;
    const length = end < to ? end : Math.max(this.#length, end);
    if (length > this.#buffer.length) {
      const buffer = newBytes(Math.max(length, 2 * this.#buffer.length));
      buffer.set(this.bytes);
      this.#buffer = buffer;
    }
    if (from > this.#length) this.#buffer.fill(0, this.#length, from);
    this.#buffer.set(bytes, from);
    this.#length = length;
  }

  clear(): void {
    this.#length = 0;
  }
}
