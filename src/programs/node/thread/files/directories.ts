/** The functions of Node's bindings `fs` and `fs_dir` that read and change directories. */
import { posix } from 'node:path';
import { type FailedCall, isFailure } from '../../../machine/failure.ts';
import { type DirectoryEntry, openFlags } from '../../../machine/files/calls.ts';
import { binding, simulator } from '../system.ts';
import { mutatingCall, open } from './descriptors.ts';
import { FileHandle } from './file-handle.ts';
import { direntTypes, type Encoding, encodePath } from './formats.ts';
import { absolute, applyUmask, directoryEntriesOf, fileKindOf, statusOf } from './paths.ts';
import { asBindingFunction, decodePath, type FsCoroutine, type FsPath, orThrow, withoutDiskWait } from './work.ts';

const suffixCharacters = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789';

function makeOne(path: FsPath, mode: number): FsCoroutine<0 | FailedCall> {
  return mutatingCall(() => simulator.files.mkdir(absolute(path), applyUmask(mode)));
}

/** Returns the first directory that it has created. */
function* makeAll(path: string, mode: number): FsCoroutine<string | undefined | FailedCall> {
  const parent = posix.dirname(path);
  const first = parent === path || fileKindOf(parent, false) !== undefined ? undefined : yield* makeAll(parent, mode);
  if (isFailure(first)) return first;
  const result = yield* makeOne(path, mode);
  if (!isFailure(result)) return first ?? path;
  const existing = result.errno === 'EEXIST' ? statusOf(path, true) : result;
  if (isFailure(existing)) return existing;
  return existing.kind === 'directory' ? first : result;
}

export function* mkdir(path: FsPath, mode: number, isRecursive: boolean): FsCoroutine<string | undefined> {
  const result = isRecursive ? yield* makeAll(decodePath(path), mode) : yield* makeOne(path, mode);
  return orThrow<string | undefined | 0>(result, 'mkdir', path) || undefined;
}

/** Tries seeded suffixes until `create` makes a new file. Returns its path, and the result of `create`. */
function* createTemporary<Value>(prefix: string, create: (path: string) => FsCoroutine<Value>) {
  const count = suffixCharacters.length;
  for (let number = Math.floor(Math.random() * count ** 6); ; number++) {
    const suffix = Array.from({ length: 6 }, (_, nth) => suffixCharacters[Math.floor(number / count ** nth) % count]);
    const path = prefix + suffix.join('');
    try {
      return { path, result: yield* create(path) };
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
  }
}

function* mkdtemp(prefix: FsPath, encoding: Encoding): FsCoroutine<string | Buffer> {
  const start = decodePath(prefix);
  const { path } = yield* createTemporary(start, function* (each) {
    orThrow(yield* makeOne(each, 0o700), 'mkdtemp', `${start}XXXXXX`);
  });
  return encodePath(path, encoding);
}

function* mkstemp(prefix: FsPath, encoding: Encoding, request: unknown): FsCoroutine<readonly unknown[]> {
  const start = decodePath(prefix);
  const flags = openFlags.O_RDWR | openFlags.O_CREAT | openFlags.O_EXCL;
  const create = (path: string) => open(path, flags, 0o600, ['mkstemp', `${start}XXXXXX`]);
  const { path, result: fd } = yield* createTemporary(start, create);
  return [encodePath(path, encoding), request === binding('fs').kUsePromises ? new FileHandle(fd) : fd];
}

export function* remove(syscall: 'unlink' | 'rmdir', path: FsPath): FsCoroutine {
  orThrow(yield* mutatingCall(() => simulator.files[syscall](absolute(path))), syscall, path);
}

export function* addName(syscall: 'link' | 'symlink' | 'rename', from: FsPath, to: FsPath): FsCoroutine {
  const first = syscall === 'symlink' ? decodePath(from) : absolute(from);
  orThrow(yield* mutatingCall(() => simulator.files[syscall](first, absolute(to))), syscall, from, to);
}

export function scandir(path: FsPath): readonly DirectoryEntry[] {
  return orThrow(directoryEntriesOf(path), 'scandir', path);
}

function* rmSync(path: FsPath, isRecursive: boolean): FsCoroutine {
  const kind = fileKindOf(path, false);
  if (kind === 'directory' && isRecursive)
    for (const { name } of scandir(path)) yield* rmSync(`${decodePath(path)}/${name}`, true);
  if (kind !== undefined) yield* remove(kind === 'directory' ? 'rmdir' : 'unlink', path);
}

function listing(entries: readonly DirectoryEntry[], encoding: Encoding, hasTypes: boolean): readonly unknown[] {
  const names = entries.map(({ name }) => encodePath(name, encoding));
  return hasTypes ? [names, entries.map(({ kind }) => direntTypes[kind])] : names;
}

/** Breadth first, also through symbolic links. */
function recursiveListing(root: string, encoding: Encoding, hasTypes: boolean): readonly unknown[] {
  const directories = [''];
  const counts: number[] = [];
  const all: DirectoryEntry[] = [];
  for (const directory of directories) {
    const entries = scandir(directory === '' ? root : `${root}/${directory}`);
    counts.push(entries.length);
    for (const { name, kind } of entries) {
      const path = posix.join(directory, name);
      all.push({ name: hasTypes ? name : path, kind });
      if (kind !== 'file' && fileKindOf(`${root}/${path}`, true) === 'directory') directories.push(path);
    }
  }
  const result = listing(all, encoding, hasTypes);
  return hasTypes ? [...result, counts, directories.map((path) => encodePath(path, encoding))] : result;
}

export const directoryOperations = {
  mkdir,
  mkdtemp,
  mkstemp,
  rmdir: (path: FsPath) => remove('rmdir', path),
  unlink: (path: FsPath) => remove('unlink', path),
  rmSync: (path: FsPath, _retries: number, isRecursive: boolean) => rmSync(path, isRecursive),
  link: (from: FsPath, to: FsPath) => addName('link', from, to),
  symlink: (from: FsPath, to: FsPath) => addName('symlink', from, to),
  rename: (from: FsPath, to: FsPath) => addName('rename', from, to),
  readdir: (path: FsPath, encoding: Encoding, hasTypes: boolean) =>
    withoutDiskWait(() => listing(scandir(path), encoding, hasTypes)),
  readdirRecursive: (path: FsPath, encoding: Encoding, hasTypes: boolean) =>
    withoutDiskWait(() => recursiveListing(decodePath(path), encoding, hasTypes)),
};

/** The handle lists the directory as it was when it was opened, which readdir(3) allows. */
export function opendir(path: FsPath): FsCoroutine<object> {
  return withoutDiskWait(() => {
    const left = [...orThrow(directoryEntriesOf(path), 'opendir', path)];
    const take = (encoding: Encoding, count: number) =>
      left.splice(0, count).flatMap(({ name, kind }) => [encodePath(name, encoding), direntTypes[kind]]);
    return {
      read: asBindingFunction('readdir', (encoding, count) =>
        withoutDiskWait(() => (left.length > 0 ? take(encoding, count) : null)),
      ),
      close: asBindingFunction('closedir', () => withoutDiskWait(() => undefined)),
    };
  });
}
