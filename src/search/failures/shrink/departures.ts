/**
 * Finds out when each message left its client. A client with a send queue transmits a message long after it was asked
 * to. If shrinking removes the messages ahead of it, the message leaves earlier and misses its race with another
 * message or a fault.
 */

import type { MessageId, NodeId } from '../../../contract/index.ts';
import { idFinder, isSegment, mentions } from '../../../run/mentions.ts';
import type { Case, FaultTime, RecordedOperation } from '../../../scenario/index.ts';
import { broadcastOf, type TraceEntry } from '../../../simulator/index.ts';
import { recordedFaultsOf, recordedOperationsOf } from './edit.ts';

export interface Departure {
  /** The time of the first packet with the message, from the start of the workload. */
  readonly atUs: number;
  /** Whether the client opened a connection while this message was the next to send. */
  readonly hasWaitedForConnection: boolean;
}

export type Departures = ReadonlyMap<MessageId, Departure>;

/** Finds when each message left its client. Omits messages that never left or were sent compressed or encrypted. */
export function departuresOf(entries: readonly TraceEntry[], workloadStartUs: number): Departures {
  const idsIn = idFinder(entries.flatMap((entry) => broadcastOf(entry)?.message.id ?? []));
  const queues = new Map<NodeId, Set<MessageId>>();
  const waitedForConnection = new Set<MessageId | undefined>();
  const departures = new Map<MessageId, Departure>();
  for (const { what, node, detail, atUs } of entries) {
    const queue = queues.getOrInsertComputed(node, () => new Set());
    if (what === 'operation' && detail.kind === 'broadcast') queue.add(detail.message.id);
    if (what !== 'send' || queue.size === 0) continue;
    if (detail.kind === 'syn') waitedForConnection.add(queue.values().next().value);
    for (const id of isSegment(detail) ? idsIn(detail.bytes) : []) {
      if (queue.delete(id))
        departures.set(id, { atUs: atUs - workloadStartUs, hasWaitedForConnection: waitedForConnection.has(id) });
    }
  }
  return departures;
}

/**
 * `smaller` is `original` with some operations removed. After a client's first removed operation, its messages are
 * moved to the times at which they originally left the client. A message that waited for a connection keeps its
 * time, because it will wait again.
 */
export function withSameDepartures(smaller: Case, original: Case, departures: Departures): Case {
  // A run skips operations after `healAtUs`, the end of the fault-injection phase. Without faults, that phase is
  // extended as needed. With faults it must not change, so no message is moved past its end.
  const { healAtUs = 0, faults } = smaller;
  const kept = new Set(smaller.operations);
  const clientsWithRemovals = new Set<string>();
  const operations = recordedOperationsOf(original).flatMap((timed): readonly RecordedOperation[] => {
    const { node, operation } = timed;
    if (!kept.has(timed)) {
      clientsWithRemovals.add(node);
      return [];
    }
    const departure = operation.kind === 'broadcast' ? departures.get(operation.message.id) : undefined;
    if (departure === undefined || departure.hasWaitedForConnection || !clientsWithRemovals.has(node)) return [timed];
    return [departure.atUs > healAtUs && faults.length > 0 ? timed : { ...timed, atUs: departure.atUs }];
  });
  operations.sort((one, other) => one.atUs - other.atUs);
  return { ...smaller, operations, healAtUs: Math.max(healAtUs, operations.at(-1)?.atUs ?? 0) };
}

/** The name of the event in which a message leaves its client. These event names exist only during shrinking. */
const departureOf = (id: MessageId) => `departure of ${id}`;

/** Expresses the fault time `atUs` as a delay after the last of `messages` that left its client before that time. */
export function afterDeparture(
  atUs: number,
  messages: readonly MessageId[],
  departures: Departures,
): FaultTime | undefined {
  const [nearest] = messages
    .map((id) => ({ after: departureOf(id), delayUs: atUs - (departures.get(id)?.atUs ?? Number.POSITIVE_INFINITY) }))
    .filter(({ delayUs }) => delayUs > 0)
    .sort((one, other) => one.delayUs - other.delayUs);
  return nearest;
}

export function messagesOf(given: Case): readonly MessageId[] {
  return recordedOperationsOf(given).flatMap(({ operation }) =>
    operation.kind === 'broadcast' ? operation.message.id : [],
  );
}

/** Watches the trace for the message departures that trigger the faults of a case. */
export class DepartureWatch {
  readonly #awaited: Set<MessageId>;
  #departed: MessageId | undefined;

  constructor(given: Case) {
    const messages = messagesOf(given);
    const messageByEvent = new Map(messages.map((id) => [departureOf(id), id]));
    const events = recordedFaultsOf(given).flatMap(({ timing: { when } }) => ('after' in when ? when.after : []));
    this.#awaited = new Set(events.flatMap((event) => messageByEvent.get(event) ?? []));
  }

  get isWaiting(): boolean {
    return this.#awaited.size > 0;
  }

  record({ what, detail }: TraceEntry): void {
    this.#departed = what === 'send' ? [...this.#awaited].find((id) => mentions(detail, id)) : undefined;
  }

  /** Returns the name of the latest event if it is an awaited departure. Each name is returned only once. */
  takeEventName(): string | undefined {
    return this.#departed !== undefined && this.#awaited.delete(this.#departed)
      ? departureOf(this.#departed)
      : undefined;
  }
}
