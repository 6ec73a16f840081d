/** The part of a run that the evidence for a finding needs. */
import type { MessageId, NodeId, RoomId } from '../contract/index.ts';
import type { RunCost } from '../simulator/index.ts';

export interface Focus {
  /** The event of the finding. */
  readonly event: number;
  /** The length of the whole run. */
  readonly runEvents: number;
  /** The messages of the finding, which the trace follows through the whole run. */
  readonly ids: readonly MessageId[];
  readonly rooms: readonly RoomId[];
  readonly nodes: readonly NodeId[];
  /** Whether a packet, bytes or a report have one of the `ids`. */
  isNamedIn(value: unknown): boolean;
}

/** Equal keys give equal traces of one run. */
export function keyOfFocus({ event, runEvents, ids, rooms, nodes }: Focus): string {
  return JSON.stringify([event, runEvents, ids, rooms, nodes]);
}

/** The maximum number of consecutive events in a trace. */
const maxEvents = 250_000;

/** A longer run is traced only near a finding. Tracing and explaining a protocol's event costs ten times the event. */
export function isLong(runEvents: number, { keepsTrace }: RunCost): boolean {
  return runEvents > (keepsTrace ? maxEvents : 50_000);
}

/** The events of which a trace has all entries. */
interface Window {
  readonly firstEvent: number;
  readonly lastEvent: number;
}

export function windowOf(focus: Focus | undefined, cost: RunCost): Window {
  if (focus === undefined || !isLong(focus.runEvents, cost)) return { firstEvent: 0, lastEvent: maxEvents };
  const { nearEvents } = cost;
  const lastEvent = focus.event + nearEvents;
  const leadUpEvents = 4 * nearEvents;
  if (focus.event <= leadUpEvents) return { firstEvent: 0, lastEvent };
  // A finding without a message, such as a stall, has no send, so it gets more of the events before it.
  return { firstEvent: focus.event - (focus.ids.length === 0 ? leadUpEvents : nearEvents), lastEvent };
}

/**
 * Returns one focus for each trace of a run. The findings of a whole run share a trace. In a longer run, each gets its
 * own, so that its evidence does not depend on the other findings.
 */
export function focusesOfTraces(focuses: readonly Focus[], cost: RunCost): readonly Focus[] {
  const [first] = focuses;
  if (first === undefined || isLong(first.runEvents, cost)) return focuses;
  const shared: Focus = {
    event: Math.max(...focuses.map(({ event }) => event)),
    runEvents: first.runEvents,
    ids: focuses.flatMap(({ ids }) => ids),
    rooms: focuses.flatMap(({ rooms }) => rooms),
    nodes: focuses.flatMap(({ nodes }) => nodes),
    isNamedIn: (value) => focuses.some((focus) => focus.isNamedIn(value)),
  };
  return [shared];
}
