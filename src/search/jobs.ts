/**
 * The jobs of one scenario, in order: under `chaos` those of its plan, and else seeds. The budget decides only
 * where the list ends.
 */
import { defined } from '../base/assert.ts';
import { itemAt } from '../base/lists.ts';
import { type Chaos, type Plan, type Profile, type Stage, withTrial } from '../chaos/index.ts';
import { chaosOf, unknownTestError } from '../harness/generated.ts';
import { asScenarioError, type PreparedScenario } from '../harness/prepare.ts';
import { SetupError } from '../run/index.ts';
import { decideGroup, type GroupContext } from './group-runs.ts';
import type { Attempt, Job, JobRunner } from './job.ts';
import type { PlannedRun, PlanResults, TestOutcome } from './results.ts';
import type { RunRequest } from './workers/seed-tasks.ts';

/**
 * A number of jobs for each scenario, or exactly these runs. `default`: the plan's own budget, or else 100 seeds.
 * Undefined: no limit.
 */
export type JobBudget = number | readonly PlannedRun[] | 'default' | undefined;

export const defaultSeeds = 100;

export interface JobOptions {
  readonly hasBase?: boolean;
  readonly seeds: JobBudget;
  /** Default: 1 for seeds, and the scenario's own seed for the plan. */
  readonly firstSeed?: number | undefined;
  /** Of the plan, only these tests or stages, and the tests of its first job. */
  readonly tests?: readonly string[] | undefined;
  readonly listener: PlanListener;
}

export interface PlanListener {
  /** The plan is known, or one more of its tests is decided. */
  onPlan?(results: PlanResults): void;
}

export class Jobs {
  readonly suite: number;
  readonly #prepared: PreparedScenario;
  readonly #options: JobOptions;
  /** Undefined without a plan. */
  readonly #chaos: Chaos | undefined;
  readonly #outcomes = new Map<string, TestOutcome>();
  #plan: Plan | undefined;
  #profile: Profile | undefined;
  #totals: PlanResults['totals'];
  #omissions: readonly string[] = [];
  /** The system has failed before its first test, or its first run has no result. */
  #isHopeless = false;
  #onProfiled = () => {};
  #profiling: Promise<void> | undefined;

  constructor(suite: number, prepared: PreparedScenario, options: JobOptions) {
    this.suite = suite;
    this.#prepared = prepared;
    this.#options = options;
    const hasPlan = prepared.scenario.chaos !== undefined && typeof options.seeds !== 'object';
    this.#chaos = hasPlan ? chaosOf(prepared) : undefined;
  }

  /** Later jobs are unknown until this resolves. */
  get profiling(): Promise<void> | undefined {
    return this.#profiling;
  }

  /** Each shard needs the profile, and so makes the first job. */
  get sharesFirstJob(): boolean {
    return this.#chaos !== undefined;
  }

  get count(): number {
    const { seeds } = this.#options;
    if (this.#isHopeless) return 1;
    if (typeof seeds === 'object') return seeds.length;
    if (seeds === 'default') return this.#chaos === undefined ? defaultSeeds : (this.#plan?.defaultJobCount ?? 1);
    return Math.min(seeds ?? Number.POSITIVE_INFINITY, this.#plan?.jobCount ?? Number.POSITIVE_INFINITY);
  }

  /** Undefined without a plan. */
  results(): PlanResults | undefined {
    if (this.#plan === undefined) return undefined;
    const { entries, defaultJobCount, smokeBeyondLimits } = this.#plan;
    const defaultSize = entries.filter(({ job }) => job < defaultJobCount).length;
    const outcomes = entries.flatMap(({ name }) => this.#outcomes.get(name) ?? []);
    const { suite, count } = this;
    const selection = this.#options.tests;
    const ofWholePlan = { totals: this.#totals, omissions: this.#omissions };
    const jobCount = Number.isFinite(count) ? count : undefined;
    return { suite, entries, outcomes, smokeBeyondLimits, ...ofWholePlan, selection, defaultSize, jobCount };
  }

  jobAt(jobIndex: number, limits: Pick<RunRequest, 'deadline' | 'finishesIfHealed'>): Job {
    const { seeds, firstSeed = 1 } = this.#options;
    const id = { suite: this.suite, jobIndex, ...limits };
    if (typeof seeds === 'object')
      return { ...id, run: (runner) => runner.attempt({ ...itemAt(seeds, jobIndex), ...id }) };
    if (this.#chaos !== undefined && jobIndex === 0) return this.#firstJob(id, this.#chaos);
    const job = this.#plan?.jobAt(jobIndex) ?? { randomRun: jobIndex };
    if ('names' in job) {
      const seed = this.#seedOf(job.seedOffset);
      const run = async (runner: JobRunner) => {
        const context = this.#contextOf(runner, { ...id, seed });
        await decideGroup(job.names, await context.attempt(job.names), context);
      };
      return { ...id, run, requestAlone: (name) => this.#requestOf([name], { ...id, seed }) };
    }
    const seed = String(firstSeed + job.randomRun);
    // A protocol's random run has a profiling run of its own, which belongs on a worker.
    const generated = this.#prepared.scenario.programs && this.#chaos?.randomRun(seed, this.#profile);
    return { ...id, run: (runner) => runner.attempt({ ...id, seed, generated }) };
  }

  /** Each run of the plan has a seed of its own, so that no two begin with the same leader and timing by construction. */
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
        // The profile may rule out a test of the first run, such as the crash of a job that has finished.
        const isOfGroup = attempt.request.planned?.join() === group.join();
        await decideGroup(group, isOfGroup ? attempt : await context.attempt(group), context);
      }
    };
    // The first run may have had a test that its profile rules out.
    const requestAlone = (name: string) =>
      this.#plan?.profilingGroups.flat().includes(name) ? this.#requestOf([name], request) : undefined;
    return { ...id, measuresProfile: true, run, requestAlone };
  }

  /** Returns the run of each profiling group. The list ends early if the search does. */
  async #measureProfile(runner: JobRunner, id: Omit<RunRequest, 'seed'>, chaos: Chaos): Promise<readonly Attempt[]> {
    this.#isHopeless = true;
    const attemptGroup = (plan: Plan, index: number) => {
      const planned = itemAt(plan.profilingGroups, index);
      const { seed } = this.#prepared.scenario;
      return runner.attempt({
        ...id,
        seed,
        planned,
        ...this.#scenariosOf(planned, plan),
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
      const trial = await attemptGroup(ofFirstJob, attempts.length);
      if (trial === undefined) break;
      attempts.push(trial);
      profile = withTrial(profile, names, trial);
    }
    this.#isHopeless = first.result?.tests.length === 0;
    const whole = this.#adopt(profile, chaos);
    // If the search has ended before a trial, the plan lacks the tests that depend on that trial.
    const isComplete = !this.#isHopeless && attempts.length === ofFirstJob.profilingGroups.length;
    const { tests } = this.#options;
    const error = tests && unknownTestError(tests, whole);
    if (error !== undefined && isComplete) runner.reject(error);
    return attempts;
  }

  /** Returns the plan without a selection. */
  #adopt(profile: Profile, chaos: Chaos): Plan {
    const { tests } = this.#options;
    const whole = chaos.plan(profile);
    this.#profile = profile;
    this.#plan = tests ? chaos.plan(profile, tests) : whole;
    this.#totals = totalsOf(whole);
    this.#omissions = this.#isHopeless ? [] : whole.omissions;
    this.#report();
    return whole;
  }

  #requestOf(planned: readonly string[], request: RunRequest): RunRequest {
    return { ...request, planned, ...this.#scenariosOf(planned, defined(this.#plan, 'the plan')) };
  }

  #scenariosOf(planned: readonly string[], plan: Plan): Pick<RunRequest, 'generated' | 'scenariosAlone'> {
    const generated = plan.scenarioOf(planned);
    if (!this.#options.hasBase) return { generated };
    return { generated, scenariosAlone: new Map(planned.map((name) => [name, plan.scenarioOf([name])])) };
  }

  #contextOf(runner: JobRunner, id: RunRequest): GroupContext {
    const plan = defined(this.#plan, 'the plan');
    return {
      isInStartup: (name) => plan.isInStartup(name),
      attempt: (planned) => runner.attempt(this.#requestOf(planned, id)),
      settle: (outcome) => {
        this.#outcomes.set(outcome.name, { ...outcome, suite: id.suite, jobIndex: id.jobIndex });
        this.#report();
      },
    };
  }

  #report(): void {
    const results = this.results();
    if (results !== undefined) this.#options.listener.onPlan?.(results);
  }
}

function totalsOf({ entries }: Plan): PlanResults['totals'] {
  const totalOf = (stage: Stage) => {
    const own = entries.filter((entry) => entry.stage === stage);
    return { count: own.length, costUs: own.reduce((sum, { costUs }) => sum + costUs, 0) };
  };
  return { smoke: totalOf('smoke'), steps: totalOf('steps'), pairs: totalOf('pairs') };
}
