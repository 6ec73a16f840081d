/** The packets between the tiers, and their binary format. */
import {
  type Format,
  framed,
  list,
  record,
  text,
  u32,
  u53,
  type ValueOf,
  type VariantsOf,
  variants,
} from '../../contract/bytes/format.ts';
import { messageOf } from '../../contract/bytes/index.ts';
import type { Codec, Message, MessageId, RoomId } from '../../contract/index.ts';

/** The most messages that one packet posts or pushes. */
export const maxItems = 50;

const message: Format<Message> = {
  write: (writer, { bytes }) => writer.bytes(bytes),
  read: (reader) => messageOf(reader.bytes()),
};
const items = list(message);

/** The sender has every message of the room up to position `cursor`. */
const roomCursor = record({ room: text, cursor: u53 });
export type RoomCursor = ValueOf<typeof roomCursor>;
const cursors = list(roomCursor);

/** Messages at positions `from`, `from + 1`, …; `head` is the newest position that the sender has. */
const rangeFields = { room: text, from: u53, head: u53, items };
const range = record(rangeFields);
export type PositionRange = ValueOf<typeof range>;

const packets = {
  /** Client to web server: its oldest unacknowledged messages of a room, in order. */
  post: { room: text, items },
  /** Web server to database. */
  insert: { client: u32, room: text, items },
  /** Database to web server: the post that ends with `lastId` is durable. The range has those messages that were new. */
  inserted: { client: u32, lastId: text, ...rangeFields },
  /** Web server to client. */
  ack: { room: text, lastId: text },
  /** Web server or database to channel server, from there to gateways, and from there to clients. */
  messages: rangeFields,

  /** Client to gateway: starts or renews its subscriptions. */
  ping: { cursors },
  /** Gateway to client, with the messages after its cursors. `boot` changes with each restart of the gateway. */
  pong: { boot: u32, missed: list(range) },
  /** Gateway to channel server: starts or renews subscriptions. */
  subscribe: { cursors },
  /** Channel server to database: asks for the messages after the cursors. Rooms without any get no answer. */
  poll: { cursors },

  /** Channel server to ring manager. */
  alive: {},
  /** Ring manager to web servers and gateways: the channel servers that are on the ring. */
  ring: { servers: list(u32) },

  /** Client to web server, and from there to the database: a read of the history. */
  fetch: { client: u32, read: u53, room: text, from: u53, limit: u53 },
  /** The answer to a fetch, on the same way back. */
  page: { client: u32, read: u53, ...rangeFields },
};
export type ChannelPacket = VariantsOf<typeof packets>;
export type ChannelPacketOf<Kind extends ChannelPacket['kind']> = Extract<ChannelPacket, { kind: Kind }>;

/** Returns at most `limit` messages of a room's log, beginning after position `cursor`. */
export function rangeAfter(room: RoomId, log: readonly Message[], cursor: number, limit = maxItems): PositionRange {
  return { room, from: cursor + 1, head: log.length, items: log.slice(cursor, cursor + limit) };
}

/** Returns the id of a post's last message, which identifies the post. */
export function lastIdOf(post: { readonly items: readonly Message[] }): MessageId {
  return post.items.at(-1)?.id ?? '';
}

export const codec: Codec<ChannelPacket> = {
  ...framed(variants(packets)),

  key(packet) {
    if ('lastId' in packet) return packet.lastId;
    return 'items' in packet && packet.items.length > 0 ? lastIdOf(packet) : undefined;
  },
};
