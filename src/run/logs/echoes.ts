/**
 * A log does not show whether a sender's own delivery came from the server, or is a local echo. This file finds the
 * cases in which the verdict depends on that.
 */
import type { MessageChecker, MessageRecord } from '../../checker/index.ts';
import type { Violation } from '../../contract/index.ts';

/** Whether any message has reached a node other than its sender, or a read. */
export function hasReachedOthers({ messages }: MessageChecker): boolean {
  return [...messages.values()].some((message) => {
    const { room, sender, wasRead } = message;
    return wasRead || room.receivers.some(({ node, deliveries }) => node !== sender && deliveries.has(message));
  });
}

/** Names a room whose only known member is the sender of all its messages. Other members may have got nothing. */
export function findRoomWithoutOthers({ rooms }: MessageChecker): string | undefined {
  for (const { name, clients, messages } of rooms.values()) {
    const notRejected = messages.filter(({ outcome }) => outcome !== 'rejected');
    if (clients.length !== 1 || notRejected.length === 0) continue;
    if (notRejected.every(({ sender, wasRead }) => sender === clients[0] && !wasRead)) return name;
  }
  return undefined;
}

/**
 * Finds a loss that only a local echo can explain:
 *
 * 1. ann sends m1, and logs its delivery, but no acknowledgement.
 * 2. bob never gets m1.
 * 3. If ann showed a local echo, the send may have failed. If ann got m1 from the server, bob had to get it too.
 *
 * `checkWithoutEchoes` checks the log under the second assumption, so losses that the guarantees allow do not count.
 */
export function findLossBehindEcho(
  { messages }: MessageChecker,
  checkWithoutEchoes: () => readonly Violation[],
): Violation | undefined {
  const echoed = new Set([...messages.values()].filter(isOnlyEchoed).map(({ id }) => id));
  if (echoed.size === 0) return undefined;
  const losses = checkWithoutEchoes().filter(({ kind }) => kind === 'lost' || kind === 'not-delivered');
  return losses.find(({ messageId }) => messageId !== undefined && echoed.has(messageId));
}

function isOnlyEchoed(message: MessageRecord): boolean {
  const { firstReceiver, room, hasLateEcho, wasUnknown } = message;
  if (firstReceiver !== undefined) return false;
  // The sender showed the message at the very time of the send, and gave up later. That is certainly a local echo.
  if (wasUnknown && !hasLateEcho) return false;
  return room.receivers.some(({ deliveries }) => deliveries.has(message));
}
