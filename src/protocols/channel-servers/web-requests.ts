/**
 * A client's requests to the web tier: posts, and reads of the history. Each is retried, at one web server after the
 * other, with backoff, until it is answered. A retried message keeps its id, so that the database can recognize it.
 */
import { itemAt } from '../../base/lists.ts';
import type { Host, Message, MessageId, NodeId, Operation, RoomId } from '../../contract/index.ts';
import { backoffUs, type Config } from './config.ts';
import { type ChannelPacket, type ChannelPacketOf, maxItems } from './packets.ts';

export class WebRequests {
  readonly #host: Host<ChannelPacket>;
  readonly #config: Config;
  /** The unacknowledged messages of each room. Only one post per room is in flight, which keeps the sender's order. */
  readonly #outboxes = new Map<RoomId, Message[]>();
  /** The requests in flight, by the name of their retry timer. */
  readonly #inFlight = new Map<string, ChannelPacket>();
  /** Selects the web server for a first attempt: the one that answered last. */
  #serverIndex: number;
  #isOnline: boolean;

  constructor(host: Host<ChannelPacket>, config: Config, isOnline: boolean) {
    this.#host = host;
    this.#config = config;
    this.#serverIndex = host.id;
    this.#isOnline = isOnline;
  }

  get unacknowledged(): MessageId[] {
    return [...this.#outboxes.values()].flat().map(({ id }) => id);
  }

  setOnline(isOnline: boolean): void {
    this.#isOnline = isOnline;
    for (const [name, packet] of this.#inFlight) this.#send(name, packet);
  }

  post(room: RoomId, message: Message): void {
    const outbox = this.#outboxes.getOrInsertComputed(room, () => []);
    outbox.push(message);
    if (outbox.length === 1) this.#sendPost(room, outbox);
  }

  read({ read, room, from, limit }: Extract<Operation, { kind: 'read' }>): void {
    this.#host.observe.readStarted(read, room);
    this.#send(`fetch.${read}`, { kind: 'fetch', client: this.#host.id, read, room, from, limit });
  }

  receiveAck(server: NodeId, { room, lastId }: ChannelPacketOf<'ack'>): void {
    const outbox = this.#outboxes.get(room) ?? [];
    const count = outbox.findIndex(({ id }) => id === lastId) + 1;
    if (count === 0) return;
    this.#complete(`post.${room}`, server);
    for (const { id } of outbox.splice(0, count)) this.#host.observe.outcome(room, id, 'acknowledged');
    if (outbox.length > 0) this.#sendPost(room, outbox);
  }

  receivePage(server: NodeId, { read, from, items, head }: ChannelPacketOf<'page'>): void {
    if (!this.#inFlight.has(`fetch.${read}`)) return;
    this.#complete(`fetch.${read}`, server);
    // The database keeps all messages, so the oldest position is 1.
    this.#host.observe.readReturned(read, from, items, head, 1);
  }

  #sendPost(room: RoomId, outbox: readonly Message[]): void {
    this.#send(`post.${room}`, { kind: 'post', room, items: outbox.slice(0, maxItems) });
  }

  #send(name: string, packet: ChannelPacket, failures = 0, serverIndex = this.#serverIndex): void {
    const { webServers } = this.#config;
    this.#inFlight.set(name, packet);
    if (!this.#isOnline) return;
    this.#host.send(itemAt(webServers, serverIndex % webServers.length), packet);
    const timeoutUs = backoffUs(this.#host, this.#config, failures);
    this.#host.setTimer(name, timeoutUs, () => this.#send(name, packet, failures + 1, serverIndex + 1));
  }

  #complete(name: string, server: NodeId): void {
    this.#inFlight.delete(name);
    this.#host.clearTimer(name);
    this.#serverIndex = this.#config.webServers.indexOf(server);
  }
}
