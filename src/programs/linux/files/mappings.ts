/**
 * mmap(2) of files. An unchanged file of the operating system or of the user's project is mapped from the real disk.
 * Each other file gets a region of one sparse memfd, which all processes inherit. The simulated file system keeps that
 * region coherent with the file. Left out: SIGBUS beyond the end of such a file.
 */

import { closeSync, ftruncateSync, openSync } from 'node:fs';
import { defined } from '../../../base/assert.ts';
import type { Inode } from '../../machine/files/inode.ts';
import { O_ACCMODE, O_RDONLY, O_RDWR, O_WRONLY } from '../descriptors/description.ts';
import { descriptorsOf } from '../descriptors/table.ts';
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { fail, orFail, ProgramViolation } from '../kernel/errno.ts';
import type { Kernel, Subsystem, Thread } from '../kernel/kernel.ts';
import type { Blocking } from '../kernel/wait.ts';
import { processor } from '../processor/index.ts';
import { memoryMap } from '../system/memory-map.ts';
import { InodeDescription } from './descriptions.ts';
import { awaitDisk } from './disk.ts';
import { AT_FDCWD } from './paths.ts';
import { regionBytes, regionOf } from './region.ts';

const PROT_WRITE = 0x2;
const PROT_EXEC = 0x4;
const MAP_SHARED = 0x1;
const MAP_ANONYMOUS = 0x20;
/** `MAP_LOCKED` and `MAP_POPULATE` would fill the page cache beyond the end of the file. etcd maps 10 GB this way. */
const prefaultFlags = 0x2000 | 0x8000;
const MS_SYNC = 4;

const memoryName = 'tutti-page-cache';
const memoryBytes = 2 ** 52;

export const mappingCalls: CallTable = {
  // The real kernel handles anonymous mappings by itself.
  mmap: { argument: 3, bits: MAP_ANONYMOUS, handler: mmap },
  msync,
};

export class PageCache implements Subsystem {
  /** The real descriptor of the memfd in each process. */
  programDescriptor = -1;
  readonly #kernel: Kernel;
  /** The mapped files, by the index of their region. */
  readonly #files: Inode[] = [];
  #descriptor: number | undefined;

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  onExec({ tracee }: Thread): void {
    if (this.#descriptor !== undefined) return;
    this.programDescriptor = tracee.injectSyscall('memfd_create', memoryName, 0);
    this.#descriptor = openSync(`/proc/${tracee.realTid}/fd/${this.programDescriptor}`, 'r+');
    ftruncateSync(this.#descriptor, memoryBytes);
  }

  onKill(): void {
    if (this.#descriptor === undefined) return;
    this.#kernel.machine.inodes.unmapAll();
    closeSync(this.#descriptor);
    this.#descriptor = undefined;
  }

  /** Calls `mapRegion` with the start of the file's region. A file gets a region only if that call succeeds. */
  map(file: Inode, mapRegion: (start: number) => Result): Result {
    if (file.status.size > regionBytes)
      throw new ProgramViolation('limit-exceeded', `maps a file of more than ${regionBytes / 2 ** 30} GiB`);
    const index = this.#files.findIndex(({ original }) => original === file.original);
    if (index >= 0) return mapRegion(index * regionBytes);
    const start = this.#files.length * regionBytes;
    if (start >= memoryBytes)
      throw new ProgramViolation('limit-exceeded', `maps more than ${this.#files.length} files`);
    const address = mapRegion(start);
    if (address < 0) return address;
    this.#files.push(file);
    this.#kernel.machine.inodes.map(file, regionOf(defined(this.#descriptor, 'the memory of mapped files'), start));
    return address;
  }

  /** The files with a shared mapping in an address range. The real kernel keeps that list across forks and unmaps. */
  sharedFiles(thread: Thread, from: number, to: number): ReadonlySet<Inode> {
    const inRange = memoryMap(thread).filter(({ start, end }) => start < to && from < end);
    const shared = inRange.filter(({ name, permissions }) => name.includes(memoryName) && permissions.endsWith('s'));
    return new Set(shared.flatMap(({ offset }) => this.#files[Math.floor(offset / regionBytes)] ?? []));
  }
}

/**
 * The path at which the real kernel finds the same bytes within the program's sandbox. Undefined unless the inode is an
 * unchanged real file: it has a `source`, and no `content` on the simulated disk.
 */
export function sandboxPathOf({ processSpec }: Kernel, { source, content }: Inode): string | undefined {
  if (source === undefined || content !== undefined) return undefined;
  const isInProject = source.realPaths[0] === processSpec.sourceRoot + source.path.slice(processSpec.mountPoint.length);
  // After an upgrade, a volume may still hold files of the old image.
  const isInSystem = source.realPaths[0]?.startsWith(processSpec.imageRoot ?? '/') !== false;
  return (source.origin === 'system' && isInSystem) || (source.origin === 'project' && isInProject)
    ? source.path
    : undefined;
}

/** mmap(2) */
function mmap(call: Call): Result {
  const { kernel, thread } = call;
  const protection = call.int(2);
  const flags = call.int(3);
  const offset = call.long(5);
  const map = (descriptor: number, from: number, moreFlags = 0) =>
    call.injectSyscall(
      'mmap',
      call.bigint(0),
      call.bigint(1),
      protection,
      (flags & ~prefaultFlags) | moreFlags,
      descriptor,
      from,
    );
  const description = descriptorsOf(call.process).get(call.int(4));
  const access = description.flags & O_ACCMODE;
  if (access === O_WRONLY || (flags & MAP_SHARED && protection & PROT_WRITE && access !== O_RDWR)) fail('EACCES');
  const file = description instanceof InodeDescription ? description.node : fail('ENODEV');
  if (file.kind === 'device' && file.name === 'zero') return map(-1, 0, MAP_ANONYMOUS);
  if (file.kind !== 'file') fail('ENODEV');
  // mprotect(2) may allow stores later.
  const allowsStores = flags & MAP_SHARED && access === O_RDWR;
  const path = allowsStores ? undefined : sandboxPathOf(kernel, file);
  const mapFile = (descriptor: number, start: number) => {
    const address = map(descriptor, start + offset);
    if (address >= 0 && protection & PROT_EXEC && !(flags & MAP_SHARED)) {
      const binary = { path: `/proc/${thread.tracee.realTid}/fd/${descriptor}`, start, size: file.status.size };
      processor.setTrapsInMapping?.(thread, { start: address, end: address + call.long(1), offset }, binary);
    }
    return address;
  };
  if (path !== undefined) return withRealFile(call, path, (descriptor) => mapFile(descriptor, 0));
  orFail(kernel.machine.inodes.claim(file, allowsStores ? 'writable mapping' : 'mapping'));
  const cache = kernel.get(PageCache);
  const address = cache.map(file, (start) => mapFile(cache.programDescriptor, start));
  // From now on, each sync compares the whole file with its region.
  if (address >= 0 && allowsStores) kernel.machine.inodes.allowMappedWrites(file);
  return address;
}

function withRealFile(call: Call, path: string, use: (descriptor: number) => Result): Result {
  const descriptor = call.injectSyscall('openat', AT_FDCWD, path, O_RDONLY);
  if (descriptor < 0) return descriptor;
  const result = use(descriptor);
  call.injectSyscall('close', descriptor);
  return result;
}

/** msync(2). It syncs whole files. */
function* msync(call: Call): Blocking<Result> {
  const { kernel, thread } = call;
  const address = call.pointer(0);
  const length = call.long(1);
  const flags = call.int(2);
  const checked = call.runInRealKernel();
  if (checked < 0 || !(flags & MS_SYNC)) return checked;
  for (const node of kernel.get(PageCache).sharedFiles(thread, address, address + length)) {
    const file = kernel.machine.inodes.open(node, O_RDONLY);
    const answer = kernel.machine.files.fsync(file, true);
    kernel.machine.files.close(file);
    yield* awaitDisk(call, answer);
  }
  return 0;
}
