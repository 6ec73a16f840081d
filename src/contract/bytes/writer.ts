/** Appends numbers, strings and byte strings, little-endian, without padding or tags. */
import { copyOf, newBytes } from './slab.ts';

const encoder = new TextEncoder();

/** Writes a short ASCII text without the cost of calling `TextEncoder`. Returns false for any other text. */
function putShortAscii(bytes: Uint8Array, offset: number, text: string): boolean {
  if (text.length > 48) return false;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code >= 0x80) return false;
    bytes[offset + i] = code;
  }
  return true;
}

/**
 * A growing byte string. Every method but `finish` appends and returns the writer itself.
 *
 * @throws RangeError if a number is not an integer that fits its width.
 * @example
 * new ByteWriter().u8(7).u16(1).finish(); // Uint8Array.of(7, 1, 0)
 */
export class ByteWriter {
  #bytes: Uint8Array;
  #length = 0;

  /** The buffer begins with `capacityBytes` and grows as needed. */
  constructor(capacityBytes = 64) {
    this.#bytes = newBytes(capacityBytes);
  }

  /** An integer in [0, 2^8). */
  u8(value: number): this {
    return this.#unsigned(value, 1, 0xff);
  }

  /** An integer in [0, 2^16). */
  u16(value: number): this {
    return this.#unsigned(value, 2, 0xffff);
  }

  /** An integer in [0, 2^32). */
  u32(value: number): this {
    if (value >>> 0 !== value) return this.#unsigned(value, 4, 0xffffffff);
    this.#reserve(4);
    const bytes = this.#bytes;
    let offset = this.#length;
    bytes[offset++] = value;
    bytes[offset++] = value >>> 8;
    bytes[offset++] = value >>> 16;
    bytes[offset++] = value >>> 24;
    this.#length = offset;
    return this;
  }

  /** An integer in [0, 2^53): the lower 32 bits, then the upper ones as a u32. */
  u53(value: number): this {
    if (value >>> 0 === value) return this.u32(value).u32(0);
    if (!(Number.isSafeInteger(value) && value >= 0)) {
      throw new RangeError(`expected an integer in [0, ${Number.MAX_SAFE_INTEGER}], not ${value}`);
    }
    return this.u32(value % 0x1_0000_0000).u32(Math.floor(value / 0x1_0000_0000));
  }

  /** A u32 length in bytes, then UTF-8. A lone surrogate is written as U+FFFD. */
  text(value: string): this {
    // No UTF-16 unit takes more than three bytes.
    this.#reserve(4 + 3 * value.length);
    const offset = this.#length + 4;
    const written = putShortAscii(this.#bytes, offset, value)
      ? value.length
      : encoder.encodeInto(value, this.#bytes.subarray(offset)).written;
    this.u32(written);
    this.#length += written;
    return this;
  }

  /** A u32 length, then the bytes. */
  bytes(value: Uint8Array): this {
    return this.u32(value.length).raw(value);
  }

  /** The bytes without a length. */
  raw(value: Uint8Array): this {
    this.#reserve(value.length);
    this.#bytes.set(value, this.#length);
    this.#length += value.length;
    return this;
  }

  /** The bytes written so far, as a view. Later writes may change it. */
  get view(): Uint8Array {
    return this.#bytes.subarray(0, this.#length);
  }

  /** A copy of the bytes written so far. */
  finish(): Uint8Array {
    return copyOf(this.#bytes, 0, this.#length);
  }

  #unsigned(value: number, width: number, max: number): this {
    if (!(Number.isInteger(value) && value >= 0 && value <= max)) {
      throw new RangeError(`expected an integer in [0, ${max}], not ${value}`);
    }
    this.#reserve(width);
    for (let i = 0; i < width; i++) this.#bytes[this.#length++] = value >>> (8 * i);
    return this;
  }

  #reserve(more: number): void {
    const needed = this.#length + more;
    if (needed <= this.#bytes.length) return;
    const grown = newBytes(Math.max(needed, 2 * this.#bytes.length));
    grown.set(this.#bytes);
    this.#bytes = grown;
  }
}
