/**
 * A client of the newsfeed. It sends posts without waiting for an answer, and delivers each received post once, in
 * order of arrival.
 */

import { messageOf } from '../../contract/bytes/index.ts';
import type { Boot, MessageId, NodeId, RoomId } from '../../contract/index.ts';
import type { FeedPacket } from './packets.ts';

/** `gateway` is the server that this client talks to. The result starts the client's process. */
export function client(gateway: NodeId, initialRooms: readonly RoomId[]): Boot<FeedPacket> {
  return (host) => {
    const follows = new Set(initialRooms);
    const shown = new Map<RoomId, Set<MessageId>>();
    let online = true;

    const follow = (room: RoomId, on: boolean): void => {
      if (on) follows.add(room);
      else follows.delete(room);
      host.send(gateway, { kind: 'follow', room, on });
    };

    return {
      perform(operation) {
        switch (operation.kind) {
          case 'broadcast': {
            const { room, message } = operation;
            host.observe.broadcast(room, message.id);
            if (!online) {
              host.observe.outcome(room, message.id, 'rejected', 'offline');
              break;
            }
            host.send(gateway, { kind: 'post', room, bytes: message.bytes });
            host.observe.outcome(room, message.id, 'acknowledged');
            break;
          }
          case 'join':
          case 'leave':
            follow(operation.room, operation.kind === 'join');
            break;
          case 'connect':
          case 'disconnect':
            online = operation.kind === 'connect';
            break;
        }
      },

      receive(_from, packet) {
        if (packet.kind !== 'show' || !online || !follows.has(packet.room)) return;
        const { room, bytes } = packet;
        const message = messageOf(bytes);
        const feed = shown.get(room) ?? new Set();
        shown.set(room, feed);
        if (feed.has(message.id)) return;
        feed.add(message.id);
        host.observe.delivered(room, 0, message);
      },

      state: () => ({ online, follows, shown }),
    };
  };
}
