/** The oracle for **bounded-latency**, as far as histories go: time runs out for everything at once, in the end. */
import type { HistoryView } from './history-view.ts';

/** Every violation, in a sentence. */
export function* boundedLatencyBreaches(view: HistoryView): Generator<string> {
  const overdue = view.first('overdue');
  for (const client of view.clients) {
    // "being connected is itself due: … for every client after heal"
    const ends = [...view.of('disconnected'), ...view.of('crashed'), ...view.of('booted')];
    const end = Math.max(-1, ...ends.filter(({ node, at }) => node === client && at < overdue).map(({ at }) => at));
    const isConnected = view.of('connected').some(({ node, at }) => node === client && end < at && at < overdue);
    if (!isConnected) yield `${view.name(client)} is not connected`;
  }
}
