/**
 * A seeded random number generator, for generated cases and for the adversary. Each subject gets its own stream
 * (`fork`), so a change in one does not affect the others. The code avoids `Math.log`, because JavaScript engines differ
 * in the last digit of its result.
 */
import { deriveKey, hashText, mix32, uniformBelow } from './hash.ts';

export class RandomStream {
  readonly #key: number;
  #count = 0;

  constructor(key: number) {
    this.#key = key;
  }

  static ofSeed(seed: string): RandomStream {
    const { a: firstWord } = deriveKey(seed, 'chaos');
    return new RandomStream(firstWord);
  }

  /**
   * Returns an independent random stream. Its values depend on this stream's seed and on `name`, but not on how many
   * values have been drawn so far.
   */
  fork(name: string): RandomStream {
    return new RandomStream(mix32(this.#key ^ hashText(name)));
  }

  /** Both bounds are inclusive. */
  integer(min: number, max: number): number {
    return min + uniformBelow(mix32(mix32(++this.#count) ^ this.#key), max - min + 1);
  }

  chance(percent: number): boolean {
    return this.integer(0, 99) < percent;
  }

  oneOf<Item>(items: readonly Item[]): Item {
    return items[this.integer(0, items.length - 1)] as Item;
  }

  /**
   * Picks an item with a probability proportional to its weight. Weights are integers, and at least one must be above
   * 0.
   */
  weighted<Item>(items: readonly (readonly [weight: number, item: Item])[]): Item {
    return this.oneOf(items.flatMap(([weight, item]) => Array<Item>(weight).fill(item)));
  }

  /** A positive integer with two significant digits, as likely between 1 and 10 as between 10 and 100. */
  logUniform(min: number, max: number): number {
    const level = this.integer(levelOf(min), levelOf(Math.max(min, max)));
    return roundToTwoDigits(
      2 ** Math.floor(level / levelsPerDoubling) * (1 + (level % levelsPerDoubling) / levelsPerDoubling),
    );
  }

  /** The items in random order. */
  shuffled<Item>(items: readonly Item[]): Item[] {
    const result: Item[] = [];
    for (const item of items) result.splice(this.integer(0, result.length), 0, item);
    return result;
  }
}

const levelsPerDoubling = 64;

/** Approximates log2(value) × `levelsPerDoubling`, by interpolating linearly between powers of two. */
function levelOf(value: number): number {
  const whole = Math.max(1, Math.floor(value));
  const exponent = whole.toString(2).length - 1;
  return Math.floor((exponent + whole / 2 ** exponent - 1) * levelsPerDoubling);
}

export function roundToTwoDigits(value: number): number {
  return Number(Math.round(value).toPrecision(2));
}
