/**
 * Checks that after recovery, no member shows another user's message as pending. No exemption for a missing message
 * covers that, because the client must clean up even if the system may lose the message:
 *
 * 1. A server streams the first half of m1 to c2, and crashes.
 * 2. m1 was never acknowledged, so its loss is tolerated.
 * 3. c2 keeps the half, as if the rest were still to come.
 *
 * The sender may keep its own entry, as a mark of a failed send.
 */

import type { Facts } from './facts.ts';
import type { ListCheck } from './lists.ts';
import type { LossAccounts } from './losses.ts';
import { type MessageRecord, nameOfMessage, never, type Receiver, type RoomRecord } from './records.ts';
import type { VisibleEntry } from './visible-list.ts';

export function checkPendingEntries(
  room: RoomRecord,
  lists: ListCheck,
  { stage, anomalies }: LossAccounts,
  facts: Facts,
): void {
  if (stage === 'unfinished') return;
  const { clients, disturbances, nameOfNode } = facts;
  for (const [node, list] of lists.allOf(room)) {
    const receiver = room.receiverOf(node);
    if (receiver?.state !== 'member') continue;
    const mayBeOwn = ({ sender = node }: MessageRecord) => clients.userOf(sender) === clients.userOf(node);
    for (const entry of list.entries.filter(({ isPending }) => isPending)) {
      const candidates = messagesOf(entry, room, receiver);
      const [message] = candidates;
      if (message === undefined || candidates.some(mayBeOwn)) continue;
      if (stage === 'pending' && message.declaredLostSeq !== never) continue;
      if (disturbances.isOutsideModel(node, room.name)) {
        anomalies.exempt('still-pending', message, 'outside-model');
        continue;
      }
      const describe = () => {
        const name =
          entry.message === undefined ? `the entry "${entry.id}"` : `the message ${nameOfMessage(message.id)}`;
        const subject = `${nameOfNode(node)} still shows ${name} of another user as pending`;
        return { description: `${subject}: ${list.describeEntry(entry)}`, nodes: [node] };
      };
      anomalies.add({ check: 'still-pending', message, room: room.name, seq: undefined, describe });
    }
  }
}

/** The messages that the entry may belong to. There can be several if its text ends within an id. */
function messagesOf(
  { id, message }: VisibleEntry,
  { messages }: RoomRecord,
  { deliveries }: Receiver,
): readonly MessageRecord[] {
  if (message !== undefined) return [message];
  const matching = messages.filter((each) => each.id.startsWith(id));
  const missing = matching.filter((each) => !deliveries.has(each));
  return missing.length > 0 ? missing : matching;
}
