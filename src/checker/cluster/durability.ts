/**
 * Decides from disks whether a message is durable. It is once its slot, or a later slot of the same log, is on the disks
 * of a quorum. The voters are those of the configuration at that later slot.
 *
 * Each sync updates the highest slot that a quorum agrees on. Only the ends of the logs are compared. Slots in between
 * only matter while ends diverge, and are checked only when `isDurable` is asked about a message not yet known to be
 * durable. A message stays durable, whatever happens to the disks later.
 */
import type { DiskReader, LogSlot, MessageId, NodeId, NodeInfo, RoomId } from '../../contract/index.ts';
import type { RoomLog } from './room-log.ts';

/** The log on one replica's disk. */
interface DiskLog {
  readonly shard: number;
  readonly reader: DiskReader;
  /** The last slot that is synced. */
  head: LogSlot | undefined;
  /** Up to this slot, all messages of this log are durable. */
  durableUpTo: LogSlot | undefined;
}

/** A slot that a quorum holds, or once did. */
interface QuorumSlot {
  readonly slot: LogSlot;
  readonly voterSets: readonly (readonly NodeId[])[];
}

export class QuorumDurability {
  readonly #durable = new Set<MessageId>();
  readonly #logs = new Map<NodeId, DiskLog>();
  readonly #quorumSlots = new Map<number, QuorumSlot>();
  /** By room, the name of its log. */
  readonly #logOfRoom = new Map<RoomId, string>();

  /** Only disks of replicas count. A client's disk only stores its own state. */
  constructor(nodes: readonly (NodeInfo | undefined)[]) {
    for (const node of nodes) {
      if (node?.role !== 'replica' || node.disk === undefined) continue;
      this.#logs.set(node.id, { shard: shardNumber(node), reader: node.disk, head: undefined, durableUpTo: undefined });
    }
  }

  /** Without readable disks nothing can be decided. */
  get hasReadableDisks(): boolean {
    return this.#logs.size > 0;
  }

  /** Call this after a sync or power loss, once the node's disk reader has all the changes. */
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
   * The first replica that applies a message shows in which log the room lives. A message that is only durable proves
   * nothing: its entry may have been appended after the room moved to another log.
   */
  onFirstApplied(node: NodeId, room: RoomId): void {
    const head = this.#logs.get(node)?.head;
    if (head !== undefined) this.#logOfRoom.set(room, head.log);
  }

  /** Also true if no disk is readable. */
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
   * The voters of the room's log: two sets during a joint configuration. Undefined until one of its
   * messages is applied or durable.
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

  /** The newest quorum slot of the shard. Later disk damage does not change it. */
  quorumSlotOf(shard: number): QuorumSlot | undefined {
    return this.#quorumSlots.get(shard);
  }

  /** The highest new slot that a quorum holds, among the ends of all logs. */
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

  /** Marks all messages up to `agreed`, in every log that holds it. Looks at each message once per log. */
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

  /** Whether a majority of each set of voters at this slot holds it. */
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
 * The voters of a room, read from disks if possible. Otherwise all replicas of the room's shard vote: the shard of the
 * replica that has applied most of the room. Until a message is applied, all replicas count, because any of them might
 * hold the room.
 */
export class Voters {
  readonly #replicas: readonly NodeInfo[];
  readonly #durability: QuorumDurability;

  constructor(nodes: readonly (NodeInfo | undefined)[], durability: QuorumDurability) {
    this.#replicas = nodes.flatMap((node) => (node?.role === 'replica' ? [node] : []));
    this.#durability = durability;
  }

  /** All voters; during a joint configuration those of both sets. */
  of(room: RoomLog): readonly NodeId[] {
    return [...new Set(this.setsOf(room).flat())];
  }

  /** A decision needs a majority of each set. If the voters are unknown, each replica is a set of its own. */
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

/** Protocols with one shard need not number it. */
function shardNumber({ shard }: NodeInfo): number {
  return shard ?? 1;
}
