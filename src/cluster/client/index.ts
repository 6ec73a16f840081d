/**
 * `tutti/client`: a chat client for Node and browsers. It runs the protocol's client code, the same as in the
 * simulator. That code retries, fails over to other gateways, and delivers each message once and in order.
 */
import {
  type AnyPacket,
  type Disk,
  type Host,
  makeMessage,
  type Observer,
  type Operation,
  type Outcome,
  type Process,
  type Protocol,
  whenStarted,
} from '../../contract/index.ts';
import { RaftChatClient } from '../../protocols/raft-chat/client/client.ts';
import { correctRules } from '../../protocols/raft-chat/state/rules.ts';
import type { Settings } from '../../protocols/raft-chat/state/settings.ts';
import { codec as roomsCodec } from '../../protocols/raft-chat/wire/codec.ts';
import { queueEvent } from '../events.ts';
import { realHost } from '../host.ts';
import { Connections, loadSocketClass } from './connections.ts';
import { fullTopologyOf, maxIdBytes, type Welcome } from './login.ts';

export type { Outcome };

export interface ChatMessage {
  readonly room: string;
  /** The message's position in the room, from 1. All clients see the same positions. */
  readonly position: number;
  readonly id: string;
  /** The name of the sending user, authenticated by the gateway. */
  readonly sender: string;
  readonly text: string;
}

/**
 * The result of `ChatClient.send`. `outcome` is one of:
 * - `acknowledged`: the message is durable on a majority of the replicas.
 * - `rejected`: no client will receive the message. `reason` says why.
 * - `unknown`: the client stopped waiting. The message may still be delivered, but at most once.
 */
export interface SendResult {
  readonly id: string;
  readonly outcome: Outcome;
  readonly reason?: string | undefined;
}

export interface ConnectOptions {
  /** The URL of one or more gateways, such as `ws://127.0.0.1:7400`. The client discovers the other gateways. */
  readonly url: string | readonly string[];
  readonly token: string;
  /**
   * For each room, the position of the last message that the application already has. Delivery resumes after that
   * position. Default: 0, which delivers all retained messages.
   */
  readonly after?: Readonly<Record<string, number>>;
  /** Called once for each message, in order, including the user's own messages. */
  readonly onMessage?: (message: ChatMessage) => void;
  /** Called if the room no longer retains the positions `from` to `to`, inclusive. */
  readonly onGap?: (room: string, from: number, to: number) => void;
  /**
   * Called when the connection status changes. While `offline`, sent messages are queued. `closed` is final: the server
   * has rejected the client, or a position in `after` is beyond the end of its room.
   */
  readonly onStatus?: (status: 'online' | 'offline' | 'closed', reason?: string) => void;
  /** The timeout of `connect`, in milliseconds. Default: 10,000. Reconnects have no timeout. */
  readonly timeoutMs?: number;
  /** The cluster's protocol, if it is not `raft-chat`, the built-in Raft chat. Its client code must not use `host.disk`. */
  readonly protocol?: Protocol;
  /** Receives all events that the protocol reports, for example to record them for `tutti check`. */
  readonly observer?: Partial<Observer>;
}

export interface ChatClient {
  readonly user: string;
  readonly rooms: readonly string[];
  /**
   * Sends a message, and retries until the outcome is known. After `timeoutMs` (default: no limit), the outcome is
   * `unknown`. The promise never rejects. This client's messages to one room keep their order.
   */
  send(room: string, text: string, options?: { readonly timeoutMs?: number }): Promise<SendResult>;
  /**
   * Closes all connections. Each pending `send` resolves with the outcome `unknown`. A protocol with its own
   * `setInterval` must clear it at the operation `disconnect`, or Node keeps running.
   */
  close(): void;
}

/**
 * Connects to a cluster. Resolves when a gateway has accepted the token.
 *
 * @throws Error if an option is invalid, the token is rejected, or no gateway answers within `timeoutMs`.
 * @example
 * const client = await connect({ url: 'ws://127.0.0.1:7400', token, onMessage: ({ text }) => console.log(text) });
 * const { outcome } = await client.send('general', 'hello');
 */
export async function connect(options: ConnectOptions): Promise<ChatClient> {
  const { token, timeoutMs = 10_000, protocol } = options;
  const urls = [options.url].flat();
  if (urls.length === 0 || !urls.every((url) => /^wss?:\/\/[^#]+$/.test(url) && URL.canParse(url))) {
    throw new Error(`expected a URL such as ws://127.0.0.1:7400, found ${JSON.stringify(options.url)}`);
  }
  const socketClass = await loadSocketClass();
  return new Promise((resolve, reject) => {
    let session: Session | undefined;
    let problem = `${urls.join(', ')}: no answer`;
    const fail = (description: string) => {
      clearTimeout(timeout);
      if (session !== undefined) return session.fail(description);
      connections.close();
      reject(new Error(description));
    };
    const timeout = setTimeout(() => fail(problem), Math.min(timeoutMs, 2 ** 31 - 1));
    const connections: Connections = new Connections(socketClass, urls, token, {
      onBytes: (from, bytes) => session?.receive(from, bytes),
      onProblem(description, isFinal) {
        problem = description;
        if (isFinal) fail(description);
      },
      onWelcome(welcome) {
        if (welcome.protocol !== (protocol?.name ?? 'raft-chat'))
          return fail(`the cluster runs ${welcome.protocol}: pass that protocol to connect() in the option "protocol"`);
        const unknown = Object.keys(options.after ?? {}).find((room) => !welcome.topology.rooms.includes(room));
        if (unknown !== undefined)
          return fail(`after: there is no room "${unknown}"; rooms are ${welcome.topology.rooms.join(', ')}`);
        clearTimeout(timeout);
        session = new Session(welcome, connections, options);
        resolve(session);
      },
    });
  });
}

function noDisk(): Disk {
  const fail = () => {
    throw new Error('a client of tutti/client has no disk');
  };
  return {
    list: fail,
    size: fail,
    read: fail,
    write: fail,
    truncate: fail,
    sync: fail,
    rename: fail,
    remove: fail,
    syncDirectory: fail,
  };
}

const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

class Session implements ChatClient {
  readonly user: string;
  readonly rooms: readonly string[];
  readonly #maxTextBytes: number;
  readonly #connections: Connections;
  readonly #codec: NonNullable<Protocol['codec']>;
  readonly #host: ReturnType<typeof realHost>;
  readonly #process: Process<AnyPacket>;
  /** Keyed by message id. */
  readonly #pending = new Map<string, (outcome: Outcome, reason?: string) => void>();
  readonly #onStatus: ConnectOptions['onStatus'];
  #isClosed = false;
  #closeReason = 'the client is closed';

  constructor(welcome: Welcome, connections: Connections, options: ConnectOptions) {
    this.user = welcome.user;
    this.rooms = welcome.topology.rooms;
    this.#maxTextBytes = welcome.maxTextBytes;
    this.#connections = connections;
    this.#onStatus = options.onStatus;
    this.#codec = options.protocol?.codec ?? roomsCodec;
    this.#host = realHost({
      id: welcome.id,
      send: (to, packet) => connections.send(to, this.#codec.encode(packet)),
      disk: noDisk(),
      observers: [options.observer ?? {}, this.#observer(options)],
    });
    this.#process = boot(this.#host, welcome, options);
    // If a position in `after` came from another cluster, the client could silently skip messages. So read each room's
    // last position. The `readReturned` callback closes the client if `after` is beyond that position.
    for (const [readId, [room, from]] of Object.entries(options.after ?? {}).entries()) {
      if (from > 0) this.#perform({ kind: 'read', read: readId, room, from, limit: 1 });
    }
  }

  receive(from: number, bytes: Uint8Array): void {
    const packet = this.#codec.decode(bytes);
    if (packet === undefined) return;
    queueEvent(() => {
      if (!this.#isClosed) this.#process.receive(from, packet);
    });
  }

  async send(room: string, text: string, { timeoutMs }: { readonly timeoutMs?: number } = {}): Promise<SendResult> {
    const id = `${this.user}:${Array.from(crypto.getRandomValues(new Uint32Array(3)), (word) => word.toString(36)).join('')}`;
    const message = makeMessage(id, text);
    const reason =
      typeof text !== 'string'
        ? 'the text is not a string'
        : this.#rejectionReason(room, message.bytes.length - id.length - 1);
    if (reason !== undefined) return { id, outcome: 'rejected', reason };
    return new Promise((resolve) => {
      const settle = (outcome: Outcome, why?: string) => {
        this.#host.clearTimer(id);
        this.#pending.delete(id);
        resolve({ id, outcome, ...(why !== undefined && { reason: why }) });
      };
      this.#pending.set(id, settle);
      if (timeoutMs !== undefined)
        this.#host.setTimer(id, timeoutMs * 1_000, () => settle('unknown', `no answer within ${timeoutMs} ms`));
      this.#perform({ kind: 'broadcast', room, message });
    });
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#perform({ kind: 'disconnect' });
    queueEvent(() => {
      this.#host.stop();
      this.#connections.close();
    });
    for (const settle of this.#pending.values()) settle('unknown', this.#closeReason);
  }

  fail(reason: string): void {
    if (this.#isClosed) return;
    this.#closeReason = reason;
    this.close();
    this.#onStatus?.('closed', reason);
  }

  #perform(operation: Operation): void {
    queueEvent(() => this.#process.perform?.(operation));
  }

  #rejectionReason(room: string, sizeBytes: number): string | undefined {
    if (this.#isClosed) return this.#closeReason;
    if (!this.rooms.includes(room)) return `there is no room ${JSON.stringify(room)}`;
    return sizeBytes > this.#maxTextBytes
      ? `the text has ${sizeBytes} bytes, and the limit is ${this.#maxTextBytes}`
      : undefined;
  }

  #observer({ onMessage, onGap, onStatus, after = {} }: ConnectOptions): Partial<Observer> {
    const known = new Map(Object.entries(after));
    // Application callbacks run after the protocol's handler, because they may call `send` or throw.
    const later = (action: () => void) => queueMicrotask(() => this.#isClosed || action());
    return {
      outcome: (_room, id, outcome, reason) => this.#pending.get(id)?.(outcome, reason),
      delivered(room, position, { id, bytes }) {
        if (position <= (known.get(room) ?? 0)) return;
        const [sender = ''] = id.split(':', 1);
        later(() => onMessage?.({ room, position, id, sender, text: decoder.decode(bytes.subarray(id.length + 1)) }));
      },
      readReturned: (readId, _from, _messages, lastPosition) =>
        later(() => {
          const [room, position = 0] = [...known][readId] ?? [];
          if (position > lastPosition)
            this.fail(
              `${room} ends at position ${lastPosition}, so position ${position} in the option "after" must be from another cluster`,
            );
        }),
      truncated: (room, from, to) => later(() => onGap?.(room, from, to)),
      connected: () => later(() => onStatus?.('online')),
      disconnected: () => later(() => onStatus?.('offline')),
    };
  }
}

/** An upper bound for the bytes that a message needs besides its text: id, room name and other fields. */
const overheadBytes = maxIdBytes + 256;

function boot(host: Host<AnyPacket>, welcome: Welcome, { protocol, after = {} }: ConnectOptions): Process<AnyPacket> {
  const { id, topology, urls, maxFrameBytes, maxTextBytes } = welcome;
  const ownNode = protocol?.layout(fullTopologyOf(topology))[id - 1];
  if (ownNode !== undefined) return whenStarted(host, ownNode.boot(host));
  const settings = topology.settings as Settings;
  // The requests of one packet must fit into a frame.
  const requestsPerPacket = Math.min(
    settings.requestsPerPacket,
    Math.floor(maxFrameBytes / (maxTextBytes + overheadBytes)),
  );
  return new RaftChatClient(host, {
    rules: correctRules,
    settings: { ...settings, requestsPerPacket },
    rooms: topology.rooms,
    isDurable: false,
    gateways: urls.map(([gateway]) => gateway),
    // Every user is a member of every room from the start, and that initial membership has `joinNumber` 0.
    cursors: Object.entries(after).map(([room, position]) => ({ room, joinNumber: 0, position })),
  });
}
