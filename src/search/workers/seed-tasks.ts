/**
 * The two tasks of the loop over many seeds: run a seed, and repeat it for the self-check. Tasks and replies are data,
 * so they can cross threads.
 */

import { assert } from '../../base/assert.ts';
import type { Profile } from '../../chaos/index.ts';
import { type FindingKey, includesKey } from '../../contract/finding-key.ts';
import { withHeadlines } from '../../explain/headline.ts';
import { type ExplainedFailure, failureOfRun } from '../../failures/failure.ts';
import type { Regression } from '../../failures/regressions.ts';
import { asRecordedRun, keepsGoing, runVariation } from '../../failures/variations.ts';
import { type Deadline, nowMs, unlessAborted } from '../../harness/deadline.ts';
import { withGenerated } from '../../harness/generated.ts';
import {
  type ExtraRunOptions,
  executePrepared,
  type PreparedScenario,
  runOptionsOf,
  scenarioForSchedule,
  withLeadingKey,
} from '../../harness/prepare.ts';
import type { CheckedResult } from '../../harness/self-check.ts';
import { checkDeterminism } from '../../harness/self-check.ts';
import { isUnwaived } from '../../judge/index.ts';
import { resultsOfAllowedExits } from '../../run/allowed-exits.ts';
import {
  failureReportOf,
  firstKeyOf,
  type Progress,
  type RunResult,
  type SelfCheck,
  type Stuck,
} from '../../run/index.ts';
import { findingMilestone, firstRunReporter } from '../../run/milestones.ts';
import type { ScenarioError } from '../../scenario/index.ts';
import { scheduleOfSeed } from '../../simulator/random/index.ts';
import { resultsToReport } from '../first-failures.ts';
import type { JobId, PlannedRun } from '../results.ts';

/** A regression ignores the seed. Its first job is the recorded run, and the others are its variations. */
export interface RunRequest extends PlannedRun, JobId {
  /** It is a run of the first job of a plan. */
  readonly measuresProfile?: boolean;
  /** It is the first run of a plan. */
  readonly beginsPlan?: boolean;
  readonly deadline: Deadline;
  /** Shortens the deadline. Counts from the start of the run, so that starting a worker does not use it up. */
  readonly timeoutMs?: number | undefined;
  /**
   * After the heal, only `timeoutMs` and an interrupt abort the run. A run that waits for a lost message is the slowest
   * one, so a deadline would abort failing runs more often than others.
   */
  readonly finishesIfHealed?: boolean;
}

interface RunTask extends RunRequest {
  readonly kind: 'run';
  /** Whether the run keeps its trace, and a failed result gets its timeline. */
  readonly buildsTimeline?: boolean;
  /** Asks for a notice at each milestone of the run. */
  readonly reportsMilestones?: boolean;
  /** Asks for the failures of the run, except those whose keys have one already. */
  readonly recording?: { readonly toolVersion: string; readonly seenKeys: readonly FindingKey[] };
}

interface SelfCheckTask extends RunRequest, CheckedResult {
  readonly kind: 'self-check';
}

export type SeedTask = RunTask | SelfCheckTask;

/** The state of a run that was ended early. */
type Reached = Pick<RunResult, 'virtualUs' | 'events' | 'usage'> & { readonly output: Stuck['output'] };

export interface RanReply {
  readonly kind: 'ran';
  readonly result: RunResult;
  readonly failures: readonly ExplainedFailure[];
  readonly profile?: Profile | undefined;
  /** The real paths of the user's files and folders that the run has read. */
  readonly filesRead: ReadonlySet<string>;
}

export type SeedReply =
  | RanReply
  | { readonly kind: 'checked'; readonly selfCheck: SelfCheck | undefined }
  /** The time of the deadline has come. */
  | ({ readonly kind: 'timed-out'; readonly wallMs: number } & Reached)
  /** The deadline was interrupted. */
  | { readonly kind: 'given-up' }
  /** The worker thread died. */
  | { readonly kind: 'worker-died'; readonly why: string }
  /** A mistake in the scenario or the protocol. */
  | { readonly kind: 'setup-error'; readonly error: ScenarioError }
  | { readonly kind: 'bug'; readonly message: string; readonly stack: string };

/** A loaded scenario or regression. */
export type LoadedTestCase = Regression | { readonly prepared: PreparedScenario };

interface TaskHooks extends Pick<ExtraRunOptions, 'tracer' | 'onNotice'> {
  onProgress(progress: Progress): void;
}

/** Performs a task with hooks of its own. Only for the main thread. */
export type TaskWrapper = (task: SeedTask, perform: (hooks: TaskHooks) => SeedReply) => SeedReply;

/** @throws SetupError if scenario and protocol do not fit each other. */
export function runSeedTask(task: SeedTask, loaded: LoadedTestCase, hooks: TaskHooks): SeedReply {
  const startedMs = nowMs();
  const timeout = task.deadline.endingIn(task.timeoutMs ?? Number.POSITIVE_INFINITY);
  let deadline = task.deadline.within(task.timeoutMs);
  const testCase = task.generated === undefined ? loaded : { prepared: scenarioOfRun(loaded.prepared, task) };
  let reached: Reached = { virtualUs: 0, events: 0, usage: undefined, output: [] };
  const onProgress = (progress: Progress) => {
    hooks.onProgress(progress);
    if (task.finishesIfHealed && progress.isHealed) deadline = timeout;
    if (!deadline.hasPassed) return;
    const { virtualUs, events, usage, lastOutput } = progress;
    reached = { virtualUs, events, usage: usage?.(), output: lastOutput?.() ?? [] };
    deadline.abortIfPassed();
  };
  const limited = { ...hooks, onProgress };
  const reply = unlessAborted(() =>
    task.kind === 'run' ? run(task, testCase, limited) : selfCheck(task, testCase.prepared, limited),
  );
  if (reply !== undefined) return reply;
  return deadline.isInterrupted ? { kind: 'given-up' } : { kind: 'timed-out', wallMs: nowMs() - startedMs, ...reached };
}

/** The scenario of one run, as `chaos` has generated it. */
export function scenarioOfRun(prepared: PreparedScenario, { seed, generated }: PlannedRun): PreparedScenario {
  return generated ? withGenerated(prepared, generated) : scenarioForSchedule(prepared, scheduleOfSeed(seed));
}

function run(task: RunTask, testCase: LoadedTestCase, hooks: TaskHooks): SeedReply {
  const { seed, planned = [], buildsTimeline, measuresProfile, recording } = task;
  if ('failureFile' in testCase) return runRegression(testCase, task.jobIndex, hooks);
  const schedule = scheduleOfSeed(seed);
  const onMilestone = task.reportsMilestones && hooks.onNotice ? firstRunReporter(hooks.onNotice) : undefined;
  const ran = withHeadlines(
    executePrepared(testCase.prepared, schedule, {
      ...hooks,
      onMilestone,
      keepsTrace: buildsTimeline || measuresProfile,
    }),
  );
  const result = { ...ran.result, planned, timeline: buildsTimeline ? ran.timelineOf(ran.result) : [] };
  // The full report of a finding waits for the other runs of the first job.
  const finding = result.findings.find(isUnwaived);
  if (finding !== undefined) onMilestone?.(findingMilestone(finding.description));
  const { filesRead } = ran.details;
  if (recording === undefined) return { kind: 'ran', result, failures: [], filesRead };
  const toRecord = [...resultsToReport(result), ...resultsOfAllowedExits({ ...ran, result })];
  const isNew = (failed: RunResult) => !includesKey(recording.seenKeys, firstKeyOf(failed));
  const failures = toRecord.filter(isNew).map((failed) => {
    const failure = failureOfRun(ran.prepared, schedule, recording.toolVersion, { ...ran, result: failed });
    assert(failure !== undefined, 'a result with a finding has a failure');
    const hasTimeline = buildsTimeline && failed.findings[0] === result.findings[0];
    const timeline = hasTimeline ? result.timeline : ran.timelineOf(failed);
    return { failure, report: failureReportOf({ ...failed, timeline }) };
  });
  return { kind: 'ran', result, failures, filesRead, profile: measuresProfile ? ran.profile() : undefined };
}

/** `nth` is 0 for the recorded run. */
function runRegression(
  { name, failureFile: { failure }, prepared }: Regression,
  nth: number,
  hooks: TaskHooks,
): RanReply {
  const runRecorded = () => {
    const keepGoing = keepsGoing(failure, prepared);
    const ran = executePrepared(withLeadingKey(prepared, failure.violation), failure.schedule, {
      ...hooks,
      keepGoing,
    });
    return { ...ran, result: asRecordedRun(ran, failure, prepared) };
  };
  const finished = nth === 0 ? runRecorded() : runVariation(failure, prepared, nth, hooks);
  const { result, timelineOf, details } = withHeadlines(finished);
  const [failed = result] = resultsToReport(result);
  const timeline = result.verdict === 'violated' ? timelineOf(failed) : [];
  return { kind: 'ran', result: { ...failed, scenario: name, timeline }, failures: [], filesRead: details.filesRead };
}

function selfCheck(task: SelfCheckTask, prepared: PreparedScenario, { onProgress }: TaskHooks): SeedReply {
  const schedule = scheduleOfSeed(task.seed);
  const options = runOptionsOf(scenarioForSchedule(prepared, schedule, onProgress), schedule);
  return { kind: 'checked', selfCheck: checkDeterminism({ ...options, onProgress }, task) };
}
