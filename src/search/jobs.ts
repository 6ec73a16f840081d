/**
 * Lists the jobs of one scenario in order: those of its test plan if it has programs and the key `chaos`, or else one
 * job per seed. A smaller budget only shortens this list, and never changes its jobs.
 */

import { defined } from '../base/assert.ts';
import { itemAt } from '../base/lists.ts';
import { SetupError } from '../run/index.ts';
import type { Scenario } from '../scenario/index.ts';
import { decideGroup, type GroupContext } from './group-runs.ts';
import type { Attempt, Job, JobRunner, PlannedRun, RunRequest } from './job.ts';
import { runAndClimb } from './ladders.ts';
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
import { randomSearchOf, randomSearchRuns } from './random-search.ts';
import { isInShard, type PlanResults, type Shard, type TestOutcome, unsharded } from './report.ts';

/**
 * The number of jobs for each scenario, or an exact list of runs. `default` depends on the scenario. Undefined means no
 * limit.
 */
export type JobBudget = number | readonly PlannedRun[] | 'default' | undefined;

const defaultSeeds = 100;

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

type Overview = Pick<PlanResults, 'totals' | 'omissions'>;

/**
 * The number of jobs of a scenario. Undefined if a test plan decides it.
 *
 * @throws InputError if `tests` names a test that a protocol lacks.
 */
export function seedCountOf(scenario: Scenario, { seeds, tests }: Pick<JobOptions, 'seeds' | 'tests'>) {
  if (typeof seeds === 'object') return seeds.length;
  const limitOr = (usual: number) => (seeds === 'default' ? usual : (seeds ?? Number.POSITIVE_INFINITY));
  if (scenario.chaos === undefined) return limitOr(defaultSeeds);
  const search = randomSearchOf(scenario, tests);
  return search && Math.min(limitOr(randomSearchRuns.default), search.maxRuns);
}

export class Jobs {
  readonly suite: number;
  /** The number of random runs that a pass of a protocol needs. Null for any other search. */
  readonly smokeRuns: number | null;
  readonly #seedCount: number | undefined;
  readonly #prepared: PreparedScenario;
  readonly #options: JobOptions;
  /** Undefined if the search uses no test plan. */
  readonly #chaos: Chaos | undefined;
  readonly #outcomes = new Map<string, TestOutcome>();
  #plan: Plan | undefined;
  #profile: Profile | undefined;
  #ofSmokeStage: Overview = { totals: undefined, omissions: [] };
  /** Set once the search has asked for a job after the smoke tests, or the user has selected tests. */
  #ofWholePlan: Overview | undefined;
  /** Whether the system failed before its first test, or the first run has no result. No further jobs run then. */
  #isHopeless = false;
  #takenJobs = 0;
  #takenRandomRuns = 0;
  #onProfiled = () => {};
  #profiling: Promise<void> | undefined;

  constructor(suite: number, prepared: PreparedScenario, options: JobOptions) {
    this.suite = suite;
    this.#prepared = prepared;
    this.#options = options;
    const { scenario } = prepared;
    const randomSearch = typeof options.seeds === 'object' ? undefined : randomSearchOf(scenario, options.tests);
    this.smokeRuns = randomSearch?.smokeRuns ?? null;
    this.#seedCount = seedCountOf(scenario, options);
    this.#chaos = this.#seedCount === undefined ? chaosOf(prepared) : undefined;
  }

  /** Set while the first job measures the system profile. Later jobs are unknown until the promise resolves. */
  get profiling(): Promise<void> | undefined {
    return this.#profiling;
  }

  get hasPlan(): boolean {
    return this.#chaos !== undefined;
  }

  /** Whether neither the scenario's `chaos` nor the user has chosen the runs. */
  get hasDefaultSeeds(): boolean {
    return this.#options.seeds === 'default' && this.#prepared.scenario.chaos === undefined;
  }

  /** The seed of the next random run. Null if the caller has listed the runs. */
  get nextSeed(): number | null {
    const { seeds, firstSeed = 1 } = this.#options;
    return typeof seeds === 'object' ? null : firstSeed + this.#takenRandomRuns;
  }

  /** This shard's part of the requested jobs that are left. 0 if the budget has no limit. */
  get notTaken(): number {
    const { seeds, shard = unsharded } = this.#options;
    if (seeds === undefined || !this.has(this.#takenJobs)) return 0;
    return Math.ceil((this.count - this.#takenJobs) / shard.of);
  }

  /** Whether the budget includes this job. The first question about a job after the smoke tests builds the whole plan. */
  has(jobIndex: number): boolean {
    const { seeds } = this.#options;
    const plan = this.#plan;
    if (typeof seeds === 'number' && jobIndex >= seeds) return false;
    if (plan === undefined || this.#isHopeless) return jobIndex < this.count;
    if (jobIndex < plan.smokeJobCount) return true;
    this.#ofWholePlan ??= { totals: totalsOf(plan.entries, stages), omissions: plan.omissions };
    return jobIndex < this.count;
  }

  /** May build the whole plan, so a running search uses `has`. */
  get count(): number {
    const { seeds } = this.#options;
    if (this.#seedCount !== undefined) return this.#seedCount;
    if (this.#isHopeless) return 1;
    if (seeds === 'default') return this.#plan?.defaultJobCount ?? 1;
    const planned = this.#plan?.jobCount ?? Number.POSITIVE_INFINITY;
    return typeof seeds === 'number' ? Math.min(seeds, planned) : planned;
  }

  /**
   * Returns undefined if there is no test plan. A search that has stopped at a failure passes its last job, because other
   * workers may have gone on to later stages.
   */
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

  /** Call this for each job in order, also for those of other shards. */
  take(jobIndex: number, limits: TimeLimits): Job {
    const { seeds, firstSeed = 1 } = this.#options;
    const id = { suite: this.suite, jobIndex, ...limits };
    const isOwn = this.#isOwn(jobIndex);
    this.#takenJobs++;
    const runOf = (request: RunRequest) => (runner: JobRunner) =>
      request.mayClimb ? runAndClimb(runner, request, this.#prepared) : runner.attempt(request);
    if (typeof seeds === 'object') return { ...id, isOwn, run: runOf({ ...itemAt(seeds, jobIndex), ...id }) };
    if (this.#chaos !== undefined && jobIndex === 0) return this.#firstJob(id, this.#chaos);
    const job = this.#plan?.jobAt(jobIndex) ?? { randomRun: jobIndex };
    if ('names' in job) {
      const seed = this.#seedOf(job.seedOffset);
      const run = async (runner: JobRunner) => {
        const context = this.#contextOf(runner, { ...id, seed });
        await decideGroup(job.names, await context.attempt(job.names), context);
      };
      return { ...id, isOwn, run };
    }
    const seed = String(firstSeed + job.randomRun);
    this.#takenRandomRuns++;
    // Without a plan, the worker takes the case of the seed.
    const mayClimb = this.smokeRuns !== null;
    const run = (runner: JobRunner) =>
      runOf({ ...id, seed, mayClimb, case: this.#chaos?.randomRun(seed, this.#profile) })(runner);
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

  #firstJob(id: Omit<RunRequest, 'seed'>, chaos: Chaos): Job {
    this.#profiling = new Promise((resolve) => (this.#onProfiled = resolve));
    const request = { ...id, seed: this.#seedOf(0) };
    const run = async (runner: JobRunner) => {
      const attempts = await this.#measureProfile(runner, id, chaos).finally(() => {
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
  async #measureProfile(runner: JobRunner, id: Omit<RunRequest, 'seed'>, chaos: Chaos): Promise<readonly Attempt[]> {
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
    const plan = this.#adopt(profile, chaos);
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
  #adopt(profile: Profile, chaos: Chaos): Plan {
    const { tests } = this.#options;
    const plan = chaos.plan(profile, tests);
    const totals = totalsOf((tests ? chaos.plan(profile) : plan).smokeEntries, ['smoke']);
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
