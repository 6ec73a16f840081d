/**
 * The two worker tasks of a search: run a seed, and repeat a run to check that it is deterministic. Tasks and replies
 * are plain data, so they can be sent between threads.
 */

import { isSameKey } from '../../contract/finding-key.ts';
import { withExplanations } from '../../explain/index.ts';
import {
  type FailureReport,
  failureReportOf,
  findingToShow,
  type Progress,
  type RunResult,
  type SelfCheck,
} from '../../run/index.ts';
import { firstRunReporter } from '../../run/milestones.ts';
import type { ScenarioError } from '../../scenario/index.ts';
import { scheduleOfSeed } from '../../simulator/random/index.ts';
import { type ExplainedFailure, failureOfRun } from '../failures/failure.ts';
import type { Regression } from '../failures/regressions.ts';
import { asRecordedRun, reportOfRerun, runVariation } from '../failures/variations.ts';
import { findingsToRecord } from '../fault-files.ts';
import { unlessAborted } from '../load/deadline.ts';
import { withGenerated } from '../load/generated.ts';
import {
  type ExecutedRun,
  type ExtraRunOptions,
  executePrepared,
  type PreparedScenario,
  runOptionsOf,
  scenarioForSchedule,
} from '../load/prepare.ts';
import type { CheckedResult } from '../load/self-check.ts';
import { checkDeterminism } from '../load/self-check.ts';
import type { Profile } from '../plan/index.ts';
import type { FilePurpose, JobId, PlannedRun } from '../results.ts';
import { type CutOff, TimeLimit, type TimeLimits } from './time-limit.ts';

/** A regression ignores the seed. Its first job is the recorded run, and the others are its variations. */
export interface RunRequest extends PlannedRun, JobId, TimeLimits {
  /** Whether the run belongs to the first job of a test plan, which measures the system profile. */
  readonly measuresProfile?: boolean;
  /** Whether this is the first run of a test plan. */
  readonly beginsPlan?: boolean;
}

interface RunTask extends RunRequest {
  readonly kind: 'run';
  /** Whether the run keeps its trace, and a failed result gets its timeline. */
  readonly buildsTimeline?: boolean;
  /** Whether to send a progress notice at each milestone of the run. */
  readonly reportsMilestones?: boolean;
  readonly toolVersion: string;
  /** The failure files so far. The reply has only the failures that these do not cover. */
  readonly seen: readonly FilePurpose[];
}

interface SelfCheckTask extends RunRequest, CheckedResult {
  readonly kind: 'self-check';
}

export type SeedTask = RunTask | SelfCheckTask;

export interface RanReply {
  readonly kind: 'ran';
  readonly result: RunResult;
  readonly failures: readonly (ExplainedFailure & { readonly purpose: FilePurpose })[];
  /** The timeline of one finding: for a regression that fails, and with `buildsTimeline`. */
  readonly report?: FailureReport | undefined;
  readonly profile?: Profile | undefined;
  /** Set if wall time or an interrupt has ended the run, or the measurement of its profile. */
  readonly cutOff?: CutOff | undefined;
  /** The real paths of the user's files and folders that the run has read. */
  readonly filesRead: ReadonlySet<string>;
}

export type SeedReply =
  | RanReply
  | { readonly kind: 'checked'; readonly selfCheck: SelfCheck | undefined }
  /** The deadline or an interrupt came before the task had a result. */
  | { readonly kind: 'given-up' }
  /** The worker thread died, or a run that prepares or repeats the task's run reached a limit. */
  | { readonly kind: 'no-result'; readonly why: string }
  /** A mistake in the scenario or the protocol. */
  | { readonly kind: 'setup-error'; readonly error: ScenarioError }
  | { readonly kind: 'bug'; readonly message: string; readonly stack: string };

/** A loaded scenario or regression. */
export type LoadedSuite = Regression | { readonly prepared: PreparedScenario };

interface TaskHooks extends Pick<ExtraRunOptions, 'tracer' | 'onNotice'> {
  onProgress(progress: Progress): void;
  /** Reports a run with new findings, before further runs that an interrupt may abandon. */
  onProvisional?(reply: RanReply): void;
}

/** Wraps a task so that the caller can supply its own hooks. Works only in the main thread. */
export type TaskWrapper = (task: SeedTask, perform: (hooks: TaskHooks) => SeedReply) => SeedReply;

/** @throws SetupError if scenario and protocol do not fit each other. */
export function runSeedTask(task: SeedTask, loaded: LoadedSuite, hooks: TaskHooks): SeedReply {
  const suite = task.generated === undefined ? loaded : { ...loaded, prepared: scenarioOfRun(loaded.prepared, task) };
  const limit = new TimeLimit(task, hooks.onProgress);
  const reply = unlessAborted(() => {
    if (task.kind === 'self-check') return selfCheck(task, suite, limit);
    if ('failureFile' in suite) return runRegression(suite, task.jobIndex, { ...hooks, ...limit });
    return run(task, suite, hooks, limit);
  });
  const { reached } = limit;
  if (reply === undefined)
    return reached?.by === 'timeout' ? { kind: 'no-result', why: reached.why } : { kind: 'given-up' };
  if (reply.kind !== 'ran') return reply;
  const lacksProfile = task.measuresProfile === true && reply.profile === undefined;
  return reply.result.limit?.key === 'cut-off' || lacksProfile ? { ...reply, cutOff: reached } : reply;
}

/** The scenario of one run, as `chaos` has generated it. */
export function scenarioOfRun(prepared: PreparedScenario, { seed, generated }: PlannedRun): PreparedScenario {
  return generated ? withGenerated(prepared, generated) : scenarioForSchedule(prepared, scheduleOfSeed(seed));
}

function run(task: RunTask, suite: LoadedSuite, hooks: TaskHooks, limit: TimeLimit): RanReply {
  const { seed, buildsTimeline, measuresProfile } = task;
  const { prepared } = suite;
  const executed = executePrepared(prepared, scheduleOfSeed(seed), {
    ...hooks,
    ...limit,
    onMilestone: task.reportsMilestones && hooks.onNotice ? firstRunReporter(hooks.onNotice) : undefined,
    keepsTrace: buildsTimeline || measuresProfile,
  });
  const ran = withExplanations(executed);

  // The timelines may need further runs, and an interrupt abandons the whole task.
  const provisional = replyOf(task, ran, (finding) => failureReportOf(ran.result, finding));
  if (provisional.failures.length > 0) hooks.onProvisional?.(provisional);

  const profile = measuresProfile ? ran.profile() : undefined;
  const shown = buildsTimeline ? findingToShow(ran.result) : undefined;
  return { ...replyOf(task, ran, ran.explain), report: shown && ran.explain(shown), profile };
}

/** The run's result, with a failure for each finding and each allowed exit that needs a file. */
function replyOf(task: RunTask, ran: ExecutedRun, explain: ExecutedRun['explain']): RanReply {
  const { seed, planned = [], seen, toolVersion } = task;
  const result = { ...ran.result, planned };
  const failureOf = (report: FailureReport, purpose: FilePurpose) => {
    const failure = failureOfRun(ran.prepared, scheduleOfSeed(seed), toolVersion, ran, report.finding);
    return { purpose, failure, report };
  };
  const ofFindings = findingsToRecord(result, seen).map(({ finding, purpose, isShown }) =>
    failureOf(isShown ? explain(finding) : failureReportOf(result, finding), purpose),
  );
  const ofExits = ran.allowedExits
    .filter(({ key }) => !seen.some((each) => isSameKey(each.key, key)))
    .map((exit) => failureOf(explain(exit), { key: exit.key, faults: [] }));
  return { kind: 'ran', result, failures: [...ofFindings, ...ofExits], filesRead: ran.details.filesRead };
}

/** Makes one run of a regression test: the recorded run if `nth` is 0, or else its nth variation. */
function runRegression(
  { name, failureFile: { failure }, prepared }: Regression,
  nth: number,
  hooks: TaskHooks,
): RanReply {
  const runRecorded = () => {
    const ran = executePrepared(prepared, failure.schedule, hooks);
    return { ...ran, result: asRecordedRun(ran, failure, prepared) };
  };
  const finished = nth === 0 ? runRecorded() : runVariation(failure, prepared, nth, hooks);
  const { result, details } = withExplanations(finished);
  const report = result.verdict === 'failed' ? reportOfRerun(finished, failure) : undefined;
  return { kind: 'ran', result: { ...result, scenario: name }, report, failures: [], filesRead: details.filesRead };
}

function selfCheck(task: SelfCheckTask, suite: LoadedSuite, { onProgress }: TaskHooks): SeedReply {
  const { prepared } = suite;
  const schedule = scheduleOfSeed(task.seed);
  const options = runOptionsOf(scenarioForSchedule(prepared, schedule, onProgress), schedule);
  return { kind: 'checked', selfCheck: checkDeterminism({ ...options, onProgress }, task) };
}
