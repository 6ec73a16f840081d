/**
 * A gateway subscribes to a room once for all its clients, and fans the room's messages out to them. It repairs their
 * gaps from its own memory, so that the load on the tiers above does not grow with the number of clients. Left out:
 * logins, and backpressure.
 */
import type { Host, NodeId, Process, RoomId } from '../../contract/index.ts';
import { CachedRoom, cursorsOf } from './cached-room.ts';
import { type Config, maxMissed, setHeartbeat } from './config.ts';
import type { ChannelPacket, PositionRange } from './packets.ts';
import { Ring } from './ring.ts';

export class ChannelGateway implements Process<ChannelPacket> {
  readonly #host: Host<ChannelPacket>;
  readonly #config: Config;
  /** A random id of this process, so that clients notice a restart. */
  readonly #bootId: number;
  readonly #rooms = new Map<RoomId, CachedRoom>();
  /** The rooms that wait for the next fan-out. They share one timer, which is set while there are any. */
  readonly #batchedRooms = new Set<CachedRoom>();
  #ring: Ring;

  constructor(host: Host<ChannelPacket>, config: Config) {
    this.#host = host;
    this.#config = config;
    this.#bootId = Math.floor(host.random('boot') * 2 ** 32);
    this.#ring = new Ring(config.channelServers);
    setHeartbeat(host, config.heartbeatUs, () => this.#heartbeat());
  }

  receive(sender: NodeId, packet: ChannelPacket): void {
    switch (packet.kind) {
      case 'ping': {
        const ranges = packet.cursors.map(({ room, cursor }) => this.#open(room).subscribe(sender, cursor));
        const missed = ranges.filter((range) => range !== undefined);
        this.#host.send(sender, { kind: 'pong', boot: this.#bootId, missed });
        break;
      }
      case 'messages':
        this.#append(packet);
        break;
      case 'ring':
        this.#ring = this.#ring.withServers(packet.servers);
        break;
    }
  }

  state() {
    return new Map(Array.from(this.#rooms, ([name, room]) => [name, room.messageIds()]));
  }

  #append(range: PositionRange): void {
    const room = this.#rooms.get(range.room);
    if (room === undefined) return;
    room.append(range);
    if (this.#config.batchUs === 0) room.fanOut();
    else this.#addToBatch(room);
    if (room.cursor.startsRepair(range.head)) this.#subscribe([room]);
  }

  #addToBatch(room: CachedRoom): void {
    if (this.#batchedRooms.size === 0) this.#host.setTimer('batch', this.#config.batchUs, () => this.#fanOutBatch());
    this.#batchedRooms.add(room);
  }

  #fanOutBatch(): void {
    for (const room of this.#batchedRooms) room.fanOut();
    this.#batchedRooms.clear();
  }

  /** Renews each subscription. That also moves it to the room's new owner, if the ring has changed. */
  #heartbeat(): void {
    const { pingUs, retryUs } = this.#config;
    for (const room of this.#rooms.values()) {
      room.expireSubscriptions(maxMissed * (pingUs + retryUs));
      if (!room.hasSubscribers) this.#rooms.delete(room.name);
    }
    this.#subscribe([...this.#rooms.values()]);
  }

  #open(name: RoomId): CachedRoom {
    const known = this.#rooms.get(name);
    if (known !== undefined) return known;
    const room = new CachedRoom(this.#host, name);
    this.#rooms.set(name, room);
    this.#subscribe([room]);
    return room;
  }

  /** Sends one packet to each channel server that owns any of the rooms. */
  #subscribe(rooms: readonly CachedRoom[]): void {
    const roomsByOwner = new Map<NodeId, CachedRoom[]>();
    for (const room of rooms) roomsByOwner.getOrInsertComputed(this.#ring.ownerOf(room.name), () => []).push(room);
    for (const [owner, owned] of roomsByOwner) this.#host.send(owner, { kind: 'subscribe', cursors: cursorsOf(owned) });
  }
}
