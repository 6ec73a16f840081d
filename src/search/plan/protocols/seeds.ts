/**
 * Assigns a world to each seed of a protocol's random runs. Some seeds take the small worlds in turn. The others draw a
 * world of their own. Of every 50 drawn worlds, the first has no faults, and the next ones have one fault class each.
 * The rest get all classes, because hard bugs need several.
 */
import type { FaultClass } from '../../../scenario/index.ts';
import type { SystemUnderTest } from '../../../simulator/index.ts';
import { hashText } from '../../../simulator/random/index.ts';

export interface SeedClasses {
  /** The fault classes that this seed may use, from mild to harsh. Empty for a run without faults. */
  readonly classes: readonly FaultClass[];
  /**
   * If this seed has one fault class or none, the number of earlier drawn worlds with the same `classes`. If it has all
   * classes, the number of all earlier drawn worlds.
   */
  readonly seedsBefore: number;
}

const worldsPerRound = 50;

/**
 * One of this many seeds draws its world. In small worlds, clients only broadcast, and disks return no errors. A
 * protocol with settings, reads or joins has much code that only drawn worlds reach.
 */
function seedsPerDrawnWorld({ settings = {}, observes = [] }: SystemUnderTest): number {
  const hasSettings = Object.keys(settings).length > 0;
  return hasSettings || observes.includes('readReturned') || observes.includes('memberJoined') ? 2 : 8;
}

/** The classes of the adversary's main faults. Without any of them, a small world would test nothing. */
const adversaryClasses: readonly FaultClass[] = ['network', 'crashes', 'power-loss'];

/** `smallRun` counts the runs in small worlds, from 0. */
export function worldOfSeed(
  seed: string,
  protocol: SystemUnderTest,
  allowed: readonly FaultClass[],
): SeedClasses | { readonly smallRun: number } {
  // If the seed is not a positive integer, use its hash.
  const index = /^[1-9]\d{0,14}$/.test(seed) ? Number(seed) - 1 : hashText(seed) >>> 0;
  const stride = allowed.some((name) => adversaryClasses.includes(name)) ? seedsPerDrawnWorld(protocol) : 1;
  const drawnBefore = Math.ceil(index / stride);
  if (index % stride !== 0) return { smallRun: index - drawnBefore };
  const classes = [[], ...allowed.map((name) => [name])][drawnBefore % worldsPerRound];
  return { classes: classes ?? allowed, seedsBefore: classes ? Math.floor(drawnBefore / worldsPerRound) : drawnBefore };
}
