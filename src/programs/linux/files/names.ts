/** The calls that change and read directories, and those for the working and the root directory. */

import { isFailure } from '../../machine/failure.ts';
import { Inode } from '../../machine/files/inode.ts';
import { kindBits, kindMask } from '../../machine/files/source-tree.ts';
import { OpenDescription } from '../descriptors/description.ts';
import { descriptorsOf } from '../descriptors/table.ts';
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { CAP_SYS_CHROOT, isCapable, ownerOf } from '../kernel/credentials.ts';
import { errno, fail, orFail } from '../kernel/errno.ts';
import { alignUp, i64, struct, u8, u16 } from '../kernel/struct.ts';
import type { Blocking } from '../kernel/wait.ts';
import { type ListedFile, PathDescription } from './descriptions.ts';
import { awaitDisk } from './disk.ts';
import {
  AT_EMPTY_PATH,
  AT_SYMLINK_NOFOLLOW,
  asDirectory,
  confined,
  fileOfDescriptor,
  lookUp,
  pathArgument,
  pathAt,
  pathContextOf,
  type ResolvedFile,
  targetAt,
} from './paths.ts';

const AT_REMOVEDIR = 0x200;
const AT_SYMLINK_FOLLOW = 0x400;
const RENAME_NOREPLACE = 1;

const direntHeader = struct({ ino: i64, nextPosition: i64, length: u16, type: u8 }, { isPacked: true });
/** `IFTODT` of readdir(3) */
const direntTypeShift = 12;

const files = (call: Call) => call.kernel.machine.files;

export const nameCalls: CallTable = {
  mkdir: (call) => mkdir(call, pathArgument(call, 0), call.int(1)),
  mkdirat: (call) => mkdir(call, pathAt(call, 0), call.int(2)),
  mknod: (call) => mknod(call, pathArgument(call, 0), call.int(1)),
  mknodat: (call) => mknod(call, pathAt(call, 0), call.int(2)),
  rmdir: (call) => unlink(call, pathArgument(call, 0), AT_REMOVEDIR),
  unlink: (call) => unlink(call, pathArgument(call, 0), 0),
  unlinkat: (call) => unlink(call, pathAt(call, 0), call.int(2)),
  link: (call) => link(call, pathArgument(call, 0), pathArgument(call, 1), 0),
  linkat: (call) => link(call, pathAt(call, 0), pathAt(call, 2), call.int(4)),
  symlink: (call) => symlink(call, pathArgument(call, 1)),
  symlinkat: (call) => symlink(call, pathAt(call, 1)),
  rename: (call) => rename(call, pathArgument(call, 0), pathArgument(call, 1), 0),
  renameat: (call) => rename(call, pathAt(call, 0), pathAt(call, 2), 0),
  renameat2: (call) => rename(call, pathAt(call, 0), pathAt(call, 2), call.int(4)),
  readlink: (call) => readlink(call, lookUp(call.process, pathArgument(call, 0), false), 1),
  readlinkat: (call) => readlink(call, targetAt(call, AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH), 2),
  chdir: (call) => chdir(call, lookUp(call.process, pathArgument(call, 0))),
  fchdir: (call) => chdir(call, fileOfDescriptor(call.process, call.int(0))),
  chroot,
  getcwd,
  getdents64,
  umask,
};

/** mkdir(2) */
function mkdir(call: Call, path: string, mode: number): Blocking<Result> {
  return awaitDisk(
    call,
    files(call).mkdir(path, mode & ~pathContextOf(call.process).umask, ownerOf(call.thread.credentials)),
  );
}

/** mknod(2), only for FIFOs. */
function mknod(call: Call, path: string, mode: number): Blocking<Result> {
  if ((mode & kindMask) !== kindBits.fifo) fail('EPERM');
  return awaitDisk(
    call,
    call.kernel.machine.inodes.mkfifo(
      path,
      mode & ~pathContextOf(call.process).umask,
      ownerOf(call.thread.credentials),
    ),
  );
}

/** unlink(2) and rmdir(2) */
function unlink(call: Call, path: string, flags: number): Blocking<Result> {
  return awaitDisk(call, flags & AT_REMOVEDIR ? files(call).rmdir(path) : files(call).unlink(path));
}

/** link(2) */
function link(call: Call, existing: string, path: string, flags: number): Blocking<Result> {
  const source =
    flags & AT_SYMLINK_FOLLOW ? orFail(files(call).realpath(confined(call.process, existing, true))) : existing;
  return awaitDisk(call, files(call).link(source, path));
}

/** symlink(2) */
function symlink(call: Call, path: string): Blocking<Result> {
  return awaitDisk(call, files(call).symlink(call.string(0), path, ownerOf(call.thread.credentials)));
}

/** rename(2). As on NFS, any flag gives EINVAL, but `RENAME_NOREPLACE` gives EEXIST if `to` exists. */
function rename(call: Call, from: string, to: string, flags: number): Blocking<Result> {
  if (flags === RENAME_NOREPLACE && !isFailure(call.kernel.machine.inodes.find(to, false))) fail('EEXIST');
  return flags === 0 ? awaitDisk(call, files(call).rename(from, to)) : fail('EINVAL');
}

/** readlink(2). The buffer and its size are the arguments from `index` on. */
function readlink(call: Call, link: ResolvedFile, index: number): Result {
  const size = call.int(index + 1);
  // realpath(3) tries each directory of a path, and `throw` is slow.
  if (link instanceof OpenDescription || link.kind !== 'symlink' || size <= 0) return -errno.EINVAL;
  const bytes = Buffer.from(link.target).subarray(0, size);
  call.memory.write(call.pointer(index), bytes);
  return bytes.length;
}

/** chdir(2) */
function chdir(call: Call, target: ResolvedFile): Result {
  pathContextOf(call.process).cwd = asDirectory(target);
  return 0;
}

/** chroot(2) */
function chroot(call: Call): Result {
  const root = asDirectory(lookUp(call.process, pathArgument(call, 0)));
  if (!isCapable(call.thread.credentials, CAP_SYS_CHROOT) || !(root instanceof Inode)) fail('EPERM');
  pathContextOf(call.process).jail = root.parent === root ? undefined : root;
  return 0;
}

/** getcwd(2) */
function getcwd(call: Call): Result {
  const { cwd, jail } = pathContextOf(call.process);
  if (cwd.status.nlink === 0) fail('ENOENT');
  const isReachable = jail === undefined || (cwd instanceof Inode && cwd.isWithin(jail));
  const path = isReachable ? cwd.path.slice(jail?.path.length) || '/' : `(unreachable)${cwd.path}`;
  const bytes = Buffer.from(`${path}\0`);
  if (bytes.length > call.long(1)) fail('ERANGE');
  call.memory.write(call.pointer(0), bytes);
  return bytes.length;
}

/** umask(2) */
function umask(call: Call): Result {
  const context = pathContextOf(call.process);
  const previous = context.umask;
  context.umask = call.int(0) & 0o777;
  return previous;
}

/** getdents(2), sorted by name. */
function getdents64(call: Call): Result {
  const directory = descriptorsOf(call.process).get(call.int(0));
  if (!(directory instanceof PathDescription) || directory.kind !== 'directory') fail('ENOTDIR');
  if (directory.position === 0) directory.listing = [...dotEntries(directory), ...directory.entries()];
  const records: Buffer[] = [];
  let length = 0;
  for (const entry of directory.listing.slice(directory.position)) {
    const record = direntOf(entry, directory.position + 1);
    if (length + record.length > call.uint(2)) break;
    records.push(record);
    length += record.length;
    directory.position++;
  }
  if (length === 0) return directory.position < directory.listing.length ? fail('EINVAL') : 0;
  call.memory.write(call.pointer(1), Buffer.concat(records));
  return length;
}

function dotEntries({ node }: PathDescription): readonly ListedFile[] {
  return [
    { name: '.', kind: 'directory', ino: node.status.ino },
    { name: '..', kind: 'directory', ino: ('parent' in node ? node.parent : node).status.ino },
  ];
}

function direntOf({ name, kind, ino }: ListedFile, nextPosition: number): Buffer {
  const length = alignUp(direntHeader.size + Buffer.byteLength(name) + 1, i64.alignment);
  const record = Buffer.alloc(length);
  direntHeader.encodeInto(record, 0, { ino, nextPosition, length, type: kindBits[kind] >> direntTypeShift });
  record.write(name, direntHeader.size);
  return record;
}
