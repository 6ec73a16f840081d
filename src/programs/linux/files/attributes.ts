/** The calls that set modes, owners and times. The file system has no extended attributes. */
import { defined } from '../../../base/assert.ts';
import { type Attributes, S_ISGID } from '../../machine/files/calls.ts';
import { Inode } from '../../machine/files/inode.ts';
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { CAP_CHOWN, isCapable, ownerOf } from '../kernel/credentials.ts';
import { fail, orFail } from '../kernel/errno.ts';
import { array, i64, timespec, timeval } from '../kernel/struct.ts';
import { idArgument } from '../processes/user-calls.ts';
import { AT_EMPTY_PATH, fileOfDescriptor, lookUp, pathArgument, type ResolvedFile, targetAt } from './paths.ts';

const S_ISUID = 0o4000;
const S_IXGRP = 0o10;
const UTIME_NOW = 2 ** 30 - 1;
const UTIME_OMIT = 2 ** 30 - 2;

const extendedAttributeCalls = ['get', 'set', 'list', 'remove'].flatMap((verb) =>
  ['', 'l', 'f'].map((prefix) => [`${prefix}${verb}xattr`, 'EOPNOTSUPP'] as const),
);

export const attributeCalls: CallTable = {
  chmod: (call) => chmod(call, lookUp(call.process, pathArgument(call, 0)), call.int(1)),
  fchmod: (call) => chmod(call, fileOfDescriptor(call.process, call.int(0)), call.int(1)),
  fchmodat: (call) => chmod(call, targetAt(call, 0), call.int(2)),
  fchmodat2: (call) => chmod(call, targetAt(call, call.int(3)), call.int(2)),
  chown: (call) => chown(call, lookUp(call.process, pathArgument(call, 0)), 1),
  lchown: (call) => chown(call, lookUp(call.process, pathArgument(call, 0), false), 1),
  fchown: (call) => chown(call, fileOfDescriptor(call.process, call.int(0)), 1),
  fchownat: (call) => chown(call, targetAt(call, call.int(4)), 2),
  utime,
  utimes: (call) => utimes(call, lookUp(call.process, pathArgument(call, 0)), call.pointer(1)),
  futimesat: (call) => utimes(call, targetAt(call, AT_EMPTY_PATH), call.pointer(2)),
  utimensat,
  ...Object.fromEntries(extendedAttributeCalls),
};

/** For pipes and sockets the call succeeds without effect. */
function set({ kernel }: Call, target: ResolvedFile, attributes: Partial<Attributes>): Result {
  return target instanceof Inode ? orFail(kernel.machine.inodes.setAttributes(target, attributes)) : 0;
}

/** chmod(2). A symbolic link has no mode of its own. */
function chmod(call: Call, target: ResolvedFile, mode: number): Result {
  if (target instanceof Inode && target.kind === 'symlink') fail('EOPNOTSUPP');
  return set(call, target, { mode: mode & 0o7777 });
}

/** chown(2). The owner and the group are the arguments from `index` on. */
function chown(call: Call, target: ResolvedFile, index: number): Result {
  if (!(target instanceof Inode)) return 0;
  const { credentials } = call.thread;
  const caller = ownerOf(credentials);
  const old = target.metadata;
  const given = [idArgument(call, index), idArgument(call, index + 1)];
  const [uid = old.uid, gid = old.gid] = given;
  const isOwn = old.uid === caller.uid && uid === old.uid && [old.gid, caller.gid, ...credentials.groups].includes(gid);
  if (!isOwn && given.some((id) => id !== undefined) && !isCapable(credentials, CAP_CHOWN)) fail('EPERM');
  const lostBits = target.kind === 'directory' ? 0 : S_ISUID | (old.mode & S_IXGRP ? S_ISGID : 0);
  return set(call, target, { uid, gid, mode: old.mode & ~lostBits });
}

function wallUs({ kernel: { clock } }: Call): number {
  return Number((BigInt(clock.nowNs) + clock.wallOffsetNs) / 1000n);
}

/** A missing timestamp defaults to the current time. */
function setTimes(
  call: Call,
  target: ResolvedFile,
  [atimeUs = wallUs(call), mtimeUs = wallUs(call)]: number[],
): Result {
  return set(call, target, { atimeUs, mtimeUs });
}

/** utime(2) */
function utime(call: Call): Result {
  const times = call.pointer(1) === 0 ? [] : call.memory.get(call.pointer(1), array(i64, 2));
  const timesUs = times.map((seconds) => seconds * 1e6);
  return setTimes(call, lookUp(call.process, pathArgument(call, 0)), timesUs);
}

/** utimes(2) */
function utimes(call: Call, target: ResolvedFile, address: number): Result {
  const times = address === 0 ? [] : call.memory.get(address, array(timeval, 2));
  const timesUs = times.map(({ seconds, microseconds }) => seconds * 1e6 + microseconds);
  return setTimes(call, target, timesUs);
}

/** utimensat(2), exact to a microsecond. */
function utimensat(call: Call): Result {
  const target = targetAt(call, call.int(3) | (call.pointer(1) === 0 ? AT_EMPTY_PATH : 0));
  if (!(target instanceof Inode)) return 0;
  const times = call.pointer(2) === 0 ? [] : call.memory.get(call.pointer(2), array(timespec, 2));
  const previousUs = [target.metadata.atimeUs, target.metadata.mtimeUs];
  const timesUs = times.map(({ seconds, nanoseconds }, index) => {
    if (nanoseconds === UTIME_OMIT) return defined(previousUs[index], 'the previous time');
    return nanoseconds === UTIME_NOW ? wallUs(call) : seconds * 1e6 + Math.floor(nanoseconds / 1000);
  });
  return setTimes(call, target, timesUs);
}
