/** The calls that open files. Those of /proc, /sys, /dev/fd and /dev/pts are synthetic: no disk holds them. */

import { isFailure } from '../../machine/failure.ts';
import { openFlags } from '../../machine/files/calls.ts';
import { Inode } from '../../machine/files/inode.ts';
import { O_ACCMODE, O_CLOEXEC, O_RDWR, O_WRONLY, OpenDescription } from '../descriptors/description.ts';
import { descriptorsOf } from '../descriptors/table.ts';
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { ownerOf } from '../kernel/credentials.ts';
import { fail, failedWith } from '../kernel/errno.ts';
import type { Blocking } from '../kernel/wait.ts';
import { processor } from '../processor/index.ts';
import { O_NOCTTY, Terminals } from '../terminals/terminals.ts';
import { TracerWatchdog } from '../tracer/watchdog.ts';
import { TuttiDeviceDescription } from '../user-device.ts';
import { InodeDescription, O_PATH, SyntheticDescription } from './descriptions.ts';
import { awaitDisk } from './disk.ts';
import { openFifo } from './fifos.ts';
import { asDirectory, confined, lookUp, pathArgument, pathAt, pathContextOf, syntheticTargetOf } from './paths.ts';
import { isSynthetic } from './synthetic.ts';

const { O_CREAT, O_EXCL, O_TRUNC, O_DIRECTORY, O_NOFOLLOW } = openFlags;
const O_LARGEFILE = 0o100000;
const O_TMPFILE = 0o20000000;
export const MFD_CLOEXEC = 1;
/** `MFD_CLOEXEC`, `MFD_ALLOW_SEALING`, `MFD_HUGETLB`, `MFD_NOEXEC_SEAL` and `MFD_EXEC` */
const memfdFlags = 0x1f;

const standardStreams = ['stdin', 'stdout', 'stderr'];

export const openCalls: CallTable = {
  open: (call) => open(call, pathArgument(call, 0), processor.convertOpenFlags(call.int(1)), call.int(2)),
  openat: (call) => open(call, pathAt(call, 0), processor.convertOpenFlags(call.int(2)), call.int(3)),
  creat: (call) => open(call, pathArgument(call, 0), O_CREAT | O_WRONLY | O_TRUNC, call.int(1)),
  memfd_create: memfdCreate,
  openat2: 'ENOSYS',
  name_to_handle_at: 'EOPNOTSUPP',
};

/** open(2). Many file systems lack `O_TMPFILE`, so programs have a fallback. */
function* open(call: Call, path: string, flags: number, mode: number): Blocking<Result> {
  if (flags & O_TMPFILE) fail('EOPNOTSUPP');
  const { kernel, process } = call;
  const add = (description: OpenDescription) => descriptorsOf(process).add(description, flags);
  if (flags & O_PATH || isSynthetic(path)) return add(openExisting(call, path, flags));
  const target = confined(process, path, !(flags & (O_EXCL | O_NOFOLLOW)) || path.endsWith('/'));
  const owner = ownerOf(call.thread.credentials);
  const answer = kernel.machine.files.open(target, flags, mode & ~pathContextOf(process).umask, owner);
  if (isFailure(answer)) {
    const synthetic = answer.errno === 'ENOENT' ? syntheticTargetOf(process, path) : undefined;
    return synthetic === undefined ? failedWith(answer) : add(openExisting(call, synthetic, flags));
  }
  const file = yield* awaitDisk(call, answer);
  const { node } = kernel.machine.inodes.opened(file);
  kernel.machine.files.close(file);
  // A program that keeps opening other files is not in an endless loop.
  if (node.kind === 'file') kernel.get(TracerWatchdog).onOpen(node, (flags & O_CREAT) !== 0);
  if (node.kind === 'fifo') return yield* openFifo(call, node, statusFlags(flags));
  return add(
    node.kind === 'device' ? openDevice(call, node, flags) : new InodeDescription(kernel, node, statusFlags(flags)),
  );
}

function openDevice(call: Call, device: Inode, flags: number): OpenDescription {
  if (device.name === 'tutti') return new TuttiDeviceDescription(call.kernel, statusFlags(flags));
  const terminals = call.kernel.get(Terminals);
  if (device.name === 'ptmx') return terminals.create(call.kernel, statusFlags(flags));
  if (device.name === 'tty') return terminals.of(call.process)?.slave.reopen(call.process, flags) ?? fail('ENXIO');
  const stream = standardStreams.indexOf(device.name);
  return stream < 0
    ? new InodeDescription(call.kernel, device, statusFlags(flags))
    : openExisting(call, `/dev/fd/${stream}`, flags);
}

/**
 * Opens a file without creating or truncating it. For a pipe or socket behind a path such as /dev/fd/1, returns the
 * existing description, as dup(2) would.
 */
function openExisting({ kernel, process }: Call, path: string, flags: number): OpenDescription {
  const target = lookUp(process, path, !(flags & O_NOFOLLOW));
  if (flags & O_DIRECTORY) asDirectory(target);
  if (target instanceof OpenDescription) return target.reopen(process, flags);
  if (target instanceof Inode)
    return new InodeDescription(kernel, target, flags & O_PATH ? O_PATH : statusFlags(flags));
  return flags & O_ACCMODE ? fail('EACCES') : new SyntheticDescription(target, statusFlags(flags));
}

function statusFlags(flags: number): number {
  return (flags & ~(O_CREAT | O_EXCL | O_TRUNC | O_NOCTTY)) | O_LARGEFILE;
}

/** memfd_create(2), without seals. */
function memfdCreate(call: Call): Result {
  if (call.int(1) & ~memfdFlags) fail('EINVAL');
  const node = call.kernel.machine.inodes.createAnonymous(`memfd:${call.string(0)}`, ownerOf(call.thread.credentials));
  const description = new InodeDescription(call.kernel, node, statusFlags(O_RDWR));
  return descriptorsOf(call.process).add(description, call.int(1) & MFD_CLOEXEC ? O_CLOEXEC : 0);
}
