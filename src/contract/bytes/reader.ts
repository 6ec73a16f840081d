/** Reads the format of `ByteWriter`. The bytes come from disks and networks, so they may be anything. */
// biome-ignore-all lint/style/noNonNullAssertion: `#take` checks the range; a second check makes reads 70% slower
import { copyOf, newBytes } from './slab.ts';
import { utf8Text } from './text.ts';

/**
 * A cursor over bytes. Never throws: a read past the end, invalid UTF-8 or a number of 2^53 or more sets `failed`.
 * From then on all numbers are 0, and all texts and bytes are empty.
 *
 * @example
 * const reader = new ByteReader(Uint8Array.of(7));
 * reader.u32(); // 0
 * reader.failed; // true
 */
export class ByteReader {
  readonly #bytes: Uint8Array;
  readonly #to: number;
  #offset: number;
  #failed = false;

  /** Reads from `from` (inclusive) to `to` (exclusive); both are clamped to the length. */
  constructor(bytes: Uint8Array, from = 0, to = bytes.length) {
    this.#bytes = bytes;
    this.#to = Math.min(Math.max(to, 0), bytes.length);
    this.#offset = Math.min(Math.max(from, 0), this.#to);
  }

  /** Whether a read has failed. */
  get failed(): boolean {
    return this.#failed;
  }

  /** Whether everything was read, and no read failed. */
  get atEnd(): boolean {
    return !this.#failed && this.#offset === this.#to;
  }

  /** Marks the bytes as invalid. */
  fail(): void {
    this.#failed = true;
  }

  u8(): number {
    const offset = this.#take(1);
    return this.#failed ? 0 : this.#bytes[offset]!;
  }

  u16(): number {
    const offset = this.#take(2);
    return this.#failed ? 0 : this.#bytes[offset]! | (this.#bytes[offset + 1]! << 8);
  }

  u32(): number {
    const offset = this.#take(4);
    if (this.#failed) return 0;
    const bytes = this.#bytes;
    return (bytes[offset]! | (bytes[offset + 1]! << 8) | (bytes[offset + 2]! << 16) | (bytes[offset + 3]! << 24)) >>> 0;
  }

  u53(): number {
    const low = this.u32();
    const high = this.u32();
    // V8 keeps the result of the sum below as a float, which slows every object that stores it.
    if (high === 0 && !this.#failed) return low;
    if (high > 0x1fffff) this.#failed = true;
    return this.#failed ? 0 : high * 0x1_0000_0000 + low;
  }

  text(): string {
    const length = this.u32();
    const offset = this.#take(length);
    const text = this.#failed ? undefined : utf8Text(this.#bytes, offset, offset + length);
    if (text === undefined) this.#failed = true;
    return text ?? '';
  }

  /** Reads a u32 length and that many bytes, and returns a copy of them. */
  bytes(): Uint8Array {
    return this.raw(this.u32());
  }

  /** Reads the same data as `bytes`, but returns a view that shares memory with the reader's input. */
  view(): Uint8Array {
    const length = this.u32();
    const offset = this.#take(length);
    return this.#failed ? newBytes(0) : this.#bytes.subarray(offset, offset + length);
  }

  /** A copy of the next `length` bytes. */
  raw(length: number): Uint8Array {
    const offset = this.#take(length);
    return this.#failed ? newBytes(0) : copyOf(this.#bytes, offset, offset + length);
  }

  /** Advances by `length` and returns the old offset; fails if fewer bytes are left. */
  #take(length: number): number {
    const offset = this.#offset;
    if (!(length >= 0 && length <= this.#to - offset)) this.#failed = true;
    else this.#offset = offset + length;
    return offset;
  }
}
