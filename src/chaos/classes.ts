/**
 * Assigns classes of faults, such as `network` or `crashes`, to each seed. Each round has a run without faults, then
 * each class alone from mild to harsh. Programs then get small mixes and more runs of the classes that find most bugs.
 * Protocols get all classes at once: their runs are cheap, and their hard bugs need several classes.
 */

import { itemAt } from '../base/lists.ts';
import { type FaultClass, faultClasses } from '../scenario/index.ts';
import { hashText } from '../simulator/random/index.ts';
import { RandomStream } from './random-stream.ts';

/** Most users run ext4, so the harsher power loss comes later in a round. */
const firstClasses = faultClasses.filter((name) => name !== 'posix-power-loss');

/** The class of each seed of a round. Kills, power losses and clocks get more seeds than network and disconnects. */
const roundPlan: readonly (FaultClass | 'none' | 'mixed')[] = [
  'none',
  ...firstClasses,
  ...(['disconnects', 'mixed', 'posix-power-loss', 'network', 'clocks', 'mixed', 'crashes'] as const),
  'disconnects',
  'mixed',
];

export const seedsPerRound = roundPlan.length;

/** The number of seeds at the start of a round: one without faults, and one for each of the first classes. */
export const singleClassSeeds = 1 + firstClasses.length;

/** The first fault of each pair leaves a state that only the second one exposes, or slows the recovery from it. */
const relatedClasses: readonly (readonly FaultClass[])[] = [
  ['disk-errors', 'power-loss'],
  ['disconnects', 'clocks'],
  ['network', 'disconnects'],
  ['disconnects', 'clocks'],
  ['disk-errors', 'power-loss'],
  ['disconnects', 'crashes'],
  ['crashes', 'power-loss'],
  ['crashes', 'clocks'],
  ['disk-errors', 'disconnects'],
];

export interface SeedClasses {
  /** From mild to harsh. Empty for a run without faults. */
  readonly classes: readonly FaultClass[];
  /** The number of the seed's round, from 0. */
  readonly round: number;
  /** The seed's place in its round, from 0. */
  readonly slot: number;
  /** The number of earlier seeds with this class alone, or of earlier mixes. Both power losses count as one class. */
  readonly seedsBefore: number;
}

/** Seed 1 is the first of round 0. A seed that is no positive number counts as its hash. */
function indexOf(seed: string): number {
  return /^[1-9]\d{0,14}$/.test(seed) ? Number(seed) - 1 : hashText(seed) >>> 0;
}

/** For programs, whatever the scenario allows. */
export function classesOfSeed(seed: string): SeedClasses {
  const index = indexOf(seed);
  const roundIndex = Math.floor(index / seedsPerRound);
  const slot = index % seedsPerRound;
  const name = itemAt(roundPlan, slot);
  const countIn = (slots: typeof roundPlan) => slots.filter((each) => each.endsWith(name.replace('posix-', ''))).length;
  const seedsBefore = roundIndex * countIn(roundPlan) + countIn(roundPlan.slice(0, slot));
  const classes =
    name === 'none' ? [] : name === 'mixed' ? mixOf(seedsBefore, RandomStream.ofSeed(seed).fork('mix')) : [name];
  return { classes, round: roundIndex, slot, seedsBefore };
}

/** Three of four mixes are pairs of related classes. The fourth is random. */
function mixOf(seedsBefore: number, random: RandomStream): readonly FaultClass[] {
  const chosen = new Set(
    seedsBefore % 4 === 3 ? [] : relatedClasses[(seedsBefore - Math.floor(seedsBefore / 4)) % relatedClasses.length],
  );
  const size = chosen.size || random.oneOf([2, 2, 2, 3, 3, 4, faultClasses.length]);
  while (chosen.size < size) chosen.add(random.oneOf(faultClasses));
  return faultClasses.filter((name) => chosen.has(name));
}

const seedsPerProtocolRound = 50;

/**
 * For programs, a seed whose classes are all allowed keeps its run. Any other seed gets allowed classes, so that it is
 * not wasted.
 */
export function allowedClassesOfSeed(seed: string, allowed: readonly FaultClass[], hasPrograms: boolean): SeedClasses {
  if (!hasPrograms) {
    const index = indexOf(seed);
    const round = Math.floor(index / seedsPerProtocolRound);
    const slot = index % seedsPerProtocolRound;
    const classes = [[], ...allowed.map((name) => [name])][slot];
    return { classes: classes ?? allowed, round, slot, seedsBefore: classes ? round : index };
  }
  const own = classesOfSeed(seed);
  const classes = own.classes.filter((name) => allowed.includes(name));
  const needsSubstitute = classes.length === 0 && own.classes.length > 0 && allowed.length > 0;
  return { ...own, classes: needsSubstitute ? [RandomStream.ofSeed(seed).fork('class').oneOf(allowed)] : classes };
}
