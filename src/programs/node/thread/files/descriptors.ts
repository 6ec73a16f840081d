/** The file descriptors. As on Linux, the lowest free number is reused, so a double close can hit another file. */

import type { Failure } from '../../../machine/failure.ts';
import { type Answer, type FileStatus, openFlags } from '../../../machine/files/calls.ts';
import type { SourceNode } from '../../../machine/files/source-tree.ts';
import { binding, internal, post, system } from '../system.ts';
import { absolute, masked } from './paths.ts';
import { findSource, sourceTree, whileChanging } from './source.ts';
import { type Call, checked, completed, type Path, runNow, type Work } from './work.ts';

/** Node itself uses the lower numbers. */
const firstDescriptor = 17;
/** RLIMIT_NOFILE. */
const maxDescriptors = 65_536;

/** An unchanged project file, which this thread reads without a system call. */
interface LocalFile {
  readonly node: SourceNode;
  position: number;
  bytes?: Uint8Array | undefined;
}

const machineFiles = new Map<number, number>();
const sourceFiles = new Map<number, LocalFile>();
/** The devices that belong to the process, by their names in /dev. */
const devices = new Map(['stdin', 'stdout', 'stderr'].entries());

const tables = [machineFiles, sourceFiles, devices];

/** Makes a system call that may change paths. First reopens each `LocalFile` on the machine, to see the change. */
export function* change<Value>(call: () => Answer<Value>): Work<Value | Failure> {
  for (const fd of sourceFiles.keys()) machineFile(fd);
  return yield* whileChanging(completed(call()));
}

/** The machine's open file for a descriptor. An unknown descriptor gives -1, for which the machine returns EBADF. */
export function machineFile(fd: number): number {
  const local = sourceFiles.get(fd);
  const path = local?.node.path ?? (devices.has(fd) ? `/dev/${devices.get(fd)}` : undefined);
  if (path !== undefined && !machineFiles.has(fd)) {
    const file = checked(runNow(completed(system.files.open(path, local ? 0 : openFlags.O_RDWR, 0))), 'open', path);
    post.files.seek(file, local?.position ?? 0);
    machineFiles.set(fd, file);
    sourceFiles.delete(fd);
  }
  return machineFiles.get(fd) ?? -1;
}

/** `fs.constants` has the values of the real operating system. */
export function linuxFlags(flags: number): number {
  const constants = binding('constants').fs;
  const isSet = (name: string) => (flags & constants[name]) === constants[name];
  return flags && Object.entries(openFlags).reduce((all, [name, bits]) => (isSet(name) ? all | bits : all), 0);
}

/** `flags` are those of Linux. */
export function* open(path: Path, flags: number, mode: number, call: Call = ['open', path]): Work<number> {
  if (machineFiles.size + sourceFiles.size >= maxDescriptors) checked({ errno: 'EMFILE' }, ...call);
  const whole = absolute(path);
  const node = flags === 0 || whole.startsWith('/dev/') ? checked(findSource(whole, true), ...call) : undefined;
  if (node?.kind === 'device') return allocate(devices, node.name);
  if (node?.kind === 'file') return allocate(sourceFiles, { node, position: 0 });
  const ask = () => system.files.open(whole, flags, masked(mode));
  return allocate(machineFiles, checked(yield* flags === 0 ? completed(ask()) : change(ask), ...call));
}

function allocate<Entry>(table: Map<number, Entry>, entry: Entry): number {
  let fd = firstDescriptor;
  while (tables.some((each) => each.has(fd))) fd++;
  table.set(fd, entry);
  return fd;
}

export function close(fd: number): void {
  const file = machineFiles.get(fd);
  if (file !== undefined) post.files.close(file);
  if (tables.filter((table) => table.delete(fd)).length === 0) checked({ errno: 'EBADF' }, 'close');
}

export function fstat(fd: number): FileStatus {
  return sourceFiles.get(fd)?.node.status ?? checked(system.files.stat(machineFile(fd)), 'fstat');
}

export function* read(fd: number, length: number, offset?: number): Work<Uint8Array> {
  if (devices.get(fd)?.endsWith('random')) return internal('crypto').randomBytes(length);
  const local = sourceFiles.get(fd);
  if (local === undefined) return checked(yield* completed(system.files.read(machineFile(fd), length, offset)), 'read');
  local.bytes ??= sourceTree().read(local.node);
  const from = offset ?? local.position;
  const bytes = checked<Uint8Array>(local.bytes ?? { errno: 'EACCES' }, 'read').subarray(from, from + length);
  if (offset === undefined) local.position += bytes.length;
  return bytes;
}

export function* write(fd: number, bytes: Uint8Array, offset?: number): Work<number> {
  const device = devices.get(fd);
  if (device === 'stdout' || device === 'stderr') post.process.print(Buffer.from(bytes).toString());
  if (device !== undefined) return bytes.length;
  // The machine takes ownership of the bytes, and `postMessage` does not copy shared memory.
  const own = bytes.buffer instanceof ArrayBuffer ? bytes : new Uint8Array(bytes);
  return checked(yield* completed(system.files.write(machineFile(fd), own, offset)), 'write');
}

/** Closes the descriptor after the work. */
export function* closing<Value>(fd: number, use: (fd: number) => Work<Value>): Work<Value> {
  try {
    return yield* use(fd);
  } finally {
    close(fd);
  }
}
