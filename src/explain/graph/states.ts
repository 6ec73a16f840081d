/** Tracks a message in the `state()` of a protocol's node. */
import type { MessageId, NodeId } from '../../contract/index.ts';
import { mentions } from '../../run/mentions.ts';
import { eventKinds, isStateRecord, type TraceEntry, unreadState } from '../../simulator/index.ts';
import { dropsItem, stateChanges } from '../trace/state-changes.ts';
import type { HopGraph, MessagePath } from './hop-graph.ts';

/** A period in which one field of a state has the message. */
export interface Stay {
  readonly field: string;
  readonly fromIndex: number;
  /** Whether an omitted part of the field may have had the message before `fromIndex`. */
  readonly mayBeOlder: boolean;
  /** The first state in which a list of the field has the message twice. */
  twiceIndex?: number;
  /** The state that lacks the message, or the end of the process. */
  endIndex?: number;
  /** The last state that shows the message, if the trace cannot tell how long it has stayed after that. */
  lastSeenIndex?: number;
  /** The entries that follow handlers whose states the trace lacks. A change there may have happened earlier. */
  readonly afterGaps: ReadonlySet<number>;
}

export function isUnreadState({ what, detail }: TraceEntry): boolean {
  return what === 'state' && detail === unreadState;
}

/**
 * A large state has placeholders, so a message has left a field only if the snapshots prove that. If it may have moved
 * into an omitted part, its stay has no known end.
 */
export function staysOf(graph: HopGraph, path: MessagePath, node: NodeId, endIndex: number): Stay[] {
  const { id, sentIndex } = path;
  const stays: Stay[] = [];
  const open = new Map<string, Stay>();
  let previous = new Map<string, unknown>();
  let previousIndex = sentIndex;
  const afterGaps = new Set<number>();
  // A trace has the state after the first handler that names a message which it follows.
  let isInGap = graph.lacksStartOf(path);
  for (const index of graph.indicesOf(node, sentIndex, endIndex)) {
    const { what, detail } = graph.at(index);
    const { endsProcess } = eventKinds[what];
    if (what !== 'state' && !endsProcess) continue;
    if (isInGap) afterGaps.add(index);
    isInGap = isUnreadState(graph.at(index));
    if (isInGap) continue;
    const fields = endsProcess ? new Map<string, unknown>() : fieldsOf(detail);
    for (const [field, stay] of open) {
      const before = previous.get(field);
      const after = fields.get(field);
      if (before === after || namesAny(graph, after, [id])) continue;
      if (endsProcess || hasLeft(graph, id, before, after)) stay.endIndex = index;
      else stay.lastSeenIndex = previousIndex;
      open.delete(field);
    }
    for (const [field, value] of fields) {
      if (value === previous.get(field) || !namesAny(graph, value, [id])) continue;
      const wasHidden = !open.has(field) && stays.findLast((each) => each.field === field)?.lastSeenIndex !== undefined;
      // The message may only have come back into view, unless the snapshots prove that the field has gained it.
      const mayBeOlder = wasHidden && !hasLeft(graph, id, value, previous.get(field));
      const stay = open.getOrInsertComputed(field, (): Stay => ({ field, fromIndex: index, mayBeOlder, afterGaps }));
      if (stay.fromIndex === index) stays.push(stay);
      if (isListedTwice(graph, id, value)) stay.twiceIndex ??= index;
    }
    previous = fields;
    previousIndex = index;
  }
  if (isInGap) for (const stay of open.values()) stay.lastSeenIndex = previousIndex;
  return stays;
}

function fieldsOf(state: unknown): Map<string, unknown> {
  return new Map(isStateRecord(state) ? Object.entries(state) : [['state()', state]]);
}

export function namesAny(graph: HopGraph, value: unknown, ids: readonly MessageId[]): boolean {
  const text = JSON.stringify(value) ?? '';
  return ids.some((id) => text.includes(id) && graph.idsIn(text).includes(id));
}

const jsonString = /"(?:[^"\\]|\\.)*"/g;

/** Whether `after`, which does not show the message, is known to lack it. */
function hasLeft(graph: HopGraph, id: MessageId, before: unknown, after: unknown): boolean {
  // An item may have more than the id, as in `term 2: c1-7`.
  const texts = (JSON.stringify(before)?.match(jsonString) ?? []).map((text): string => JSON.parse(text));
  const item = texts.find((text) => graph.idsIn(text).includes(id));
  return item !== undefined && stateChanges(before, after).some((change) => dropsItem(change, item));
}

function isListedTwice(graph: HopGraph, id: MessageId, value: unknown): boolean {
  if (Array.isArray(value)) return value.filter((item) => namesAny(graph, item, [id])).length > 1;
  return isStateRecord(value) && Object.values(value).some((inner) => isListedTwice(graph, id, inner));
}

/** The states in which a running process has removed the message from a field, without having used it. */
export function stateDropsOf(graph: HopGraph, path: MessagePath, node: NodeId, endIndex: number): readonly number[] {
  const stays = staysOf(graph, path, node, endIndex);
  const isMoved = (index: number) => stays.some(({ fromIndex }) => fromIndex === index);
  return stays
    .flatMap(({ endIndex: index, afterGaps }) => (index === undefined || afterGaps.has(index) ? [] : index))
    .filter((index) => graph.at(index).what === 'state' && !isMoved(index) && !isDoneWith(graph, path, index));
}

/**
 * Whether the node applied or forwarded the message in this event. Removing the message from a queue is then normal,
 * and not a loss.
 */
function isDoneWith(graph: HopGraph, { id }: MessagePath, stateIndex: number): boolean {
  const { node, event } = graph.at(stateIndex);
  return graph.indicesOf(node, graph.endOf(event - 1), stateIndex).some((index) => {
    const { what, detail } = graph.at(index);
    return ['observe', 'send', 'lost'].includes(what) && mentions(detail, id);
  });
}
