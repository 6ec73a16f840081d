/**
 * Packets between servers, over TCP. Each server dials every other one, and sends only on the connections that it
 * dialled. Packets behave like datagrams: without a connection, or with a full buffer, a packet is dropped.
 *
 *     dialler                                        listener
 *        ◀──── challenge ─────────────────────────────
 *        ───── node id, challenge, proof, folder id ─▶
 *        ◀──── proof, folder id ──────────────────────     this proof says `accept` or `refuse`
 *        ───── packets ──────────────────────────────▶     empty frames, both ways, are keep-alives
 *
 * A proof is an HMAC of the other's challenge, both node ids, the own folder id and the cluster. Each side checks the
 * other's folder id after its proof, and before the first packet.
 */
import { createHmac, randomBytes } from 'node:crypto';
import net, { type Socket } from 'node:net';
import tls from 'node:tls';
import { ByteReader, ByteWriter, writeFrame } from '../contract/bytes/index.ts';
import type { AnyPacket, NodeId } from '../contract/index.ts';
import type { Cluster, ClusterServer } from './config.ts';
import { queueEvent } from './events.ts';
import type { FolderIds } from './folder-ids.ts';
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
const mismatch = 'another secret, cluster, topology or version of tutti';
const replacementRemedy = 'start it with its earlier folder, or let a spare replace it';

type ProofKind = 'dial' | 'accept' | 'refuse';

/** Each call is an event with its own task. */
export type OnPacket = (from: NodeId, packet: AnyPacket) => void;

/** Batches the writes of all queued events into one system call. An overloaded server has many of both. */
export function corkForQueuedEvents(socket: Socket): void {
  if (socket.writableCorked > 0) return;
  socket.cork();
  queueEvent(() => socket.uncork());
}

export class Peers {
  readonly listener: Listener;
  readonly #cluster: Cluster;
  readonly #self: ClusterServer;
  readonly #folderIds: FolderIds;
  readonly #monitor: Monitor;
  readonly #onPacket: OnPacket;
  /** Outgoing connections that have completed the handshake. */
  readonly #ready = new Map<NodeId, Socket>();
  /** For each peer, a function that closes the connection or cancels the reconnect timer. */
  readonly #cancel = new Map<NodeId, () => void>();
  #isClosed = false;

  constructor(cluster: Cluster, self: ClusterServer, folderIds: FolderIds, monitor: Monitor, onPacket: OnPacket) {
    this.#cluster = cluster;
    this.#self = self;
    this.#folderIds = folderIds;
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
    corkForQueuedEvents(socket);
    socket.write(writeFrame(bytes));
    return true;
  }

  close(): void {
    this.#isClosed = true;
    this.listener.close();
    for (const cancel of this.#cancel.values()) cancel();
  }

  #dial(peer: ClusterServer, waitMs: number): void {
    const { host, port } = peer.address;
    const secure = this.#cluster.tls;
    const socket = secure === undefined ? net.connect({ host, port }) : tls.connect({ host, port, ca: secure.ca });
    const challenge = randomBytes(16);
    let isChallenged = false;
    this.#cancel.set(peer.id, () => socket.destroy());
    this.#readFrames(socket, (payload) => {
      if (isChallenged) return void this.#onAnswer(socket, peer, challenge, payload);
      isChallenged = true;
      const { id } = this.#self;
      const { own } = this.#folderIds;
      const proof = this.#proof('dial', payload, id, peer.id, own);
      socket.write(writeFrame(new ByteWriter().u32(id).bytes(challenge).bytes(proof).text(own).finish()));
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

  async #onAnswer(socket: Socket, peer: ClusterServer, challenge: Uint8Array, answer: Uint8Array): Promise<void> {
    const reader = new ByteReader(answer);
    const proof = reader.bytes();
    const folderId = reader.text();
    const says = (proofKind: ProofKind) =>
      isSameSecret(proof, this.#proof(proofKind, challenge, this.#self.id, peer.id, folderId));
    if (says('refuse')) {
      const problem = `${peer.spec.name} refuses this replica, because it has had another data folder before`;
      this.#monitor.warn('own folder', `${problem}; ${replacementRemedy}`);
      socket.destroy();
    } else if (!says('accept')) this.#reject(socket, `${peer.spec.name} has ${mismatch}`);
    else if (!(await this.#recognizes(socket, peer, folderId))) socket.destroy();
    else if (!socket.destroyed) this.#ready.set(peer.id, socket);
  }

  #accept(socket: Socket): void {
    const challenge = randomBytes(16);
    const onPacket = (from: NodeId, payload: Uint8Array) => {
      const packet = this.#cluster.codec.decode(payload);
      if (packet === undefined) this.#reject(socket, 'a frame holds no packet');
      else queueEvent(() => this.#onPacket(from, packet));
    };
    const onGreeting = async (payload: Uint8Array) => {
      onFrame = () => this.#reject(socket, 'a frame has arrived before the end of the handshake');
      const reader = new ByteReader(payload);
      const id = reader.u32();
      const peerChallenge = reader.bytes();
      const proof = reader.bytes();
      const folderId = reader.text();
      const peer = this.#cluster.servers.find((server) => server.id === id);
      if (peer === undefined || !isSameSecret(proof, this.#proof('dial', challenge, id, this.#self.id, folderId)))
        return this.#reject(socket, `it has ${mismatch}`);
      const isRecognized = await this.#recognizes(socket, peer, folderId);
      if (socket.destroyed) return;
      const { own } = this.#folderIds;
      const ownProof = this.#proof(isRecognized ? 'accept' : 'refuse', peerChallenge, id, this.#self.id, own);
      socket.write(writeFrame(new ByteWriter().bytes(ownProof).text(own).finish()));
      if (!isRecognized) return void socket.end();
      onFrame = (frame) => onPacket(id, frame);
      frames.maxBytes = maxFrameBytes;
      this.listener.markAuthenticated(socket);
    };
    let onFrame: (payload: Uint8Array) => void = onGreeting;
    socket.write(writeFrame(challenge));
    const frames = this.#readFrames(socket, (payload) => onFrame(payload));
  }

  /** Logs the reason for a refusal. After a disk error the answer is unknown, so this closes the connection. */
  async #recognizes(socket: Socket, peer: ClusterServer, folderId: string): Promise<boolean> {
    const { name } = peer.spec;
    try {
      if (await this.#folderIds.recognizes(peer, folderId)) return true;
      const problem = `its data folder is not the one that ${this.#folderIds.recordFileOf(peer)} records`;
      this.#monitor.reject('folder', `refuses ${name}, because ${problem}; ${replacementRemedy}`);
    } catch (error) {
      this.#monitor.warn('disk', `cannot record the folder id of ${name}: ${(error as Error).message}; check the disk`);
      socket.destroy();
    }
    return false;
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

  #proof(proofKind: ProofKind, challenge: Uint8Array, dialler: NodeId, listener: NodeId, folderId: string): Uint8Array {
    const { secret, identity: fixedSettings } = this.#cluster;
    return createHmac('sha256', secret)
      .update(JSON.stringify([proofKind, dialler, listener, folderId, fixedSettings]))
      .update(challenge)
      .digest();
  }
}
