/** Lists the events of a run in words. */

import type { NodeId } from '../../contract/index.ts';
import type { TimelineRow } from '../../run/evidence.ts';
import { runCase } from '../../run/index.ts';
import { mentions } from '../../run/mentions.ts';
import type { RunOptions } from '../../run/options.ts';
import type { StopPoint } from '../../run/stop-point.ts';
import type { NameOf } from '../../run/trace.ts';
import { eventKinds, isFault, sidesOf, type TraceEntry } from '../../simulator/index.ts';
import { describeEvent } from './describe.ts';
import { maskedEntries } from './masked-trace.ts';

/** When the trace reaches twice this length, its older half is dropped. */
const keptEntries = 2_000_000;

/**
 * Converts a trace entry to one line of the event list. `violating` is the number of the event that broke a guarantee.
 */
export function eventRowOf(entry: TraceEntry, nameOf: NameOf, violating: number | undefined): TimelineRow {
  const { atUs, event } = entry;
  // A fault can itself be the violating event.
  const isViolation = event === violating && (isEvent(entry) || !isFault(entry));
  const mark = isViolation ? 'violation' : isFault(entry) ? 'fault' : undefined;
  return { atUs, event, actor: '', text: describeEvent(entry, nameOf), mark };
}

/**
 * Whether the trace entry is a simulator event, such as a timer that fires, and not an action within an event, such as
 * a send.
 */
export function isEvent({ what }: TraceEntry): boolean {
  return eventKinds[what].number >= 0;
}

/** Selects the entries that `eventListOf` describes. */
export interface EventFilter {
  /** The event number or virtual time at which the list ends. */
  readonly until?: StopPoint | undefined;
  /**
   * A node, a message id, or a position such as `general#4`. A message is found by its id in operations, packets and
   * observations, but not in compressed or encrypted bytes.
   */
  readonly follow?: string | undefined;
}

export interface EventList {
  readonly rows: readonly TimelineRow[];
  /** The node names, in order of their ids. */
  readonly nodes: readonly string[];
  /** Whether the run was so long that its beginning is missing. */
  readonly isCutShort: boolean;
}

/**
 * Executes the run and lists its events in words. `violating` is the number of the violating event, if known.
 */
export function eventListOf(
  options: RunOptions,
  violating: number | undefined,
  { until, follow }: EventFilter,
): EventList {
  let entries: TraceEntry[] = [];
  const record = (entry: TraceEntry) => {
    entries.push(entry);
    if (entries.length >= 2 * keptEntries) entries = entries.slice(keptEntries);
  };
  const { nodeNames, secrets } = runCase({ ...options, tracer: { record } }, 'unjudged').details;
  const nodes = nodeNames.filter((name) => name !== undefined);
  const isFollowed = follow === undefined ? () => true : followFilter(follow, nodes, entries);
  const nameOf = (id: NodeId) => nodes[id - 1] ?? 'the environment';
  const rows = maskedEntries(entries, secrets)
    .filter((entry) => isUntil(entry, until) && isFollowed(entry))
    .map((entry) => eventRowOf(entry, nameOf, violating));
  return { rows, nodes, isCutShort: (entries[0]?.event ?? 0) > 1 };
}

export function isUntil({ event, atUs }: Pick<TraceEntry, 'event' | 'atUs'>, until: EventFilter['until']): boolean {
  if (until === undefined) return true;
  return 'event' in until ? event <= until.event : atUs <= until.atUs;
}

function followFilter(followed: string, nodes: readonly string[], entries: readonly TraceEntry[]) {
  const node = nodes.indexOf(followed) + 1;
  if (node > 0) return (entry: TraceEntry) => concernsNode(entry, node);
  const [, room, position] = /^(.+)#(\d+)$/.exec(followed) ?? [];
  if (room === undefined) return ({ detail }: TraceEntry) => mentions(detail, followed);
  const isAtPosition = ({ what, detail }: TraceEntry) => {
    const [where, reportedPosition] = what === 'observe' ? detail : [];
    return where === room && reportedPosition === Number(position);
  };
  const ids = new Set(entries.flatMap((entry) => (isAtPosition(entry) ? messageIdsIn(entry) : [])));
  return (entry: TraceEntry) => isAtPosition(entry) || [...ids].some((messageId) => mentions(entry.detail, messageId));
}

/** The ids of the messages in an `observe` entry. */
function messageIdsIn({ what, name, detail }: TraceEntry): readonly string[] {
  return what === 'observe' && (name === 'delivered' || name === 'applied') ? [detail[2].id] : [];
}

/** Whether an entry happens at the node, or on one of its links. `heal` concerns every node. */
function concernsNode(entry: TraceEntry, id: NodeId): boolean {
  return entry.other === id || entry.what === 'heal' || sidesOf(entry).some((side) => side.includes(id));
}
