/**
 * **no-stale-reads**: a read returns messages of the room's log, and reaches at least to the last message that anyone
 * could know when the read began. A run ends by reading every room; the property `persisted` checks that these reads
 * begin where requested and are complete. The *head* of a read is the newest *position* (sequence number in the room, 0
 * for none) that it reports. A message is *accepted* once it is confirmed to its sender.
 */
import type { Message, NodeId, PropertyFactory, RoomId } from '../../contract/index.ts';
import { getOrCreate } from '../../contract/maps.ts';
import type { ReadRecord } from '../history/reads.ts';
import type { BroadcastRecord, RoomRecord } from '../history/room.ts';
import {
  BuiltInProperty,
  type CheckerContext,
  describeMessageAt,
  describeMisplaced,
  impossibleChecks,
  messageFieldsAt,
} from './context.ts';

/** The conditions of this guarantee. Each violation names one. */
const checks = {
  stale: "a read's head is at least the highest position accepted, delivered or read anywhere before it began",
  differs: 'a read returns the messages that the room has at these positions',
  unasked: 'only requested reads begin and return',
};

/** A read that returned `head` while an accepted message had no position yet. */
interface UnresolvedRead {
  readonly node: NodeId;
  readonly head: number;
}

class NoStaleReads extends BuiltInProperty<keyof typeof checks> {
  readonly #unresolvedReads = new Map<BroadcastRecord, UnresolvedRead[]>();

  readStarted(node: NodeId, number: number, name: RoomId): void {
    if (this.context.history.reads.of(number, node)?.room.name === name) return;
    const description = `${this.nameOf(node)} began read ${number} of ${name}, which nobody requested`;
    this.context.reportViolation('unasked', { description, nodes: [node], room: name });
  }

  readReturned(node: NodeId, number: number, from: number, items: readonly Message[], head: number): void {
    const who = this.nameOf(node);
    const read = this.context.history.reads.of(number, node);
    if (read === undefined) {
      this.context.reportViolation('unasked', {
        description: `${who}'s read ${number} returned, which nobody requested`,
        nodes: [node],
      });
      return;
    }
    const { room, start } = read;
    // A deleted room (one with an `end`) may be empty.
    if (room.end === undefined) this.#checkHead(node, room, start, head);
    for (const [index, item] of items.entries()) {
      const position = from + index;
      const entry = room.log[position];
      if (entry?.matches(item) || (entry === undefined && !this.appliedIsReported)) continue;
      const description = `a read of ${who} returns ${describeMisplaced(item.id, room, position)}`;
      this.context.reportViolation('differs', {
        description,
        nodes: [node],
        room: room.name,
        position,
        messageId: item.id,
      });
    }
  }

  /** A message that was accepted before a read began may have got its position just now. */
  applied(): void {
    if (this.#unresolvedReads.size === 0) return;
    const { currentMessage } = this.context.history;
    // `assigned`: the message took an empty log position.
    if (currentMessage?.match !== 'assigned') return;
    const { broadcast, room } = currentMessage;
    const position = broadcast.positionIn(room);
    for (const { node, head } of this.#unresolvedReads.get(broadcast) ?? []) {
      if (head < position) this.#reportStale(node, room, position);
    }
    this.#unresolvedReads.delete(broadcast);
  }

  /** When the read began, positions up to `highWaterMark` were known, and the accepted `unpositioned` had none yet. */
  #checkHead(node: NodeId, room: RoomRecord, { highWaterMark, unpositioned }: ReadRecord['start'], head: number): void {
    let seen = highWaterMark;
    for (const broadcast of unpositioned) {
      const position = broadcast.positionIn(room);
      if (position > seen) seen = position;
      if (position === 0) getOrCreate(this.#unresolvedReads, broadcast, () => []).push({ node, head });
    }
    if (head < seen) this.#reportStale(node, room, seen);
  }

  #reportStale(node: NodeId, room: RoomRecord, position: number): void {
    const description = `a read of ${this.nameOf(node)} lacks ${describeMessageAt(room, position)}, which was confirmed, delivered or read before`;
    this.context.reportViolation('stale', { description, nodes: [node], ...messageFieldsAt(room, position) });
  }
}

/**
 * Learns positions from deliveries, for systems whose replicas do not report `applied`. It is a separate class so that
 * other systems do not pay for a call on each delivery.
 */
class NoStaleReadsByDeliveries extends NoStaleReads {
  delivered(): void {
    this.applied();
  }
}

export const noStaleReads: PropertyFactory = {
  name: 'no-stale-reads',
  summary: 'a read returns messages of the room, up to the newest that was known when it began',
  checks,
  create: (context: CheckerContext<keyof typeof checks>) =>
    context.observes.has('applied') ? new NoStaleReads(context) : new NoStaleReadsByDeliveries(context),
  skippedChecks: (context) => impossibleChecks(context, [['whether reads are stale', 'readReturned']]),
};
