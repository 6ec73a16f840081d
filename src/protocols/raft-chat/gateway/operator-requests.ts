/**
 * Operators' requests to create and delete rooms, and to move them between shards. The gateway works through the
 * requests for a room in order, and repeats each until it is done. A move first asks how often the room has moved (its
 * `epoch`), and is valid for that count only. So a late packet cannot move the room again. If several gateways move a
 * room at once, the first move in the shard's Raft log wins.
 */

import type { Host, RoomId } from '../../../contract/index.ts';
import type { Settings } from '../state/settings.ts';
import type { PacketOf, RaftChatPacket } from '../wire/packets.ts';
import type { RoutingTable } from './shard.ts';

/** A request is repeated after this many heartbeats. */
const retryHeartbeats = 4;

type OperatorRequest = PacketOf<'prepareMove' | 'moveRoom' | 'ensureRoom'>;

export class OperatorRequests {
  readonly #host: Host<RaftChatPacket>;
  readonly #settings: Settings;
  readonly #routes: RoutingTable;
  /** Only the first request of each room is in flight. */
  readonly #queues = new Map<RoomId, OperatorRequest[]>();

  constructor(host: Host<RaftChatPacket>, settings: Settings, routes: RoutingTable) {
    this.#host = host;
    this.#settings = settings;
    this.#routes = routes;
  }

  moveRoom(room: RoomId, targetShard: number): void {
    const requestId = Math.floor(this.#host.random('move') * 2 ** 31);
    this.#add({ kind: 'prepareMove', room, targetShard, requestId });
  }

  ensureRoom(room: RoomId, exists: boolean): void {
    this.#add({ kind: 'ensureRoom', room, exists });
  }

  onMovePrepared({ room, requestId, epoch }: PacketOf<'prepareMoveResponse'>): void {
    const request = this.#queues.get(room)?.[0];
    if (request?.kind !== 'prepareMove' || request.requestId !== requestId) return;
    // Without `epoch`, the room is already in the target shard, or does not exist.
    if (epoch === undefined) this.#replaceFirst(room);
    else this.#replaceFirst(room, { kind: 'moveRoom', room, targetShard: request.targetShard, epoch });
  }

  onMoveEnded({ room, epoch }: PacketOf<'moveRoomResponse'>): void {
    const request = this.#queues.get(room)?.[0];
    if (request?.kind === 'moveRoom' && request.epoch === epoch) this.#replaceFirst(room);
  }

  /** The request is done, or impossible: the name of a deleted room is never used again. */
  onRoomEnsured({ room, exists }: PacketOf<'ensureRoomResponse'>): void {
    const request = this.#queues.get(room)?.[0];
    if (request?.kind === 'ensureRoom' && request.exists === exists) this.#replaceFirst(room);
  }

  #add(request: OperatorRequest): void {
    const queue = this.#queues.getOrInsertComputed(request.room, () => []);
    queue.push(request);
    if (queue.length === 1) this.#sendFirst(request.room);
  }

  #replaceFirst(room: RoomId, ...next: readonly OperatorRequest[]): void {
    this.#queues.get(room)?.splice(0, 1, ...next);
    this.#sendFirst(room);
  }

  #sendFirst(room: RoomId): void {
    const request = this.#queues.get(room)?.[0];
    if (request === undefined) {
      this.#queues.delete(room);
      return;
    }
    this.#routes.to(room).send(request);
    this.#host.setTimer(`operator ${room}`, retryHeartbeats * this.#settings.heartbeatUs, () => this.#sendFirst(room));
  }
}
