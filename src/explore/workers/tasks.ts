/**
 * The tasks of an exploration, in a worker thread or in the main thread. Worker threads load scenarios and protocols
 * themselves, so only text and results pass between threads. Errors are results too.
 */

import {
  type CompactCheckpoints,
  compressCheckpoints,
  type Failure,
  firstDifference,
  recordFailure,
} from '../../failures/failure.ts';
import {
  asRegressionResult,
  prepareRegression,
  type Regression,
  readRegression,
  setupErrorIn,
} from '../../failures/file.ts';
import { replayOptionsOf } from '../../failures/replay.ts';
import {
  asScenarioError,
  type ChosenProtocol,
  chooseProtocol,
  type PreparedScenario,
  prepare,
  prepareWith,
  runOptionsOf,
  runWithCheckpoints,
  type ScenarioInput,
} from '../../loader/prepare.ts';
import { scheduleOfSeed } from '../../random/index.ts';
import {
  type FailureReport,
  failureReportOf,
  type RunResult,
  runWithCauses,
  type SelfCheck,
  SetupError,
  selfCheck,
  signatureOf,
} from '../../run/index.ts';
import type { CheckedResult, NonDeterminism } from '../../run/self-check.ts';
import type { InvalidScenario, ScenarioError } from '../../scenario/index.ts';
import { type ShrinkProgress, shrink } from '../../shrink/index.ts';
import { type Branch, type BranchOptions, type Expansion, expandBranch } from '../exhaustive/branch.ts';

/** What to run. Worker threads load scenarios and protocols from text; only the main thread takes prepared ones. */
export type SubjectSource =
  | { readonly kind: 'prepared'; readonly prepared: PreparedScenario }
  | { readonly kind: 'scenario'; readonly input: ScenarioInput; readonly protocolSpecifier: string | undefined }
  | { readonly kind: 'regression'; readonly file: string; readonly text: string };

/** `subject` is an index into the list of sources. */
export type Task =
  /** Run a seed, and repeat it if `isChecked`. A regression has its own schedule. */
  | {
      readonly kind: 'run';
      readonly subject: number;
      readonly seed: string;
      readonly isChecked: boolean;
      /** Whether a failure gets its timeline, which takes another execution. */
      readonly isExplained?: boolean;
      /** When the run is given up, as `Date.now()` gives it. */
      readonly untilMs?: number | undefined;
    }
  /** Record a failure: run its seed again up to the violation. */
  | {
      readonly kind: 'record';
      readonly subject: number;
      readonly found: CheckedResult;
      readonly signature: string;
      readonly tool: string;
      /** Of the original run. */
      readonly checkpoints: CompactCheckpoints | undefined;
    }
  /** Extend one run of `explore --exhaustive`. */
  | { readonly kind: 'expand'; readonly subject: number; readonly branch: Branch; readonly options: BranchOptions }
  | {
      readonly kind: 'shrink';
      readonly subject: number;
      readonly failure: Failure;
      readonly runs: number;
      /** When shrinking ends at the latest, as `Date.now()` gives it. */
      readonly untilMs: number;
    };

export type TaskResult =
  | {
      readonly kind: 'ran';
      readonly result: RunResult;
      readonly selfCheck: SelfCheck | undefined;
      /** Only for a failing run. */
      readonly checkpoints?: CompactCheckpoints | undefined;
    }
  /** `failure` is undefined if the run did not fail again. `selfCheck` then tells how the runs differ. */
  | {
      readonly kind: 'recorded';
      readonly failure: Failure | undefined;
      readonly selfCheck?: SelfCheck;
      readonly report?: FailureReport | undefined;
    }
  | { readonly kind: 'expanded'; readonly expansion: Expansion }
  /** Time ran out, or the exploration was interrupted. */
  | { readonly kind: 'given-up' }
  /** A mistake in the scenario or the protocol. */
  | { readonly kind: 'setup-error'; readonly error: ScenarioError }
  /** A bug in tutti. */
  | { readonly kind: 'bug'; readonly message: string; readonly stack: string };

/** Progress of shrinking, sent before each run. */
export interface ShrinkStatus {
  readonly kind: 'progress';
  /** Number of elements left. Undefined before the first reduction. */
  readonly elements: number | undefined;
  readonly runs: number;
}

/** Sent during a long run. */
export interface Heartbeat {
  readonly kind: 'alive';
}

export interface TaskRunner {
  run(task: Task, report: (sign: ShrinkStatus | Heartbeat) => void): TaskResult;
}

/** `isStopped` is called during runs and during shrinking. */
export function openTaskRunner(sources: readonly SubjectSource[], isStopped: () => boolean): TaskRunner {
  const protocols = new Map<string, ChosenProtocol>();
  const subjects: (Regression | (() => PreparedScenario))[] = [];
  for (const source of sources) {
    if (source.kind === 'regression') subjects.push(openRegression(source));
    else if (source.kind === 'prepared') subjects.push(() => source.prepared);
    else {
      const { protocolSpecifier } = source;
      if (protocolSpecifier !== undefined && !protocols.has(protocolSpecifier))
        protocols.set(protocolSpecifier, chooseProtocol(protocolSpecifier));
      subjects.push(
        lazy(() =>
          requirePrepared(
            prepare(source.input, protocolSpecifier === undefined ? undefined : protocols.get(protocolSpecifier)),
          ),
        ),
      );
    }
  }
  return {
    run(task, report) {
      const subject = subjects[task.subject];
      if (subject === undefined) throw new Error(`there are ${subjects.length} subjects, and no ${task.subject}`);
      try {
        const { prepared, failureFile, name } =
          typeof subject === 'function' ? { ...noRegression, prepared: subject() } : subject;
        return withSetupErrors({ prepared, failureFile }, () =>
          runTask(task, { prepared, failureFile, name, report, isStopped }),
        );
      } catch (error) {
        if (error instanceof GivenUp) return { kind: 'given-up' };
        const { message, stack = message } = error instanceof Error ? error : new Error(String(error));
        return { kind: 'bug', message, stack };
      }
    },
  };
}

class GivenUp extends Error {}

function unlessGivenUp<Value>(act: () => Value): Value | undefined {
  try {
    return act();
  } catch (error) {
    if (error instanceof GivenUp) return undefined;
    throw error;
  }
}

const noRegression = { failureFile: undefined, name: undefined };

interface OpenedSubject {
  readonly prepared: PreparedScenario;
  readonly failureFile: Regression['failureFile'] | undefined;
}

function withSetupErrors({ prepared, failureFile }: OpenedSubject, act: () => TaskResult): TaskResult {
  try {
    return act();
  } catch (error) {
    if (!(error instanceof SetupError)) throw error;
    return {
      kind: 'setup-error',
      error: (failureFile && setupErrorIn(failureFile, error)) ?? asScenarioError(error, prepared),
    };
  }
}

interface TaskContext extends OpenedSubject {
  readonly name: string | undefined;
  readonly report: (sign: ShrinkStatus | Heartbeat) => void;
  readonly isStopped: () => boolean;
}

function runTask(task: Task, { prepared, failureFile, name, report, isStopped }: TaskContext): TaskResult {
  const onProgress = () => {
    report({ kind: 'alive' });
    if (task.kind === 'run' && (isStopped() || Date.now() >= (task.untilMs ?? Infinity))) throw new GivenUp();
  };
  switch (task.kind) {
    case 'run': {
      const schedule = failureFile?.failure.schedule ?? scheduleOfSeed(task.seed);
      const { result, checkpoints } = runWithCheckpoints(prepared, schedule, {
        onProgress,
        skipsCauses: !task.isExplained,
      });
      const repeat = () => selfCheck({ ...runOptionsOf(prepared, schedule), onProgress }, result);
      const check = task.isChecked ? unlessGivenUp(repeat) : undefined;
      const namedResult = name === undefined ? result : asRegressionResult(result, name);
      const isFailing = signatureOf(result) !== undefined;
      return {
        kind: 'ran',
        result: namedResult,
        selfCheck: check,
        ...(isFailing && { checkpoints: compressCheckpoints(checkpoints) }),
      };
    }
    case 'record': {
      const { found, signature, tool } = task;
      const recorded = recordFailure(prepared, found, tool, onProgress);
      if (recorded?.failure.violation.signature === signature) return { kind: 'recorded', ...recorded };
      // A time limit ends an endless handler, which may happen at another event.
      if (signature === 'contract/endless') return { kind: 'recorded', failure: undefined };
      const check = selfCheck(runOptionsOf(prepared, scheduleOfSeed(found.seed)), found);
      // The repeated run may equal the original one, although the run before it did not.
      const { divergence = { cause: 'unrepeatable', firstDifference: undefined } as const } = check;
      const difference = divergence.firstDifference === undefined ? differenceFromFound(task, prepared) : undefined;
      return {
        kind: 'recorded',
        failure: undefined,
        selfCheck: { ...check, divergence: { ...divergence, ...(difference && { window: difference }) } },
      };
    }
    case 'expand':
      return { kind: 'expanded', expansion: expandBranch(prepared, task.branch, task.options) };
    case 'shrink': {
      let elements: number | undefined;
      const progress = (smaller: ShrinkProgress) => {
        elements = smaller.elements;
      };
      // Called before each run, so it also serves as a heartbeat.
      const isOver = (runs: number) => {
        report({ kind: 'progress', elements, runs });
        return isStopped() || Date.now() >= task.untilMs;
      };
      const failure = shrink(prepared, task.failure, { runs: task.runs, progress, isStopped: isOver });
      return { kind: 'recorded', failure, report: failure && reportOf(failure, prepared) };
    }
  }
}

function reportOf(failure: Failure, original: PreparedScenario): FailureReport | undefined {
  const prepared = prepareWith(original, failure.scenario);
  // Without a digest, the run would wait for the time limit of an endless handler.
  if (prepared === undefined || failure.digest === undefined) return undefined;
  return failureReportOf(runWithCauses(replayOptionsOf(failure, prepared), failure.violation, {}).result);
}

/** Where the original run differs from the run that its seed makes now. */
function differenceFromFound(
  { found, checkpoints }: Extract<Task, { kind: 'record' }>,
  prepared: PreparedScenario,
): NonDeterminism['window'] {
  const [violation] = found.violations;
  if (checkpoints === undefined || violation === undefined) return undefined;
  const difference = firstDifference(
    checkpoints,
    compressCheckpoints(runWithCheckpoints(prepared, scheduleOfSeed(found.seed), { skipsCauses: true }).checkpoints),
  );
  // The digest does not cover everything that leads to a violation. The runs differ at the violation at the latest.
  const { event } = violation;
  return difference !== undefined && difference.by <= event ? difference : { after: event - 1, by: event };
}

function openRegression({ text, file }: Extract<SubjectSource, { kind: 'regression' }>): Regression {
  const failureFile = readRegression(text, file);
  if (!('failure' in failureFile))
    throw new Error(`${file} was read before, and cannot be read: ${failureFile.message}`);
  return requirePrepared(prepareRegression(failureFile));
}

/** The main thread has read the same text without errors. */
function requirePrepared<Value extends object>(read: Value | InvalidScenario): Value {
  if (!isRefused(read)) return read;
  const [error] = read.errors;
  throw new Error(`${error?.file} was read before, and cannot be read: ${error?.message}`);
}

function isRefused(read: object): read is InvalidScenario {
  return 'errors' in read;
}

function lazy<Value>(make: () => Value): () => Value {
  let made: { readonly value: Value } | undefined;
  return () => {
    made ??= { value: make() };
    return made.value;
  };
}
