/**
 * Receives a snapshot chunk by chunk (Raft, section 7, InstallSnapshot), in order, despite lost, duplicated or
 * reordered packets. The snapshot replaces state and log when it is complete, valid and durable. It holds committed
 * entries only, so the sender need not be the current leader.
 */
import type { NodeId } from '../../../contract/index.ts';
import type { DiskOptions } from '../storage/files.ts';
import type { Log } from '../storage/log.ts';
import { PartialSnapshot, readSnapshot, type Snapshot } from '../storage/snapshot.ts';
import type { PacketOf, ReplicaPacketBody } from '../wire/packets.ts';

interface ReceivingReplica {
  readonly log: Pick<Log, 'base'>;
  send(to: NodeId, packet: ReplicaPacketBody): void;
  /** Replaces state and log by a snapshot whose file is durable. */
  restore(snapshot: Snapshot): void;
}

export class SnapshotReceiver {
  readonly #replica: ReceivingReplica;
  readonly #options: DiskOptions;
  #partial: PartialSnapshot | undefined;
  /** The last log index that the partial snapshot covers. */
  #index = 0;
  #partialCount = 0;
  #isBusy = false;

  constructor(replica: ReceivingReplica, options: DiskOptions) {
    this.#replica = replica;
    this.#options = options;
  }

  receiveChunk(sender: NodeId, packet: PacketOf<'snapshotChunk'>): void {
    const { index, sizeBytes, from: offset, bytes } = packet;
    if (this.#isBusy || index <= this.#replica.log.base.index) return;
    const isOther = this.#partial !== undefined && this.#index !== index;
    const nextOffset = isOther ? 0 : (this.#partial?.sizeBytes ?? 0);
    if (offset !== nextOffset) {
      this.#answer(sender, { index, nextOffset, isValid: true });
      return;
    }
    if (isOther) {
      this.#discard(() => this.receiveChunk(sender, packet));
      return;
    }
    this.#index = index;
    this.#partial ??= new PartialSnapshot(this.#options, `received-${++this.#partialCount}`);
    const partial = this.#partial;
    this.#isBusy = true;
    partial.write(bytes, () => {
      this.#isBusy = false;
      if (partial.sizeBytes === sizeBytes) this.#install(sender, partial);
      else this.#answer(sender, { index, nextOffset: partial.sizeBytes, isValid: true });
    });
  }

  #install(sender: NodeId, partial: PartialSnapshot): void {
    const index = this.#index;
    this.#isBusy = true;
    partial.read((bytes) => {
      const snapshot = readSnapshot(bytes);
      if (snapshot?.base.index !== index) {
        this.#discard(() => this.#answer(sender, { index, nextOffset: 0, isValid: false }));
        return;
      }
      partial.finish(index, () => {
        this.#partial = undefined;
        this.#isBusy = false;
        this.#replica.restore(snapshot);
      });
    });
  }

  #discard(then: () => void): void {
    this.#isBusy = true;
    this.#partial?.discard(() => {
      this.#partial = undefined;
      this.#isBusy = false;
      then();
    });
  }

  #answer(sender: NodeId, answer: Pick<PacketOf<'snapshotChunkResponse'>, 'index' | 'nextOffset' | 'isValid'>): void {
    this.#replica.send(sender, { kind: 'snapshotChunkResponse', ...answer });
  }
}
