/**
 * Some entries of a trace, listed by node. A question that is asked for each connection, such as whether its process
 * has ended, must not scan all entries of the node: a server that redials has thousands of connections.
 */
import { partitionPoint } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import type { TraceEntry } from '../../simulator/index.ts';

export class NodeIndex {
  readonly #ofNodes = new Map<NodeId, number[]>();

  constructor(entries: readonly TraceEntry[], isListed: (entry: TraceEntry) => boolean) {
    for (const [index, entry] of entries.entries())
      if (isListed(entry)) this.#ofNodes.getOrInsertComputed(entry.node, () => []).push(index);
  }

  /** Returns the indices of the node's entries, from `fromIndex` to just before `endIndex`. */
  between(node: NodeId, fromIndex: number, endIndex: number): readonly number[] {
    const all = this.#ofNodes.get(node) ?? [];
    const placeOf = (bound: number) => partitionPoint(all, (index) => index < bound);
    return all.slice(placeOf(fromIndex), placeOf(endIndex));
  }
}
