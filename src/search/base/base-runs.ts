/**
 * Makes the extra runs that compare one run of the changed code with the base version. The runs are cached, because all
 * findings of that run share them.
 */

import { getOrCreate } from '../../base/maps.ts';
import { distinctKeys, type FindingKey, includesKey } from '../../contract/finding-key.ts';
import { type Experiments, trialVariations } from '../../judge/base.ts';
import type { BaseFacts } from '../../judge/comparison.ts';
import { type Finding, isCutShort, isHalted, keysOf } from '../../judge/index.ts';
import { knownWaiver } from '../../judge/known.ts';
import type { Experiment, Observed } from '../../judge/series.ts';
import { countIn, type Symptom, symptomOf } from '../../judge/symptom.ts';
import { finalCrashName, type RunOptions, type RunResult, runWithDetails, SetupError } from '../../run/index.ts';
import { onlyTests } from '../../scenario/only-tests.ts';
import { scheduleOfSeed } from '../../simulator/random/index.ts';
import type { Base } from '../load/base.ts';
import { planOf, withGenerated } from '../load/generated.ts';
import {
  type ExecutedRun,
  type PreparedScenario,
  prepareWith,
  runOptionsOf,
  withShortTimeLimit,
} from '../load/prepare.ts';
import type { GeneratedScenario, Plan } from '../plan/index.ts';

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
  readonly #options: BaseRunsOptions;
  readonly #runsOfBase = new Set<RunResult>();
  /** By the findings of a symptom: why the latest unusable run of the base could not test it. */
  readonly #obstacles = new Map<readonly Finding[], string>();
  /** By test: how the base halts in it. */
  readonly #fixedHalts = new Map<string | null, string>();
  /** The cached runs of both versions, by test name. The key null stands for the entire run, with all its tests. */
  readonly #sides = new Map<string | null, Sides>();
  /** Cached runs of the base version with the fault at another step, by the test's name in the base's test plan. */
  readonly #steps = new Map<string, Variations>();

  constructor(options: BaseRunsOptions) {
    this.#options = options;
  }

  /** Repeats the run on the base. Returns a reason if the base does not work even without a fault. */
  whyBroken(): string | undefined {
    const repeated = this.#sidesOf(null).base(0);
    if (!('reason' in repeated) && repeated.deliveries > 0) return undefined;
    // The base may only lack a program that the script names, or suffer from its faults. So try a script with neither.
    const { data, scenario } = this.#options.ran.prepared;
    const rooms = scenario.topology.rooms.map(({ name }) => name);
    const script = this.#options.base.scenarioOf({
      guarantees: data.guarantees,
      topology: { rooms },
      workload: { broadcasts: 2 },
    });
    if ('reason' in script) return undefined;
    const run = this.#run(script, script.scenario.seed);
    if ('reason' in run) return `cannot run: ${run.reason}`;
    return run.deliveries > 0 ? undefined : `delivers nothing, even without a fault${causeOf(run)}`;
  }

  /** `group` has the findings of one symptom. */
  experimentsFor(group: readonly Finding[]): Experiments {
    const { result, prepared } = this.#options.ran;
    const { tests, known } = prepared.scenario;
    const symptom = symptomOf(group, result, this.#options.base.renames);
    const experimentOf = ({ change, base }: Sides, testOfBase = symptom.test): Experiment => ({
      onChange: (nth) => countOrNull(observe(change(nth), symptom, result)),
      onBase: (nth) => {
        const observed = observe(base(nth), { ...symptom, test: testOfBase }, result);
        if (typeof observed !== 'number') this.#obstacles.set(group, observed.reason);
        return countOrNull(observed);
      },
    });
    // A finding during startup or the final reads belongs to no test. Use the first test then, because any test's run
    // includes these phases.
    const test = tests.find((name) => name === symptom.test) ?? tests[0] ?? null;
    const alone = this.#sidesOf(test);
    const whole = experimentOf(this.#sidesOf(null));
    return {
      first: { change: countIn(result, symptom), base: whole.onBase(0) },
      alone: experimentOf(alone),
      whole: tests.length > 1 ? whole : undefined,
      atStepsOfBase: () => this.#stepsLike(symptom.test).map(([name, base]) => experimentOf({ ...alone, base }, name)),
      isKnown: group.every((finding) => knownWaiver(known, finding) !== null),
      isHaltFixed: () => this.#checkForFixedHalt(test),
      countInAnyTest: () => this.#countInAnyTest(group, symptom),
    };
  }

  /** The messages that have a finding of this kind when the base repeats the run. */
  messagesAffectedBy({ kind }: Finding): ReadonlySet<string> {
    const repeated = this.#sidesOf(null).base(0);
    const alike = 'reason' in repeated ? [] : repeated.findings.filter((each) => each.kind === kind);
    return new Set(alike.flatMap(({ affectedMessageIds = [] }) => affectedMessageIds));
  }

  obstacleTo(group: readonly Finding[]): string | undefined {
    return this.#obstacles.get(group);
  }

  /** If the base has halted in the repeated run, checks whether the change has fixed that. */
  lookForFixedHalt(): void {
    const repeated = this.#sidesOf(null).base(0);
    if (halts(repeated)) this.#checkForFixedHalt(repeated.tests.at(-1)?.name ?? null);
  }

  facts(): BaseFacts {
    const fixedHalts = Array.from(this.#fixedHalts, ([test, description]) => ({ test, description }));
    return { keys: this.#keysOfBase(), fixedHalts };
  }

  #keysOfBase(): readonly FindingKey[] {
    const newNames = new Map(Array.from(this.#options.base.renames, ([name, oldName]) => [oldName, name]));
    const renamed = [...this.#runsOfBase].flatMap(keysOf).map((key) => {
      const program = key.program && newNames.get(key.program);
      return { key: program ? { ...key, program } : key };
    });
    return distinctKeys(renamed);
  }

  #countInAnyTest(group: readonly Finding[], symptom: Symptom): number {
    const keys = this.#keysOfBase();
    if (!group.every(({ key }) => includesKey(keys, key))) return 0;
    const countsIn = (run: RunResult) => run.findings.map(({ test }) => countIn(run, { ...symptom, test }));
    return Math.max(...[...this.#runsOfBase].flatMap(countsIn));
  }

  /** Whether the base halts in this test alone, and the change does not. If so, `facts` will list the test. */
  #checkForFixedHalt(test: string | null): boolean {
    const { result } = this.#options.ran;
    const hasChangeHalted = isCutShort(result) && (result.tests.at(-1)?.name ?? test) === test;
    if (hasChangeHalted) return false;
    const { change, base } = this.#sidesOf(test);
    const isFixed = trialVariations.every((nth) => halts(base(nth))) && finishes(change(1));
    const run = base(1);
    if (isFixed && halts(run)) this.#fixedHalts.set(test, endOf(run)?.description ?? 'its run ends early');
    return isFixed;
  }

  #sidesOf(test: string | null): Sides {
    const { ran, base } = this.#options;
    const only = ran.prepared.scenario.tests.length > 1 ? test : null;
    return getOrCreate(this.#sides, only, () => {
      const change = only === null ? ran.prepared : this.#scenarioAlone(only);
      return { change: this.#variationsOf(change), base: this.#variationsOfBase(base.scenarioOf(change.data)) };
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

  /** The tests of the base's own plan that inject the fault of this test, each at another step. */
  #stepsLike(test: string | null): readonly (readonly [string, Variations])[] {
    const { base, ran, scenariosAlone, onProgress, onExtraRun } = this.#options;
    const isTriggered = ran.prepared.scenario.faults.some((rule) => rule.test === test && rule.timing.kind === 'after');
    if (test === null || !isTriggered || scenariosAlone === undefined) return [];
    onExtraRun();
    const plan = getOrCreate(plansOfBases, base, () => planOf(base.prepared, { onProgress }));
    return plan.stepsLike(withRenames(test, base.renames)).map((name) => {
      const create = () => this.#variationsOfBase(withGenerated(base.prepared, plan.scenarioOf([name])));
      return [name, getOrCreate(this.#steps, name, create)];
    });
  }

  #variationsOfBase(script: PreparedScenario | Obstacle): Variations {
    if ('reason' in script) return () => script;
    const variations = this.#variationsOf(script);
    return (nth) => {
      const run = variations(nth);
      if (!('reason' in run)) this.#runsOfBase.add(run);
      return run;
    };
  }

  #variationsOf(script: PreparedScenario): Variations {
    const { seed } = this.#options.ran.result;
    const runs = new Map<number, RunResult | Obstacle>();
    return (nth) => getOrCreate(runs, nth, () => this.#run(script, nth === 0 ? seed : `${seed}-v${nth}`));
  }

  #run(script: PreparedScenario, seed: string): RunResult | Obstacle {
    const { ran, onProgress, onExtraRun } = this.#options;
    // Without findings to compare, a protocol's endless loop in the base is not worth the full time limit.
    const isBrief = ran.result.findings.length === 0 && script.scenario.programs === undefined;
    const options = runOptionsOf(isBrief ? withShortTimeLimit(script) : script, scheduleOfSeed(seed));
    onExtraRun();
    try {
      return runWithDetails({ ...options, keepGoing: ran.details.keepGoing, onProgress }, {}).result;
    } catch (error) {
      if (error instanceof SetupError) return { reason: error.message };
      throw error;
    }
  }
}

/** Counts the symptom in the run. A count of 0 is valid only if the run got as far as the original run. */
function observe(run: RunResult | Obstacle, symptom: Symptom, original: RunResult): number | Obstacle {
  if ('reason' in run) return run;
  if (run.deliveries === 0 && original.deliveries > 0) return { reason: `it delivers nothing${causeOf(run)}` };
  const count = countIn(run, symptom);
  if (count > 0) return count;
  if (endsEarlier(run, original) || !hasReached(run, symptom)) return { reason: `its run ends early${causeOf(run)}` };
  const waitedFor = run.tests.find(({ name }) => name === symptom.test)?.waitedFor;
  return waitedFor ? { reason: `it never gets past waiting for ${waitedFor}` } : 0;
}

function countOrNull(observed: number | Obstacle): Observed {
  return typeof observed === 'number' ? observed : null;
}

function halts(run: RunResult | Obstacle): run is RunResult {
  return !('reason' in run) && isHalted(run);
}

function finishes(run: RunResult | Obstacle): boolean {
  return !('reason' in run) && !isCutShort(run);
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
 * Returns why a run ended early: a limit, or else a finding such as a crash, or else the last finding. The last
 * finding is the least informative, because it usually says only that the run is stuck.
 */
function endOf({ limit, findings }: RunResult): Pick<Finding, 'description' | 'notes'> | undefined {
  return limit ?? findings.find(({ kind }) => kind === undefined) ?? findings.at(-1);
}

function causeOf(run: RunResult): string {
  const cause = endOf(run);
  return cause === undefined ? '' : `: ${[cause.description, ...(cause.notes ?? [])].join('; ')}`;
}

/** Applies program renames to a test's name, whose segments may name a program (`db`) or an instance of it (`db2`). */
function withRenames(test: string, renames: Base['renames']): string {
  const renamed = (part: string) => {
    const [, program = part, instance = ''] = /^(.+?)(\d*)$/.exec(part) ?? [];
    return renames.get(part) ?? (renames.get(program) ?? program) + instance;
  };
  return test.split('/').map(renamed).join('/');
}
