/**
 * Assigns fault classes, such as `network` or `crashes`, to each seed of a protocol's random runs. In every 50 seeds,
 * the first has no faults, and the next ones have one class each. The rest get all classes, because hard bugs need
 * several.
 */
import type { FaultClass } from '../../scenario/index.ts';
import { hashText } from '../../simulator/random/index.ts';

export interface SeedClasses {
  /** The fault classes that this seed may use, from mild to harsh. Empty for a run without faults. */
  readonly classes: readonly FaultClass[];
  /**
   * If this seed has one fault class or none, the number of earlier seeds with the same `classes`. If it has all
   * classes, the total number of earlier seeds.
   */
  readonly seedsBefore: number;
}

const seedsPerRound = 50;

export function classesOfSeed(seed: string, allowed: readonly FaultClass[]): SeedClasses {
  // If the seed is not a positive integer, use its hash.
  const index = /^[1-9]\d{0,14}$/.test(seed) ? Number(seed) - 1 : hashText(seed) >>> 0;
  const classes = [[], ...allowed.map((name) => [name])][index % seedsPerRound];
  return { classes: classes ?? allowed, seedsBefore: classes ? Math.floor(index / seedsPerRound) : index };
}
