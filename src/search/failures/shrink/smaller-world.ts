/**
 * The first stage of shrinking a large world: removes faults from its script, and then bisects its counts. The later
 * passes remove few elements in each run, so they cannot find a limit of 250 members or messages. The result keeps its
 * script and its seed, so it takes the place of the original run, from which `tutti keep` derives its variations.
 */

import { isDeepStrictEqual } from 'node:util';
import { itemAt } from '../../../base/lists.ts';
import { type Case, faultsOf, nameOfFault, withOnlyFaults } from '../../../scenario/index.ts';
import { chaosOf } from '../../load/generated.ts';
import type { PreparedScenario } from '../../load/prepare.ts';
import { parseLargeSeed, type Rung, type SizeCount, withCount } from '../../plan/index.ts';
import { changesSinceRecording } from '../changes.ts';
import { type BisectedSize, type Bisection, type Failure, failingRungOf, failureOfRun, sizesOf } from '../failure.ts';
import { variationOf } from '../variations.ts';
import type { CandidateRunner } from './candidate-runner.ts';
import { withoutPacketFaults } from './defaults.ts';

/** A rare race also passes at some counts. So the highest count that has passed also gets these variations. */
const otherSeeds = [1, 2];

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
  const isBisected = bisection !== undefined && sizesOf(bisection).some(({ passesWith }) => passesWith !== undefined);
  if (isBisected && changesSinceRecording(given, system).changed === 'nothing') return given;
  const world = new FailingWorld(system, given, bisection ? failingRungOf(bisection) : rung, runner, (failure, lower) =>
    onShorter?.({ ...failure, bisection: bisectionOf(lower.map(({ size, count }) => ({ size, failsWith: count }))) }),
  );
  if (bisection === undefined) world.removeFaults();
  const sizes = world.bisect();
  const hasPassed = sizes.some(({ passesWith }) => passesWith !== undefined);
  if (world.failure === given && !hasPassed && bisection === undefined) return given;
  return { ...world.failure, bisection: bisectionOf(sizes) };
}

function bisectionOf(sizes: readonly BisectedSize[]): Bisection {
  const [, second] = sizes;
  return { ...itemAt(sizes, 0), ...(second && { second }) };
}

type OnAdopted = (failure: Failure, rung: Rung) => void;

class FailingWorld {
  /** The smallest failure so far, and its counts. */
  failure: Failure;
  #rung: Rung;
  readonly #system: PreparedScenario;
  readonly #runner: CandidateRunner;
  readonly #onAdopted: OnAdopted;

  constructor(system: PreparedScenario, failure: Failure, rung: Rung, runner: CandidateRunner, onAdopted: OnAdopted) {
    this.failure = failure;
    this.#rung = rung;
    this.#system = system;
    this.#runner = runner;
    this.#onAdopted = onAdopted;
  }

  removeFaults(): void {
    const withQuietLinks = withoutPacketFaults(this.failure.case);
    if (!isDeepStrictEqual(withQuietLinks, this.failure.case)) this.#adoptIfFailing(withQuietLinks, this.#rung);
    for (const removed of faultsOf(this.failure.case).map(nameOfFault)) {
      const smaller = withOnlyFaults(this.failure.case, (name) => name !== removed);
      this.#adoptIfFailing(smaller, this.#rung);
    }
  }

  /** Lowers each count as far as the world fails, and then tries the count below it with several seeds. */
  bisect(): readonly BisectedSize[] {
    const isLowest = this.#rung.map((each) => this.#lower(each));
    const sizes: BisectedSize[] = [];
    for (const [nth, { size, count }] of this.#rung.entries()) {
      const rung = withCount(this.#rung, { size, count: count - 1 });
      const below = isLowest[nth] && count > 1 ? this.#resized(rung) : undefined;
      const tried = below ? [below, ...otherSeeds.map((seed) => variationOf(below, seed))] : [];
      if (tried.some((each) => this.#adoptIfFailing(each, rung))) return this.bisect();
      const hasPassed = below && tried.every((each) => this.#runner.verdict({ case: each }) === 'passed');
      sizes.push({ size, failsWith: count, ...(hasPassed && { passesWith: count - 1 }) });
    }
    return sizes;
  }

  /** Returns false if the budget has ended the bisection. */
  #lower({ size, count }: SizeCount): boolean {
    let notFailing = 0;
    let failing = count;
    while (notFailing + 1 < failing) {
      if (this.#runner.hasUsed(shareOfBudget)) return false;
      const middle = Math.floor((notFailing + failing) / 2);
      const rung = withCount(this.#rung, { size, count: middle });
      const smaller = this.#resized(rung);
      if (smaller !== undefined && this.#adoptIfFailing(smaller, rung)) failing = middle;
      else notFailing = middle;
    }
    return true;
  }

  #resized(rung: Rung): Case | undefined {
    return chaosOf(this.#system).resized(this.failure.case, rung);
  }

  #adoptIfFailing(candidate: Case, rung: Rung): boolean {
    const run = this.#runner.reproduceUnrecorded(candidate, undefined);
    if (run === undefined) return false;
    const { digest, sharedRunDigest = digest } = this.failure;
    const origin = sharedRunDigest !== undefined && { sharedRunDigest };
    this.failure = { ...failureOfRun(this.#system, candidate, run, run.violation), ...origin };
    this.#rung = rung;
    this.#onAdopted(this.failure, rung);
    return true;
  }
}
