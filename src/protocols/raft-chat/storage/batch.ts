/**
 * The log on disk: batches of entries, one frame each, appended to segment files. A batch is never changed. A batch
 * that starts at or below the log's last index replaces all entries from there on, so truncating and appending happen
 * in one atomic write. A batch is written after the one before it is durable; so only the last one can be torn.
 *
 * Each header holds the batch's own segment and offset, so a misdirected write is detected; the checksum of the batch
 * before it; and the term of the entry before it. If that term matches, the log is complete up to the batch (Raft,
 * section 5.3), even if batches between were lost.
 */
import {
  ByteReader,
  ByteWriter,
  endOfFrame,
  endOfValidFrame,
  frameOverheadBytes,
  storedChecksum,
  writeFrame,
} from '../../../contract/bytes/index.ts';
import { decodeEntry, type LogEntry } from '../state/entry.ts';
import type { LogPosition } from '../state/rules.ts';

export interface BatchHeader {
  /** The segment's number, and the byte at which the frame begins. */
  readonly segment: number;
  readonly from: number;
  readonly previousChecksum: number;
  /** Term of the entry before the first one. */
  readonly previousTerm: number;
  /** The log position up to which corruption has destroyed entries that other replicas have not replaced yet. */
  readonly damagedThrough: LogPosition;
}

export interface Batch extends BatchHeader {
  /** Invariant: at least one, with consecutive indexes. */
  readonly entries: readonly LogEntry[];
  /** The byte after the frame. */
  readonly to: number;
  readonly checksum: number;
}

/** Stands in for the checksum before the first batch. */
export const initialChecksum = 0;

/** The position before the first entry. As `damagedThrough`: no damage. */
export const logStart: LogPosition = { term: 0, index: 0 };

const headerBytes = 4 + 6 * 8;

/** From a batch's `from` to its first entry. */
export const batchOverheadBytes = frameOverheadBytes + headerBytes;

export function writeBatch(head: BatchHeader, entries: readonly LogEntry[]): Uint8Array {
  const { segment, from, previousChecksum, previousTerm, damagedThrough } = head;
  const sizeBytes = entries.reduce((sum, { frame }) => sum + frame.length, headerBytes);
  const writer = new ByteWriter(sizeBytes).u53(segment).u53(from).u32(previousChecksum).u53(previousTerm);
  writer.u53(damagedThrough.term).u53(damagedThrough.index).u53(entries.length);
  for (const { frame } of entries) writer.raw(frame);
  return writeFrame(writer.view);
}

/**
 * The batch at `from`; undefined if its bytes are incomplete, damaged, or were written for another offset or segment.
 */
export function readBatch(bytes: Uint8Array, segment: number, from: number): Batch | undefined {
  const reader = new ByteReader(bytes, from + frameOverheadBytes);
  if (reader.u53() !== segment || reader.u53() !== from) return undefined;
  const to = endOfFrame(bytes, from);
  if (to === undefined) return undefined;
  const previousChecksum = reader.u32();
  const previousTerm = reader.u53();
  const damagedThrough = { term: reader.u53(), index: reader.u53() };
  const entries: LogEntry[] = [];
  let offset = from + batchOverheadBytes;
  for (let left = reader.u53(); left > 0; left--) {
    // The frame's checksum was right, so the entries' checksums need no check.
    const entry = decodeEntry(bytes, offset, endOfValidFrame(bytes, offset));
    if (entry === undefined || entry.index !== (entries.at(-1)?.index ?? entry.index - 1) + 1) return undefined;
    entries.push(entry);
    offset += entry.frame.length;
  }
  if (offset !== to || (entries[0]?.index ?? 0) < 1) return undefined;
  return {
    segment,
    from,
    previousChecksum,
    previousTerm,
    damagedThrough,
    entries,
    to,
    checksum: storedChecksum(bytes, from),
  };
}

/** The next valid batch after `from`, past any bad bytes. */
export function findBatch(bytes: Uint8Array, segment: number, from: number): Batch | undefined {
  for (let offset = from + 1; offset + batchOverheadBytes <= bytes.length; offset++) {
    const batch = readBatch(bytes, segment, offset);
    if (batch !== undefined) return batch;
  }
  return undefined;
}
