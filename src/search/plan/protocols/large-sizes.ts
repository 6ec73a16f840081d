/**
 * The six sizes of large worlds, and their ladders. The seed of a large world names its one or two large sizes, as in
 * `10-members-280` or `10-members-140-missed-140`, so it repeats the run like any other seed.
 */
import { itemAt } from '../../../base/lists.ts';
import type { ChaosInput } from '../input.ts';
import { machinesOf } from '../model.ts';

/** In the order in which a search tries them. */
export const largeSizes = ['members', 'missed', 'rooms', 'senders', 'bytes', 'seconds'] as const;

export type LargeSize = (typeof largeSizes)[number];

export interface SizeCount {
  readonly size: LargeSize;
  readonly count: number;
}

/** One world of a ladder: its one or two large sizes. */
export type Rung = readonly SizeCount[];

/** Steps of about four, each just above limits such as 16, 64, 256 and 1,024. */
const steps = [5, 18, 70, 280, 1_100, 4_500, 18_000, 70_000, 280_000, 1_100_000, 4_500_000];

/** If two sizes double, the cost grows about fourfold too. */
const stepsOfPairs = [9, 18, 35, 70, 140, 280, 560, 1_100, 2_200, 4_500];

/** A small world may already have this many peers. */
const lowestCount = 5;

interface Ladder {
  /** The first two rungs always run, so a size whose cost may be quadratic starts low. */
  readonly first: number;
  readonly last: number;
  /** What the count means, after a number. `(s)` marks the plural. */
  readonly unit: string;
  /** In a pair, this count is as large as one member. Default: 1. */
  readonly scale?: number;
  limitsOf?(input: ChaosInput): readonly Limit[];
}

/** A key of the scenario, and the highest count that it allows. */
type Limit = readonly [key: string, top: number];

function ifStated({ statedKeys }: ChaosInput, ...limits: readonly Limit[]): readonly Limit[] {
  return limits.filter(([key]) => statedKeys.has(key));
}

/** Each peer has a list of all others. For this many, the lists take 300 MB, and no event shows that cost. */
const maxPeers = 4_500;

function hasPeers(input: ChaosInput): boolean {
  return machinesOf(input).some(({ isPeer }) => isPeer);
}

const ladders: Readonly<Record<LargeSize, Ladder>> = {
  members: {
    first: 5,
    last: 100_000,
    unit: 'member(s)',
    limitsOf: (input) => (hasPeers(input) ? [['protocol', maxPeers]] : []),
  },
  missed: {
    first: 70,
    last: 100_000,
    unit: 'message(s) in a row',
    limitsOf: (input) => [
      ...ifStated(input, ['workload.broadcasts', 0]),
      ['topology.retention', input.scenario.topology.retention],
    ],
  },
  rooms: { first: 18, last: 10_000, unit: 'room(s)' },
  senders: {
    first: 5,
    last: 18_000,
    unit: 'message(s) at once',
    limitsOf: (input) => ifStated(input, ['workload.broadcasts', 0], ['workload.every', 0]),
  },
  bytes: {
    first: 4_500,
    last: 4_500_000,
    unit: 'byte(s) after the id of a message',
    scale: 1_000,
    limitsOf: (input) => ifStated(input, ['workload.size', input.scenario.workload.sizeBytes.max]),
  },
  seconds: {
    first: 5,
    last: 1_100_000,
    unit: 'second(s) of silence',
    scale: 16,
    limitsOf: ({ scenario }) => [['limits.absence', Math.floor(scenario.limits.absenceUs / 1_000_000)]],
  },
};

/** The highest count that the scenario allows. */
export function topOf(size: LargeSize, input: ChaosInput): number {
  const { last, limitsOf } = ladders[size];
  return Math.min(last, ...(limitsOf?.(input) ?? []).map(([, top]) => top));
}

/** The keys of the scenario that allow only a lower count. */
export function keysAgainst({ size, count }: SizeCount, input: ChaosInput): readonly string[] {
  return (ladders[size].limitsOf?.(input) ?? []).filter(([, top]) => count > top).map(([key]) => key);
}

/**
 * The ladder of one size, from its lowest rung. Each count is `percent` of its step. A limit of the scenario is the last
 * rung.
 */
export function ladderOf(size: LargeSize, percent: number, input: ChaosInput): readonly Rung[] {
  const top = topOf(size, input);
  const countAt = (step: number) => Math.max(lowestCount, Math.round((step * percent) / 100));
  const below = steps.filter((step) => step >= ladders[size].first).map(countAt);
  const counts = new Set([...below.filter((count) => count < top), top]);
  return top < 1 ? [] : Array.from(counts, (count) => [{ size, count }]);
}

/** The ladder of two sizes, which grow together. Each has its `percents` of the step, and stays at its limit. */
export function ladderOfPair(
  sizes: readonly LargeSize[],
  percents: readonly number[],
  input: ChaosInput,
): readonly Rung[] {
  if (sizes.some((size) => topOf(size, input) < 1)) return [];
  const sizeAt = (step: number, size: LargeSize, percent: number) => {
    const count = Math.max(lowestCount, Math.round((step * (ladders[size].scale ?? 1) * percent) / 100));
    return { size, count: Math.min(count, topOf(size, input)) };
  };
  const rungs = stepsOfPairs.map((step) => sizes.map((size, nth) => sizeAt(step, size, itemAt(percents, nth))));
  return [...new Map(rungs.map((rung) => [seedOfRung('', rung), rung])).values()];
}

/** A pair is as large as the smaller of its sizes. */
export function heightOf(rung: Rung): number {
  return Math.min(...rung.map(({ size, count }) => count / (ladders[size].scale ?? 1)));
}

export function countIn(rung: Rung, wanted: LargeSize): number | undefined {
  return rung.find(({ size }) => size === wanted)?.count;
}

export function withCount(rung: Rung, changed: SizeCount): Rung {
  return rung.map((each) => (each.size === changed.size ? changed : each));
}

/** Such as `1,100 members`, or `70 members and 70 rooms`. */
export function describeRung(rung: Rung): string {
  const textOf = ({ size, count }: SizeCount) => {
    const unit = ladders[size].unit.replace('(s)', count === 1 ? '' : 's');
    return `${String(count).replace(/\B(?=(\d{3})+$)/g, ',')} ${unit}`;
  };
  return rung.map(textOf).join(' and ');
}

/** Ends the seed of a world that has the same script, but no faults. */
export const withoutFaults = '-no-faults';

export function seedOfRung(ladderSeed: string, rung: Rung): string {
  return [ladderSeed, ...rung.flatMap(({ size, count }) => [size, count])].join('-');
}

export interface LargeSeed {
  /** The seed of the job that climbs the ladder. */
  readonly ladderSeed: string;
  readonly rung: Rung;
  readonly hasFaults: boolean;
}

/** Undefined for the seed of another world. The seed of a variation, such as `10-members-280-v1`, has the same world. */
export function parseLargeSeed(seed: string): LargeSeed | undefined {
  const [, ladderSeed, words = ''] =
    /^(\d{1,15})((?:-[a-z]+-[1-9]\d*){1,2})(?:-no-faults)?(?:-v\d+)?$/.exec(seed) ?? [];
  const rung: SizeCount[] = [];
  for (const [, word, digits] of words.matchAll(/([a-z]+)-(\d+)/g)) {
    const size = largeSizes.find((each) => each === word);
    const count = Number(digits);
    if (size === undefined || count > ladders[size].last || countIn(rung, size) !== undefined) return undefined;
    rung.push({ size, count });
  }
  return ladderSeed === undefined ? undefined : { ladderSeed, rung, hasFaults: !seed.includes(withoutFaults) };
}
