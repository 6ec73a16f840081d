/**
 * Decides whether a duplicate is allowed. `at-least-once` allows any duplicate in a room. In a work queue, a repeat
 * runs a job twice, so it needs a reason, as a loss does under `at-most-once`. Under any guarantee, a client may get
 * a message again for which its handler has failed.
 */
import type { Receipt } from './events.ts';
import { type ExemptionReason, exemptionByFault, type Facts } from './exemptions.ts';
import type { MessageRecord, Receiver } from './records.ts';

/** Returns undefined if the duplicate, which this event shows, is a violation. */
export function exemptionOfDuplicate(
  message: MessageRecord,
  { type, node, seq }: Receipt,
  facts: Facts,
): ExemptionReason | undefined {
  const { guarantees, faults, listsAllFaults } = facts;
  if (type === 'delivered' && faults.findHandlerError(message, node) !== undefined) return 'handler-error';
  if (guarantees.delivery !== 'at-least-once') return undefined;
  if (guarantees.to !== 'one' || message.wasUnknown || seq > faults.finalCrashSeq) return 'at-least-once';
  const { receivers } = message.room;
  const holders = receivers.filter(({ deliveries }) => deliveries.has(message));
  if (facts.hasWrongClocks || holders.some((worker) => hasQuit(worker, message, facts))) return 'at-least-once';
  // The fault of any worker counts, because a queue may then share out all open jobs again, as Kafka does.
  const workers = receivers.filter((receiver) => !message.room.isProducer(receiver));
  const fault = faults.findCauseOfRepeat({ message, receivers: workers });
  if (fault !== undefined) return exemptionByFault('at-least-once', fault, message).reason;
  return listsAllFaults ? undefined : 'faults-unknown';
}

/** The check that a duplicate without an exemption fails, and a clause for the end of its description. */
export function ruleAgainstDuplicates({ guarantees }: Facts) {
  if (guarantees.delivery !== 'at-least-once') return { check: 'delivered-twice', although: '' } as const;
  return { check: 'repeated', although: ', which no fault on its path and no reported retry explains' } as const;
}

/** Whether the worker has left, restarted or closed its connection, perhaps before it could acknowledge the job. */
function hasQuit({ node, state, subscriptions }: Receiver, { sentSeq }: MessageRecord, facts: Facts): boolean {
  if (state === 'leaving' || state === 'left' || facts.clients.hasCrashedSince(node, sentSeq)) return true;
  const ended = subscriptions.filter(({ endSeq }) => endSeq > sentSeq);
  return ended.some((each) => each.isEndedByClient || facts.failedSends.hasEnded(node, each));
}
