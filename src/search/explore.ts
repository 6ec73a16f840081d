/**
 * The driver of `tutti run`, `tutti explore` and `explore()`: runs scenarios with many seeds on all workers.
 *
 * A base revision makes its search first, and then the regression tests run. Then every scenario runs its first job,
 * then its second, and so on. Afterwards, both sides try the entries, to tell old ones from new and worse ones.
 * The new entries are shrunk. Last, one run of each entry describes it, and checks that it is deterministic. With a
 * fixed number of jobs, the report does not depend on the number of workers.
 */

import { toolVersion } from '../base/installation/version.ts';
import { itemAt } from '../base/lists.ts';
import { describeSeed } from '../simulator/random/index.ts';
import type { Base } from './base-revision.ts';
import { type DescribeListener, describeEntries } from './describe-entries.ts';
import type { Failure } from './failures/failure.ts';
import { fileStemOf } from './failures/file-names.ts';
import { type Regression, regressionExpectation } from './failures/regressions.ts';
import { variationCount, variationSeed } from './failures/variations.ts';
import type { Job, JobRunner, PlannedRun } from './job.ts';
import type { JobOptions, Jobs, PlanListener } from './jobs.ts';
import { Deadline, nowMs } from './load/deadline.ts';
import { fingerprintOf } from './load/fingerprint.ts';
import type { PreparedScenario, ScenarioInput } from './load/prepare.ts';
import { maskedSettingsOf } from './load/system-parts.ts';
import { PlanJobs } from './plan-jobs.ts';
import { emptyReportOf, type Report, type Suite, unsharded } from './report.ts';
import { SeedJobs, seedCountOf } from './seed-jobs.ts';
import { type SeedListener, SeedLoop, type SeedLoopOptions, type SuiteSearch } from './seed-loop.ts';
import { type ShrinkListener, shrinkBudget, shrinkFailures } from './shrink-failures.ts';
import { testedCodeOf } from './tested-code.ts';
import { tryEntries } from './try-entries.ts';
import { openPool, type PoolOptions } from './workers/pool.ts';
import type { SuiteSource } from './workers/tasks.ts';

export interface ExploredScenario {
  readonly input: ScenarioInput;
  readonly prepared: PreparedScenario;
  /** Replaces the option `seeds` for this scenario. */
  readonly runs?: readonly PlannedRun[];
  /** Replaces the scenario's name at the start of the names of its failure files. */
  readonly fileStem?: string;
}

export interface ExplorePlan {
  readonly regressions: readonly Regression[];
  readonly scenarios: readonly ExploredScenario[];
  /** With a base revision, only new or worse entries fail a scenario. Regression tests are not compared with it. */
  readonly base?: Base | undefined;
}

interface GateListener {
  /** Called during the search of the base, with the number of its runs so far. */
  onBaseProgress?(runs: number): void;
  /** Called when the search of the base has ended, before the first run of the change. */
  onBaseSearched?(scenarios: Report['scenarios']): void;
  onTrials?(count: number): void;
}

interface DescriptionListener extends DescribeListener {
  /** Called with the deadline of the runs that describe the entries. It also applies to the runs that draw them. */
  onDescribing?(deadline: Deadline): void;
}

export interface ExplorationOptions extends PoolOptions, SeedLoopOptions, JobOptions {
  /**
   * The wall-time budget (`--for`) for regressions, jobs, shrinking and descriptions. A search exceeds it by at most a
   * tenth and a second. The search of a base revision gets the same time again, and the gate's trials have no limit.
   */
  readonly forMs: number | undefined;
  /** Whether a run whose faults have ended may use the overtime after `forMs`. */
  readonly finishesIfHealed: boolean;
  /** Whether the caller will replay this failure for screenshots or diagrams. The search reserves time for that. */
  readonly isDrawn?: (failure: Failure) => boolean;
  /** The maximum number of runs for shrinking one failure. 0 disables shrinking. */
  readonly shrinkRuns: number;
  /** The caller prints no block of a finding. */
  readonly omitsEvidence?: boolean;
  /** Whether the report gets the hashes of the tested code, which a saved report needs. */
  readonly hashesCode?: boolean;
  readonly listener: SeedListener & ShrinkListener & PlanListener & GateListener & DescriptionListener;
}

export const defaultOptions = {
  seeds: 'default',
  forMs: undefined,
  finishesIfHealed: true,
  shard: undefined,
  selfCheckPpm: 20_000,
  stopOnFirst: false,
  shrinkRuns: 2_000,
  workers: 0,
  heartbeatTimeoutMs: 120_000,
  listener: {},
} satisfies Omit<ExplorationOptions, 'deadline'>;

/** The time to reserve for shrinking one failure. It is enough for most failures. */
const shrinkMs = 60_000;
const minDrawingMs = 2_000;

/**
 * Errors in scenarios and protocols are returned in the report.
 *
 * @throws InputError if the base revision cannot be searched, or `tests` names a test that a protocol lacks.
 */
export async function explore(plan: ExplorePlan, given: ExplorationOptions): Promise<Report> {
  const startedMs = nowMs();
  const { regressions, scenarios, base } = plan;
  const jobs = scenarios.map((scenario, nth) => jobsOfScenario(regressions.length + nth, scenario, given));
  const searches = searchesOf(plan, jobs, given);
  const pool = openPool(sourcesOf(plan, given.workers), given);
  try {
    if (base !== undefined) await searchBase(base, searches.slice(regressions.length), given);
    const options = { ...given, deadline: given.deadline.within(given.forMs) };
    const loop = new SeedLoop(searches, pool, options);
    if ((given.shard ?? unsharded).index === 1) await loop.run(regressionJobs(regressions, loop, options));
    await loop.run(jobsOf(jobs, loop, options));
    const { leftMs } = options.deadline;
    if (base !== undefined) await tryEntries(base, loop, pool, regressions.length, given);
    const deadline = given.deadline.within(leftMs);
    if (options.shrinkRuns > 0)
      await shrinkFailures(loop, pool, { ...options, deadline: deadline.within(leftMs - reportingMs(loop, options)) });
    if (!options.onlyCounts) {
      const ofReports = deadline.endingIn(Math.max(0, deadline.leftMs) + overtimeMs(options));
      options.listener.onDescribing?.(ofReports);
      await describeEntries(loop, pool, ofReports, options);
      await loop.checkDeterminism();
    }
    return {
      ...reportOf(plan, jobs, loop, options),
      measured: { wallMs: nowMs() - startedMs, workers: given.workers },
    };
  } finally {
    await Promise.all([pool.close(), base?.close()]);
  }
}

function jobsOfScenario(suite: number, { prepared, runs }: ExploredScenario, given: JobOptions): Jobs {
  const options = { ...given, seeds: runs ?? given.seeds };
  const count = seedCountOf(prepared, options);
  return count === undefined ? new PlanJobs(suite, prepared, options) : new SeedJobs(suite, prepared, options, count);
}

function searchesOf(plan: ExplorePlan, jobs: readonly Jobs[], options: ExplorationOptions): readonly SuiteSearch[] {
  const { regressions, scenarios, base } = plan;
  // Shards must add up to the whole search, and the gate compares the damage of both sides in the same seeds.
  const isAlone = options.shard === undefined && base === undefined && !options.onlyCounts;
  const stems = new Set<string>();
  const searchOf = (prepared: PreparedScenario, own: Partial<Suite>, ownJobs?: Jobs): SuiteSearch => {
    const { hasPlan = false, nextSeed = null, smokeRuns = null } = ownJobs ?? {};
    const suite = { ...suiteOf(prepared), ...own };
    let { fileStem } = suite;
    for (let nth = 2; stems.has(fileStem); nth++) fileStem = `${suite.fileStem}-${nth}`;
    stems.add(fileStem);
    const report = { ...emptyReportOf({ ...suite, fileStem }), nextSeed, smokeRuns };
    const stopsAtRepeats = isAlone && ownJobs?.hasDefaultSeeds === true;
    return { prepared, report, hasPlan, filesRead: new Set(), ...(stopsAtRepeats && { repeats: 0 }) };
  };
  const ofScenarios = scenarios.map(({ prepared, fileStem }, nth) =>
    searchOf(prepared, fileStem === undefined ? {} : { fileStem }, itemAt(jobs, nth)),
  );
  const ofRegressions = regressions.map(({ prepared, name, failureFile: { file } }) =>
    searchOf(prepared, { file, name, isRegression: true, ...regressionExpectation }),
  );
  return [...ofRegressions, ...ofScenarios];
}

function suiteOf(prepared: PreparedScenario): Suite {
  const { file, scenario, code, mutant, replacements } = prepared;
  return {
    isRegression: false,
    file,
    name: scenario.name,
    fileStem: fileStemOf(prepared),
    protocol: code.name,
    mutant: mutant ?? null,
    protocolSpecifier: replacements.protocol ?? null,
    sets: maskedSettingsOf(prepared),
    seed: scenario.seed,
    hasChaos: scenario.chaos !== undefined,
    expect: scenario.expect,
    known: scenario.known,
    sometimes: scenario.sometimes,
    to: scenario.guarantees.to,
  };
}

/** Returns one source per suite, in order. Worker threads get only text, and load the suites themselves. */
function sourcesOf({ regressions, scenarios }: ExplorePlan, workers: number): readonly SuiteSource[] {
  const toLoad = ({ input, prepared }: ExploredScenario): SuiteSource => {
    return { kind: 'scenario', input, protocol: prepared.protocolSpecifier };
  };
  if (workers === 0) return [...regressions, ...scenarios].map((suite) => ({ kind: 'loaded', suite }) as const);
  return [
    ...regressions.map(
      ({ failureFile: { failure, ...source }, prepared }) =>
        ({ kind: 'regression', source, set: prepared.sets }) as const,
    ),
    ...scenarios.map(toLoad),
  ];
}

async function searchBase(base: Base, searches: readonly SuiteSearch[], options: ExplorationOptions): Promise<void> {
  const { listener } = options;
  const results = await base.search({ ...options, onProgress: (runs) => listener.onBaseProgress?.(runs) });
  for (const [index, { report }] of searches.entries()) report.base = itemAt(results, index);
  listener.onBaseSearched?.(searches.map(({ report }) => report));
}

/**
 * The time after `forMs` that some runs may use: those of regressions, the first one of each scenario, and those that have
 * healed. The runs that describe and draw the entries then get as much again.
 */
function overtimeMs({ forMs = 0 }: ExplorationOptions): number {
  return forMs / 20 + 500;
}

function withOvertime(options: ExplorationOptions): Deadline {
  return new Deadline({ ...options.deadline, atMs: options.deadline.atMs + overtimeMs(options) });
}

/** The jobs of each regression test: its recorded run, and then its variations. */
function* regressionJobs(
  regressions: readonly Regression[],
  loop: SeedLoop,
  options: ExplorationOptions,
): Generator<Job, undefined> {
  const deadline = withOvertime(options);
  for (let jobIndex = 0; jobIndex <= variationCount; jobIndex++) {
    for (const [suite, { failureFile }] of regressions.entries()) {
      const { case: recorded } = failureFile.failure;
      const seed = jobIndex === 0 ? describeSeed(recorded) : variationSeed(recorded, jobIndex);
      const request = { suite, jobIndex, seed, deadline };
      if (deadline.hasPassed) itemAt(loop.searches, suite).report.notStarted++;
      else yield { ...request, isOwn: true, run: (runner: JobRunner) => runner.attempt(request) };
    }
  }
}

function* jobsOf(
  all: readonly Jobs[],
  loop: SeedLoop,
  options: ExplorationOptions,
): Generator<Job | Promise<unknown>, undefined> {
  const { shard = unsharded, deadline, finishesIfHealed } = options;
  const latest = withOvertime(options);
  const healedUntilMs = finishesIfHealed ? latest.atMs : undefined;
  const open = new Set(all);
  for (let jobIndex = 0; open.size > 0; jobIndex++) {
    for (const jobs of open) {
      // Wait until profiling has finished. This needs a loop, because every idle worker resumes this generator.
      while (jobs.profiling !== undefined) yield jobs.profiling;
      const { report, setupError } = itemAt(loop.searches, jobs.suite);
      if (!jobs.has(jobIndex) || setupError !== undefined || report.isStoppedByRepeats) {
        open.delete(jobs);
        continue;
      }
      const leftMs = deadline.leftMs - reportingMs(loop, options) - shrinkingMs(loop, options);
      const allowedMs = jobIndex < shard.of ? latest.leftMs : leftMs;
      if (allowedMs <= 0) return;
      const job = jobs.take(jobIndex, { healedUntilMs, deadline: deadline.endingIn(allowedMs) });
      const { nextSeed } = jobs;
      loop.order.whenCounted(job, () => {
        report.nextSeed = nextSeed;
      });
      if (job.isOwn || job.measuresProfile) yield job;
    }
  }
}

/**
 * The time to reserve for reports. A failure's description, its screenshots and its diagram each take one run, which is
 * rarely longer than the longest run of the search.
 */
function reportingMs(loop: SeedLoop, { forMs = 0, isDrawn, workers }: ExplorationOptions): number {
  if (forMs === 0) return 0;
  const { openEntries, longestRunMs } = loop;
  const describingMs = Math.ceil(openEntries.length / Math.max(1, workers)) * longestRunMs;
  const drawnCount = openEntries.filter(({ entry }) => isDrawn?.(entry.failure)).length;
  return Math.min(forMs / 4, describingMs + 2 * drawnCount * Math.max(longestRunMs, minDrawingMs));
}

/** The part of `--for` to reserve for shrinking. The search always keeps two thirds. */
function shrinkingMs(loop: SeedLoop, { forMs, shrinkRuns }: ExplorationOptions): number {
  if (forMs === undefined || shrinkRuns === 0) return 0;
  const { share, minUs } = shrinkBudget;
  const searchMs = forMs / (1 + share);
  const budgetMs = Math.max(minUs / 1_000, share * searchMs);
  return Math.min(budgetMs, forMs / 3, loop.openEntries.length * shrinkMs);
}

function reportOf(plan: ExplorePlan, all: readonly Jobs[], loop: SeedLoop, options: ExplorationOptions) {
  const { searches, order, bug } = loop;
  const stop = order.isStoppedByFailure ? 'first-failure' : 'done';
  const ended: Report['ended'] = options.deadline.isInterrupted ? 'interrupted' : stop;
  const scenarios = searches.map(({ prepared, report, filesRead, setupError }, suite) => {
    const jobs = all.find((each) => each.suite === suite);
    const isOnlyLimitedByTime =
      ended === 'done' && bug === null && setupError === undefined && !report.isStoppedByRepeats;
    return {
      ...report,
      plan: jobs?.results(order.lastJobOf(suite)) ?? null,
      notStarted: isOnlyLimitedByTime ? (jobs?.untakenCount ?? report.notStarted) : 0,
      isAborted: setupError !== undefined,
      code: options.hashesCode ? testedCodeOf(prepared, filesRead) : null,
    };
  });
  const lacksTime = scenarios.some((each) => each.notStarted > 0 || each.unfinished.some((run) => run.isAtDeadline));
  return {
    toolVersion,
    fingerprint: fingerprintOfSearch(plan, options),
    shard: options.shard ?? null,
    ended,
    isTimeLimited: lacksTime || options.seeds === undefined,
    scenarios,
    errors: searches.flatMap(({ setupError }) => setupError?.error ?? []),
    bug,
  };
}

/** A hash of scenarios and options. Shards with the same hash belong together. */
function fingerprintOfSearch({ regressions, scenarios, base }: ExplorePlan, options: ExplorationOptions): string {
  const { seeds, firstSeed, tests, forMs, selfCheckPpm, shrinkRuns, stopOnFirst } = options;
  const parts = [
    { seeds, firstSeed, tests, forMs, selfCheckPpm, shrinkRuns, stopOnFirst, hasBase: base !== undefined },
    ...regressions.map(({ failureFile }) => failureFile.text),
    ...scenarios.map(({ input, prepared }) => [
      input.text,
      maskedSettingsOf(prepared),
      prepared.mutant,
      prepared.protocolSpecifier,
    ]),
  ];
  return fingerprintOf(parts.map((part, index) => [`${index}`, JSON.stringify(part)] as const));
}
