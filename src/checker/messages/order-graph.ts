/**
 * The graph that checks total order. Each pair of consecutive deliveries at a receiver is an edge, and a total order
 * exists as long as the graph has no cycle. Each message has a topological rank, so adding an edge that agrees with the
 * ranks needs no search.
 */
import { assert, defined } from '../../base/assert.ts';
import { itemAt } from '../../base/lists.ts';
import type { MessageRecord, RoomRecord } from './records.ts';

/** The distance between the topological ranks of new messages. It leaves room to insert messages between them later. */
const rankGap = 1024;

export function removeEdges({ messages }: RoomRecord): void {
  for (const message of messages) {
    message.predecessors = [];
    message.successors = [];
  }
}

export function assignRank(message: MessageRecord, previous: MessageRecord | undefined): void {
  const { room } = message;
  const isInside = previous !== undefined && previous.rank < room.maxRank;
  message.rank = isInside ? previous.rank + 1 : room.maxRank + rankGap;
  room.maxRank = Math.max(room.maxRank, message.rank);
}

/** Returns false, and changes nothing, if the edge would close a cycle. */
export function addEdge(from: MessageRecord, to: MessageRecord): boolean {
  if (from.successors.includes(to)) return true;
  if (to.rank <= from.rank && !rerank(from, to)) return false;
  assert(from.rank < to.rank, 'ranks sort the order graph');
  from.successors = from.successors.concat(to);
  to.predecessors = to.predecessors.concat(from);
  return true;
}

/** Raises the rank of `to` or lowers that of `from`, whichever moves fewer messages. Returns false on a cycle. */
function rerank(from: MessageRecord, to: MessageRecord): boolean {
  const searches = [shiftedRanks(from, to, 1), shiftedRanks(to, from, -1)];
  for (let nth = 0; ; nth++) {
    const next = itemAt(searches, nth % 2).next();
    if (!next.done) continue;
    for (const [message, rank] of next.value ?? []) {
      message.rank = rank;
      message.room.maxRank = Math.max(message.room.maxRank, rank);
    }
    return next.value !== undefined;
  }
}

/**
 * Computes the new topological ranks that move the message `moved` past `fixed`. Returns undefined if `fixed` would
 * have to move too, which means a cycle. Yields after each message, so that the caller can interleave two searches.
 */
function* shiftedRanks(
  fixed: MessageRecord,
  moved: MessageRecord,
  direction: 1 | -1,
): Generator<void, ReadonlyMap<MessageRecord, number> | undefined> {
  const ranks = new Map([[moved, fixed.rank + direction]]);
  const queue = new Set([moved]);
  for (const message of queue) {
    queue.delete(message);
    const rank = defined(ranks.get(message), 'the rank of a queued message');
    for (const neighbor of direction === 1 ? message.successors : message.predecessors) {
      if (neighbor === fixed) return undefined;
      if (((ranks.get(neighbor) ?? neighbor.rank) - rank) * direction > 0) continue;
      ranks.set(neighbor, rank + direction);
      queue.add(neighbor);
    }
    yield;
  }
  return ranks;
}

/** Returns the roots and all messages reachable from them in the order graph, up to the rank `maxRank`. */
export function descendantsOf(roots: Iterable<MessageRecord>, maxRank: number): ReadonlySet<MessageRecord> {
  const found = new Set(roots);
  for (const { successors } of found) for (const next of successors) if (next.rank <= maxRank) found.add(next);
  return found;
}
