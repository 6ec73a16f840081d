/**
 * The tasks of an exploration, in a worker thread or in the main thread. Worker threads load scenarios and protocols
 * themselves, so only text and results pass between threads. Errors are results too.
 */

import type { Failure } from '../../failures/failure.ts';
import { prepareRegression, type Regression, readRegression } from '../../failures/file.ts';
import { shrinkAndExplain } from '../../failures/shrink/index.ts';
import type { InvalidScenario } from '../../scenario/index.ts';
import {
  type ChosenProtocol,
  chooseProtocol,
  type PreparedScenario,
  prepare,
  type ScenarioInput,
} from '../../scenario/loader/prepare.ts';
import {
  catchErrors,
  GivenUp,
  type LoadedTestCase,
  runSeedTask,
  type SeedReply,
  type SeedTask,
  setupErrorOf,
  unlessGivenUp,
} from '../batch/tasks.ts';
import { type Branch, type BranchOptions, type Expansion, expandBranch } from '../exhaustive/branch.ts';

/**
 * Worker threads load scenarios and protocols from text; only the main thread takes `prepared` ones, which are already
 * loaded.
 */
export type TestCaseSource =
  | { readonly kind: 'prepared'; readonly prepared: PreparedScenario }
  | { readonly kind: 'scenario'; readonly input: ScenarioInput; readonly protocolSpecifier: string | undefined }
  | { readonly kind: 'regression'; readonly file: string; readonly text: string };

/** `testCase` is an index into the list of sources. */
export type Task =
  /** `run` a seed, or `record` its failure for a failure file. */
  | SeedTask
  /** For `explore --exhaustive`: make every run that adds one fault to the given run (`branch`). */
  | { readonly kind: 'expand'; readonly testCase: number; readonly branch: Branch; readonly options: BranchOptions }
  | {
      readonly kind: 'shrink';
      readonly testCase: number;
      readonly failure: Failure;
      readonly runs: number;
      /** When shrinking ends with the smallest failure so far, as `Date.now()` gives it. */
      readonly untilMs: number;
      /** When the task ends without a result, even in the first run or while it records the result. */
      readonly abortAtMs?: number;
    };

export type TaskResult = SeedReply | { readonly kind: 'expanded'; readonly expansion: Expansion };

/** Sent when shrinking has made another run. */
export interface ShrinkRun {
  readonly kind: 'shrink-run';
}

/** Sent during a long run. */
export interface Heartbeat {
  readonly kind: 'alive';
}

export interface TaskRunner {
  run(task: Task, report: (status: ShrinkRun | Heartbeat) => void): TaskResult;
}

/** `isStopped` is called during runs and during shrinking. */
export function openTaskRunner(sources: readonly TestCaseSource[], isStopped: () => boolean): TaskRunner {
  const protocols = new Map<string, ChosenProtocol>();
  const testCases = sources.map((source): (() => LoadedTestCase) => {
    if (source.kind === 'regression') {
      const regression = openRegression(source);
      return () => regression;
    }
    if (source.kind === 'prepared') return () => source;
    const { input, protocolSpecifier } = source;
    if (protocolSpecifier !== undefined && !protocols.has(protocolSpecifier))
      protocols.set(protocolSpecifier, chooseProtocol(protocolSpecifier));
    const protocol = protocolSpecifier === undefined ? undefined : protocols.get(protocolSpecifier);
    return lazy(() => ({ prepared: requirePrepared(prepare(input, protocol)) }));
  });
  return {
    run(task, report) {
      const testCase = testCases[task.testCase];
      if (testCase === undefined) throw new Error(`there are ${testCases.length} test cases, and no ${task.testCase}`);
      return catchErrors(
        () => runTask(task, testCase(), report, isStopped),
        (error) => setupErrorOf(testCase(), error),
      );
    },
  };
}

function runTask(
  task: Task,
  testCase: LoadedTestCase,
  report: (status: ShrinkRun | Heartbeat) => void,
  isStopped: () => boolean,
): TaskResult {
  const { prepared } = testCase;
  switch (task.kind) {
    case 'run':
    case 'record':
      return runSeedTask(task, testCase, { isStopped, onProgress: () => report({ kind: 'alive' }) });
    case 'expand':
      return { kind: 'expanded', expansion: expandBranch(prepared, task.branch, task.options) };
    case 'shrink': {
      let reportedRuns = 0;
      // Called before each run, so it also serves as a heartbeat.
      const isOver = (runs: number) => {
        report({ kind: runs > reportedRuns ? 'shrink-run' : 'alive' });
        reportedRuns = runs;
        return isStopped() || Date.now() >= task.untilMs;
      };
      // Runs of real programs take seconds, so shrinking only removes faults and operations, and gives up early.
      const isQuick = prepared.scenario.programs !== undefined;
      const onRunProgress = () => {
        report({ kind: 'alive' });
        if (Date.now() >= (task.abortAtMs ?? Infinity)) throw new GivenUp();
      };
      const abortsTrial = () => Date.now() >= task.untilMs;
      const settings = { runs: task.runs, isQuick, isStopped: isOver, abortsTrial, onRunProgress };
      const shrink = (): TaskResult => {
        const shrunk = shrinkAndExplain(prepared, task.failure, settings);
        return { kind: 'recorded', failure: shrunk?.failure, report: shrunk?.report };
      };
      return unlessGivenUp(shrink) ?? { kind: 'given-up' };
    }
  }
}

function openRegression({ text, file }: Extract<TestCaseSource, { kind: 'regression' }>): Regression {
  const failureFile = readRegression(text, file);
  if (!('failure' in failureFile))
    throw new Error(`${file} was read before, and cannot be read: ${failureFile.message}`);
  return requirePrepared(prepareRegression(failureFile));
}

/** The main thread has read the same text without errors. */
function requirePrepared<Value extends object>(read: Value | InvalidScenario): Value {
  if (!isInvalid(read)) return read;
  const [error] = read.errors;
  throw new Error(`${error?.file} was read before, and cannot be read: ${error?.message}`);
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
