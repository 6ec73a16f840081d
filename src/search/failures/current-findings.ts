/** Decides what `known` must accept for a failure file, and whether it does. */

import { covers, occursIn } from '../../judge/index.ts';
import { knownWaiver, type ScopedFinding } from '../../judge/known.ts';
import { findRecorded, runCase } from '../../run/index.ts';
import type { PreparedScenario } from '../load/prepare.ts';
import { asFound, type Failure } from './failure.ts';
import { replayOptionsOf } from './replay.ts';

/** The original run counts too, because a search meets it again, and its faults may hit further programs. */
export function runsOf(failure: Failure): readonly Failure[] {
  return failure.found === undefined ? [failure] : [failure, asFound(failure)];
}

/**
 * Repeats the shrunk and the original run, and returns the recorded finding of each, with the facts that it has now. After
 * a change of the code, one of the runs may miss a bug that still exists.
 *
 * @throws SetupError
 */
export function currentFindingsOf(
  failure: Failure,
  prepared: PreparedScenario,
  onProgress?: () => void,
): readonly ScopedFinding[] {
  return runsOf(failure).flatMap((run) => {
    const { result } = runCase(replayOptionsOf(run, prepared, onProgress));
    const recurring = result.findings.filter((finding) => occursIn({ findings: [finding] }, run.finding));
    const current = findRecorded(recurring, run.finding);
    return current === undefined ? [] : { ...run.finding, hits: current.hits, served: current.served };
  });
}

/** Makes runs only if a line has the failure's key and classes, but the recorded facts are not in its scope. @throws SetupError */
export function isAccepted(failure: Failure, prepared: PreparedScenario, onProgress?: () => void): boolean {
  const { known } = prepared.scenario;
  const isKnown = (finding: ScopedFinding) => knownWaiver(known, finding) !== null;
  if (runsOf(failure).every(({ finding }) => isKnown(finding))) return true;
  if (!known.some((line) => covers(line, asFound(failure).finding))) return false;
  const current = currentFindingsOf(failure, prepared, onProgress);
  return current.length > 0 && current.every(isKnown);
}
