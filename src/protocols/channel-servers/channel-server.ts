/**
 * A channel server keeps its rooms in memory, and sends each message to the gateways that have subscribed. It loads a
 * room from the database at the first subscription, and forgets the room after the last. So it never reads the ring.
 */
import type { Host, NodeId, Process, RoomId } from '../../contract/index.ts';
import { CachedRoom } from './cached-room.ts';
import { type Config, maxMissed, setHeartbeat } from './config.ts';
import type { Packet } from './packets.ts';

export class ChannelServer implements Process<Packet> {
  protected readonly host: Host<Packet>;
  protected readonly config: Config;
  protected readonly rooms = new Map<RoomId, CachedRoom>();

  constructor(host: Host<Packet>, config: Config) {
    this.host = host;
    this.config = config;
    setHeartbeat(host, config.heartbeatUs, () => this.#heartbeat());
  }

  receive(sender: NodeId, packet: Packet): void {
    switch (packet.kind) {
      case 'subscribe': {
        const room = this.rooms.get(packet.room) ?? this.#load(packet.room);
        const missed = room.subscribe(sender, packet.cursor);
        if (missed.items.length > 0) this.host.send(sender, { kind: 'messages', ...missed });
        break;
      }
      case 'messages': {
        const room = this.rooms.get(packet.room);
        if (room === undefined) break;
        room.append(packet);
        room.fanOut();
        if (room.cursor.startsRepair(packet.head)) this.#poll(room);
        break;
      }
    }
  }

  state() {
    return new Map(Array.from(this.rooms, ([name, room]) => [name, room.messageIds()]));
  }

  /** If a room's last message was stored but not published, no later message shows the gap. Only a poll finds it. */
  protected reconcile(room: CachedRoom): void {
    this.#poll(room);
  }

  #heartbeat(): void {
    const { ringManager, heartbeatUs } = this.config;
    this.host.send(ringManager, { kind: 'alive' });
    for (const room of this.rooms.values()) {
      room.expireSubscriptions(maxMissed * heartbeatUs);
      if (room.hasSubscribers) this.reconcile(room);
      else this.rooms.delete(room.name);
    }
  }

  #load(name: RoomId): CachedRoom {
    const room = new CachedRoom(this.host, name);
    this.rooms.set(name, room);
    this.#poll(room);
    return room;
  }

  #poll({ name, cursor }: CachedRoom): void {
    this.host.send(this.config.database, { kind: 'poll', room: name, cursor: cursor.position });
  }
}
