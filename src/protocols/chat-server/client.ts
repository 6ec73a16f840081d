/**
 * A client: sends one request at a time, and retransmits it until it is answered. Its heartbeats say which messages it
 * has, so the server can send the rest. It keeps no state across a restart. Left out: a retry limit, and backpressure.
 */
import { messageIdOf, messageOf } from '../../contract/bytes/index.ts';
import type { Host, NodeId, Operation, Process, RoomId } from '../../contract/index.ts';
import {
  type ChangesPacket,
  type ChatChange,
  type ChatCursor,
  type ChatPacket,
  type Fetch,
  idOfChange,
} from './packets.ts';

const heartbeatUs = 200_000;
const retryUs = 300_000;
/** The connection counts as lost after this many unanswered heartbeats. */
const maxSilentHeartbeats = 3;
/** The most changes in one request. */
const maxChanges = 50;

export class ChatServerClient implements Process<ChatPacket> {
  readonly #host: Host<ChatPacket>;
  readonly #server: NodeId;
  /** Part of each request's id. Differs after each restart. */
  readonly #nonce: string;
  #requestCount = 0;
  /** Changes (messages, joins and leaves) and reads of the history that have no answer yet, in order. */
  readonly #changes: ChatChange[] = [];
  readonly #reads: Extract<Operation, { kind: 'read' }>[] = [];
  /** The request in flight: the first changes, or the first read. */
  #request: ChangesPacket | Fetch | undefined;
  /** By room, the position up to which this client has delivered. */
  readonly #cursors = new Map<RoomId, ChatCursor>();
  /** Whether the user wants to be connected. */
  #isOnline = false;
  /** The boot id of the server process; undefined while disconnected. */
  #serverBootId: number | undefined;
  #silentHeartbeats = 0;
  /** Whether a heartbeat is unanswered. A heartbeat also requests missing messages. */
  #isHeartbeatPending = false;

  constructor(host: Host<ChatPacket>, server: NodeId) {
    this.#host = host;
    this.#server = server;
    this.#nonce = `${host.id}.${Math.floor(host.random('nonce') * 2 ** 32)}`;
    this.#connect();
  }

  state() {
    return {
      connected: this.#serverBootId !== undefined,
      unacknowledged: this.#changes.map(idOfChange),
      cursors: new Map(Array.from(this.#cursors, ([room, { cursor }]) => [room, cursor])),
    };
  }

  perform(operation: Operation): void {
    const { observe } = this.#host;
    switch (operation.kind) {
      case 'broadcast': {
        const { room, message } = operation;
        observe.broadcast(room, message.id);
        this.#changes.push({ kind: 'message', room, bytes: message.bytes });
        break;
      }
      case 'join':
      case 'leave':
        this.#changes.push(operation);
        break;
      case 'read':
        observe.readStarted(operation.read, operation.room);
        this.#reads.push(operation);
        break;
      case 'connect':
        this.#connect();
        break;
      case 'disconnect':
        this.#disconnect();
        break;
    }
    if (this.#request === undefined) this.#sendRequest();
  }

  receive(_from: NodeId, packet: ChatPacket): void {
    if (!this.#isOnline) return;
    switch (packet.kind) {
      case 'alive':
        this.#silentHeartbeats = 0;
        this.#isHeartbeatPending = false;
        this.#setConnection(packet.boot);
        break;
      case 'messages':
        this.#deliver(packet);
        break;
      case 'ack':
      case 'page':
        if (packet.id === this.#request?.id) this.#complete(this.#request, packet);
        break;
    }
  }

  #connect(): void {
    if (this.#isOnline) return;
    this.#isOnline = true;
    this.#silentHeartbeats = 0;
    this.#sendHeartbeat();
    this.#sendRequest();
  }

  #disconnect(): void {
    this.#isOnline = false;
    this.#host.clearTimer('heartbeat');
    this.#host.clearTimer('retry');
    this.#setConnection(undefined);
  }

  #sendHeartbeat(): void {
    this.#isHeartbeatPending = true;
    this.#host.send(this.#server, { kind: 'heartbeat', cursors: [...this.#cursors.values()] });
    this.#host.setTimer('heartbeat', heartbeatUs, () => {
      this.#silentHeartbeats++;
      if (this.#silentHeartbeats >= maxSilentHeartbeats) this.#setConnection(undefined);
      this.#sendHeartbeat();
    });
  }

  /** `boot` is the server's boot id; undefined when the connection is lost. */
  #setConnection(boot: number | undefined): void {
    if (boot === this.#serverBootId) return;
    if (this.#serverBootId !== undefined) this.#host.observe.disconnected();
    this.#serverBootId = boot;
    if (boot !== undefined) this.#host.observe.connected(this.#server);
  }

  /**
   * Delivers the messages that come next, and asks for missing ones. The membership began after position `since`;
   * `head` is the position of the newest message for this client.
   */
  #deliver({ room, since, from, items, head }: Extract<ChatPacket, { kind: 'messages' }>): void {
    const known = this.#cursors.get(room);
    // Sent for an earlier membership.
    if (known !== undefined && since < known.since) return;
    let cursor = known?.since === since ? known.cursor : since;
    for (const [index, bytes] of items.entries()) {
      if (from + index !== cursor + 1) continue;
      cursor++;
      this.#host.observe.delivered(room, cursor, messageOf(bytes));
    }
    this.#cursors.set(room, { room, since, cursor });
    if (cursor < head && !this.#isHeartbeatPending) this.#sendHeartbeat();
  }

  /** Retransmits the request in flight, or sends the next one. */
  #sendRequest(): void {
    this.#request ??= this.#nextRequest();
    if (this.#request === undefined || !this.#isOnline) return;
    this.#host.send(this.#server, this.#request);
    this.#host.setTimer('retry', retryUs, () => this.#sendRequest());
  }

  #nextRequest(): ChangesPacket | Fetch | undefined {
    const id = `${this.#nonce}.${this.#requestCount++}`;
    const [read] = this.#reads;
    if (read !== undefined) return { kind: 'fetch', id, room: read.room, from: read.from, limit: read.limit };
    if (this.#changes.length === 0) return undefined;
    return { kind: 'changes', id, changes: this.#changes.slice(0, maxChanges) };
  }

  #complete(request: ChangesPacket | Fetch, answer: Extract<ChatPacket, { kind: 'ack' | 'page' }>): void {
    const { observe } = this.#host;
    if (request.kind === 'changes') {
      for (const change of this.#changes.splice(0, request.changes.length)) {
        if (change.kind === 'message') observe.outcome(change.room, messageIdOf(change.bytes), 'acknowledged');
      }
    } else if (answer.kind === 'page') {
      const readId = this.#reads.shift()?.read ?? 0;
      // The server keeps all messages, so the oldest position is 1.
      observe.readReturned(readId, answer.from, answer.items.map(messageOf), answer.head, 1);
    }
    this.#request = undefined;
    this.#host.clearTimer('retry');
    this.#sendRequest();
  }
}
