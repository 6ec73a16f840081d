/**
 * The first question: must this receiver get the message? Membership, subscription and retention decide that, and no
 * fault does. `gaps.ts` and `reads.ts` find the messages to ask about, and `deadlines.ts` says when they are due.
 */

import type { Facts, Miss } from '../facts.ts';
import type { Exemption } from '../reasons.ts';
import {
  deletionOf,
  isUnacknowledged,
  type MessageRecord,
  never,
  type Receiver,
  type SubscriptionPeriod,
} from '../records.ts';
import { dueUsOf } from './deadlines.ts';

export function whyNotExpected(miss: Miss, facts: Facts): Exemption | undefined {
  if (miss.isTooOld) return { reason: 'retention' };
  if (isUnsubscribed(miss, facts)) return { reason: 'absent' };
  const fromSeq = leaveOf(miss, facts);
  return fromSeq === undefined ? undefined : { reason: 'absent', fromSeq };
}

/**
 * Whether nobody needs to get the message: it was rejected, it may be deleted, or it is a probe message that the system
 * never accepted, which the next probe replaces.
 */
export function isVoid(message: MessageRecord): boolean {
  if (message.outcome === 'rejected' || deletionOf(message) !== undefined) return true;
  return message.isProbe && isUnacknowledged(message);
}

/** Returns the subscriptions that were open when the message was sent, and ended before a later message arrived. */
export function brokenSubscriptions(miss: Miss, facts: Facts): readonly SubscriptionPeriod[] {
  return subscribersOf(miss, facts).flatMap((receiver) => {
    const seq = receiver.expectedFrom(miss.message);
    const subscription = receiver.subscriptionBefore(seq);
    if (subscription === undefined) return [];
    const isBroken = seq <= subscription.endSeq && subscription.endSeq < miss.skippedSeq;
    return isBroken ? subscription : [];
  });
}

/** Returns the broken subscriptions that ended before the message was due. */
export function endedInFlight(miss: Miss, facts: Facts): readonly SubscriptionPeriod[] {
  return brokenSubscriptions(miss, facts).filter(({ endUs = 0 }) => endUs <= dueUsOf(miss.message, facts));
}

/** Returns the event at which the receiver left or unsubscribed, and so stopped expecting the message. */
function leaveOf(miss: Miss, facts: Facts): number | undefined {
  // Only the user can end a durable subscription, and a simulated user does so only when the workload says so.
  const ended =
    facts.guarantees.to === 'subscribed'
      ? brokenSubscriptions(miss, facts).find(({ isEndedByClient }) => isEndedByClient || !facts.clientsResubscribe)
      : endedInFlight(miss, facts).find(({ isEndedByClient }) => isEndedByClient);
  if (ended !== undefined) return ended.endSeq;
  if (miss.skippedSeq !== never) return undefined;
  return miss.receivers.find(({ state }) => state === 'leaving' || state === 'left')?.leavingSeq;
}

/** Returns the receivers that need to get the message only if they were subscribed when it was sent. */
function subscribersOf({ receivers }: Miss, { guarantees: { to, delivery } }: Facts): readonly Receiver[] {
  if (to === 'subscribed' || to === 'connected') return receivers;
  return delivery === 'at-most-once' ? receivers.filter(({ subscriptions }) => subscriptions.length > 0) : [];
}

function isUnsubscribed(miss: Miss, facts: Facts): boolean {
  const subscribers = subscribersOf(miss, facts);
  return subscribers.length > 0 && !subscribers.some((each) => each.wasSubscribed(each.expectedFrom(miss.message)));
}
