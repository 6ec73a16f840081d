/**
 * Connects `chaos` to a loaded scenario: profiles the system, builds the test plan, and parses the generated scenarios.
 */

import { defined } from '../../base/assert.ts';
import { getOrCreate } from '../../base/maps.ts';
import { knownNamesOf, type RunDetails, type RunOptions, runUnjudged } from '../../run/index.ts';
import { runWithDetails } from '../../run/run.ts';
import { errorAt, InputError, type ScenarioError } from '../../scenario/errors.ts';
import { type ParsedScenario, parseScenario } from '../../scenario/index.ts';
import { didYouMean } from '../../scenario/values/wording.ts';
import type { SystemUnderTest } from '../../simulator/index.ts';
import { scheduleOfSeed } from '../../simulator/random/index.ts';
import {
  Chaos,
  type GeneratedScenario,
  isMeant,
  measureProfile,
  type Plan,
  type Profile,
  randomStage,
  stages,
  withTrial,
} from '../plan/index.ts';
import { registry } from './built-in-protocols.ts';

export type { Plan as TestPlan };

type OnProgress = RunOptions['onProgress'];

export type ProfilingHooks = Pick<RunOptions, 'onProgress' | 'onNotice' | 'onMilestone'>;

/** The parts of a prepared scenario that `chaos` needs. */
interface Source extends ParsedScenario {
  readonly file: string;
  readonly system: SystemUnderTest;
  readonly chosen: { readonly protocol: { readonly name: string } } | undefined;
  readonly mutant: string | undefined;
}

export function chaosOf(prepared: Source, onProgress?: OnProgress): Chaos {
  const { scenario, system } = prepared;
  const data = withoutKnown(prepared.data);
  const parse = (changed: Source['data']) => {
    const parsed = parseChanged(prepared, { data: changed });
    return 'errors' in parsed ? undefined : parsed.scenario;
  };
  return new Chaos({ scenario, system, data, parse, onProgress: whileProfiling(onProgress) });
}

/**
 * Removes the `known` findings, which must not affect generated scenarios. Returns the same object for the same input,
 * because `chaos` caches by object identity.
 */
function withoutKnown(data: Source['data']): Source['data'] {
  return getOrCreate(inputs, data, () => {
    const { known: _, ...others } = data;
    return others;
  });
}

const inputs = new WeakMap<Source['data'], Source['data']>();

export function withGenerated<Prepared extends Source>(prepared: Prepared, generated: GeneratedScenario): Prepared {
  const known = getOrCreate(parsedScenarios, prepared.scenario, () => new WeakMap());
  const parsed = getOrCreate(known, generated, () => parseGenerated(prepared, generated));
  return { ...prepared, ...parsed, isGenerated: true };
}

/** A small world serves many seeds, and is parsed only for the first. */
const parsedScenarios = new WeakMap<
  Source['scenario'],
  WeakMap<GeneratedScenario, Pick<Source, 'scenario' | 'data'>>
>();

function parseGenerated(prepared: Source, generated: GeneratedScenario): Pick<Source, 'scenario' | 'data'> {
  const parsed = parseChanged(prepared, generated);
  if ('errors' in parsed)
    throw new Error(`chaos generated an invalid scenario from ${prepared.file}: ${parsed.errors[0]?.message}`);
  // Restore the user's `known` findings. They were removed before the scenario was generated, but still apply to its
  // runs.
  return { scenario: { ...parsed.scenario, isDrawn: true, known: prepared.scenario.known }, data: parsed.data };
}

/** Caches the system profile for each scenario's data. */
const profiles = new WeakMap<object, Profile>();

/**
 * Measures the system profile by running the test plan's profiling runs, and caches it for this thread. A search does
 * not need this, because its own first job measures the profile.
 *
 * @throws SetupError if the scenario does not fit its system.
 */
export function profileOf(prepared: Source, { onProgress, onNotice, onMilestone }: ProfilingHooks = {}): Profile {
  const known = profiles.get(prepared.data);
  if (known !== undefined) return known;
  const chaos = chaosOf(prepared);
  const optionsOf = (plan: Plan, group: readonly string[] = []) => {
    const { scenario, system, mutant } = withGenerated(prepared, plan.scenarioOf(group));
    return {
      scenario,
      system,
      mutant,
      schedule: scheduleOfSeed(scenario.seed),
      onProgress: whileProfiling(onProgress),
    };
  };
  const measure = (plan: Plan) => {
    const options = optionsOf(plan, plan.profilingGroups[0]);
    return completeProfile(tracedRun({ ...options, onNotice, onMilestone }), options);
  };
  const guessed = measure(chaos.firstPlan());
  const measured = chaos.hasGuessedWrong(guessed) ? measure(chaos.firstPlan(guessed)) : guessed;
  const ofFirstJob = chaos.plan(measured, []);
  let profile = measured;
  for (const names of ofFirstJob.profilingGroups.slice(1)) {
    const { result, details } = runWithDetails(optionsOf(ofFirstJob, names), { keepsTrace: true });
    const own = measureProfile(details, []);
    profile = withTrial(profile, names, { result, profile: own });
  }
  profiles.set(prepared.data, profile);
  return profile;
}

/**
 * Measures the system profile even if a finding has ended the test plan's first run early. The finding may be a known
 * bug, which must not reduce the test plan. So the tests that did not start are measured in additional runs. Those runs
 * get no verdict, because the search runs the same tests again.
 */
export function completeProfile(first: RunDetails, options: RunOptions): Profile {
  const { scenario } = options;
  const hasWorked = first.deliveries > 0;
  const further: RunDetails[] = [];
  let rest = scenario.tests.slice(first.tests.length);
  while (hasWorked && rest.length > 0) {
    const tests = rest;
    const operations = scenario.operations.filter(({ test }) => !test || tests.includes(test));
    const run = tracedRun({ ...options, scenario: { ...scenario, tests, operations, finalReads: { crash: false } } });
    further.push(run);
    rest = rest.slice(Math.max(1, run.tests.length));
  }
  return measureProfile(first, further);
}

function tracedRun(options: RunOptions): RunDetails {
  return runUnjudged(options, { keepsTrace: true });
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
  return errorAt({ file: '--test', line: 0, column: 0 }, message, 'tutti plan lists the names');
}

/** Parses modified scenario data, reusing the protocol or the compose services that are already loaded. */
export function parseChanged({ file, system, chosen, services }: Source, changed: GeneratedScenario) {
  const options = { protocol: chosen?.protocol.name, readCompose: () => defined(services, 'the compose file') };
  return parseScenario(changed, file, knownNamesOf([...registry.values(), system]), options);
}

/**
 * Wraps `onProgress` so that a profiling run always reports `isHealed: false`. Otherwise the caller would conclude that
 * the faults of the real run have ended.
 */
function whileProfiling(onProgress: OnProgress): OnProgress {
  return onProgress && ((progress) => onProgress({ ...progress, isHealed: false }));
}
