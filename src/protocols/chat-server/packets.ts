/** The packets between clients and the server, and their binary format. */

import {
  byteString,
  framed,
  listToEnd,
  record,
  text,
  u32,
  u53,
  type ValueOf,
  type VariantsOf,
  variants,
} from '../../contract/bytes/format.ts';
import { messageIdOf } from '../../contract/bytes/index.ts';
import type { Codec } from '../../contract/index.ts';

/** A change to a room. `request` is the id of a join or a leave. */
const change = variants({
  message: { room: text, bytes: byteString },
  join: { room: text, request: text },
  leave: { room: text, request: text },
});
export type ChatChange = ValueOf<typeof change>;

export function idOfChange(change: ChatChange): string {
  return change.kind === 'message' ? messageIdOf(change.bytes) : change.request;
}

/** A client that joined `room` after position `since` has every message up to `cursor`. */
const cursor = record({ room: text, since: u53, cursor: u53 });
export type ChatCursor = ValueOf<typeof cursor>;

/** Messages at positions `from`, `from + 1`, …; `head` is the position of the room's newest message. */
const range = { from: u53, head: u53, items: listToEnd(byteString) };

const packets = {
  /** Changes that a client asks for, in order. A retransmission has the same `id`. */
  changes: { id: text, changes: listToEnd(change) },
  /** Asks for a page of history. */
  fetch: { id: text, room: text, from: u53, limit: u53 },
  /** Client to server, five times a second. */
  heartbeat: { cursors: listToEnd(cursor) },
  /** Server to client: the answer to a heartbeat. `boot` is a random id that changes with each restart. */
  alive: { boot: u32 },
  /** Server to client: new messages of a room, for the membership that began after position `since`. */
  messages: { room: text, since: u53, ...range },
  /** Server to client: the changes with this id are durable. */
  ack: { id: text },
  /** Server to client: the answer to a fetch. */
  page: { id: text, ...range },
};
export type ChatPacket = VariantsOf<typeof packets>;
export type ChangesPacket = Extract<ChatPacket, { kind: 'changes' }>;
export type Fetch = Extract<ChatPacket, { kind: 'fetch' }>;

export const codec: Codec<ChatPacket> = {
  ...framed(variants(packets)),

  key(packet) {
    if (packet.kind === 'messages') return `${packet.room}#${packet.from}`;
    const first = packet.kind === 'changes' ? packet.changes[0] : undefined;
    return first?.kind === 'message' ? `${first.room}/${messageIdOf(first.bytes)}` : undefined;
  },
};
