/** Replays a failure for `tutti accept`, to get the finding's key and the fault classes for its entry in `known`. */
import { isSameKey } from '../contract/finding-key.ts';
import { changesSinceRecording } from '../failures/changes.ts';
import { asFound } from '../failures/failure.ts';
import { asRegression } from '../failures/regressions.ts';
import { replayOptionsOf } from '../failures/replay.ts';
import { controlsOf } from '../harness/controls.ts';
import { neededFaults } from '../judge/known.ts';
import { runWithDetails } from '../run/index.ts';
import { InputError } from '../scenario/errors.ts';
import type { KnownFinding } from '../scenario/index.ts';
import { openFailure, type PreparedFailure, withErrorsInFile } from './inputs.ts';

/**
 * `set` holds the `--set` overrides for the current scenario.
 * @throws InputError if the finding no longer occurs, or if the fault classes that it needs cannot be determined.
 */
export function entryToAccept(file: string, set: readonly string[]): Pick<KnownFinding, 'finding' | 'faults'> {
  const opened = openFailure(file, {});
  const { failure, prepared } = opened;
  // After a code change, the shrunk run may miss a bug that still exists. So also try the run as it was before
  // shrinking.
  const shown = showFinding(opened) ?? (failure.found && showFinding(openFailure(file, { found: true })));
  if (shown === undefined)
    throw InputError.of(file, 'its finding is gone', 'delete the file if the bug is fixed, or else explore again');
  const { changedScenario } = changesSinceRecording(failure, prepared);
  const current = changedScenario ? openFailure(file, { set }, (stored) => asRegression(asFound(stored))) : opened;
  if (changedScenario && !showFinding(current)) {
    const message = `its finding is gone with the current ${changedScenario.sections.join(', ')} of its scenario`;
    throw InputError.of(file, message, 'delete the file if the bug is fixed, or else repeat the --set of the search');
  }
  // Prefer the fault classes that the search recorded. It tested the original run, which may need more classes than the
  // shrunk run.
  const faults = (shown.isRecordedRun ? failure.faults : undefined) ?? shown.testFaults();
  if (faults !== undefined) return { finding: current.failure.violation.key, faults };
  throw InputError.of(
    file,
    'the control run without faults, which shows whether the finding needs them, reaches a limit',
    'raise `limits`, and explore again',
  );
}

/** Replays the failure. Returns undefined if the recorded finding does not occur. */
function showFinding(opened: PreparedFailure) {
  const { failure, prepared } = opened;
  const options = withErrorsInFile(opened, () => replayOptionsOf(failure, prepared));
  const ran = withErrorsInFile(opened, () => runWithDetails(options, {}));
  const finding = ran.result.findings.find(({ key }) => isSameKey(key, failure.violation.key));
  if (finding === undefined) return undefined;
  return {
    isRecordedRun: ran.result.digest === failure.digest,
    testFaults: () => neededFaults(finding, controlsOf(options, ran)),
  };
}
