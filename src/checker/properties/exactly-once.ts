/**
 * **exactly-once**: a message has one *position* (sequence number) in its room, and does not change. A client delivers
 * it once: across restarts if the client stores its progress, otherwise once after each boot. A join or leave takes
 * effect once, and a room is deleted once. *all-or-nothing* checks that a message is delivered at all.
 */
import type { Message, MessageId, NodeId, PropertyFactory, RoomId } from '../../contract/index.ts';
import type { MessageAnalysis } from '../history/room.ts';
import { BuiltInProperty, type CheckerContext, formatPosition, impossibleChecks } from './context.ts';

const checks = {
  'twice-in-log': 'a message has at most one position in its room',
  'never-broadcast': 'only messages that were broadcast in a room are applied or delivered there',
  'bytes-changed': 'messages are applied and delivered with the bytes that were broadcast',
  'delivered-twice':
    'a client delivers a message once, over all reconnects; a client with a disk also over its restarts',
  'resumed-late': 'after a restart, a client with a disk reports how far it was before it delivers anything',
  'joined-twice': 'a join takes effect at most once per request',
  'joined-unasked': 'a join takes effect only if requested',
  'joined-out-of-place':
    'a join takes effect at a position that the room has reached, after earlier joins and leaves of the client, and not in a deleted room',
  'left-twice': 'a leave takes effect at most once per request',
  'left-unasked': 'a leave takes effect only if requested',
  'left-out-of-place':
    'a leave takes effect at a position that the room has reached, after earlier joins and leaves of the client, and not in a deleted room',
  'deleted-twice': 'a room is deleted once, and every replica reports the same end',
  'deleted-unasked': "a room is deleted only if an operator's command names it",
  'deleted-out-of-place': 'a room is deleted after its last message',
};

class ExactlyOnce extends BuiltInProperty<keyof typeof checks> {
  applied(node: NodeId, _room: RoomId, position: number): void {
    const { currentMessage } = this.context.history;
    if (currentMessage !== undefined) this.#checkMessage(node, currentMessage, position, 'applied');
  }

  delivered(node: NodeId, name: RoomId, position: number, _message: Message): void {
    const { currentMessage } = this.context.history;
    if (currentMessage === undefined) return;
    this.#checkMessage(node, currentMessage, position, 'got');
    if (!currentMessage.isRepeat) return;
    const { messageId } = currentMessage.broadcast;
    const description = `${this.nameOf(node)} got ${messageId} twice`;
    this.context.reportViolation('delivered-twice', { description, nodes: [node], room: name, position, messageId });
  }

  resumed(node: NodeId, room: RoomId, cursor: number): void {
    if (!this.context.history.resumedLate) return;
    const description = `${this.nameOf(node)} resumed from ${formatPosition(room, cursor)}, after it had delivered something since its boot`;
    this.context.reportViolation('resumed-late', { description, nodes: [node], room });
  }

  memberJoined(node: NodeId, room: RoomId, client: NodeId, request: MessageId, position: number): void {
    this.#checkRequest('join', node, room, client, request, position);
  }

  memberLeft(node: NodeId, room: RoomId, client: NodeId, request: MessageId, position: number): void {
    this.#checkRequest('leave', node, room, client, request, position);
  }

  roomDeleted(node: NodeId, name: RoomId, position: number): void {
    const { history } = this.context;
    const { end: deletedAfter, length } = history.room(name);
    if (deletedAfter === position) return;
    const finding = { nodes: [node], room: name, position };
    const action = `${this.nameOf(node)} has ${name} deleted after #${position}`;
    if (!history.requests.isNamedByCommand(name)) {
      this.context.reportViolation('deleted-unasked', {
        description: `${action}, which no operator requested`,
        ...finding,
      });
    } else if (deletedAfter === undefined) {
      this.context.reportViolation('deleted-out-of-place', {
        description: `${action}, but it ends at #${length}`,
        ...finding,
      });
    } else {
      this.context.reportViolation('deleted-twice', {
        description: `${action}, and it was after #${deletedAfter}`,
        ...finding,
      });
    }
  }

  #checkMessage(node: NodeId, currentMessage: MessageAnalysis, position: number, verb: 'applied' | 'got'): void {
    const { room, broadcast, digest, match, isFirst } = currentMessage;
    const { messageId, request: original, location: firstLocation } = broadcast;
    // `match` compares the message with the room's log. `same`: the log has it there. `assigned`: it gets the position
    // now. `isFirst`: no node has applied (or delivered) it before.
    const isUnknown = (isFirst || match !== 'same') && !broadcast.wasBroadcastIn(room);
    if (match === 'same' && !isUnknown) return;
    const finding = { nodes: [node], room: room.name, position, messageId };
    const action = `${this.nameOf(node)} ${verb} ${messageId}`;
    if (isUnknown) {
      const description = `${action} in ${room.name}, but nobody sent it there`;
      this.context.reportViolation('never-broadcast', { description, ...finding });
    }
    if (match !== 'same' && original !== undefined && digest !== original.digest) {
      const description = `${action} with other content than was sent`;
      this.context.reportViolation('bytes-changed', { description, ...finding });
    }
    if (match === 'assigned' && firstLocation?.room === room && firstLocation.position !== position) {
      const description = `${messageId} is in ${room.name} twice, at #${firstLocation.position} and #${position}`;
      this.context.reportViolation('twice-in-log', { description, ...finding });
    }
  }

  #checkRequest(
    kind: 'join' | 'leave',
    node: NodeId,
    room: RoomId,
    client: NodeId,
    messageId: MessageId,
    position: number,
  ): void {
    const request = this.context.history.requests.find(kind, client, room, messageId);
    const finding = { nodes: [node, client], room, position, messageId };
    const name = this.nameOf(client);
    if (request === undefined) {
      const description = `${name}'s ${kind} ${messageId} took effect after ${formatPosition(room, position)}; it never requested that`;
      this.context.reportViolation(kind === 'join' ? 'joined-unasked' : 'left-unasked', { description, ...finding });
    } else if (request.position === undefined) {
      // The history has not recorded the position, because the request cannot take effect there.
      const { members, length, end } = this.context.history.room(room);
      let why = `${room} ends at #${length}`;
      if (end !== undefined) why = `${room} was deleted after #${end}`;
      else if (position < members.changedAt(client)) {
        why = `it joined or left after #${members.changedAt(client)} before`;
      }
      const description = `${name}'s ${kind} ${messageId} took effect after ${formatPosition(room, position)}, but ${why}`;
      this.context.reportViolation(kind === 'join' ? 'joined-out-of-place' : 'left-out-of-place', {
        description,
        ...finding,
      });
    } else if (request.position !== position) {
      const description = `${name}'s ${kind} ${messageId} took effect after ${formatPosition(room, request.position)} and again after #${position}`;
      this.context.reportViolation(kind === 'join' ? 'joined-twice' : 'left-twice', { description, ...finding });
    }
  }
}

export const exactlyOnce: PropertyFactory = {
  name: 'exactly-once',
  summary: 'every message has one position and is delivered once, and every join and leave takes effect once',
  checks,
  create: (context: CheckerContext<keyof typeof checks>) => new ExactlyOnce(context),
  skippedChecks: (context) =>
    impossibleChecks(context, [
      ['whether joins take effect once', 'memberJoined'],
      ['whether leaves take effect once', 'memberLeft'],
    ]),
};
