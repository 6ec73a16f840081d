/**
 * The database is the only tier with a disk, and the only one that numbers messages. It stands for a table with a unique
 * index on the message id, and a write-ahead log. Left out: replication, retention and compaction, so a restart reads the
 * whole log.
 */
import {
  type DurableLog,
  type Host,
  type Message,
  type MessageId,
  type NodeId,
  openLog,
  type Process,
  type RoomId,
  withStableStorage,
} from '../../contract/index.ts';
import { type ChannelPacket, type ChannelPacketOf, lastIdOf, rangeAfter } from './packets.ts';

/** The messages of each room, in order. */
type Table = Map<RoomId, Message[]>;

/** An entry of the log: the new messages of one post. */
export interface Insertion {
  readonly room: RoomId;
  readonly messages: readonly Message[];
}

export class Database implements Process<ChannelPacket> {
  readonly #host: Host<ChannelPacket>;
  readonly #log: DurableLog<Insertion>;
  /** Has only durable messages, so no query sees a message that a crash could take back. */
  readonly #table: Table;
  /** Includes the messages whose commit is still running. */
  readonly #ids: Set<MessageId>;
  /** Commits complete in order, so all messages of `ids` are durable after this one. */
  #lastCommit: Promise<void> | undefined;

  static async open(host: Host<ChannelPacket>): Promise<Database> {
    const [table, log] = await Promise.all([readStoredTable(host), openLog<Insertion>(host)]);
    return new this(host, table, log);
  }

  constructor(host: Host<ChannelPacket>, table: Table, log: DurableLog<Insertion>) {
    this.#host = host;
    this.#log = log;
    this.#table = table;
    for (const { room, messages } of log.entries) this.#messagesOf(room).push(...messages);
    this.#ids = new Set([...table.values()].flat().map(({ id }) => id));
  }

  async receive(sender: NodeId, packet: ChannelPacket): Promise<void> {
    switch (packet.kind) {
      case 'insert':
        await this.#insert(sender, packet);
        break;
      case 'poll':
        for (const { room, cursor } of packet.cursors) {
          const range = rangeAfter(room, this.#messagesOf(room), cursor);
          if (range.items.length > 0) this.#host.send(sender, { kind: 'messages', ...range });
        }
        break;
      case 'fetch': {
        const { client, read, room, from, limit } = packet;
        const range = rangeAfter(room, this.#messagesOf(room), from - 1, limit);
        this.#host.send(sender, { kind: 'page', client, read, ...range });
        break;
      }
    }
  }

  state() {
    return this.#table;
  }

  protected isRetry(id: MessageId): boolean {
    return this.#ids.has(id);
  }

  protected commit(insertion: Insertion): Promise<void> {
    return this.#log.append(insertion);
  }

  async #insert(webServer: NodeId, post: ChannelPacketOf<'insert'>): Promise<void> {
    const { client, room } = post;
    const added = post.items.filter(({ id }) => !this.isRetry(id));
    // A retry may arrive during the commit, so the ids are taken before it.
    for (const { id } of added) this.#ids.add(id);
    if (added.length > 0) this.#lastCommit = this.commit({ room, messages: added });
    // A retry waits too, because the commit of its first attempt may still be running.
    await this.#lastCommit;
    const messages = this.#messagesOf(room);
    messages.push(...added);
    const range = rangeAfter(room, messages, messages.length - added.length);
    this.#host.send(webServer, { kind: 'inserted', client, lastId: lastIdOf(post), ...range });
  }

  #messagesOf(room: RoomId): Message[] {
    return this.#table.getOrInsertComputed(room, () => []);
  }
}

/** A data folder of tutti 0.1 has its table in stable storage. That value never changes, and the log continues it. */
function readStoredTable(host: Host<ChannelPacket>): Promise<Table> {
  return new Promise((resolve) => {
    withStableStorage(host, new Map() as Table, ({ retrieved }) => {
      resolve(retrieved);
      return { receive() {} };
    });
  });
}
