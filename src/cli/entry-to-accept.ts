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
 * Returns the entry for the scenario's `known` list that matches the finding in a failure file. `set` holds the `--set`
 * overrides to apply to the scenario.
 * @throws InputError if the finding no longer occurs, or if the fault classes that cause it cannot be determined.
 */
export function entryToAccept(file: string, set: readonly string[]): Pick<KnownFinding, 'finding' | 'faults'> {
  const opened = openFailure(file, {});
  const { failure, prepared } = opened;
  // After a code change, the shrunk run may miss a bug that still exists. So also try the run as it was before
  // shrinking.
  const shown = showFinding(opened) ?? (failure.found && showFinding(openFailure(file, { found: true })));
  if (shown === undefined)
    throw InputError.of(
      file,
      'the finding in this file no longer occurs',
      'delete the file if the bug is fixed, or else explore again',
    );
  const { changedScenario } = changesSinceRecording(failure, prepared);
  const current = changedScenario ? openFailure(file, { set }, (stored) => asRegression(asFound(stored))) : opened;
  if (changedScenario && !showFinding(current)) {
    const message = `the finding in this file no longer occurs after the changes to these scenario keys: ${changedScenario.sections.join(', ')}`;
    throw InputError.of(
      file,
      message,
      'delete the file if the bug is fixed, or else pass the same --set values as you gave to explore',
    );
  }
  // Prefer the fault classes stored in the failure file. The search determined them from the run before shrinking,
  // where the finding may depend on more fault classes than in the shrunk run.
  const faults = (shown.isRecordedRun ? failure.faults : undefined) ?? shown.testFaults();
  if (faults !== undefined) return { finding: current.failure.violation.key, faults };
  throw InputError.of(
    file,
    'tutti cannot tell whether the finding depends on faults, because the control run without faults hit a limit',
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
