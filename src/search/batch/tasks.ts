/**
 * The two tasks of the loop over many seeds: run a seed, and record its failure in a file for replay. Tasks and replies
 * are data, so they can cross threads.
 */

import {
  compressCheckpoints,
  type EncodedRunHashes,
  type Failure,
  firstDifference,
  recordFailure,
} from '../../failures/failure.ts';
import { asRegressionResult, type Regression, setupErrorIn } from '../../failures/file.ts';
import {
  checkDeterminism,
  type FailureReport,
  type Progress,
  type RunResult,
  type SelfCheck,
  SetupError,
  type Stuck,
  signatureOf,
} from '../../run/index.ts';
import type { CheckedResult, NonDeterminism } from '../../run/self-check.ts';
import type { ScenarioError } from '../../scenario/index.ts';
import {
  asScenarioError,
  type ExtraRunOptions,
  type PreparedScenario,
  runOptionsOf,
  runWithCheckpoints,
} from '../../scenario/loader/prepare.ts';
import { scheduleOfSeed } from '../../simulator/random/index.ts';

export interface RunRequest {
  /** An index into the test cases of the loop. */
  readonly testCase: number;
  /** The number of this seed among those of the test case. */
  readonly seedIndex: number;
  /** Ignored for a regression, which has its own schedule. */
  readonly seed: string;
  /** The run is given up at this time of `Date.now()`. */
  readonly untilMs?: number | undefined;
}

interface RunTask extends RunRequest {
  readonly kind: 'run';
  readonly hasSelfCheck: boolean;
  /** Whether a failure gets its timeline, which takes another execution. */
  readonly buildsTimeline?: boolean;
  /** The run is given up after this much real time. */
  readonly timeoutMs?: number | undefined;
}

/** Runs a failing seed again up to its violation, for the failure file. */
export interface RecordTask extends Pick<RunRequest, 'testCase' | 'seedIndex' | 'untilMs'> {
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

type ErrorReply =
  /** A mistake in the scenario or the protocol. */
  | { readonly kind: 'setup-error'; readonly error: ScenarioError }
  | { readonly kind: 'bug'; readonly message: string; readonly stack: string };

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
  /** A run has reached its `untilMs` or `timeoutMs`. */
  | {
      readonly kind: 'timed-out';
      readonly wallMs: number;
      readonly virtualUs: number;
      readonly output: Stuck['output'];
    }
  /** The command was interrupted. */
  | { readonly kind: 'given-up' }
  /** The worker thread died. */
  | { readonly kind: 'worker-died'; readonly why: string }
  | ErrorReply;

/** A loaded scenario or regression. */
export type LoadedTestCase = Regression | { readonly prepared: PreparedScenario };

/** With `keepGoing`, a run continues after a violation. */
export interface TaskHooks extends Pick<ExtraRunOptions, 'tracer' | 'keepGoing'> {
  /** Polled during a run. True gives the run up. */
  isStopped?(): boolean;
  onProgress(progress: Progress): void;
  /** Gets the result before the timeline is built (`explain`) and before the self-check. An interrupt may end both. */
  onResult?(result: RunResult, next: 'explain' | 'self-check'): void;
}

/** @throws SetupError if scenario and protocol do not fit each other. */
export function runSeedTask(task: SeedTask, testCase: LoadedTestCase, hooks: TaskHooks): SeedReply {
  const { untilMs = Infinity } = task;
  const timeoutMs = (task.kind === 'run' ? task.timeoutMs : undefined) ?? Infinity;
  const startedMs = performance.now();
  let withoutResult: SeedReply = { kind: 'given-up' };
  const onProgress = (progress: Progress) => {
    hooks.onProgress(progress);
    // Failures are still recorded after an interrupt.
    if (task.kind === 'run' && hooks.isStopped?.()) throw new GivenUp();
    const wallMs = performance.now() - startedMs;
    if (Date.now() < untilMs && wallMs < timeoutMs) return;
    withoutResult = { kind: 'timed-out', wallMs, virtualUs: progress.virtualUs, output: progress.lastOutput?.() ?? [] };
    throw new GivenUp();
  };
  const limited = { ...hooks, onProgress };
  const perform = () => (task.kind === 'run' ? run(task, testCase, limited) : record(task, testCase.prepared, limited));
  return unlessGivenUp(perform) ?? withoutResult;
}

/** Turns exceptions into replies. `locate` finds the file and line of a SetupError. */
export function catchErrors<Reply>(
  action: () => Reply,
  locate: (error: SetupError) => ScenarioError,
): Reply | ErrorReply {
  try {
    return action();
  } catch (error) {
    if (error instanceof SetupError) return { kind: 'setup-error', error: locate(error) };
    const { message, stack = message } = error instanceof Error ? error : new Error(String(error));
    return { kind: 'bug', message, stack };
  }
}

export function setupErrorOf(testCase: LoadedTestCase, error: SetupError): ScenarioError {
  const inFailureFile = 'failureFile' in testCase ? setupErrorIn(testCase.failureFile, error) : undefined;
  return inFailureFile ?? asScenarioError(error, testCase.prepared);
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
    onResult: onResult && ((early) => onResult(withRegressionName(early), 'explain')),
    skipsTimeline: !buildsTimeline,
  });
  const repeat = () => {
    onResult?.(withRegressionName(result), 'self-check');
    return checkDeterminism({ ...runOptionsOf(prepared, schedule), keepGoing, onProgress }, result);
  };
  return {
    kind: 'ran',
    result: withRegressionName(result),
    selfCheck: hasSelfCheck ? unlessGivenUp(repeat) : undefined,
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
  const { divergence = { cause: 'unrepeatable', firstDifference: undefined } as const } = check;
  const difference = divergence.firstDifference === undefined ? differenceFromFound(task, prepared) : undefined;
  return {
    kind: 'recorded',
    failure: undefined,
    selfCheck: { ...check, divergence: { ...divergence, ...(difference && { window: difference }) } },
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

/** Thrown by `onProgress` to end a run early. */
export class GivenUp extends Error {}

export function unlessGivenUp<Value>(action: () => Value): Value | undefined {
  try {
    return action();
  } catch (error) {
    if (error instanceof GivenUp) return undefined;
    throw error;
  }
}
