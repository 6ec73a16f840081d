/**
 * A gateway of the newsfeed. It forwards each post of its clients to all other gateways, once, and sends every post to
 * its own clients. It stores nothing, so a lost packet is a lost post.
 */

import type { Boot, NodeId, RoomId } from '../../contract/index.ts';
import type { FeedPacket } from './packets.ts';

/** `peers`: all gateways, this one included. `initialFollowers`: by room, the clients here that get its posts. */
export function gateway(
  peers: readonly NodeId[],
  initialFollowers: ReadonlyMap<RoomId, readonly NodeId[]>,
): Boot<FeedPacket> {
  return (host) => {
    const followers = new Map([...initialFollowers].map(([room, clients]) => [room, new Set(clients)]));

    const show = (room: RoomId, bytes: Uint8Array): void => {
      const packet: FeedPacket = { kind: 'show', room, bytes };
      for (const client of followers.get(room) ?? []) host.send(client, packet);
    };

    return {
      receive(from, packet) {
        if (packet.kind === 'post') {
          for (const peer of peers) if (peer !== host.id) host.send(peer, { ...packet, kind: 'gossip' });
          show(packet.room, packet.bytes);
        } else if (packet.kind === 'gossip') {
          show(packet.room, packet.bytes);
        } else if (packet.kind === 'follow') {
          if (packet.on) followers.get(packet.room)?.add(from);
          else followers.get(packet.room)?.delete(from);
        }
      },
      state: () => ({ followers }),
    };
  };
}
