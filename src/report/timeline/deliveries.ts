/** The entries of a trace in which a client reports a delivery. */
import type { Message } from '../../contract/index.ts';
import { type EntryOf, isObservation, type TraceEntry } from '../../simulator/index.ts';

export type Delivery = Extract<EntryOf<'observe'>, { readonly name: 'delivered' }>;

export function isDelivery(entry: TraceEntry): entry is Delivery {
  return isObservation(entry, 'delivered');
}

/** Undefined if the system does not number its messages. */
export function positionOf({ detail: [, position] }: Delivery): number | undefined {
  return position || undefined;
}

export function messageOf({ detail: [, , message] }: Delivery): Message {
  return message;
}
