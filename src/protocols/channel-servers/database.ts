/**
 * The database is the only tier with a disk, and the only one that numbers messages. It stands for a table with a unique
 * index on the message id. Left out: replication, retention, and a write-ahead log, so each commit stores the whole table.
 */
import type { Host, Message, MessageId, NodeId, Process, RoomId, StableStorage } from '../../contract/index.ts';
import { type ChannelPacket, type ChannelPacketOf, lastIdOf, rangeAfter } from './packets.ts';

/** The messages of each room, in order. */
export type Table = Map<RoomId, Message[]>;

export class Database implements Process<ChannelPacket> {
  readonly #host: Host<ChannelPacket>;
  readonly #storage: StableStorage<Table>;
  /** Includes the messages whose commit is still running. */
  readonly #table: Table;
  readonly #ids: Set<MessageId>;
  /** The durable part of the table. Queries see only this part. */
  readonly #committed: Table;
  /** The callbacks of the running commit, followed by those that wait for the next one. */
  readonly #commits: (() => void)[] = [];

  constructor(host: Host<ChannelPacket>, storage: StableStorage<Table>) {
    this.#host = host;
    this.#storage = storage;
    this.#table = storage.retrieved;
    this.#ids = new Set([...this.#table.values()].flat().map(({ id }) => id));
    this.#committed = new Map(Array.from(this.#table, ([room, log]) => [room, [...log]]));
  }

  receive(sender: NodeId, packet: ChannelPacket): void {
    switch (packet.kind) {
      case 'insert':
        this.#insert(sender, packet);
        break;
      case 'poll':
        for (const { room, cursor } of packet.cursors) {
          const range = rangeAfter(room, logOf(this.#committed, room), cursor);
          if (range.items.length > 0) this.#host.send(sender, { kind: 'messages', ...range });
        }
        break;
      case 'fetch': {
        const { client, read, room, from, limit } = packet;
        const range = rangeAfter(room, logOf(this.#committed, room), from - 1, limit);
        this.#host.send(sender, { kind: 'page', client, read, ...range });
        break;
      }
    }
  }

  state() {
    return this.#committed;
  }

  protected isRetry(id: MessageId): boolean {
    return this.#ids.has(id);
  }

  /** A group commit: the calls during one commit share the next. Callbacks run in the order of the calls. */
  protected commit(done: () => void): void {
    if (this.#commits.push(done) === 1) this.#store();
  }

  #store(): void {
    const count = this.#commits.length;
    this.#storage.store(this.#table, () => {
      for (const done of this.#commits.splice(0, count)) done();
      if (this.#commits.length > 0) this.#store();
    });
  }

  #insert(webServer: NodeId, post: ChannelPacketOf<'insert'>): void {
    const { client, room } = post;
    const added = post.items.filter(({ id }) => !this.isRetry(id));
    for (const { id } of added) this.#ids.add(id);
    logOf(this.#table, room).push(...added);
    // A retry waits for a commit too, because the commit of its first attempt may still be running.
    this.commit(() => {
      const log = logOf(this.#committed, room);
      log.push(...added);
      const range = rangeAfter(room, log, log.length - added.length);
      this.#host.send(webServer, { kind: 'inserted', client, lastId: lastIdOf(post), ...range });
    });
  }
}

function logOf(table: Table, room: RoomId): Message[] {
  return table.getOrInsertComputed(room, () => []);
}
