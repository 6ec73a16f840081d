/**
 * A second, simple implementation of the invariants, and of the memberships that a log makes exact. The oracle in
 * `messages/` has the checks that need no positions.
 * It looks at a whole history at once, keeps no state, and shares no code with `src/checker`.
 */
import { allOrNothingBreaches } from './all-or-nothing.ts';
import { boundedLatencyBreaches } from './bounded-latency.ts';
import { exactlyOnceBreaches } from './exactly-once.ts';
import type { History } from './facts.ts';
import { HistoryView } from './history-view.ts';
import { livenessBreaches } from './liveness.ts';
import { noStaleReadsBreaches } from './no-stale-reads.ts';
import { oneLeaderBreaches } from './one-leader.ts';
import { orderedBreaches } from './ordered.ts';
import { persistedBreaches } from './persisted.ts';

type Oracle = (view: HistoryView) => Iterable<string>;

/** By the name of the property. */
export const oracles: ReadonlyMap<string, Oracle> = new Map<string, Oracle>([
  ['ordered', orderedBreaches],
  ['exactly-once', exactlyOnceBreaches],
  ['all-or-nothing', allOrNothingBreaches],
  ['persisted', persistedBreaches],
  ['no-stale-reads', noStaleReadsBreaches],
  ['liveness', livenessBreaches],
  ['bounded-latency', boundedLatencyBreaches],
  ['one-leader', oneLeaderBreaches],
]);

/** The violations of each broken guarantee, in sentences. */
export function oracleViolations(history: History): ReadonlyMap<string, readonly string[]> {
  const view = new HistoryView(history);
  const all = new Map<string, readonly string[]>();
  for (const [name, oracle] of oracles) {
    const found = [...new Set(oracle(view))];
    if (found.length > 0) all.set(name, found);
  }
  return all;
}
