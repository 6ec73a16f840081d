import { type Finding, occursIn } from '../judge/index.ts';
import { runWithDetails } from '../run/index.ts';
import { InputError } from '../scenario/errors.ts';
import { asFound } from '../search/failures/failure.ts';
import { withErrorsInFile } from '../search/failures/file.ts';
import { replayOptionsOf } from '../search/failures/replay.ts';
import { openFailure, type PreparedFailure } from './inputs.ts';

/**
 * Returns the key and the fault classes of the finding in a failure file.
 * @throws InputError if the finding no longer occurs.
 */
export function entryToAccept(file: string, set: readonly string[] | undefined): Pick<Finding, 'key' | 'faults'> {
  const opened = openFailure(file, { set });
  const { failure } = opened;
  // After a code change, the shrunk run may miss a bug that still exists. So also try the run as it was before
  // shrinking.
  const shown = showFinding(opened) ?? (failure.found && showFinding({ ...opened, failure: asFound(failure) }));
  if (shown === undefined)
    throw InputError.of(
      file,
      'the finding in this file no longer occurs',
      'nothing was accepted: leave this file out, and test a fix with `tutti keep`, or else explore again',
    );
  return shown;
}

/** Replays the failure. Returns the recorded finding if it still occurs. */
function showFinding(opened: PreparedFailure): Finding | undefined {
  const { failure, prepared } = opened;
  const { result } = withErrorsInFile(opened, () => runWithDetails(replayOptionsOf(failure, prepared), {}));
  return occursIn(result, failure.finding) ? failure.finding : undefined;
}
