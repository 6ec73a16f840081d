/** The runs that `tutti run` makes of each scenario: one for each seed or test, or the short run. */

import { withInputErrors } from '../api/inputs.ts';
import { SetupError, shortRunName } from '../run/index.ts';
import { InputError } from '../scenario/errors.ts';
import type { Case } from '../scenario/index.ts';
import type { ExploredScenario, ExplorePlan } from '../search/explore.ts';
import { variationCount } from '../search/failures/variations.ts';
import type { PlannedRun } from '../search/job.ts';
import {
  caseOfSeed,
  chaosOf,
  flawedProfilingRuns,
  type ProfilingHooks,
  planOf,
  testsMeant,
} from '../search/load/generated.ts';
import { asScenarioError, type PreparedScenario } from '../search/load/prepare.ts';
import { type Plan as ChaosPlan, parseLargeSeed, randomStage } from '../search/plan/index.ts';
import { randomSearchOf } from '../search/random-search.ts';
import { maxSeeds, parseCount, parseSeedNumber } from './options.ts';

interface RunSelection {
  readonly seed?: string;
  readonly seeds?: string;
  readonly test?: readonly string[];
}

/** A scenario with the runs to make. */
export interface ScenarioRuns extends ExploredScenario {
  readonly runs: readonly PlannedRun[];
}

export interface RunPlan extends ExplorePlan {
  readonly scenarios: readonly ScenarioRuns[];
  /** Includes the variations of regression tests. */
  readonly runCount: number;
}

/** @throws InputError for a wrong seed. */
export function planRuns(plan: ExplorePlan, options: RunSelection): RunPlan {
  return planWith(plan, (prepared) => withProfilingRuns(prepared, runsOf(prepared, options)));
}

/** A plan that needs no profiling run, for the reports of an interrupted command. */
export function planOwnRuns(plan: ExplorePlan): RunPlan {
  return planWith(plan, (prepared) => runsOf(prepared, {}));
}

/** The options with which a search makes just these runs. */
export function searchOptionsOf({ scenarios }: RunPlan) {
  const hasSeveralSeeds = scenarios.some(({ runs }) => runs.length > 1);
  return {
    shrinkRuns: 0,
    // The determinism check repeats a sample of the runs. The lowest rate, 1 per million, repeats only the first run.
    selfCheckPpm: hasSeveralSeeds ? 1 : 0,
    keepsSeries: !hasSeveralSeeds,
    // No timeout, so that the user can examine a seed that timed out in `tutti explore`.
    timeoutMs: Number.POSITIVE_INFINITY,
  };
}

function planWith(
  { regressions, scenarios: given }: ExplorePlan,
  runsFor: (prepared: PreparedScenario) => readonly PlannedRun[],
): RunPlan {
  const scenarios = given.map(({ input, prepared }) => ({ input, prepared, runs: runsFor(prepared) }));
  const ofScenarios = scenarios.reduce((total, { runs }) => total + runs.length, 0);
  return { regressions, scenarios, runCount: ofScenarios + regressions.length * (1 + variationCount) };
}

function runsOf(prepared: PreparedScenario, { seed: start, seeds: count, test }: RunSelection): readonly PlannedRun[] {
  const { scenario } = prepared;
  if ((start ?? count ?? test) === undefined && leavesRunOpen(prepared)) {
    const { seed } = scenario;
    return [{ seed, planned: [shortRunName], case: withInputErrors(prepared, () => chaosOf(prepared).shortRun(seed)) }];
  }
  const seedsOf = (length: string | undefined) => batchSeeds(scenario.seed, start, length);
  if (test === undefined) return seedsOf(count).map((seed) => ({ seed }));
  if (test.includes(randomStage))
    throw InputError.of('--test', 'random runs have no names', 'use tutti explore, or tutti run --seed 7');
  const randomSearch = randomSearchOf(prepared, test);
  if (randomSearch !== undefined)
    return seedsOf(count ?? `${randomSearch.smokeRuns}`).map((seed) => ({ seed, mayClimb: true }));
  return seedsOf(count).flatMap((seed) => {
    const plan = measurePlan(prepared, '--test');
    return testsMeant(test, plan).map((name) => ({ seed, planned: [name], case: plan.caseOf([name], seed) }));
  });
}

/** With a test plan, all tests and random runs depend on profiling runs. Those with a finding run again, to be reported. */
function withProfilingRuns(prepared: PreparedScenario, runs: readonly PlannedRun[]): readonly PlannedRun[] {
  const { code, scenario } = prepared;
  const isShortRun = runs.some(({ planned }) => planned?.includes(shortRunName));
  if (!code.cost.needsPlan || scenario.chaos === undefined || isShortRun) return runs;
  return [...withInputErrors(prepared, () => flawedProfilingRuns(prepared)), ...runs];
}

/** Whether the system has a startup to check, and the scenario does not say what happens in a run. */
function leavesRunOpen({ code, scenario, statedKeys }: PreparedScenario): boolean {
  const hasActions = scenario.operations.length > 0 || scenario.faults.length > 0;
  return code.hasStartup === true && !hasActions && !statedKeys.has('workload') && !statedKeys.has('seed');
}

/**
 * @throws InputError if the scenario lacks `chaos`, and so has no test plan. `what` is the option or command to name in
 * the error.
 */
export function requireChaos({ scenario, file }: PreparedScenario, what: string): void {
  if (scenario.chaos === undefined)
    throw InputError.of(what, `${file} has no test plan`, 'add chaos: everything to it');
}

/**
 * Profiles the system in one run, and builds the test plan. @throws InputError if the scenario has no test plan, or
 * does not match its system.
 */
export function measurePlan(prepared: PreparedScenario, what: string, hooks?: ProfilingHooks): ChaosPlan {
  if (!prepared.code.cost.needsPlan)
    throw InputError.of(what, 'a protocol has no test plan', 'use tutti explore, which makes random runs');
  requireChaos(prepared, what);
  try {
    return planOf(prepared, hooks);
  } catch (error) {
    throw error instanceof SetupError ? new InputError([asScenarioError(error, prepared)]) : error;
  }
}

/**
 * Returns the seeds to run. Without `count`, the only seed is `start` or the scenario's own seed. With `count`, the
 * seeds are consecutive numbers from `start` or 1.
 *
 * @throws InputError for an invalid seed or count.
 */
export function batchSeeds(
  scenarioSeed: string,
  start: string | undefined,
  count: string | undefined,
): readonly string[] {
  if (count === undefined) return [start === undefined ? scenarioSeed : parseSeed(start)];
  const first = parseSeedNumber(start ?? '1');
  const length = parseCount('--seeds', count, 1, maxSeeds);
  return Array.from({ length }, (_, index) => String(first + index));
}

/** @throws InputError unless the value of `--seed` names one run: a number, or a large world such as `6-members-70`. */
export function parseSeed(text: string): string {
  return parseLargeSeed(text) === undefined ? String(parseSeedNumber(text)) : text;
}

/**
 * Returns the case of a seed, or that of one test of the plan with this seed.
 *
 * @throws InputError unless `test` selects exactly one test.
 */
export function caseOfChoice(prepared: PreparedScenario, seed: string, test: string | undefined): Case {
  if (test === undefined) return caseOfSeed(prepared, seed);
  const plan = measurePlan(prepared, '--test');
  const selected = testsMeant([test], plan);
  const names = selected.includes(test) ? [test] : selected;
  if (names.length === 1) return plan.caseOf(names, seed);
  const message = `"${test}" selects ${names.length} tests, but a replay makes one run`;
  throw InputError.of('--test', message, `name one, such as ${names[0]}`);
}
