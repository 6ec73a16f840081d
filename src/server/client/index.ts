/**
 * `tutti/client`: a chat client for Node and browsers. It runs the client of the protocol, the same code as in the
 * simulator. That code retries, changes gateways, and delivers each message once and in order.
 */
import {
  type AnyPacket,
  type Disk,
  type Host,
  makeMessage,
  type Observer,
  type Outcome,
  type Process,
  type Protocol,
} from '../../contract/index.ts';
import { Client } from '../../protocols/rooms/client/client.ts';
import { correctRules } from '../../protocols/rooms/state/rules.ts';
import type { Settings } from '../../protocols/rooms/state/settings.ts';
import { codec as roomsCodec } from '../../protocols/rooms/wire/codec.ts';
import { realHost } from '../host.ts';
import { Links, loadSocketClass } from './links.ts';
import { maxIdBytes, topologyOf, type Welcome } from './login.ts';

export type { Outcome };

export interface ChatMessage {
  readonly room: string;
  /** 1, 2, 3 … in its room, the same for everybody. */
  readonly position: number;
  readonly id: string;
  /** The gateway has checked it. */
  readonly sender: string;
  readonly text: string;
}

/** `accepted`: a majority of disks has it. `refused`: nobody will get it. `unknown`: it may still appear, once. */
export interface SendResult {
  readonly id: string;
  readonly outcome: Outcome;
  readonly reason?: string | undefined;
}

export interface ConnectOptions {
  /** Of one gateway or several. The client learns the others. */
  readonly url: string | readonly string[];
  readonly token: string;
  /** By room, the last position that the application has. Default: 0, for all messages that are kept. */
  readonly after?: Readonly<Record<string, number>>;
  /** Once for each message, in order, also for the user's own. */
  readonly onMessage?: (message: ChatMessage) => void;
  /** The room no longer keeps these positions, both inclusive. */
  readonly onGap?: (room: string, from: number, to: number) => void;
  /** While `offline`, messages wait. `closed`: the server has rejected the client for good. */
  readonly onStatus?: (status: 'online' | 'offline' | 'closed', reason?: string) => void;
  /** How long `connect` tries. Default: 10,000. Later the client tries for ever. */
  readonly timeoutMs?: number;
  /** If the cluster runs another protocol than `rooms`. Its clients have no disk. */
  readonly protocol?: Protocol;
  /** Hears all reports of the protocol, for example to write them down for `tutti check`. */
  readonly observer?: Partial<Observer>;
}

export interface ChatClient {
  readonly user: string;
  readonly rooms: readonly string[];
  /** Retries until the outcome is known, or `timeoutMs` has passed. Never rejects. Messages to a room keep their order. */
  send(room: string, text: string, options?: { readonly timeoutMs?: number }): Promise<SendResult>;
  /** Messages without an outcome become `unknown`. */
  close(): void;
}

/**
 * Resolves when a gateway has accepted the token.
 *
 * @throws Error if none does in time.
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
      links.close();
      reject(new Error(description));
    };
    const timeout = setTimeout(() => fail(problem), Math.min(timeoutMs, 2 ** 31 - 1));
    const links: Links = new Links(socketClass, urls, token, {
      onBytes: (from, bytes) => session?.receive(from, bytes),
      onProblem(description, isFinal) {
        problem = description;
        if (isFinal) fail(description);
      },
      onHelloResponse(welcome) {
        if (welcome.protocol !== (protocol?.name ?? 'rooms'))
          return fail(`the cluster runs ${welcome.protocol}: pass it as the option protocol`);
        const unknown = Object.keys(options.after ?? {}).find((room) => !welcome.shape.rooms.includes(room));
        if (unknown !== undefined)
          return fail(`after: there is no room "${unknown}"; rooms are ${welcome.shape.rooms.join(', ')}`);
        clearTimeout(timeout);
        session = new Session(welcome, links, options);
        resolve(session);
      },
    });
  });
}

const noDisk = new Proxy({} as Disk, {
  get() {
    throw new Error('a client of tutti/client has no disk');
  },
});

const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

class Session implements ChatClient {
  readonly user: string;
  readonly rooms: readonly string[];
  readonly #maxTextBytes: number;
  readonly #links: Links;
  readonly #codec: NonNullable<Protocol['codec']>;
  readonly #host: ReturnType<typeof realHost>;
  readonly #process: Process<AnyPacket>;
  /** By the id of the message. */
  readonly #pending = new Map<string, (outcome: Outcome, reason?: string) => void>();
  readonly #onStatus: ConnectOptions['onStatus'];
  #isClosed = false;
  #closeReason = 'the client is closed';

  constructor(welcome: Welcome, links: Links, options: ConnectOptions) {
    this.user = welcome.user;
    this.rooms = welcome.shape.rooms;
    this.#maxTextBytes = welcome.maxTextBytes;
    this.#links = links;
    this.#onStatus = options.onStatus;
    this.#codec = options.protocol?.codec ?? roomsCodec;
    this.#host = realHost({
      id: welcome.id,
      send: (to, packet) => links.send(to, this.#codec.encode(packet)),
      disk: noDisk,
      observers: [options.observer ?? {}, this.#observer(options)],
    });
    this.#process = boot(this.#host, welcome, options);
    // A position from another cluster would hide messages without a word. A read shows where the room ends.
    for (const [read, [room, from]] of Object.entries(options.after ?? {}).entries()) {
      if (from > 0) this.#process.perform?.({ kind: 'read', read, room, from, limit: 1 });
    }
  }

  receive(from: number, bytes: Uint8Array): void {
    const packet = this.#codec.decode(bytes);
    if (packet !== undefined) this.#process.receive(from, packet);
  }

  async send(room: string, text: string, { timeoutMs }: { readonly timeoutMs?: number } = {}): Promise<SendResult> {
    const id = `${this.user}:${Array.from(crypto.getRandomValues(new Uint32Array(3)), (word) => word.toString(36)).join('')}`;
    const message = makeMessage(id, text);
    const reason =
      typeof text !== 'string' ? 'the text is no string' : this.#whyRefused(room, message.bytes.length - id.length - 1);
    if (reason !== undefined) return { id, outcome: 'refused', reason };
    return new Promise((resolve) => {
      const settle = (outcome: Outcome, why?: string) => {
        this.#host.clearTimer(id);
        this.#pending.delete(id);
        resolve({ id, outcome, ...(why !== undefined && { reason: why }) });
      };
      this.#pending.set(id, settle);
      if (timeoutMs !== undefined)
        this.#host.setTimer(id, timeoutMs * 1_000, () => settle('unknown', `no answer within ${timeoutMs} ms`));
      this.#process.perform?.({ kind: 'broadcast', room, message });
    });
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#process.perform?.({ kind: 'disconnect' });
    this.#host.stop();
    this.#links.close();
    for (const settle of this.#pending.values()) settle('unknown', this.#closeReason);
  }

  fail(reason: string): void {
    this.#closeReason = reason;
    this.close();
    this.#onStatus?.('closed', reason);
  }

  #whyRefused(room: string, sizeBytes: number): string | undefined {
    if (this.#isClosed) return this.#closeReason;
    if (!this.rooms.includes(room)) return `there is no room ${JSON.stringify(room)}`;
    return sizeBytes > this.#maxTextBytes
      ? `the text has ${sizeBytes} bytes, and the limit is ${this.#maxTextBytes}`
      : undefined;
  }

  #observer({ onMessage, onGap, onStatus, after = {} }: ConnectOptions): Partial<Observer> {
    const known = new Map(Object.entries(after));
    // The application runs after the handler: it may call `send`, or throw.
    const later = (action: () => void) => queueMicrotask(() => this.#isClosed || action());
    return {
      outcome: (_room, id, outcome, reason) => this.#pending.get(id)?.(outcome, reason),
      delivered(room, position, { id, bytes }) {
        if (position <= (known.get(room) ?? 0)) return;
        const [sender = ''] = id.split(':', 1);
        later(() => onMessage?.({ room, position, id, sender, text: decoder.decode(bytes.subarray(id.length + 1)) }));
      },
      readReturned: (read, _from, _items, head) =>
        later(() => {
          const [room, position = 0] = [...known][read] ?? [];
          if (position > head) this.fail(`${room} ends at position ${head}, so ${position} is from another cluster`);
        }),
      truncated: (room, from, to) => later(() => onGap?.(room, from, to)),
      connected: () => later(() => onStatus?.('online')),
      disconnected: () => later(() => onStatus?.('offline')),
    };
  }
}

/** Room for the id, the room's name and the other fields, with each message of a packet. */
const overheadBytes = maxIdBytes + 256;

function boot(host: Host<AnyPacket>, welcome: Welcome, { protocol, after = {} }: ConnectOptions): Process<AnyPacket> {
  const { id, shape, urls, maxFrameBytes, maxTextBytes } = welcome;
  const own = protocol?.layout(topologyOf(shape))[id - 1];
  if (own !== undefined) return own.boot(host);
  const settings = shape.settings as Settings;
  const flight = Math.min(settings.flight, Math.floor(maxFrameBytes / (maxTextBytes + overheadBytes)));
  return new Client(host, {
    rules: correctRules,
    settings: { ...settings, flight },
    rooms: shape.rooms,
    isDurable: false,
    gateways: urls.map(([gateway]) => gateway),
    cursors: Object.entries(after).map(([room, position]) => ({ room, joinNumber: 0, position })),
  });
}
