/**
 * The log of one replica: a snapshot, and the entries after it. Recent entries are in memory; older ones are read from
 * disk. One batch is written at a time, and entries that arrive meanwhile form the next.
 */

import { defined } from '../../../base/assert.ts';
import { storedChecksum } from '../../../contract/bytes/index.ts';
import type { NodeId } from '../../../contract/index.ts';
import { ConfigurationHistory } from '../state/configuration.ts';
import { configurationOf, type EntryBody, type LogEntry, makeEntry, readEntry } from '../state/entry.ts';
import type { LogPosition } from '../state/rules.ts';
import { batchOverheadBytes, logStart, writeBatch } from './batch.ts';
import {
  type DiskOptions,
  type FileRange,
  readRanges,
  removeFiles,
  segmentFile,
  snapshotFile,
  unlessFailed,
} from './files.ts';
import { noSnapshot, readSnapshot, type SnapshotHeader, type StoredEntry, type StoredSnapshot } from './snapshot.ts';

export interface LogOptions extends SegmentsOptions {
  /** How many applied entries stay in memory. */
  readonly cache: number;
  readonly snapshot: StoredSnapshot;
  /** The entries after the snapshot, all durable. */
  readonly entries: readonly StoredEntry[];
  /**
   * The position up to which disk corruption (damage) has destroyed entries; `logStart` if there is no damage. The
   * leader sends them again.
   */
  readonly damagedThrough: LogPosition;
  /** The initial voters. */
  readonly voters: readonly NodeId[];
}

export class Log {
  readonly configurations: ConfigurationHistory;
  /** Called when more entries are durable. */
  onSynced: () => void = () => {};
  /**
   * Returns the highest index at which a commit may rely on this replica's log. Damage after it needs no repair. A
   * follower has no such limit, because the leader may have counted any entry that it acknowledged. A leader knows
   * which entries of its own term are still uncommitted.
   */
  lastIndexReliedOn: () => number = () => Number.POSITIVE_INFINITY;
  /** Called when durable entries were found damaged. The log now ends before them. */
  onDamage: () => void = () => {};
  readonly #options: LogOptions;
  readonly #segments: Segments;
  #snapshot: StoredSnapshot;
  /** The entries after the snapshot. */
  #entries: StoredEntry[];
  #damagedThrough: LogPosition;
  #durable: number;
  /** Entries after this index are in memory. */
  #evictedThrough: number;
  #sizeBytes: number;
  #isWriting = false;
  /** The index up to which `flush` was called. */
  #flushThrough = 0;

  constructor(options: LogOptions) {
    this.#options = options;
    this.#snapshot = options.snapshot;
    this.#entries = [...options.entries];
    this.#damagedThrough = options.damagedThrough;
    this.#durable = this.last;
    this.#evictedThrough = this.base.index;
    this.#sizeBytes = logSizeBytes(this.#entries);
    this.#segments = new Segments(options);
    this.#repairedThrough(this.lastPosition);
    this.configurations = new ConfigurationHistory(options.voters, options.snapshot.configurations);
    for (const [nth, { entry }] of this.#entries.entries()) {
      if (entry !== undefined) this.configurations.append(this.base.index + nth + 1, configurationOf(entry));
    }
  }

  /** The last entry that the snapshot covers. */
  get base(): LogPosition {
    return this.#snapshot.base;
  }

  /** 0 if there is no snapshot. */
  get snapshotBytes(): number {
    return this.#snapshot.sizeBytes;
  }

  get last(): number {
    return this.base.index + this.#entries.length;
  }

  get lastPosition(): LogPosition {
    return this.positionAt(this.last);
  }

  /** Size of all entries after the snapshot. */
  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  /** The end of the log, including entries lost to damage. A candidate's log is compared with this position. */
  get acknowledgedThrough(): LogPosition {
    return this.isDamaged ? this.#damagedThrough : this.lastPosition;
  }

  /** Whether damaged entries were not replaced yet. */
  get isDamaged(): boolean {
    return this.#damagedThrough.index > 0;
  }

  /** The last entry on this disk. Invariant: base.index <= durable <= last. */
  get durable(): number {
    return this.#durable;
  }

  /** Undefined after the last entry, and before `base`. */
  termAt(index: number): number | undefined {
    return index === this.base.index ? this.base.term : this.#entryAt(index)?.term;
  }

  positionAt(index: number): LogPosition {
    return { index, term: this.termAt(index) ?? 0 };
  }

  /** The header of a snapshot that ends at `index`, which is after `base`. */
  snapshotHeaderAt(index: number): SnapshotHeader {
    const terms = [...this.#snapshot.terms];
    for (const [nth, { term }] of this.#entries.slice(0, index - this.base.index).entries()) {
      if (term !== terms.at(-1)?.term) terms.push({ index: this.base.index + nth + 1, term });
    }
    return { base: this.positionAt(index), terms, configurations: this.configurations.through(index) };
  }

  /** The entries after `after`, up to `upTo`; undefined if some are not in memory. */
  cachedEntries(after: number, upTo: number): readonly LogEntry[] | undefined {
    return after < Math.min(upTo, this.#evictedThrough) ? undefined : this.slice(after, upTo);
  }

  /** Like `cachedEntries`, for entries that are known to be in memory: all that are not applied yet. */
  slice(after: number, upTo: number): readonly LogEntry[] {
    const { index: base } = this.base;
    return this.#entries.slice(after - base, Math.max(after, upTo) - base).map(({ entry }, nth) => {
      if (entry === undefined) throw new Error(`entry ${after + nth + 1} is not in memory`);
      return entry;
    });
  }

  /**
   * Reads the entries at these ascending indexes; at once if all are in memory. Calls `then` with undefined if
   * the disk fails or an entry is not in the log any more.
   */
  read(indexes: readonly number[], then: (entries: readonly LogEntry[] | undefined) => void): void {
    const found = indexes.map((index) => this.#findEntry(index));
    const entries = found.map((each) => each?.entry);
    const evicted = [...indexes.entries()].filter(([nth]) => entries[nth] === undefined);
    if (evicted.length === 0) {
      then(entries as readonly LogEntry[]);
      return;
    }
    const ranges = evicted.map(([nth]) => found[nth]?.range);
    if (!ranges.every((range) => range !== undefined)) {
      then(undefined);
      return;
    }
    readRanges(this.#options.disk, ranges, (frames) => {
      for (const [rangeIndex, [nth]] of evicted.entries()) {
        entries[nth] = frames && readEntry(defined(frames[rangeIndex], 'the frame of a range'), 0);
      }
      const wrong = evicted.find(
        ([nth, index]) => entries[nth]?.index !== index || entries[nth]?.term !== found[nth]?.term,
      );
      if (wrong === undefined) then(entries as readonly LogEntry[]);
      else if (evicted.some(([, index], rangeIndex) => this.#findEntry(index)?.range !== ranges[rangeIndex]))
        this.read(indexes, then);
      else {
        const [, index] = wrong;
        if (frames !== undefined) this.#markDamaged(index);
        then(undefined);
      }
    });
  }

  /** Appends in memory; `flush` makes it durable. */
  append(entry: LogEntry): void {
    if (entry.index !== this.last + 1)
      throw new Error(`the next entry must have index ${this.last + 1}, not ${entry.index}`);
    this.#options.rules.assert(entry.term >= this.lastPosition.term, 'terms in the log never decrease');
    this.#entries.push({ term: entry.term, entry, range: undefined });
    this.#sizeBytes += entry.frame.length;
    this.configurations.append(entry.index, configurationOf(entry));
  }

  propose(term: number, body: EntryBody): void {
    this.append(makeEntry(this.last + 1, term, body));
  }

  /** Removes the entries from `index` on, in memory. The next batch does so on disk, so one must follow. */
  truncateFrom(index: number): void {
    this.#options.rules.assert(index > this.base.index, 'entries in a snapshot are never truncated');
    this.#sizeBytes -= logSizeBytes(this.#entries.splice(index - 1 - this.base.index));
    this.configurations.truncateFrom(index);
    this.#durable = Math.min(this.#durable, index - 1);
    this.#evictedThrough = Math.min(this.#evictedThrough, index - 1);
  }

  /** Frees the memory of entries up to `applied` that are durable. */
  evictFromMemoryThrough(applied: number): void {
    const upTo = Math.min(applied, this.#durable, this.last - this.#options.cache);
    while (this.#evictedThrough < upTo) {
      this.#evictedThrough++;
      defined(this.#entryAt(this.#evictedThrough), 'the entry to evict').entry = undefined;
    }
  }

  /**
   * Discards the log up to a durable snapshot's last entry, on disk too. Later entries stay if they continue
   * from it (Raft, section 7).
   */
  compact(snapshot: StoredSnapshot): void {
    const before = this.base;
    const { base } = snapshot;
    if (base.index < before.index) {
      // A received snapshot that is older than this replica's own.
      removeFiles(this.#options, [snapshotFile(base.index)], () => {});
      return;
    }
    const own = this.termAt(base.index);
    const keeps = own !== undefined && this.#options.rules.keepsSuffix(own, base.term);
    this.#entries = keeps ? this.#entries.slice(base.index - before.index) : [];
    this.#sizeBytes = logSizeBytes(this.#entries);
    this.#snapshot = snapshot;
    this.#durable = keeps ? Math.max(this.#durable, base.index) : base.index;
    this.#evictedThrough = keeps ? Math.max(this.#evictedThrough, base.index) : base.index;
    if (!keeps) this.configurations.replace(snapshot.configurations);
    this.#repairedThrough(base);
    const files = this.#segments.releaseThrough(base.index);
    if (before.index > 0 && before.index !== base.index) files.push(snapshotFile(before.index));
    removeFiles(this.#options, files, () => {});
  }

  /** Reads the snapshot again, because a follower reported it as damaged. */
  checkSnapshot(): void {
    const { index } = this.base;
    const { disk, isStopped } = this.#options;
    disk.read(snapshotFile(index), 0, this.snapshotBytes, (error, bytes) => {
      // Not damage: a newer snapshot has replaced this one, or the device failed to read it.
      if (isStopped() || this.base.index !== index || error?.code === 'io') return;
      if (error !== undefined || readSnapshot(bytes) === undefined) this.#markDamaged(index);
    });
  }

  /** Makes all entries durable. If a batch is being written, they follow in the next. */
  flush(): void {
    this.#flushThrough = this.last;
    this.#write();
  }

  #write(): void {
    const isInLog = this.base.index <= this.#durable && this.#durable <= this.last;
    this.#options.rules.assert(isInLog, 'snapshot index <= durable index <= last index');
    // Entries appended since the last `flush` wait for the next one.
    if (this.#isWriting || this.#durable >= Math.min(this.#flushThrough, this.last)) return;
    this.#isWriting = true;
    const { index, term } = this.lastPosition;
    const after = this.positionAt(this.#durable);
    const batch = this.#entries.slice(after.index - this.base.index);
    const entries = batch.map(({ entry }) => defined(entry, 'an entry that is not durable yet'));
    const { isUpToDate } = this.#options.rules;
    const damagedThrough =
      this.isDamaged && isUpToDate({ index, term }, this.#damagedThrough) ? logStart : this.#damagedThrough;
    const ranges = this.#segments.append(entries, after.term, damagedThrough, () => {
      this.#isWriting = false;
      const termNow = this.termAt(index);
      // Entries may have been truncated and appended again during the write. Then the batch does not cover them.
      const present = this.#entryAt(index);
      const isReplaced = termNow === term && present !== undefined && present !== batch.at(-1);
      if (termNow !== undefined && !isReplaced && this.#options.rules.isSyncCurrent(term, termNow)) {
        this.#durable = index;
        for (const [nth, each] of batch.entries()) each.range = ranges[nth];
        this.#repairedThrough({ index, term });
      }
      this.#write();
      this.onSynced();
    });
  }

  #entryAt(index: number): StoredEntry | undefined {
    return this.#entries[index - this.base.index - 1];
  }

  /** Also finds the entries that the snapshot has `kept`: those whose messages a room still retains. */
  #findEntry(index: number): StoredEntry | undefined {
    return this.#entryAt(index) ?? this.#snapshot.kept.get(index);
  }

  /** The log is durable up to `position`. That ends the damage if it reaches as far as the lost entries. */
  #repairedThrough(position: LogPosition): void {
    if (this.isDamaged && this.#options.rules.isUpToDate(position, this.#damagedThrough))
      this.#damagedThrough = logStart;
  }

  /** A durable entry cannot be read any more. */
  #markDamaged(index: number): void {
    if (!this.isDamaged) this.#damagedThrough = this.positionAt(Math.min(this.#durable, this.lastIndexReliedOn()));
    if (index <= this.base.index) {
      // The snapshot is damaged, so everything that it covered is lost.
      this.#snapshot = noSnapshot;
      this.#entries = [];
      this.#sizeBytes = 0;
      this.#durable = 0;
      this.#evictedThrough = 0;
      this.configurations.replace([]);
    } else this.truncateFrom(index);
    this.#repairedThrough(this.positionAt(this.#durable));
    this.onDamage();
  }
}

function logSizeBytes(entries: readonly StoredEntry[]): number {
  return entries.reduce((sum, { entry, range }) => sum + (range?.sizeBytes ?? entry?.frame.length ?? 0), 0);
}

/** The segment and offset of the next batch, and the checksum of the batch before it. */
export interface LogTail {
  readonly segment: number;
  readonly end: number;
  readonly checksum: number;
}

interface SegmentsOptions extends DiskOptions {
  /** The highest index that each segment ever held. */
  readonly maxIndexBySegment: ReadonlyMap<number, number>;
  /** A segment of this size is full. */
  readonly segmentBytes: number;
  readonly tail: LogTail;
}

/** The files of the log. Batches are appended to the last segment file, until it is full. */
class Segments {
  readonly #options: SegmentsOptions;
  readonly #maxIndexBySegment: Map<number, number>;
  #tail: LogTail;
  /**
   * The segment of the last durable batch. The segment is kept after a snapshot: if the snapshot gets damaged, this
   * batch shows how far the log reached.
   */
  #durableSegment: number;

  constructor(options: SegmentsOptions) {
    this.#options = options;
    this.#maxIndexBySegment = new Map(options.maxIndexBySegment);
    this.#tail = options.tail;
    const { segment, end } = options.tail;
    this.#durableSegment = end > 0 ? segment : segment - 1;
  }

  /**
   * Writes a batch, to a new segment if the last is full. Calls `onDurable` when it is durable. Returns the locations
   * of the entries.
   */
  append(
    entries: readonly LogEntry[],
    previousTerm: number,
    damagedThrough: LogPosition,
    onDurable: () => void,
  ): readonly FileRange[] {
    const { disk, rules, segmentBytes } = this.#options;
    const last = this.#tail;
    const isNew = last.end >= segmentBytes;
    const { segment, end: from } = isNew ? { segment: last.segment + 1, end: 0 } : last;
    const bytes = writeBatch({ segment, from, previousChecksum: last.checksum, previousTerm, damagedThrough }, entries);
    this.#tail = { segment, end: from + bytes.length, checksum: storedChecksum(bytes, 0) };
    const lastIndex = defined(entries.at(-1), 'the last entry of a batch').index;
    this.#maxIndexBySegment.set(segment, Math.max(this.#maxIndexBySegment.get(segment) ?? 0, lastIndex));

    const file = segmentFile(segment);
    const done = () => {
      this.#durableSegment = segment;
      onDurable();
    };
    const directorySynced = unlessFailed(this.#options, done);
    const synced = unlessFailed(this.#options, () => {
      if (rules.needsDirectorySync(isNew)) disk.syncDirectory(directorySynced);
      else done();
    });
    const written = unlessFailed(this.#options, () => disk.sync(file, synced));
    disk.write(file, from, bytes, written);
    let next = from + batchOverheadBytes;
    return entries.map(({ frame }) => {
      next += frame.length;
      return { file, from: next - frame.length, sizeBytes: frame.length };
    });
  }

  /** Segments that only hold entries up to `index`. The caller removes them. */
  releaseThrough(index: number): string[] {
    const released = [...this.#maxIndexBySegment].filter(
      ([segment, last]) => segment < this.#durableSegment && last <= index,
    );
    return released.map(([segment]) => {
      this.#maxIndexBySegment.delete(segment);
      return segmentFile(segment);
    });
  }
}
