/**
 * Log entries of a shard, the effects that are sent to gateways, and their binary formats. Two entries with the same
 * index and term are identical (Raft, section 5.3).
 */
import {
  byteString,
  byteView,
  type Format,
  list,
  optional,
  record,
  text,
  u32,
  u53,
  type ValueOf,
  type VariantsOf,
  variants,
} from '../../../contract/bytes/format.ts';
import { ByteReader, ByteWriter, endOfFrame, frameOverheadBytes, writeFrame } from '../../../contract/bytes/index.ts';
import type { NodeId, RoomId } from '../../../contract/index.ts';
import type { Configuration } from './configuration.ts';

/** `request` is the id of the request. */
const joinOrLeave = { room: text, request: text };
const requests = { message: { room: text, bytes: byteView }, join: joinOrLeave, leave: joinOrLeave };
/** A client's request. The log applies each once. */
export type ClientRequest = VariantsOf<typeof requests>;
export const requestFormat = variants(requests);

/** The client process that sent a request, and the request's number in its session. */
export interface RequestSender {
  readonly client: NodeId;
  /** Random, below 2^31. */
  readonly nonce: number;
  /** The number of the session in its room. */
  readonly session: number;
  /** Counts the session's requests, from 1. */
  readonly number: number;
  /** Digest of all requests of the session up to this one. */
  readonly digest: number;
}

/** Handwritten for speed: every message has a sender. */
export const senderFormat: Format<RequestSender> = {
  write(writer, { client, nonce, session, number, digest }) {
    writer.u32(client).u32(nonce).u53(session).u53(number).u32(digest);
  },
  read: (reader) => ({
    client: reader.u32(),
    nonce: reader.u32(),
    session: reader.u53(),
    number: reader.u53(),
    digest: reader.u32(),
  }),
};

/**
 * `sets`: the voters, two sets during joint consensus. `targetVoters`: the voters after the change in progress, if any.
 * `changeCount` counts the changes that operators requested.
 */
export const configurationFields = { sets: list(list(u32)), targetVoters: list(u32), changeCount: u53 };

/**
 * Moves a room to another shard. The source stops accepting requests for it; the target receives its state
 * (`receiveRoom`) and its messages (`receiveMessage`); then the source removes it. `epoch` counts the room's moves,
 * this one included.
 */
const migrationBodies = {
  startMigration: { room: text, epoch: u53, targetShard: u32 },
  receiveRoom: { room: text, epoch: u53, image: byteView },
  receiveMessage: { room: text, epoch: u53, position: u53, sender: senderFormat, bytes: byteView },
  finishMigration: { room: text, epoch: u53 },
};
export type MigrationBody = VariantsOf<typeof migrationBodies>;

const bodies = {
  /** Each leader's first entry. Once it is committed, so are all entries before it (Raft, section 8). */
  'no-op': {},
  /** Opens a session in the room for a client process that has none newer than `previousSession`. */
  openSession: { room: text, client: u32, nonce: u32, previousSession: u53 },
  request: { sender: senderFormat, request: requestFormat },
  ...migrationBodies,
  /** Changes the voters, from this entry on. */
  configuration: { configuration: record<Configuration>(configurationFields) },
  /** An operator creates or deletes a room. The name of a deleted room is never used again. */
  create: { room: text },
  delete: { room: text },
};
export type EntryBody = VariantsOf<typeof bodies>;
const bodyFormat = variants(bodies);

/** Invariant: indexes are consecutive from 1, and terms never decrease. */
export interface LogEntry {
  readonly index: number;
  readonly term: number;
  readonly body: EntryBody;
  /** The whole entry as bytes, in one frame. */
  readonly frame: Uint8Array;
}

export function makeEntry(index: number, term: number, body: EntryBody): LogEntry {
  const writer = new ByteWriter(128).u53(index).u53(term);
  bodyFormat.write(writer, body);
  return { index, term, body, frame: writeFrame(writer.view) };
}

/** The entry at `offset`; undefined if its bytes are incomplete or damaged. The entry shares memory with `bytes`. */
export function readEntry(bytes: Uint8Array, offset: number): LogEntry | undefined {
  const end = endOfFrame(bytes, offset);
  return end === undefined ? undefined : decodeEntry(bytes, offset, end);
}

/** The entry in a frame whose checksum is known to be right. */
export function decodeEntry(bytes: Uint8Array, offset: number, end: number): LogEntry | undefined {
  const frame = bytes.subarray(offset, end);
  const reader = new ByteReader(frame, frameOverheadBytes);
  const index = reader.u53();
  const term = reader.u53();
  const body = bodyFormat.read(reader);
  return reader.atEnd ? { index, term, body, frame } : undefined;
}

/** The message in an entry, with its sender. */
export function messageOfEntry(
  body: EntryBody,
): { room: RoomId; sender: RequestSender; bytes: Uint8Array } | undefined {
  if (body.kind === 'receiveMessage') return body;
  if (body.kind !== 'request' || body.request.kind !== 'message') return undefined;
  return { room: body.request.room, sender: body.sender, bytes: body.request.bytes };
}

export function configurationOf({ body }: LogEntry): Configuration | undefined {
  return body.kind === 'configuration' ? body.configuration : undefined;
}

export const memberFormat = record({
  /** Identifies the membership: a room numbers its joins from 1. Initial members have 0. */
  joinNumber: u53,
  /** The room's last position before the join. */
  since: u53,
  /** The id of the join request; empty for initial members. */
  request: text,
});
export type Member = ValueOf<typeof memberFormat>;

const changes = {
  /** All messages of the new session will have positions above `floor`. */
  sessionOpened: { floor: u53 },
  message: { position: u53, bytes: byteString },
  joined: { member: memberFormat },
  /** Ends the client's membership with this join number, if it had one. */
  left: { joinNumber: u53 },
  /** The room left for shard `targetShard`, or arrived here, with its move number `epoch`. */
  movedAway: { targetShard: u32, epoch: u53 },
  movedIn: { epoch: u53 },
  deleted: {},
};
export type Change = VariantsOf<typeof changes>;

/**
 * What a committed entry changed in a room. Gateways follow a shard by its effects. Applying an effect twice or
 * late is harmless, because positions, join numbers and request numbers only grow.
 */
export const effectFormat = record({
  /** The index of the log entry. */
  index: u53,
  room: text,
  /**
   * Identifies the request that made the change; for `sessionOpened` its `number` is 0. Undefined if no client asked
   * for the change.
   */
  sender: optional(senderFormat),
  change: variants(changes),
});
export type Effect = ValueOf<typeof effectFormat>;
