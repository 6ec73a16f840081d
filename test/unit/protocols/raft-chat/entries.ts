/** Log entries, batches and segments for tests. */
import { storedChecksum } from '../../../../src/contract/bytes/index.ts';
import { makeMessage } from '../../../../src/contract/index.ts';
import { type EntryBody, type LogEntry, makeEntry } from '../../../../src/protocols/raft-chat/state/entry.ts';
import {
  type Batch,
  initialChecksum,
  logStart,
  readBatch,
  writeBatch,
} from '../../../../src/protocols/raft-chat/storage/batch.ts';
import { LogReader } from '../../../../src/protocols/raft-chat/storage/log-reader.ts';

/** An entry without effect. */
export function entry(index: number, term: number): LogEntry {
  return makeEntry(index, term, { kind: 'no-op' });
}

/** A client's nth request, a message. */
export function said(nth: number): EntryBody {
  const request = { kind: 'message', room: 'general', bytes: makeMessage(`t${nth}`, 'said').bytes } as const;
  return { kind: 'request', sender: { client: 7, nonce: 5, session: 1, number: nth, digest: nth }, request };
}

/** A configuration entry for an operator's nth change. */
export function voting(nth: number): EntryBody {
  return { kind: 'configuration', configuration: { sets: [[1, 2, 3]], targetVoters: [nth], changeCount: nth } };
}

/** Segments 1, 2, … made of batches such as `term: first..last`. */
export function segmentsOf(...segments: readonly (readonly string[])[]): readonly Uint8Array[] {
  const terms: number[] = [0];
  let previousChecksum = initialChecksum;
  return segments.map((batches, nth) => {
    let bytes = new Uint8Array(0);
    for (const told of batches) {
      const [term, first, last] = told.split(/[:.]+/).map(Number) as [number, number, number];
      const entries = Array.from({ length: last - first + 1 }, (_, each) => entry(first + each, term));
      const head = {
        segment: nth + 1,
        from: bytes.length,
        previousChecksum,
        previousTerm: terms[first - 1]!,
        damagedThrough: logStart,
      };
      const batch = writeBatch(head, entries);
      terms.length = first;
      terms.push(...entries.map(() => term));
      previousChecksum = storedChecksum(batch, 0);
      bytes = new Uint8Array([...bytes, ...batch]);
    }
    return bytes;
  });
}

/** The valid batches of a segment. */
export function batchesOf(bytes: Uint8Array, segment = 1): readonly Batch[] {
  const batches: Batch[] = [];
  for (let from = 0; from < bytes.length; from = batches.at(-1)!.to) batches.push(readBatch(bytes, segment, from)!);
  return batches;
}

/** The log that these segments contain: its terms, and how far it was damaged. */
export function readingOf(segments: readonly (Uint8Array | undefined)[]) {
  const reading = new LogReader({ base: logStart, add: ({ term }: LogEntry) => ({ term }) });
  for (const [nth, bytes] of segments.entries()) if (bytes !== undefined) reading.read(nth + 1, bytes);
  const { items, damagedThrough, isTorn, isEndUnknown, detachedTerms } = reading;
  const end = isEndUnknown ? 'cut short' : isTorn ? 'torn' : 'contract';
  return {
    terms: items.map(({ term }) => term).join(''),
    damagedThrough: `${damagedThrough.index}/${damagedThrough.term}`,
    end,
    aside: detachedTerms.size,
  };
}
