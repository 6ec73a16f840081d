/** The line `Latency`: how long deliveries took, and which node had the most work. */

import type { FindingKey } from '../contract/finding-key.ts';
import type { Percentiles } from '../run/index.ts';
import type { Counters } from '../search/totals/counters.ts';
import { formatCount, shortDuration } from './format.ts';
import { type Fact, fact } from './summary.ts';

/** A deadline counts only for a single run, because each search of a protocol draws deadlines of its own. */
export function hasLatencyFact({ runs, checked, busiestNode }: Counters): boolean {
  return busiestNode !== null || (runs === 1 && checked.deliveryDeadlineUs.min !== null);
}

/** Whether a failure with this finding shows the line too. */
export function isAboutTime({ key }: { readonly key: FindingKey }): boolean {
  return key.name === 'late' || key.name === 'stuck';
}

/** For several runs, each figure is the highest of any run. */
export function latencyFacts(counters: Counters): Fact[] {
  if (!hasLatencyFact(counters)) return [];
  const { runs, latencyUs, slowestDelivery, busiestNode } = counters;
  const clauses = [
    ...(slowestDelivery === null ? [] : [(runs > 1 ? 'in each run, ' : '') + percentilesText(latencyUs)]),
    ...(busiestNode === null ? [] : [`the busiest node is ${busiestNode.node}, at ${loadText(busiestNode.busyPpm)}`]),
  ];
  return fact('Latency', clauses.length === 0 ? [] : [clauses.join('; '), ...deadlineLines(counters)]);
}

export function percentilesText({ p50, p99 }: Percentiles): string {
  return `half within ${shortDuration(p50)}, 99% within ${shortDuration(p99)}`;
}

/** Rounds down, so that only a saturated node has 100%. */
export function loadText(busyPpm: number): string {
  const percent = Math.floor(busyPpm / 10_000);
  return percent === 0 ? 'under 1%' : `${percent}%`;
}

/** Says how many deliveries have missed the deadline, if any have. That includes those that a fault exempts. */
export function deadlineLines({ deliveriesByDeadline }: Counters): string[] {
  const { after } = deliveriesByDeadline;
  if (after === 0) return [];
  const percent = percentWithinDeadline(deliveriesByDeadline);
  return [`${percent}% of the deliveries arrived within the deadline, and ${formatCount(after)} after it`];
}

/** Rounds down to one decimal. */
export function percentWithinDeadline({ within, after }: Counters['deliveriesByDeadline']): number {
  return Math.floor((1_000 * within) / (within + after)) / 10;
}
