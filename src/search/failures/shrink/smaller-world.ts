/**
 * The first stage of shrinking a large world: removes faults from its script, and then bisects its count. The later
 * passes remove few elements in each run, so they cannot find a limit of 250 members or messages. The result keeps its
 * script and its seed, so it takes the place of the original run, from which `tutti keep` derives its variations.
 */

import { isDeepStrictEqual } from 'node:util';
import { type Case, faultsOf, nameOfFault, withOnlyFaults } from '../../../scenario/index.ts';
import { chaosOf } from '../../load/generated.ts';
import type { PreparedScenario } from '../../load/prepare.ts';
import { parseLargeSeed } from '../../plan/index.ts';
import { changesSinceRecording } from '../changes.ts';
import { type Failure, failureOfRun } from '../failure.ts';
import { variationOf } from '../variations.ts';
import type { CandidateRunner } from './candidate-runner.ts';
import { withoutPacketFaults } from './defaults.ts';

/** A rare race also passes at some counts. So the highest count that has passed gets this many other seeds. */
const otherSeeds = 2;

/** The later passes get the rest of the budget. */
const shareOfBudget = 0.5;

/** Returns `given` if its case is no large world, or nothing smaller fails. Continues an earlier bisection. */
export function withSmallerWorld(
  system: PreparedScenario,
  given: Failure,
  runner: CandidateRunner,
  onShorter?: (failure: Failure) => void,
): Failure {
  const rung = parseLargeSeed(given.case.seed ?? '')?.rung;
  if (rung === undefined || given.case.tests.length === 0 || system.scenario.chaos === undefined) return given;
  const { bisection } = given;
  if (bisection?.passesWith !== undefined && changesSinceRecording(given, system).changed === 'nothing') return given;
  const world = new FailingWorld(system, given, bisection?.failsWith ?? rung.count, runner, (failure, failsWith) =>
    onShorter?.({ ...failure, bisection: { size: rung.size, failsWith } }),
  );
  if (bisection === undefined) world.removeFaults();
  const passesWith = world.bisect();
  if (world.failure === given && passesWith === undefined && bisection === undefined) return given;
  const counts = { failsWith: world.count, ...(passesWith !== undefined && { passesWith }) };
  return { ...world.failure, bisection: { size: rung.size, ...counts } };
}

type OnAdopted = (failure: Failure, count: number) => void;

class FailingWorld {
  /** The smallest failure so far, and its count. */
  failure: Failure;
  count: number;
  readonly #system: PreparedScenario;
  readonly #runner: CandidateRunner;
  readonly #onAdopted: OnAdopted;

  constructor(
    system: PreparedScenario,
    failure: Failure,
    count: number,
    runner: CandidateRunner,
    onAdopted: OnAdopted,
  ) {
    this.failure = failure;
    this.count = count;
    this.#system = system;
    this.#runner = runner;
    this.#onAdopted = onAdopted;
  }

  removeFaults(): void {
    const withQuietLinks = withoutPacketFaults(this.failure.case);
    if (!isDeepStrictEqual(withQuietLinks, this.failure.case)) this.#adoptIfFailing(withQuietLinks, this.count);
    for (const removed of faultsOf(this.failure.case).map(nameOfFault)) {
      const smaller = withOnlyFaults(this.failure.case, (name) => name !== removed);
      this.#adoptIfFailing(smaller, this.count);
    }
  }

  /** Lowers `count` as far as the world fails. Returns the count below it, if that has passed with each seed. */
  bisect(): number | undefined {
    let notFailing = 0;
    while (notFailing + 1 < this.count && !this.#runner.hasUsed(shareOfBudget)) {
      const middle = Math.floor((notFailing + this.count) / 2);
      const smaller = this.#resized(middle);
      if (smaller === undefined || !this.#adoptIfFailing(smaller, middle)) notFailing = middle;
    }
    const below = notFailing > 0 && notFailing + 1 === this.count ? this.#resized(notFailing) : undefined;
    if (below === undefined) return undefined;
    const others = Array.from({ length: otherSeeds }, (_, nth) => variationOf(below, nth + 1));
    if (others.some((other) => this.#adoptIfFailing(other, notFailing))) return this.bisect();
    const hasPassed = [below, ...others].every((each) => this.#runner.verdict({ case: each }) === 'passed');
    return hasPassed ? notFailing : undefined;
  }

  #resized(count: number): Case | undefined {
    return chaosOf(this.#system).resized(this.failure.case, count);
  }

  #adoptIfFailing(candidate: Case, count: number): boolean {
    const run = this.#runner.reproduceUnrecorded(candidate, undefined);
    if (run === undefined) return false;
    const { digest, sharedRunDigest = digest } = this.failure;
    const origin = sharedRunDigest !== undefined && { sharedRunDigest };
    this.failure = { ...failureOfRun(this.#system, candidate, run, run.violation), ...origin };
    this.count = count;
    this.#onAdopted(this.failure, count);
    return true;
  }
}
