import { mix32 } from '../random/index.ts';

/** Random numbers from a key of 64 bits. With a shorter key, two of 100,000 nodes would draw the same ids. */
export class RandomSequence {
  readonly #low: number;
  readonly #high: number;
  #count = 0;

  constructor(low: number, high: number) {
    this.#low = low;
    this.#high = high;
  }

  /** An unsigned 32-bit integer. */
  word(): number {
    return mix32(mix32(mix32(++this.#count) ^ this.#low) ^ this.#high) >>> 0;
  }

  /** A number in [0, 1), with 53 random bits. */
  fraction(): number {
    return ((this.word() >>> 11) * 2 ** 32 + this.word()) / 2 ** 53;
  }
}
