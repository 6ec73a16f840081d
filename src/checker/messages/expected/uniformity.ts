/**
 * Uniform agreement (Hadzilacos and Toueg 1994, section 3.7) also counts the deliveries of clients that crash:
 *
 * 1. The peer c1 sends m1, and delivers it.
 * 2. c1 crashes for good, and its packets are lost.
 * 3. No correct client gets m1. They agree with each other, so only uniformity is violated.
 */
import { defined } from '../../../base/assert.ts';
import type { NodeId } from '../../../contract/index.ts';
import type { Facts } from '../facts.ts';
import { type MessageRecord, never, type RoomRecord } from '../records.ts';

/** Whether the message must be delivered only because a client that later crashed permanently had delivered it. */
export function isExpectedOnlyIfUniform(message: MessageRecord, { clients, guarantees, disturbances }: Facts): boolean {
  const { sender, firstReceiver, acknowledgedSeq, appliedSeq, wasRead, sentSeq } = message;
  const isOfPeer = clients.isPeer(sender);
  const observer = firstReceiver ?? (isOfPeer ? sender : undefined);
  if (!guarantees.uniform || guarantees.to === 'one' || !clients.isStopped(observer)) return false;
  const [correctReceiver] = clients.correctReceiversOf(message);
  if (correctReceiver !== undefined) return false;
  if (!guarantees.persisted && disturbances.hasCrashBetween(sentSeq, never) && !isOfPeer) return true;
  if (appliedSeq !== never || wasRead) return false;
  if (isOfPeer) return clients.isOfCrashedPeer(message) && !clients.dependsOnDisks(message);
  return acknowledgedSeq === never && clients.isStopped(sender);
}

/**
 * Under `uniform: false`, undoes the evidence that a permanently crashed client gave for messages. Its deliveries no
 * longer oblige others to deliver, and if it is a peer-to-peer node, neither do its acknowledgements.
 */
export function withdrawCommits(room: RoomRecord, stopped: NodeId, { clients, timeOf }: Facts): void {
  for (const message of room.messages) {
    const isOwn = message.sender === stopped && clients.isPeer(stopped);
    if (!isOwn && message.firstReceiver !== stopped) continue;
    if (isOwn) message.acknowledgedSeq = never;
    const arrivals = Array.from(clients.correctReceiversOf(message), ({ node, deliveries }) => ({
      node,
      seq: defined(deliveries.get(message), 'a delivery'),
    }));
    const [first] = arrivals.sort((a, b) => a.seq - b.seq);
    message.firstReceiver = first?.node;
    message.arrivedUs = first && timeOf(first.seq);
    message.committedSeq = Math.min(message.acknowledgedSeq, first?.seq ?? never);
    message.committedUs = message.committedSeq === never ? undefined : timeOf(message.committedSeq);
  }
}
