/** `simulate()`: runs a scenario once, from a program or a test. */

import type { RunReport, RunResult } from '../run/index.ts';
import { findBrokenInvariant } from '../scenario/case.ts';
import type { Case } from '../scenario/index.ts';
import { type Failure, failureOf } from '../search/failures/failure.ts';
import { explainableRun, withEvidence } from '../search/load/explainable-run.ts';
import { caseOfSeed } from '../search/load/generated.ts';
import type { PreparedScenario } from '../search/load/prepare.ts';
import {
  InputError,
  type LoadOptions,
  parseSeed,
  prepareScenario,
  rejectUnknownOptions,
  type ScenarioSource,
  withInputErrors,
} from './inputs.ts';

export interface SimulateOptions extends LoadOptions {
  /** The seed for all random choices of the run. Default: the scenario's `seed`. */
  readonly seed?: string | number | undefined;
  /** Runs this case, such as `run.case` or `failure.case`. The scenario then gives only the system. */
  readonly case?: Case | undefined;
  /** The name of a mutant to run: a variant of the protocol with a known bug. */
  readonly mutant?: string | undefined;
}

const optionNames: Readonly<Record<keyof SimulateOptions, true>> = {
  case: true,
  mutant: true,
  protocol: true,
  seed: true,
  set: true, // Overrides keys of the scenario, like `--set`.
};

/** The result of a run, with the data needed to repeat it. `finding` is a waived one only if the run has no other. */
export interface Run extends RunResult, RunReport {
  readonly case: Case;
  /** @internal */
  readonly prepared: PreparedScenario;
  /**
   * Returns the failure in a form that can be saved, replayed and shrunk, or undefined if the run did not fail. This
   * executes the run again.
   */
  failure(): Failure | undefined;
}

/**
 * Runs a scenario once, in this thread. The result depends only on code, scenario and seed, except for `wallMs`.
 *
 * @throws InputError for a wrong scenario, protocol or option.
 * @example
 * const run = simulate({ protocol: 'raft-chat', faults: [{ at: '500ms', crash: 'leader' }] }, { seed: 7 });
 * run.verdict; // 'passed': no guarantee was broken
 */
export function simulate(scenario: ScenarioSource, options: SimulateOptions = {}): Run {
  rejectUnknownOptions('simulate', options, optionNames);
  const prepared = prepareScenario(scenario, options);
  const given = withInputErrors(prepared, () => caseToRun(prepared, options));
  const result = withInputErrors(prepared, () => withEvidence(explainableRun({ system: prepared, case: given })));
  const run = { ...result, case: given, prepared, failure: () => failureOf(prepared, given) };
  // `prepared` contains the compose file's variables. Hide it so that a printed run or a failed assertion does not show
  // them.
  return Object.defineProperty(run, 'prepared', { enumerable: false });
}

function caseToRun(prepared: PreparedScenario, { seed, case: given }: SimulateOptions): Case {
  if (given === undefined)
    return caseOfSeed(prepared, seed === undefined ? prepared.scenario.seed : parseSeed('seed', seed));
  if (seed !== undefined)
    throw InputError.of('seed', 'cannot be combined with a case, which has its own seed', 'leave one of them out');
  if (!Array.isArray(given.tests)) throw InputError.of('case', 'expected the `case` of a run or of a failure');
  const problem = findBrokenInvariant(given);
  if (problem !== undefined) throw InputError.of('case', problem);
  return given;
}
