/** Connects `chaos` to a loaded system: profiles the system, builds the test plan, and draws the case of a seed. */

import { doubtsOf } from '../../judge/index.ts';
import { type RunDetails, type RunOptions, runCase, type System } from '../../run/index.ts';
import type { FinishedRun } from '../../run/run.ts';
import { errorAt, InputError, type ScenarioError } from '../../scenario/errors.ts';
import { type Case, caseOf, type ParsedScenario, type Scenario } from '../../scenario/index.ts';
import { didYouMean } from '../../scenario/values/wording.ts';
import {
  Chaos,
  isMeant,
  measureProfile,
  type Plan,
  type Profile,
  randomStage,
  stages,
  withProfilingRun,
} from '../plan/index.ts';

type OnProgress = RunOptions['onProgress'];

export type ProfilingHooks = Pick<RunOptions, 'onProgress' | 'onMilestone'>;

/** The parts of a prepared scenario that `chaos` needs. */
type Source = System & Pick<ParsedScenario, 'statedKeys'>;

export function chaosOf({ code, scenario, statedKeys }: Source, onProgress?: OnProgress): Chaos {
  return new Chaos({ code, scenario, statedKeys, onProgress: whileProfiling(onProgress) });
}

/**
 * Returns the case that the scenario states, or a random one if the scenario has `chaos`. Drawing a case may need
 * profiling runs, which call the `hooks`.
 *
 * @throws SetupError if the scenario does not fit its system.
 */
export function caseOfSeed(prepared: Source, seed: string, hooks: ProfilingHooks = {}): Case {
  const { scenario, code } = prepared;
  if (scenario.chaos === undefined) return caseOf(scenario, seed);
  const profile = code.cost.needsPlan ? profileOf(prepared, hooks) : undefined;
  return chaosOf(prepared, hooks.onProgress).randomRun(seed, profile);
}

interface ProfilingRun {
  readonly seed: string;
  readonly planned: readonly string[];
  readonly case: Case;
}

interface Profiling {
  readonly profile: Profile;
  readonly flawedRuns: readonly ProfilingRun[];
}

const profiles = new WeakMap<Scenario, Profiling>();

/** Whether this thread has started the programs, to measure their profile. */
export function hasProfile({ scenario }: Source): boolean {
  return profiles.has(scenario);
}

/**
 * Measures the system profile by running the test plan's profiling runs, and caches it for this thread. A search does
 * not need this, because its own first job measures the profile.
 *
 * @throws SetupError if the scenario does not fit its system.
 */
export function profileOf(prepared: Source, hooks?: ProfilingHooks): Profile {
  return profilingOf(prepared, hooks).profile;
}

/** The profiling runs that had a finding or a doubt. Every run counts, so a verdict must include them. */
export function flawedProfilingRuns(prepared: Source): readonly ProfilingRun[] {
  return profilingOf(prepared).flawedRuns;
}

function profilingOf(prepared: Source, { onProgress, onMilestone }: ProfilingHooks = {}): Profiling {
  const known = profiles.get(prepared.scenario);
  if (known !== undefined) return known;
  const chaos = chaosOf(prepared);
  const { seed } = prepared.scenario;
  const flawedRuns: ProfilingRun[] = [];
  const optionsOf = (plan: Plan, group: readonly string[] = []) => ({
    system: prepared,
    case: plan.caseOf(group, seed),
    onProgress: whileProfiling(onProgress),
  });
  const judgedRun = (options: RunOptions): FinishedRun => {
    const run = runCase({ ...options, keepsTrace: true });
    const planned = options.case.tests.map(({ name }) => name);
    if (run.result.findings.length + doubtsOf(run.result).length > 0)
      flawedRuns.push({ seed, planned, case: options.case });
    return run;
  };
  const measure = (plan: Plan, isFirstStart: boolean) => {
    const options = optionsOf(plan, plan.profilingGroups[0]);
    const first = judgedRun({ ...options, isFirstStart, onMilestone });
    return completeProfile(first.details, options, (further) => judgedRun(further).details);
  };
  const guessed = measure(chaos.firstPlan(), true);
  const measured = chaos.hasGuessedWrong(guessed) ? measure(chaos.firstPlan(guessed), false) : guessed;
  const ofFirstJob = chaos.plan(measured, []);
  let profile = measured;
  for (const names of ofFirstJob.profilingGroups.slice(1)) {
    const { result, details } = judgedRun(optionsOf(ofFirstJob, names));
    const own = measureProfile(details, []);
    profile = withProfilingRun(profile, names, { result, profile: own });
  }
  const profiling = { profile, flawedRuns };
  profiles.set(prepared.scenario, profiling);
  return profiling;
}

/**
 * Measures the system profile even if a finding has ended the test plan's first run early. The finding may be a known
 * bug, which must not reduce the test plan. So the tests that did not start are measured in additional runs. By
 * default those runs get no verdict, because the search runs the same tests again.
 */
export function completeProfile(first: RunDetails, options: RunOptions, execute = tracedRun): Profile {
  const hasWorked = first.deliveries > 0;
  const further: RunDetails[] = [];
  let rest = options.case.tests.slice(first.tests.length);
  while (hasWorked && rest.length > 0) {
    const run = execute({ ...options, case: { ...options.case, tests: rest, finalReads: { crash: false } } });
    further.push(run);
    rest = rest.slice(Math.max(1, run.tests.length));
  }
  return measureProfile(first, further);
}

function tracedRun(options: RunOptions): RunDetails {
  return runCase({ ...options, keepsTrace: true }, 'unjudged').details;
}

/** @throws SetupError if the scenario does not fit its system. */
export function planOf(prepared: Source, hooks?: ProfilingHooks): Plan {
  return chaosOf(prepared).plan(profileOf(prepared, hooks));
}

/** Returns the tests that the `given` names select, in plan order. @throws InputError if a name matches no test. */
export function testsMeant(given: readonly string[], plan: Plan): readonly string[] {
  if (given.includes(randomStage))
    throw InputError.of('--test', 'random runs have no names', 'use tutti explore, or tutti run --seed 7');
  const error = unknownTestError(given, plan);
  if (error !== undefined) throw new InputError([error]);
  return plan.entries.filter((entry) => given.some((word) => isMeant(entry, word))).map(({ name }) => name);
}

/** Returns an error for the first name that matches no test in the plan, or undefined if all names match. */
export function unknownTestError(given: readonly string[], { entries }: Plan): ScenarioError | undefined {
  const unknown = given.find((word) => word !== randomStage && !entries.some((entry) => isMeant(entry, word)));
  if (unknown === undefined) return undefined;
  const kindOf = (name: string) => name.replace(/\/[^+]*/g, '');
  const known = [...new Set(entries.flatMap(({ name }) => [name, kindOf(name)])), ...stages, randomStage];
  const message = `the plan has no test "${unknown}"${didYouMean(unknown, known)}`;
  return errorAt({ file: '--test', line: 0, column: 0 }, message, 'tutti list tests --test smoke lists names');
}

/**
 * Wraps `onProgress` so that a profiling run always reports `isHealed: false`. Otherwise the caller would conclude that
 * the faults of the real run have ended.
 */
function whileProfiling(onProgress: OnProgress): OnProgress {
  return onProgress && ((progress) => onProgress({ ...progress, isHealed: false }));
}
