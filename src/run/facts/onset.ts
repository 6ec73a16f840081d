/** Finds the time at which a violation about a message began. A run may detect the violation much later. */

import type { FindingKind, Violation } from '../../contract/index.ts';
import type { Execution } from '../execution.ts';

const never = Number.POSITIVE_INFINITY;

/** In these kinds, a message or its change has not arrived. In all others, an event should not have happened. */
const missingKinds: readonly FindingKind[] = [
  'lost',
  'not-delivered',
  'late',
  'unresolved',
  'send-failed',
  'still-pending',
  'stuck',
  'lost-update',
  'diverged',
];

/**
 * Returns the onset of a violation, or undefined if the violation is about no known message.
 *
 * - A message is missing since it was sent, or since a replica overwrote it or a restart removed it from the history.
 * - A wrong delivery, such as a duplicate, counts from the time at which a client saw it.
 * - Damage that shows only after the tests counts from the sending of the newest message that is involved.
 */
export function onsetOf(violation: Violation, { checker, phases }: Execution): number | undefined {
  const { messages, historyLosses } = checker.messages;
  const { check, kind, atUs, messageId = '', related = '' } = violation;
  const message = messages.get(messageId);
  if (message === undefined) return undefined;
  if (check === 'overwritten') return atUs;
  if (kind !== undefined && missingKinds.includes(kind)) {
    const wasDelivered = kind === 'lost' && message.firstReceiver !== undefined;
    const takenSeq = historyLosses.takenSeqOf(message) ?? never;
    return wasDelivered && takenSeq !== never ? checker.history.eventTimes.of(takenSeq).atUs : message.sentUs;
  }
  if (atUs < (phases.recoveryEndUs ?? never)) return atUs;
  const other = messages.get(related) ?? message;
  return other.sentSeq > message.sentSeq ? other.sentUs : message.sentUs;
}
