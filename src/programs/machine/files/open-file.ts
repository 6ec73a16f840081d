/**
 * An open file description: read(2), write(2), ftruncate(2) and fsync(2). A failed write has no effect, unless only its
 * sync (O_DSYNC) failed.
 */

import type { FileContent } from '../../../simulator/disk/file-content.ts';
import type { OperationId } from '../../../simulator/random/index.ts';
import { openFlags } from './calls.ts';
import type { ChangeNotifier } from './changes.ts';
import type { Inode } from './inode.ts';
import type { MountTable } from './mount-table.ts';
import type { Overlay } from './overlay.ts';
import { type CallPlan, DiskWork } from './requests.ts';

const { O_WRONLY, O_RDWR, O_APPEND, O_DSYNC, O_SYNC } = openFlags;

/** The limit of ext4. */
const maxFileBytes = 2 ** 44;

export class OpenFile {
  readonly node: Inode;
  position = 0;
  flags: number;
  readonly #original: Inode;
  readonly #mounts: MountTable;
  readonly #overlay: Overlay;
  readonly #changes: ChangeNotifier;
  /** How many of the file's failed syncs this description has reported to the program, or was opened after. */
  #reportedFailures: number;

  constructor(node: Inode, flags: number, mounts: MountTable, changes: ChangeNotifier) {
    this.node = node;
    this.flags = flags;
    this.#original = node.original;
    this.#mounts = mounts;
    this.#overlay = mounts.overlayOf(node);
    this.#changes = changes;
    this.#reportedFailures = node.original.failedSyncs;
  }

  /**
   * Unchanged files that the machine started with are not on the simulated disk, so their reads take no time and never
   * fail.
   */
  read(length: number, offset: number | undefined): CallPlan<Uint8Array> {
    const { node } = this;
    if (this.flags & O_WRONLY) return { errno: 'EBADF' };
    if (node.kind === 'directory') return { errno: 'EISDIR' };
    if (node.kind === 'device') return new Uint8Array(node.name === 'zero' ? length : 0);
    const transfer = () => {
      const from = offset ?? this.position;
      const bytes = this.#mounts.read(node, from, length);
      if (offset === undefined) this.position += bytes.length;
      return bytes;
    };
    const needsDisk = (offset ?? this.position) < (this.#original.content?.size ?? 0);
    return needsDisk ? new DiskWork('read', [node.path], transfer) : transfer();
  }

  write(bytes: Uint8Array, offset: number | undefined): CallPlan<number> {
    if (!(this.flags & (O_WRONLY | O_RDWR))) return { errno: 'EBADF' };
    const { kind, path } = this.node;
    if (kind !== 'file' || bytes.length === 0) return bytes.length;
    const content = this.#overlay.copyUp(this.#original);
    // On Linux, O_APPEND overrides the offset of pwrite(2).
    const start = () => (this.flags & O_APPEND ? content.size : (offset ?? this.position));
    if (start() + bytes.length > maxFileBytes) return { errno: 'EFBIG' };
    const work = new DiskWork<number>('write', [path], (operationId) => {
      const from = start();
      if (this.#mounts.isFullFor(this.node) && !content.isAllocated(from, bytes.length)) return { errno: 'ENOSPC' };
      this.#writeToCache(content, from, bytes, operationId);
      if (offset === undefined) this.position = from + bytes.length;
      return bytes.length;
    });
    work.tracedArguments = [start(), bytes];
    const isDataOnly = (this.flags & O_SYNC) !== O_SYNC;
    if (this.flags & O_DSYNC) work.next = (written) => this.#syncContent(content, isDataOnly, written);
    return work;
  }

  ftruncate(size: number): CallPlan<0> {
    if (this.node.kind !== 'file' || !(this.flags & (O_WRONLY | O_RDWR)) || size < 0) return { errno: 'EINVAL' };
    return size > maxFileBytes ? { errno: 'EFBIG' } : this.truncate<0>(size, () => 0);
  }

  truncate<Value>(size: number, result: () => Value): DiskWork<Value> {
    const content = this.#overlay.copyUp(this.#original);
    const work = new DiskWork('truncate', [this.node.path], (operationId) => {
      this.#overlay.writeBack.addFile(content);
      const oldSize = content.size;
      content.truncate(size, operationId);
      this.#overlay.ext4.addTruncation(this.#original, operationId, oldSize);
      this.#changes.contentChanged(this.#original);
      return result();
    });
    work.newSize = size;
    return work;
  }

  /** The new size is as durable as that of a truncation. */
  fallocate(end: number, keepsSize: boolean): CallPlan<0> {
    if (!(this.flags & (O_WRONLY | O_RDWR))) return { errno: 'EBADF' };
    if (this.node.kind !== 'file') return { errno: 'ENODEV' };
    if (end > maxFileBytes) return { errno: 'EFBIG' };
    const content = this.#overlay.copyUp(this.#original);
    const work = new DiskWork<0>('truncate', [this.node.path], (operationId) => {
      if (this.#mounts.isFullFor(this.node) && !content.isAllocated(0, end)) return { errno: 'ENOSPC' };
      content.reservedBytes = Math.max(content.reservedBytes, end);
      return keepsSize || end <= content.size ? 0 : this.truncate<0>(end, () => 0).effect(operationId);
    });
    work.newSize = keepsSize ? content.size : Math.max(content.size, end);
    return work;
  }

  /** Covers the changes that are complete at the call. */
  fsync(isDataOnly: boolean): CallPlan<0> {
    const { node } = this;
    if (node.kind === 'device') return { errno: 'EINVAL' };
    if (node.isOnTmpfs) return 0;
    // The sync also covers writes through mmap(2).
    this.#overlay.mappings.collectMappedWrites(this.#original);
    const { content } = this.#original;
    if (node.kind === 'file') return content === undefined ? 0 : this.#syncContent<0>(content, isDataOnly, 0);
    const { journal, ext4 } = this.#overlay;
    const { lastSequence } = journal;
    const commit = ext4.beginDirectorySync();
    return new DiskWork<0>('syncDirectory', [node.path], (operationId) => {
      if (this.#mounts.isLyingSync(node, operationId)) return 0;
      journal.commit(lastSequence, this.#original);
      commit();
      return 0;
    });
  }

  #writeToCache(content: FileContent, offset: number, bytes: Uint8Array, operationId: OperationId): void {
    this.#overlay.writeBack.addFile(content);
    const oldSize = content.size;
    content.write(offset, bytes, operationId);
    this.#overlay.ext4.addWrite(this.#original, operationId, offset, oldSize);
    this.#changes.contentChanged(this.#original);
  }

  /** Also fails if a concurrent sync has failed, because that sync may have dropped the same pages. */
  #syncContent<Value>(content: FileContent, isDataOnly: boolean, result: Value): DiskWork<Value> {
    const snapshot = content.snapshot();
    const commit = this.#overlay.ext4.beginSync(content, snapshot, isDataOnly);
    const knownFailures = this.#reportedFailures;
    const work = new DiskWork<Value>('sync', [this.node.path], (operationId) => {
      if (!this.#mounts.isLyingSync(this.node, operationId)) {
        content.makeDurable(snapshot);
        commit();
      }
      this.#reportedFailures = this.#original.failedSyncs;
      return this.#original.failedSyncs === knownFailures ? result : { errno: 'EIO' };
    });
    work.fail = (variant) => {
      // A failed sync marks the dirty pages as clean. At random, they stay in the cache (1) or are evicted (2).
      content.failSync(snapshot, variant === 2);
      this.#reportedFailures = ++this.#original.failedSyncs;
    };
    return work;
  }
}
