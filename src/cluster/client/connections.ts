/**
 * The WebSockets of a client, in Node and in browsers. A connection opens when the protocol sends to a server, and
 * closes after the protocol has switched to another server. Without a connection, a packet is dropped.
 */
import type { NodeId } from '../../contract/index.ts';
import { closeCodes, keepAliveMs, subprotocol, type Welcome } from './login.ts';

/** The part of a WebSocket that browsers and the package `ws` share. */
interface Socket {
  binaryType: string;
  readonly bufferedAmount: number;
  onopen: () => void;
  onmessage: (event: { readonly data: string | ArrayBuffer }) => void;
  onerror: (event: { readonly message?: string }) => void;
  onclose: (event: { readonly code: number; readonly reason: string }) => void;
  send(data: string | Uint8Array): void;
  close(): void;
  terminate?(): void;
}

type SocketClass = new (url: string, protocol: string) => Socket;

/** In Node this is always `ws`, because the built-in WebSocket cannot terminate a dead connection. */
export async function loadSocketClass(): Promise<SocketClass> {
  return globalThis.process?.versions?.node === undefined
    ? (globalThis.WebSocket as never)
    : ((await import('ws')).WebSocket as never);
}

export interface ConnectionEvents {
  onWelcome(welcome: Welcome): void;
  onBytes(from: NodeId, bytes: Uint8Array): void;
  /** Reports a failed or closed connection. `isFinal` is true if a retry would fail in the same way. */
  onProblem(description: string, isFinal: boolean): void;
}

interface Connection {
  readonly socket: Socket;
  /** The server's node id. Undefined until the handshake is complete. */
  server?: NodeId;
  /** Packets that wait for the handshake. */
  readonly waiting: Uint8Array[];
  silentTicks: number;
  unusedTicks: number;
}

const tickMs = 500;
const maxTicks = (3 * keepAliveMs) / tickMs;
const maxWaiting = 16;
const maxBufferedBytes = 1 << 20;
/** Close codes after which a retry would fail in the same way. */
const finalCodes: readonly number[] = [closeCodes.token, closeCodes.version, closeCodes.packet];

export class Connections {
  readonly #socketClass: SocketClass;
  readonly #firstUrls: readonly string[];
  readonly #token: string;
  readonly #events: ConnectionEvents;
  /** The URL of each server. Empty before the first handshake. */
  readonly #urls = new Map<NodeId, string>();
  readonly #connections = new Map<string, Connection>();
  /** The URLs that were dialled since `#timer` last fired. Each URL is dialled at most once per timer interval. */
  readonly #dialled = new Set<string>();
  readonly #timer = setInterval(() => this.#tick(), tickMs);
  /** The URL of the last send. Its connection stays open even when idle. */
  #latestUrl = '';
  #tries = 0;
  #isClosed = false;

  constructor(socketClass: SocketClass, urls: readonly string[], token: string, events: ConnectionEvents) {
    this.#socketClass = socketClass;
    this.#firstUrls = urls;
    this.#token = token;
    this.#events = events;
    this.#tick();
  }

  send(to: NodeId, bytes: Uint8Array): void {
    const url = this.#urls.get(to);
    if (url === undefined) return;
    this.#latestUrl = url;
    const connection = this.#connectionTo(url);
    if (connection === undefined) return;
    connection.unusedTicks = 0;
    if (connection.server === undefined && connection.waiting.length < maxWaiting) connection.waiting.push(bytes);
    if (connection.server !== undefined && connection.socket.bufferedAmount < maxBufferedBytes)
      connection.socket.send(bytes);
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#timer);
    for (const url of this.#connections.keys()) this.#drop(url);
  }

  #tick(): void {
    this.#dialled.clear();
    for (const [url, connection] of this.#connections) {
      const isUnused = ++connection.unusedTicks > maxTicks && url !== this.#latestUrl;
      if (++connection.silentTicks > maxTicks || isUnused) this.#drop(url);
    }
    if (this.#urls.size === 0) this.#latestUrl = this.#firstUrls[this.#tries++ % this.#firstUrls.length] ?? '';
    this.#connectionTo(this.#latestUrl);
  }

  #connectionTo(url: string): Connection | undefined {
    if (this.#connections.has(url) || this.#dialled.has(url) || this.#isClosed) return this.#connections.get(url);
    const socket = new this.#socketClass(url, subprotocol);
    const connection: Connection = { socket, waiting: [], silentTicks: 0, unusedTicks: 0 };
    let problem = 'the connection is closed';
    this.#dialled.add(url);
    this.#connections.set(url, connection);
    socket.binaryType = 'arraybuffer';
    socket.onopen = () => socket.send(this.#token);
    socket.onerror = ({ message }) => {
      problem = message || problem;
    };
    socket.onclose = ({ code, reason }) => {
      this.#drop(url);
      this.#events.onProblem(`${url}: ${reason || problem}`, finalCodes.includes(code));
    };
    socket.onmessage = ({ data }) => {
      connection.silentTicks = 0;
      if (connection.server === undefined) this.#completeHandshake(url, connection, String(data));
      else if (typeof data !== 'string' && data.byteLength > 0)
        this.#events.onBytes(connection.server, new Uint8Array(data));
    };
    return connection;
  }

  #completeHandshake(url: string, connection: Connection, text: string): void {
    const isFirst = this.#urls.size === 0;
    let welcome: Welcome;
    try {
      welcome = JSON.parse(text);
      for (const [id, announced] of welcome.urls) if (isFirst) this.#urls.set(id, announced);
    } catch {
      this.#drop(url);
      this.#events.onProblem(`${url}: this is not a tutti server`, false);
      return;
    }
    // Prefer the URL that has just worked to the URL that the server announces.
    this.#urls.set(welcome.server, url);
    connection.server = welcome.server;
    for (const bytes of connection.waiting.splice(0)) connection.socket.send(bytes);
    if (isFirst) this.#events.onWelcome(welcome);
  }

  #drop(url: string): void {
    const socket = this.#connections.get(url)?.socket;
    if (socket === undefined) return;
    this.#connections.delete(url);
    socket.onmessage = socket.onclose = () => {};
    if (socket.terminate === undefined) socket.close();
    else socket.terminate();
  }
}
