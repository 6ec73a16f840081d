/** `explore()` is the library form of the command `tutti explore`. It writes no files and prints nothing. */

import { failsSearch } from '../judge/gate.ts';
import { incomplete, type Judgement, merge } from '../judge/index.ts';
import type { ExploredScenario } from '../search/explore.ts';
import type { Failure } from '../search/failures/failure.ts';
import {
  loadRegression,
  type Regression,
  regressionFilesOf,
  untrustedFoldersOfOwn,
} from '../search/failures/regressions.ts';
import type { PlannedRun } from '../search/job.ts';
import { Deadline } from '../search/load/deadline.ts';
import type { JudgedReport } from '../search/verdicts.ts';
import {
  InputError,
  type LoadOptions,
  parseSeed,
  prepareScenario,
  readInput,
  rejectUnknownOptions,
  resolveProtocol,
  type ScenarioSource,
} from './inputs.ts';
import { judgementForApi, rethrowForApi } from './option-names.ts';
import { currentTimeLimit, timeToExploreMs } from './time-limit.ts';

export interface ExploreOptions extends LoadOptions {
  /** The name of a mutant to run: a variant of the protocol with a known bug. */
  readonly mutant?: string | undefined;
  /**
   * The directory of a built checkout of the old code, like `--base`. The search then fails only for findings that are
   * new or worse than in that checkout.
   */
  readonly base?: string | undefined;
  /**
   * The number of runs for each scenario, like `--seeds`. A list runs exactly these seeds instead of the test plan. The
   * default is the same as for `tutti explore`. With `chaos`, a number that ends the smoke tests early is inconclusive.
   */
  readonly seeds?: number | readonly (string | number)[] | undefined;
  /**
   * Runs only these tests of the generated test plan, like `--test`. The first run of the plan is always executed too.
   * A protocol has only `smoke` and `random`. Without `chaos`, there is no plan, and all seeds run.
   */
  readonly tests?: readonly string[] | undefined;
  /**
   * Number of worker threads. Default: 0, which runs everything in this thread and lets timers fire between runs.
   * Worker threads load protocols from files, so a protocol that is passed as a value needs 0. Output of protocol code
   * in a worker thread is dropped.
   */
  readonly workers?: number | undefined;
  /** Aborting this signal ends the exploration like Ctrl-C, and `explore()` returns the results so far. */
  readonly signal?: AbortSignal | undefined;
}

const optionNames: Readonly<Record<keyof ExploreOptions, true>> = {
  base: true,
  mutant: true,
  protocol: true,
  seeds: true,
  set: true, // Overrides keys of the scenario, like `--set`.
  signal: true,
  tests: true,
  workers: true,
};

/** The result of `explore()`. It does not depend on the number of workers. */
export interface Exploration extends Judgement {
  /** Whether the signal, or the timeout of the vitest test, ended the exploration before all runs were made. */
  readonly isInterrupted: boolean;
  /** The regression tests, and then the scenarios in the given order. */
  readonly scenarios: readonly ScenarioResult[];
  /** The failure of each entry that fails the search. You can pass each to `replay`. */
  readonly failures: readonly Failure[];
  /** @internal */
  readonly report: JudgedReport;
}

export interface ScenarioResult extends Judgement {
  readonly name: string;
  /** The number of runs that have finished. */
  readonly runs: number;
  /** The verdict and name of each test of the plan, such as `crashes/server`. Empty without a plan. */
  readonly tests: readonly (Judgement & { readonly name: string })[];
}

/**
 * Runs the regression tests of each scenario, then its test plan or many seeds, and shrinks the failures, as `tutti
 * explore` does. If `tutti/vitest` is imported, it returns before the calling test times out.
 *
 * @throws InputError for an invalid scenario, protocol or option.
 * @example
 * const { verdict, failures } = await explore('tutti.yaml', { tests: ['smoke'] });
 */
export async function explore(
  scenarios: ScenarioSource | readonly ScenarioSource[],
  options: ExploreOptions = {},
): Promise<Exploration> {
  rejectUnknownOptions('explore', options, optionNames);
  return search(isList(scenarios) ? scenarios : [scenarios], options).catch(rethrowForApi);
}

async function search(scenarios: readonly ScenarioSource[], options: ExploreOptions): Promise<Exploration> {
  const { set, mutant, workers = 0, signal, tests } = options;
  const timeLimit = currentTimeLimit();
  const protocol = options.protocol === undefined ? undefined : resolveProtocol(options.protocol);
  const planned = scenarios.map((scenario) => {
    const prepared = prepareScenario(scenario, { protocol, set, mutant });
    return { input: prepared.input, prepared };
  });
  checkWorkers(workers, planned);
  const regressions = regressionsOf(planned, { mutant, chosen: protocol });
  // These modules are imported lazily, so that callers who only use `simulate()` do not load them.
  const driver = await import('../search/explore.ts');
  const { judgeReport } = await import('../search/verdicts.ts');
  const { openBase } = await import('../search/gate/base.ts');
  const base =
    options.base === undefined
      ? undefined
      : openBase(
          options.base,
          planned.map(({ prepared }) => prepared),
        );
  const seeds = options.seeds === undefined ? driver.defaultOptions.seeds : seedsOf(options.seeds);
  const deadline = new Deadline().within(timeLimit && base && timeToExploreMs(timeLimit));
  const interrupt = () => deadline.interrupt();
  if (signal?.aborted) interrupt();
  signal?.addEventListener('abort', interrupt);
  try {
    // The base's search gets the same time as the change's.
    const forMs = timeLimit && timeToExploreMs(timeLimit) / (base ? 2 : 1);
    // Runs must not continue past the time limit, because vitest would end the test without a report. Aborting a run
    // sets `isInterrupted`, so a failure that the run would have found cannot turn into a pass.
    const settings = { ...driver.defaultOptions, seeds, tests, workers, forMs, deadline, finishesIfHealed: false };
    const report = await driver.explore({ regressions, scenarios: planned, base }, settings);
    if (report.errors.length > 0) throw new InputError(report.errors);
    if (report.bug !== null) throw Object.assign(new Error(report.bug.message), report.bug);
    return explorationOf(judgeReport(report));
  } finally {
    signal?.removeEventListener('abort', interrupt);
  }
}

/** @throws InputError if a file is not a regression test, or no longer fits its scenario. */
function regressionsOf(
  planned: readonly ExploredScenario[],
  choices: Parameters<typeof loadRegression>[1],
): readonly Regression[] {
  const byFile = new Map(
    planned.flatMap(({ prepared }) =>
      prepared.scenarioFile === undefined
        ? []
        : regressionFilesOf(prepared.scenarioFile).map((file) => [file, prepared] as const),
    ),
  );
  return [...byFile].flatMap(([file, { sets }]) => {
    const source = { ...readInput(file), untrustedFolders: untrustedFoldersOfOwn(file) };
    const regression = loadRegression(source, { ...choices, set: sets });
    if (regression !== undefined && 'errors' in regression) throw new InputError(regression.errors);
    return regression ?? [];
  });
}

function explorationOf(report: JudgedReport): Exploration {
  const { ended, isTimeLimited, scenarios } = report;
  return {
    // A search that uses up `--for` counts as complete, because the user chose that budget. A search that is stopped by
    // vitest's test timeout counts as incomplete.
    ...judgementForApi(merge(report, { questions: ended === 'done' && isTimeLimited ? [incomplete] : [] })),
    isInterrupted: ended === 'interrupted' || isTimeLimited,
    scenarios: scenarios.map((scenario) => ({
      name: scenario.suite.name,
      ...judgementForApi(scenario),
      runs: scenario.counters.runs,
      tests: scenario.tests.map((test) => ({ name: test.name, ...judgementForApi(test) })),
    })),
    failures: scenarios.flatMap(({ entries }) => entries.filter(failsSearch)).map(({ failure }) => failure),
    report,
  };
}

function isList(scenarios: ScenarioSource | readonly ScenarioSource[]): scenarios is readonly ScenarioSource[] {
  return Array.isArray(scenarios);
}

function seedsOf(seeds: number | readonly (string | number)[]): number | readonly PlannedRun[] {
  if (typeof seeds !== 'number') {
    if (seeds.length > 0) return seeds.map((seed) => ({ seed: parseSeed('seeds', seed) }));
  } else if (Number.isSafeInteger(seeds) && seeds > 0) return seeds;
  throw InputError.of('seeds', `expected a number or a list of seeds, found ${JSON.stringify(seeds)}`);
}

/** @throws InputError if `workers` is invalid, or if a protocol cannot be sent to a worker thread. */
function checkWorkers(workers: number, planned: readonly ExploredScenario[]): void {
  if (!Number.isSafeInteger(workers) || workers < 0) {
    throw InputError.of('workers', `expected a number of threads, or 0, found ${workers}`);
  }
  // The fingerprint is empty for a protocol that was passed as a value.
  const value = planned.find(({ prepared }) => prepared.fingerprint === '');
  if (workers === 0 || value === undefined) return;
  const message = `${value.prepared.protocolSpecifier} was passed as an object, so it cannot be sent to worker threads`;
  throw InputError.of('protocol', message, 'pass the path of its file, or set workers: 0');
}
