/** Reduces the faults of a run to the bands of its chart. Their number does not grow with the size of the run. */
import { groupBy } from '../../base/lists.ts';
import type { FaultPeriod } from '../../checker/index.ts';
import type { FaultBand } from '../result.ts';
import { maxBuckets } from './time-buckets.ts';

const maxNames = 3;

/** Faults with one name share a band if they begin in the same of 256 steps, and either all end or none does. */
export function faultBandsOf(periods: readonly FaultPeriod[], endUs: number): readonly FaultBand[] {
  const inOrder = periods.toSorted((one, other) => one.startUs - other.startUs);
  const stepOf = (atUs: number) => Math.floor((maxBuckets * atUs) / (endUs + 1));
  const groups = groupBy(inOrder, (each) => `${each.name} ${stepOf(each.startUs)} ${each.endUs === null}`);
  return groups.map((group) => {
    const [{ name, startUs, endUs: firstEndUs }] = group;
    const nodes = [...new Set(group.flatMap(({ node }) => node ?? []))];
    const lastEndUs = group.reduce((latestUs, each) => Math.max(latestUs, each.endUs ?? 0), 0);
    return {
      name,
      nodes: nodes.slice(0, maxNames),
      nodeCount: nodes.length,
      startUs,
      endUs: firstEndUs === null ? null : lastEndUs,
    };
  });
}
