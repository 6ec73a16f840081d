/**
 * `tutti explore`: replays the regression tests, runs the test plan and many seeds on all cores, and shrinks the
 * failures. In CI, the search can be split into shards, one per machine.
 */

import { availableParallelism } from 'node:os';
import type { ExitCode } from '../../judge/exit-codes.ts';
import { entriesOf } from '../../report/entries.ts';
import { ExplorationProgress, pluralize } from '../../report/index.ts';
import type { Markup } from '../../report/pictures/markup.ts';
import { nameOfRun } from '../../run/index.ts';
import { defaultOptions, type ExplorationOptions } from '../../search/explore.ts';
import { openBase } from '../../search/gate/base.ts';
import type { RunRequest } from '../../search/job.ts';
import { randomSearchRuns } from '../../search/random-search.ts';
import { isInShard, maxRepeats, type Suite, unsharded } from '../../search/report.ts';
import { seedCountOf } from '../../search/seed-jobs.ts';
import type { JudgedReport } from '../../search/verdicts.ts';
import { setV8Flags } from '../../search/workers/engine-options.ts';
import type { PlannedInputs } from '../inputs.ts';
import { orOwnScenarios, planScenarios, withOwnRegressions } from '../inputs.ts';
import { type InterruptibleRuns, watchInterruptsDuringRuns, watchInterruptsOfSearch } from '../interruptible-runs.ts';
import {
  defineCommand,
  maxSeeds,
  maxWorkers,
  type OptionValues,
  optionGroup,
  parseCount,
  parseMs,
  parseSeedNumber,
  runAndExploreOptions,
  scenariosArgument,
  workersOption,
} from '../options.ts';
import {
  type Environment,
  missingShardVariable,
  readShardOption,
  removeReportsToReplace,
  reporterOption,
  type ShardOption,
  writeReports,
} from '../reporters.ts';
import { requireChaos } from '../run-plan.ts';
import { writeScreensOfFailures } from '../screens.ts';
import { SearchOutput } from '../search.ts';
import type { Terminal } from '../terminal.ts';

const exploreOptions = {
  ...runAndExploreOptions,
  ...optionGroup('Seeds:', {
    for: {
      value: 'time',
      help: 'end after about this time, such as 10m',
    },
    stopOnFirst: { help: 'stop at the first failure' },
    shard: {
      value: 'i/n',
      help: 'run only the i-th of n parts of the tests and seeds, and write its report for tutti merge (default: TUTTI_SHARD)',
    },
    shrink: { isNegated: true, help: 'do not shrink failures' },
  }),
  ...optionGroup('Pull requests:', {
    base: {
      value: 'dir',
      help: 'fail only for findings that are new or worse than in this checkout of the base branch (build it first)',
    },
  }),
  ...optionGroup('Output:', { reporter: reporterOption }),
  ...optionGroup('Workers:', {
    workers: workersOption,
    timeout: {
      value: 'time',
      help: 'abort a run after this much wall time (default: 5m for programs, more with many tests)',
    },
  }),
} as const;

export type ExploreRequest = OptionValues<typeof exploreOptions>;

export const exploreCommand = defineCommand({
  arguments: [scenariosArgument],
  options: exploreOptions,
  example: 'tutti explore tutti.yaml --for 5m',
  details: `For programs with the key chaos, the default is the smoke tests, plus as many other tests as fit into about
five minutes of CPU time. A protocol with chaos gets ${randomSearchRuns.default} random runs, and the first ${randomSearchRuns.smoke} are its smoke tests.
Without chaos, the default seeds end early once ${maxRepeats} failing seeds have brought no new finding.

Exit codes:
  0    passed
  1    failed: there is a finding that the scenario neither expects nor lists as known
  2    wrong options, scenario, protocol or setup, or a report could not be written
  3    inconclusive: the report gives the reason and the remedy
  4    not deterministic: a repeated run differs from the first one
  70   a bug in tutti
  130  interrupted by a signal or a closed pipe; what was found is reported`,
  action: exploreScenarios,
});

export async function exploreScenarios(
  files: readonly string[],
  request: ExploreRequest,
  terminal: Terminal,
  environment: Environment = process.env,
): Promise<ExitCode> {
  const { shardOption, ...settings } = readExploreOptions(request, environment);
  const reporter = [...(request.reporter ?? []), ...(shardOption ? ['json'] : [])];
  removeReportsToReplace({ ...request, reporter }, settings.shard);
  const plan = planScenarios(withOwnRegressions(orOwnScenarios(files)), request);
  const scenarios = plan.scenarios.map(({ prepared }) => prepared);
  if (request.test !== undefined) for (const prepared of scenarios) requireChaos(prepared, '--test');
  const { listener, show } = watchProgress(plan, settings, terminal);
  const base = request.base === undefined ? undefined : openBase(request.base, scenarios);
  const searchOutput = new SearchOutput({ ...request, reporter }, terminal, environment, plan);
  if (plan.skippedNote !== undefined) terminal.log(plan.skippedNote);
  logShard(shardOption, environment, terminal);

  let interrupts = await watchInterruptsOfSearch(settings.workers);
  // Changed flags invalidate Node's code cache, so the thread that watches for signals starts first.
  setV8Flags(scenarios.map(({ code }) => code.cost));
  const deadline = interrupts.deadline.within(settings.forMs);
  let ofPictures = deadline;
  // Also update the progress line on a timer, because a single run may take minutes.
  const progressTimer = setInterval(show, 1_000);
  try {
    const report = await searchOutput.search(
      { ...plan, base },
      {
        ...settings,
        deadline: interrupts.deadline,
        isDrawn: ({ hasPages }) => hasPages === true || searchOutput.reporters.has('html'),
        withInterrupts: interrupts.withInterrupts,
        onOutput: (text) => terminal.log(text.trimEnd()),
        listener: { ...listener, onDescribing: (ofReports) => (ofPictures = ofReports) },
      },
    );
    let screens: ReadonlyMap<string, Markup> | undefined;
    if (!deadline.isInterrupted && entriesOf(report).some(({ failure }) => failure.hasPages)) {
      // The replays for screenshots block this thread, so they need a watcher that can interrupt synchronous code.
      interrupts.stop();
      const duringReplays = await watchInterruptsDuringRuns(deadline);
      interrupts = duringReplays;
      screens = takeScreens(report, searchOutput, duringReplays, terminal);
    }
    return writeReports(report, { ...searchOutput, screens, deadline: ofPictures, beforeDrawing: interrupts.stop });
  } finally {
    clearInterval(progressTimer);
    interrupts.stop();
  }
}

/** @throws InputError if `--test` names a test that a protocol lacks. */
function watchProgress(
  { scenarios }: PlannedInputs,
  settings: Omit<ExploreSettings, 'shardOption'>,
  terminal: Terminal,
) {
  const { shard = unsharded } = settings;
  const counts = scenarios.map(({ prepared }) => seedCountOf(prepared, settings) ?? Number.POSITIVE_INFINITY);
  const total = counts.reduce((sum, count) => sum + Math.ceil((count - shard.index + 1) / shard.of), 0);
  const runs = Number.isFinite(total) ? total : undefined;
  const progress = new ExplorationProgress({ runs, forMs: settings.forMs }, () => performance.now());
  const show = () => terminal.progress(progress.text());
  const listener: ExplorationOptions['listener'] = {
    onBaseProgress: (runs) => progress.setBase(`has made ${pluralize(runs, 'run')}`),
    onBaseSearched: () => progress.startAfterBase(),
    onTrials: (count) => progress.setBase(`tries ${pluralize(count, 'failure')}`),
    onPlan: (suite, { entries, outcomes, jobCount }) => {
      // With only a time limit, the number of runs is open, so the progress bar counts only the smoke tests.
      const due = entries.filter(({ job, stage }) => (jobCount === undefined ? stage === 'smoke' : job < jobCount));
      progress.setPlan(suite, { entries: due.filter(({ job }) => isInShard(job, shard)), outcomes });
    },
    onEntry: ({ file, status }) => {
      if (file !== null && status !== 'allowed') progress.addFailure(file);
    },
    onShrinkProgress: (done, total) => progress.setShrunk(done, total),
    onShrinkRun: () => {
      progress.addShrinkRun();
      show();
    },
    onDescribeProgress: (done, total) => {
      progress.setDescribed(done, total);
      show();
    },
    onMilestone: (text) => {
      progress.setMilestone(text);
      show();
    },
    onRunStart: (run, suite) => progress.startRun(runName(run, suite)),
    onRunEnd: (run, suite) => progress.endRun(runName(run, suite)),
    onRun: (result, { isRung }) => {
      if (!isRung) progress.addResult(result);
      show();
    },
  };
  return { listener, show };
}

function logShard(option: ShardOption | undefined, environment: Environment, terminal: Terminal): void {
  const warning = option === undefined ? missingShardVariable(environment) : undefined;
  if (warning !== undefined) terminal.log(warning);
  if (option !== undefined && option.from !== '--shard')
    terminal.log(`running shard ${option.shard.index} of ${option.shard.of}, as set by ${option.from}`);
}

/**
 * The time limit for screenshots, which delay the summary: `shareOfSearch` of the search time, but at least `minMs`.
 * For each screenshot that is skipped, the summary prints the command that takes it.
 */
const screensBudget = { minMs: 60_000, shareOfSearch: 0.1 };

/** Replays the failures that have browser clients, to take screenshots. */
function takeScreens(
  report: JudgedReport,
  output: SearchOutput,
  { withInterrupts, deadline }: InterruptibleRuns,
  terminal: Terminal,
): ReadonlyMap<string, Markup> {
  const limitMs = Math.max(screensBudget.minMs, screensBudget.shareOfSearch * report.measured.wallMs);
  return writeScreensOfFailures(report, output, { withInterrupts, deadline: deadline.within(limitMs) }, terminal);
}

function runName(run: RunRequest, { name, isRegression }: Suite): string {
  return isRegression ? name : `${name} ${nameOfRun(run)}`;
}

type ExploreSettings = Omit<ExplorationOptions, 'deadline' | 'seeds'> & {
  readonly seeds: number | 'default' | undefined;
  readonly shardOption: ShardOption | undefined;
};

/** @throws InputError for a wrong value, or for options that exclude each other. */
function readExploreOptions(request: ExploreRequest, environment: Environment): ExploreSettings {
  const { stopOnFirst = false, shrink = true } = request;
  const shardOption = readShardOption(request.shard, environment);
  const forMs = request.for === undefined ? undefined : parseMs('--for', request.for);
  const unstatedSeeds = forMs === undefined ? 'default' : undefined;
  return {
    ...defaultOptions,
    shardOption,
    shard: shardOption?.shard,
    forMs,
    firstSeed: request.seed === undefined ? undefined : parseSeedNumber(request.seed),
    seeds: request.seeds === undefined ? unstatedSeeds : parseCount('--seeds', request.seeds, 1, maxSeeds),
    tests: request.test,
    workers:
      request.workers === undefined ? availableParallelism() : parseCount('--workers', request.workers, 0, maxWorkers),
    timeoutMs: request.timeout === undefined ? undefined : parseMs('--timeout', request.timeout),
    shrinkRuns: shrink ? defaultOptions.shrinkRuns : 0,
    stopOnFirst,
  };
}
