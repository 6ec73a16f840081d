/**
 * Checks that all replicas apply the same log without gaps (Raft, figure 3: State Machine Safety), and that clients see
 * the positions of that log. Requires a protocol with consecutive log positions.
 */
import { defined } from '../../base/assert.ts';
import { messageIdOf } from '../../contract/bytes/index.ts';
import type { Message, NodeId, Operation, Property, RoomId, ViolationDetails } from '../../contract/index.ts';
import { formatPosition, type RoomLog } from '../cluster/room-log.ts';
import type { Invariant, InvariantContext } from './invariant.ts';

const checks = {
  overwritten: {
    property: 'persisted',
    kind: 'lost',
    rule: 'no two different messages are applied at the same log position',
  },
  'twice-in-log': { property: 'exactly-once', kind: 'duplicated', rule: 'a message has one position in its room' },
  'applied-gap': {
    property: 'ordered',
    kind: 'out-of-order',
    rule: 'between two restarts, a replica applies consecutive positions, from 1 or from the position it restored',
  },
  'restored-unapplied': {
    property: 'ordered',
    kind: 'unexpected',
    rule: 'a replica only restores positions that some replica has applied',
  },
  misplaced: {
    property: 'ordered',
    kind: 'unexpected',
    rule: 'deliveries and reads give each message the position that it has in the log',
    isSymptom: true,
  },
  unapplied: {
    property: 'all-or-nothing',
    kind: 'stuck',
    rule: 'an acknowledged message is applied, and every voter applies or restores the messages that clients have received',
  },
} as const;

class OneLog implements Property {
  readonly #context: InvariantContext<keyof typeof checks>;
  readonly #reportsApplied: boolean;
  readonly #roomOfRead = new Map<number, RoomId>();
  #isSettled = false;

  constructor(context: InvariantContext<keyof typeof checks>) {
    this.#context = context;
    this.#reportsApplied = context.observes.has('applied');
  }

  applied(node: NodeId, room: RoomId, position: number, message: Message): void {
    const { cluster, guarantees, nameOf, report } = this.#context;
    const log = cluster.log(room);
    const known = log.messageAt(position);
    const next = log.nextPositionOf(node);
    if (known === message.id && position === next) return;
    const messageId = messageIdOf(message.bytes);
    const finding = { nodes: [node], room, position, messageId };
    const where = formatPosition(log, position);
    const earlier = log.positionOf(messageId);
    if (known === undefined) {
      const description = `${messageId} is in ${room} twice, at #${earlier} and #${position}`;
      if (earlier !== undefined && guarantees.delivery !== 'at-least-once')
        report('twice-in-log', { ...finding, description });
    } else if (known !== messageId && this.#mustKeep(log, position)) {
      const description = `${known} was committed at ${where}, and ${nameOf(node)} replaced it with ${messageId}`;
      report('overwritten', { ...finding, description, messageId: known, related: messageId });
    }
    if (position === next) return;
    report('applied-gap', {
      ...finding,
      description: `${nameOf(node)} applied ${messageId} as ${where}, but #${next} was next`,
    });
  }

  restored(node: NodeId, room: RoomId, position: number): void {
    const { cluster, nameOf, report } = this.#context;
    const log = cluster.log(room);
    const { length } = log;
    if (position <= length || !this.#knowsEndOf(log)) return;
    const description = `${nameOf(node)} restored ${room} up to #${position}, but only ${length} were applied`;
    report('restored-unapplied', { description, nodes: [node], room, position });
  }

  delivered(node: NodeId, room: RoomId, position: number, message: Message): void {
    const log = this.#context.cluster.log(room);
    if (log.messageAt(position) !== message.id) this.#checkPosition(node, log, position, message);
  }

  requested(_node: NodeId, operation: Operation): void {
    if (operation.kind === 'read') this.#roomOfRead.set(operation.read, operation.room);
  }

  readReturned(node: NodeId, read: number, from: number, items: readonly Message[], head: number): void {
    const { cluster, nameOf, report } = this.#context;
    const room = this.#roomOfRead.get(read);
    if (room === undefined) return;
    const log = cluster.log(room);
    for (const [index, item] of items.entries()) this.delivered(node, room, from + index, item);
    // Until the final reads begin, the end of the log may include messages that are committed but not yet applied.
    if (!this.#isSettled) return;
    if (head <= log.length || !this.#knowsEndOf(log)) return;
    const description = `a read of ${nameOf(node)} ends at ${formatPosition(log, head)}, but only ${log.length} were applied`;
    report('misplaced', { description, nodes: [node], room, position: head });
  }

  settled(): void {
    this.#isSettled = true;
  }

  pending(): string | undefined {
    for (const { description } of this.#unapplied()) return description;
    return undefined;
  }

  onDeadline(): void {
    for (const finding of this.#unapplied()) this.#context.report('unapplied', finding);
  }

  /**
   * Whether the message at this log position must not be replaced. If the system does not claim persistence, a crash
   * may erase the position, unless a running replica still has it in memory.
   */
  #mustKeep(log: RoomLog, position: number): boolean {
    return !this.#context.cluster.mayHaveForgotten || log.isInMemory(position);
  }

  #knowsEndOf(log: RoomLog): boolean {
    return this.#reportsApplied && !log.hasForgotten;
  }

  #checkPosition(node: NodeId, log: RoomLog, position: number, { bytes }: Message): void {
    const { cluster, guarantees, nameOf, report } = this.#context;
    const messageId = messageIdOf(bytes);
    const known = log.messageAt(position);
    if (known === messageId || cluster.mayHaveForgotten) return;
    // Without `applied` events, the first delivery at a position defines its message, which may be a duplicate. Other
    // clients must agree with it only if the system claims a uniform total order.
    const isBinding = known !== undefined && guarantees.order.includes('total') && guarantees.uniform;
    if (!this.#reportsApplied && !isBinding) return;
    const delivery = `${nameOf(node)} delivered ${messageId} as ${formatPosition(log, position)}`;
    const description = `${delivery}, but the log has ${known ?? 'nothing'} there`;
    report('misplaced', { description, nodes: [node], room: log.name, position, messageId });
  }

  *#unapplied(): Iterable<ViolationDetails> {
    const { cluster, messages, nameOf } = this.#context;
    if (!this.#reportsApplied || cluster.mayHaveForgotten) return;
    for (const log of cluster.logs) {
      // The message checker would not notice the loss of a message that no member has to receive, so check it here.
      for (const { id, outcome, sender } of messages.rooms.get(log.name)?.messages ?? []) {
        if (outcome !== 'acknowledged' || log.positionOf(id) !== undefined) continue;
        const node = defined(sender, 'the sender of an acknowledged message');
        const description = `${id} was acknowledged to ${nameOf(node)}, but no replica has applied it`;
        yield { description, nodes: [node], room: log.name, messageId: id };
      }
      const newest = messages.rooms.get(log.name)?.applied.findLast(({ firstReceiver }) => firstReceiver !== undefined);
      if (newest === undefined || log.isClosed) continue;
      const position = log.positionOf(newest.id);
      if (position === undefined) continue;
      for (const node of cluster.voters.of(log)) {
        const highestPosition = log.replicas.get(node)?.highestPosition ?? 0;
        if (cluster.isRetired(node) || highestPosition >= position) continue;
        const description = `${nameOf(node)} has not applied ${newest.id} (${formatPosition(log, position)}), which was delivered`;
        yield { description, nodes: [node], room: log.name, position, messageId: newest.id };
      }
    }
  }
}

export const oneLog: Invariant<keyof typeof checks> = {
  checks,
  needs: [['overwritten', 'whether all replicas apply the same log', 'applied']],
  create: (context) => (context.hasConsecutivePositions ? new OneLog(context) : {}),
};
