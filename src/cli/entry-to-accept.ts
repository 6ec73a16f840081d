import { readdirSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { groupBy } from '../base/lists.ts';
import { roles } from '../contract/index.ts';
import { knownScopeOf, type ScopedFinding } from '../judge/known.ts';
import { InputError } from '../scenario/errors.ts';
import type { KnownFinding } from '../scenario/known.ts';
import { currentFindingsOf, runsOf } from '../search/failures/current-findings.ts';
import type { Failure } from '../search/failures/failure.ts';
import { withErrorsInFile } from '../search/failures/file.ts';
import { isUnchanged } from '../search/failures/replay.ts';
import type { PreparedScenario } from '../search/load/prepare.ts';
import { openFailure } from './inputs.ts';

export interface EntryToAccept {
  /** The narrowest line of `known` that accepts all `findings`. */
  readonly line: Omit<KnownFinding, 'reason'>;
  readonly findings: readonly ScopedFinding[];
}

/**
 * Returns one entry, or two if the shrunk and the original run no longer serve the same clients.
 * @throws InputError if the finding no longer occurs.
 */
export function entriesToAccept(file: string, set: readonly string[] | undefined): readonly EntryToAccept[] {
  const opened = openFailure(file, { set });
  const { failure, prepared } = opened;
  const current =
    isUnchanged(failure, prepared) && !hasNewerFile(file, failure, prepared)
      ? runsOf(failure).map(({ finding }) => finding)
      : withErrorsInFile(opened, () => currentFindingsOf(failure, prepared));
  if (current.length === 0)
    throw InputError.of(
      file,
      'the finding in this file no longer occurs',
      'nothing was accepted: leave this file out, and test a fix with `tutti keep`, or else explore again',
    );
  return groupBy(current, ({ served }) => `${served}`).map((findings) => {
    const [{ key, faults }] = findings;
    const { at, ...scope } = knownScopeOf(findings);
    return { line: { key, faults, ...(at && isValidInScenario(at, failure) && { at }), ...scope }, findings };
  });
}

/**
 * A failure has no hash of secrets, such as a `.env`, or of a file that its run has looked for in vain. So their times
 * count, and those of all files beside the scenario.
 */
function hasNewerFile(file: string, { scenario = '', secretFiles = [] }: Failure, { folder = '.' }: PreparedScenario) {
  const { mtimeMs } = statSync(file);
  const paths = [...readdirSync(folder), ...secretFiles].map((name) => resolve(folder, name));
  return paths.some((path) => {
    const stats = path === resolve(scenario) ? undefined : statSync(path, { throwIfNoEntry: false });
    return stats?.isFile() === true && stats.mtimeMs > mtimeMs;
  });
}

/** The tiers of a protocol that only `--protocol` has named would be a mistake in the scenario. */
function isValidInScenario(at: readonly string[], { protocol }: Failure): boolean {
  return protocol === undefined || at.every((name) => roles.some((role) => role === name));
}
