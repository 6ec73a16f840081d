/**
 * The kernel's flusher: changes become durable without a sync after 30 to 35 s (dirty_expire_centisecs and
 * dirty_writeback_centisecs). A stalled disk delays the flusher. Left out: its failures, and write-back under memory
 * pressure.
 */

import type { FileContent } from '../../../simulator/disk/file-content.ts';
import type { Journal } from '../../../simulator/disk/journal.ts';
import type { Device } from '../../../simulator/disk/volume.ts';
import type { Ext4Journal } from './ext4.ts';
import type { Inode } from './inode.ts';

/** The flusher runs one round in each interval. A change is flushed in the seventh round after it. */
const intervalUs = 5_000_000;
const expiryRounds = 7;

export class WriteBack {
  readonly #device: Device;
  readonly #journal: Journal<Inode>;
  readonly #ext4: Ext4Journal;
  /** The round that flushes each file. */
  readonly #files = new Map<FileContent, number>();
  /** The journal holds the changes of directories. For each round, the sequence number up to which it commits them. */
  readonly #commits = new Map<number, number>();
  #round = 0;
  #isScheduled = false;
  #findChanges: (() => void) | undefined;

  constructor(device: Device, journal: Journal<Inode>, ext4: Ext4Journal) {
    this.#device = device;
    this.#journal = journal;
    this.#ext4 = ext4;
  }

  /** Call this before each change of the file. */
  addFile(file: FileContent): void {
    if (!file.isDirty) this.#files.set(file, this.#round + expiryRounds);
    this.#schedule();
  }

  /** Call this after each change of a directory. */
  addDirectoryChange(): void {
    this.#commits.set(this.#round + expiryRounds, this.#journal.lastSequence);
    this.#schedule();
  }

  /** Calls `findChanges` in each round, to find writes through mmap(2), which make no system call. */
  beforeEachFlush(findChanges: (() => void) | undefined): void {
    this.#findChanges = findChanges;
    if (findChanges !== undefined) this.#schedule();
  }

  /** A superset of the dirty files. */
  get files(): readonly FileContent[] {
    return [...this.#files.keys()];
  }

  #schedule(): void {
    const isIdle = this.#files.size + this.#commits.size === 0 && this.#findChanges === undefined;
    if (this.#isScheduled || isIdle) return;
    this.#isScheduled = true;
    // A timer of the simulated disk. If the disk stalls, it fires at the end of the stall.
    this.#device.operations.inBackground(intervalUs, () => this.#flush());
  }

  #flush(): void {
    this.#findChanges?.();
    this.#isScheduled = false;
    this.#round++;
    for (const [file, round] of this.#files) {
      if (round <= this.#round) this.#write(file);
      if (!file.isDirty) this.#files.delete(file);
    }
    this.#journal.commit(this.#commits.get(this.#round) ?? 0);
    this.#commits.delete(this.#round);
    this.#schedule();
  }

  #write(file: FileContent): void {
    const snapshot = file.snapshot();
    const commit = this.#ext4.beginSync(file, snapshot, true);
    file.makeDurable(snapshot);
    commit();
  }
}
