/**
 * Writes a failure file, and never loses the run that the file had: that run moves to `previous/`. The commands of one
 * machine may share a folder, because they take turns.
 */

import { statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { withFileErrors } from '../../base/files/file-error.ts';
import { withLocks } from '../../base/files/lock.ts';
import { markOutputPath } from '../../base/files/output-marker.ts';
import { realPathOf } from '../../base/files/project.ts';
import { kindOfPath, readText } from '../../base/files/read.ts';
import { createFolder, writeAtomically } from '../../base/files/write.ts';
import type { Failure } from './failure.ts';
import { availableFileName, isSameRun } from './file-names.ts';
import { failureText, tryReadFailure } from './file-text.ts';

/**
 * Returns the version of the file if only the caller knows of its run. With that `ownVersion`, a later call may drop the
 * run, unless another command has saved the file in between. `projects` are the folders of the simulated programs.
 *
 * @throws FileError
 */
export function saveFailure(
  file: string,
  failure: Failure,
  projects: readonly string[],
  ownVersion?: string,
): string | undefined {
  const previous = join(dirname(file), 'previous');
  markOutputPath(file, projects);
  createFolder(dirname(file));
  return withLocks([join(realPathOf(dirname(file)), basename(previous))], () => {
    const isOwn = kindOfPath(file) !== 'file' || versionOf(file) === ownVersion;
    const existing = isOwn ? undefined : tryReadFailure(file);
    const isShared = existing !== undefined && isSameRun(existing, failure);
    if (!isOwn && !isShared) copyTo(previous, file, projects);
    // A shared file is written even if it stays the same, so that its first writer sees a new version.
    writeAtomically(file, [failureText(isShared ? smallerOf(existing, failure) : failure, file)]);
    return isShared ? undefined : versionOf(file);
  });
}

/** Each atomic write makes a new inode. */
function versionOf(file: string): string {
  const { ino, mtimeNs } = withFileErrors(file, 'read', () => statSync(file, { bigint: true }));
  return `${ino} ${mtimeNs}`;
}

/** Adapts the paths in a failure file to its new folder. Any other file is copied as it is. */
function copyTo(folder: string, file: string, projects: readonly string[]): void {
  const failure = tryReadFailure(file);
  const copy = join(folder, availableFileName(folder, basename(file), failure));
  const existing = tryReadFailure(copy);
  markOutputPath(copy, projects);
  createFolder(folder);
  writeAtomically(copy, [failure ? failureText(smallerOf(existing ?? failure, failure), copy) : readText(file)]);
}

/** Both have the same run. `existing` stays if it is of the same code, and shrunk further. */
function smallerOf(existing: Failure, failure: Failure): Failure {
  return isSameCode(existing, failure) && isShrunkFurther(existing, failure) ? existing : failure;
}

function isSameCode(existing: Failure, { fingerprint, parts, files = {} }: Failure): boolean {
  const hasSameFiles = Object.entries(files).every(([path, hash]) => (existing.files?.[path] ?? hash) === hash);
  return hasSameFiles && existing.fingerprint === fingerprint && isDeepStrictEqual(existing.parts, parts);
}

/** Only a shrunk failure has a `counterexample`. */
function isShrunkFurther({ counterexample: one }: Failure, { counterexample: other }: Failure): boolean {
  if (one === undefined || other?.isMinimal) return false;
  return other === undefined || one.isMinimal || one.elements.length < other.elements.length;
}
