/**
 * The worker tasks that make one run: run a seed, repeat a run to check that it is deterministic, and describe a failure.
 * Tasks and replies are plain data, so they can be sent between threads.
 */

import { explainFinding } from '../../explain/index.ts';
import type { Finding } from '../../judge/index.ts';
import {
  failureReportOf,
  isShortRun,
  type Progress,
  type RunOptions,
  type RunResult,
  type SelfCheck,
} from '../../run/index.ts';
import { firstRunReporter } from '../../run/milestones.ts';
import type { Case, ScenarioError } from '../../scenario/index.ts';
import { type Entry, type EntryHead, entryOf, findingsToCount, findingsToRecord } from '../entries.ts';
import { type Description, describeFailures } from '../failures/describe.ts';
import { type ExplainedFailure, failureOfRun, needsStartedSystem } from '../failures/failure.ts';
import type { Regression } from '../failures/regressions.ts';
import { runSkipping } from '../failures/skipped-faults.ts';
import { asRecordedRun, runVariation } from '../failures/variations.ts';
import { type PlannedRun, type RunRequest, runIdOf } from '../job.ts';
import { costUsOf } from '../load/cost.ts';
import { unlessAborted } from '../load/deadline.ts';
import { type ExplainableRun, explainableRun } from '../load/explainable-run.ts';
import { caseOfSeed, hasProfile, type ProfilingHooks } from '../load/generated.ts';
import type { PreparedScenario } from '../load/prepare.ts';
import type { CheckedResult } from '../load/self-check.ts';
import { checkDeterminism } from '../load/self-check.ts';
import type { Profile } from '../plan/index.ts';
import { type CutOff, TimeLimit } from './time-limit.ts';

interface RunTask extends RunRequest {
  readonly kind: 'run';
  /** Whether this is the first run of its suite. */
  readonly isFirstStart?: boolean;
  /** Whether a failure ends the search, which then needs no profile. */
  readonly isLastIfFailed?: boolean;
  /** Whether to send a progress notice at each milestone of the run. */
  readonly reportsMilestones?: boolean;
  /** Whether the result keeps its counters over time. */
  readonly keepsSeries?: boolean;
  /** The entries so far. The reply has only those that change this list. */
  readonly seen: readonly EntryHead[];
}

interface SelfCheckTask extends RunRequest, CheckedResult {
  readonly kind: 'self-check';
}

interface DescribeTask extends RunRequest {
  readonly kind: 'describe';
  /** All of one run. */
  readonly failures: readonly ExplainedFailure[];
  readonly omitsEvidence?: boolean | undefined;
}

export type SeedTask = RunTask | SelfCheckTask | DescribeTask;

export interface RanReply {
  readonly kind: 'ran';
  readonly result: RunResult;
  readonly allowedExits: readonly Finding[];
  readonly entries: readonly Entry[];
  /** The simulated cost. */
  readonly costUs: number;
  readonly profile?: Profile | undefined;
  /** Set if wall time or an interrupt has ended the run, or the measurement of its profile. */
  readonly cutOff?: CutOff | undefined;
  /** The real paths of the user's files and folders that the run has read. */
  readonly filesRead: ReadonlySet<string>;
}

export type SeedReply =
  | RanReply
  | { readonly kind: 'checked'; readonly selfCheck: SelfCheck | undefined }
  | ({ readonly kind: 'described' } & Description)
  /** The deadline or an interrupt came before the task had a result. */
  | { readonly kind: 'given-up'; readonly cutOff?: CutOff | undefined }
  /** The worker thread died, or a run that prepares or repeats the task's run reached a limit. */
  | { readonly kind: 'no-result'; readonly why: string; readonly cutOff?: CutOff | undefined }
  /** The scenario or the protocol does not allow the large world. */
  | { readonly kind: 'end-of-ladder' }
  /** A mistake in the scenario or the protocol. */
  | { readonly kind: 'setup-error'; readonly error: ScenarioError }
  | { readonly kind: 'bug'; readonly message: string; readonly stack: string };

/** A loaded scenario or regression. */
export type LoadedSuite = Regression | { readonly prepared: PreparedScenario };

interface TaskHooks extends Pick<RunOptions, 'tracer'> {
  onProgress(progress: Progress): void;
  onMilestoneText?(text: string): void;
  /** Reports a run with new entries, before further runs measure the profile. An interrupt may abandon those. */
  onFound?(reply: RanReply): void;
}

/** Wraps a task so that the caller can supply its own hooks. Works only in the main thread. */
export type TaskWrapper = (task: SeedTask, perform: (hooks: TaskHooks) => SeedReply) => SeedReply;

/** @throws SetupError if scenario and protocol do not fit each other. */
export function runSeedTask(task: SeedTask, suite: LoadedSuite, hooks: TaskHooks): SeedReply {
  const limit = new TimeLimit(task, hooks.onProgress);
  const reply = unlessAborted(() => {
    if (task.kind === 'self-check') return selfCheck(task, suite, limit);
    if (task.kind === 'run') return run(task, suite, hooks, limit);
    const description = describeFailures(suite.prepared, task.failures, limit.onProgress, task.omitsEvidence);
    return { kind: 'described', ...description } as const;
  });
  const { reached } = limit;
  if (reply === undefined)
    return reached?.by === 'timeout'
      ? { kind: 'no-result', why: reached.why, cutOff: reached }
      : { kind: 'given-up', cutOff: reached };
  if (reply.kind !== 'ran') return reply;
  const lacksProfile = task.measuresProfile === true && reply.profile === undefined;
  return reply.result.limit?.key === 'cut-off' || lacksProfile ? { ...reply, cutOff: reached } : reply;
}

/** @throws SetupError if the scenario does not fit its system. */
export function caseOfRun(prepared: PreparedScenario, run: PlannedRun, hooks?: ProfilingHooks): Case {
  return run.case ?? caseOfSeed(prepared, run.seed, hooks);
}

function run(task: RunTask, suite: LoadedSuite, hooks: TaskHooks, limit: TimeLimit): RanReply {
  const { planned = [], seen, measuresProfile } = task;
  const options = { ...hooks, onProgress: limit.onProgress };
  const ran =
    'failureFile' in suite ? runRegression(suite, task.jobIndex, options) : runSeed(task, suite.prepared, options);
  const { allowedExits, details } = ran;
  const result = { ...ran.result, planned, series: task.keepsSeries ? ran.result.series : null };
  const { trace, filesRead } = details;
  const entries = findingsToRecord(findingsToCount(ran), runIdOf(task), seen).map((head) => {
    // This report lasts until the entry is described, or for good after an interrupt.
    const report = trace ? explainFinding(trace, result, head.finding) : failureReportOf(result, head.finding);
    return entryOf(head, failureOfRun(suite.prepared, ran.case, ran, report.finding), report);
  });
  const reply = { kind: 'ran', result, allowedExits, filesRead, entries, costUs: costUsOf(ran) } as const;
  const endsSearch = task.isLastIfFailed && result.verdict === 'failed';
  if (!measuresProfile || endsSearch) return reply;
  if (entries.length > 0) hooks.onFound?.(reply);
  return { ...reply, profile: ran.profile() };
}

function runSeed(task: RunTask, prepared: PreparedScenario, hooks: TaskHooks): ExplainableRun {
  const onMilestone =
    task.reportsMilestones && hooks.onMilestoneText ? firstRunReporter(hooks.onMilestoneText) : undefined;
  const given = caseOfRun(prepared, task, hooks);
  const isFirstStart = task.isFirstStart && !hasProfile(prepared);
  const records = {
    keepsTrace: task.measuresProfile,
    describes: isShortRun(task),
    // The description of another run's entry supplies these.
    checkpoints: isShortRun(task) ? { every: 1 } : undefined,
    keepsSeries: task.keepsSeries === true,
    // A run that has reached its timeout is too slow for a repetition.
    samplesTraffic: task.timeoutMs !== undefined,
  };
  return explainableRun({ system: prepared, case: given, ...hooks, ...records, isFirstStart, onMilestone });
}

/** Makes one run of a regression test: the recorded run if `nth` is 0, or else its nth variation. */
function runRegression(
  { failureFile: { failure }, prepared }: Regression,
  nth: number,
  hooks: TaskHooks,
): ExplainableRun {
  if (nth > 0) return { ...runVariation(failure, prepared, nth, hooks), allowedExits: [] };
  const ran = runSkipping({
    ...hooks,
    system: prepared,
    case: failure.case,
    isFirstStart: needsStartedSystem(failure),
  });
  return { ...ran, result: asRecordedRun(ran, failure, prepared), allowedExits: [] };
}

function selfCheck(task: SelfCheckTask, { prepared }: LoadedSuite, { onProgress }: TaskHooks): SeedReply {
  const options = { system: prepared, case: caseOfRun(prepared, task, { onProgress }), onProgress };
  return { kind: 'checked', selfCheck: checkDeterminism(options, task) };
}
