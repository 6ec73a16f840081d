/**
 * The two worker tasks of a search: run a seed, and repeat a run to check that it is deterministic. Tasks and replies
 * are plain data, so they can be sent between threads.
 */

import { assert } from '../../base/assert.ts';
import { itemAt } from '../../base/lists.ts';
import type { GeneratedScenario, Profile } from '../../chaos/index.ts';
import { isSameKey } from '../../contract/finding-key.ts';
import { frequentTrafficLines } from '../../explain/frequent-traffic.ts';
import { withExplanations } from '../../explain/index.ts';
import { type ExplainedFailure, failureOfRun, withFaults, withUnwaivedFirst } from '../../failures/failure.ts';
import type { Regression } from '../../failures/regressions.ts';
import { asRecordedRun, keepsGoing, runVariation } from '../../failures/variations.ts';
import type { Base } from '../../harness/base.ts';
import { withWaiversUntilAbort } from '../../harness/controls.ts';
import { type Deadline, nowMs, unlessAborted } from '../../harness/deadline.ts';
import { withGenerated } from '../../harness/generated.ts';
import {
  type ExecutedRun,
  type ExtraRunOptions,
  executePrepared,
  type PreparedScenario,
  runOptionsOf,
  scenarioForSchedule,
  withLeadingKey,
} from '../../harness/prepare.ts';
import type { CheckedResult } from '../../harness/self-check.ts';
import { checkDeterminism } from '../../harness/self-check.ts';
import { type Finding, isUnwaived } from '../../judge/index.ts';
import { resultsOfAllowedExits } from '../../run/allowed-exits.ts';
import { failureReportOf, type Progress, type RunResult, type SelfCheck, type Stuck } from '../../run/index.ts';
import { firstRunReporter } from '../../run/milestones.ts';
import type { ScenarioError } from '../../scenario/index.ts';
import { scheduleOfSeed } from '../../simulator/random/index.ts';
import { askBase } from '../base/ask-base.ts';
import { findingsToRecord } from '../fault-files.ts';
import type { FilePurpose, JobId, PlannedRun, RunWithoutResult } from '../results.ts';

/** A regression ignores the seed. Its first job is the recorded run, and the others are its variations. */
export interface RunRequest extends PlannedRun, JobId {
  /** Whether the run belongs to the first job of a test plan, which measures the system profile. */
  readonly measuresProfile?: boolean;
  /** Whether this is the first run of a test plan. */
  readonly beginsPlan?: boolean;
  /** For a run of the test plan with `--base`: for each of its tests, a scenario with only that test. */
  readonly scenariosAlone?: ReadonlyMap<string, GeneratedScenario>;
  readonly deadline: Deadline;
  /** The wall-time limit of a single run, in addition to `deadline`. It restarts for each control run. */
  readonly timeoutMs?: number | undefined;
  /**
   * If set, a run whose faults have ended may finish after `deadline`; only `timeoutMs` or an interrupt aborts it. This
   * avoids a bias: runs that wait for a lost message are the slowest, so the deadline would abort failing runs more
   * often than passing ones.
   */
  readonly finishesIfHealed?: boolean;
}

interface RunTask extends RunRequest {
  readonly kind: 'run';
  /** Whether the run keeps its trace, and a failed result gets its timeline. */
  readonly buildsTimeline?: boolean;
  /** Whether the run's findings are compared with the base version. */
  readonly asksBase?: boolean;
  /** Whether to send a progress notice at each milestone of the run. */
  readonly reportsMilestones?: boolean;
  /** If set, the reply includes the run's failures, except those that the existing files in `seen` already cover. */
  readonly recording?: {
    readonly toolVersion: string;
    readonly seen: readonly FilePurpose[];
    readonly testsFaults: boolean;
  };
}

interface SelfCheckTask extends RunRequest, CheckedResult {
  readonly kind: 'self-check';
}

export type SeedTask = RunTask | SelfCheckTask;

/** The state of a run that was ended early. */
type Reached = Pick<RunResult, 'virtualUs' | 'events' | 'usage'> &
  Pick<RunWithoutResult, 'traffic'> & { readonly output: Stuck['output'] };

export interface RanReply {
  readonly kind: 'ran';
  readonly result: RunResult;
  readonly failures: readonly (ExplainedFailure & { readonly purpose: FilePurpose })[];
  readonly profile?: Profile | undefined;
  /** The real paths of the user's files and folders that the run has read. */
  readonly filesRead: ReadonlySet<string>;
}

export type SeedReply =
  | RanReply
  | { readonly kind: 'checked'; readonly selfCheck: SelfCheck | undefined }
  /** The run reached its deadline or its timeout. */
  | ({ readonly kind: 'timed-out'; readonly wallMs: number } & Reached)
  /** The user interrupted the search. */
  | { readonly kind: 'given-up' }
  /** The worker thread died. */
  | { readonly kind: 'worker-died'; readonly why: string }
  /** A mistake in the scenario or the protocol. */
  | { readonly kind: 'setup-error'; readonly error: ScenarioError }
  | { readonly kind: 'bug'; readonly message: string; readonly stack: string };

/** A loaded scenario or regression. */
export type LoadedSuite = (Regression | { readonly prepared: PreparedScenario }) & {
  readonly base?: Base | undefined;
};

interface TaskHooks extends Pick<ExtraRunOptions, 'tracer' | 'onNotice'> {
  onProgress(progress: Progress): void;
  /** Reports a run with new findings, before further runs that an interrupt may abandon. */
  onProvisional?(reply: RanReply): void;
}

interface RunHooks extends TaskHooks {
  onControlRun(): void;
  /**
   * Aborts if the task's deadline has passed, unless `finishesIfHealed` has lifted that deadline. Ignores the timeout
   * of a single run.
   */
  abortIfTimeIsOver(): void;
  /** Aborts `action` at the task's deadline, even with `finishesIfHealed`. Used for runs that affect no verdict. */
  withinDeadline<Value>(action: () => Value): Value;
}

/** Wraps a task so that the caller can supply its own hooks. Works only in the main thread. */
export type TaskWrapper = (task: SeedTask, perform: (hooks: TaskHooks) => SeedReply) => SeedReply;

/** @throws SetupError if scenario and protocol do not fit each other. */
export function runSeedTask(task: SeedTask, loaded: LoadedSuite, hooks: TaskHooks): SeedReply {
  let startedMs = nowMs();
  // The deadline of the entire task. `timeoutMs` limits each of its runs.
  let end = task.deadline;
  let mayFinish = task.finishesIfHealed;
  const suite = task.generated === undefined ? loaded : { ...loaded, prepared: scenarioOfRun(loaded.prepared, task) };
  let reached: Reached = { virtualUs: 0, events: 0, usage: undefined, output: [] };
  const onProgress = (progress: Progress) => {
    hooks.onProgress(progress);
    if (mayFinish && progress.isHealed) end = end.endingIn(Number.POSITIVE_INFINITY);
    const deadline = end.within(startedMs + (task.timeoutMs ?? Number.POSITIVE_INFINITY) - nowMs());
    if (!deadline.hasPassed) return;
    const { virtualUs, events, usage, lastOutput } = progress;
    const traffic = progress.traffic && frequentTrafficLines(progress.traffic());
    reached = { virtualUs, events, traffic, usage: usage?.(), output: lastOutput?.() ?? [] };
    deadline.abortIfPassed();
  };
  const onControlRun = () => {
    startedMs = nowMs();
    end.abortIfPassed();
  };
  const abortIfTimeIsOver = () => end.abortIfPassed();
  const withinDeadline = <Value>(action: () => Value) => {
    const before = end;
    mayFinish = false;
    end = task.deadline;
    const value = action();
    end = before;
    startedMs = nowMs();
    return value;
  };
  const limited = { ...hooks, onProgress, onControlRun, abortIfTimeIsOver, withinDeadline };
  const reply = unlessAborted(() =>
    task.kind === 'run' ? run(task, suite, limited) : selfCheck(task, suite, limited),
  );
  if (reply !== undefined) return reply;
  return end.isInterrupted ? { kind: 'given-up' } : { kind: 'timed-out', wallMs: nowMs() - startedMs, ...reached };
}

/** The scenario of one run, as `chaos` has generated it. */
export function scenarioOfRun(prepared: PreparedScenario, { seed, generated }: PlannedRun): PreparedScenario {
  return generated ? withGenerated(prepared, generated) : scenarioForSchedule(prepared, scheduleOfSeed(seed));
}

function run(task: RunTask, suite: LoadedSuite, hooks: RunHooks): SeedReply {
  const { seed, planned = [], buildsTimeline, measuresProfile, recording } = task;
  if ('failureFile' in suite) return runRegression(suite, task.jobIndex, hooks);
  const schedule = scheduleOfSeed(seed);
  const onMilestone = task.reportsMilestones && hooks.onNotice ? firstRunReporter(hooks.onNotice) : undefined;
  const executed = executePrepared(suite.prepared, schedule, {
    ...hooks,
    onMilestone,
    keepsTrace: buildsTimeline || measuresProfile,
    keepGoing: keepsGoingForBase(suite),
    defersControls: true,
  });
  const ran = withExplanations(executed);
  const provisional = provisionalReply(task, suite, ran);
  if (provisional !== undefined) hooks.onProvisional?.(provisional);
  const judged = judgeFindings(task, suite, ran, hooks);
  const result = { ...(buildsTimeline ? ran.withTimeline(judged) : judged), planned };
  // Announce the finding now, because its full report has to wait for the other runs of the first job. Users
  // press Ctrl-C at this line, so it must follow the provisional reply.
  const finding = result.findings.find(isUnwaived);
  if (finding !== undefined && task.reportsMilestones) hooks.onNotice?.(`first run: failed: ${finding.description}`);
  const { filesRead } = ran.details;
  if (recording === undefined) return { kind: 'ran', result, failures: [], filesRead };
  const profile = measuresProfile ? ran.profile() : undefined;
  const { seen, testsFaults } = recording;
  const replyWith = (findings: FindingsToRecord): RanReply => {
    const ofFindings = findings.map(({ finding, purpose }) => ({ failed: withFindingFirst(result, finding), purpose }));
    const ofExits: typeof ofFindings = resultsOfAllowedExits({ ...ran, result })
      .map((failed) => ({ failed, purpose: { key: itemAt(failed.findings, 0).key } }))
      .filter(({ purpose }) => !seen.some(({ key }) => isSameKey(key, purpose.key)));
    const failures = [...ofFindings, ...ofExits].map(({ failed, purpose }) => {
      const hasTimeline = buildsTimeline && failed.findings[0] === result.findings[0];
      const explained = hasTimeline ? failed : ran.withTimeline(failed);
      const failure = failureOfRun(ran.prepared, schedule, recording.toolVersion, { ...ran, result: explained });
      assert(failure !== undefined, 'a result with a finding has a failure');
      return { purpose, failure: withFaults(failure, purpose.needs), report: failureReportOf(explained) };
    });
    return { kind: 'ran', result, failures, filesRead, profile };
  };
  // The control runs for the fault classes may take minutes, and an interrupt abandons the whole task.
  const untested = testsFaults ? findingsToRecord(result, seen, undefined) : [];
  if (untested.length > 0) hooks.onProvisional?.(replyWith(untested));
  return replyWith(hooks.withinDeadline(() => findingsToRecord(result, seen, testsFaults ? ran.controls : undefined)));
}

type FindingsToRecord = ReturnType<typeof findingsToRecord>;

const unjudgedWarning =
  'the interrupt came before all findings were compared with `known` or the base, so some may be old';

/**
 * The new findings of a run that has just ended, if it has any. Waivers and timelines may need further runs, so this
 * reply does not wait for them.
 */
function provisionalReply(task: RunTask, { base }: LoadedSuite, ran: ExecutedRun): RanReply | undefined {
  const { seed, planned = [], recording } = task;
  if (recording === undefined) return undefined;
  const findings = findingsToRecord(ran.result, recording.seen, undefined);
  if (findings.length === 0) return undefined;
  const mayBeWaived = base !== undefined || ran.prepared.scenario.known.length > 0;
  const warnings = [...ran.result.warnings, ...(mayBeWaived ? [unjudgedWarning] : [])];
  const result = { ...ran.result, planned, warnings };
  const failures = findings.map(({ finding, purpose }) => {
    const failed = withFindingFirst(result, finding);
    const failure = failureOfRun(ran.prepared, scheduleOfSeed(seed), recording.toolVersion, { ...ran, result: failed });
    assert(failure !== undefined, 'a result with a finding has a failure');
    return { purpose, failure, report: failureReportOf(failed) };
  });
  return { kind: 'ran', result, failures, filesRead: ran.details.filesRead };
}

/** Makes the extra runs that decide whether the base version has the findings too, or whether `known` accepts them. */
function judgeFindings(task: RunTask, { base }: LoadedSuite, ran: ExecutedRun, hooks: RunHooks): RunResult {
  const { result, prepared, controls } = ran;
  if (base !== undefined && !task.asksBase) return result;
  const provesBase = task.measuresProfile ? task.beginsPlan === true : task.jobIndex === 0;
  const judged = base
    ? askBase({ ...hooks, base, ran, scenariosAlone: task.scenariosAlone, provesBase })
    : withWaiversUntilAbort(result, prepared.scenario, controls);
  // If the time budget cut the comparison runs short, discard this run instead of reporting it as inconclusive.
  // After an interrupt, the provisional reply takes its place.
  if (result.verdict === 'failed' && judged.verdict === 'inconclusive') hooks.abortIfTimeIsOver();
  return judged;
}

function withFindingFirst(result: RunResult, first: Finding): RunResult {
  return { ...result, findings: [first, ...result.findings.filter((other) => other !== first)] };
}

/** Makes one run of a regression test: the recorded run if `nth` is 0, or else its nth variation. */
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
      defersControls: true,
    });
    return { ...ran, result: asRecordedRun(ran, failure, prepared) };
  };
  const finished = nth === 0 ? runRecorded() : runVariation(failure, prepared, nth, hooks);
  const { result, withTimeline, details } = withExplanations(finished);
  const failed = withUnwaivedFirst(result);
  const explained = result.verdict === 'failed' ? withTimeline(failed) : failed;
  return { kind: 'ran', result: { ...explained, scenario: name }, failures: [], filesRead: details.filesRead };
}

/**
 * Whether the run must continue after a violation. With `--base` it must, so that an old finding does not hide a new
 * one. Only protocols need this flag, because runs of programs continue anyway unless the system has stopped working.
 */
function keepsGoingForBase({ base, prepared }: LoadedSuite): true | undefined {
  return base !== undefined && prepared.scenario.programs === undefined ? true : undefined;
}

function selfCheck(task: SelfCheckTask, suite: LoadedSuite, { onProgress }: TaskHooks): SeedReply {
  const { prepared } = suite;
  const keepGoing = keepsGoingForBase(suite);
  const schedule = scheduleOfSeed(task.seed);
  const options = runOptionsOf(scenarioForSchedule(prepared, schedule, onProgress), schedule);
  return { kind: 'checked', selfCheck: checkDeterminism({ ...options, keepGoing, onProgress }, task) };
}
