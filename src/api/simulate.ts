/** `simulate()`: runs a scenario once, from a program or a test. */

import { toolVersion } from '../base/installation/version.ts';
import type { RunReport, RunResult } from '../run/index.ts';
import { type Failure, failureOf } from '../search/failures/failure.ts';
import { type PreparedScenario, runPrepared } from '../search/load/prepare.ts';
import { type Schedule, scheduleOfSeed } from '../simulator/random/index.ts';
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
  /** The random choices of the run as data, instead of a seed. */
  readonly schedule?: Schedule | undefined;
  /** The name of a mutant to run: a variant of the protocol with a known bug. */
  readonly mutant?: string | undefined;
}

const optionNames: Readonly<Record<keyof SimulateOptions, true>> = {
  mutant: true,
  protocol: true,
  schedule: true,
  seed: true,
  set: true, // Overrides keys of the scenario, like `--set`.
};

/** The result of a run, with the data needed to repeat it. `finding` is a waived one only if the run has no other. */
export interface Run extends RunResult, RunReport {
  readonly schedule: Schedule;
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
 * const run = simulate({ protocol: 'rooms', faults: [{ at: '500ms', crash: 'leader' }] }, { seed: 7 });
 * run.verdict; // 'passed': no guarantee was broken
 */
export function simulate(scenario: ScenarioSource, options: SimulateOptions = {}): Run {
  rejectUnknownOptions('simulate', options, optionNames);
  const { seed, schedule: givenSchedule } = options;
  if (seed !== undefined && givenSchedule !== undefined) {
    throw InputError.of('seed', 'cannot be combined with a schedule, which replaces the seed', 'leave one of them out');
  }
  const prepared = prepareScenario(scenario, options);
  const schedule =
    givenSchedule ?? scheduleOfSeed(seed === undefined ? prepared.scenario.seed : parseSeed('seed', seed));
  const result = withInputErrors(prepared, () => runPrepared(prepared, schedule));
  const run = { ...result, schedule, prepared, failure: () => failureOf(prepared, schedule, toolVersion) };
  // `prepared` contains the compose file's variables. Hide it so that a printed run or a failed assertion does not show
  // them.
  return Object.defineProperty(run, 'prepared', { enumerable: false });
}
