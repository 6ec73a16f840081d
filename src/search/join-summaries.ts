/** Joins explorations of different suites that ran one after another, as those of `tutti run` do. */

import { toolVersion } from '../base/installation/version.ts';
import { incomplete, merge } from '../judge/index.ts';
import { numbered } from './failure-entries.ts';
import type { ExplorationResults } from './results.ts';
import { coverageOf, type ExplorationSummary } from './summary.ts';

export function joinSummaries(
  summaries: readonly ExplorationSummary[],
  { ended, timing }: Pick<ExplorationResults, 'ended' | 'timing'>,
): ExplorationSummary {
  const parts: ExplorationResults[] = [];
  let offset = 0;
  for (const { results } of summaries) {
    parts.push(withShiftedSuites(results, offset));
    offset += results.suites.length;
  }
  const results: ExplorationResults = {
    toolVersion,
    fingerprint: parts.map((part) => part.fingerprint).join(),
    suites: parts.flatMap((part) => part.suites),
    isTimeLimited: false,
    plans: [],
    shard: undefined,
    runs: parts.flatMap((part) => part.runs),
    runsWithoutResult: parts.flatMap((part) => part.runsWithoutResult),
    runsCutOff: parts.flatMap((part) => part.runsCutOff),
    recorded: parts.flatMap((part) => part.recorded),
    errors: parts.flatMap((part) => part.errors),
    suitesEndedByError: parts.flatMap((part) => part.suitesEndedByError),
    runsNotStarted: parts.reduce((total, part) => total + part.runsNotStarted, 0),
    bug: parts.find((part) => part.bug !== undefined)?.bug,
    ended,
    timing,
  };
  return {
    ...merge(...summaries, { questions: ended === 'done' ? [] : [incomplete] }),
    results,
    batches: summaries.flatMap(({ batches }) => batches),
    failures: numbered(summaries.flatMap(({ failures }) => failures)),
    // A few chosen runs cannot show that an entry is stale.
    known: summaries.flatMap(({ known }) => known).filter(({ seeds }) => seeds.length > 0),
    allowedExits: summaries.flatMap(({ allowedExits }) => allowedExits),
    coverage: coverageOf(results),
    tables: [],
  };
}

function withShiftedSuites(results: ExplorationResults, offset: number): ExplorationResults {
  const shifted = <Item extends { suite: number }>(item: Item) => ({ ...item, suite: item.suite + offset });
  return {
    ...results,
    runs: results.runs.map(shifted),
    runsWithoutResult: results.runsWithoutResult.map(shifted),
    runsCutOff: results.runsCutOff.map(shifted),
    recorded: results.recorded.map(shifted),
    suitesEndedByError: results.suitesEndedByError.map((suite) => suite + offset),
  };
}
