/** The calls for the position, size and durability of a file. */

import { O_WRONLY } from '../descriptors/description.ts';
import { descriptorsOf } from '../descriptors/table.ts';
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { fail } from '../kernel/errno.ts';
import type { Blocking } from '../kernel/wait.ts';
import { InodeDescription, O_PATH, PathDescription } from './descriptions.ts';
import { awaitDisk } from './disk.ts';
import { flock } from './locks.ts';
import { confined, pathArgument } from './paths.ts';

const SEEK_SET = 0;
const SEEK_CUR = 1;
const SEEK_END = 2;
export const SEEK_DATA = 3;
const SEEK_HOLE = 4;
export const FALLOC_FL_KEEP_SIZE = 1;

export const contentCalls: CallTable = {
  lseek,
  truncate,
  ftruncate: (call) => awaitDisk(call, call.kernel.machine.files.ftruncate(fileOf(call).file, call.long(1))),
  fallocate,
  fsync: (call) => fsync(call, false),
  fdatasync: (call) => fsync(call, true),
  sync,
  syncfs: (call) => (descriptorsOf(call.process).find(call.int(0)) ? sync(call) : fail('EBADF')),
  flock: (call) => flock(call, fileOf(call)),
  fadvise64: advise,
  readahead: advise,
  sync_file_range: advise,
};

function fileOf(call: Call): InodeDescription {
  const description = descriptorsOf(call.process).get(call.int(0));
  if (description.flags & O_PATH) fail('EBADF');
  return description instanceof InodeDescription ? description : fail('EINVAL');
}

/** lseek(2). Holes count as data, which the manual allows. */
function lseek(call: Call): Result {
  const file = descriptorsOf(call.process).get(call.int(0));
  if (!(file instanceof PathDescription)) fail('ESPIPE');
  const offset = call.long(1);
  const whence = call.int(2);
  const { size } = file.node.status;
  if ((whence === SEEK_DATA || whence === SEEK_HOLE) && (offset < 0 || offset >= size)) fail('ENXIO');
  const positions: Record<number, number> = {
    [SEEK_SET]: offset,
    [SEEK_CUR]: file.position + offset,
    [SEEK_END]: size + offset,
    [SEEK_DATA]: offset,
    [SEEK_HOLE]: size,
  };
  const position = positions[whence];
  if (position === undefined || position < 0) fail('EINVAL');
  file.position = position;
  return position;
}

/** truncate(2) */
function* truncate(call: Call): Blocking<Result> {
  const { files } = call.kernel.machine;
  const file = yield* awaitDisk(call, files.open(confined(call.process, pathArgument(call, 0), true), O_WRONLY, 0));
  const answer = files.ftruncate(file, call.long(1));
  files.close(file);
  return yield* awaitDisk(call, answer);
}

/** fallocate(2), without the modes that punch holes or move ranges. */
function fallocate(call: Call): Blocking<Result> {
  const { file } = fileOf(call);
  const mode = call.int(1);
  const offset = call.long(2);
  const length = call.long(3);
  if (offset < 0 || length <= 0) fail('EINVAL');
  if (mode & ~FALLOC_FL_KEEP_SIZE) fail('EOPNOTSUPP');
  return awaitDisk(call, call.kernel.machine.inodes.fallocate(file, offset + length, mode === FALLOC_FL_KEEP_SIZE));
}

/** fsync(2) and fdatasync(2) */
function fsync(call: Call, isDataOnly: boolean): Blocking<Result> {
  return awaitDisk(call, call.kernel.machine.files.fsync(fileOf(call).file, isDataOnly));
}

/** sync(2) */
function sync(call: Call): Blocking<Result> {
  return awaitDisk(call, call.kernel.machine.inodes.syncfs());
}

/** posix_fadvise(2), readahead(2) and sync_file_range(2) guarantee nothing. */
function advise(call: Call): Result {
  return descriptorsOf(call.process).get(call.int(0)) instanceof PathDescription ? 0 : fail('ESPIPE');
}
