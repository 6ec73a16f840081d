/**
 * The jobs of one scenario, in order: under `chaos` the groups of its plan, and then seeds. The budget decides only
 * where the list ends.
 */
import { defined } from '../base/assert.ts';
import { itemAt } from '../base/lists.ts';
import { type Chaos, isMeant, type Plan, type Profile } from '../chaos/index.ts';
import { chaosOf, unknownSituationError } from '../harness/generated.ts';
import { asScenarioError, type PreparedScenario } from '../harness/prepare.ts';
import { SetupError } from '../run/index.ts';
import { decideGroup, type GroupContext } from './group-runs.ts';
import type { PlannedRun, PlanResults, SituationOutcome } from './results.ts';
import type { Job, JobRunner } from './seed-loop.ts';
import type { RunRequest } from './workers/seed-tasks.ts';

/**
 * A number of jobs for each scenario, or exactly these runs. `default`: the plan, and 100 seeds unless programs have a
 * plan. Undefined: no limit.
 */
export type JobBudget = number | readonly PlannedRun[] | 'default' | undefined;

export const defaultSeeds = 100;

export interface JobOptions {
  readonly seeds: JobBudget;
  /** Default: 1 for seeds, and the scenario's own seed for the plan. */
  readonly firstSeed?: number | undefined;
  /** Of the plan, only these situations, and those of its first run. */
  readonly situations?: readonly string[] | undefined;
  readonly listener: PlanListener;
}

export interface PlanListener {
  /** The plan is known, or one more of its situations is decided. */
  onPlan?(results: PlanResults): void;
}

export class Jobs {
  readonly testCase: number;
  readonly #prepared: PreparedScenario;
  readonly #options: JobOptions;
  /** Undefined without a plan. */
  readonly #chaos: Chaos | undefined;
  readonly #outcomes = new Map<string, SituationOutcome>();
  #plan: Plan | undefined;
  #profile: Profile | undefined;
  #size: number | undefined;
  /** The system has failed before its first situation, or its first run has no result. */
  #isHopeless = false;
  #onProfiled = () => {};
  #profiling: Promise<void> | undefined;

  constructor(testCase: number, prepared: PreparedScenario, options: JobOptions) {
    this.testCase = testCase;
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
    if (seeds !== 'default') return seeds ?? Number.POSITIVE_INFINITY;
    if (this.#chaos === undefined) return defaultSeeds;
    const endsWithPlan = this.#prepared.scenario.programs !== undefined || this.#options.situations !== undefined;
    return this.#groups.length + (endsWithPlan ? 0 : defaultSeeds) || 1;
  }

  /** Undefined without a plan. */
  results(): PlanResults | undefined {
    if (this.#plan === undefined) return undefined;
    const { entries } = this.#plan;
    const outcomes = entries.flatMap(({ name }) => this.#outcomes.get(name) ?? []);
    return { testCase: this.testCase, entries, outcomes, size: this.#size };
  }

  jobAt(jobIndex: number, limits: Pick<RunRequest, 'deadline' | 'finishesIfHealed'>): Job {
    const { seeds, firstSeed = 1 } = this.#options;
    const id = { testCase: this.testCase, jobIndex, ...limits };
    if (typeof seeds === 'object')
      return { ...id, run: (runner) => runner.attempt({ ...itemAt(seeds, jobIndex), ...id }) };
    if (this.#chaos !== undefined && jobIndex === 0) return this.#firstJob(id, this.#chaos);
    const group = this.#groups[jobIndex];
    if (group !== undefined) {
      const run = async (runner: JobRunner) => {
        const context = this.#contextOf(runner, id);
        await decideGroup(group, await context.attempt(group), context);
      };
      return { ...id, run, requestAlone: (name) => this.#requestOf([name], id) };
    }
    const seed = String(firstSeed + jobIndex - this.#groups.length);
    // A protocol's random run has a profiling run of its own, which belongs on a worker.
    const generated = this.#prepared.scenario.programs && this.#chaos?.randomRun(seed, this.#profile);
    return { ...id, run: (runner) => runner.attempt({ ...id, seed, generated }) };
  }

  get #groups(): readonly (readonly string[])[] {
    return this.#plan?.groups ?? [];
  }

  #firstJob(id: Omit<RunRequest, 'seed'>, chaos: Chaos): Job {
    this.#profiling = new Promise((resolve) => (this.#onProfiled = resolve));
    const run = async (runner: JobRunner) => {
      const attempt = await this.#measureProfile(runner, id, chaos).finally(() => {
        this.#profiling = undefined;
        this.#onProfiled();
      });
      const [group = []] = this.#groups;
      const context = this.#contextOf(runner, id);
      // The profile may rule out a situation of the first run, such as the crash of a job that has finished.
      const isOfGroup = attempt === undefined || attempt.request.planned?.join() === group.join();
      await decideGroup(group, isOfGroup ? attempt : await context.attempt(group), context);
    };
    // The first run may have had a situation that its profile rules out.
    const requestAlone = (name: string) => (this.#groups[0]?.includes(name) ? this.#requestOf([name], id) : undefined);
    return { ...id, measuresProfile: true, run, requestAlone };
  }

  async #measureProfile(runner: JobRunner, id: Omit<RunRequest, 'seed'>, chaos: Chaos) {
    this.#isHopeless = true;
    try {
      this.#plan = chaos.firstPlan();
    } catch (error) {
      if (!(error instanceof SetupError)) throw error;
      runner.reject(asScenarioError(error, this.#prepared));
      return undefined;
    }
    const measure = (plan: Plan) => {
      const [planned = []] = plan.groups;
      const { seed } = this.#prepared.scenario;
      return runner.attempt({ ...id, seed, planned, generated: plan.scenarioOf(planned), measuresProfile: true });
    };
    let attempt = await measure(this.#plan);
    if (
      attempt?.profile !== undefined &&
      attempt.result?.situations.length !== 0 &&
      chaos.hasGuessedWrong(attempt.profile)
    ) {
      this.#plan = chaos.firstPlan(attempt.profile);
      attempt = await measure(this.#plan);
    }
    if (attempt?.profile === undefined) return attempt;
    const { situations } = this.#options;
    this.#profile = attempt.profile;
    const whole = chaos.plan(attempt.profile);
    this.#size = whole.entries.length;
    this.#plan = situations
      ? chaos.plan(attempt.profile, (name) => situations.some((given) => isMeant(name, given)))
      : whole;
    this.#isHopeless = attempt.result?.situations.length === 0;
    const error = situations && unknownSituationError(situations, whole);
    if (error !== undefined && !this.#isHopeless) runner.reject(error);
    this.#report();
    return attempt;
  }

  #requestOf(planned: readonly string[], id: Omit<RunRequest, 'seed'>): RunRequest {
    const seed = String(this.#options.firstSeed ?? this.#prepared.scenario.seed);
    return { ...id, seed, planned, generated: defined(this.#plan, 'the plan').scenarioOf(planned) };
  }

  #contextOf(runner: JobRunner, id: Omit<RunRequest, 'seed'>): GroupContext {
    return {
      effectOf: (name) => defined(this.#plan, 'the plan').effectOf(name),
      attempt: (planned) => runner.attempt(this.#requestOf(planned, id)),
      settle: (outcome) => {
        this.#outcomes.set(outcome.name, { ...outcome, testCase: id.testCase, jobIndex: id.jobIndex });
        this.#report();
      },
    };
  }

  #report(): void {
    const results = this.results();
    if (results !== undefined) this.#options.listener.onPlan?.(results);
  }
}
