/** The calls that read the attributes of files and file systems. */

import { blockBytes } from '../../../simulator/disk/blocks.ts';
import type { FileStatus } from '../../machine/files/calls.ts';
import { Inode } from '../../machine/files/inode.ts';
import { mountOf } from '../../machine/files/mount.ts';
import { kindBits } from '../../machine/files/source-tree.ts';
import { OpenDescription } from '../descriptors/description.ts';
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { ownerOf } from '../kernel/credentials.ts';
import { fail, orFail } from '../kernel/errno.ts';
import { chars, i64, struct, timespec, u32 } from '../kernel/struct.ts';
import { processor } from '../processor/index.ts';
import { AnonymousInodes } from './anonymous-inodes.ts';
import { fileOfDescriptor, lookUp, pathArgument, type ResolvedFile, targetAt } from './paths.ts';
import { emptyStatus } from './synthetic.ts';

const X_OK = 1;
const W_OK = 2;
const STATX_BASIC_STATS = 0x7ff;
const STATX_BTIME = 0x800;
const NAME_MAX = 255;
/** The unit of `st_blocks`. */
const S_BLKSIZE = 512;

/** The types of statfs(2), and arbitrary device numbers. */
const fileSystems = {
  overlay: { type: 0x794c7630, device: 1 },
  tmpfs: { type: 0x01021994, device: 2 },
  proc: { type: 0x9fa0, device: 3 },
};

const statxStruct = struct({
  mask: u32,
  blockBytes: u32,
  attributes: i64,
  nlink: u32,
  uid: u32,
  gid: u32,
  mode: u32,
  ino: i64,
  size: i64,
  blocks: i64,
  attributesMask: i64,
  atime: timespec,
  btime: timespec,
  ctime: timespec,
  mtime: timespec,
  specialDevice: i64,
  deviceMajor: u32,
  device: u32,
  unused: chars(112),
});

const statfsStruct = struct({
  type: i64,
  blockBytes: i64,
  blocks: i64,
  freeBlocks: i64,
  availableBlocks: i64,
  inodes: i64,
  freeInodes: i64,
  id: i64,
  maxNameBytes: i64,
  fragmentBytes: i64,
  flags: i64,
  unused: chars(32),
});

export const statusCalls: CallTable = {
  stat: (call) => stat(call, lookUp(call.process, pathArgument(call, 0)), call.pointer(1)),
  lstat: (call) => stat(call, lookUp(call.process, pathArgument(call, 0), false), call.pointer(1)),
  fstat: (call) => stat(call, fileOfDescriptor(call.process, call.int(0)), call.pointer(1)),
  newfstatat: (call) => stat(call, targetAt(call, call.int(3)), call.pointer(2)),
  statx,
  statfs: (call) => statfs(call, lookUp(call.process, pathArgument(call, 0))),
  fstatfs: (call) => statfs(call, fileOfDescriptor(call.process, call.int(0))),
  access: (call) => access(call, lookUp(call.process, pathArgument(call, 0)), call.int(1)),
  faccessat: (call) => access(call, targetAt(call, 0), call.int(2)),
  faccessat2: (call) => access(call, targetAt(call, call.int(3)), call.int(2)),
};

/** A pipe or socket belongs to the caller. */
function statusOf({ kernel, thread }: Call, target: ResolvedFile): FileStatus {
  if (!(target instanceof OpenDescription)) return target.status;
  return {
    ...emptyStatus('file', kernel.get(AnonymousInodes).numberOf(target), 0o600),
    ...ownerOf(thread.credentials),
  };
}

function fileSystemOf(target: ResolvedFile) {
  if (!(target instanceof Inode)) return fileSystems.proc;
  const system = target.isOnTmpfs ? fileSystems.tmpfs : fileSystems.overlay;
  const volume = mountOf(target)?.share.volume;
  return volume === undefined ? system : { ...system, device: fileSystems.proc.device + volume.number };
}

function timeOf(timeUs: number) {
  const seconds = Math.floor(timeUs / 1e6);
  return { seconds, nanoseconds: (timeUs - seconds * 1e6) * 1000 };
}

/** The fields of both `stat` and `statx`. */
function fieldsOf(call: Call, target: ResolvedFile) {
  const status = statusOf(call, target);
  return {
    mask: STATX_BASIC_STATS | STATX_BTIME,
    device: fileSystemOf(target).device,
    ino: status.ino,
    nlink: status.nlink,
    mode: (target.kind === 'anonymous' ? 0 : kindBits[target.kind]) | status.mode,
    uid: status.uid,
    gid: status.gid,
    size: status.size,
    blockBytes,
    blocks: Math.ceil(status.allocatedBytes / S_BLKSIZE),
    atime: timeOf(status.atimeUs),
    mtime: timeOf(status.mtimeUs),
    ctime: timeOf(status.ctimeUs),
    btime: timeOf(status.birthtimeUs),
  };
}

/** stat(2) */
function stat(call: Call, target: ResolvedFile, address: number): Result {
  call.memory.set(address, processor.statStruct, fieldsOf(call, target));
  return 0;
}

/** statx(2) */
function statx(call: Call): Result {
  call.memory.set(call.pointer(4), statxStruct, fieldsOf(call, targetAt(call, call.int(2))));
  return 0;
}

/** statfs(2) */
function statfs(call: Call, target: ResolvedFile): Result {
  const mount = target instanceof Inode ? mountOf(target) : undefined;
  const { totalBytes, freeBytes } = orFail(call.kernel.machine.files.statfs(mount?.root.path ?? '/'));
  const blocks = totalBytes / blockBytes;
  const freeBlocks = freeBytes / blockBytes;
  call.memory.set(call.pointer(1), statfsStruct, {
    type: fileSystemOf(target).type,
    blockBytes,
    blocks,
    freeBlocks,
    availableBlocks: freeBlocks,
    inodes: blocks,
    freeInodes: freeBlocks,
    maxNameBytes: NAME_MAX,
    fragmentBytes: blockBytes,
  });
  return 0;
}

/** access(2). Only read-only mounts and the permission to execute are enforced. */
function access(call: Call, target: ResolvedFile, mode: number): Result {
  if (mode & W_OK && target instanceof Inode && target.isReadOnly) fail('EROFS');
  return mode & X_OK && !isExecutable(statusOf(call, target)) ? fail('EACCES') : 0;
}

export function isExecutable({ mode }: FileStatus): boolean {
  return (mode & 0o100) !== 0;
}
