/**
 * Consistent hashing (Karger et al., STOC 1997, section 4), and the manager that decides which channel servers are on
 * the ring. A wrong or outdated ring only delays messages, because the database numbers them, and not a room's owner.
 * So the ring needs no epoch and no disk, and two channel servers may serve one room for a while.
 */
import { itemAt } from '../../base/lists.ts';
import { digest } from '../../contract/bytes/index.ts';
import type { Host, NodeId, Process, RoomId } from '../../contract/index.ts';
import { type Config, maxMissed, setHeartbeat } from './config.ts';
import type { ChannelPacket } from './packets.ts';

/** With several points for each server, the rooms of a failed server spread over all others. */
const pointsPerServer = 16;

const encoder = new TextEncoder();

export class Ring {
  /** Never empty. */
  readonly servers: readonly NodeId[];
  /** Sorted by hash. */
  readonly #points: { readonly hash: number; readonly server: NodeId }[] = [];
  /** A cache, because each heartbeat of a gateway asks for the owners of all its rooms. */
  readonly #owners = new Map<RoomId, NodeId>();

  constructor(servers: readonly NodeId[]) {
    this.servers = servers;
    for (const server of servers) {
      for (let point = 0; point < pointsPerServer; point++) {
        this.#points.push({ hash: digest(Uint8Array.of(server >> 8, server, point)), server });
      }
    }
    this.#points.sort((one, other) => one.hash - other.hash);
  }

  ownerOf(room: RoomId): NodeId {
    return this.#owners.getOrInsertComputed(room, () => this.#findOwner(room));
  }

  /** Returns the server with the first point after the room's hash. */
  #findOwner(room: RoomId): NodeId {
    const hash = digest(encoder.encode(room));
    const next = this.#points.find((point) => point.hash >= hash);
    return (next ?? itemAt(this.#points, 0)).server;
  }

  withServers(servers: readonly NodeId[]): Ring {
    return servers.join() === this.servers.join() ? this : new Ring(servers);
  }
}

/** Takes a silent channel server off the ring, so that the others replace it, and puts it back when it returns. */
export class RingManager implements Process<ChannelPacket> {
  readonly #missedHeartbeats: Map<NodeId, number>;

  constructor(host: Host<ChannelPacket>, { channelServers, webServers, gateways, heartbeatUs }: Config) {
    this.#missedHeartbeats = new Map(channelServers.map((server) => [server, 0]));
    setHeartbeat(host, heartbeatUs, () => {
      for (const [server, missed] of this.#missedHeartbeats) this.#missedHeartbeats.set(server, missed + 1);
      const servers = this.#healthyServers();
      // The manager itself may be cut off, and any ring is better than none.
      if (servers.length === 0) return;
      for (const node of [...webServers, ...gateways]) host.send(node, { kind: 'ring', servers });
    });
  }

  receive(from: NodeId, packet: ChannelPacket): void {
    if (packet.kind === 'alive') this.#missedHeartbeats.set(from, 0);
  }

  state() {
    return { serversOnRing: this.#healthyServers().length };
  }

  #healthyServers(): NodeId[] {
    return [...this.#missedHeartbeats].flatMap(([server, missed]) => (missed > maxMissed ? [] : server));
  }
}
