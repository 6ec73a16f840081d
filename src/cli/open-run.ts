/**
 * Opens the run that `replay --logs`, `--exec` and similar options inspect. It comes from a failure file, a saved run,
 * or a scenario with a seed.
 */
import { withInputErrors } from '../api/inputs.ts';
import type { RunOptions } from '../run/index.ts';
import { changesSinceRecording } from '../search/failures/changes.ts';
import type { Failure } from '../search/failures/failure.ts';
import { withErrorsInFile } from '../search/failures/file.ts';
import { replayOptionsOf } from '../search/failures/replay.ts';
import type { PreparedScenario } from '../search/load/prepare.ts';
import { type FileChoice, openRunFile, parseScenarioAndSeed, prepareSeed } from './inputs.ts';
import { caseOfChoice } from './run-plan.ts';

export type RunChoice = FileChoice;

export interface OpenedRun {
  readonly prepared: PreparedScenario;
  /**
   * The recorded failure. Undefined if the run comes from a seed or from `tutti play`, because such a run has no
   * failure file and may pass.
   */
  readonly failure: Failure | undefined;
  readonly options: RunOptions;
  /** Runs `action`, and converts an error in the scenario to an InputError with a line number. */
  withErrors<Value>(action: () => Value): Value;
}

/** @throws InputError */
export function openRun(given: string, choice: RunChoice): OpenedRun {
  if (parseScenarioAndSeed(given) === undefined) {
    const opened = openRunFile(given, choice);
    const { failure, prepared } = opened;
    const withErrors = <Value>(action: () => Value) => withErrorsInFile(opened, action);
    if (failure.finding === undefined)
      return { prepared, failure: undefined, withErrors, options: { system: prepared, case: failure.case } };
    return { prepared, failure, withErrors, options: withErrors(() => replayOptionsOf(failure, prepared)) };
  }
  const { prepared, seed } = prepareSeed(given, choice);
  const withErrors = <Value>(action: () => Value) => withInputErrors(prepared, action);
  const options = { system: prepared, case: withErrors(() => caseOfChoice(prepared, seed, choice.test)) };
  return { prepared, failure: undefined, withErrors, options };
}

/** Returns the warning for a replay that differs from the recorded run, with the likely cause. */
export function differenceText(failure: Failure, prepared: PreparedScenario): string {
  const { changed } = changesSinceRecording(failure, prepared);
  const causes = { system: 'the system has changed, and ', environment: 'in this environment, ', nothing: '' };
  return `${causes[changed]}the run differs from the recorded one`;
}

const maxListedNames = 20;

export function listNames(names: readonly string[]): string {
  return (names.length > maxListedNames ? [...names.slice(0, maxListedNames), '…'] : names).join(', ');
}
