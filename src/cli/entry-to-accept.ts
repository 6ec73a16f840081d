/** Replays a failure for `tutti accept`, to get the finding's key and the fault classes for its entry in `known`. */
import { changesSinceRecording } from '../failures/changes.ts';
import { asFound } from '../failures/failure.ts';
import { asRegression } from '../failures/regressions.ts';
import { replayOptionsOf } from '../failures/replay.ts';
import { type Finding, hasKey } from '../judge/index.ts';
import { runWithDetails } from '../run/index.ts';
import { InputError } from '../scenario/errors.ts';
import { openFailure, type PreparedFailure, withErrorsInFile } from './inputs.ts';

/**
 * Returns the key and the fault classes of the finding in a failure file. `set` holds the `--set` overrides to apply to
 * the scenario.
 * @throws InputError if the finding no longer occurs.
 */
export function entryToAccept(file: string, set: readonly string[]): Pick<Finding, 'key' | 'faults'> {
  const opened = openFailure(file, {});
  const { failure, prepared } = opened;
  // After a code change, the shrunk run may miss a bug that still exists. So also try the run as it was before
  // shrinking.
  const shown = showFinding(opened) ?? (failure.found && showFinding(openFailure(file, { found: true })));
  if (shown === undefined)
    throw InputError.of(
      file,
      'the finding in this file no longer occurs',
      'nothing was accepted: leave this file out, and prove a fix with `tutti keep`, or else explore again',
    );
  const { changedScenario } = changesSinceRecording(failure, prepared);
  const current = changedScenario ? openFailure(file, { set }, (stored) => asRegression(asFound(stored))) : opened;
  if (changedScenario && !showFinding(current)) {
    const message = `the finding in this file no longer occurs after the changes to these scenario keys: ${changedScenario.sections.join(', ')}`;
    throw InputError.of(
      file,
      message,
      'nothing was accepted: leave this file out if the bug is fixed, or else pass the same --set values as you gave to explore',
    );
  }
  return { key: current.failure.violation.key, faults: shown.faults };
}

/** Replays the failure. Returns the recorded finding if it still occurs. */
function showFinding(opened: PreparedFailure): Finding | undefined {
  const { failure, prepared } = opened;
  const { result } = withErrorsInFile(opened, () => runWithDetails(replayOptionsOf(failure, prepared), {}));
  return hasKey(result, failure.violation.key) ? failure.violation : undefined;
}
