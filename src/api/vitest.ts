/**
 * `import 'tutti/vitest'` adds a matcher to vitest: `expect(simulate(…)).toPass()`. A pass prints what it exercised. If
 * the run fails, the matcher shrinks the failure, prints it, and writes a failure file for `tutti replay`. `explore()`
 * and the matcher stop before the timeout of the test, and print what they have found.
 */

import '../base/installation/require-node.ts';
import { expect, type RunnerTestCase, TestRunner } from 'vitest';
import { escapeOutput } from '../base/escape.ts';
import { judgementOf, withoutCoverageGaps } from '../judge/index.ts';
import { replayLine } from '../report/command.ts';
import { entriesOf } from '../report/entries.ts';
import { colorsAt, searchSummary } from '../report/index.ts';
import { type PassedResult, passSummary, runSummary } from '../report/run-summary.ts';
import { lacksSmokeTests } from '../report/search-verdict.ts';
import { type Fact, fact, type Summary } from '../report/summary.ts';
import { summaryText } from '../report/text.ts';
import type { Failure } from '../search/failures/failure.ts';
import { failureFileName, fileStemOf } from '../search/failures/file-names.ts';
import { replay } from '../search/failures/replay.ts';
import { Deadline } from '../search/load/deadline.ts';
import { countersOf } from '../search/totals/of-run.ts';
import type { Exploration } from './explore.ts';
import { shrink, writeFailureFile } from './failures.ts';
import { rejectUnknownOptions } from './inputs.ts';
import { factForApi } from './option-names.ts';
import type { Run } from './simulate.ts';
import { reportText } from './texts.ts';
import { currentTimeLimit, provideTimeLimit, type TestTimeLimit, timeToExploreMs } from './time-limit.ts';

export interface PassOptions {
  /** The maximum number of runs for shrinking a failure of `simulate()`. Default: 300. 0 disables shrinking. */
  readonly shrinkRuns?: number;
  /** The folder for failure files, relative to the current one. Default: `failures`; `false` writes none. */
  readonly failureFolder?: string | false;
  /** Accepts runs that are `inconclusive` only because they tested too little, e.g. a fault was never injected. */
  readonly allowCoverageGaps?: boolean;
}

export type RunOrExploration = Run | Exploration;

declare module 'vitest' {
  interface Matchers {
    /**
     * Asserts that the run, or every run of the exploration, has the verdict `passed`. If the verdict is
     * `inconclusive`, both `toPass` and `not.toPass` fail. `not.toPass` writes no failure file.
     *
     * Give the test a long timeout: `it(name, test, 600_000)`. Running many seeds and shrinking a failure takes
     * longer than vitest's default of 5 seconds.
     *
     * @example
     * expect(await explore('tutti.yaml', { tests: ['smoke'] })).toPass({ failureFolder: false });
     */
    toPass(options?: PassOptions): void;
  }
}

expect.extend({
  toPass(received: unknown, options: PassOptions = {}) {
    rejectUnknownOptions('toPass', options, { shrinkRuns: true, failureFolder: true, allowCoverageGaps: true });
    const { shrinkRuns = 300, failureFolder = 'failures', allowCoverageGaps = false } = options;
    if (!isRunOrExploration(received)) {
      throw new TypeError('toPass() needs the result of simulate(), or the awaited result of explore()');
    }
    const { verdict } = allowCoverageGaps ? withoutCoverageGaps(received) : received;
    if (verdict === 'passed' && !this.isNot) reportPass(passesOf(received));
    const expectation = `expected ${this.isNot ? 'not ' : ''}to pass, but the verdict is ${verdict}`;
    return {
      // With `.not`, vitest fails the test if `pass` is true. So an inconclusive verdict fails in both forms.
      pass: this.isNot ? verdict !== 'failed' : verdict === 'passed',
      message: () => {
        const text = verdict === 'failed' ? failuresText(received, { shrinkRuns, failureFolder }) : summaryOf(received);
        return `${expectation}\n\n${text}${verdict === 'passed' ? '' : timeoutNote(received)}`;
      },
    };
  },
});

function passesOf(received: RunOrExploration): readonly PassedResult[] {
  if (isRun(received))
    return [{ scenario: received.scenario, counters: countersOf(received), ...judgementOf(received) }];
  return received.report.scenarios.map((each) => ({ scenario: each.suite.name, ...each }));
}

const passesOfTests = new WeakMap<RunnerTestCase, (readonly PassedResult[])[]>();

/** Prints one summary at the end of the test, because a loop or fast-check may call the matcher hundreds of times. */
function reportPass(runs: readonly PassedResult[]): void {
  const test = TestRunner.getCurrentTest<RunnerTestCase | undefined>();
  // vitest does not know which concurrent test is the current one.
  if (test === undefined || test.concurrent) {
    console.log(plainText(passSummary(runs)));
    return;
  }
  const passes = passesOfTests.get(test) ?? [];
  passesOfTests.set(test, passes);
  if (passes.push(runs) > 1) return;
  test.context.onTestFinished(({ task }) => {
    passesOfTests.delete(test);
    if (task.result?.state !== 'fail') console.log(plainText(passSummary(passes.flat())));
  });
}

/** Captured at import, so that it reads the real clock even in tests with fake timers. */
const { now } = Date;

provideTimeLimit((): TestTimeLimit | undefined => {
  const test = TestRunner.getCurrentTest<RunnerTestCase | undefined>();
  const { startTime, retryCount, repeatCount } = test?.result ?? {};
  // vitest cannot identify the current test among concurrent ones. For a retried or repeated test, it reports only the
  // start time of the first attempt.
  if (test === undefined || startTime === undefined || test.concurrent || retryCount || repeatCount) return undefined;
  const { timeout: timeoutMs } = test;
  if (timeoutMs <= 0) return undefined;
  return { timeoutMs, deadline: new Deadline().within(startTime + timeoutMs - now()) };
});

/** Returns a note for the assertion message if the test's timeout cut the exploration or the shrinking short. */
function timeoutNote(received: RunOrExploration): string {
  const limit = currentTimeLimit();
  if (limit === undefined) return '';
  const isOutOfTime = isRun(received)
    ? limit.deadline.hasPassed
    : timeToExploreMs(limit) === 0 || (received.isInterrupted && received.report.ended === 'done');
  if (!isOutOfTime) return '';
  const moreMs = Math.max(60_000, 2 * limit.timeoutMs);
  return `

stopped early, because vitest ends this test after ${limit.timeoutMs} ms
for more time, write it(name, test, ${moreMs}), or set testTimeout in the vitest config`;
}

function isRunOrExploration(received: unknown): received is RunOrExploration {
  if (typeof received !== 'object' || received === null) return false;
  return 'questions' in received && ('failure' in received || 'scenarios' in received);
}

function isRun(received: RunOrExploration): received is Run {
  return 'failure' in received;
}

function summaryOf(received: RunOrExploration): string {
  return isRun(received) ? reportText(received) : searchText(received, false);
}

type FailureTextOptions = Required<Pick<PassOptions, 'shrinkRuns' | 'failureFolder'>>;

function failuresText(received: RunOrExploration, options: FailureTextOptions): string {
  return isRun(received) ? failureText(received, options) : searchText(received, options.failureFolder);
}

/** Writes the failure files, and returns what `tutti explore` prints. */
function searchText({ report }: Exploration, folder: string | false): string {
  const entries = entriesOf(report);
  const unwritten = new Set(entries.flatMap(({ file }) => file ?? []));
  const notes = new Set<string>();
  for (const { file, failure } of entries) {
    if (file === null || folder === false) continue;
    try {
      writeFailureFile(failure, folder, file);
      unwritten.delete(file);
    } catch (error) {
      notes.add((error as Error).message);
    }
  }
  const summary = searchSummary(report, { out: folder || '.', unwritten });
  const facts = [...summary.facts.map(factForApi), ...fact('Unsaved', [...notes], 'warning')];
  // The next command would raise `--for`, but it is the test that needs more time.
  const isOutOfTime = report.scenarios.some((scenario) => lacksSmokeTests(scenario, report));
  return plainText({ ...summary, facts, next: isOutOfTime ? undefined : summary.next });
}

function failureText(run: Run, { shrinkRuns, failureFolder }: FailureTextOptions): string {
  const failureFound = run.failure();
  if (failureFound === undefined) {
    return `${reportText(run)}\n\nthe failure did not happen again: does the protocol keep state between runs, for example in a variable of its module?`;
  }
  // `digest` is missing if a wall-time limit ended the run. Every shrinking run would then wait for that limit too.
  const shouldShrink = shrinkRuns > 0 && failureFound.digest !== undefined;
  const failure = shouldShrink ? shrink(run, { runs: shrinkRuns }) : failureFound;
  const { result, report } = shouldShrink
    ? replay(failure, run.prepared)
    : { result: run, report: run.finding && { ...run, finding: run.finding } };
  const name = failureFileName(fileStemOf(run.prepared), failureFound.finding);
  const facts = failureFolder === false ? [] : saveFailure(failure, failureFolder, name);
  return plainText(runSummary(result, { shown: report === undefined ? [] : [{ report, facts }] }));
}

/** Returns the fact that says how to replay the file, or why it could not be written. */
function saveFailure(failure: Failure, folder: string, name: string): Fact[] {
  try {
    return fact('Replay', [replayLine(writeFailureFile(failure, folder, name), failure)], 'command');
  } catch (error) {
    return fact('Unsaved', [(error as Error).message], 'warning');
  }
}

function plainText(summary: Summary): string {
  return escapeOutput(summaryText(summary, colorsAt(0)));
}
