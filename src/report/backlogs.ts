/** Formats the event backlogs of programs that have a `capacity` limit. */

import type { Backlog } from '../run/index.ts';
import { formatCount, shortDuration } from './format.ts';
import { type Column, columnWidths, formatRow } from './width.ts';

/** A shorter busy period is not reported, because it cannot explain a delay. */
const minBusyUs = 1_000_000;

/** Returns the backlog of the node that ran at full capacity for longest, or undefined if none did for `minBusyUs`. */
function busiestOf(backlogs: readonly Backlog[]): Backlog | undefined {
  const [busiest] = backlogs.toSorted((one, other) => other.busyUs - one.busyUs);
  return busiest !== undefined && busiest.busyUs >= minBusyUs ? busiest : undefined;
}

function describe({ node, capacity, busyUs }: Backlog): string {
  return `${node} was at its capacity of ${formatCount(capacity)} events per second for ${shortDuration(busyUs)}`;
}

/** Says for how long the busiest node was saturated. The line `Latency` has the load of a node that never was. */
export function capacityLines(backlogs: readonly Backlog[]): string[] {
  const busiest = busiestOf(backlogs);
  return busiest === undefined ? [] : [describe(busiest)];
}

/**
 * Returns a table that shows how many events waited for the busiest program at each sampled time. Returns no lines if
 * no program was overloaded.
 */
export function backlogLines(backlogs: readonly Backlog[]): string[] {
  const busiest = busiestOf(backlogs);
  if (busiest === undefined) return [];
  const { node, samples } = busiest;
  const clients = Math.max(...samples.map(({ subscribed, unsubscribed }) => subscribed + unsubscribed));
  const times = ['at', ...samples.map(({ atUs }) => `${Math.floor(atUs / 1_000_000)}s`)];
  const waiting = [`events waiting for ${node}`, ...samples.map((sample) => formatCount(sample.waiting))];
  const back = [
    `clients subscribed, of ${formatCount(clients)}`,
    ...samples.map((each) => formatCount(each.subscribed)),
  ];
  const rows = clients === 0 ? [times, waiting] : [times, waiting, back];
  const columns = times.map((_, index): Column => ({ align: index === 0 ? 'left' : 'right' }));
  return rows.map((row) => formatRow(row, columnWidths(rows), columns));
}
