/**
 * Controls which clock reads through the vDSO stop the thread. The code in the shared pages keeps two counts for the
 * whole machine: all reads, and the reads in a loop. A read is in a loop if its stack pointer is that of the read before
 * the last. Any other read resets that count.
 */

/** Indexes of 32-bit words in the clock's shared memory. The two stack pointers lie between the counts. */
const word = { reads: 4, loopReads: 10, loopTrap: 11 } as const;
/** Each read adds `increment` to a number of 16 bits, and traps at its overflow. */
const counter = { increment: 16, limit: 2 ** 16 };
/** A loop traps once in this many reads. The shared code has the same number. */
const loopTrapPeriod = 32;

export class VdsoReads {
  readonly #words: Uint32Array;
  #start = 0;

  constructor({ buffer, byteOffset }: BigInt64Array) {
    this.#words = new Uint32Array(buffer, byteOffset, word.loopTrap + 1);
  }

  /** From now, the nth read traps, for `nth` below 4096. So does each loop at `loopRead` of each period, if given. */
  arm(nth: number, loopRead = loopTrapPeriod): void {
    this.#start = counter.limit - nth * counter.increment;
    this.#words[word.reads] = this.#start;
    this.#words[word.loopTrap] = loopRead;
  }

  /** Since `arm`. */
  get count(): number {
    return ((this.#words[word.reads] || counter.limit) - this.#start) / counter.increment;
  }

  endLoop(): void {
    this.#words[word.loopReads] = 0;
  }
}
