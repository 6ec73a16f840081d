/**
 * **ordered**: all nodes apply and deliver the same messages in the same order (the room's log), without gaps. This
 * order keeps the order of each sender's broadcasts, and real time. *exactly-once* checks for repeated deliveries, and
 * *all-or-nothing* for deliveries to non-members. A *position* is an index of the log. A message is *accepted* once it
 * is confirmed to its sender.
 */
import type { Finding, Message, MessageId, NodeId, PropertyFactory, RoomId } from '../../contract/index.ts';
import { getOrCreate } from '../../contract/maps.ts';
import type { BroadcastRecord, MessageAnalysis, RoomRecord } from '../history/room.ts';
import {
  BuiltInProperty,
  type CheckerContext,
  describeMisplaced,
  formatPosition,
  impossibleChecks,
} from './context.ts';

const checks = {
  'applied-gap':
    'between two restarts, a replica applies consecutive positions, from 1 or from the position it restored',
  'restored-unapplied': 'a replica only restores positions that some replica has applied',
  'applied-behind-end': 'nothing is applied after the end of a deleted room',
  'applied-differs': 'all replicas apply the same message at the same position',
  gap: 'while a client is a member it delivers consecutive positions, except those lost to retention',
  differs: 'all clients deliver the same message at the same position',
  unplaced: 'clients only deliver messages that a replica has applied',
  'total-order': 'one order of all messages agrees with the first deliveries of every client',
  'sender-order': 'messages of one sender keep the order in which it first sent them, until it restarts',
  'real-time': 'a broadcast that begins after position p was delivered or accepted gets a position after p',
};

/** Of the messages in the room's log that a sender broadcast since its boot, the one that it broadcast last. */
interface LatestMessage {
  readonly order: number;
  readonly position: number;
  readonly messageId: MessageId;
}

class Ordered extends BuiltInProperty<keyof typeof checks> {
  readonly #latestBySender = new Map<RoomRecord, Map<string, LatestMessage>>();
  /** By room, the message in the log whose broadcast began last, judged by how many were accepted before it began. */
  readonly #latestStarted = new Map<RoomRecord, BroadcastRecord>();

  applied(node: NodeId, room: RoomId, position: number): void {
    const { currentMessage } = this.context.history;
    if (currentMessage === undefined) return;
    const { expected, broadcast, match } = currentMessage;
    const { end = Number.POSITIVE_INFINITY } = currentMessage.room;
    // `assigned`: this node is the first to apply the position, so it decides which message the log has there.
    if (match === 'assigned') this.#checkNewPosition(node, currentMessage, position);
    if (position === expected && match !== 'differs' && position <= end) return;
    const finding = { nodes: [node], room, position, messageId: broadcast.messageId };
    const name = this.nameOf(node);
    if (position > end) {
      const description = `${name} applied ${formatPosition(room, position)}, but ${room} was deleted after #${end}`;
      this.context.reportViolation('applied-behind-end', { description, ...finding });
    }
    if (position !== expected) {
      const description = `${name} applied ${broadcast.messageId} as ${formatPosition(room, position)}, but #${expected} was next`;
      this.context.reportViolation('applied-gap', { description, ...finding });
    }
    if (match === 'differs') {
      const description = `${name} applied ${describeMisplaced(currentMessage.broadcast.messageId, currentMessage.room, position)}`;
      this.context.reportViolation('applied-differs', { description, ...finding });
    }
  }

  restored(node: NodeId, name: RoomId, position: number): void {
    const { length } = this.context.history.room(name);
    if (position <= length || !this.context.observes.has('applied')) return;
    const description = `${this.nameOf(node)} restored ${name} up to #${position}, but only ${length} were applied`;
    this.context.reportViolation('restored-unapplied', { description, nodes: [node], room: name, position });
  }

  delivered(node: NodeId, room: RoomId, position: number, _message: Message): void {
    const { currentMessage } = this.context.history;
    if (currentMessage === undefined || currentMessage.placement === 'non-member') return;
    const { placement, broadcast, match } = currentMessage;
    if (match === 'assigned') this.#checkNewPosition(node, currentMessage, position);
    if (match === 'same' && placement === 'next') return;
    const finding = { nodes: [node], room, position, messageId: broadcast.messageId };
    const name = this.nameOf(node);
    // `ahead`: the client skipped positions. `behind`: it delivers one that it had skipped.
    if (placement === 'ahead' || placement === 'behind')
      this.context.reportViolation('gap', this.#gap(node, currentMessage, position));
    if (match === 'differs') this.context.reportViolation('differs', this.#difference(node, currentMessage, position));
    if (match === 'unplaced') {
      const description = `${name} got ${broadcast.messageId} as ${formatPosition(room, position)}, which no replica has applied`;
      this.context.reportViolation('unplaced', { description, ...finding });
    }
  }

  /**
   * A message gets its position in the log. *exactly-once* reports a message with a second position, or from another
   * room.
   */
  #checkNewPosition(node: NodeId, { room, broadcast }: MessageAnalysis, position: number): void {
    const { start, request, messageId } = broadcast;
    if (start === undefined || request?.room !== room || broadcast.positionIn(room) !== position) return;
    const finding = { nodes: [node], room: room.name, position, messageId };
    const where = formatPosition(room.name, position);

    const latest = getOrCreate(this.#latestBySender, room, () => new Map<string, LatestMessage>());
    const sender = `${request.sender}.${start.incarnation}`;
    const previous = latest.get(sender);
    if (previous !== undefined && start.order < previous.order !== position < previous.position) {
      const description = `${messageId} (${where}) comes ${position < previous.position ? 'before' : 'after'} ${previous.messageId}, but ${this.nameOf(request.sender)} sent them in the other order`;
      this.context.reportViolation('sender-order', { description, related: previous.messageId, ...finding });
    }
    if (previous === undefined || start.order > previous.order)
      latest.set(sender, { order: start.order, position, messageId });

    const latestStarted = this.#latestStarted.get(room);
    const acceptedCount = latestStarted?.start?.acceptedCount ?? 0;
    if (position <= start.highWaterMark) {
      const description = `${messageId} is at ${where}, but was broadcast after ${formatPosition(room.name, start.highWaterMark)} had been accepted or delivered`;
      this.context.reportViolation('real-time', { description, ...finding });
    } else if (
      broadcast.acceptanceOrder > 0 &&
      broadcast.acceptanceOrder <= acceptedCount &&
      latestStarted?.isBefore(room, position)
    ) {
      const description = `${messageId} is at ${where}, after ${latestStarted?.messageId}, which was broadcast after ${messageId} had been accepted`;
      this.context.reportViolation('real-time', { description, ...finding });
    }
    if (latestStarted === undefined || start.acceptedCount > acceptedCount) this.#latestStarted.set(room, broadcast);
  }

  /** The finding is about the missing message, not the one that came instead. */
  #gap(
    node: NodeId,
    { room, broadcast: { messageId }, expected, placement }: MessageAnalysis,
    position: number,
  ): Finding {
    const finding = { nodes: [node], room: room.name, position };
    const got = `${this.nameOf(node)} got ${messageId} (${formatPosition(room.name, position)})`;
    if (placement === 'behind')
      return { ...finding, kind: 'out-of-order', messageId, description: `${got} after later messages` };
    const missing = room.log[expected]?.broadcast.messageId;
    const description = `${got}, but skipped ${missing ?? `the message at #${expected}`}`;
    return { ...finding, description, related: messageId, ...(missing !== undefined && { messageId: missing }) };
  }

  #difference(node: NodeId, { room, broadcast, placement, isRepeat }: MessageAnalysis, position: number): Finding {
    const related = broadcast.messageId;
    const messageId = room.log[position]?.broadcast.messageId ?? related;
    const finding = { nodes: [node], room: room.name, position, messageId, ...(messageId !== related && { related }) };
    const name = this.nameOf(node);
    // `again`: the client has delivered this position before. `isRepeat`: it has delivered this message before.
    // Position 0: the message is not in the log.
    if (placement !== 'again' || isRepeat || messageId === related || broadcast.positionIn(room) !== 0) {
      return { ...finding, description: `${name} got ${describeMisplaced(related, room, position)}` };
    }
    const description = `${name} got ${messageId} as ${formatPosition(room.name, position)}, and later ${related} replaced it there`;
    return { ...finding, kind: 'lost', description };
  }
}

export const ordered: PropertyFactory = {
  name: 'ordered',
  summary: 'everyone applies and delivers the same messages in the same order, without gaps',
  checks,
  create: (context: CheckerContext<keyof typeof checks>) => new Ordered(context),
  skippedChecks: (context) => impossibleChecks(context, [['in which order replicas apply', 'applied']]),
};
