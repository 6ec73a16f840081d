/** The options of a run, and the decisions that it makes. */
import { assert } from '../../src/base/assert.ts';
import { execute } from '../../src/run/execution.ts';
import type { RunOptions, System } from '../../src/run/options.ts';
import { recordedCaseOf } from '../../src/run/recorded-case.ts';
import { type Case, caseOf, type Scenario } from '../../src/scenario/index.ts';
import type { SystemUnderTest } from '../../src/simulator/index.ts';
import type { RecordedDecision, Schedule } from '../../src/simulator/random/index.ts';

/** The system and the case that a scenario states. */
export function optionsOf(code: SystemUnderTest, scenario: Scenario, seed = '1', mutant?: string): RunOptions {
  return statedOptions({ code, scenario, mutant }, seed);
}

/** The system with the case that its scenario states. */
export function statedOptions(system: System, seed = '1'): RunOptions {
  assert(system.scenario.chaos === undefined, 'a scenario with `chaos` gets its case from `caseOfSeed`');
  return { system, case: caseOf(system.scenario, seed) };
}

export function withCode(options: RunOptions, code: SystemUnderTest): RunOptions {
  return { ...options, system: { ...options.system, code } };
}

/** For a simulator without a run. */
export function scheduleOfSeed(seed: string): Schedule {
  return { seed, overrides: [] };
}

/** A case for the same run that needs no seed. */
export function recordedCase(options: RunOptions): Case {
  return recordedCaseOf(execute({ ...options, recordDecisions: true }));
}

/** The decisions of a run that differ from their defaults, in order. */
export function recordedDecisions(options: RunOptions): readonly RecordedDecision[] {
  return execute({ ...options, recordDecisions: true }).simulator.decisions.recorded ?? [];
}
