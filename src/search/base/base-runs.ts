/** Makes the runs that compare one run of a change with the base. Its findings share them, so each is made once. */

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
  /** For a run of the plan: the scenario of each test by itself. */
  readonly scenariosAlone?: ReadonlyMap<string, GeneratedScenario> | undefined;
  /** Called before each run. */
  onControlRun(): void;
}

/** Why a script cannot run. */
interface Obstacle {
  readonly reason: string;
}

/** Gives the run of a variation. 0 has the seed of the original run. */
type Variations = (nth: number) => RunResult | Obstacle;

interface Sides {
  readonly change: Variations;
  readonly base: Variations;
}

const plansOfBases = new WeakMap<Base, Plan>();

export class BaseRuns {
  /** Why the latest run of the base without an answer has none. */
  lastObstacle = 'the base has no result';
  readonly #options: BaseRunsOptions;
  readonly #runsOfBase = new Set<RunResult>();
  /** By test. Null stands for the whole run. */
  readonly #sides = new Map<string | null, Sides>();
  /** By the test's name in the base's plan. */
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
    // Only a script that fits each base tells a broken base from one that lacks a program.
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
    // The boot and the final reads are part of every run.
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

  /** Whether a run of the base has shown this key so far. */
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

  /** A written test may need another one, as when it edits an earlier message. It then keeps the whole script. */
  #scenarioAlone(test: string): PreparedScenario {
    const { prepared } = this.#options.ran;
    const generated = this.#options.scenariosAlone?.get(test);
    if (generated !== undefined) return withGenerated(prepared, generated);
    return prepareWith(prepared, onlyTests(prepared.data, [test])) ?? prepared;
  }

  /** One more query moves a bug from the second send of a server to its third. */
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
    const { base, ran, scenariosAlone, onProgress, onControlRun } = this.#options;
    const isTriggered = ran.prepared.scenario.faults.some((rule) => rule.test === test && rule.timing.kind === 'after');
    if (test === null || !isTriggered || scenariosAlone === undefined) return [];
    onControlRun();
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
    const { ran, onProgress, onControlRun } = this.#options;
    const { seed } = ran.result;
    const options = runOptionsOf(script, scheduleOfSeed(nth === 0 ? seed : `${seed}-v${nth}`));
    onControlRun();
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

  /** A run without the finding counts only if it has come as far as the original run. */
  #observe(run: RunResult | Obstacle, symptom: Symptom): number | Obstacle {
    if ('reason' in run) return run;
    const original = this.#options.ran.result;
    if (run.deliveries === 0 && original.deliveries > 0) return { reason: `it delivers nothing${causeOf(run)}` };
    const count = countIn(run, symptom);
    if (count > 0) return count;
    if (endsEarlier(run, original) || !hasReached(run, symptom)) return { reason: `its run ends early${causeOf(run)}` };
    const waitedFor = run.tests.find(({ name }) => name === symptom.test)?.waitedFor;
    return waitedFor ? { reason: `it waits in vain for ${waitedFor}` } : 0;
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

/** A crash says more than that the run is stuck, which is its last finding. */
function causeOf({ limit, findings }: RunResult): string {
  const cause: Pick<Finding, 'description' | 'notes'> | undefined =
    limit ?? findings.find(({ kind }) => kind === undefined) ?? findings.at(-1);
  return cause === undefined ? '' : `: ${[cause.description, ...(cause.notes ?? [])].join('; ')}`;
}

/** A base that never works would exempt a change that is stuck, or loses messages. */
function rejectBroken(run: RunResult): void {
  if (run.deliveries > 0 || run.findings.length === 0) return;
  if (run.findings.every(({ faults }) => faults.length > 0)) return;
  throw brokenBase(`delivers nothing, even without a fault${causeOf(run)}`);
}

function brokenBase(problem: string): SetupError {
  const remedy = 'Install and build the checkout that --base names, or search without that option';
  return new SetupError(`the base ${problem}. ${remedy}`, []);
}

/** A part of a test's name may be a program, or one of its instances. */
function withRenames(test: string, renames: Base['renames']): string {
  const renamed = (part: string) => {
    const [, program = part, instance = ''] = /^(.+?)(\d*)$/.exec(part) ?? [];
    return renames.get(part) ?? (renames.get(program) ?? program) + instance;
  };
  return test.split('/').map(renamed).join('/');
}
