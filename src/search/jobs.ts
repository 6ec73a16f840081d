/**
 * The jobs of one scenario, in order: under `chaos` the groups of its plan, and then seeds. The budget decides only
 * where the list ends.
 */
import { defined } from '../base/assert.ts';
import { itemAt } from '../base/lists.ts';
import { type Chaos, isMeant, type Plan, type Profile } from '../chaos/index.ts';
import { chaosOf, unknownSituationError } from '../harness/generated.ts';
import { asScenarioError, type PreparedScenario } from '../harness/prepare.ts';
import { missingEffect, withQuestions } from '../judge/index.ts';
import { SetupError } from '../run/index.ts';
import { decideGroup, factsOfSituation, type GroupContext } from './group-runs.ts';
import type { PlannedRun, PlanResults, SituationOutcome } from './results.ts';
import type { Attempt, Job, JobRunner } from './seed-loop.ts';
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
      return { ...id, run: (runner) => this.#runSeed(runner, { ...itemAt(seeds, jobIndex), ...id }) };
    if (this.#chaos !== undefined && jobIndex === 0) return this.#firstJob(id, this.#chaos);
    const group = this.#groups[jobIndex];
    if (group !== undefined) {
      const context = (runner: JobRunner) => this.#contextOf(runner, id);
      return {
        ...id,
        run: async (runner) => decideGroup(group, await context(runner).attempt(group), context(runner)),
      };
    }
    const seed = String(firstSeed + jobIndex - this.#groups.length);
    // A protocol's random run has a profiling run of its own, which belongs on a worker.
    const generated = this.#prepared.scenario.programs && this.#chaos?.randomRun(seed, this.#profile);
    return { ...id, run: (runner) => this.#runSeed(runner, { ...id, seed, generated }) };
  }

  /** A seed, or one given situation. */
  async #runSeed(runner: JobRunner, request: RunRequest): Promise<void> {
    const attempt = await runner.attempt(request);
    if (attempt?.result === undefined) return;
    const { result } = attempt;
    const { effect, planned = [] } = request;
    const lacksFinding = effect !== undefined && result.findings.length === 0;
    if (lacksFinding) runner.amend(attempt, withQuestions(result, missingEffect(effect, factsOfSituation(result))));
    runner.record(attempt, { planned, cell: undefined });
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
      if (!isOfGroup) this.#recordDiscarded(runner, attempt);
      await decideGroup(group, isOfGroup ? attempt : await context.attempt(group), context);
    };
    return { ...id, measuresProfile: true, run };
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
      this.#recordDiscarded(runner, attempt);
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

  /** For a first run whose situations run again. */
  #recordDiscarded(runner: JobRunner, attempt: Attempt): void {
    if (attempt.result === undefined) return;
    runner.record(attempt, { planned: attempt.request.planned ?? [], cell: undefined });
  }

  #contextOf(runner: JobRunner, id: Omit<RunRequest, 'seed'>): GroupContext {
    const plan = this.#plan;
    const entryOf = (name: string) =>
      defined(
        plan?.entries.find((entry) => entry.name === name),
        'the entry of a situation',
      );
    const cellOf = (name: string) => ({ kind: entryOf(name).kind, program: entryOf(name).program });
    const seed = String(this.#options.firstSeed ?? this.#prepared.scenario.seed);
    return {
      effectOf: (name) => defined(plan, 'the plan').effectOf(name),
      attempt: (planned, mustFinish) => {
        const request = { ...id, seed, planned, generated: plan?.scenarioOf(planned) };
        return runner.attempt(mustFinish ? untimed(request) : request);
      },
      waiverOf: () => null,
      amend: runner.amend,
      blame: (attempt, name, kinds) => {
        const planned = [...new Set([name, ...(attempt.request.planned ?? [])])];
        runner.record(withFailures(attempt, kinds), { planned, cell: cellOf(name) });
      },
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

function withFailures(attempt: Attempt, kinds: readonly string[]): Attempt {
  return { ...attempt, failures: attempt.failures.filter(({ kind }) => kinds.includes(kind)) };
}

/** For a run that decides whether a finding is known. Only an interrupt and its timeout end it, and `--for` does not. */
function untimed(request: RunRequest): RunRequest {
  return { ...request, deadline: request.deadline.endingIn(Number.POSITIVE_INFINITY) };
}
