/**
 * A web server stores each post in the database. Only then does it acknowledge the post, and publish it to the room's
 * channel server. It remembers no request, so a client can retry at any other web server.
 */
import type { Host, NodeId, Process } from '../../contract/index.ts';
import type { Config } from './config.ts';
import type { ChannelPacket } from './packets.ts';
import { Ring } from './ring.ts';

export class WebServer implements Process<ChannelPacket> {
  protected readonly host: Host<ChannelPacket>;
  protected ring: Ring;
  readonly #database: NodeId;

  constructor(host: Host<ChannelPacket>, { database, channelServers }: Config) {
    this.host = host;
    this.ring = new Ring(channelServers);
    this.#database = database;
  }

  receive(sender: NodeId, packet: ChannelPacket): void {
    const { send } = this.host;
    switch (packet.kind) {
      case 'post':
        send(this.#database, { kind: 'insert', client: sender, room: packet.room, items: packet.items });
        break;
      case 'inserted': {
        const { client, lastId, room, from, head, items } = packet;
        send(client, { kind: 'ack', room, lastId });
        // A crash here leaves a message that is stored but not published. The channel server's next poll finds it.
        if (items.length > 0) send(this.ring.ownerOf(room), { kind: 'messages', room, from, head, items });
        break;
      }
      case 'fetch':
        send(this.#database, packet);
        break;
      case 'page':
        send(packet.client, packet);
        break;
      case 'ring':
        this.ring = this.ring.withServers(packet.servers);
        break;
    }
  }
}
