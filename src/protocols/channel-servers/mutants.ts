/** Each mutant takes one shortcut that works while nothing fails. The manual's page on this protocol explains them. */
import { getOrCreate } from '../../base/maps.ts';
import { messageIdOf, messageOf } from '../../contract/bytes/index.ts';
import type { MessageId, Mutant, NodeId, Protocol, RoomId } from '../../contract/index.ts';
import type { CachedRoom } from './cached-room.ts';
import { ChannelServer } from './channel-server.ts';
import { Client } from './client.ts';
import type { Cursor } from './cursor.ts';
import { Database } from './database.ts';
import { layout, type Replacements } from './layout.ts';
import { lastIdOf, type Packet, type PacketOf, type Range } from './packets.ts';
import { WebServer } from './web-server.ts';

class ClientWithoutOrder extends Client {
  readonly #delivered = new Set<MessageId>();

  protected override deliver(range: Range, cursor: Cursor): void {
    cursor.advance(range);
    for (const message of range.items.map(messageOf)) {
      if (!this.#delivered.has(message.id)) this.host.observe.delivered(range.room, 0, message);
      this.#delivered.add(message.id);
    }
  }
}

class ClientWithoutRepair extends Client {
  protected override deliver(range: Range, cursor: Cursor): void {
    cursor.position = Math.max(cursor.position, range.from - 1);
    super.deliver(range, cursor);
  }
}

class DatabaseWithoutUniqueIds extends Database {
  protected override isRetry(): boolean {
    return false;
  }
}

class DatabaseWithAsynchronousCommit extends Database {
  protected override commit(done: () => void): void {
    super.commit(() => undefined);
    done();
  }
}

class ChannelServerWithoutPolling extends ChannelServer {
  protected override reconcile(): void {}
}

/** Sends posts to the room's channel server instead of the database. */
class WriteBehindWebServer extends WebServer {
  override receive(sender: NodeId, packet: Packet): void {
    if (packet.kind === 'post') {
      const { room, items } = packet;
      this.host.send(this.ring.ownerOf(room), { kind: 'insert', client: sender, room, items });
    } else super.receive(sender, packet);
  }
}

/** Numbers, broadcasts and acknowledges posts from memory. Each heartbeat sends the unstored ones to the database. */
class WriteBehindChannelServer extends ChannelServer {
  readonly #unstored = new Map<RoomId, Uint8Array[]>();

  override receive(sender: NodeId, packet: Packet): void {
    if (packet.kind === 'insert') this.#broadcast(sender, packet);
    else if (packet.kind === 'inserted') {
      const unstored = this.#unstored.get(packet.room) ?? [];
      unstored.splice(0, unstored.map(messageIdOf).indexOf(packet.lastId) + 1);
    } else super.receive(sender, packet);
  }

  protected override reconcile(room: CachedRoom): void {
    super.reconcile(room);
    const items = [...(this.#unstored.get(room.name) ?? [])];
    if (items.length > 0) this.host.send(this.config.database, { kind: 'insert', client: 0, room: room.name, items });
  }

  #broadcast(webServer: NodeId, post: PacketOf<'insert'>): void {
    const room = this.rooms.get(post.room);
    if (room === undefined) return;
    const ids = room.messageIds();
    const items = post.items.filter((bytes) => !ids.includes(messageIdOf(bytes)));
    const range = { room: room.name, from: ids.length + 1, head: ids.length + items.length, items };
    getOrCreate(this.#unstored, room.name, () => []).push(...items);
    room.append(range);
    room.fanOut();
    this.host.send(webServer, { kind: 'inserted', client: post.client, lastId: lastIdOf(post), ...range, items: [] });
  }
}

function replacing(replacements: Replacements, declarations?: Partial<Protocol<Packet>>): Mutant<Packet>['apply'] {
  return (protocol) => ({ ...protocol, ...declarations, layout: (topology) => layout(topology, replacements) });
}

export const mutants: Readonly<Record<string, Mutant<Packet>>> = {
  'deliver-on-arrival': {
    summary: 'A client shows each new message as it arrives, even if an earlier one is still missing.',
    breaks: ['ordered'],
    apply: replacing({ Client: ClientWithoutOrder }, { positions: 'sparse' }),
  },
  'retry-without-id': {
    summary: 'The database ignores the ids of messages, so it takes a retry for a new message.',
    breaks: ['exactly-once'],
    apply: replacing({ Database: DatabaseWithoutUniqueIds }),
  },
  'no-gap-repair': {
    summary: 'A client moves its cursor to the newest message that it has seen, even across a gap.',
    breaks: ['all-or-nothing'],
    apply: replacing({ Client: ClientWithoutRepair }),
  },
  'no-polling': {
    summary: 'A channel server relies on the web servers to publish each message that they have stored.',
    breaks: ['all-or-nothing', 'bounded-latency'],
    apply: replacing({ ChannelServer: ChannelServerWithoutPolling }),
  },
  'broadcast-then-store': {
    summary: 'A channel server broadcasts and acknowledges a message, and stores it later from its memory.',
    breaks: ['persisted', 'all-or-nothing', 'ordered'],
    apply: replacing({ WebServer: WriteBehindWebServer, ChannelServer: WriteBehindChannelServer }),
  },
  'asynchronous-commit': {
    summary: 'The database answers before its commit is durable.',
    breaks: ['persisted', 'all-or-nothing', 'ordered'],
    apply: replacing({ Database: DatabaseWithAsynchronousCommit }),
  },
};
