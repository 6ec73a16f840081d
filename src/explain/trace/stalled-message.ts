/** Finds the message that the headline and the timeline of a stuck run follow. */
import type { MessageId, NodeId } from '../../contract/index.ts';
import { broadcastOf, deliveredId, isObservation, type TraceEntry } from '../../simulator/index.ts';

/**
 * A stuck run names no message. This is the first one that was sent after the last one that reached the victim. If
 * possible, it is none that the victim has sent successfully.
 */
export function firstStalledMessage(
  all: readonly TraceEntry[],
  victim: NodeId,
  isClient: boolean,
): MessageId | undefined {
  const entries = untilExit(all, victim);
  const ofVictim = entries.filter(({ node }) => node === victim);
  const deliveries = (ofVictim.some(deliveredId) ? ofVictim : entries).filter((entry) =>
    isObservation(entry, 'delivered'),
  );
  const rooms = new Set(deliveries.map(({ detail }) => detail[0]));
  const delivered = new Set(deliveries.map(deliveredId));
  const sent = entries
    .flatMap((entry) => broadcastOf(entry) ?? [])
    .filter(({ room }) => rooms.size === 0 || rooms.has(room));
  const stalled = sent.slice(sent.findLastIndex(({ message }) => delivered.has(message.id)) + 1);
  const own = ofVictim.flatMap((entry) => broadcastOf(entry) ?? []);
  // The victim may receive everything, and be unable to send.
  const unsent = own[own.findLastIndex(({ message }) => delivered.has(message.id)) + 1];
  const confirmed = new Set(
    ofVictim.map((entry) => isObservation(entry, 'outcome') && entry.detail[2] === 'accepted' && entry.detail[1]),
  );
  // The others may get everything, and the victim nothing at all.
  const unseen = ofVictim.some(deliveredId) || !isClient ? undefined : sent.find((each) => !own.includes(each));
  return (stalled.find(({ message }) => !confirmed.has(message.id)) ?? stalled[0] ?? unsent ?? unseen)?.message.id;
}

/** The cause of a crash loop comes before its first exit. */
function untilExit(entries: readonly TraceEntry[], victim: NodeId): readonly TraceEntry[] {
  const hasDelivered = entries.some((entry) => entry.node === victim && deliveredId(entry) !== undefined);
  const exitIndex = entries.findIndex(({ what, node }) => what === 'exit-reason' && node === victim);
  return hasDelivered || exitIndex < 0 ? entries : entries.slice(0, exitIndex);
}
