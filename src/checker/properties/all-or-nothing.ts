/**
 * **all-or-nothing**: a message reaches every member at its position, or nobody. Nothing is applied or delivered before
 * it is durable. If one client delivers a message, every replica applies it and every member delivers it. Refused
 * messages are delivered nowhere. *persisted* checks that accepted (confirmed) messages are durable. A *position* is
 * the sequence number of a message in its room.
 */
import type { Message, MessageId, NodeId, Outcome, PropertyFactory, RoomId } from '../../contract/index.ts';
import type { RoomRecord } from '../history/room.ts';
import {
  BuiltInProperty,
  type CheckerContext,
  describeMessageAt,
  formatPosition,
  impossibleChecks,
} from './context.ts';

const checks = {
  'applied-before-durable': 'a message is applied only after a majority of disks has it',
  'delivered-before-durable': 'a message is delivered only after a majority of disks has it',
  validity: 'a message that is confirmed, or that no fault can have hit, is delivered',
  undelivered: 'if one client delivers a message, every member at its position does',
  unapplied: "if a client delivers a message, every voter of the room's shard applies it or covers it by a snapshot",
  'delivered-to-non-member':
    'only members at a position deliver its message; after the end of a deleted room there are none',
  'refused-yet-applied': 'refused messages are never applied',
  'refused-yet-delivered': 'refused messages are never delivered',
  'accepted-and-refused': 'accepted stays accepted, refused stays refused',
};

/** How many clients and positions one description names. */
const maxNamed = 3;

interface MissingMessage {
  readonly check: 'undelivered' | 'unapplied';
  readonly nodes: readonly NodeId[];
  readonly position: number;
  readonly messageId: MessageId;
  readonly description: string;
}

class AllOrNothing extends BuiltInProperty<keyof typeof checks> {
  applied(node: NodeId, room: RoomId, position: number): void {
    this.#checkDurableAndNotRefused(node, room, position, 'applied');
  }

  delivered(node: NodeId, room: RoomId, position: number, _message: Message): void {
    // `currentMessage` describes the message that was just applied or delivered.
    const { currentMessage: delivery } = this.context.history;
    if (delivery === undefined) return;
    this.#checkDurableAndNotRefused(node, room, position, 'delivered');
    // Only a deleted room has an `end`: its last position.
    const { end = position } = delivery.room;
    // `placement` relates the position to the periods in which the client was a member.
    const isMember = delivery.placement !== 'non-member';
    if (isMember && position <= end) return;
    const { messageId } = delivery.broadcast;
    const description = `${this.nameOf(node)} got ${messageId} (${formatPosition(room, position)}), but was no member at that position`;
    this.context.reportViolation('delivered-to-non-member', { description, nodes: [node], room, position, messageId });
  }

  memberLeft(_node: NodeId, name: RoomId, client: NodeId, _request: MessageId, position: number): void {
    this.#checkNoLaterDelivery(client, name, position, 'after which it left');
  }

  roomDeleted(_node: NodeId, name: RoomId, position: number): void {
    if (this.context.history.room(name).end !== position) return;
    for (const node of this.context.nodes) {
      if (node?.role !== 'client') continue;
      this.#checkNoLaterDelivery(node.id, name, position, 'after which the room was deleted');
    }
  }

  outcome(node: NodeId, name: RoomId, messageId: MessageId, outcome: Outcome): void {
    const { history } = this.context;
    const before = history.broadcasts.previousOutcome;
    if (outcome !== 'refused' && (before === undefined || before === 'unknown')) return;
    const finding = { nodes: [node], room: name, messageId };
    const who = this.nameOf(node);
    if (outcome !== 'unknown' && before !== undefined && before !== 'unknown' && before !== outcome) {
      const description = `${who} learned that ${messageId} is ${outcome}, after it was ${before}`;
      this.context.reportViolation('accepted-and-refused', { description, ...finding });
    }
    if (outcome !== 'refused') return;
    const { applied, delivered } = history.broadcasts.of(messageId);
    if (applied) {
      const description = `${who} learned that ${messageId} is refused, but a replica has applied it`;
      this.context.reportViolation('refused-yet-applied', { description, ...finding });
    }
    if (delivered) {
      const description = `${who} learned that ${messageId} is refused, but it was delivered`;
      this.context.reportViolation('refused-yet-delivered', { description, ...finding });
    }
  }

  pending(): string | undefined {
    for (const room of this.context.history.rooms) {
      const item = this.#pendingIn(room, 1)[0];
      if (item !== undefined) return item.description;
    }
    return undefined;
  }

  /** The system's time to recover from the last fault has run out. */
  onDeadline(): void {
    for (const room of this.context.history.rooms) {
      for (const { check, ...finding } of this.#pendingIn(room, maxNamed)) {
        this.context.reportViolation(check, { ...finding, room: room.name });
      }
    }
  }

  /** A leave or a room's deletion may be reported late, when the client has already delivered later messages. */
  #checkNoLaterDelivery(client: NodeId, room: RoomId, position: number, what: string): void {
    if (!this.context.history.room(room).members.deliveredAfterLeave(client)) return;
    const description = `${this.nameOf(client)} delivered beyond ${formatPosition(room, position)}, ${what}`;
    this.context.reportViolation('delivered-to-non-member', { description, nodes: [client], room, position });
  }

  /** Whether a message was durable is decided at the first `applied` and the first `delivered`. */
  #checkDurableAndNotRefused(node: NodeId, name: RoomId, position: number, verb: 'applied' | 'delivered'): void {
    const { currentMessage: event, durability } = this.context.history;
    if (event === undefined) return;
    const { broadcast, isFirst } = event;
    const isVolatile = isFirst && !durability.isDurable(broadcast);
    if (!isVolatile && broadcast.outcome !== 'refused') return;
    const finding = { nodes: [node], room: name, position, messageId: broadcast.messageId };
    const action = `${this.nameOf(node)} ${verb === 'applied' ? verb : 'got'} ${broadcast.messageId}`;
    if (isVolatile) {
      const description = `${action} before a majority of disks had it`;
      this.context.reportViolation(`${verb}-before-durable`, { description, ...finding });
    }
    if (broadcast.outcome === 'refused') {
      const description = `${action}, which was refused`;
      this.context.reportViolation(`refused-yet-${verb}`, { description, ...finding });
    }
  }

  #pendingIn(room: RoomRecord, limit: number): MissingMessage[] {
    const items: MissingMessage[] = [];
    const { first, count } = room.members.missing(limit, (position) => room.log[position]?.broadcast.messageId);
    if (first[0] !== undefined) {
      const parts = first.map(
        ({ client, position }) => `${this.nameOf(client)} lacks ${describeMessageAt(room, position)}`,
      );
      if (count > first.length && limit > 1) parts.push(`and ${count - first.length} more lack something`);
      const nodes = first.map(({ client }) => client);
      const { position } = first[0];
      const messageId = room.log[position]?.broadcast.messageId ?? '';
      items.push({ check: 'undelivered', nodes, position, messageId, description: parts.join(', ') });
    }
    const position = room.members.highestDelivered;
    const highest = room.log[position]?.broadcast.messageId ?? '';
    for (const node of this.appliedIsReported && position > 0 ? this.#votersOf(room) : []) {
      if ((room.replicas.get(node)?.highestPosition ?? 0) >= position) continue;
      const description = `${this.nameOf(node)} has not applied ${describeMessageAt(room, position)}, which was delivered`;
      items.push({ check: 'unapplied', nodes: [node], position, messageId: highest, description });
    }
    return items;
  }

  /** Leaves out nodes that never restart. A deleted room needs no voters. */
  #votersOf(room: RoomRecord): readonly NodeId[] {
    const { history } = this.context;
    if (room.end !== undefined) return [];
    return history.voters.of(room).filter((node) => !history.isRetired(node));
  }
}

export const allOrNothing: PropertyFactory = {
  name: 'all-or-nothing',
  summary: 'a message is applied and delivered everywhere it is due, or nowhere',
  checks,
  livenessChecks: ['undelivered', 'unapplied'],
  create: (context: CheckerContext<keyof typeof checks>) => new AllOrNothing(context),
  // Each check with what it needs from the protocol: a parser for its files (disk reader), or a reported event.
  skippedChecks: (context) =>
    impossibleChecks(context, [
      ['whether applied and delivered messages are durable', 'disk reader'],
      ['whether every replica applies delivered messages', 'applied'],
      ['what later members get', 'memberJoined'],
    ]),
};
