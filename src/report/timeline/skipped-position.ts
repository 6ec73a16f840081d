/**
 * Finds the delivery with which a client went past a missing message. The checker may notice this much later, because
 * the positions of a service may have gaps.
 */
import { type Delivery, isDelivery, messageOf, positionOf } from './deliveries.ts';
import type { TracedFailure } from './types.ts';

export interface SkippedPosition {
  readonly delivery: Delivery;
  readonly position: number;
  /** False if no client got the missing message: the position is then only a gap that the message would fill. */
  readonly isOfMissingMessage: boolean;
}

/** This many deliveries, from a gap on, show whether gaps are normal for the service. */
const gapSampleSize = 8;

/** `sentEvent` is the event in which the missing message was sent. */
export function skippedPositionOf(failure: TracedFailure, sentEvent: number): SkippedPosition | undefined {
  const { entries, finding } = failure;
  const inRoom = entries.filter(isDelivery).filter(({ detail: [room] }) => room === finding.room);
  const numbered = inRoom.filter((entry) => positionOf(entry) !== undefined);
  const own = numbered.filter(({ node }) => node === finding.nodes[0]);
  const ofMissing = numbered.find((entry) => messageOf(entry).id === finding.messageId);
  if (ofMissing === undefined) return firstGap(own, numbered, sentEvent, undeliveredCount(inRoom, failure));
  const position = positionOf(ofMissing)!;
  if (own.some((entry) => positionOf(entry) === position)) return undefined;
  const delivery = own.find((entry) => entry.event > sentEvent && positionOf(entry)! > position);
  return delivery && { delivery, position, isOfMissingMessage: true };
}

/** The first skipped position that no client got. Undefined if there are more of them than undelivered messages. */
function firstGap(
  own: readonly Delivery[],
  ofAllClients: readonly Delivery[],
  sentEvent: number,
  undelivered: number,
): SkippedPosition | undefined {
  const taken = new Set(ofAllClients.map((entry) => positionOf(entry)!));
  let highest = 0;
  for (const [nth, delivery] of own.entries()) {
    let position = highest + 1;
    while (position < positionOf(delivery)! && taken.has(position)) position++;
    if (delivery.event > sentEvent && position < positionOf(delivery)!) {
      const end = Math.max(...own.slice(nth, nth + gapSampleSize).map((entry) => positionOf(entry)!));
      const free = end - position - [...taken].filter((each) => each > position && each < end).length;
      return free > undelivered ? undefined : { delivery, position, isOfMissingMessage: false };
    }
    highest = Math.max(highest, positionOf(delivery)!);
  }
  return undefined;
}

function undeliveredCount(deliveries: readonly Delivery[], { entries, finding }: TracedFailure): number {
  const delivered = new Set(deliveries.map((entry) => messageOf(entry).id));
  return entries.filter(({ what, detail }) => {
    const operation = what === 'operation' ? detail : undefined;
    return operation?.kind === 'broadcast' && operation.room === finding.room && !delivered.has(operation.message.id);
  }).length;
}
