/** The oracle for **one-leader**. */
import type { HistoryView } from './history-view.ts';

/** "at most one leader per shard and epoch" */
export function* oneLeaderBreaches(view: HistoryView): Generator<string> {
  const reports = view.of('becameLeader');
  for (const { node, shard, epoch } of reports) {
    const other = reports.find((each) => each.shard === shard && each.epoch === epoch && each.node !== node);
    if (other !== undefined) yield `${view.name(node)} and ${view.name(other.node)} led in epoch ${epoch}`;
  }
}
