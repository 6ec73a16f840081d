/** The packets of the newsfeed, an example protocol, and their binary format. */

import { byteString, flag, text, type ValueOf, variants } from '../../contract/bytes/format.ts';
import { ByteReader, ByteWriter, messageIdOf } from '../../contract/bytes/index.ts';
import type { Codec } from '../../contract/index.ts';

const message = { room: text, bytes: byteString };
const format = variants({
  /** Client to gateway. */
  post: message,
  /** Gateway to gateway. */
  gossip: message,
  /** Gateway to client. */
  show: message,
  /** Client to gateway: adds the room to its feed, or removes it. */
  follow: { room: text, on: flag },
});
export type FeedPacket = ValueOf<typeof format>;

export const codec: Codec<FeedPacket> = {
  encode(packet) {
    const writer = new ByteWriter();
    format.write(writer, packet);
    return writer.finish();
  },

  decode(bytes) {
    const reader = new ByteReader(bytes);
    const packet = format.read(reader);
    return reader.atEnd ? packet : undefined;
  },

  key(packet) {
    return packet.kind === 'follow' ? packet.room : `${packet.room}/${messageIdOf(packet.bytes)}`;
  },
};
