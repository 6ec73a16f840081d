/**
 * Decides from the replicas' disks whether a message is durable. A slot identifies a log entry by log, epoch and index.
 * A message is durable once its slot, or a later slot of the same log, is on the disks of a quorum. The voters are
 * those of the configuration at that later slot.
 *
 * Each fsync updates the highest slot that a quorum agrees on, by comparing only the ends of the logs. Earlier slots
 * only matter while the ends diverge, and are examined only when `isDurable` is called for a message that is not yet
 * known to be durable. A durable message stays durable, whatever happens to the disks later.
 */
import type { DiskReader, LogSlot, MessageId, NodeId, NodeInfo, RoomId } from '../../contract/index.ts';
import type { RoomLog } from './room-log.ts';

/** The log on one replica's disk. */
interface DiskLog {
  readonly shard: number;
  readonly reader: DiskReader;
  /** The last log entry that has been synced to disk. */
  head: LogSlot | undefined;
  /** Up to this slot, all messages of this log are durable. */
  durableUpTo: LogSlot | undefined;
}

/** A log entry that is, or once was, on the disks of a quorum. */
interface QuorumSlot {
  readonly slot: LogSlot;
  readonly voterSets: readonly (readonly NodeId[])[];
}

export class QuorumDurability {
  readonly #durable = new Set<MessageId>();
  readonly #logs = new Map<NodeId, DiskLog>();
  readonly #quorumSlots = new Map<number, QuorumSlot>();
  /** Maps each room to the name of the replicated log that stores it. */
  readonly #logOfRoom = new Map<RoomId, string>();

  /** Only disks of replicas count. A client's disk only stores its own state. */
  constructor(nodes: readonly (NodeInfo | undefined)[]) {
    for (const node of nodes) {
      if (node?.role !== 'replica' || node.disk === undefined) continue;
      this.#logs.set(node.id, { shard: shardNumber(node), reader: node.disk, head: undefined, durableUpTo: undefined });
    }
  }

  /** Durability can only be checked if the protocol provides a parser for the disk of at least one replica. */
  get hasReadableDisks(): boolean {
    return this.#logs.size > 0;
  }

  /** Call this after an fsync or a power loss, once the node's `DiskReader` has seen all the changes. */
  synced(node: NodeId): void {
    const log = this.#logs.get(node);
    if (log === undefined) return;
    const { reader, durableUpTo } = log;
    const head = reader.head();
    if (isSameSlot(head, log.head)) return;
    log.head = head;
    if (durableUpTo !== undefined && !reader.holds(durableUpTo)) log.durableUpTo = undefined;
    const agreed = head && this.#highestAgreed(log, head);
    if (agreed !== undefined) this.#markDurable(agreed);
  }

  /**
   * Records which replicated log stores the room's messages: the log of the replica that first applies the room's
   * newest message. Only applied messages count, because a message that is merely durable may have been appended to the
   * old log after the room moved to another shard.
   */
  onFirstApplied(node: NodeId, room: RoomId): void {
    const head = this.#logs.get(node)?.head;
    if (head !== undefined) this.#logOfRoom.set(room, head.log);
  }

  /** Also returns true if no disk can be parsed, because durability cannot be checked then. */
  isDurable(message: MessageId): boolean {
    if (this.#durable.has(message) || !this.hasReadableDisks) return true;
    for (const { reader, durableUpTo } of this.#logs.values()) {
      let agreed: LogSlot | undefined;
      for (const { slot } of reader.contents(durableUpTo)) if (this.#quorumHolds(reader, slot)) agreed = slot;
      if (agreed !== undefined) this.#markDurable(agreed);
    }
    return this.#durable.has(message);
  }

  /**
   * Returns the voters of the room's log: one set, or two during joint consensus. Returns undefined until a message of
   * the room is applied or durable.
   */
  voterSetsOf(room: RoomLog): readonly (readonly NodeId[])[] | undefined {
    const log = this.#logOfRoom.get(room.name);
    let newest: { readonly reader: DiskReader; readonly head: LogSlot } | undefined;
    for (const { reader, head } of this.#logs.values()) {
      if (head === undefined || head.log !== log) continue;
      if (newest === undefined || isAfter(head, newest.head)) newest = { reader, head };
    }
    return newest?.reader.votersAt(newest.head);
  }

  /** Returns the newest log entry of the shard that a quorum has stored. Later disk damage does not change it. */
  quorumSlotOf(shard: number): QuorumSlot | undefined {
    return this.#quorumSlots.get(shard);
  }

  /**
   * Returns the highest log entry that has newly reached a quorum of disks. Only the last entry of each replica's log
   * is considered.
   */
  #highestAgreed({ reader, durableUpTo }: DiskLog, head: LogSlot): LogSlot | undefined {
    if (this.#quorumHolds(reader, head)) return head;
    let highest = durableUpTo;
    for (const { head: end } of this.#logs.values()) {
      const isShorterCopy = end?.log === head.log && end.index < head.index;
      if (!isShorterCopy) continue;
      if (highest !== undefined && end.index <= highest.index) continue;
      if (reader.holds(end) && this.#quorumHolds(reader, end)) highest = end;
    }
    return highest === durableUpTo ? undefined : highest;
  }

  /**
   * Marks all messages up to `agreed` as durable, in every log that has that entry. Visits each message once per log.
   */
  #markDurable(agreed: LogSlot): void {
    for (const log of this.#logs.values()) {
      const { reader, durableUpTo } = log;
      if (!reader.holds(agreed)) continue;
      const isMarked = durableUpTo?.log === agreed.log && durableUpTo.index >= agreed.index;
      if (isMarked) continue;
      for (const { room, messageId, slot } of reader.contents(durableUpTo)) {
        if (slot.index > agreed.index) break;
        this.#durable.add(messageId);
        if (!this.#logOfRoom.has(room)) this.#logOfRoom.set(room, slot.log);
      }
      log.durableUpTo = agreed;
      const known = this.#quorumSlots.get(log.shard);
      if (known === undefined || isAfter(agreed, known.slot))
        this.#quorumSlots.set(log.shard, { slot: agreed, voterSets: reader.votersAt(agreed) });
    }
  }

  /** Whether a majority of each voter set has this log entry on disk, using the configuration at that entry. */
  #quorumHolds(reader: DiskReader, slot: LogSlot): boolean {
    const sets = reader.votersAt(slot);
    return (
      sets.length > 0 &&
      sets.every((voters) => {
        let holders = 0;
        for (const voter of voters) if (this.#logs.get(voter)?.reader.holds(slot) === true) holders++;
        return holders * 2 > voters.length;
      })
    );
  }
}

function isSameSlot(a: LogSlot | undefined, b: LogSlot | undefined): boolean {
  const isSamePlace = a?.log === b?.log && a?.index === b?.index;
  return isSamePlace && a?.epoch === b?.epoch;
}

/** Whether `a` is more up to date than `b`: a later epoch, or the same epoch and a higher index (Raft, 5.4.1). */
export function isAfter(a: LogSlot, b: LogSlot): boolean {
  return a.epoch === b.epoch ? a.index > b.index : a.epoch > b.epoch;
}

/**
 * Finds the replicas that vote on a room's log, from the configuration on their disks if possible. Otherwise:
 * - Once a message of the room is applied, the voters are all replicas of the room's shard. That is the shard of the
 *   replica that has applied the most messages of the room.
 * - Before that, all replicas count as voters, because any of them might store the room.
 */
export class Voters {
  readonly #replicas: readonly NodeInfo[];
  readonly #durability: QuorumDurability;

  constructor(nodes: readonly (NodeInfo | undefined)[], durability: QuorumDurability) {
    this.#replicas = nodes.flatMap((node) => (node?.role === 'replica' ? [node] : []));
    this.#durability = durability;
  }

  /** Returns all voters of the room. During joint consensus, that is the union of both voter sets. */
  of(room: RoomLog): readonly NodeId[] {
    return [...new Set(this.setsOf(room).flat())];
  }

  /** A quorum needs a majority of each returned set. If the voters are unknown, each replica forms its own set. */
  setsOf(room: RoomLog): readonly (readonly NodeId[])[] {
    const known = this.#durability.voterSetsOf(room);
    if (known !== undefined) return known;
    const shard = this.#shardOf(room);
    const replicas = this.#replicas
      .filter((node) => shard === undefined || shardNumber(node) === shard)
      .map(({ id }) => id);
    const areVotersUnknown = shard === undefined || this.#durability.hasReadableDisks;
    return areVotersUnknown ? replicas.map((id) => [id]) : [replicas];
  }

  #shardOf(room: RoomLog): number | undefined {
    let farthest: NodeInfo | undefined;
    let highest = -1;
    for (const node of this.#replicas) {
      const reached = room.replicas.get(node.id)?.highestPosition ?? -1;
      if (reached <= highest) continue;
      farthest = node;
      highest = reached;
    }
    return farthest && shardNumber(farthest);
  }
}

/** Returns the node's shard number, with a default for protocols that have only one shard and do not number it. */
function shardNumber({ shard }: NodeInfo): number {
  return shard ?? 1;
}
