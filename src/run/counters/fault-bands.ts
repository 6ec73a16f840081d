/** Reduces the faults of a run to the bands of its chart. Their number does not grow with the size of the run. */
import { groupBy, itemAt } from '../../base/lists.ts';
import type { FaultPeriod } from '../../checker/index.ts';
import type { FaultBand } from '../result.ts';
import { maxBuckets } from './time-buckets.ts';

const maxNames = 3;
/** A fault class with more bands than this is drawn less exactly. */
const maxExactBands = 32;

/**
 * Faults with one name share a band if they begin and end together. If that gives too many bands, they share one if
 * they begin in the same of 256 buckets, and either all end or none does.
 */
export function faultBandsOf(periods: readonly FaultPeriod[], endUs: number): readonly FaultBand[] {
  const inOrder = periods.toSorted((one, other) => one.startUs - other.startUs);
  const bucketOf = (atUs: number) => Math.floor((maxBuckets * atUs) / (endUs + 1));
  const groups = groupBy(inOrder, ({ name }) => name).flatMap((ofName) => {
    const exact = groupBy(ofName, (each) => `${each.startUs} ${each.endUs}`);
    if (exact.length <= maxExactBands) return exact;
    return groupBy(ofName, (each) => `${bucketOf(each.startUs)} ${each.endUs === null}`);
  });
  return groups.map(bandOf).sort((one, other) => one.startUs - other.startUs);
}

function bandOf(group: readonly FaultPeriod[]): FaultBand {
  const { name, startUs, endUs } = itemAt(group, 0);
  const nodes = [...new Set(group.flatMap(({ node }) => node ?? []))];
  const lastEndUs = group.reduce((latestUs, each) => Math.max(latestUs, each.endUs ?? 0), 0);
  const isMerged = group.some((each) => each.startUs !== startUs || each.endUs !== endUs);
  return {
    name,
    nodes: nodes.slice(0, maxNames),
    nodeCount: nodes.length,
    startUs,
    endUs: endUs === null ? null : lastEndUs,
    ...(isMerged && { isMerged }),
  };
}
