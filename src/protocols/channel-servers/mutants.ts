/** Each mutant takes one shortcut that works most of the time. The manual's page on this protocol explains them. */
import { defined } from '../../base/assert.ts';
import type { Message, MessageId, Mutant, NodeId, Protocol, RoomId } from '../../contract/index.ts';
import type { CachedRoom } from './cached-room.ts';
import { ChannelServer } from './channel-server.ts';
import { ChannelClient } from './client.ts';
import type { TrackedCursor } from './cursor.ts';
import { Database, type Insertion } from './database.ts';
import { layout, type Replacements } from './layout.ts';
import { type ChannelPacket, type ChannelPacketOf, lastIdOf, type PositionRange } from './packets.ts';
import { WebServer } from './web-server.ts';

class ClientWithoutOrder extends ChannelClient {
  readonly #delivered = new Set<MessageId>();

  protected override deliver(range: PositionRange, cursor: TrackedCursor): void {
    cursor.advance(range);
    for (const message of range.items) {
      if (!this.#delivered.has(message.id)) this.host.observe.delivered(range.room, 0, message);
      this.#delivered.add(message.id);
    }
  }
}

class ClientWithoutRepair extends ChannelClient {
  protected override deliver(range: PositionRange, cursor: TrackedCursor): void {
    cursor.position = Math.max(cursor.position, range.from - 1);
    super.deliver(range, cursor);
  }
}

class ClientWithoutBackoff extends ChannelClient {
  protected override timeoutUs(): number {
    return this.config.retryUs;
  }
}

class DatabaseWithoutUniqueIds extends Database {
  protected override isRetry(): boolean {
    return false;
  }
}

class DatabaseWithAsynchronousCommit extends Database {
  protected override commit(insertion: Insertion): Promise<void> {
    void super.commit(insertion);
    return Promise.resolve();
  }
}

class ChannelServerWithoutPolling extends ChannelServer {
  protected override reconcile(): void {}
}

/** Sends posts and reads to the room's channel server instead of the database. */
class WriteBehindWebServer extends WebServer {
  override receive(sender: NodeId, packet: ChannelPacket): void {
    if (packet.kind === 'post') {
      const { room, items } = packet;
      this.host.send(this.ring.ownerOf(room), { kind: 'insert', client: sender, room, items });
    } else if (packet.kind === 'fetch') this.host.send(this.ring.ownerOf(packet.room), packet);
    else super.receive(sender, packet);
  }
}

/** Numbers, broadcasts and acknowledges posts from memory. Each heartbeat sends the unstored ones to the database. */
class WriteBehindChannelServer extends ChannelServer {
  readonly #unstored = new Map<RoomId, Message[]>();
  /** A room takes requests once it has loaded this many messages from the database. */
  readonly #storedHeads = new Map<CachedRoom, number>();

  override receive(sender: NodeId, packet: ChannelPacket): void {
    super.receive(sender, packet);
    if (packet.kind === 'subscribe') for (const { room } of packet.cursors) this.#fetchUnknownHead(room);
    const room = 'room' in packet ? this.rooms.get(packet.room) : undefined;
    if (room === undefined) return;
    const storedHead = this.#storedHeads.get(room);
    const isLoaded = storedHead !== undefined && room.cursor.position >= storedHead;
    switch (packet.kind) {
      case 'page':
        this.#storedHeads.set(room, packet.head);
        break;
      case 'insert':
        if (isLoaded) this.#broadcast(sender, packet, room);
        break;
      case 'fetch': {
        const { client, read, from, limit } = packet;
        if (isLoaded) this.host.send(sender, { kind: 'page', client, read, ...room.read(from - 1, limit) });
        break;
      }
      case 'inserted': {
        const unstored = this.#unstored.get(room.name) ?? [];
        unstored.splice(0, unstored.findIndex(({ id }) => id === packet.lastId) + 1);
        break;
      }
    }
  }

  protected override reconcile(rooms: readonly CachedRoom[]): void {
    super.reconcile(rooms);
    for (const { name: room } of rooms) {
      const items = [...(this.#unstored.get(room) ?? [])];
      if (items.length > 0) this.host.send(this.config.database, { kind: 'insert', client: 0, room, items });
    }
  }

  #fetchUnknownHead(room: RoomId): void {
    if (this.#storedHeads.has(defined(this.rooms.get(room), 'a subscribed room'))) return;
    this.host.send(this.config.database, { kind: 'fetch', client: 0, read: 0, room, from: 1, limit: 0 });
  }

  #broadcast(webServer: NodeId, post: ChannelPacketOf<'insert'>, room: CachedRoom): void {
    const ids = room.messageIds();
    const items = post.items.filter(({ id }) => !ids.includes(id));
    const range = { room: room.name, from: ids.length + 1, head: ids.length + items.length, items };
    this.#unstored.getOrInsertComputed(room.name, () => []).push(...items);
    room.append(range);
    room.fanOut();
    this.host.send(webServer, { kind: 'inserted', client: post.client, lastId: lastIdOf(post), ...range, items: [] });
  }
}

function replacing(
  replacements: Replacements,
  declarations?: Partial<Protocol<ChannelPacket>>,
): Mutant<ChannelPacket>['apply'] {
  return (protocol) => ({ ...protocol, ...declarations, layout: (topology) => layout(topology, replacements) });
}

export const mutants: Readonly<Record<string, Mutant<ChannelPacket>>> = {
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
    breaks: ['bounded-latency', 'all-or-nothing', 'persisted'],
    apply: replacing({ ChannelServer: ChannelServerWithoutPolling }),
  },
  'retry-without-backoff': {
    summary: 'A client repeats its ping at a fixed interval, however long its gateway has been silent.',
    breaks: ['liveness'],
    apply: replacing({ Client: ClientWithoutBackoff }),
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
