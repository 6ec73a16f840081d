/** The gaps that a pass states in its first line, because many readers stop there. */

import { distinctKeys } from '../contract/finding-key.ts';
import type { Judgement } from '../judge/index.ts';
import type { Batch } from '../run/index.ts';
import type { PlanTable } from '../search/plan-table.ts';
import { formatCount, pluralize } from './format.ts';

/**
 * Returns texts such as `3 of 20 seeds inconclusive` and `1 known finding`, or none if the batch has not passed. For a
 * scenario with a test plan, `ofPlan` replaces the count of runs.
 */
export function gapsOfPass({ verdict, findings, runs, unit }: Batch, ofPlan?: readonly string[]): string[] {
  if (verdict !== 'passed') return [];
  const waivedCount = (by: 'known' | 'base', noun: string) => {
    const keys = distinctKeys(findings.filter(({ waiver, causedBy }) => waiver?.by === by && !causedBy?.isCertain));
    return keys.length === 0 ? [] : [pluralize(keys.length, noun)];
  };
  return [
    ...(ofPlan ?? inconclusiveCount(runs, unit)),
    ...waivedCount('known', 'known finding'),
    ...waivedCount('base', 'existing finding'),
  ];
}

export function inconclusiveCounts({ tests, randomRuns }: PlanTable): string[] {
  const ran = tests.filter(({ hasRun }) => hasRun);
  return [...inconclusiveCount(ran, 'test'), ...inconclusiveCount(randomRuns, 'random run')];
}

function inconclusiveCount(results: readonly Judgement[], noun: string): string[] {
  const count = results.filter(({ verdict }) => verdict === 'inconclusive').length;
  return count === 0 ? [] : [`${formatCount(count)} of ${pluralize(results.length, noun)} inconclusive`];
}
