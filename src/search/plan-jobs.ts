/**
 * The jobs of a test plan. The first job measures the system profile, from which the plan is built. Each later job is one
 * group of tests, or one random run.
 */

import { defined } from '../base/assert.ts';
import { itemAt } from '../base/lists.ts';
import { SetupError } from '../run/index.ts';
import { decideGroup, type GroupContext } from './group-runs.ts';
import type { Attempt, Job, JobRunner, RunRequest } from './job.ts';
import { countUntaken, type JobOptions, type Jobs } from './jobs.ts';
import type { TimeLimits } from './load/deadline.ts';
import { chaosOf, unknownTestError } from './load/generated.ts';
import { asScenarioError, type PreparedScenario } from './load/prepare.ts';
import {
  type Chaos,
  type Plan,
  type PlanEntry,
  type Profile,
  type Stage,
  stages,
  withProfilingRun,
} from './plan/index.ts';
import { isInShard, type PlanResults, type TestOutcome, unsharded } from './report.ts';

type Overview = Pick<PlanResults, 'totals' | 'omissions'>;

export class PlanJobs implements Jobs {
  readonly suite: number;
  readonly smokeRuns = null;
  readonly hasPlan = true;
  readonly hasDefaultSeeds = false;
  readonly #prepared: PreparedScenario;
  readonly #options: JobOptions;
  #takenCount = 0;
  readonly #chaos: Chaos;
  readonly #outcomes = new Map<string, TestOutcome>();
  #plan: Plan | undefined;
  #profile: Profile | undefined;
  #ofSmokeStage: Overview = { totals: undefined, omissions: [] };
  /** Set once the search has asked for a job after the smoke tests, or the user has selected tests. */
  #ofWholePlan: Overview | undefined;
  /** Whether the system failed before its first test, or the first run has no result. No further jobs run then. */
  #isHopeless = false;
  #takenRandomRuns = 0;
  #onProfiled = () => {};
  #profiling: Promise<void> | undefined;

  constructor(suite: number, prepared: PreparedScenario, options: JobOptions) {
    this.suite = suite;
    this.#prepared = prepared;
    this.#options = options;
    this.#chaos = chaosOf(prepared);
  }

  get profiling(): Promise<void> | undefined {
    return this.#profiling;
  }

  get untakenCount(): number {
    return countUntaken(this, this.#takenCount, this.#options);
  }

  get nextSeed(): number {
    return (this.#options.firstSeed ?? 1) + this.#takenRandomRuns;
  }

  /** The first question about a job after the smoke tests builds the whole plan. */
  has(jobIndex: number): boolean {
    const { seeds } = this.#options;
    const plan = this.#plan;
    if (typeof seeds === 'number' && jobIndex >= seeds) return false;
    if (plan === undefined || this.#isHopeless) return jobIndex < this.count;
    if (jobIndex < plan.smokeJobCount) return true;
    this.#ofWholePlan ??= { totals: totalsOf(plan.entries, stages), omissions: plan.omissions };
    return jobIndex < this.count;
  }

  get count(): number {
    const { seeds } = this.#options;
    if (this.#isHopeless) return 1;
    if (seeds === 'default') return this.#plan?.defaultJobCount ?? 1;
    const planned = this.#plan?.jobCount ?? Number.POSITIVE_INFINITY;
    return typeof seeds === 'number' ? Math.min(seeds, planned) : planned;
  }

  results(lastJobIndex = Number.POSITIVE_INFINITY): PlanResults | undefined {
    const plan = this.#plan;
    if (plan === undefined) return undefined;
    const { seeds, tests: selection } = this.#options;
    const endsInSmokeStage = selection === undefined && lastJobIndex < plan.smokeJobCount;
    const ofWholePlan = endsInSmokeStage ? undefined : this.#ofWholePlan;
    const entries = ofWholePlan ? plan.entries : plan.smokeEntries;
    const isCountOpen = seeds === 'default' && ofWholePlan === undefined && !this.#isHopeless;
    return {
      entries,
      outcomes: entries
        .flatMap(({ name }) => this.#outcomes.get(name) ?? [])
        .filter(({ job }) => job <= lastJobIndex && this.#isOwn(job)),
      smokeBeyondLimits: plan.smokeBeyondLimits,
      ...(ofWholePlan ?? this.#ofSmokeStage),
      selection,
      defaultSize: ofWholePlan && entries.filter(({ job }) => job < plan.defaultJobCount).length,
      jobCount: isCountOpen || !Number.isFinite(this.count) ? undefined : this.count,
    };
  }

  take(jobIndex: number, limits: TimeLimits): Job {
    const id = { suite: this.suite, jobIndex, ...limits };
    this.#takenCount++;
    if (jobIndex === 0) return this.#firstJob(id);
    const job = this.#plan?.jobAt(jobIndex) ?? { randomRun: jobIndex };
    if ('names' in job) {
      const seed = this.#seedOf(job.seedOffset);
      const run = async (runner: JobRunner) => {
        const context = this.#contextOf(runner, { ...id, seed });
        await decideGroup(job.names, await context.attempt(job.names), context);
      };
      return { ...id, isOwn: this.#isOwn(jobIndex), run };
    }
    const seed = String((this.#options.firstSeed ?? 1) + job.randomRun);
    this.#takenRandomRuns++;
    const run = (runner: JobRunner) =>
      runner.attempt({ ...id, seed, case: this.#chaos.randomRun(seed, this.#profile) });
    // Random runs are divided by seed, so that a shard has the same ones as its base, whose plan may be longer.
    return { ...id, isOwn: this.#isOwn(job.randomRun), run };
  }

  #isOwn(nth: number): boolean {
    return isInShard(nth, this.#options.shard ?? unsharded);
  }

  /** Each run of the test plan gets its own seed, so that the runs do not all start with the same leader and timing. */
  #seedOf(offset: number): string {
    const first = String(this.#options.firstSeed ?? this.#prepared.scenario.seed);
    if (offset === 0) return first;
    return String(offset + (/^[1-9]\d{0,11}$/.test(first) ? Number(first) : 0));
  }

  #firstJob(id: Omit<RunRequest, 'seed'>): Job {
    this.#profiling = new Promise((resolve) => (this.#onProfiled = resolve));
    const request = { ...id, seed: this.#seedOf(0) };
    const run = async (runner: JobRunner) => {
      const attempts = await this.#measureProfile(runner, id).finally(() => {
        this.#profiling = undefined;
        this.#onProfiled();
      });
      for (const [index, attempt] of attempts.entries()) {
        const context = this.#contextOf(runner, request);
        const group = this.#plan?.profilingGroups[index] ?? [];
        // The profiling run may include a test that turned out not to apply, such as crashing a program that has
        // already exited. The group then differs from that run, and needs a new run.
        const isOfGroup = attempt.request.planned?.join() === group.join();
        await decideGroup(group, isOfGroup ? attempt : await context.attempt(group), context);
      }
    };
    return { ...id, isOwn: this.#isOwn(0), measuresProfile: true, run };
  }

  /** Makes the runs that measure the system profile, one per group of tests. Returns fewer if the search ends early. */
  async #measureProfile(runner: JobRunner, id: Omit<RunRequest, 'seed'>): Promise<readonly Attempt[]> {
    const chaos = this.#chaos;
    this.#isHopeless = true;
    const attemptGroup = (plan: Plan, index: number) => {
      const planned = itemAt(plan.profilingGroups, index);
      const { seed } = this.#prepared.scenario;
      return runner.attempt({
        ...id,
        seed,
        planned,
        case: plan.caseOf(planned, seed),
        measuresProfile: true,
        beginsPlan: index === 0,
      });
    };
    try {
      this.#plan = chaos.firstPlan();
    } catch (error) {
      if (!(error instanceof SetupError)) throw error;
      runner.reject(asScenarioError(error, this.#prepared));
      return [];
    }
    let first = await attemptGroup(this.#plan, 0);
    const hasStarted = first?.result?.tests.length !== 0;
    if (first?.profile !== undefined && hasStarted && chaos.hasGuessedWrong(first.profile)) {
      this.#plan = chaos.firstPlan(first.profile);
      first = await attemptGroup(this.#plan, 0);
    }
    if (first?.profile === undefined) return first === undefined ? [] : [first];
    const ofFirstJob = chaos.plan(first.profile, []);
    const attempts = [first];
    let { profile } = first;
    for (const names of hasStarted ? ofFirstJob.profilingGroups.slice(1) : []) {
      const later = await attemptGroup(ofFirstJob, attempts.length);
      if (later === undefined) break;
      attempts.push(later);
      profile = withProfilingRun(profile, names, later);
    }
    this.#isHopeless = first.result?.tests.length === 0;
    const plan = this.#adopt(profile);
    // If the search ended before all profiling runs were made, the plan lacks the tests that depend on the missing
    // runs.
    const isComplete = !this.#isHopeless && attempts.length === ofFirstJob.profilingGroups.length;
    const { tests } = this.#options;
    // Only the suggestion for a wrong name needs the tests that are not selected.
    const error = tests && unknownTestError(tests, plan) && unknownTestError(tests, chaos.plan(profile));
    if (error !== undefined && isComplete && !this.#options.skipsUnknownTests) runner.reject(error);
    return attempts;
  }

  /** Begins the test plan for the measured profile. A report lists each selected test, even one that has not run. */
  #adopt(profile: Profile): Plan {
    const { tests } = this.#options;
    const plan = this.#chaos.plan(profile, tests);
    const totals = totalsOf((tests ? this.#chaos.plan(profile) : plan).smokeEntries, ['smoke']);
    this.#profile = profile;
    this.#plan = plan;
    this.#ofSmokeStage = { totals, omissions: this.#isHopeless ? [] : plan.smokeOmissions };
    this.#ofWholePlan = tests && { totals, omissions: this.#isHopeless ? [] : plan.omissions };
    this.#report();
    return plan;
  }

  #requestOf(planned: readonly string[], request: RunRequest): RunRequest {
    return { ...request, planned, case: defined(this.#plan, 'the plan').caseOf(planned, request.seed) };
  }

  #contextOf(runner: JobRunner, id: RunRequest): GroupContext {
    const plan = defined(this.#plan, 'the plan');
    return {
      isInStartup: (name) => plan.isInStartup(name),
      outweighsRun: (names) => plan.outweighsRun(names),
      attempt: (planned) => runner.attempt(this.#requestOf(planned, id)),
      settle: (outcome) => {
        this.#outcomes.set(outcome.name, { job: id.jobIndex, ...outcome });
        this.#report();
      },
    };
  }

  #report(): void {
    const results = this.results();
    if (results !== undefined) this.#options.listener.onPlan?.(this.suite, results);
  }
}

function totalsOf(entries: readonly PlanEntry[], builtStages: readonly Stage[]): PlanResults['totals'] {
  const totalOf = (stage: Stage) => {
    const own = entries.filter((entry) => entry.stage === stage);
    return { count: own.length, costUs: own.reduce((sum, { costUs }) => sum + costUs, 0) };
  };
  return Object.fromEntries(builtStages.map((stage) => [stage, totalOf(stage)]));
}
