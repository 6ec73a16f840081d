/** Explorations for tests: in this thread and with few seeds. */
import type { RunResult } from '../../src/run/index.ts';
import { defaultOptions, type ExplorationOptions, type ExplorePlan, explore } from '../../src/search/explore.ts';
import type { JobId, RunRequest } from '../../src/search/job.ts';
import { Deadline } from '../../src/search/load/deadline.ts';
import { type JudgedReport, judgeReport } from '../../src/search/verdicts.ts';
import { type PrepareOptions, prepareText } from './failures.ts';

export function optionsWith(given: Partial<ExplorationOptions> = {}): ExplorationOptions {
  return {
    ...defaultOptions,
    seeds: 3,
    selfCheckPpm: 0,
    shrinkRuns: 0,
    deadline: new Deadline(),
    ...given,
  };
}

/** Scenarios of a few messages, by name: the text behind what all of them have. */
export function planOf(texts: Readonly<Record<string, string>>, tried: PrepareOptions = {}): ExplorePlan {
  const scenarios = Object.entries(texts).map(([name, text]) => {
    return prepareText({ file: `${name}.yaml`, text: `${small}${text}` }, tried);
  });
  return { regressions: [], scenarios };
}

interface ObservedRun extends JobId {
  readonly result: RunResult;
}

/** The judged report, and the finished runs in the order of their jobs. */
export async function runExploration(
  plan: ExplorePlan,
  given: Partial<ExplorationOptions> = {},
): Promise<JudgedReport & { readonly runs: readonly ObservedRun[] }> {
  const runs: ObservedRun[] = [];
  const onRun = (result: RunResult, job: RunRequest) => {
    runs.push({ suite: job.suite, jobIndex: job.jobIndex, result });
    given.listener?.onRun?.(result, job);
  };
  const report = await explore(plan, optionsWith({ ...given, listener: { ...given.listener, onRun } }));
  runs.sort((one, other) => one.jobIndex - other.jobIndex || one.suite - other.suite);
  return { ...judgeReport(report), runs };
}

const small = `
summary: A few words.
topology: { clients: 2, rooms: 1 }
workload: { broadcasts: 4, every: 5ms }
`;
