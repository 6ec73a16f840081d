/**
 * The server's file: the requests of all clients that changed rooms, in order. Requests that are written together share
 * one checksummed frame.
 */
import { ByteReader, ByteWriter, readFrame, writeFrame } from '../../contract/bytes/index.ts';
import type { NodeId } from '../../contract/index.ts';
import { type Changes, codec } from './packets.ts';

export const logFile = 'changes';

export interface LogEntry {
  readonly client: NodeId;
  readonly request: Changes;
}

/** Entries that were written together, at bytes `begin` (inclusive) to `end` (exclusive) of the file. */
export interface Batch {
  readonly entries: readonly LogEntry[];
  readonly begin: number;
  readonly end: number;
}

export function encodeBatch(entries: readonly LogEntry[]): Uint8Array {
  const writer = new ByteWriter();
  for (const { client, request } of entries) writer.u32(client).bytes(codec.encode(request));
  return writeFrame(writer.finish());
}

/** Reads batches from `offset` on, up to the first that is incomplete: a power loss can tear the last write. */
export function* readBatches(bytes: Uint8Array, offset: number): Iterable<Batch> {
  let begin = offset;
  for (let frame = readFrame(bytes, begin); frame !== undefined; frame = readFrame(bytes, begin)) {
    yield { entries: decodeEntries(frame.payload), begin, end: frame.next };
    begin = frame.next;
  }
}

function decodeEntries(payload: Uint8Array): readonly LogEntry[] {
  const reader = new ByteReader(payload);
  const entries: LogEntry[] = [];
  while (!reader.atEnd && !reader.failed) {
    const client = reader.u32();
    const request = codec.decode(reader.bytes());
    if (request?.kind === 'changes') entries.push({ client, request });
  }
  return entries;
}
