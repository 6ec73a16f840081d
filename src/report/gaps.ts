/** The gaps that a pass states in its first line, because many readers stop there. */

import { type JudgedScenario, unitOf } from '../search/verdicts.ts';
import { formatCount, pluralize } from './format.ts';

/** Returns texts such as `3 of 20 seeds inconclusive` and `1 known finding`, or none if the scenario has not passed. */
export function gapsOfPass(scenario: JudgedScenario): string[] {
  const { verdict, entries, base } = scenario;
  if (verdict !== 'passed') return [];
  const waived = ['known', 'old'].flatMap((wanted) => {
    const { length } = entries.filter(({ status }) => status === wanted);
    return length === 0 ? [] : pluralize(length, `${wanted} finding`);
  });
  const compared = base && `compared with ${pluralize(base.runs, base.isCached ? 'cached run' : 'run')} of the base`;
  return [...inconclusiveCounts(scenario), ...waived, ...(compared ? [compared] : [])];
}

function inconclusiveCounts(scenario: JudgedScenario): string[] {
  const { plan, tests, counters } = scenario;
  if (plan === null) return inconclusiveCount(counters.verdicts.inconclusive ?? 0, counters.runs, unitOf(scenario));
  const ran = tests.filter(({ hasRun }) => hasRun);
  const { count, inconclusive } = counters.randomRuns;
  return [
    ...inconclusiveCount(ran.filter(({ verdict }) => verdict === 'inconclusive').length, ran.length, 'test'),
    ...inconclusiveCount(inconclusive.count, count, 'random run'),
  ];
}

function inconclusiveCount(count: number, total: number, noun: string): string[] {
  return count === 0 ? [] : [`${formatCount(count)} of ${pluralize(total, noun)} inconclusive`];
}
