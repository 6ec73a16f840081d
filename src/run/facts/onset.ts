/** Finds the time at which a violation about a message began. A run may detect the violation much later. */

import { idOfKey } from '../../contract/finding-key.ts';
import type { FindingKind, Violation } from '../../contract/index.ts';
import type { Execution } from '../execution.ts';

const never = Number.POSITIVE_INFINITY;

/** In these kinds, a message or its change has not arrived. In all others, an event should not have happened. */
const missingKinds: readonly FindingKind[] = ['lost', 'not-delivered', 'late', 'stuck', 'lost-update', 'diverged'];

/**
 * Returns a function that gives the onset of a violation, or undefined if the violation is about no known message.
 *
 * - A message is missing since it was sent, or since a replica overwrote it or a restart removed it from the history.
 * - A wrong delivery, such as a duplicate, counts from the first time that a client saw it. A client that restarts in a
 *   later test may load the same damage again.
 * - Damage that shows only after the tests counts from the sending of the newest message that is involved.
 */
export function onsetFinder(violations: readonly Violation[], { checker, phases }: Execution) {
  const { messages, historyLosses } = checker.messages;
  const firstSeenUs = new Map<string, number>();
  for (const violation of violations) {
    const damage = damageOf(violation);
    firstSeenUs.set(damage, Math.min(violation.atUs, firstSeenUs.get(damage) ?? never));
  }
  return (violation: Violation): number | undefined => {
    const { check, kind, atUs, messageId = '', related = '' } = violation;
    const message = messages.get(messageId);
    if (message === undefined) return undefined;
    if (check === 'overwritten') return atUs;
    if (kind !== undefined && missingKinds.includes(kind)) {
      const wasDelivered = kind === 'lost' && message.firstReceiver !== undefined;
      const takenSeq = historyLosses.takenSeqOf(message) ?? never;
      return wasDelivered && takenSeq !== never ? checker.history.eventTimes.of(takenSeq).atUs : message.sentUs;
    }
    const seenUs = firstSeenUs.get(damageOf(violation)) ?? atUs;
    if (seenUs < (phases.recoveryEndUs ?? never)) return seenUs;
    const other = messages.get(related) ?? message;
    return other.sentSeq > message.sentSeq ? other.sentUs : message.sentUs;
  };
}

function damageOf({ key, messageId }: Violation): string {
  return `${idOfKey(key)} ${messageId}`;
}
