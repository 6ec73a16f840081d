/**
 * The WebSockets of a client, in Node and in browsers. A link opens when the protocol sends to a server, and closes when
 * it has turned to another one. A packet without a working link is dropped.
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

/** Node uses `ws` even if it has a WebSocket of its own, which cannot drop a dead connection. */
export async function loadSocketClass(): Promise<SocketClass> {
  return globalThis.process?.versions?.node === undefined
    ? (globalThis.WebSocket as never)
    : ((await import('ws')).WebSocket as never);
}

export interface LinkEvents {
  onHelloResponse(welcome: Welcome): void;
  onBytes(from: NodeId, bytes: Uint8Array): void;
  /** `isFinal`: another try would fail in the same way. */
  onProblem(description: string, isFinal: boolean): void;
}

interface Link {
  readonly socket: Socket;
  /** Known after the greeting. */
  server?: NodeId;
  /** Packets that wait for the greeting. */
  readonly waiting: Uint8Array[];
  silentTicks: number;
  unusedTicks: number;
}

const tickMs = 500;
const maxTicks = (3 * keepAliveMs) / tickMs;
const maxWaiting = 16;
const maxBufferedBytes = 1 << 20;
const finalCodes: readonly number[] = [closeCodes.token, closeCodes.version, closeCodes.packet];

export class Links {
  readonly #socketClass: SocketClass;
  readonly #firstUrls: readonly string[];
  readonly #token: string;
  readonly #events: LinkEvents;
  /** Empty before the first greeting. */
  readonly #urls = new Map<NodeId, string>();
  readonly #links = new Map<string, Link>();
  /** Each URL is dialled once in a tick at most. */
  readonly #dialled = new Set<string>();
  readonly #timer = setInterval(() => this.#tick(), tickMs);
  /** Its link stays open. */
  #latestUrl = '';
  #tries = 0;
  #isClosed = false;

  constructor(socketClass: SocketClass, urls: readonly string[], token: string, events: LinkEvents) {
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
    const link = this.#linkTo(url);
    if (link === undefined) return;
    link.unusedTicks = 0;
    if (link.server === undefined && link.waiting.length < maxWaiting) link.waiting.push(bytes);
    if (link.server !== undefined && link.socket.bufferedAmount < maxBufferedBytes) link.socket.send(bytes);
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#timer);
    for (const url of this.#links.keys()) this.#drop(url);
  }

  #tick(): void {
    this.#dialled.clear();
    for (const [url, link] of this.#links) {
      const isUnused = ++link.unusedTicks > maxTicks && url !== this.#latestUrl;
      if (++link.silentTicks > maxTicks || isUnused) this.#drop(url);
    }
    if (this.#urls.size === 0) this.#latestUrl = this.#firstUrls[this.#tries++ % this.#firstUrls.length] ?? '';
    this.#linkTo(this.#latestUrl);
  }

  #linkTo(url: string): Link | undefined {
    if (this.#links.has(url) || this.#dialled.has(url) || this.#isClosed) return this.#links.get(url);
    const socket = new this.#socketClass(url, subprotocol);
    const link: Link = { socket, waiting: [], silentTicks: 0, unusedTicks: 0 };
    let problem = 'the connection is closed';
    this.#dialled.add(url);
    this.#links.set(url, link);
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
      link.silentTicks = 0;
      if (link.server === undefined) this.#greet(url, link, String(data));
      else if (typeof data !== 'string' && data.byteLength > 0) this.#events.onBytes(link.server, new Uint8Array(data));
    };
    return link;
  }

  #greet(url: string, link: Link, text: string): void {
    const isFirst = this.#urls.size === 0;
    let welcome: Welcome;
    try {
      welcome = JSON.parse(text);
      for (const [id, announced] of welcome.urls) if (isFirst) this.#urls.set(id, announced);
    } catch {
      this.#drop(url);
      this.#events.onProblem(`${url}: this is no server of tutti`, false);
      return;
    }
    // A URL that has worked is better than the announced one.
    this.#urls.set(welcome.server, url);
    link.server = welcome.server;
    for (const bytes of link.waiting.splice(0)) link.socket.send(bytes);
    if (isFirst) this.#events.onHelloResponse(welcome);
  }

  #drop(url: string): void {
    const socket = this.#links.get(url)?.socket;
    if (socket === undefined) return;
    this.#links.delete(url);
    socket.onmessage = socket.onclose = () => {};
    if (socket.terminate === undefined) socket.close();
    else socket.terminate();
  }
}
