/**
 * A gateway subscribes to a room once for all its clients, and fans the room's messages out to them. It repairs their
 * gaps from its own memory, so that the load on the tiers above does not grow with the number of clients. Left out:
 * logins, and backpressure.
 */
import type { Host, NodeId, Process, RoomId } from '../../contract/index.ts';
import { CachedRoom } from './cached-room.ts';
import { type Config, maxMissed, setHeartbeat } from './config.ts';
import type { Packet, Range } from './packets.ts';
import { Ring } from './ring.ts';

export class Gateway implements Process<Packet> {
  readonly #host: Host<Packet>;
  readonly #config: Config;
  /** A random id of this process, so that clients notice a restart. */
  readonly #bootId: number;
  readonly #rooms = new Map<RoomId, CachedRoom>();
  #ring: Ring;

  constructor(host: Host<Packet>, config: Config) {
    this.#host = host;
    this.#config = config;
    this.#bootId = Math.floor(host.random('boot') * 2 ** 32);
    this.#ring = new Ring(config.channelServers);
    setHeartbeat(host, config.heartbeatUs, () => this.#heartbeat());
  }

  receive(sender: NodeId, packet: Packet): void {
    switch (packet.kind) {
      case 'ping': {
        const ranges = packet.cursors.map(({ room, cursor }) => this.#open(room).subscribe(sender, cursor));
        const missed = ranges.filter(({ items }) => items.length > 0);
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

  #append(range: Range): void {
    const room = this.#rooms.get(range.room);
    if (room === undefined) return;
    const { batchUs } = this.#config;
    const isTimerSet = room.hasBatch;
    room.append(range);
    if (batchUs === 0) room.fanOut();
    else if (!isTimerSet) this.#host.setTimer(`batch.${room.name}`, batchUs, () => room.fanOut());
    if (room.cursor.startsRepair(range.head)) this.#subscribe(room);
  }

  /** Renews each subscription. That also moves it to the room's new owner, if the ring has changed. */
  #heartbeat(): void {
    const { pingUs, retryUs } = this.#config;
    for (const room of this.#rooms.values()) {
      room.expireSubscriptions(maxMissed * (pingUs + retryUs));
      if (room.hasSubscribers) this.#subscribe(room);
      else this.#rooms.delete(room.name);
    }
  }

  #open(name: RoomId): CachedRoom {
    const known = this.#rooms.get(name);
    if (known !== undefined) return known;
    const room = new CachedRoom(this.#host, name);
    this.#rooms.set(name, room);
    this.#subscribe(room);
    return room;
  }

  #subscribe({ name, cursor }: CachedRoom): void {
    this.#host.send(this.#ring.ownerOf(name), { kind: 'subscribe', room: name, cursor: cursor.position });
  }
}
