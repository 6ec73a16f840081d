/**
 * A log does not show whether a sender's own delivery came from the server, or is a local echo. This file finds the
 * cases in which the verdict depends on that.
 */
import type { MessageChecker, MessageRecord } from '../../checker/index.ts';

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
