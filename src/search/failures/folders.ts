/**
 * Recognizes folders of failure files. Such a folder may come from a stranger, for example as the artifact of a build,
 * so a replay loads no code from it, or from its subfolders.
 */

import { basename, dirname, join, relative, resolve } from 'node:path';
import { unlessFileError } from '../../base/files/file-error.ts';
import { ancestorsOf, contains, withForwardSlashes } from '../../base/files/folders.ts';
import { projectOf, realPathOf } from '../../base/files/project.ts';
import { kindOf, readFolder } from '../../base/files/read.ts';
import { tryReadFailure } from './file-text.ts';

export const untrustedFolderRemedy = 'if you trust this code, keep it apart from failure files and shards';

/** Skips hidden files. A missing folder has no files. @throws FileError */
export function jsonFilesIn(folder: string): readonly string[] {
  if (kindOf(folder) !== 'folder') return [];
  return readFolder(folder)
    .map(({ name }) => join(folder, name))
    .filter((file) => file.endsWith('.json') && !basename(file).startsWith('.') && kindOf(file) === 'file');
}

export function isShardFile(file: string): boolean {
  return /^report-\d+-of-\d+\.json$/.test(basename(file));
}

/**
 * Says in which folder of failure files a scenario or a protocol lies, or returns undefined. `source` is the folder from
 * which the command has read failure files or shards.
 */
export function untrustedPlaceOf(path: string, source = '.'): string | undefined {
  // A scenario's own paths start at its link, not at the link's target. So both places count.
  const places = [realPathOf(dirname(path)), dirname(realPathOf(path))];
  const folder = places
    .flatMap(foldersBelowProject)
    .filter((each) => isNamedFailures(each) || !isUsersOwn(each))
    .find((each) => isNamedFailures(each) || each === realPathOf(source) || hasFailureFiles(each));
  return folder && `in ${withForwardSlashes(relative('.', folder) || '.')}, a folder of failure files`;
}

/** The project of the working folder comes first, because a stranger's folder in it may bring its own `.git`. */
function foldersBelowProject(folder: string): readonly string[] {
  const project = [projectOf('.'), projectOf(folder)].find((each) => each !== undefined && contains(each, folder));
  return project === undefined ? [folder] : ancestorsOf(folder).filter((each) => !contains(each, project));
}

function isNamedFailures(folder: string): boolean {
  // On macOS and Windows, `FAILURES` names the same folder.
  return basename(folder).toLowerCase() === 'failures';
}

/** A failure file may lie beside a scenario that `tutti explore` would run here anyway. */
function isUsersOwn(folder: string): boolean {
  const here = realPathOf('.');
  return contains(folder, here) || contains(resolve(here, 'scenarios'), folder);
}

function hasFailureFiles(folder: string): boolean {
  const files = unlessFileError(() => jsonFilesIn(folder)) ?? [];
  return files.some((file) => isShardFile(file) || tryReadFailure(file) !== undefined);
}
