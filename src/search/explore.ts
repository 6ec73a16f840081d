/**
 * The driver of `tutti run`, `tutti explore` and `explore()`: runs scenarios with many seeds on all workers.
 *
 * Regressions run first. Then all scenarios run with the first seed, all with the second, and so on. Failures are saved
 * and shown as they are found. Only then are the shown ones executed again, to shrink them or to check that they
 * repeat. With a fixed number of seeds, the runs and their failures do not depend on the number of workers.
 */

import { defined } from '../base/assert.ts';
import { type Regression, regressionExpectation } from '../failures/file.ts';
import { nowMs } from '../harness/deadline.ts';
import { fingerprintOf } from '../harness/fingerprint.ts';
import type { PreparedScenario, ScenarioInput } from '../harness/prepare.ts';
import { toolVersion } from '../installation/version.ts';
import {
  type ExplorationResults,
  isInShard,
  type PlannedRun,
  type Shard,
  type TestCase,
  testCaseOf,
  unsharded,
} from './results.ts';
import { type SeedListener, SeedLoop, type SeedLoopOptions } from './seed-loop.ts';
import { runsToLearnFrom, SeedOrder } from './seed-order.ts';
import { type ShrinkListener, shrinkFailures } from './shrink-failures.ts';
import { openPool, type PoolOptions } from './workers/pool.ts';
import type { RunRequest } from './workers/seed-tasks.ts';
import type { TestCaseSource } from './workers/tasks.ts';

export interface ExploredScenario {
  readonly input: ScenarioInput;
  readonly prepared: PreparedScenario;
}

export interface ExplorePlan {
  readonly regressions: readonly Regression[];
  readonly scenarios: readonly ExploredScenario[];
}

export interface ExplorationOptions extends PoolOptions, SeedLoopOptions {
  /** The number of seeds to choose for each scenario, or exactly these runs. Undefined: as many as fit into `forMs`. */
  readonly seeds: number | readonly PlannedRun[] | undefined;
  /** Default: 1. */
  readonly firstSeed?: number | undefined;
  /** Shortens the deadline. Includes shrinking. A run that has not healed by then is aborted. */
  readonly forMs: number | undefined;
  /** Whether a run that has healed may finish after `forMs`. */
  readonly finishesIfHealed: boolean;
  /** The part of the seeds that this machine runs. Undefined: all. */
  readonly shard: Shard | undefined;
  /** The most runs for shrinking one failure; 0 does not shrink. */
  readonly shrinkRuns: number;
  readonly listener: SeedListener & ShrinkListener;
}

export const defaultOptions = {
  toolVersion,
  seeds: 100,
  forMs: undefined,
  finishesIfHealed: true,
  shard: undefined,
  selfCheckPpm: 20_000,
  stopOnFirst: false,
  buildsTimelines: false,
  shrinkRuns: 2_000,
  workers: 0,
  heartbeatTimeoutMs: 120_000,
  memoryMb: undefined,
  listener: {},
} satisfies Omit<ExplorationOptions, 'deadline'>;

/** Even a very short time limit allows each scenario one run of this length. */
const firstRunMs = 5_000;

/** Shrinking may take as long as the search, and at least this time. */
const minShrinkMs = 10_000;

/** How long it takes to shrink most failures. */
const shrinkMs = 60_000;

/** Errors in scenarios and protocols are returned in the results, not thrown. */
export async function explore(plan: ExplorePlan, given: ExplorationOptions): Promise<ExplorationResults> {
  const startedMs = nowMs();
  const options = { ...given, deadline: given.deadline.within(given.forMs) };
  const { shard = unsharded, deadline } = options;
  const testCases = testCasesOf(plan);
  const isFirstShard = shard.index === 1;
  const pool = openPool(sourcesOf(plan, options.workers), options);
  const loop = new SeedLoop(testCases, pool, options);
  // `forMs` ends no regression.
  const untimed = given.deadline;
  try {
    const regressions = plan.regressions.map((_, testCase) => ({
      testCase,
      seedIndex: 0,
      seed: '',
      deadline: untimed,
    }));
    if (isFirstShard) await loop.run(regressions.values());
    await runSeeds(loop, options);
    const budgetMs = Math.max(minShrinkMs, nowMs() - startedMs);
    if (options.shrinkRuns > 0) await shrinkFailures(loop, pool, { ...options, deadline: deadline.within(budgetMs) });
    // Shrinking has repeated the others.
    await loop.selfCheck(loop.shown.filter(({ failure }) => failure.counterexample === undefined));
  } finally {
    await pool.close();
  }
  const { runs, runsWithoutResult, runsCutOff, bug, setupErrors } = loop;
  const missing = missingRuns(plan, options, loop);
  const ended = loop.isInterrupted ? 'interrupted' : loop.isStoppedByFailure ? 'first-failure' : 'done';
  const hasError = bug !== undefined || setupErrors.size > 0;
  return {
    toolVersion: options.toolVersion,
    plan: explorationFingerprint(plan, options),
    testCases,
    seeds: missing > 0 ? undefined : seedCount(options),
    shard: options.shard,
    runs,
    runsWithoutResult,
    runsCutOff,
    runsNotStarted: missing > 0 && ended === 'done' && !hasError ? missing - runsCutOff.length : 0,
    recorded: loop.recorded,
    errors: [...setupErrors].sort(([one], [other]) => one - other).map(([, error]) => error),
    testCasesEndedByError: [...setupErrors.keys()].sort((one, other) => one - other),
    bug,
    ended,
    timing: { wallMs: nowMs() - startedMs, workers: options.workers },
  };
}

/** In the order of the test cases. Worker threads get only text. */
function sourcesOf({ regressions, scenarios }: ExplorePlan, workers: number): readonly TestCaseSource[] {
  const toLoad = ({ input, prepared }: ExploredScenario): TestCaseSource => {
    return { kind: 'scenario', input, protocol: workers === 0 ? prepared.chosen : prepared.protocolSpecifier };
  };
  if (workers === 0) return [...regressions, ...scenarios].map((testCase) => ({ kind: 'loaded', testCase }) as const);
  return [
    ...regressions.map(({ failureFile: { file, text } }) => ({ kind: 'regression', file, text }) as const),
    ...scenarios.map(toLoad),
  ];
}

function seedCount({ seeds }: ExplorationOptions): number | undefined {
  return typeof seeds === 'object' ? seeds.length : seeds;
}

/** With `forMs`, the number of requested runs that were cut off or never started. */
function missingRuns(plan: ExplorePlan, options: ExplorationOptions, { runs, runsWithoutResult }: SeedLoop): number {
  const { forMs, shard = unsharded } = options;
  const seeds = seedCount(options);
  if (seeds === undefined || forMs === undefined) return 0;
  const made = [...runs, ...runsWithoutResult].filter(({ testCase }) => testCase >= plan.regressions.length).length;
  return Math.ceil((seeds - shard.index + 1) / shard.of) * plan.scenarios.length - made;
}

/** A hash of scenarios, code and options. Shards with the same hash belong together. */
function explorationFingerprint({ regressions, scenarios }: ExplorePlan, options: ExplorationOptions): string {
  const { seeds, firstSeed, forMs, selfCheckPpm, shrinkRuns, stopOnFirst } = options;
  const optionsText = JSON.stringify({ seeds, firstSeed, forMs, selfCheckPpm, shrinkRuns, stopOnFirst });
  const texts = [
    ...regressions.map(({ failureFile, prepared }) => [failureFile.text, prepared.fingerprint]),
    ...scenarios.map(({ input, prepared }) => [
      input.text,
      input.set,
      prepared.mutant,
      prepared.protocolSpecifier,
      prepared.fingerprint,
    ]),
  ];
  return fingerprintOf([['', optionsText], ...texts.map((text, index) => [`${index}`, JSON.stringify(text)] as const)]);
}

function testCasesOf({ regressions, scenarios }: ExplorePlan): readonly TestCase[] {
  return [
    ...regressions.map(({ failureFile, prepared, name }) => {
      return {
        ...testCaseOf(prepared),
        file: failureFile.file,
        name,
        isRegression: true,
        ...regressionExpectation,
      };
    }),
    ...scenarios.map(({ prepared }) => testCaseOf(prepared)),
  ];
}

/** The choice of seeds for one test case. `order` has learned from the first `learnedRuns` of the `requests`. */
interface Search {
  readonly testCase: number;
  readonly order: SeedOrder;
  readonly requests: RunRequest[];
  learnedRuns: number;
}

/** Learns from the runs that choose the next seed. Yields a promise while one of them is in progress. */
function* learn(search: Search, loop: SeedLoop): Generator<Promise<unknown>> {
  for (; search.learnedRuns < runsToLearnFrom(search.requests.length); search.learnedRuns++) {
    const request = defined(search.requests[search.learnedRuns], 'an earlier request');
    // Each idle worker resumes this generator, so a single `yield` is not enough.
    for (let end = loop.endOf(request); end !== undefined; end = loop.endOf(request)) yield end;
    const result = loop.resultOf(request);
    if (result !== undefined) search.order.learn(result);
  }
}

async function runSeeds(loop: SeedLoop, options: ExplorationOptions): Promise<void> {
  const { testCases } = loop;
  const { firstSeed = 1, shard = unsharded, forMs, deadline, shrinkRuns, finishesIfHealed } = options;
  const seeds = seedCount(options) ?? Number.POSITIVE_INFINITY;
  const givenRuns = typeof options.seeds === 'object' ? options.seeds : undefined;
  const searches = testCases.flatMap((explored, testCase): Search[] =>
    explored.isRegression
      ? []
      : [{ testCase, order: new SeedOrder(explored, firstSeed, shard), requests: [], learnedRuns: 0 }],
  );
  // Reserves time for shrinking the failures found so far.
  const leftMs = () =>
    deadline.leftMs - (forMs && shrinkRuns > 0 ? Math.min(forMs / 3, loop.shown.length * shrinkMs) : 0);
  function* requests(): Generator<RunRequest | Promise<unknown>> {
    for (let seedIndex = 0; seedIndex < seeds; seedIndex++) {
      if (!isInShard(seedIndex, shard)) continue;
      if (searches.every(({ testCase }) => loop.setupErrors.has(testCase))) return;
      for (const search of searches) {
        const { testCase } = search;
        yield* learn(search, loop);
        const allowedMs = seedIndex < shard.of ? Math.max(leftMs(), firstRunMs) : leftMs();
        if (allowedMs <= 0) return;
        const run = givenRuns?.[seedIndex] ?? { seed: search.order.next() };
        const request = { ...run, testCase, seedIndex, finishesIfHealed, deadline: deadline.endingIn(allowedMs) };
        if (givenRuns === undefined && search.order.learnsFromResults) search.requests.push(request);
        yield request;
      }
    }
  }
  await loop.run(requests());
}
