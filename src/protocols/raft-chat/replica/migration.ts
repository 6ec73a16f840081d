/**
 * Moves a chat room from one shard to another. With each heartbeat, the source's leader asks the target's leader how
 * much of the room has arrived, and sends the next part. When the room is complete there, the source removes it. Both
 * sides decide from their logs alone, so new leaders continue the move.
 */

import type { NodeId, RoomId } from '../../../contract/index.ts';
import { type EntryBody, messageOfEntry } from '../state/entry.ts';
import { writeMigratingRoom } from '../state/state.ts';
import type { PacketOf } from '../wire/packets.ts';
import type { ReplicaState } from './replica-state.ts';

export class RoomMigrator {
  readonly #replica: ReplicaState;
  /** By target shard: the replica that is assumed to lead it, and whether it has answered the last request. */
  readonly #targetLeaders = new Map<number, { node: NodeId; hasAnswered: boolean }>();
  /** By arriving room: the node that sent messages up to position `through`. It is notified once they are applied. */
  readonly #sources = new Map<RoomId, { readonly node: NodeId; readonly epoch: number; readonly through: number }>();

  constructor(replica: ReplicaState) {
    this.#replica = replica;
  }

  /** Asks the target shards how much of each migrating room has arrived. */
  requestProgress(): void {
    for (const [name, { epoch, targetShard }] of this.#replica.state.rooms) {
      if (targetShard === undefined) continue;
      const targetLeader = this.#targetLeaderOf(targetShard);
      if (!targetLeader.hasAnswered) targetLeader.node = this.#replicaAfter(targetShard, targetLeader.node);
      targetLeader.hasAnswered = false;
      this.#replica.host.send(targetLeader.node, { kind: 'migrationStatus', room: name, epoch: epoch + 1 });
    }
  }

  /**
   * Answers with the room's epoch, which the gateway needs to request a move. Runs after a linearizable read. A room
   * that is moving gets no answer, and the gateway asks again.
   */
  prepareMove(gateway: NodeId, { room, requestId, targetShard }: PacketOf<'prepareMove'>): void {
    const { queries, host, options, state } = this.#replica;
    const hostedRoom = state.rooms.get(room);
    if (queries.redirectIfMoved(gateway, room) || hostedRoom?.targetShard !== undefined) return;
    const epoch = targetShard === options.shard ? undefined : hostedRoom?.epoch;
    host.send(gateway, { kind: 'prepareMoveResponse', room, requestId, epoch });
  }

  /** Starts an operator's move of a room to another shard. From then on the room accepts no requests here. */
  startMigration(gateway: NodeId, { room, epoch, targetShard }: PacketOf<'moveRoom'>): void {
    const { queries, host, state } = this.#replica;
    const hostedRoom = state.rooms.get(room);
    queries.redirectIfMoved(gateway, room);
    if (state.migrations.epochOf(room) > epoch) host.send(gateway, { kind: 'moveRoomResponse', room, epoch });
    else if (hostedRoom?.epoch === epoch && hostedRoom.targetShard === undefined)
      this.#propose({ kind: 'startMigration', room, epoch: epoch + 1, targetShard });
  }

  learnLeader(from: NodeId, leader: NodeId): void {
    for (const [shard, targetLeader] of this.#targetLeaders) {
      if (targetLeader.node !== from || !this.#replica.options.shards[shard - 1]?.includes(leader)) continue;
      targetLeader.node = leader;
      targetLeader.hasAnswered = true;
    }
  }

  /** Answers how much of a room has arrived here. */
  reportProgress(from: NodeId, { room, epoch }: Pick<PacketOf<'migrationStatus'>, 'room' | 'epoch'>): void {
    const { host, state } = this.#replica;
    const movingRoom = state.migrations.movingIn.get(room)?.room;
    const nextPosition = movingRoom?.epoch === epoch ? movingRoom.head + 1 : undefined;
    host.send(from, {
      kind: 'migrationStatusResponse',
      room,
      epoch,
      hasArrived: state.migrations.epochOf(room) >= epoch,
      nextPosition,
    });
  }

  /** Sends the next part that the target lacks: first the room's state with its first messages, then more messages. */
  sendNextPart(
    from: NodeId,
    { room: name, epoch, hasArrived, nextPosition }: PacketOf<'migrationStatusResponse'>,
  ): void {
    const { queries, host, options, state } = this.#replica;
    const room = state.rooms.get(name);
    if (room?.targetShard === undefined || room.epoch !== epoch - 1) return;
    Object.assign(this.#targetLeaderOf(room.targetShard), { node: from, hasAnswered: true });
    if (hasArrived) {
      this.#propose({ kind: 'finishMigration', room: name, epoch });
      return;
    }
    const first = nextPosition ?? room.oldest;
    const image = nextPosition === undefined ? writeMigratingRoom(room) : undefined;
    const { append: maxPerPacket } = options.settings;
    queries.readEntries(room.messageIndexesFrom(first, maxPerPacket), (entries) => {
      const items = entries.flatMap(({ body }) => {
        const message = messageOfEntry(body);
        return message === undefined ? [] : [{ sender: message.sender, bytes: message.bytes }];
      });
      host.send(from, { kind: 'migrationChunk', room: name, epoch, image, first, items });
    });
  }

  /** Appends a part of an arriving room to the log. The state machine ignores parts that are out of order. */
  acceptPart(from: NodeId, { room, epoch, image, first, items }: PacketOf<'migrationChunk'>): void {
    if (this.#replica.state.migrations.epochOf(room) >= epoch) return;
    this.#sources.set(room, { node: from, epoch, through: first + items.length - 1 });
    if (image !== undefined) this.#propose({ kind: 'receiveRoom', room, epoch, image });
    for (const [nth, item] of items.entries()) {
      this.#propose({ kind: 'receiveMessage', room, epoch, position: first + nth, ...item });
    }
  }

  /** Tells the source that a part was applied, so it can send the next one before its next heartbeat. */
  acknowledgeAppliedParts(): void {
    const { migrations } = this.#replica.state;
    for (const [room, { node, epoch, through }] of this.#sources) {
      const movingRoom = migrations.movingIn.get(room)?.room;
      const isPartApplied = movingRoom?.epoch === epoch && movingRoom.head >= through;
      if (!isPartApplied && migrations.epochOf(room) < epoch) continue;
      this.#sources.delete(room);
      this.reportProgress(node, { room, epoch });
    }
  }

  /** Proposes the entry, unless the log already has it uncommitted. */
  #propose(
    body: EntryBody & { readonly kind: 'startMigration' | 'finishMigration' | 'receiveRoom' | 'receiveMessage' },
  ): void {
    const { hardState, commitIndex, log } = this.#replica;
    const isSame = (other: EntryBody) =>
      other.kind === body.kind &&
      other.room === body.room &&
      other.epoch === body.epoch &&
      (other.kind !== 'receiveMessage' || body.kind !== 'receiveMessage' || other.position === body.position);
    if (!log.slice(commitIndex, log.last).some((entry) => isSame(entry.body))) log.propose(hardState.term, body);
  }

  #targetLeaderOf(shard: number): { node: NodeId; hasAnswered: boolean } {
    return this.#targetLeaders.getOrInsertComputed(shard, () => {
      return { node: this.#replicaAfter(shard, 0), hasAnswered: true };
    });
  }

  #replicaAfter(shard: number, node: NodeId): NodeId {
    const replicas = this.#replica.options.shards[shard - 1] ?? [];
    return replicas[(replicas.indexOf(node) + 1) % replicas.length] ?? 0;
  }
}
