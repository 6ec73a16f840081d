/**
 * The tasks of an exploration, in a worker thread or in the main thread. Worker threads load scenarios and protocols
 * themselves, so only text and results pass between threads. Errors are results too.
 */

import { defined } from '../../base/assert.ts';
import type { NoCount } from '../../judge/gate.ts';
import { SetupError } from '../../run/index.ts';
import type { InvalidScenario, ScenarioError } from '../../scenario/index.ts';
import { OutOfResources } from '../../simulator/index.ts';
import type { Failure } from '../failures/failure.ts';
import { type FailureFile, misfitErrorIn } from '../failures/file.ts';
import { measureDamage, type RoundDamage } from '../failures/longer-runs.ts';
import { type FileToRecheck, type Recheck, type RecheckChoices, recheck } from '../failures/recheck.ts';
import { loadRegression, type Regression } from '../failures/regressions.ts';
import type { ShrinkResult } from '../failures/shrink/index.ts';
import { shrinkAndSave } from '../failures/shrink-and-save.ts';
import { countFailures, type FailureCount } from '../failures/trial.ts';
import type { Deadline, TimeLimits } from '../load/deadline.ts';
import { asScenarioError, type ChosenProtocol, chooseProtocol, prepare, type ScenarioInput } from '../load/prepare.ts';
import { EndOfLadder } from '../plan/index.ts';
import {
  type LoadedSuite,
  type RanReply,
  runSeedTask,
  type SeedReply,
  type SeedTask,
  type TaskWrapper,
} from './seed-tasks.ts';
import { TimeLimit } from './time-limit.ts';
import { sideOf } from './trial-side.ts';

/** Describes how to load a suite. Already loaded suites and protocols can be used only in the main thread. */
export type SuiteSource =
  | { readonly kind: 'loaded'; readonly suite: LoadedSuite }
  | {
      readonly kind: 'scenario';
      readonly input: ScenarioInput;
      readonly protocol: string | ChosenProtocol | undefined;
    }
  | { readonly kind: 'regression'; readonly source: Omit<FailureFile, 'failure'>; readonly set: readonly string[] };

interface ShrinkTask {
  readonly kind: 'shrink';
  readonly suite: number;
  readonly failure: Failure;
  readonly runs: number;
  readonly enoughElements: number | undefined;
  readonly budgetUs: number;
  /** When this deadline passes, shrinking returns the smallest failure so far. */
  readonly deadline: Deadline;
}

interface TrialTask extends TimeLimits {
  readonly kind: 'trial';
  readonly suite: number;
  readonly failure: Failure;
  /** The number of new attacks that the base has made. */
  readonly attacks: number;
}

interface LongerRunsTask extends TimeLimits {
  readonly kind: 'longer-runs';
  readonly suite: number;
  readonly failure: Failure;
  readonly round: number;
}

interface RecheckTask {
  readonly kind: 'recheck';
  readonly file: FileToRecheck;
  readonly choices: RecheckChoices;
  readonly deadline: Deadline;
}

/** `suite` is an index into the list of sources. */
export type WorkerTask = SeedTask | ShrinkTask | TrialTask | LongerRunsTask | RecheckTask;

export type TaskResult =
  | SeedReply
  | { readonly kind: 'rechecked'; readonly recheck: Recheck }
  | { readonly kind: 'tried'; readonly count: FailureCount | NoCount }
  | { readonly kind: 'measured'; readonly damage: RoundDamage | NoCount }
  /** Undefined if the run did not fail again. */
  | { readonly kind: 'shrunk'; readonly shrunk: ShrinkResult | undefined };

/**
 * A status message during a task, which also serves as a heartbeat. `shrink-run`: shrinking has made another run.
 * `smaller`: shrinking has an intermediate result.
 * `milestone`: the progress of the first run. `found`: the result of a run with new entries, before its profile is measured.
 */
export type TaskStatus =
  | { readonly kind: 'alive' }
  | { readonly kind: 'milestone'; readonly text: string }
  | { readonly kind: 'found'; readonly reply: RanReply }
  | { readonly kind: 'shrink-run'; readonly costUs: number }
  | { readonly kind: 'smaller'; readonly failure: Failure };

export interface TaskRunner {
  run(task: WorkerTask, report: (status: TaskStatus) => void): TaskResult;
}

export function openTaskRunner(sources: readonly SuiteSource[], wrapTask?: TaskWrapper): TaskRunner {
  const protocols = new Map<string, ChosenProtocol>();
  const suites = sources.map((source): (() => LoadedSuite) => {
    if (source.kind === 'loaded') return () => source.suite;
    if (source.kind === 'regression') {
      const regression = openRegression(source);
      return () => regression;
    }
    const { input, protocol } = source;
    const chosen =
      typeof protocol === 'string' ? protocols.getOrInsertComputed(protocol, () => chooseProtocol(protocol)) : protocol;
    return lazy(() => ({ prepared: requirePrepared(prepare(input, chosen)) }));
  });
  return {
    run(task, report) {
      if (task.kind === 'recheck') return runRecheck(task, report);
      const suite = suites[task.suite];
      if (suite === undefined) throw new Error(`there are ${suites.length} suites, and no ${task.suite}`);
      // Check for an interrupt first, because the setup of a large run is slow and does not poll the deadline.
      if (task.deadline.isInterrupted) return { kind: 'given-up' };
      try {
        return runTask(task, suite(), report, wrapTask);
      } catch (error) {
        if (error instanceof OutOfResources) return { kind: 'no-result', why: error.message };
        if (error instanceof EndOfLadder && 'isRung' in task) return { kind: 'end-of-ladder' };
        if (error instanceof SetupError) return { kind: 'setup-error', error: locate(error, suite()) };
        return bugOf(error);
      }
    },
  };
}

function bugOf(error: unknown): TaskResult {
  const { message, stack = message } = error instanceof Error ? error : new Error(String(error));
  return { kind: 'bug', message, stack };
}

function runRecheck({ file, choices }: RecheckTask, report: (status: TaskStatus) => void): TaskResult {
  try {
    return { kind: 'rechecked', recheck: recheck(file, choices, () => report({ kind: 'alive' })) };
  } catch (error) {
    return bugOf(error);
  }
}

function runTask(
  task: SeedTask | ShrinkTask | TrialTask | LongerRunsTask,
  suite: LoadedSuite,
  report: (status: TaskStatus) => void,
  wrapTask: TaskWrapper = (_, perform) => perform({ onProgress: () => report({ kind: 'alive' }) }),
): TaskResult {
  if (task.kind === 'shrink') return shrink(task, suite, report);
  if (task.kind === 'trial' || task.kind === 'longer-runs') {
    const side = sideOf(suite.prepared, new TimeLimit(task, () => report({ kind: 'alive' })));
    return task.kind === 'trial'
      ? { kind: 'tried', count: countFailures(task.failure, side, task.attacks) }
      : { kind: 'measured', damage: measureDamage(task.failure, side, task.round) };
  }
  const onMilestoneText = (text: string) => report({ kind: 'milestone', text });
  const onFound = (reply: RanReply) => report({ kind: 'found', reply });
  return wrapTask(task, (hooks) => runSeedTask(task, suite, { onMilestoneText, onFound, ...hooks }));
}

function shrink(task: ShrinkTask, { prepared }: LoadedSuite, report: (status: TaskStatus) => void): TaskResult {
  const onRunProgress = () => report({ kind: 'alive' });
  const onRunEnd = (costUs: number) => report({ kind: 'shrink-run', costUs });
  const { runs, enoughElements, budgetUs, deadline } = task;
  const limits = { runs, enoughElements, budgetUs, deadline, onRunProgress, onRunEnd };
  const shrunk = shrinkAndSave(prepared, task.failure, limits, (failure) => report({ kind: 'smaller', failure }));
  return { kind: 'shrunk', shrunk };
}

/** Finds the file and line of the error. */
function locate(error: SetupError, suite: LoadedSuite): ScenarioError {
  const inFailureFile = 'failureFile' in suite ? misfitErrorIn(suite.failureFile, error) : undefined;
  return inFailureFile ?? asScenarioError(error, suite.prepared);
}

function openRegression({ source, set }: Extract<SuiteSource, { kind: 'regression' }>): Regression {
  return requirePrepared(defined(loadRegression(source, { set, chosen: undefined }), 'a regression that applies'));
}

/** Throws on errors. They would be a bug in tutti, because the main thread has already parsed the same text. */
function requirePrepared<Value extends object>(read: Value | InvalidScenario): Value {
  if (!isInvalid(read)) return read;
  const [error] = read.errors;
  throw new Error(`${error?.file} was valid in the main thread, but a worker cannot load it: ${error?.message}`);
}

function isInvalid(read: object): read is InvalidScenario {
  return 'errors' in read;
}

function lazy<Value>(make: () => Value): () => Value {
  let made: { readonly value: Value } | undefined;
  return () => {
    made ??= { value: make() };
    return made.value;
  };
}
