/**
 * A log does not show whether a sender's own delivery is a local echo, nor whether a client without deliveries is a
 * member. This file finds the cases in which the verdict depends on that.
 */
import type { MessageChecker, MessageRecord } from '../../checker/index.ts';
import type { NodeId } from '../../contract/index.ts';

/** Whether any message has reached a node other than its sender, or a read. */
export function hasReachedOthers({ messages }: MessageChecker): boolean {
  return [...messages.values()].some((message) => {
    const { room, sender, wasRead } = message;
    return wasRead || room.receivers.some(({ node, deliveries }) => node !== sender && deliveries.has(message));
  });
}

/** Returns the messages of each room whose only known member sent them all. Other members may have got nothing. */
export function findLoneSenders({ rooms }: MessageChecker): readonly MessageRecord[] {
  return [...rooms.values()].flatMap(({ clients, messages }) => {
    const notRejected = messages.filter(({ outcome }) => outcome !== 'rejected');
    const isAlone =
      clients.length === 1 && notRejected.every(({ sender, wasRead }) => sender === clients[0] && !wasRead);
    return isAlone ? notRejected : [];
  });
}

/**
 * Yields each sender without any line of a member, with a message of another client that it lacks. The sender
 * may only send, or be a member that gets nothing.
 */
export function* findDeafSenders({ rooms }: MessageChecker): Iterable<{ node: NodeId; message: MessageRecord }> {
  for (const room of rooms.values()) {
    const arrived = room.messages.filter(({ firstReceiver }) => firstReceiver !== undefined);
    for (const node of room.senders) {
      const message = room.receiverOf(node) ? undefined : arrived.find(({ sender = node }) => sender !== node);
      if (message !== undefined) yield { node, message };
    }
  }
}
