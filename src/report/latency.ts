/** The line `Latency`: how long deliveries took, and which node had the most work. */

import type { PercentileResult } from '../checker/index.ts';
import type { FindingKey } from '../contract/finding-key.ts';
import type { PercentileDeadline } from '../contract/property.ts';
import type { Percentiles } from '../run/index.ts';
import { formatDuration } from '../scenario/index.ts';
import type { Counters } from '../search/totals/counters.ts';
import { formatCount, shortDuration } from './format.ts';
import { type Fact, fact } from './summary.ts';

/** A deadline counts only for a single run, because each search of a protocol draws deadlines of its own. */
export function hasLatencyFact({ runs, checked, busiestNode }: Counters): boolean {
  const hasPercentiles = checkedPercentiles(checked).length > 0;
  return busiestNode !== null || hasPercentiles || (runs === 1 && checked.deliveryDeadlineUs.min !== null);
}

/** Whether a failure with this finding shows the line too. */
export function isAboutTime({ key }: { readonly key: FindingKey }): boolean {
  return key.name === 'late' || key.name === 'stuck';
}

/** For several runs, each figure is the highest of any run. */
export function latencyFacts(counters: Counters): Fact[] {
  if (!hasLatencyFact(counters)) return [];
  const { runs, latencyUs, slowestDelivery, busiestNode } = counters;
  const times = percentilesText(latencyUs, checkedPercentiles(counters.checked));
  const clauses = [
    ...(slowestDelivery === null ? [] : [(runs > 1 ? 'in each run, ' : '') + times]),
    ...(busiestNode === null ? [] : [`the busiest node is ${busiestNode.node}, at ${loadText(busiestNode.busyPpm)}`]),
  ];
  return fact('Latency', clauses.length === 0 ? [] : [clauses.join('; '), ...deadlineLines(counters)]);
}

export function percentilesText({ p50, p99 }: Percentiles, deadlines: readonly PercentileDeadline[] = []): string {
  return `half within ${latencyText(p50, deadlines)}, 99% within ${latencyText(p99, deadlines)}`;
}

/** Has all digits near a deadline, so that 500.2ms does not seem to meet a limit of 500ms. */
export function latencyText(us: number, deadlines: readonly PercentileDeadline[]): string {
  const text = shortDuration(us);
  return deadlines.some(({ limitUs }) => shortDuration(limitUs) === text) ? formatDuration(us) : text;
}

/** In ascending order. For several runs, each result is that of the worst run. */
export function checkedPercentiles({ percentiles }: Counters['checked']): readonly PercentileResult[] {
  return Object.values(percentiles).filter((result) => result !== null);
}

/** Such as `99% within 500ms`. */
export function percentileClaims(deadlines: readonly PercentileDeadline[] = []): string[] {
  return deadlines.map(({ percent, limitUs }) => `${percent}% within ${formatDuration(limitUs)}`);
}

/** The line under `Checked`, if any percentile was checked. */
export function percentileLines(deadlines: readonly PercentileDeadline[] = []): string[] {
  return deadlines.length === 0 ? [] : [`of all deliveries, ${percentileClaims(deadlines).join(', ')}`];
}

/** Rounds down, so that only a saturated node has 100%. */
export function loadText(busyPpm: number): string {
  const percent = Math.floor(busyPpm / 10_000);
  return percent === 0 ? 'under 1%' : `${percent}%`;
}

/** Says how many deliveries have missed the deadline, if any have. That includes those that a fault exempts. */
export function deadlineLines({ runs, checked, deliveriesByDeadline }: Counters): string[] {
  const linesOf = (counts: DeadlineCounts, limit: string) => {
    if (counts.after === 0) return [];
    const share = `${percentWithinDeadline(counts)}% of the deliveries`;
    return [`${share} arrived within ${limit}, and ${formatCount(counts.after)} after it`];
  };
  const percentiles = checkedPercentiles(checked);
  const ofPercentiles = percentiles
    .flatMap((result) => linesOf(result, `the p${result.percent} limit`))
    .map((line) => (runs > 1 ? `in the worst run, ${line}` : line));
  return [
    ...ofPercentiles,
    ...linesOf(deliveriesByDeadline, percentiles.length > 0 ? 'the max limit' : 'the deadline'),
  ];
}

type DeadlineCounts = Counters['deliveriesByDeadline'] & { readonly percent?: number };

/** Rounds down to one decimal, or to two for `p99.99`, so that the share reaches `percent` only if that is met. */
export function percentWithinDeadline({ within, after, percent = 0 }: DeadlineCounts): number {
  const steps = percent > 99.9 ? 100 : 10;
  return Math.floor((100 * steps * within) / (within + after)) / steps;
}
