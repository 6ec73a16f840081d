/**
 * The list of one scenario's jobs: those of its test plan (`plan-jobs.ts`), or else one for each seed (`seed-jobs.ts`).
 * A smaller budget only shortens this list, and never changes its jobs.
 */

import type { Job, PlannedRun } from './job.ts';
import type { TimeLimits } from './load/deadline.ts';
import { type PlanResults, type Shard, unsharded } from './report.ts';

/**
 * The number of jobs for each scenario, or an exact list of runs. `default` depends on the scenario. Undefined means no
 * limit.
 */
export type JobBudget = number | readonly PlannedRun[] | 'default' | undefined;

export interface JobOptions {
  readonly seeds: JobBudget;
  /**
   * Default: 1 for random runs, and the scenario's own seed for the runs of the test plan. The runs that measure the
   * system profile always use the scenario's own seed.
   */
  readonly firstSeed?: number | undefined;
  /** Restricts the test plan to these tests or stages. The tests of the plan's first job always run. */
  readonly tests?: readonly string[] | undefined;
  /** Set for the base revision, which may lack a test of the change. */
  readonly skipsUnknownTests?: boolean;
  /** The part of the jobs that this machine runs. Undefined: all. */
  readonly shard: Shard | undefined;
  readonly listener: PlanListener;
}

export interface PlanListener {
  /** Called when the test plan has been built, and whenever one of its tests gets a verdict. */
  onPlan?(suite: number, results: PlanResults): void;
}

export interface Jobs {
  readonly suite: number;
  /** May build the whole plan, so a running search uses `has`. */
  readonly count: number;
  /** This shard's part of the requested jobs that are left. 0 if the budget has no limit. */
  readonly untakenCount: number;
  /** The number of random runs that a pass needs. Null if the search has a test plan, or no `chaos`. */
  readonly smokeRuns: number | null;
  readonly hasPlan: boolean;
  /** Whether neither the scenario's `chaos` nor the user has chosen the runs. */
  readonly hasDefaultSeeds: boolean;
  /** The seed of the next random run. Null if the caller has listed the runs. */
  readonly nextSeed: number | null;
  /** Set while the first job measures the system profile. Later jobs are unknown until the promise resolves. */
  readonly profiling: Promise<void> | undefined;
  /** Whether the budget includes this job. */
  has(jobIndex: number): boolean;
  /** Call this for each job in order, also for those of other shards. */
  take(jobIndex: number, limits: TimeLimits): Job;
  /**
   * Returns undefined if there is no test plan. A search that has stopped at a failure passes its last job, because other
   * workers may have gone on to later stages.
   */
  results(lastJobIndex: number): PlanResults | undefined;
}

export function countUntaken(jobs: Jobs, takenCount: number, { seeds, shard = unsharded }: JobOptions): number {
  if (seeds === undefined || !jobs.has(takenCount)) return 0;
  return Math.ceil((jobs.count - takenCount) / shard.of);
}
