/**
 * The third question: does the history show enough? If one way to complete it would exempt an anomaly, and another
 * would not, the answer is a doubt, which makes the verdict inconclusive. `run/logs` adds the doubts of a log.
 */
import { itemAt } from '../../../base/lists.ts';
import type { Disturbance } from '../exempt/disturbances.ts';
import { endedInFlight, isVoid } from '../expected/expected.ts';
import type { Facts, Miss } from '../facts.ts';
import type { Exemption } from '../reasons.ts';
import { isUnacknowledged, type MessageRecord, never } from '../records.ts';

/** A larger message, like one of a load, must not cost a reader its connection. */
const largeLength = 1_000;

/** Whether the disturbance is only assumed, or has ended before the send at an unknown time. */
export function isDoubtful({ assumption, endSeq, endUs }: Disturbance, { sentSeq, sentUs }: MessageRecord): boolean {
  return assumption !== undefined || (endSeq < sentSeq && (sentUs === undefined || endUs === undefined));
}

/** Returns the doubt that remains although the table has a row for this missing delivery. */
export function doubtAbout({ reason }: Exemption, { message }: Miss, { clients }: Facts): Exemption | undefined {
  // The sender's delivery may show that the system had the message:
  // 1. c1 sends m1, and never reports acknowledgements. 2. A server crashes. 3. c1 shows m1, and nobody else does.
  const mayBeAccepted = message.hasLateEcho && isUnacknowledged(message) && !clients.acknowledged.has(message.sender);
  return mayBeAccepted && (reason === 'unacknowledged' || reason === 'unknown-fault') ? { reason: 'echo' } : undefined;
}

/** Returns the doubt that keeps a missing delivery without an exemption from being a violation. */
export function doubtWithout(miss: Miss, facts: Facts): Exemption | undefined {
  const { message, receivers, skippedSeq, stage } = miss;
  // A server may recycle its connections:
  // 1. c2 subscribes. 2. An ordinary m1 is acknowledged to c1. 3. Without a fault, c2's connection ends before m1 arrives.
  const isOrdinary = !message.mayBeRefused && (message.content?.length ?? 0) <= largeLength;
  if (isOrdinary && endedInFlight(miss, facts).length > 0) return { reason: 'connection-ended' };
  // 1. m1 is acknowledged to c1. 2. c2 gets no probe, and is reported as stuck. 3. m1 may arrive once c2 works again.
  // A peer-to-peer node is part of the system under test, so being stuck does not justify its missing messages.
  const isStuck = receivers.some(({ state, node }) => state === 'stuck' && !facts.clients.isPeer(node));
  if (isStuck && skippedSeq === never) return { reason: 'stuck' };
  // 1. c1 sends m1. 2. The history ends before m1's deadline. The system may still reject even a skipped message.
  const mayBeRejected = isUnacknowledged(message) && message.outcome === undefined;
  return stage === 'unfinished' && (skippedSeq === never || mayBeRejected) ? { reason: 'unfinished' } : undefined;
}

/**
 * Judges a missing probe that is no violation. A probe tests that the room works again, so no guarantee tolerates its
 * loss if its receiver is stuck, or if no later probe of its sender has arrived.
 */
export function doubtAboutProbe(miss: Miss, { disturbances }: Facts): Exemption | undefined {
  const { message, receivers } = miss;
  if (!message.isProbe) return undefined;
  const isStuck = receivers.some(({ state }) => state === 'stuck');
  if (!isVoid(message)) return isStuck ? { reason: 'stuck' } : undefined;
  // A rejection is an answer.
  if ((message.outcome === 'rejected' && !isStuck) || hasLaterProbe(message)) return undefined;
  const nodes = [message.sender, ...receivers.map(({ node }) => node)];
  return {
    reason: nodes.some((node) => disturbances.isOutsideModel(node, message.room.name)) ? 'outside-model' : 'stuck',
  };
}

function hasLaterProbe({ room, index, sender }: MessageRecord): boolean {
  for (let later = index + 1; later < room.messages.length; later++) {
    const message = itemAt(room.messages, later);
    if (message.isProbe && message.sender === sender && !isVoid(message)) return true;
  }
  return false;
}
