/**
 * A channel server keeps its rooms in memory, and sends each message to the gateways that have subscribed. It loads a
 * room from the database at the first subscription, and forgets the room after the last. So it never reads the ring.
 * Each heartbeat asks the database once for all rooms.
 */
import type { Host, NodeId, Process, RoomId } from '../../contract/index.ts';
import { CachedRoom, cursorsOf } from './cached-room.ts';
import { type Config, maxMissed, setHeartbeat } from './config.ts';
import type { ChannelPacket, ChannelPacketOf } from './packets.ts';

export class ChannelServer implements Process<ChannelPacket> {
  protected readonly host: Host<ChannelPacket>;
  protected readonly config: Config;
  protected readonly rooms = new Map<RoomId, CachedRoom>();

  constructor(host: Host<ChannelPacket>, config: Config) {
    this.host = host;
    this.config = config;
    setHeartbeat(host, config.heartbeatUs, () => this.#heartbeat());
  }

  receive(sender: NodeId, packet: ChannelPacket): void {
    switch (packet.kind) {
      case 'subscribe':
        this.#subscribe(sender, packet);
        break;
      case 'messages': {
        const room = this.rooms.get(packet.room);
        if (room === undefined) break;
        room.append(packet);
        room.fanOut();
        if (room.cursor.startsRepair(packet.head)) this.#poll([room]);
        break;
      }
    }
  }

  state() {
    return new Map(Array.from(this.rooms, ([name, room]) => [name, room.messageIds()]));
  }

  /** If a room's last message was stored but not published, no later message shows the gap. Only a poll finds it. */
  protected reconcile(rooms: readonly CachedRoom[]): void {
    this.#poll(rooms);
  }

  #heartbeat(): void {
    const { ringManager, heartbeatUs } = this.config;
    this.host.send(ringManager, { kind: 'alive' });
    for (const room of this.rooms.values()) {
      room.expireSubscriptions(maxMissed * heartbeatUs);
      if (!room.hasSubscribers) this.rooms.delete(room.name);
    }
    this.reconcile([...this.rooms.values()]);
  }

  #subscribe(gateway: NodeId, { cursors }: ChannelPacketOf<'subscribe'>): void {
    const opened: CachedRoom[] = [];
    for (const { room: name, cursor } of cursors) {
      let room = this.rooms.get(name);
      if (room === undefined) {
        room = new CachedRoom(this.host, name);
        this.rooms.set(name, room);
        opened.push(room);
      }
      const missed = room.subscribe(gateway, cursor);
      if (missed !== undefined) this.host.send(gateway, { kind: 'messages', ...missed });
    }
    this.#poll(opened);
  }

  #poll(rooms: readonly CachedRoom[]): void {
    if (rooms.length > 0) this.host.send(this.config.database, { kind: 'poll', cursors: cursorsOf(rooms) });
  }
}
