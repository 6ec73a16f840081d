/** The history of a replica: each change of its `state()`, each crash and each restart, with the event that caused it. */
import { itemAt, lastOf } from '../../base/lists.ts';
import type { NodeId, RoomId } from '../../contract/index.ts';
import { eventKinds, isStateRecord, type TraceEntry } from '../../simulator/index.ts';
import type { HopGraph, MessagePath } from '../graph/hop-graph.ts';
import { isUnreadState, namesAny, stateDropsOf } from '../graph/states.ts';
import { isEvent } from '../trace/event-list.ts';
import { promptUs } from '../trace/transfer-text.ts';

export interface Transition {
  readonly kind: 'start' | 'change' | 'crash';
  readonly node: NodeId;
  readonly index: number;
  /** The state afterwards. For a crash, the last state before it. */
  readonly state: unknown;
  /** For a restart, the end of the previous process. */
  readonly crash?: Transition | undefined;
}

export type TransitionHistory = readonly Transition[];

/** Begins after the last gap in the node's states. `room` selects one of the states of a node that runs a peer for each of several rooms. */
export function historyOf(graph: HopGraph, node: NodeId, endIndex: number, room?: RoomId): TransitionHistory {
  const history: Transition[] = [];
  const indices = graph.indicesOf(node, 0, endIndex);
  const gap = indices.findLastIndex((index) => isUnreadState(graph.at(index)));
  for (const index of indices.slice(gap + 1)) {
    const { what, detail } = graph.at(index);
    if (eventKinds[what].endsProcess) dropUnfinishedStart(history);
    const last = history.at(-1);
    const isUp = last !== undefined && last.kind !== 'crash';
    if (eventKinds[what].endsProcess && isUp) history.push({ kind: 'crash', node, index, state: last.state });
    if (what !== 'state') continue;
    const state = room !== undefined && isStateRecord(detail) ? (detail[room] ?? detail) : detail;
    if (isUp && state === last.state) continue;
    // A process reads its disk in several events. Only the state after the last one shows what has survived.
    const isLoading = last?.kind === 'start' && graph.at(originIndexOf(graph, index)).what === 'boot';
    if (isLoading) history.pop();
    const isAfterGap = gap >= 0 && last === undefined && graph.at(handlerOf(graph, index)).what !== 'boot';
    if ((isUp && !isLoading) || isAfterGap) history.push({ kind: 'change', node, index, state });
    else history.push({ kind: 'start', node, index, state, crash: history.at(-1) });
  }
  dropUnfinishedStart(history);
  // A process that starts asynchronously gets a `state` method, even if its handlers turn out to have none.
  return history.every(({ state }) => state === null) ? [] : history;
}

/** A process that lacks fields of its predecessor may still be reading its disk, so its state proves no loss. */
function dropUnfinishedStart(history: Transition[]): void {
  const sizeOf = (state: unknown) => (isStateRecord(state) ? Object.keys(state).length : 0);
  const last = history.at(-1);
  if (sizeOf(last?.state) < sizeOf(last?.crash?.state)) history.pop();
}

/** Returns the packet, timer, request or boot that led to the entry, directly or through disk calls and departures. */
export function originIndexOf(graph: HopGraph, index: number): number {
  let origin = handlerOf(graph, index);
  while (['disk', 'departure'].includes(graph.at(origin).what)) {
    const { node, cause } = graph.at(origin);
    const earlier = lastEventAt(graph, node, graph.endOf(cause) - 1) ?? origin;
    if (earlier >= origin) break;
    origin = earlier;
  }
  return origin;
}

/** Returns the event that the entry's node is handling. Its number may differ, if it has triggered a fault elsewhere. */
export function handlerOf(graph: HopGraph, index: number): number {
  return lastEventAt(graph, graph.at(index).node, index) ?? index;
}

function lastEventAt(graph: HopGraph, node: NodeId, lastIndex: number): number | undefined {
  for (let index = lastIndex; index >= 0; index--)
    if (graph.at(index).node === node && isEvent(graph.at(index))) return index;
  return undefined;
}

/** Returns the send of the packet that led to the entry. */
export function sendOf(graph: HopGraph, index: number): number | undefined {
  return graph.readAt(originIndexOf(graph, index))[0]?.index;
}

/** Whether a delayed packet led to the entry. */
export function isLate(graph: HopGraph, index: number): boolean {
  const origin = originIndexOf(graph, index);
  return graph.timeOf(origin) - graph.timeOf(sendOf(graph, index) ?? origin) > promptUs;
}

/** Whether the entry is a crash inside a handler. The trace has no state after that handler. */
export function isInterruption(entry: TraceEntry): boolean {
  return 'interruption' in entry && entry.interruption !== undefined;
}

/** The transitions at which a message enters the states of replicas, and at which they lose it, in trace order. */
export interface Presence {
  readonly gains: TransitionHistory;
  readonly losses: TransitionHistory;
}

export function presenceOf(graph: HopGraph, histories: readonly TransitionHistory[], path: MessagePath): Presence {
  const gains: Transition[] = [];
  const losses: Transition[] = [];
  for (const history of histories) {
    const drops = stateDropsOf(graph, path, itemAt(history, 0).node, lastOf(history).index + 1);
    let hadMessage = false;
    for (const transition of history.filter(({ index }) => index > path.sentIndex)) {
      const hasMessage = namesAny(graph, transition.state, [path.id]);
      const isForgotten = transition.kind === 'start' && hadMessage && !hasMessage;
      if (hasMessage && !hadMessage) gains.push(transition);
      if (isForgotten || drops.includes(transition.index)) losses.push(transition);
      hadMessage = hasMessage;
    }
  }
  return { gains: gains.sort(byIndex), losses: losses.sort(byIndex) };
}

export function byIndex(one: Transition, other: Transition): number {
  return one.index - other.index;
}
