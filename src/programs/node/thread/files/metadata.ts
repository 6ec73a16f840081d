/** The functions of the `fs` binding that read and set the attributes of files. */

import { isFailure } from '../../../machine/failure.ts';
import type { Attributes } from '../../../machine/files/calls.ts';
import { simulator } from '../system.ts';
import { fstat, machineFile, mutatingCall } from './descriptors.ts';
import { type Encoding, encodePath, statFields, statfsFields, toStatArray, validMode } from './formats.ts';
import { absolute, fileKindOf, realpathOf, statusOf } from './paths.ts';
import { errorNumberOf, type FsCoroutine, type FsPath, orThrow, withoutDiskWait } from './work.ts';

const X_OK = 1;

function stat(syscall: 'stat' | 'lstat') {
  return (path: FsPath, isBigint: boolean, _request: unknown, throwsIfMissing?: boolean) =>
    withoutDiskWait(() => {
      const status = statusOf(path, syscall === 'stat');
      const isMissing =
        isFailure(status) && (status.errno === 'ENOENT' || (status.errno === 'ENOTDIR' && syscall === 'stat'));
      if (isMissing && throwsIfMissing === false) return undefined;
      return toStatArray(statFields(orThrow(status, syscall, path)), isBigint);
    });
}

/** 1 for a directory, 0 for another file, or an error number. */
function internalModuleStat(path: FsPath): FsCoroutine<number> {
  return withoutDiskWait(() => {
    const status = statusOf(path, true);
    return isFailure(status) ? errorNumberOf(status) : Number(status.kind === 'directory');
  });
}

/** Root has all permissions, except that executing needs at least one execute bit. */
function access(path: FsPath, wanted: unknown): FsCoroutine {
  const executes = validMode(wanted) & X_OK;
  return withoutDiskWait(() => {
    const { kind, mode } = orThrow(statusOf(path, true), 'access', path);
    if (executes && kind !== 'directory' && !(mode & 0o111)) orThrow({ errno: 'EACCES' }, 'access', path);
  });
}

export function* setAttributes(syscall: string, file: FsPath | number, attributes: Partial<Attributes>): FsCoroutine {
  const isOpen = typeof file === 'number';
  const target = isOpen ? machineFile(file) : { path: absolute(file), follows: !syscall.startsWith('l') };
  const result = yield* mutatingCall(() => simulator.files.setAttributes(target, attributes));
  if (isOpen) orThrow(result, syscall);
  else orThrow(result, syscall, file);
}

const chmod = (syscall: string) => (file: FsPath | number, mode: number) =>
  setAttributes(syscall, file, { mode: mode & 0o7777 });

/** -1 keeps an id. */
const chown = (syscall: string) => (file: FsPath | number, uid: number, gid: number) =>
  setAttributes(syscall, file, Object.fromEntries(Object.entries({ uid, gid }).filter(([, id]) => (id | 0) !== -1)));

const utimes = (syscall: string) => (file: FsPath | number, atimeSeconds: number, mtimeSeconds: number) =>
  setAttributes(syscall, file, { atimeUs: Math.round(atimeSeconds * 1e6), mtimeUs: Math.round(mtimeSeconds * 1e6) });

export function readlink(path: FsPath): string {
  return orThrow(simulator.files.readlink(absolute(path)), 'readlink', path);
}

export const metadataByPath = {
  access,
  existsSync: (path: FsPath) => withoutDiskWait(() => fileKindOf(path, true) !== undefined),
  internalModuleStat,
  stat: stat('stat'),
  lstat: stat('lstat'),
  statfs: (path: FsPath, isBigint: boolean) =>
    withoutDiskWait(() =>
      toStatArray(statfsFields(orThrow(simulator.files.statfs(absolute(path)), 'statfs', path)), isBigint),
    ),
  readlink: (path: FsPath, encoding: Encoding) => withoutDiskWait(() => encodePath(readlink(path), encoding)),
  realpath: (path: FsPath, encoding: Encoding) =>
    withoutDiskWait(() => encodePath(orThrow(realpathOf(path), 'realpath', path), encoding)),
  chmod: chmod('chmod'),
  chown: chown('chown'),
  lchown: chown('lchown'),
  utimes: utimes('utime'),
  lutimes: utimes('lutime'),
};

export const metadataByDescriptor = {
  fstat: (fd: number, isBigint: boolean) => withoutDiskWait(() => toStatArray(statFields(fstat(fd)), isBigint)),
  fchmod: chmod('fchmod'),
  fchown: chown('fchown'),
  futimes: utimes('futime'),
};
