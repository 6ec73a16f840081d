/**
 * The two tasks of the loop over many seeds: run a seed, and record its failure in a file for replay. Tasks and replies
 * are data, so they can cross threads.
 */

import { type Deadline, nowMs, unlessAborted } from '../../failures/deadline.ts';
import {
  compressCheckpoints,
  type EncodedRunHashes,
  type Failure,
  firstDifference,
  recordFailure,
} from '../../failures/failure.ts';
import { asRegressionResult, type Regression } from '../../failures/file.ts';
import { withPowerLossAt } from '../../failures/sync-points.ts';
import {
  checkDeterminism,
  type FailureReport,
  type Progress,
  type RunResult,
  type SelfCheck,
  type Stuck,
  signatureOf,
} from '../../run/index.ts';
import type { CheckedResult, NonDeterminism } from '../../run/self-check.ts';
import type { ScenarioError } from '../../scenario/index.ts';
import {
  type ExtraRunOptions,
  type PreparedScenario,
  runOptionsOf,
  runWithCheckpoints,
  scenarioForSchedule,
} from '../../scenario/loader/prepare.ts';
import { scheduleOfSeed } from '../../simulator/random/index.ts';
import type { PlannedRun } from '../results.ts';

/** A regression ignores the seed: it has its own schedule. */
export interface RunRequest extends PlannedRun {
  /** An index into the test cases of the loop. */
  readonly testCase: number;
  /** The number of this run among those of the test case. */
  readonly seedIndex: number;
  readonly deadline: Deadline;
}

interface RunTask extends RunRequest {
  readonly kind: 'run';
  readonly hasSelfCheck: boolean;
  /** Whether a failure gets its timeline, which takes another execution. */
  readonly buildsTimeline?: boolean;
  /** Shortens the deadline. Counts from the start of the run, so that starting a worker does not use it up. */
  readonly timeoutMs?: number | undefined;
}

/** Runs a failing seed again up to its violation, for the failure file. */
interface RecordTask extends Omit<RunRequest, 'seed'> {
  readonly kind: 'record';
  /** The result of the original run. */
  readonly found: CheckedResult;
  readonly signature: string;
  /** The name and version of tutti. */
  readonly toolVersion: string;
  /** Those of the original run, to find where a repetition differs. */
  readonly checkpoints: EncodedRunHashes | undefined;
}

export type SeedTask = RunTask | RecordTask;

/** The state of a run that was ended early. */
type Reached = Pick<RunResult, 'virtualUs' | 'events' | 'usage'> & { readonly output: Stuck['output'] };

export type SeedReply =
  | {
      readonly kind: 'ran';
      readonly result: RunResult;
      readonly selfCheck: SelfCheck | undefined;
      /** Only for a failing run. */
      readonly checkpoints?: EncodedRunHashes | undefined;
    }
  /** `failure` is undefined if the run did not fail again. `selfCheck` then shows how the runs differ. */
  | {
      readonly kind: 'recorded';
      readonly failure: Failure | undefined;
      readonly selfCheck?: SelfCheck;
      readonly report?: FailureReport | undefined;
    }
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

interface TaskHooks extends Pick<ExtraRunOptions, 'tracer' | 'keepGoing'> {
  onProgress(progress: Progress): void;
  /** Gets the result before the run is repeated. An interrupt may end the repetition. */
  onResult?(result: RunResult, next: 'timeline' | 'self-check'): void;
}

/** Performs a task with hooks of its own. Only for the main thread. */
export type TaskWrapper = (task: SeedTask, perform: (hooks: TaskHooks) => SeedReply) => SeedReply;

/** @throws SetupError if scenario and protocol do not fit each other. */
export function runSeedTask(task: SeedTask, loaded: LoadedTestCase, hooks: TaskHooks): SeedReply {
  const startedMs = nowMs();
  const deadline = task.kind === 'run' ? task.deadline.within(task.timeoutMs) : task.deadline;
  const { syncPoint } = task;
  const seed = task.kind === 'run' ? task.seed : task.found.seed;
  const testCase = syncPoint === undefined ? loaded : { prepared: scenarioOfRun(loaded.prepared, { seed, syncPoint }) };
  let reached: Reached = { virtualUs: 0, events: 0, usage: [], output: [] };
  const onProgress = (progress: Progress) => {
    hooks.onProgress(progress);
    if (!deadline.hasPassed) return;
    const { virtualUs, events, usage, lastOutput } = progress;
    reached = { virtualUs, events, usage: usage?.() ?? [], output: lastOutput?.() ?? [] };
    deadline.abortIfPassed();
  };
  const limited = { ...hooks, onProgress };
  const reply = unlessAborted(() =>
    task.kind === 'run' ? run(task, testCase, limited) : record(task, testCase.prepared, limited),
  );
  if (reply !== undefined) return reply;
  return deadline.isInterrupted ? { kind: 'given-up' } : { kind: 'timed-out', wallMs: nowMs() - startedMs, ...reached };
}

/** The scenario of one run: with the faults that `chaos` picks for the seed, and the power loss at the sync point. */
export function scenarioOfRun(prepared: PreparedScenario, { seed, syncPoint }: PlannedRun): PreparedScenario {
  const generated = scenarioForSchedule(prepared, scheduleOfSeed(seed));
  return syncPoint === undefined ? generated : withPowerLossAt(generated, syncPoint);
}

function run({ seed, hasSelfCheck, buildsTimeline }: RunTask, testCase: LoadedTestCase, hooks: TaskHooks): SeedReply {
  const { prepared } = testCase;
  const { tracer, keepGoing, onResult, onProgress } = hooks;
  const regression = 'failureFile' in testCase ? testCase : undefined;
  const schedule = regression?.failureFile.failure.schedule ?? scheduleOfSeed(seed);
  const withRegressionName = (result: RunResult) => (regression ? asRegressionResult(result, regression.name) : result);
  const { result, checkpoints } = runWithCheckpoints(prepared, schedule, {
    tracer,
    keepGoing,
    onProgress,
    onResult: onResult && ((early) => onResult(withRegressionName(early), 'timeline')),
    skipsTimeline: !buildsTimeline,
  });
  const repeat = () => {
    onResult?.(withRegressionName(result), 'self-check');
    return checkDeterminism({ ...runOptionsOf(prepared, schedule), keepGoing, onProgress }, result);
  };
  return {
    kind: 'ran',
    result: withRegressionName(result),
    selfCheck: hasSelfCheck ? unlessAborted(repeat) : undefined,
    ...(signatureOf(result) !== undefined && { checkpoints: compressCheckpoints(checkpoints) }),
  };
}

function record(task: RecordTask, prepared: PreparedScenario, { onProgress, keepGoing }: TaskHooks): SeedReply {
  const { found, signature, toolVersion } = task;
  const recorded = recordFailure(prepared, scheduleOfSeed(found.seed), found, toolVersion, onProgress);
  if (recorded?.failure.violation.signature === signature) return { kind: 'recorded', ...recorded };
  // A handler that never returns is ended by a limit in real time, so the repeated run may end at another event.
  if (signature === 'contract/limit-exceeded') return { kind: 'recorded', failure: undefined };
  const check = checkDeterminism({ ...runOptionsOf(prepared, scheduleOfSeed(found.seed)), keepGoing }, found);
  // The recording differed from the original run, so the code is not deterministic even if this third run is equal.
  // `unrepeatable`: even identical executions differ.
  const { divergence = { cause: 'unrepeatable', firstDifference: undefined } as const } = check ?? {};
  const difference = divergence.firstDifference === undefined ? differenceFromFound(task, prepared) : undefined;
  return {
    kind: 'recorded',
    failure: undefined,
    selfCheck: { seed: found.seed, divergence: { ...divergence, ...(difference && { window: difference }) } },
  };
}

/** Where the original run (`found`) differs from a new run of its seed: later than event `after`, and by event `by`. */
function differenceFromFound({ found, checkpoints }: RecordTask, prepared: PreparedScenario): NonDeterminism['window'] {
  const [violation] = found.violations;
  if (checkpoints === undefined || violation === undefined) return undefined;
  const difference = firstDifference(
    checkpoints,
    compressCheckpoints(runWithCheckpoints(prepared, scheduleOfSeed(found.seed), { skipsTimeline: true }).checkpoints),
  );
  // The hashes do not cover everything that leads to a violation. The runs differ at the violation at the latest.
  const { event } = violation;
  return difference !== undefined && difference.by <= event ? difference : { after: event - 1, by: event };
}
