/**
 * The driver of `tutti run`, `tutti explore` and `explore()`: runs scenarios with many seeds on all workers.
 *
 * Regression tests run first. Then every scenario runs its first job, then its second, and so on. Failures are saved
 * and printed as they are found. After the search, the printed failures are executed again, to shrink them or to check
 * that they are deterministic. With a fixed number of jobs, the runs and their failures do not depend on the number of
 * workers.
 */

import { toolVersion } from '../base/installation/version.ts';
import type { Failure } from './failures/failure.ts';
import { type Regression, regressionExpectation } from './failures/regressions.ts';
import { variationCount } from './failures/variations.ts';
import { isSameJob, type Job, type JobRunner } from './job.ts';
import { type JobOptions, Jobs, type PlanListener } from './jobs.ts';
import { type Deadline, nowMs } from './load/deadline.ts';
import { fingerprintOf } from './load/fingerprint.ts';
import type { PreparedScenario, ScenarioInput } from './load/prepare.ts';
import { type ExplorationResults, isInShard, type Shard, type Suite, suiteOf, unsharded } from './results.ts';
import { type SeedListener, SeedLoop, type SeedLoopOptions } from './seed-loop.ts';
import { type ShrinkListener, shrinkFailures } from './shrink-failures.ts';
import { type TestedCode, testedCodeOf } from './tested-code.ts';
import { openPool, type PoolOptions } from './workers/pool.ts';
import type { SuiteSource } from './workers/tasks.ts';

export interface ExploredScenario {
  readonly input: ScenarioInput;
  readonly prepared: PreparedScenario;
}

export interface ExplorePlan {
  readonly regressions: readonly Regression[];
  readonly scenarios: readonly ExploredScenario[];
}

export interface ExplorationOptions extends PoolOptions, SeedLoopOptions, JobOptions {
  /** The wall-time budget (`--for`), including shrinking. When it ends, runs that still inject faults are aborted. */
  readonly forMs: number | undefined;
  /** Whether a run whose faults have ended may finish after `forMs` has passed. */
  readonly finishesIfHealed: boolean;
  /** Whether the caller will replay this failure for screenshots or diagrams. The search reserves time for that. */
  readonly isDrawn?: (failure: Failure) => boolean;
  /** The part of the jobs that this machine runs. Undefined: all. */
  readonly shard: Shard | undefined;
  /** The maximum number of runs for shrinking one failure. 0 disables shrinking. */
  readonly shrinkRuns: number;
  /** Whether the results list the tested code. Those of a shard always do. */
  readonly recordsCode?: boolean;
  readonly listener: SeedListener & ShrinkListener & PlanListener;
}

export const defaultOptions = {
  toolVersion,
  seeds: 'default',
  forMs: undefined,
  finishesIfHealed: true,
  shard: undefined,
  selfCheckPpm: 20_000,
  stopOnFirst: false,
  buildsTimelines: false,
  shrinkRuns: 2_000,
  workers: 0,
  heartbeatTimeoutMs: 120_000,
  listener: {},
} satisfies Omit<ExplorationOptions, 'deadline'>;

/** Even a very short time limit allows each scenario one run of this length. */
const firstRunMs = 5_000;

/** Shrinking gets this share of the wall time of the search, and at least `minShrinkMs`. `--for` may leave it less. */
const shrinkShare = 1 / 4;
const minShrinkMs = 10_000;

/** The time to reserve for shrinking one failure. It is enough for most failures. */
const shrinkMs = 60_000;
const minDrawingMs = 2_000;

/** Errors in scenarios and protocols are returned in the results, not thrown. */
export async function explore(plan: ExplorePlan, given: ExplorationOptions): Promise<ExplorationResults> {
  const startedMs = nowMs();
  const options = { ...given, deadline: given.deadline.within(given.forMs) };
  const { shard = unsharded } = options;
  const suites = suitesOf(plan);
  const isFirstShard = shard.index === 1;
  const pool = openPool(sourcesOf(plan, options.workers), options);
  const loop = new SeedLoop(suites, pool, options);
  // The time budget `forMs` does not apply to regression tests.
  const untimed = given.deadline;
  const searches = plan.scenarios.map(
    ({ prepared }, nth) => new Jobs(plan.regressions.length + nth, prepared, options),
  );
  try {
    const regressions = plan.regressions.flatMap((_, suite) => regressionJobs(suite, untimed));
    if (isFirstShard) await loop.run(regressions.values());
    await loop.run(jobsOf(searches, loop, options));
    const budgetMs = Math.max(minShrinkMs, shrinkShare * (nowMs() - startedMs));
    if (options.shrinkRuns > 0) {
      const deadline = options.deadline.within(options.deadline.leftMs - drawingMs(loop, options));
      await shrinkFailures(loop, pool, { ...options, deadline: deadline.within(budgetMs) });
    }
    await loop.selfCheck(runsToRepeat(loop, searches, options));
  } finally {
    await pool.close();
  }
  const { runs, runsWithoutResult, runsCutOff, setupErrors } = loop.log;
  const { bug } = loop;
  const missing = missingJobs(searches, options, loop);
  const ended = loop.isInterrupted ? 'interrupted' : loop.order.isStoppedByFailure ? 'first-failure' : 'done';
  const hasError = bug !== undefined || setupErrors.size > 0;
  return {
    toolVersion: options.toolVersion,
    fingerprint: explorationFingerprint(plan, options),
    ...((options.shard || options.recordsCode) && { code: codeOf(plan, loop) }),
    suites,
    isTimeLimited: missing > 0 || options.seeds === undefined,
    plans: searches
      .flatMap((jobs) => jobs.results() ?? [])
      .map((each) => ({ ...each, outcomes: loop.order.counted(each.outcomes) })),
    shard: options.shard,
    runs,
    runsWithoutResult,
    runsCutOff,
    runsNotStarted: missing > 0 && ended === 'done' && !hasError ? Math.max(0, missing - runsCutOff.length) : 0,
    recorded: loop.failures.recorded,
    errors: [...setupErrors].sort(([one], [other]) => one - other).map(([, error]) => error),
    suitesEndedByError: [...setupErrors.keys()].sort((one, other) => one - other),
    bug,
    ended,
    timing: { wallMs: nowMs() - startedMs, workers: options.workers },
  };
}

/** The jobs of a regression test: its recorded run, and then its variations. */
function regressionJobs(suite: number, deadline: Deadline): readonly Job[] {
  return Array.from({ length: 1 + variationCount }, (_, jobIndex) => {
    const request = { suite, jobIndex, seed: '', deadline };
    return { ...request, run: (runner: JobRunner) => runner.attempt(request) };
  });
}

/** Returns one source per suite, in order. Worker threads get only text, and load the suites themselves. */
function sourcesOf({ regressions, scenarios }: ExplorePlan, workers: number): readonly SuiteSource[] {
  const toLoad = ({ input, prepared }: ExploredScenario): SuiteSource => {
    return { kind: 'scenario', input, protocol: prepared.protocolSpecifier };
  };
  if (workers === 0) return [...regressions, ...scenarios].map((suite) => ({ kind: 'loaded', suite }) as const);
  return [
    ...regressions.map(({ failureFile: { file, text } }) => ({ kind: 'regression', file, text }) as const),
    ...scenarios.map(toLoad),
  ];
}

/**
 * Chooses the runs to repeat as a determinism check:
 * - the runs of printed failures that were not shrunk;
 * - the first run of a test plan, if none of the plan's other runs gets this check.
 */
function runsToRepeat({ log, failures }: SeedLoop, searches: readonly Jobs[], { selfCheckPpm }: ExplorationOptions) {
  const { runs } = log;
  const unshrunk = failures.shown.filter(({ failure }) => failure.counterexample === undefined);
  const failed = unshrunk.flatMap(
    (found) =>
      runs.find((ran) => isSameJob(ran, found) && ran.result.digest === (found.failure.digest ?? ran.result.digest)) ??
      [],
  );
  const firsts = searches.flatMap(({ suite, sharesFirstJob }) => {
    const own = runs.filter((ran) => ran.suite === suite);
    const isUnchecked = own.every((ran) => ran.selfCheck === undefined && !failed.includes(ran));
    return sharesFirstJob && selfCheckPpm > 0 && isUnchecked ? own.slice(0, 1) : [];
  });
  return [...failed, ...firsts];
}

/** With `forMs`, the number of requested jobs that were cut off or never started. */
function missingJobs(searches: readonly Jobs[], options: ExplorationOptions, loop: SeedLoop): number {
  const { forMs, seeds, shard = unsharded } = options;
  if (seeds === undefined || forMs === undefined) return 0;
  const made = [...loop.log.runs, ...loop.log.runsWithoutResult];
  const missing = searches.map((jobs) => {
    const done = new Set(made.filter(({ suite }) => suite === jobs.suite).map(({ jobIndex }) => jobIndex));
    const shared = jobs.sharesFirstJob && !isInShard(0, shard) ? 1 : 0;
    return Math.ceil((jobs.count - shard.index + 1) / shard.of) + shared - done.size;
  });
  return missing.reduce((sum, count) => sum + count, 0);
}

function codeOf({ regressions, scenarios }: ExplorePlan, { log }: SeedLoop): readonly TestedCode[] {
  const suites = [...regressions, ...scenarios];
  return suites.map(({ prepared }, suite) => testedCodeOf(prepared, log.filesRead.get(suite) ?? new Set()));
}

/** A hash of scenarios and options. Shards with the same hash belong together. */
function explorationFingerprint({ regressions, scenarios }: ExplorePlan, options: ExplorationOptions): string {
  const { seeds, firstSeed, tests, forMs, selfCheckPpm, shrinkRuns, stopOnFirst } = options;
  const optionsText = JSON.stringify({ seeds, firstSeed, tests, forMs, selfCheckPpm, shrinkRuns, stopOnFirst });
  const texts = [
    ...regressions.map(({ failureFile }) => failureFile.text),
    ...scenarios.map(({ input, prepared }) => [input.text, input.set, prepared.mutant, prepared.protocolSpecifier]),
  ];
  return fingerprintOf([['', optionsText], ...texts.map((text, index) => [`${index}`, JSON.stringify(text)] as const)]);
}

function suitesOf({ regressions, scenarios }: ExplorePlan): readonly Suite[] {
  return [
    ...regressions.map(({ failureFile, prepared, name }) => {
      return {
        ...suiteOf(prepared),
        file: failureFile.file,
        name,
        isRegression: true,
        ...regressionExpectation,
      };
    }),
    ...scenarios.map(({ prepared }) => ({
      ...suiteOf(prepared),
    })),
  ];
}

/**
 * The time to reserve for pictures. A failure's screenshots and its diagram each take one run, which is rarely longer
 * than the longest run of the search.
 */
function drawingMs({ log, failures }: SeedLoop, { forMs = 0, isDrawn }: ExplorationOptions): number {
  if (forMs === 0) return 0;
  const count = failures.shown.filter(({ failure }) => isDrawn?.(failure)).length;
  return Math.min(forMs / 4, 2 * count * Math.max(log.longestRunMs, minDrawingMs));
}

/** The part of `--for` to reserve for shrinking. The search always keeps two thirds. */
function shrinkingMs({ failures }: SeedLoop, { forMs, shrinkRuns }: ExplorationOptions): number {
  if (forMs === undefined || shrinkRuns === 0) return 0;
  const searchMs = forMs / (1 + shrinkShare);
  const budgetMs = Math.max(minShrinkMs, shrinkShare * searchMs);
  return Math.min(budgetMs, forMs / 3, failures.shown.length * shrinkMs);
}

function* jobsOf(
  searches: readonly Jobs[],
  loop: SeedLoop,
  options: ExplorationOptions,
): Generator<Job | Promise<unknown>> {
  const { shard = unsharded, deadline, finishesIfHealed } = options;
  // Reserves time for shrinking and drawing the failures found so far.
  const leftMs = () => deadline.leftMs - drawingMs(loop, options) - shrinkingMs(loop, options);
  let open = searches;
  for (let jobIndex = 0; open.length > 0; jobIndex++) {
    for (const jobs of open) {
      // Wait until profiling has finished. This needs a loop, because every idle worker resumes this generator.
      while (jobs.profiling !== undefined) yield jobs.profiling;
      const isOwn = isInShard(jobIndex, shard) || (jobIndex === 0 && jobs.sharesFirstJob);
      if (!jobs.has(jobIndex) || loop.log.setupErrors.has(jobs.suite)) open = open.filter((other) => other !== jobs);
      else if (isOwn) {
        const allowedMs = jobIndex < shard.of ? Math.max(leftMs(), firstRunMs) : leftMs();
        if (allowedMs <= 0) return;
        yield jobs.jobAt(jobIndex, { finishesIfHealed, deadline: deadline.endingIn(allowedMs) });
      }
    }
  }
}
