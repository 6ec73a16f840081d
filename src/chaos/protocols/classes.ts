/**
 * Assigns classes of faults, such as `network` or `crashes`, to each seed of a protocol. Each round has a run without
 * faults, then each class alone. All other seeds get all classes at once: hard bugs need several.
 */
import type { FaultClass } from '../../scenario/index.ts';
import { hashText } from '../../simulator/random/index.ts';

export interface SeedClasses {
  /** From mild to harsh. Empty for a run without faults. */
  readonly classes: readonly FaultClass[];
  /** The number of earlier seeds with this class alone, or of earlier seeds at all. */
  readonly seedsBefore: number;
}

const seedsPerRound = 50;

export function classesOfSeed(seed: string, allowed: readonly FaultClass[]): SeedClasses {
  // A seed that is no positive number counts as its hash.
  const index = /^[1-9]\d{0,14}$/.test(seed) ? Number(seed) - 1 : hashText(seed) >>> 0;
  const classes = [[], ...allowed.map((name) => [name])][index % seedsPerRound];
  return { classes: classes ?? allowed, seedsBefore: classes ? Math.floor(index / seedsPerRound) : index };
}
