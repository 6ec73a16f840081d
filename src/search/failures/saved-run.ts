/** A run that `tutti play` has saved has no recorded finding, so only its digest shows that a replay repeats it. */

import { runCase } from '../../run/index.ts';
import { InputError } from '../../scenario/errors.ts';
import type { PreparedScenario } from '../load/prepare.ts';
import { changesSinceRecording } from './changes.ts';
import type { SavedRun } from './failure.ts';

/** @throws InputError if nothing has changed, but the run differs from the one that the browser has saved. */
export function requireSavedDigest(file: string, saved: SavedRun, system: PreparedScenario): void {
  if (saved.digest === undefined || changesSinceRecording(saved, system).changed !== 'nothing') return;
  const { digest } = runCase({ system, case: saved.case }, 'unjudged').details;
  if (digest === saved.digest) return;
  throw InputError.of(
    file,
    `the saved run has the digest ${saved.digest}, but its replay has ${digest}, although the system has not changed`,
    'if you have edited the file, remove its digest. If not, the protocol behaves differently in the browser than in Node',
  );
}
