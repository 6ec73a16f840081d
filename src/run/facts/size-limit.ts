/**
 * `chaos` tries sizes that the scenario does not state. A service may turn down a large message in silence, or by
 * closing a connection. The checker excuses that (`oversized`), and this file names the message.
 */
import { defined } from '../../base/assert.ts';
import type { Checker } from '../../checker/index.ts';
import type { MessageId, NodeId } from '../../contract/index.ts';

export interface UnansweredMessage {
  readonly id: MessageId;
  readonly sizeBytes: number;
}

/** A message above the owed size gets this long for its answer, before the run goes on without it. */
const answerWaitUs = 10_000_000;

/** The first message above the owed size that has no answer, or for which the service has dropped a reader. */
export function findOversized({ checker }: { readonly checker: Checker }): UnansweredMessage | undefined {
  const message = checker.messages.findTurnedDown();
  return message && { id: message.id, sizeBytes: defined(checker.messages.oversized.get(message), 'the size') };
}

/** Whether a message above the owed size may only be slow. The checker does not list it as pending. */
export function awaitsOversized(checker: Checker, nowUs: number): boolean {
  return checker.messages.unansweredOversized.some(({ sentUs = 0 }) => nowUs - sentUs < answerWaitUs);
}

/** The clients that may retry an oversized message for ever. They need not get probes through, nor read. */
export function blockedSendersOf(checker: Checker): readonly NodeId[] {
  return checker.messages.unansweredOversized.flatMap(({ sender }) => sender ?? []);
}

/** Whether a room has taken no probe since an oversized message got no answer. The service may then be dead. */
export function hasUnprobedRoom(checker: Checker): boolean {
  return checker.messages.unansweredOversized.some(({ room, index }) => {
    const later = room.messages.slice(index + 1);
    return !later.some(({ isProbe, committedSeq }) => isProbe && committedSeq !== Number.POSITIVE_INFINITY);
  });
}
