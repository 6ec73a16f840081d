/** The entries of a trace in which a client reports a delivery. */
import type { Message } from '../../contract/index.ts';
import type { TraceEntry } from '../../simulator/index.ts';

type Delivery = readonly [room: string, position: number, message: Message];

/** A trace also has invalid reports, which may lack the message. */
export function isDelivery({ what, name, detail }: TraceEntry): boolean {
  return what === 'observe' && name === 'delivered' && (detail as Partial<Delivery>)[2]?.id !== undefined;
}

/** Undefined if the system does not number its messages. */
export function positionOf({ detail }: TraceEntry): number | undefined {
  return (detail as Delivery)[1] || undefined;
}

export function messageOf({ detail }: TraceEntry): Message {
  return (detail as Delivery)[2];
}
