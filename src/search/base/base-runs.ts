/**
 * Makes the extra runs that compare one run of the changed code with the base version. The runs are cached, because all
 * findings of that run share them.
 */

import { getOrCreate } from '../../base/maps.ts';
import type { GeneratedScenario, Plan } from '../../chaos/index.ts';
import { type FindingKey, includesKey } from '../../contract/finding-key.ts';
import type { Base } from '../../harness/base.ts';
import { planOf, withGenerated } from '../../harness/generated.ts';
import { type ExecutedRun, type PreparedScenario, prepareWith, runOptionsOf } from '../../harness/prepare.ts';
import type { Experiment, Experiments, Observed } from '../../judge/base.ts';
import { type Finding, isCutShort, keysOf } from '../../judge/index.ts';
import { countIn, type Symptom } from '../../judge/symptom.ts';
import { finalCrashName, type RunOptions, type RunResult, runWithDetails, SetupError } from '../../run/index.ts';
import { onlyTests } from '../../scenario/only-tests.ts';
import { scheduleOfSeed } from '../../simulator/random/index.ts';

export interface BaseRunsOptions extends Pick<RunOptions, 'onProgress'> {
  readonly base: Base;
  readonly ran: ExecutedRun;
  /** For a run of the test plan: for each of its tests, a scenario with only that test. */
  readonly scenariosAlone?: ReadonlyMap<string, GeneratedScenario> | undefined;
  /** Called before each extra run that the comparison with the base version makes. */
  onExtraRun(): void;
}

/** Why a scenario cannot run, or why its run cannot be compared. */
interface Obstacle {
  readonly reason: string;
}

/** Runs one scenario with the nth seed derived from the original run's seed. 0 is the original seed itself. */
type Variations = (nth: number) => RunResult | Obstacle;

interface Sides {
  readonly change: Variations;
  readonly base: Variations;
}

const plansOfBases = new WeakMap<Base, Plan>();

export class BaseRuns {
  /** Why the most recent unusable run of the base version could not be compared. */
  lastObstacle = 'the base has no result';
  readonly #options: BaseRunsOptions;
  readonly #runsOfBase = new Set<RunResult>();
  /** The cached runs of both versions, by test name. The key null stands for the entire run, with all its tests. */
  readonly #sides = new Map<string | null, Sides>();
  /** Cached runs of the base version with the fault at another step, by the test's name in the base's test plan. */
  readonly #steps = new Map<string, Variations>();

  constructor(options: BaseRunsOptions) {
    this.#options = options;
  }

  /** Repeats the run on the base. @throws SetupError if the base does not work even without a fault. */
  rejectBrokenBase(): void {
    const repeated = this.#sidesOf(null).base(0);
    if (!('reason' in repeated)) {
      rejectBroken(repeated);
      return;
    }
    // The base may be broken, or may only lack a program that the scenario names. To distinguish these cases, run a
    // minimal scenario that names no program.
    const { data, scenario } = this.#options.ran.prepared;
    const rooms = scenario.topology.rooms.map(({ name }) => name);
    const script = this.#options.base.scenarioOf({
      guarantees: data.guarantees,
      topology: { rooms },
      workload: { broadcasts: 2 },
    });
    if ('reason' in script) return;
    const run = this.#run(script, 0);
    if ('reason' in run) throw brokenBase(`cannot run: ${run.reason}`);
    rejectBroken(run);
  }

  experimentsFor(symptom: Symptom): Pick<Experiments, 'first' | 'alone' | 'whole' | 'atOwnStep'> {
    const { result, prepared } = this.#options.ran;
    const { tests } = prepared.scenario;
    const whole = this.#experimentOf(this.#sidesOf(null), symptom);
    // A finding during startup or the final reads belongs to no test. Use the first test then, because any test's run
    // includes these phases.
    const test = tests.find((name) => name === symptom.test) ?? tests[0];
    const hasOthers = test !== undefined && tests.length > 1;
    const alone = hasOthers ? this.#experimentOf(this.#sidesOf(test), symptom) : whole;
    return {
      first: { change: countIn(result, symptom), base: whole.onBase(0) },
      alone,
      whole: hasOthers ? whole : undefined,
      atOwnStep: () => this.#atOwnStep(symptom, alone),
    };
  }

  /** Whether any run of the base version so far has had a finding with this key. */
  hasBaseShown(key: FindingKey): boolean {
    return [...this.#runsOfBase].some((run) => includesKey(keysOf(run), key));
  }

  #experimentOf({ change, base }: Sides, symptom: Symptom): Experiment {
    return {
      onChange: (nth) => {
        const observed = this.#observe(change(nth), symptom);
        return typeof observed === 'number' ? observed : null;
      },
      onBase: (nth) => this.#observeBase(base(nth), symptom),
    };
  }

  #sidesOf(test: string | null): Sides {
    return getOrCreate(this.#sides, test, () => {
      const { ran, base } = this.#options;
      const change = test === null ? ran.prepared : this.#scenarioAlone(test);
      return { change: this.#variationsOf(change), base: this.#variationsOf(base.scenarioOf(change.data)) };
    });
  }

  /**
   * Returns the scenario with only this test. If that is invalid, e.g. because the test edits a message of an earlier
   * test, returns the scenario with all tests.
   */
  #scenarioAlone(test: string): PreparedScenario {
    const { prepared } = this.#options.ran;
    const generated = this.#options.scenariosAlone?.get(test);
    if (generated !== undefined) return withGenerated(prepared, generated);
    return prepareWith(prepared, onlyTests(prepared.data, [test])) ?? prepared;
  }

  /**
   * Looks for the same finding in the base version with the fault injected at a different step, such as another send.
   * Step numbers shift between versions: one added query moves a bug from a server's second send to its third.
   */
  #atOwnStep(symptom: Symptom, alone: Experiment): Experiment | undefined {
    const steps = this.#stepsLike(symptom.test).flatMap(([test, variations]) => {
      const onBase = (nth: number) => this.#observeBase(variations(nth), { ...symptom, test });
      const count = onBase(1);
      return count === null ? [] : { onBase, count };
    });
    const [worst] = steps.sort((one, other) => other.count - one.count);
    if (worst === undefined) return undefined;
    const atSameStep = alone.onBase(1);
    return atSameStep === null || worst.count > atSameStep ? { ...alone, onBase: worst.onBase } : undefined;
  }

  #stepsLike(test: string | null): readonly (readonly [string, Variations])[] {
    const { base, ran, scenariosAlone, onProgress, onExtraRun } = this.#options;
    const isTriggered = ran.prepared.scenario.faults.some((rule) => rule.test === test && rule.timing.kind === 'after');
    if (test === null || !isTriggered || scenariosAlone === undefined) return [];
    onExtraRun();
    const plan = getOrCreate(plansOfBases, base, () => planOf(base.prepared, { onProgress }));
    return plan.stepsLike(withRenames(test, base.renames)).map((name) => {
      const create = () => this.#variationsOf(withGenerated(base.prepared, plan.scenarioOf([name])));
      return [name, getOrCreate(this.#steps, name, create)];
    });
  }

  #variationsOf(script: PreparedScenario | Obstacle): Variations {
    if ('reason' in script) return () => script;
    const runs = new Map<number, RunResult | Obstacle>();
    return (nth) => getOrCreate(runs, nth, () => this.#run(script, nth));
  }

  #run(script: PreparedScenario, nth: number): RunResult | Obstacle {
    const { ran, onProgress, onExtraRun } = this.#options;
    const { seed } = ran.result;
    const options = runOptionsOf(script, scheduleOfSeed(nth === 0 ? seed : `${seed}-v${nth}`));
    onExtraRun();
    try {
      return runWithDetails({ ...options, keepGoing: ran.details.keepGoing, onProgress }, {}).result;
    } catch (error) {
      if (error instanceof SetupError) return { reason: error.message };
      throw error;
    }
  }

  #observeBase(run: RunResult | Obstacle, symptom: Symptom): Observed {
    if (!('reason' in run)) this.#runsOfBase.add(run);
    const observed = this.#observe(run, symptom);
    if (typeof observed === 'number') return observed;
    this.lastObstacle = observed.reason;
    return null;
  }

  /** Counts the finding in the run. A count of 0 is valid only if the run got as far as the original run. */
  #observe(run: RunResult | Obstacle, symptom: Symptom): number | Obstacle {
    if ('reason' in run) return run;
    const original = this.#options.ran.result;
    if (run.deliveries === 0 && original.deliveries > 0) return { reason: `it delivers nothing${causeOf(run)}` };
    const count = countIn(run, symptom);
    if (count > 0) return count;
    if (endsEarlier(run, original) || !hasReached(run, symptom)) return { reason: `its run ends early${causeOf(run)}` };
    const waitedFor = run.tests.find(({ name }) => name === symptom.test)?.waitedFor;
    return waitedFor ? { reason: `it never gets past waiting for ${waitedFor}` } : 0;
  }
}

/** Whether the run was cut short before the point at which the original ends. */
function endsEarlier(run: RunResult, original: RunResult): boolean {
  if (!isCutShort(run)) return false;
  if (run.limit !== null || !isCutShort(original)) return true;
  const last = run.tests.at(-1)?.name;
  if (original.tests.slice(0, -1).some(({ name }) => name === last)) return true;
  const hasSameTests = run.tests.length === original.tests.length;
  return hasSameTests && run.counts.ledger.delivered < original.counts.ledger.delivered;
}

function hasReached({ tests, finalReads }: RunResult, { test }: Symptom): boolean {
  if (test === finalCrashName) return finalReads?.hasCrashedServers === true;
  return test === null || tests.some(({ name }) => name === test);
}

/**
 * Describes why a run ended early: a limit, or else a finding such as a crash, or else the last finding. The last
 * finding is the least informative, because it usually says only that the run is stuck.
 */
function causeOf({ limit, findings }: RunResult): string {
  const cause: Pick<Finding, 'description' | 'notes'> | undefined =
    limit ?? findings.find(({ kind }) => kind === undefined) ?? findings.at(-1);
  return cause === undefined ? '' : `: ${[cause.description, ...(cause.notes ?? [])].join('; ')}`;
}

/** Throws if the base version delivers nothing even without faults. Any change would look no worse than such a base. */
function rejectBroken(run: RunResult): void {
  if (run.deliveries > 0 || run.findings.length === 0) return;
  if (run.findings.every(({ faults }) => faults.length > 0)) return;
  throw brokenBase(`delivers nothing, even without a fault${causeOf(run)}`);
}

function brokenBase(problem: string): SetupError {
  const remedy = 'Install and build the checkout that --base names, or search without that option';
  return new SetupError(`the base ${problem}. ${remedy}`, []);
}

/** Applies program renames to a test's name, whose segments may name a program (`db`) or an instance of it (`db2`). */
function withRenames(test: string, renames: Base['renames']): string {
  const renamed = (part: string) => {
    const [, program = part, instance = ''] = /^(.+?)(\d*)$/.exec(part) ?? [];
    return renames.get(part) ?? (renames.get(program) ?? program) + instance;
  };
  return test.split('/').map(renamed).join('/');
}
