/**
 * The server's file: the requests of all clients that changed rooms, in order. Requests that are written together share
 * one checksummed frame.
 */
import { ByteReader, ByteWriter, readFrame, writeFrame } from '../../contract/bytes/index.ts';
import type { NodeId } from '../../contract/index.ts';
import { type ChangesPacket, codec } from './packets.ts';

export const logFile = 'changes';

export interface LoggedRequest {
  readonly client: NodeId;
  readonly request: ChangesPacket;
}

/** Entries that were written together, at bytes `begin` (inclusive) to `end` (exclusive) of the file. */
export interface WrittenBatch {
  readonly entries: readonly LoggedRequest[];
  readonly begin: number;
  readonly end: number;
}

export function encodeBatch(entries: readonly LoggedRequest[]): Uint8Array {
  const writer = new ByteWriter();
  for (const { client, request } of entries) writer.u32(client).bytes(codec.encode(request));
  return writeFrame(writer.finish());
}

/** Reads batches from `offset` on, up to the first that is incomplete: a power loss can tear the last write. */
export function* readBatches(bytes: Uint8Array, offset: number): Iterable<WrittenBatch> {
  let begin = offset;
  for (let frame = readFrame(bytes, begin); frame !== undefined; frame = readFrame(bytes, begin)) {
    yield { entries: decodeEntries(frame.payload), begin, end: frame.next };
    begin = frame.next;
  }
}

function decodeEntries(payload: Uint8Array): readonly LoggedRequest[] {
  const reader = new ByteReader(payload);
  const entries: LoggedRequest[] = [];
  while (!reader.atEnd && !reader.failed) {
    const client = reader.u32();
    const request = codec.decode(reader.bytes());
    if (request?.kind === 'changes') entries.push({ client, request });
  }
  return entries;
}
