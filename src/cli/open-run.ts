/**
 * Opens the run that `replay --logs`, `--exec` and similar options inspect. It comes from a failure file, a saved run,
 * or a scenario with a seed.
 */
import { withInputErrors } from '../api/inputs.ts';
import { readText } from '../base/files/read.ts';
import type { RunOptions } from '../run/index.ts';
import { changesSinceRecording } from '../search/failures/changes.ts';
import type { Failure } from '../search/failures/failure.ts';
import { replayOptionsOf } from '../search/failures/replay.ts';
import { type OpenedSavedRun, openSavedRun } from '../search/failures/saved-run.ts';
import { type PreparedScenario, runOptionsOf } from '../search/load/prepare.ts';
import { scheduleOfSeed } from '../simulator/random/index.ts';
import { openFailure, parseScenarioAndSeed, prepareSeed, withErrorsInFile } from './inputs.ts';

export type RunChoice = Parameters<typeof openFailure>[1];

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
    const saved = openSavedRun(readText(given), given, choice);
    if (saved !== undefined) return runOfSaved(saved);
    const opened = openFailure(given, choice);
    const { failure, prepared } = opened;
    const withErrors = <Value>(action: () => Value) => withErrorsInFile(opened, action);
    return { prepared, failure, withErrors, options: withErrors(() => replayOptionsOf(failure, prepared)) };
  }
  const { prepared, seed } = prepareSeed(given, choice);
  const withErrors = <Value>(action: () => Value) => withInputErrors(prepared, action);
  const options = withErrors(() => runOptionsOf(prepared, scheduleOfSeed(seed)));
  return { prepared, failure: undefined, withErrors, options };
}

function runOfSaved(saved: OpenedSavedRun): OpenedRun {
  const { prepared, schedule } = saved;
  const withErrors = <Value>(action: () => Value) => withErrorsInFile(saved, action);
  const options = withErrors(() => runOptionsOf(prepared, schedule));
  return { prepared, failure: undefined, withErrors, options };
}

/** Returns the warning for a replay that differs from the recorded run, with the likely cause. */
export function differenceText(failure: Failure, prepared: PreparedScenario): string {
  const { isChanged, sets, edits, changedBinaries, isOnlyEnvironment } = changesSinceRecording(failure, prepared);
  const text = 'the run differs from the recorded one';
  if (sets.length > 0) return `with --set, ${text}`;
  if (edits?.applied.length) return `with the edits of ${edits.file}, ${text}`;
  if (isOnlyEnvironment) return `in this environment, ${text}`;
  return isChanged || changedBinaries.length > 0 ? `the code under test has changed, and ${text}` : text;
}

const maxListedNames = 20;

export function listNames(names: readonly string[]): string {
  return (names.length > maxListedNames ? [...names.slice(0, maxListedNames), '…'] : names).join(', ');
}
