/**
 * Validity, agreement, uniformity and the four orders for crash-stop peers, stated over all pairs of messages. The
 * definitions are those of Hadzilacos and Toueg (1994), section 3. This file shares no code with the checker.
 */
import type { Guarantees } from '../../../../src/contract/index.ts';

export const peers = ['a', 'b', 'c', 'd'];

/** A line of a log. `stopped` has an empty message. */
export interface Step {
  readonly event: 'broadcast' | 'delivered' | 'stopped';
  readonly node: string;
  readonly message: string;
}

type Relation = (a: string, b: string) => boolean;

const never = Number.POSITIVE_INFINITY;

/** The names of the violated checks, sorted. Without `showsGaps`, only two deliveries can violate the order. */
export function violatedChecks(
  steps: readonly Step[],
  { order, uniform }: Guarantees,
  showsGaps = true,
): readonly string[] {
  const times = new Map(steps.map(({ event, node, message }, time) => [`${event} ${node} ${message}`, time]));
  const senders = new Map(
    steps.filter(({ event }) => event === 'broadcast').map(({ message, node }) => [message, node]),
  );
  const messages = [...senders.keys()];
  const sentAt = (message: string) => times.get(`broadcast ${senders.get(message)} ${message}`)!;
  const gotAt = (node: string, message: string) => times.get(`delivered ${node} ${message}`) ?? never;
  const correct = peers.filter((node) => !times.has(`stopped ${node} `));
  const counted = uniform ? peers : correct;
  const isAtAny = (nodes: readonly string[], message: string) => nodes.some((node) => gotAt(node, message) < never);
  const seenBy =
    (nodes: readonly string[]): Relation =>
    (a, b) =>
      nodes.some((node) => gotAt(node, a) < gotAt(node, b) && gotAt(node, b) < never);
  const hasPair = (relation: Relation) => messages.some((a) => messages.some((b) => relation(a, b)));

  const isSkippedByCrashed: Relation = (a, b) =>
    showsGaps &&
    isAtAny(correct, a) &&
    counted.some((node) => !correct.includes(node) && gotAt(node, b) < gotAt(node, a));
  const isBroken = (precedes: Relation) =>
    hasPair((a, b) => precedes(a, b) && (seenBy(counted)(b, a) || isSkippedByCrashed(a, b)));
  // No finding about agreement covers the message of a crashed sender that no correct peer has.
  const isExpected = (message: string) => correct.includes(senders.get(message)!) || isAtAny(correct, message);
  const lacksCause = (precedes: Relation) =>
    showsGaps &&
    hasPair((a, b) => precedes(a, b) && !isExpected(a) && counted.some((node) => gotAt(node, b) < gotAt(node, a)));
  const isSentFirst: Relation = (a, b) => senders.get(a) === senders.get(b) && sentAt(a) < sentAt(b);
  const isGotFirst: Relation = (a, b) => gotAt(senders.get(b)!, a) < sentAt(b);
  const causes = closure(messages, (a, b) => isSentFirst(a, b) || isGotFirst(a, b));
  // A chain within one sender is the matter of `sender-order`.
  const causesThroughOthers: Relation = (a, b) =>
    messages.some((link) => senders.get(link) !== senders.get(a) && causes(a, link) && (link === b || causes(link, b)));
  const isDeliveredFirst: Relation = (a, b) => counted.some((node) => gotAt(node, a) < sentAt(b));
  const agreed = closure(messages, seenBy(counted));
  const hasCycle = messages.some((message) => agreed(message, message));

  const missed = messages.filter((message) => correct.some((node) => gotAt(node, message) === never));
  const checks = {
    'causal-order': order.includes('causal') && (isBroken(causesThroughOthers) || lacksCause(causesThroughOthers)),
    'real-time': order.includes('real-time') && isBroken(isDeliveredFirst),
    'sender-order': order.includes('per-sender') && (isBroken(isSentFirst) || lacksCause(isSentFirst)),
    'total-order': order.includes('total') && (hasCycle || isBroken(seenBy(correct))),
    undelivered: missed.some((message) => isExpected(message) && isAtAny(counted, message)),
    uniformity: missed.some((message) => !isExpected(message) && isAtAny(counted, message)),
    validity: missed.some((message) => isExpected(message) && !isAtAny(counted, message)),
  };
  return Object.entries(checks).flatMap(([check, isViolated]) => (isViolated ? check : []));
}

function closure(messages: readonly string[], relation: Relation): Relation {
  const later = new Map(messages.map((a) => [a, new Set(messages.filter((b) => relation(a, b)))]));
  for (const set of later.values()) for (const b of set) for (const c of later.get(b)!) set.add(c);
  return (a, b) => later.get(a)!.has(b);
}
