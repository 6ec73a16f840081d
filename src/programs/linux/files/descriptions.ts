/** Open file descriptions for files with a path: inodes of the machine, and the files of /proc and /sys. */
import type { FileKind } from '../../machine/files/calls.ts';
import { openFlags } from '../../machine/files/calls.ts';
import type { Inode } from '../../machine/files/inode.ts';
import {
  type Direction,
  type MaybeBlocking,
  O_DIRECT,
  OpenDescription,
  type Vectors,
} from '../descriptors/description.ts';
import { totalLength } from '../descriptors/transfer.ts';
import type { Call, Result } from '../kernel/call.ts';
import { fail } from '../kernel/errno.ts';
import type { Kernel, LinuxProcess } from '../kernel/kernel.ts';
import { MAX_RW_COUNT } from '../kernel/memory.ts';
import { awaitDisk, TotalFileSizeLimit } from './disk.ts';
import { Locks, recordLockCommand } from './locks.ts';
import type { SyntheticNode } from './synthetic.ts';

export const O_PATH = 0o10000000;

/** Devices have no EOF, so a read is capped at the limit of random(4). */
const maxDeviceReadBytes = 2 ** 25;

/** The logical block size of the disk. */
const directAlignmentBytes = 512;

export interface ListedFile {
  readonly name: string;
  readonly kind: FileKind;
  readonly ino: number;
}

export abstract class PathDescription extends OpenDescription {
  abstract readonly node: Inode | SyntheticNode;
  /** In a directory, the index of the next entry. */
  abstract position: number;
  /** The entries of a directory when reading began. */
  listing: readonly ListedFile[] = [];

  get kind(): 'file' | 'directory' {
    return this.node.kind === 'directory' ? 'directory' : 'file';
  }

  /** Without `.` and `..` */
  abstract entries(): readonly ListedFile[];

  override unreadBytes(): number {
    return Math.max(0, this.node.status.size - this.position);
  }
}

export class InodeDescription extends PathDescription {
  /** The handle of the open file in the machine's file system. */
  readonly file: number;
  readonly node: Inode;
  readonly #kernel: Kernel;
  readonly #opened: { position: number; flags: number };

  constructor(kernel: Kernel, node: Inode, flags: number) {
    super(flags);
    this.file = kernel.machine.inodes.open(node, flags);
    this.node = node;
    this.#kernel = kernel;
    this.#opened = kernel.machine.inodes.opened(this.file);
  }

  get position(): number {
    return this.#opened.position;
  }

  set position(position: number) {
    this.#opened.position = position;
  }

  entries(): readonly ListedFile[] {
    const entries = this.#kernel.machine.inodes.entries(this.node);
    return entries.map(([name, { kind, metadata }]) => ({ name, kind, ino: metadata.ino }));
  }

  override read(call: Call, length: number, offset?: number): MaybeBlocking<Uint8Array> {
    if (this.flags & O_PATH) fail('EBADF');
    const isDevice = this.node.kind === 'device';
    const count = Math.min(length, isDevice ? maxDeviceReadBytes : MAX_RW_COUNT);
    if (isDevice && this.node.name.endsWith('random')) return call.kernel.randomBytes(count);
    return awaitDisk(call, call.kernel.machine.files.read(this.file, count, offset));
  }

  override write(call: Call, bytes: Uint8Array, offset?: number): MaybeBlocking<number> {
    // Files live in memory, so the run ends if they grow too large.
    call.kernel.get(TotalFileSizeLimit).beforeWrite(bytes.length);
    if (this.node.kind === 'file' && !this.node.isOnTmpfs) call.process.io.write_bytes += bytes.length;
    // fcntl(2) may have changed O_APPEND.
    this.#opened.flags = this.flags;
    return awaitDisk(call, call.kernel.machine.files.write(this.file, bytes, offset));
  }

  /** As on ext4, which checks nothing if no byte would move. tmpfs needs no alignment. */
  override checkAlignment(direction: Direction, vectors: Vectors, offset = this.position): void {
    const { node, flags } = this;
    if (!(flags & O_DIRECT) || node.kind !== 'file' || node.isOnTmpfs) return;
    const { size } = node.status;
    if (totalLength(vectors) === 0 || (direction === 'read' && offset >= size)) return;
    const start = direction === 'write' && flags & openFlags.O_APPEND ? size : offset;
    const buffers = vectors.flatMap(({ address, length }) => (length === 0 ? [] : [address, length]));
    if ([start, ...buffers].some((each) => each % directAlignmentBytes !== 0)) fail('EINVAL');
  }

  override fcntl(call: Call, command: number): MaybeBlocking<Result> | undefined {
    return recordLockCommand(call, this, command);
  }

  override onDescriptorClosed(process: LinuxProcess): void {
    this.#kernel.get(Locks).releaseAll(this.node, process);
  }

  protected override onClose(): void {
    this.#kernel.get(Locks).releaseAll(this.node, this);
    this.#kernel.machine.files.close(this.file);
  }
}

export class SyntheticDescription extends PathDescription {
  readonly node: SyntheticNode;
  position = 0;

  constructor(node: SyntheticNode, flags: number) {
    super(flags);
    this.node = node;
  }

  entries(): readonly ListedFile[] {
    return this.node.children().map(({ name, kind, status }) => ({ name, kind, ino: status.ino }));
  }

  override read(_call: Call, length: number, offset?: number): Uint8Array {
    if (this.kind === 'directory') fail('EISDIR');
    const from = offset ?? this.position;
    const bytes = this.node.bytes.subarray(from, from + length);
    if (offset === undefined) this.position += bytes.length;
    return bytes;
  }
}
