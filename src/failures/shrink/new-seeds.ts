/**
 * Looks for the same failure with other seeds, and in the same scenario with fewer operations. A run that fails early
 * has fewer elements, and they depend less on each other, so it shrinks better.
 */

import type { PreparedScenario } from '../../scenario/loader/prepare.ts';
import { burstPattern, isOfFault, type Schedule, scheduleOfSeed } from '../../simulator/random/index.ts';
import { countFaultsAndOperations, isBurst } from './elements.ts';
import { Shrinker } from './shrinker.ts';
import { fewerMessages, noNetworkFaults, reduceTopology, smallerWindows } from './smaller-scenario.ts';
import type { Candidate, FailingCandidate, TrialRunner, Trials } from './trials.ts';

/** Values to try for `workload.broadcasts`. */
const sizes = [2, 3, 5, 8, 13, 21, 34] as const;

/** Most seeds do not fail. */
const seedsPerScenario = 200;

/** If seed n is the first that fails, the search ends at seed `n * seedsPerFailure` at the latest. */
const seedsPerFailure = 20;

/** The most events for all seeds of a scenario together. */
const eventsPerScenario = 200_000;

interface FailureSearch {
  readonly original: FailingCandidate;
  readonly trials: Trials;
  /** Number of elements of the smallest failure so far. */
  readonly shortestLength: () => number;
}

/**
 * Yields the earliest failure of each scenario, with at most twice the events of the original. Ends when a scenario has
 * at least as many messages as the smallest failure has elements.
 */
export function* findOtherFailures({ original, trials, shortestLength }: FailureSearch): Generator<FailingCandidate> {
  const { prepared, result } = original;
  const { workload } = prepared.scenario;
  const maxEvents = 2 * result.events;
  const sameScenario = earliestFailure(prepared, trials, maxEvents);
  if (sameScenario !== undefined) yield sameScenario;
  for (const broadcasts of sizes.filter((size) => size < workload.broadcasts)) {
    if (broadcasts >= shortestLength()) return;
    const withFewerBroadcasts = fewerMessages(prepared, broadcasts);
    // A failure that needs a full send window or log needs fewer messages if the window or log is small.
    const withSmallerWindows =
      withFewerBroadcasts && smallerWindows(withFewerBroadcasts, broadcasts / workload.broadcasts);
    for (const variant of [withSmallerWindows, withFewerBroadcasts]) {
      const found = variant && earliestFailure(variant, trials, maxEvents);
      if (found !== undefined) yield found;
    }
  }
}

/** First without network faults and with constant latencies, where a failure needs fewer elements. */
function earliestFailure(prepared: PreparedScenario, trials: Trials, maxEvents: number): FailingCandidate | undefined {
  const withoutNetworkFaults = noNetworkFaults(prepared);
  const found =
    (withoutNetworkFaults && earliestFailureIn(withoutNetworkFaults, trials, maxEvents)) ??
    earliestFailureIn(prepared, trials, maxEvents);
  return found && trials.reproduce({ prepared, schedule: found.schedule }, 2 * found.result.events);
}

/** Ends each run at the length of the earliest failure so far. */
function earliestFailureIn(
  prepared: PreparedScenario,
  trials: Trials,
  maxEvents: number,
): FailingCandidate | undefined {
  const untilEvents = trials.events + eventsPerScenario;
  let earliest: FailingCandidate | undefined;
  let lastSeed = seedsPerScenario;
  for (let seed = 1; seed <= lastSeed && trials.events < untilEvents; seed++) {
    const bound = earliest?.result.events ?? maxEvents;
    const failing = trials.reproduce({ prepared, schedule: scheduleOfSeed(String(seed)) }, bound);
    if (failing === undefined) continue;
    if (earliest === undefined) lastSeed = Math.min(lastSeed, seedsPerFailure * seed);
    earliest = failing;
  }
  return earliest;
}

/** The number of new seeds to try on the failure before shrinking it. */
const seedsForStart = 8;
const seedsPerCandidate = 6;

/**
 * Removes operations and faults as long as the failure still shows up with some new seed. Needed when a failure depends
 * on exact timing: with the timing fixed, removing anything would make it vanish. Undefined if no new seed fails.
 */
export function shrinkWithNewSeeds(
  start: FailingCandidate,
  trials: Trials,
  onImprovement: (smaller: FailingCandidate) => void,
): FailingCandidate | undefined {
  const { prepared, schedule, result } = start;
  const variants = [noNetworkFaults(prepared), prepared].filter((variant) => variant !== undefined);
  const startTrials = new ResampledTrials(trials, seedsForStart);
  let shrinker: Shrinker | undefined;
  for (const variant of variants) {
    const failing = startTrials.reproduce({ prepared: variant, schedule }, 2 * result.events);
    if (failing === undefined) continue;
    shrinker = new Shrinker(failing, new ResampledTrials(trials, seedsPerCandidate), onImprovement);
    break;
  }
  if (shrinker === undefined) return undefined;
  const sizeOf = ({ failing }: Shrinker) => countFaultsAndOperations(failing.schedule);
  for (let before = Number.POSITIVE_INFINITY; sizeOf(shrinker) < before && !shrinker.isOver; ) {
    before = sizeOf(shrinker);
    shrinkWindows(shrinker);
    // Only the faults of single packets have a `link`.
    shrinker.reduce(({ kind, link }) => kind === 'fault' && link === undefined);
    shrinker.reduce(({ kind }) => kind === 'operation');
    reduceTopology(shrinker);
  }
  return shrinker.failing;
}

/** Lowers the protocol's size limits (send windows, pages of history, logs), so that fewer messages reach them. */
function shrinkWindows(shrinker: Shrinker): void {
  for (const fraction of [1 / 8, 1 / 2]) {
    for (;;) {
      const smaller = smallerWindows(shrinker.failing.prepared, fraction);
      if (smaller === undefined || !shrinker.tryCandidate({ prepared: smaller })) break;
    }
  }
}

/** Keeps the operations and faults, and draws all other random choices from the seed. */
export function withNewSeed(schedule: Schedule, seed: number): Schedule {
  const overrides = schedule.overrides.filter(({ decision }) => isOfFault(decision));
  // With a seed, a burst sends all its messages, even those that shrinking has removed.
  if (schedule.faults?.some(isBurst)) overrides.push({ decision: burstPattern, value: 0 });
  return { ...schedule, base: { seed: String(seed) }, overrides };
}

/** After this many runs without a failure, shrinking ends: the failure is too rare with new seeds. */
const maxMisses = 100;

/** Keeps the operations and faults of a candidate, and draws all other random choices from a few new seeds. */
export class ResampledTrials implements TrialRunner {
  readonly #trials: Trials;
  readonly #seeds: number;
  /** The seed that failed last. It is tried first. */
  #lastSeed = 1;
  /** Runs since the last failure. */
  #misses = 0;

  /** `seeds`: the number of seeds for each candidate. */
  constructor(trials: Trials, seeds: number) {
    this.#trials = trials;
    this.#seeds = seeds;
  }

  get isOver(): boolean {
    return this.#trials.isOver || this.#misses >= maxMisses;
  }

  reproduce({ prepared, schedule }: Candidate, maxEvents: number): FailingCandidate | undefined {
    for (let nth = 0; nth <= this.#seeds; nth++) {
      const seed = nth === 0 ? this.#lastSeed : nth;
      if (nth === this.#lastSeed) continue;
      const failing = this.#trials.reproduce({ prepared, schedule: withNewSeed(schedule, seed) }, maxEvents);
      this.#misses = failing === undefined ? this.#misses + 1 : 0;
      if (failing === undefined) continue;
      this.#lastSeed = seed;
      return failing;
    }
    return undefined;
  }
}
