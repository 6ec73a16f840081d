/**
 * Snapshots (Raft, section 7). A file is a series of checksummed frames: a header, the state, the log entries whose
 * messages the chat rooms still retain, and a checksum over all of it. All replicas write the same bytes for the same
 * index, so a snapshot can come from any of them.
 */
import { list, record, u53 } from '../../../contract/bytes/format.ts';
import { ByteReader, ByteWriter, continueCrc32c, readFrame, writeFrame } from '../../../contract/bytes/index.ts';
import type { LoggedConfiguration } from '../state/configuration.ts';
import { configurationFields, type LogEntry, readEntry } from '../state/entry.ts';
import type { LogPosition } from '../state/rules.ts';
import { logStart } from './batch.ts';
import { type DiskOptions, type FileRange, readWholeFile, removeFiles, snapshotFile, unlessFailed } from './files.ts';

/** The first entry of a term. */
export type TermStart = LogPosition;

export interface SnapshotHeader {
  /** The last entry that the snapshot covers. */
  readonly base: LogPosition;
  /** All terms up to `base`, in order. */
  readonly terms: readonly TermStart[];
  /** The configurations of the entries up to `base`. */
  readonly configurations: readonly LoggedConfiguration[];
}

export interface Snapshot extends SnapshotHeader {
  /** Size of the file. */
  readonly sizeBytes: number;
  /** The serialized state machine. */
  readonly stateBytes: Uint8Array;
  /** Ascending, with the byte at which each frame begins. */
  readonly entries: readonly { readonly entry: LogEntry; readonly from: number }[];
}

/** The term of a covered entry; 0 at index 0. */
export function termInSnapshot(terms: readonly TermStart[], index: number): number {
  return terms.findLast((start) => start.index <= index)?.term ?? 0;
}

const position = record<LogPosition>({ index: u53, term: u53 });
const headerFormat = record({
  base: position,
  count: u53,
  terms: list(position),
  configurations: list(record<LoggedConfiguration>({ index: u53, ...configurationFields })),
});

/** The frames before the entries. `count` is the number of entries. */
export function headerFrames(
  { base, terms, configurations }: SnapshotHeader,
  stateBytes: Uint8Array,
  count: number,
): readonly Uint8Array[] {
  const writer = new ByteWriter(64 + 16 * terms.length);
  headerFormat.write(writer, { base, count, terms, configurations });
  return [writeFrame(writer.finish()), writeFrame(stateBytes)];
}

/** The last frame of the file, with the checksum of all frames before it. */
export function trailerFrame(checksum: number): Uint8Array {
  return writeFrame(new ByteWriter().u32(checksum).finish());
}

/** Extends the running checksum of a file by the frame at `from`. It reads only the frame's own checksum. */
export function extendChecksum(checksum: number, bytes: Uint8Array, from = 0): number {
  return continueCrc32c(checksum, bytes, from + 4, from + 8);
}

/** Undefined if the bytes are incomplete or damaged. The snapshot shares memory with them. */
export function readSnapshot(bytes: Uint8Array): Snapshot | undefined {
  const head = readFrame(bytes, 0);
  if (head === undefined) return undefined;
  const stateFrame = readFrame(bytes, head.next);
  if (stateFrame === undefined) return undefined;
  const reader = new ByteReader(head.payload);
  const { base, count, terms, configurations } = headerFormat.read(reader);
  if (!reader.atEnd) return undefined;
  const entries: { readonly entry: LogEntry; readonly from: number }[] = [];
  let from = stateFrame.next;
  let checksum = extendChecksum(extendChecksum(0, bytes), bytes, head.next);
  while (entries.length < count) {
    const entry = readEntry(bytes, from);
    if (entry === undefined) return undefined;
    entries.push({ entry, from });
    checksum = extendChecksum(checksum, bytes, from);
    from += entry.frame.length;
  }
  const end = readFrame(bytes, from);
  if (end?.next !== bytes.length || new ByteReader(end.payload).u32() !== checksum) return undefined;
  return { base, terms, configurations, sizeBytes: bytes.length, stateBytes: stateFrame.payload, entries };
}

/** An entry of the log, or of the snapshot. */
export interface StoredEntry {
  readonly term: number;
  /** Undefined if it is only on disk. */
  entry: LogEntry | undefined;
  /** Undefined until it is durable. */
  range: FileRange | undefined;
}

/** A snapshot on disk: the part of the log that it replaces, and the locations of the entries that it retains. */
export interface StoredSnapshot extends SnapshotHeader {
  readonly sizeBytes: number;
  /** The entries in the snapshot's file, by index. */
  readonly kept: ReadonlyMap<number, StoredEntry>;
}

/** Stands in for the snapshot of a log that has none. */
export const noSnapshot: StoredSnapshot = {
  sizeBytes: 0,
  kept: new Map(),
  base: logStart,
  terms: [],
  configurations: [],
};

export function storedSnapshotOf({ entries, base, terms, configurations, sizeBytes }: Snapshot): StoredSnapshot {
  const file = snapshotFile(base.index);
  const kept = new Map<number, StoredEntry>();
  for (const { entry, from } of entries) {
    const range = { file, from, sizeBytes: entry.frame.length };
    kept.set(entry.index, { term: entry.term, entry: undefined, range });
  }
  return { sizeBytes, kept, base, terms, configurations };
}

/** A snapshot that is being written or received. It gets its final name when it is complete and durable. */
export class PartialSnapshot {
  readonly #options: DiskOptions;
  readonly #file: string;
  #sizeBytes = 0;

  constructor(options: DiskOptions, name: string) {
    this.#options = options;
    this.#file = `${name}.partial`;
  }

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  /** Appends. One call at a time. */
  write(bytes: Uint8Array, then: () => void): void {
    const from = this.#sizeBytes;
    this.#sizeBytes += bytes.length;
    this.#options.disk.write(this.#file, from, bytes, unlessFailed(this.#options, then));
  }

  /** Syncs and renames the file. */
  finish(index: number, then: () => void): void {
    const { disk } = this.#options;
    const renamed = unlessFailed(this.#options, () => disk.syncDirectory(unlessFailed(this.#options, then)));
    const synced = unlessFailed(this.#options, () => disk.rename(this.#file, snapshotFile(index), renamed));
    disk.sync(this.#file, synced);
  }

  read(then: (bytes: Uint8Array) => void): void {
    readWholeFile(this.#options, this.#file, then);
  }

  discard(then: () => void): void {
    removeFiles(this.#options, [this.#file], then);
  }
}
