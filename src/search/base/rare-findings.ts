/**
 * Judges the findings that did not recur, once all runs of the base are known. Until then they are waived, so no worker
 * or shard reports a failure that the final report would take back.
 */
import { itemAt } from '../../base/lists.ts';
import { distinctKeys, includesKey } from '../../contract/finding-key.ts';
import { judgeRareFindings } from '../../judge/base.ts';
import { firstFailures, keyOfFailure } from '../first-failures.ts';
import type { ExplorationResults } from '../results.ts';

/** The results of one shard stay unchanged, because the base may show a finding in another shard. */
export function withRareFindingsJudged(results: ExplorationResults): ExplorationResults {
  const { suites, runs, plans, recorded, shard } = results;
  if (!suites.some(({ hasBase }) => hasBase) || (shard?.of ?? 1) > 1) return results;
  const keysOfBases = suites.map((_, suite) => {
    const keys = runs.filter((ran) => ran.suite === suite).flatMap(({ result }) => result.base?.keys ?? []);
    return distinctKeys(keys.map((key) => ({ key })));
  });
  const keysFor = ({ suite }: { readonly suite: number }) => itemAt(keysOfBases, suite);
  const entries = new Set(firstFailures(recorded).map(keyOfFailure));
  return {
    ...results,
    runs: runs.map((ran) => ({ ...ran, result: judgeRareFindings(ran.result, keysFor(ran)) })),
    plans: plans.map((plan) => ({
      ...plan,
      outcomes: plan.outcomes.map((each) => judgeRareFindings(each, keysFor(plan))),
    })),
    recorded: recorded.flatMap((found) => {
      const { waivedAs, ...purpose } = found.purpose;
      if (waivedAs !== 'maybe-new') return found;
      const needsFile = !includesKey(keysFor(found), purpose.key) && !entries.has(keyOfFailure(found));
      return needsFile ? { ...found, purpose } : [];
    }),
  };
}
