/** The parts of `fs.cp` that Node has in C++. */
import { posix } from 'node:path';
import { isFailure } from '../../../machine/failure.ts';
import { addName, mkdir, remove, scandir } from './directories.ts';
import { withCode } from './formats.ts';
import { readlink, setAttributes } from './metadata.ts';
import { absolute, fileKindOf, statusOf } from './paths.ts';
import { copyFile } from './transfers.ts';
import { decodePath, type FsCoroutine, type FsPath, orThrow } from './work.ts';

type CopyOptions = [
  overwrites: boolean,
  followsLinks: boolean,
  failsIfExists: boolean,
  /** Node's `verbatimSymlinks`: relative targets are not resolved. */
  keepsLinkText: boolean,
  keepsTimes: boolean,
];

function fail(code: string, message: string): never {
  throw withCode(new Error(message), code);
}

function* checkPaths(from: string, to: string, followsLinks: boolean, isRecursive: boolean): FsCoroutine {
  const source = orThrow(statusOf(from, followsLinks), followsLinks ? 'stat' : 'lstat', from);
  const existing = statusOf(to, followsLinks);
  const isDirectory = source.kind === 'directory';
  if (!isFailure(existing)) {
    if (existing.ino === source.ino) fail('ERR_FS_CP_EINVAL', `src and dest cannot be the same ${to}`);
    if (isDirectory && existing.kind !== 'directory')
      fail('ERR_FS_CP_DIR_TO_NON_DIR', `Cannot overwrite non-directory ${to} with directory ${from}`);
    if (!isDirectory && existing.kind === 'directory')
      fail('ERR_FS_CP_NON_DIR_TO_DIR', `Cannot overwrite directory ${to} with non-directory ${from}`);
  }
  if (isDirectory && posix.resolve(absolute(to)).startsWith(`${posix.resolve(absolute(from))}/`))
    fail('ERR_FS_CP_EINVAL', `Cannot copy ${from}/ to a subdirectory of self ${to}`);
  if (isDirectory && !isRecursive)
    fail('ERR_FS_EISDIR', `Recursive option not enabled, cannot copy a directory: ${from}/`);
  yield* mkdir(posix.dirname(to), 0o777, true);
}

function* replaceFile(from: FsPath, to: FsPath, copyFileFlags: number, keepsTimes: boolean): FsCoroutine {
  if (fileKindOf(to, false) !== undefined) yield* remove('unlink', to);
  yield* copyFile(from, to, copyFileFlags);
  const { atimeUs, mtimeUs } = orThrow(statusOf(from, true), 'stat', from);
  if (keepsTimes) yield* setAttributes('utime', to, { atimeUs, mtimeUs });
}

function* copyLink(from: string, to: string, keepsLinkText: boolean): FsCoroutine {
  const target = keepsLinkText ? readlink(from) : posix.resolve(absolute(from), '..', readlink(from));
  if (fileKindOf(to, false) === 'symlink') yield* remove('unlink', to);
  yield* addName('symlink', target, to);
}

export function* copyDirectory(fromDirectory: FsPath, toDirectory: FsPath, ...options: CopyOptions): FsCoroutine {
  const [overwrites, followsLinks, failsIfExists, keepsLinkText, keepsTimes] = options;
  yield* mkdir(toDirectory, 0o777, true);
  for (const { name } of scandir(fromDirectory)) {
    const from = `${decodePath(fromDirectory)}/${name}`;
    const to = `${decodePath(toDirectory)}/${name}`;
    const kind = fileKindOf(from, followsLinks);
    if (kind === 'directory') yield* copyDirectory(from, to, ...options);
    else if (kind === 'symlink') yield* copyLink(from, to, keepsLinkText);
    else if (overwrites || fileKindOf(to, false) === undefined) yield* replaceFile(from, to, 0, keepsTimes);
    else if (failsIfExists) fail('ERR_FS_CP_EEXIST', `[cp]: EEXIST | ${to} already exists`);
  }
}

export const copyOperations = {
  cpSyncCheckPaths: (from: FsPath, to: FsPath, followsLinks: boolean, isRecursive: boolean) =>
    checkPaths(decodePath(from), decodePath(to), followsLinks, isRecursive),
  cpSyncOverrideFile: replaceFile,
  cpSyncCopyDir: copyDirectory,
};
