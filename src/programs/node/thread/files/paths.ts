/**
 * The working directory, and lookups of paths. The working directory is a path, so it does not follow a rename. A path
 * that is unchanged since the machine started is looked up in the user's project (`sourceTree`), with no system call.
 */

import { type FailedCall, isFailure } from '../../../machine/failure.ts';
import type { DirectoryEntry, FileStatus } from '../../../machine/files/calls.ts';
import { internal, processSpec, replace, simulator } from '../system.ts';
import { findIfUnchanged, listSourceDirectory } from './source.ts';
import { decodePath, type FsPath, orThrow } from './work.ts';

const { parseFileMode, validateString } = internal('internal/validators');

let workingDirectory = '/';
let creationMask = 0o022;

export function installWorkingDirectory(): void {
  workingDirectory = processSpec.cwd;
  replace(process, { cwd: () => workingDirectory, chdir, umask });
}

function chdir(directory: string): void {
  validateString(directory, 'directory');
  workingDirectory = orThrow(realpathOf(directory && `${directory}/`), 'chdir', workingDirectory, directory);
}

function umask(mask?: number | string): number {
  const previous = creationMask;
  if (mask !== undefined) creationMask = parseFileMode(mask, 'mask') & 0o777;
  return previous;
}

export function applyUmask(mode: number): number {
  return mode & ~creationMask;
}

/** Keeps `..`, whose meaning depends on symbolic links. */
export function absolute(path: FsPath): string {
  const text = decodePath(path);
  return text === '' || text.startsWith('/') ? text : `${workingDirectory}/${text}`;
}

export function statusOf(path: FsPath, followsLinks: boolean): FileStatus | FailedCall {
  const found = findIfUnchanged(absolute(path), followsLinks);
  if (found === undefined) return simulator.files.stat({ path: absolute(path), follows: followsLinks });
  return isFailure(found) ? found : found.status;
}

export function fileKindOf(path: FsPath, followsLinks: boolean): FileStatus['kind'] | undefined {
  const status = statusOf(path, followsLinks);
  return isFailure(status) ? undefined : status.kind;
}

export function realpathOf(path: FsPath): string | FailedCall {
  const found = findIfUnchanged(absolute(path), true);
  if (found === undefined) return simulator.files.realpath(absolute(path));
  return isFailure(found) ? found : found.path;
}

export function directoryEntriesOf(path: FsPath): readonly DirectoryEntry[] | FailedCall {
  const found = findIfUnchanged(path.length === 0 ? '' : `${absolute(path)}/`, true);
  if (found === undefined) return simulator.files.readdir(absolute(path));
  return isFailure(found) ? found : listSourceDirectory(found);
}
