/** The base's own search. It only counts findings, so it has no regression tests, shrinking or self-check. */

import { defined } from '../../base/assert.ts';
import { itemAt } from '../../base/lists.ts';
import type { RunResult } from '../../run/index.ts';
import { InputError } from '../../scenario/errors.ts';
import { weakerClaims } from '../../scenario/weaker-claims.ts';
import type { SharedOptions } from '../base-revision.ts';
import { defaultOptions, type ExploredScenario, explore } from '../explore.ts';
import { Deadline } from '../load/deadline.ts';
import { fingerprintOf } from '../load/fingerprint.ts';
import { partHashesOf } from '../load/system-parts.ts';
import type { BaseResults, ScenarioReport } from '../report.ts';
import { type Report, searchedFindingsOf } from '../report.ts';
import { setV8Flags } from '../workers/engine-options.ts';
import { ReportCache } from './cache.ts';
import { checkIsolation } from './checkouts.ts';
import { loadBase, pathsOfCode, type ScenarioPair } from './load.ts';

export interface SearchRequest {
  readonly kind: 'search';
  readonly pairs: readonly ScenarioPair[];
  readonly options: SharedOptions;
  readonly workers: number;
  readonly finishesIfHealed: boolean;
  /** The time until the deadline. Each process has its own clock. */
  readonly leftMs: number;
}

export async function searchBase(request: SearchRequest, onRun: () => void): Promise<readonly BaseResults[]> {
  const loaded = request.pairs.map(loadBase);
  const prepared = loaded.map((each) => each.prepared);
  const cache = new ReportCache(prepared, request.options);
  const checked = (results: SearchResults, index: number): BaseResults => {
    const { checkouts, change } = itemAt(request.pairs, index);
    const { input, prepared: base } = itemAt(loaded, index);
    checkIsolation(pathsOfCode(defined(results.code ?? undefined, 'the tested code'), base), checkouts);
    return {
      ...results,
      known: base.scenario.known,
      weakerClaims: weakerClaims(base.scenario, change.scenario),
      hasScenario: true,
      // The text lacks what the scenario takes from a compose file.
      scenarioHash: fingerprintOf([['', JSON.stringify([input.text, partHashesOf(base)])]]),
    };
  };
  const cached = cache.read();
  if (cached !== undefined) return cached.map(checked);
  let lacksMemory = false;
  const { scenarios, ended, isTimeLimited } = await search(loaded, request, ({ limit }) => {
    lacksMemory ||= limit?.key === 'memory';
    onRun();
  });
  const results = scenarios.map(resultsOf).map(checked);
  const lacksTime = ended !== 'done' || isTimeLimited || scenarios.some(({ unfinished }) => unfinished.length > 0);
  if (!lacksTime && !lacksMemory) cache.write(results);
  return results;
}

type SearchResults = Omit<BaseResults, 'known' | 'weakerClaims' | 'hasScenario' | 'scenarioHash'>;

function resultsOf(scenario: ScenarioReport): SearchResults {
  const { counters, code } = scenario;
  return { ...searchedFindingsOf(scenario), runs: counters.runs, isCached: false, code };
}

async function search(
  scenarios: readonly ExploredScenario[],
  { options, workers, finishesIfHealed, leftMs }: SearchRequest,
  onRun: (result: RunResult) => void,
): Promise<Report> {
  setV8Flags(scenarios.map(({ prepared }) => prepared.code.cost));
  const report = await explore(
    { regressions: [], scenarios },
    {
      ...defaultOptions,
      ...options,
      workers,
      finishesIfHealed,
      deadline: new Deadline().within(leftMs),
      skipsUnknownTests: true,
      hashesCode: true,
      onlyCounts: true,
      selfCheckPpm: 0,
      shrinkRuns: 0,
      listener: { onRun },
    },
  );
  if (report.errors.length > 0) throw new InputError(report.errors);
  if (report.bug) throw Object.assign(new Error(report.bug.message), report.bug);
  return report;
}
