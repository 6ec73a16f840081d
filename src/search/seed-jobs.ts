/** The jobs of a scenario without a test plan: one for each seed, or for each run that the caller lists. */

import { itemAt } from '../base/lists.ts';
import type { System } from '../run/index.ts';
import type { Job, JobRunner, PlannedRun } from './job.ts';
import { countUntaken, type JobOptions, type Jobs } from './jobs.ts';
import { runAndClimb } from './ladders.ts';
import type { TimeLimits } from './load/deadline.ts';
import type { PreparedScenario } from './load/prepare.ts';
import { randomSearchOf, randomSearchRuns } from './random-search.ts';
import { isInShard, unsharded } from './report.ts';

const defaultSeeds = 100;

/**
 * The number of jobs of a scenario. Undefined if a test plan decides it.
 *
 * @throws InputError if `tests` names a test that a protocol lacks.
 */
export function seedCountOf(system: System, { seeds, tests }: Pick<JobOptions, 'seeds' | 'tests'>) {
  if (typeof seeds === 'object') return seeds.length;
  const limitOr = (usual: number) => (seeds === 'default' ? usual : (seeds ?? Number.POSITIVE_INFINITY));
  if (system.scenario.chaos === undefined) return limitOr(defaultSeeds);
  const search = randomSearchOf(system, tests);
  return search && Math.min(limitOr(randomSearchRuns.default), search.maxRuns);
}

export class SeedJobs implements Jobs {
  readonly suite: number;
  readonly count: number;
  readonly smokeRuns: number | null;
  readonly hasPlan = false;
  readonly hasDefaultSeeds: boolean;
  readonly profiling = undefined;
  readonly #prepared: PreparedScenario;
  readonly #options: JobOptions;
  #takenCount = 0;

  /** `count` comes from `seedCountOf`. */
  constructor(suite: number, prepared: PreparedScenario, options: JobOptions, count: number) {
    const { seeds, tests } = options;
    this.suite = suite;
    this.count = count;
    this.smokeRuns = typeof seeds === 'object' ? null : (randomSearchOf(prepared, tests)?.smokeRuns ?? null);
    this.hasDefaultSeeds = seeds === 'default' && prepared.scenario.chaos === undefined;
    this.#prepared = prepared;
    this.#options = options;
  }

  get untakenCount(): number {
    return countUntaken(this, this.#takenCount, this.#options);
  }

  get nextSeed(): number | null {
    const { seeds, firstSeed = 1 } = this.#options;
    return typeof seeds === 'object' ? null : firstSeed + this.#takenCount;
  }

  has(jobIndex: number): boolean {
    return jobIndex < this.count;
  }

  results(): undefined {
    return undefined;
  }

  take(jobIndex: number, limits: TimeLimits): Job {
    const id = { suite: this.suite, jobIndex, ...limits };
    const request = { ...this.#runAt(jobIndex), ...id };
    const run = (runner: JobRunner) =>
      request.mayClimb ? runAndClimb(runner, request, this.#prepared) : runner.attempt(request);
    this.#takenCount++;
    return { ...id, isOwn: isInShard(jobIndex, this.#options.shard ?? unsharded), run };
  }

  /** For a run without a case, the worker takes the case of the seed. */
  #runAt(jobIndex: number): PlannedRun {
    const { seeds, firstSeed = 1 } = this.#options;
    if (typeof seeds === 'object') return itemAt(seeds, jobIndex);
    return { seed: String(firstSeed + jobIndex), mayClimb: this.smokeRuns !== null };
  }
}
