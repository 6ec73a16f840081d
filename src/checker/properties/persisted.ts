/**
 * **persisted**: a message is durable before it is *accepted* (confirmed to its sender). Once applied, accepted or
 * delivered it stays in the room's log: no replica applies another message at its *position* (its index in the log),
 * and the *final reads*, which fetch the history at the end of the run, return it unchanged. *no-stale-reads* checks
 * all other reads.
 */
import type { Message, MessageId, NodeId, Outcome, PropertyFactory, RoomId } from '../../contract/index.ts';
import type { ReadRecord } from '../history/reads.ts';
import type { BroadcastRecord, RoomRecord } from '../history/room.ts';
import {
  BuiltInProperty,
  type CheckerContext,
  describeMessageAt,
  describeMisplaced,
  formatPosition,
  impossibleChecks,
  messageFieldsAt,
} from './context.ts';

const checks = {
  'accepted-before-durable': 'a message is accepted only after a majority of disks has it',
  'accepted-lost': 'accepted messages are in their room at the end',
  overwritten: 'no replica applies another message at a position that is taken',
  'stored-differs': 'at the end, disks of replicas hold the messages with the bytes that were broadcast',
  'read-back-differs': 'reads at the end return the same bytes at the same positions',
  'read-back-short': 'reads at the end return every message that retention keeps',
};

class DurableConfirmations extends BuiltInProperty<keyof typeof checks> {
  outcome(node: NodeId, name: RoomId, messageId: MessageId, outcome: Outcome): void {
    const { history } = this.context;
    if (outcome !== 'accepted' || history.broadcasts.previousOutcome === 'accepted') return;
    if (history.durability.isDurable(history.broadcasts.of(messageId))) return;
    const description = `${messageId} was confirmed to ${this.nameOf(node)} before a majority of disks had it`;
    this.context.reportViolation('accepted-before-durable', { description, nodes: [node], room: name, messageId });
  }
}

class Persisted extends DurableConfirmations {
  applied(node: NodeId, name: RoomId, position: number): void {
    // The message just applied, compared with the one that the room's log has at its position.
    const { currentMessage } = this.context.history;
    if (currentMessage?.match !== 'differs') return;
    const { messageId } = currentMessage.broadcast;
    const committed = currentMessage.room.log[position]?.broadcast.messageId ?? messageId;
    const description = `${committed} was committed at ${formatPosition(name, position)}, and ${this.nameOf(node)} replaced it with ${committed === messageId ? 'other content' : messageId}`;
    this.context.reportViolation('overwritten', {
      kind: committed === messageId ? 'altered' : 'lost',
      description,
      nodes: [node],
      room: name,
      position,
      messageId: committed,
      related: messageId,
    });
  }

  readReturned(
    node: NodeId,
    readId: number,
    from: number,
    items: readonly Message[],
    head: number,
    oldest: number,
  ): void {
    const read = this.context.history.reads.of(readId, node);
    if (read?.isFinalRead !== true) return;
    this.#checkItems(node, read.room, from, items);
    if (head > read.room.length && this.appliedIsReported) {
      const description = `${this.nameOf(node)} read ${read.room.name} back up to #${head}, but only ${read.room.length} were applied`;
      this.context.reportViolation('read-back-differs', {
        kind: 'unexpected',
        description,
        nodes: [node],
        room: read.room.name,
        position: head,
      });
    }
    const missing = this.#firstMissing(read, from, items.length, head, oldest);
    if (missing === undefined) return;
    const description = `the final read of ${this.nameOf(node)} lacks ${describeMessageAt(read.room, missing)}`;
    this.context.reportViolation('read-back-short', {
      description,
      nodes: [node],
      ...messageFieldsAt(read.room, missing),
    });
  }

  ended(): void {
    const { history, nodes } = this.context;
    for (const node of nodes) {
      for (const { room, messageId, digest } of node?.role === 'replica' ? (node.disk?.contents() ?? []) : []) {
        const location = history.broadcasts.find(messageId)?.location;
        if (node === undefined || location?.room.name !== room) continue;
        const { position } = location;
        if (location.room.log[position]?.digest === digest) continue;
        const description = `${node.name}'s disk holds ${messageId} with other bytes than at ${formatPosition(room, position)}`;
        this.context.reportViolation('stored-differs', { description, nodes: [node.id], room, position, messageId });
      }
    }
  }

  pending(): string | undefined {
    for (const room of this.context.history.rooms) {
      for (const { messageId } of this.#lostIn(room)) return `${messageId} was confirmed, but is not in ${room.name}`;
    }
    return undefined;
  }

  /** Called when the deadline for recovery from the last fault expires. */
  onDeadline(): void {
    for (const room of this.context.history.rooms) {
      for (const { messageId, request } of this.#lostIn(room)) {
        const description = `${messageId} was confirmed, but is not in ${room.name}`;
        const nodes = request === undefined ? [] : [request.sender];
        this.context.reportViolation('accepted-lost', { description, nodes, room: room.name, messageId });
      }
    }
  }

  /**
   * Accepted messages without a position in the log. If replicas do not report `applied`, only messages that a client
   * must deliver count.
   */
  #lostIn(room: RoomRecord): readonly BroadcastRecord[] {
    if (room.unpositioned.size === 0 || !(this.appliedIsReported || room.members.hasMemberThatMustReceive)) return [];
    return [...room.unpositioned].filter(({ delivered }) => this.appliedIsReported || !delivered);
  }

  #checkItems(node: NodeId, room: RoomRecord, from: number, items: readonly Message[]): void {
    for (const [index, item] of items.entries()) {
      const position = from + index;
      const entry = room.log[position];
      if (entry?.matches(item)) continue;
      if (entry === undefined && !this.appliedIsReported) continue;
      const description = `the final read of ${this.nameOf(node)} returns ${describeMisplaced(item.id, room, position)}`;
      const finding = { description, nodes: [node], messageId: item.id, ...messageFieldsAt(room, position) };
      const kind = entry === undefined ? 'unexpected' : finding.messageId === item.id ? 'altered' : 'lost';
      this.context.reportViolation('read-back-differs', { ...finding, kind });
    }
  }

  /**
   * The first position that a page of a read lacks; undefined if it is complete. `oldest` and `head` are the first and
   * the last position that the server claims to have.
   */
  #firstMissing(read: ReadRecord, from: number, count: number, head: number, oldest: number): number | undefined {
    const { room } = read;
    const lengthAtStart = read.start.length;
    // A deleted room may be empty.
    if (room.end !== undefined) return undefined;
    const kept = this.context.history.oldestRetained(room.length);
    const begin = Math.max(read.from, oldest);
    if (head < lengthAtStart) return head + 1;
    if (oldest > kept) return kept;
    return from > begin || (count === 0 && begin <= head) ? begin : undefined;
  }
}

export const persisted: PropertyFactory = {
  name: 'persisted',
  summary: 'accepted, applied and delivered messages keep their positions through every crash',
  checks,
  create: (context: CheckerContext<keyof typeof checks>) => new Persisted(context),
  // Each check with what it needs from the protocol: a parser for its files (disk reader), or a reported event.
  skippedChecks: (context) =>
    impossibleChecks(context, [
      ['whether accepted messages are durable', 'disk reader'],
      ['whether replicas overwrite anything', 'applied'],
      ['whether rooms can be read back', 'readReturned'],
    ]),
};

/** The part of *persisted* that needs no positions. */
export const durableConfirmations: PropertyFactory = {
  name: persisted.name,
  summary: persisted.summary,
  checks,
  create: (context: CheckerContext<keyof typeof checks>) => new DurableConfirmations(context),
};
