/**
 * The six sizes of large worlds, and their ladders. The seed of a large world names its size and its rung, such as
 * `10-members-280`, so it repeats the run like any other seed.
 */
import type { ChaosInput } from '../input.ts';
import { machinesOf } from '../model.ts';

/** In the order in which a search tries them. */
export const largeSizes = ['members', 'missed', 'rooms', 'senders', 'bytes', 'seconds'] as const;

export type LargeSize = (typeof largeSizes)[number];

export interface Rung {
  readonly size: LargeSize;
  readonly count: number;
}

/** Steps of about four, each just above limits such as 16, 64, 256 and 1,024. */
const rungs = [5, 18, 70, 280, 1_100, 4_500, 18_000, 70_000, 280_000, 1_100_000, 4_500_000];

interface Ladder {
  /** The first two rungs always run, so a size whose cost may be quadratic starts low. */
  readonly first: number;
  readonly last: number;
  /** What the count means, after a number. `(s)` marks the plural. */
  readonly unit: string;
  /** The highest count that the scenario allows. */
  limitOf?(input: ChaosInput): number;
}

const unlimited = Number.POSITIVE_INFINITY;

/** Each peer has a list of all others. For this many, the lists take 300 MB, and no event shows that cost. */
const maxPeers = 4_500;

function hasPeers(input: ChaosInput): boolean {
  return machinesOf(input).some(({ isPeer }) => isPeer);
}

const ladders: Readonly<Record<LargeSize, Ladder>> = {
  members: { first: 5, last: 100_000, unit: 'member(s)', limitOf: (input) => (hasPeers(input) ? maxPeers : unlimited) },
  missed: {
    first: 70,
    last: 100_000,
    unit: 'message(s) in a row',
    limitOf: ({ scenario, statedKeys }) => (statedKeys.has('workload.broadcasts') ? 0 : scenario.topology.retention),
  },
  rooms: { first: 18, last: 10_000, unit: 'room(s)' },
  senders: {
    first: 5,
    last: 18_000,
    unit: 'message(s) at once',
    limitOf: ({ statedKeys }) =>
      statedKeys.has('workload.broadcasts') || statedKeys.has('workload.every') ? 0 : unlimited,
  },
  bytes: {
    first: 4_500,
    last: 4_500_000,
    unit: 'byte(s) in a message',
    limitOf: ({ scenario, statedKeys }) =>
      statedKeys.has('workload.size') ? scenario.workload.sizeBytes.max : unlimited,
  },
  seconds: {
    first: 5,
    last: 1_100_000,
    unit: 'second(s) of silence',
    limitOf: ({ scenario }) => Math.floor(scenario.limits.absenceUs / 1_000_000),
  },
};

/** The rungs that the scenario allows, from the lowest. A limit of the scenario is the last rung. */
export function rungsOf(size: LargeSize, input: ChaosInput): readonly Rung[] {
  const { first, last, limitOf } = ladders[size];
  const top = Math.min(last, limitOf?.(input) ?? unlimited);
  const counts = [...rungs.filter((count) => first <= count && count < top), top];
  return top < 1 ? [] : counts.map((count) => ({ size, count }));
}

/** Such as `1,100 members`. */
export function describeRung({ size, count }: Rung): string {
  const unit = ladders[size].unit.replace('(s)', count === 1 ? '' : 's');
  return `${String(count).replace(/\B(?=(\d{3})+$)/g, ',')} ${unit}`;
}

export function seedOfRung(ladderSeed: string, { size, count }: Rung): string {
  return `${ladderSeed}-${size}-${count}`;
}

export interface LargeSeed {
  /** The seed of the job that climbs the ladder. */
  readonly ladderSeed: string;
  readonly rung: Rung;
}

/** Undefined for the seed of another world. The seed of a variation, such as `10-members-280-v1`, has the same world. */
export function parseLargeSeed(seed: string): LargeSeed | undefined {
  const [, ladderSeed = '', word, digits] = /^(\d{1,15})-([a-z]+)-([1-9]\d*)(?:-v\d+)?$/.exec(seed) ?? [];
  const size = largeSizes.find((each) => each === word);
  const count = Number(digits);
  return size !== undefined && count <= ladders[size].last ? { ladderSeed, rung: { size, count } } : undefined;
}
