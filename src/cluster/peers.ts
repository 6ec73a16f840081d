/**
 * Packets between servers, over TCP. Each server dials every other one, and sends only on the connections that it
 * dialled. Packets behave like datagrams: without a connection, or with a full buffer, a packet is dropped.
 *
 *     dialler                               listener
 *        ◀──── challenge ────────────────────
 *        ───── id, challenge, proof ────────▶     proof: HMAC of the other's challenge, both ids and the cluster
 *        ◀──── proof ────────────────────────
 *        ───── packets ─────────────────────▶     empty frames, both ways, are keep-alives
 */
import { createHmac, randomBytes } from 'node:crypto';
import net, { type Socket } from 'node:net';
import tls from 'node:tls';
import { ByteReader, ByteWriter, writeFrame } from '../contract/bytes/index.ts';
import type { AnyPacket, NodeId } from '../contract/index.ts';
import type { Cluster, Server } from './config.ts';
import { FrameReader } from './frames.ts';
import { isSameSecret, Listener } from './listener.ts';
import type { Monitor } from './monitor.ts';

const maxHandshakeBytes = 128;
const maxFrameBytes = 64 << 20;
const maxBufferedBytes = 8 << 20;
const keepAliveMs = 1_000;
const maxSilentIntervals = 4;
const backoffMs = { min: 25, max: 1_000 };
const maxUnauthenticated = 256;
const mismatch = 'another secret, cluster or topology';

export type OnPacket = (from: NodeId, packet: AnyPacket) => void;

/**
 * Batches all writes until `process.nextTick` into one system call. An overloaded server makes many writes per tick.
 */
export function corkUntilNextTick(socket: Socket): void {
  if (socket.writableCorked > 0) return;
  socket.cork();
  process.nextTick(() => socket.uncork());
}

export class Peers {
  readonly listener: Listener;
  readonly #cluster: Cluster;
  readonly #self: Server;
  readonly #monitor: Monitor;
  readonly #onPacket: OnPacket;
  /** Outgoing connections that have completed the handshake. */
  readonly #ready = new Map<NodeId, Socket>();
  /** For each peer, a function that closes the connection or cancels the reconnect timer. */
  readonly #cancel = new Map<NodeId, () => void>();
  #isClosed = false;

  constructor(cluster: Cluster, self: Server, monitor: Monitor, onPacket: OnPacket) {
    this.#cluster = cluster;
    this.#self = self;
    this.#monitor = monitor;
    this.#onPacket = onPacket;
    const accept = (socket: Socket) => this.#accept(socket);
    const server = cluster.tls === undefined ? net.createServer(accept) : tls.createServer(cluster.tls, accept);
    this.listener = new Listener(server, cluster.servers.length + maxUnauthenticated, () =>
      monitor.reject('connections', 'too many unauthenticated connections on the port for servers'),
    );
  }

  /** The names of the other servers to which this server has no connection. */
  get unreachable(): readonly string[] {
    return this.#cluster.servers.flatMap(({ id, spec }) =>
      id === this.#self.id || this.#ready.has(id) ? [] : spec.name,
    );
  }

  start(): void {
    for (const peer of this.#cluster.servers) if (peer.id !== this.#self.id) this.#dial(peer, backoffMs.min);
  }

  /** Returns false if the packet is dropped, because the peer is not connected or its send buffer is full. */
  send(to: NodeId, bytes: Uint8Array): boolean {
    const socket = this.#ready.get(to);
    if (socket === undefined || socket.writableLength > maxBufferedBytes) return false;
    corkUntilNextTick(socket);
    socket.write(writeFrame(bytes));
    return true;
  }

  close(): void {
    this.#isClosed = true;
    this.listener.close();
    for (const cancel of this.#cancel.values()) cancel();
  }

  #dial(peer: Server, waitMs: number): void {
    const { host, port } = peer.address;
    const secure = this.#cluster.tls;
    const socket = secure === undefined ? net.connect({ host, port }) : tls.connect({ host, port, ca: secure.ca });
    const challenge = randomBytes(16);
    let isChallenged = false;
    this.#cancel.set(peer.id, () => socket.destroy());
    this.#readFrames(socket, (payload) => {
      if (!isChallenged) {
        isChallenged = true;
        const proof = this.#proof('dial', payload, this.#self.id, peer.id);
        socket.write(writeFrame(new ByteWriter().u32(this.#self.id).bytes(challenge).bytes(proof).finish()));
      } else if (isSameSecret(payload, this.#proof('accept', challenge, this.#self.id, peer.id))) {
        this.#ready.set(peer.id, socket);
      } else this.#reject(socket, `${peer.spec.name} has ${mismatch}`);
    });
    socket.on('error', ({ code, message }: NodeJS.ErrnoException) => {
      // These errors only mean that the peer is down, which the health check shows.
      if (!['ECONNREFUSED', 'ECONNRESET', 'EPIPE'].includes(code ?? ''))
        this.#monitor.warn(peer.spec.name, `cannot reach ${peer.spec.name}: ${message}`);
    });
    socket.on('close', () => {
      const nextMs = this.#ready.delete(peer.id) ? backoffMs.min : Math.min(2 * waitMs, backoffMs.max);
      if (this.#isClosed) return;
      const timer = setTimeout(() => this.#dial(peer, nextMs), (nextMs * (1 + Math.random())) / 2);
      this.#cancel.set(peer.id, () => clearTimeout(timer));
    });
  }

  #accept(socket: Socket): void {
    const challenge = randomBytes(16);
    let from: NodeId | undefined;
    socket.write(writeFrame(challenge));
    const frames = this.#readFrames(socket, (payload) => {
      if (from !== undefined) {
        const packet = this.#cluster.codec.decode(payload);
        return packet === undefined ? this.#reject(socket, 'a frame holds no packet') : this.#onPacket(from, packet);
      }
      const reader = new ByteReader(payload);
      const id = reader.u32();
      const peerChallenge = reader.bytes();
      const proof = reader.bytes();
      if (!isSameSecret(proof, this.#proof('dial', challenge, id, this.#self.id)))
        return this.#reject(socket, `it has ${mismatch}`);
      from = id;
      frames.maxBytes = maxFrameBytes;
      this.listener.markAuthenticated(socket);
      socket.write(writeFrame(this.#proof('accept', peerChallenge, id, this.#self.id)));
    });
  }

  /**
   * Calls `onFrame` for each frame, sends keep-alives, and closes the connection if the peer stays silent. The timeout
   * counts keep-alive intervals, not elapsed time, so a pause of this process does not trigger it.
   */
  #readFrames(socket: Socket, onFrame: (payload: Uint8Array) => void): FrameReader {
    const frames = new FrameReader(maxHandshakeBytes);
    let silentIntervals = 0;
    const timer = setInterval(() => {
      if (++silentIntervals > maxSilentIntervals) socket.destroy();
      else if (socket.writableLength === 0) socket.write(writeFrame(new Uint8Array(0)));
    }, keepAliveMs);
    socket
      .setNoDelay(true)
      .on('error', () => socket.destroy())
      .on('close', () => clearInterval(timer));
    socket.on('data', (chunk: Buffer) => {
      silentIntervals = 0;
      const problem = frames.push(chunk, (payload) => {
        if (payload.length > 0 && !socket.destroyed) onFrame(payload);
      });
      if (problem !== undefined) this.#reject(socket, problem);
    });
    return frames;
  }

  #reject(socket: Socket, why: string): void {
    this.#monitor.reject('peer', `closed a connection with ${socket.remoteAddress}: ${why}`);
    socket.destroy();
  }

  #proof(step: string, challenge: Uint8Array, dialler: NodeId, listener: NodeId): Uint8Array {
    const { secret, identity: fixedSettings } = this.#cluster;
    return createHmac('sha256', secret)
      .update(JSON.stringify([step, dialler, listener, fixedSettings]))
      .update(challenge)
      .digest();
  }
}
