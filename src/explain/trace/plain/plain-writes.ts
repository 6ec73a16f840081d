/**
 * Decompresses the socket writes of programs, and marks those that are unreadable. A WebSocket message or TLS record
 * that spans several writes is attributed to the last one, because the receiver needs all of it.
 */

import { groupBy, itemAt, partitionPoint } from '../../../base/lists.ts';
import type { Secrets } from '../../../base/secrets.ts';
import type { TraceEntry } from '../../../simulator/index.ts';
import { tlsRecordLength } from '../../../wire/tls.ts';
import { readHttpMessage } from './http.ts';
import { Inflater } from './inflater.ts';
import { type DecodedStream, maskStream } from './masked-stream.ts';
import type { Replacement, Section, WrittenStream } from './section.ts';
import { consistsOfFrames, readFrames } from './websocket.ts';

export interface PlainWrite {
  /** Unreadable parts stay as they were on the wire. */
  readonly bytes: Uint8Array;
  readonly isUnreadable?: boolean;
  /**
   * True if this write holds only the start of a WebSocket message or TLS record. Its content then counts as part of
   * the later write that completes it.
   */
  readonly isIncomplete?: boolean;
}

/**
 * Returns the decompressed writes, keyed by trace entry index. Omits streams that need neither decoding nor masking.
 */
export function plainWritesOf(entries: readonly TraceEntry[], secrets?: Secrets): ReadonlyMap<number, PlainWrite> {
  const inflater = new Inflater();
  const plainWrites = new Map<number, PlainWrite>();
  const all = entries.flatMap(({ what, name, node, detail }, index) =>
    what === 'socket' && name === 'write' ? { index, node, ...detail } : [],
  );
  for (const writes of groupBy(all, ({ connection, node }) => `${connection} ${node}`)) {
    const written = Buffer.concat(writes.map((write) => write.bytes));
    const ends: number[] = [];
    for (const write of writes) ends.push((ends.at(-1) ?? 0) + write.bytes.length);
    const { bytes, replacements } = decodeStream(written, ends, inflater, secrets);
    if (replacements.length === 0 && bytes === written) continue;
    for (const [nth, plain] of replace(bytes, ends, replacements).entries())
      plainWrites.set(itemAt(writes, nth).index, plain);
  }
  return plainWrites;
}

/** Decodes one direction of a connection. `ends` has the end offset of each write. */
export function decodeStream(
  bytes: Buffer,
  ends: readonly number[],
  inflater: Inflater,
  secrets: Secrets | undefined,
): DecodedStream {
  const endOfWriteAt = (offset: number) => ends[partitionPoint(ends, (end) => end <= offset)] ?? bytes.length;
  const sections = sectionsOf({ bytes, inflater, endOfWriteAt });
  const replacements = sections.flatMap((section) => section.replacements);
  if (secrets === undefined) return { bytes, replacements };
  const searched = sections.flatMap((section) => section.unmaskFrames?.() ?? section.replacements);
  const masked = maskStream({ bytes, replacements: searched }, secrets);
  const starts = new Set(replacements.map(({ start }) => start));
  return { bytes: masked.bytes, replacements: masked.replacements.filter(({ start }) => starts.has(start)) };
}

/**
 * Splits a stream into sections. After unrecognized bytes, parsing resumes at the next write, because Postgres and NATS
 * start TLS after a plaintext greeting.
 */
function sectionsOf(stream: WrittenStream): readonly Section[] {
  const sections: Section[] = [];
  let expectsFrames = consistsOfFrames(stream.bytes);
  for (let offset = 0; offset < stream.bytes.length;) {
    const readOther = expectsFrames ? readFrames : readTlsRecord;
    const section: Section | undefined = readHttpMessage(stream, offset) ?? readOther(stream, offset);
    if (section !== undefined) sections.push(section);
    expectsFrames = section?.upgradesToWebSocket === true;
    offset = section?.end ?? stream.endOfWriteAt(offset);
  }
  return sections;
}

function readTlsRecord({ bytes }: WrittenStream, start: number): Section | undefined {
  const length = tlsRecordLength(bytes.subarray(start));
  if (length === undefined) return undefined;
  const end = Math.min(start + length, bytes.length);
  return { end, replacements: [{ start, end, plain: undefined, payloadStart: end }] };
}

function replace(stream: Uint8Array, writeEnds: readonly number[], replacements: readonly Replacement[]): PlainWrite[] {
  let offset = 0;
  let doneCount = 0;
  return writeEnds.map((writeEnd) => {
    const count = partitionPoint(replacements, ({ end }) => end <= writeEnd);
    const completed = replacements.slice(doneCount, count);
    doneCount = count;
    const parts: Uint8Array[] = [];
    for (const { start, end, plain = stream.subarray(start, end) } of completed) {
      parts.push(stream.subarray(offset, start), plain);
      offset = end;
    }
    const unchangedEnd = Math.min(writeEnd, replacements[count]?.start ?? writeEnd);
    const bytes = Buffer.concat([...parts, stream.subarray(offset, unchangedEnd)]);
    offset = unchangedEnd;
    return {
      bytes,
      isUnreadable: completed.some(({ plain }) => plain === undefined),
      isIncomplete: bytes.length === 0 && completed.every(({ isFragment }) => isFragment),
    };
  });
}
