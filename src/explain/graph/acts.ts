/** Finds the writes of a node, and the event that it was handling. */
import type { NodeId } from '../../contract/index.ts';
import { isEvent } from '../trace/event-list.ts';
import type { Transfer } from '../trace/transfers.ts';
import type { HopGraph } from './hop-graph.ts';

export function writesOf(graph: HopGraph, node: NodeId, fromIndex: number, endIndex: number): readonly Transfer[] {
  return graph.indicesOf(node, fromIndex, endIndex).flatMap((index) => graph.writtenAt(index) ?? []);
}

/** Returns the index of the trace entry that triggers an event: the packet, timer or request that the node handles. */
export function triggerOf(graph: HopGraph, event: number): number | undefined {
  for (let index = graph.endOf(event - 1); graph.entries[index]?.event === event; index++)
    if (isEvent(graph.at(index))) return index;
  return undefined;
}
