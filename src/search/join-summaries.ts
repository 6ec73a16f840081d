/** Joins explorations of different test cases that ran one after another, as those of `tutti run` do. */

import { toolVersion } from '../installation/version.ts';
import { incomplete, merge } from '../judge/index.ts';
import type { ExplorationResults } from './results.ts';
import { coverageOf, type ExplorationSummary } from './summary.ts';

export function joinSummaries(
  summaries: readonly ExplorationSummary[],
  { ended, timing }: Pick<ExplorationResults, 'ended' | 'timing'>,
): ExplorationSummary {
  const parts: ExplorationResults[] = [];
  let offset = 0;
  for (const { results } of summaries) {
    parts.push(withShiftedTestCases(results, offset));
    offset += results.testCases.length;
  }
  const results: ExplorationResults = {
    toolVersion,
    fingerprint: parts.map((part) => part.fingerprint).join(),
    testCases: parts.flatMap((part) => part.testCases),
    isTimeLimited: false,
    plans: [],
    shard: undefined,
    runs: parts.flatMap((part) => part.runs),
    runsWithoutResult: parts.flatMap((part) => part.runsWithoutResult),
    runsCutOff: parts.flatMap((part) => part.runsCutOff),
    recorded: parts.flatMap((part) => part.recorded),
    errors: parts.flatMap((part) => part.errors),
    testCasesEndedByError: parts.flatMap((part) => part.testCasesEndedByError),
    runsNotStarted: parts.reduce((total, part) => total + part.runsNotStarted, 0),
    bug: parts.find((part) => part.bug !== undefined)?.bug,
    ended,
    timing,
  };
  return {
    ...merge(...summaries, { questions: ended === 'done' ? [] : [incomplete] }),
    results,
    batches: summaries.flatMap(({ batches }) => batches),
    failures: summaries.flatMap(({ failures }) => failures),
    known: summaries.flatMap(({ known }) => known),
    allowedExits: summaries.flatMap(({ allowedExits }) => allowedExits),
    coverage: coverageOf(results),
    tables: [],
  };
}

function withShiftedTestCases(results: ExplorationResults, offset: number): ExplorationResults {
  const shifted = <Item extends { testCase: number }>(item: Item) => ({ ...item, testCase: item.testCase + offset });
  return {
    ...results,
    runs: results.runs.map(shifted),
    runsWithoutResult: results.runsWithoutResult.map(shifted),
    runsCutOff: results.runsCutOff.map(shifted),
    recorded: results.recorded.map(shifted),
    testCasesEndedByError: results.testCasesEndedByError.map((testCase) => testCase + offset),
  };
}
