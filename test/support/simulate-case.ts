/** Variants of `simulate`. */
import { type LoadOptions, loadScenario, type Run, type ScenarioSource, simulate } from '../../src/api/index.ts';
import { prepareScenario, withInputErrors } from '../../src/api/inputs.ts';
import type { RunResult } from '../../src/run/index.ts';
import { type Case, caseOf } from '../../src/scenario/index.ts';
import { explainableRun } from '../../src/search/load/explainable-run.ts';

/** Halves the cost of a failing run of programs, which `simulate` repeats for its timeline. */
export function simulateWithoutTimeline(source: ScenarioSource, change = (given: Case) => given): RunResult {
  const prepared = prepareScenario(source, {});
  const given = change(caseOf(prepared.scenario));
  return withInputErrors(prepared, () => explainableRun({ system: prepared, case: given }).result);
}

/** Simulates a case that no scenario can state. */
export function simulateChanged(source: ScenarioSource, change: (given: Case) => Case, options?: LoadOptions): Run {
  const loaded = loadScenario(source, options);
  return simulate(loaded, { case: change(caseOf(loaded.scenario)) });
}

/** Lets each fault wait for an event of the first boot. */
export function withFaultsInStartup(given: Case): Case {
  return { ...given, faults: given.faults.map((action) => ({ ...action, isInStartup: true })) };
}
