/** The file descriptors. As on Linux, the lowest free number is reused, so a double close can hit another file. */

import type { FailedCall } from '../../../machine/failure.ts';
import { type Answer, type FileStatus, openFlags } from '../../../machine/files/calls.ts';
import type { SourceNode } from '../../../machine/files/source-tree.ts';
import { binding, internal, simulator, simulatorOneWay } from '../system.ts';
import { absolute, applyUmask } from './paths.ts';
import { findIfUnchanged, readSourceFile, whileFilesMayChange } from './source.ts';
import { awaitFsAnswer, type ErrorContext, type FsCoroutine, type FsPath, orThrow, runNow } from './work.ts';

/** Node itself uses the lower numbers. */
const firstDescriptor = 17;
/** RLIMIT_NOFILE. */
const maxDescriptors = 65_536;

/** A file of the source tree that the run has not changed. It is read without a system call. */
interface SourceFile {
  readonly node: SourceNode;
  position: number;
  bytes?: Uint8Array | undefined;
}

/** By descriptor: the id of the open file in the simulated machine's kernel. */
const machineFiles = new Map<number, number>();
const sourceFiles = new Map<number, SourceFile>();
/** The devices that belong to the process, by their names in /dev. */
const devices = new Map(['stdin', 'stdout', 'stderr'].entries());

const tables = [machineFiles, sourceFiles, devices];

/**
 * Makes a system call that may create, change or remove files. First reopens each `SourceFile` on the machine, so that
 * its descriptor sees the change.
 */
export function* mutatingCall<Value>(call: () => Answer<Value>): FsCoroutine<Value | FailedCall> {
  for (const fd of sourceFiles.keys()) machineFile(fd);
  return yield* whileFilesMayChange(awaitFsAnswer(call()));
}

/** The machine's open file for a descriptor. An unknown descriptor gives -1, for which the machine returns EBADF. */
export function machineFile(fd: number): number {
  const local = sourceFiles.get(fd);
  const path = local?.node.path ?? (devices.has(fd) ? `/dev/${devices.get(fd)}` : undefined);
  if (path !== undefined && !machineFiles.has(fd)) {
    const file = orThrow(
      runNow(awaitFsAnswer(simulator.files.open(path, local ? 0 : openFlags.O_RDWR, 0))),
      'open',
      path,
    );
    simulatorOneWay.files.seek(file, local?.position ?? 0);
    machineFiles.set(fd, file);
    sourceFiles.delete(fd);
  }
  return machineFiles.get(fd) ?? -1;
}

/** `fs.constants` has other values on arm64. */
export function linuxFlags(flags: number): number {
  const constants = binding('constants').fs;
  const isSet = (name: string) => (flags & constants[name]) === constants[name];
  return flags && Object.entries(openFlags).reduce((all, [name, bits]) => (isSet(name) ? all | bits : all), 0);
}

/** `flags` are those of Linux. */
export function* open(
  path: FsPath,
  flags: number,
  mode: number,
  call: ErrorContext = ['open', path],
): FsCoroutine<number> {
  if (machineFiles.size + sourceFiles.size >= maxDescriptors) orThrow({ errno: 'EMFILE' }, ...call);
  const whole = absolute(path);
  const node = flags === 0 || whole.startsWith('/dev/') ? orThrow(findIfUnchanged(whole, true), ...call) : undefined;
  if (node?.kind === 'device') return allocate(devices, node.name);
  if (node?.kind === 'file') return allocate(sourceFiles, { node, position: 0 });
  const ask = () => simulator.files.open(whole, flags, applyUmask(mode));
  return allocate(machineFiles, orThrow(yield* flags === 0 ? awaitFsAnswer(ask()) : mutatingCall(ask), ...call));
}

function allocate<Entry>(table: Map<number, Entry>, entry: Entry): number {
  let fd = firstDescriptor;
  while (tables.some((each) => each.has(fd))) fd++;
  table.set(fd, entry);
  return fd;
}

export function close(fd: number): void {
  const file = machineFiles.get(fd);
  if (file !== undefined) simulatorOneWay.files.close(file);
  if (tables.filter((table) => table.delete(fd)).length === 0) orThrow({ errno: 'EBADF' }, 'close');
}

export function fstat(fd: number): FileStatus {
  return sourceFiles.get(fd)?.node.status ?? orThrow(simulator.files.stat(machineFile(fd)), 'fstat');
}

export function* read(fd: number, length: number, offset?: number): FsCoroutine<Uint8Array> {
  if (devices.get(fd)?.endsWith('random')) return internal('crypto').randomBytes(length);
  const local = sourceFiles.get(fd);
  if (local === undefined)
    return orThrow(yield* awaitFsAnswer(simulator.files.read(machineFile(fd), length, offset)), 'read');
  local.bytes ??= readSourceFile(local.node);
  const from = offset ?? local.position;
  const bytes = orThrow<Uint8Array>(local.bytes ?? { errno: 'EACCES' }, 'read').subarray(from, from + length);
  if (offset === undefined) local.position += bytes.length;
  return bytes;
}

export function* write(fd: number, bytes: Uint8Array, offset?: number): FsCoroutine<number> {
  const device = devices.get(fd);
  if (device === 'stdout' || device === 'stderr') simulatorOneWay.process.print(Buffer.from(bytes).toString());
  if (device !== undefined) return bytes.length;
  // The simulator's thread keeps the bytes. Sending them there copies an ArrayBuffer, but not a SharedArrayBuffer.
  const own = bytes.buffer instanceof ArrayBuffer ? bytes : new Uint8Array(bytes);
  return orThrow(yield* awaitFsAnswer(simulator.files.write(machineFile(fd), own, offset)), 'write');
}

/** Closes the descriptor after `use` has ended. */
export function* closeAfter<Value>(fd: number, use: (fd: number) => FsCoroutine<Value>): FsCoroutine<Value> {
  try {
    return yield* use(fd);
  } finally {
    close(fd);
  }
}
