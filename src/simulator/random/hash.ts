/** Stateless randomness: hash functions that turn a seed and the id of a decision into a number. */
import seedrandom from 'seedrandom';

/**
 * A bijection on 32-bit integers with avalanche. All randomness comes from this mix, chained over the words that
 * identify a decision. A weaker mix makes packet loss periodic and some faults unreachable.
 */
export function mix32(word: number): number {
  let h = word;
  h = Math.imul(h ^ (h >>> 16), 0x21f0aaad);
  h = Math.imul(h ^ (h >>> 15), 0x735a2d97);
  return h ^ (h >>> 15);
}

/** The 32-bit hash of a text. */
export function hashText(text: string): number {
  let h = text.length | 0;
  for (let i = 0; i < text.length; i++) {
    h = Math.imul(h ^ text.charCodeAt(i), 0x01000193);
    h ^= h >>> 13;
  }
  return mix32(h);
}

/** Maps a 32-bit word, taken as unsigned, to an integer in [0, bound), for 1 ≤ bound ≤ 2^32. */
export function uniformBelow(word: number, bound: number): number {
  return Math.floor(((word >>> 0) / 4294967296) * bound);
}

/** A Bernoulli trial: true for `ppm` parts per million of all 32-bit words. */
export function bernoulli(word: number, ppm: number): boolean {
  // As `uniformBelow(word, 1_000_000) < ppm`, without rounding: called several times per packet.
  return (word >>> 0) * 1_000_000 < ppm * 4294967296;
}

export interface RandomKey {
  readonly a: number;
  readonly b: number;
}

/** Derives the key for one purpose from a seed. This is the only place where a seed becomes numbers. */
export function deriveKey(seed: string, purpose: string): RandomKey {
  const generator = seedrandom(`${seed}\u0000${purpose}`);
  return { a: generator.int32(), b: generator.int32() };
}
