/**
 * The server side of the clients' WebSockets. Clients are untrusted: a client needs a token, its packets must decode
 * and pass the protocol's authorization check (`admits`), and their size and rate are limited. The client's first frame
 * is its token, and the server answers with a `Welcome`.
 */
import http from 'node:http';
import https from 'node:https';
import type { Socket } from 'node:net';
import { type WebSocket, WebSocketServer } from 'ws';
import { shorten } from '../base/cut.ts';
import { messageIdOf } from '../contract/bytes/index.ts';
import type { AnyPacket, ClientRights, NodeId } from '../contract/index.ts';
import { closeCodes, keepAliveMs, maxIdBytes, subprotocol, type Welcome } from './client/login.ts';
import { type Cluster, type ClusterServer, type User, urlOf } from './config.ts';
import { hashOf, Listener } from './listener.ts';
import type { Monitor } from './monitor.ts';
import { corkForQueuedEvents, type OnPacket } from './peers.ts';

/**
 * The size limit of one client's send buffer. When it is full, packets are dropped, and the protocol retransmits them.
 */
const maxBufferedBytes = 1 << 20;
const maxMissedPings = 3;
/** The number of bytes that a client may send before it is authenticated. Enough for a token and a close frame. */
const maxLoginBytes = 1_024;
/**
 * For the rate limit, this many bytes count as one packet. Bytes in both directions count, because a small request can
 * cause a large response.
 */
const bytesPerPacket = 8 << 10;

interface Connection {
  readonly socket: WebSocket;
  /** The TCP or TLS socket below the WebSocket. */
  readonly raw: Socket;
  readonly user: User;
  missedPings: number;
}

export class ClientSockets {
  readonly listener: Listener;
  readonly #cluster: Cluster;
  readonly #monitor: Monitor;
  readonly #onPacket: OnPacket;
  readonly #welcome: Omit<Welcome, 'id' | 'user'>;
  readonly #rooms: ReadonlySet<string>;
  /** Keyed by the hash of the token. */
  readonly #users: ReadonlyMap<string, User>;
  readonly #connections = new Map<NodeId, Connection>();
  /**
   * A leaky bucket of packets that drains by `limits.rate` each second. Keyed by user, so a reconnect does not reset
   * it.
   */
  readonly #usage = new Map<NodeId, number>();
  readonly #timers: readonly NodeJS.Timeout[];

  constructor(cluster: Cluster, self: ClusterServer, monitor: Monitor, onPacket: OnPacket) {
    const { tls, limits, topology, servers, users, protocol } = cluster;
    this.#cluster = cluster;
    this.#monitor = monitor;
    this.#onPacket = onPacket;
    this.#rooms = new Set(topology.rooms);
    this.#users = new Map(users.map((user) => [hashOf(user.token).toString('hex'), user]));
    const urls = servers.flatMap((server) =>
      server.websocket ? [[server.id, urlOf(server, cluster) ?? ''] as const] : [],
    );
    this.#welcome = {
      server: self.id,
      protocol: protocol.name,
      topology,
      urls,
      maxTextBytes: limits.message,
      maxFrameBytes: limits.frame,
    };
    const server = tls === undefined ? http.createServer() : https.createServer(tls);
    const upgrader = new WebSocketServer({
      noServer: true,
      clientTracking: false,
      autoPong: false,
      // Each frame gets its own task. So the response to a frame counts for the rate limit before the next frame does.
      allowSynchronousEvents: false,
      maxPayload: limits.frame,
      verifyClient: ({ origin, req }, done) => done(this.#allowsOrigin(req.headers.origin ?? origin), 403),
    });
    server.on('request', (_, response) =>
      response.writeHead(426, { connection: 'close' }).end('This port is for tutti/client.\n'),
    );
    server.on('upgrade', (request, raw, head) =>
      upgrader.handleUpgrade(request, raw, head, (socket) => this.#accept(socket, request.socket)),
    );
    this.listener = new Listener(server, limits.connections, () =>
      monitor.reject('connections', `closed a connection: limits.connections is ${limits.connections}`),
    );
    this.#timers = [setInterval(() => this.#keepAlive(), keepAliveMs), setInterval(() => this.#drainBuckets(), 1_000)];
  }

  get count(): number {
    return this.#connections.size;
  }

  /** Returns false if the packet is dropped, because the client is not connected or its send buffer is full. */
  send(to: NodeId, bytes: Uint8Array): boolean {
    const connection = this.#connections.get(to);
    if (connection === undefined || connection.socket.bufferedAmount > maxBufferedBytes) return false;
    corkForQueuedEvents(connection.raw);
    connection.socket.send(bytes);
    this.#charge(connection, bytes.length / bytesPerPacket);
    return true;
  }

  close(): void {
    for (const timer of this.#timers) clearInterval(timer);
    this.listener.close();
  }

  /** Only browsers send an `Origin`. Without `origins` in the configuration, every web page may connect. */
  #allowsOrigin(origin: string | undefined): boolean {
    const { origins } = this.#cluster;
    if (origin === undefined || origins === undefined || origins.includes(origin)) return true;
    this.#monitor.reject('origin', `refused a connection: ${JSON.stringify(shorten(origin, 100))} is not in origins`);
    return false;
  }

  #accept(socket: WebSocket, raw: Socket): void {
    const address = raw.remoteAddress ?? 'a client';
    socket.on('error', ({ message }) =>
      this.#monitor.reject('frame', `closed the connection of ${address}: ${message}`),
    );
    let connection: Connection | undefined;
    let loginBytes = 0;
    // Count the bytes on the TCP socket, because the WebSocket emits no event while a client keeps a message
    // unfinished.
    raw.on('data', ({ length }: Buffer) => {
      if (connection !== undefined) return this.#charge(connection, length / bytesPerPacket);
      loginBytes += length;
      if (loginBytes <= maxLoginBytes) return;
      this.#monitor.reject(
        'login',
        `closed the connection of ${address}: over ${maxLoginBytes} bytes before a valid token`,
      );
      socket.terminate();
    });
    socket.once('message', (token: Buffer) => {
      const user = this.#users.get(hashOf(token).toString('hex'));
      if (socket.protocol !== subprotocol)
        return this.#reject(socket, address, 'version', `this server speaks ${subprotocol}`);
      if (user === undefined) return this.#reject(socket, address, 'token', 'the token is unknown');
      if (this.#connections.has(user.id))
        return this.#reject(socket, user.name, 'taken', 'another connection uses this token');
      this.listener.markAuthenticated(raw);
      connection = { socket, raw, user, missedPings: 0 };
      this.#serve(connection);
    });
  }

  #serve(connection: Connection): void {
    const { socket, user } = connection;
    const { id, name } = user;
    const rights = this.#rightsOf(user);
    this.#connections.set(id, connection);
    socket.on('close', () => this.#connections.delete(id));
    socket.on(
      'ping',
      (data) => this.#isWithinRate(connection) && socket.bufferedAmount < maxBufferedBytes && socket.pong(data),
    );
    socket.on('pong', () => {
      connection.missedPings = 0;
      this.#isWithinRate(connection);
    });
    socket.on('message', (bytes: Buffer) => {
      if (!this.#isWithinRate(connection) || socket.readyState !== socket.OPEN) return;
      const packet = this.#decodeAndAuthorize(new Uint8Array(bytes), rights);
      if (typeof packet === 'string') this.#reject(socket, name, 'packet', packet);
      else this.#onPacket(id, packet);
    });
    socket.send(JSON.stringify({ ...this.#welcome, id, user: name } satisfies Welcome));
  }

  /**
   * Returns the packet, or the reason to reject it. `decode` and `admits` change no state, so an exception is harmless.
   */
  #decodeAndAuthorize(bytes: Uint8Array, rights: ClientRights): AnyPacket | string {
    const { codec, protocol } = this.#cluster;
    try {
      const packet = codec.decode(bytes);
      if (packet === undefined) return 'a frame holds no packet';
      return protocol.admits?.(packet, rights) === false ? 'the packet is not allowed for this user' : packet;
    } catch (error) {
      this.#monitor.warn('protocol', `the protocol's decode() or admits() threw an error: ${error}`);
      return 'the packet cannot be checked';
    }
  }

  #rightsOf({ id, name }: User): ClientRights {
    return {
      id,
      mayUseRoom: (room) => this.#rooms.has(room),
      maySend: (bytes) => {
        const messageId = messageIdOf(bytes.subarray(0, maxIdBytes + 1));
        return (
          messageId.length <= maxIdBytes &&
          messageId.startsWith(`${name}:`) &&
          bytes.length - messageId.length - 1 <= this.#cluster.limits.message
        );
      },
    };
  }

  /** Charges a frame to the rate limit. False if the frame must be dropped. */
  #isWithinRate(connection: Connection): boolean {
    if ((this.#usage.get(connection.user.id) ?? 0) >= this.#cluster.limits.rate) return false;
    this.#charge(connection, 1);
    return true;
  }

  /** Applies backpressure: the socket is paused while the user is at the rate limit. */
  #charge({ socket, user: { id, name } }: Connection, packets: number): void {
    const { rate } = this.#cluster.limits;
    const usage = (this.#usage.get(id) ?? 0) + packets;
    this.#usage.set(id, usage);
    if (usage < rate || socket.isPaused) return;
    socket.pause();
    this.#monitor.reject('rate', `${name} is throttled for exceeding limits.rate (${rate} packets per second)`);
  }

  #drainBuckets(): void {
    const { rate } = this.#cluster.limits;
    for (const [id, usage] of this.#usage) {
      const left = usage - rate;
      if (left > 0) this.#usage.set(id, left);
      else this.#usage.delete(id);
      if (left < rate) this.#connections.get(id)?.socket.resume();
    }
  }

  /**
   * Browsers answer pings, but do not show them to scripts. So each client also gets an empty frame as a keep-alive.
   */
  #keepAlive(): void {
    for (const connection of this.#connections.values()) {
      const { socket } = connection;
      if (++connection.missedPings > maxMissedPings) socket.terminate();
      else if (socket.bufferedAmount <= maxBufferedBytes) {
        socket.ping();
        socket.send(new Uint8Array(0));
      }
    }
  }

  #reject(socket: WebSocket, who: string, reason: keyof typeof closeCodes, description: string): void {
    this.#monitor.reject(reason, `closed the connection of ${who}: ${description}`);
    socket.close(closeCodes[reason], description);
  }
}
