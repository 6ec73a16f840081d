/**
 * Gets a verdict for each test in one group of the test plan. The tests of a group share a run, which continues after a
 * finding. So a group needs only one run unless the system stops working:
 *
 * 1. In the run of tests [a, b, c], the system stops working during b.
 * 2. b gets the finding. a is undecided because the final reads did not happen, and c has not begun.
 * 3. A second run has the tests [a, c].
 *
 * If a costs more than a further run would, c runs before it, in a run without a. Otherwise each further test that stops
 * the system would repeat a in vain.
 *
 * A limit that ends a run has the same effect. Each run decides at least one test, so no two runs are equal.
 */

import { assert } from '../base/assert.ts';
import { itemAt, lastOf } from '../base/lists.ts';
import {
  type Finding,
  isCutShort,
  isHalted,
  noResult,
  notRun,
  notStarted,
  type OpenQuestion,
  questionsOfTest,
  unreadAfterFinalCrash,
} from '../judge/index.ts';
import { finalCrashName, type RunResult } from '../run/index.ts';
import type { Attempt } from './job.ts';
import type { TestOutcome } from './report.ts';

export type OutcomeInGroup = Omit<TestOutcome, 'job'>;

export interface GroupContext {
  /** Whether the test injects a fault while the system first starts up. */
  isInStartup(name: string): boolean;
  /** Whether these tests together cost more than the boots and the final reads of a run. */
  outweighsRun(names: readonly string[]): boolean;
  /** Runs these tests together. Returns undefined if the search has ended. */
  attempt(names: readonly string[]): Promise<Attempt | undefined>;
  /** Records a test's outcome, replacing any earlier outcome of that test. */
  settle(outcome: OutcomeInGroup): void;
}

/** Makes runs until each test in `names` has a verdict. `first` is the run with all of them, which is already done. */
export async function decideGroup(
  names: readonly string[],
  first: Attempt | undefined,
  context: GroupContext,
): Promise<void> {
  // A test that runs again keeps what its earlier runs have found.
  const found = new Set<string>();
  const begun = new Set<string>();
  let open = names;
  let running = names;
  let attempt = first;
  while (attempt !== undefined) {
    const { outcomes, again } = outcomesOf(running, attempt, context);
    for (const outcome of outcomes) {
      if (outcome.hasFindings) found.add(outcome.name);
      context.settle({ ...outcome, hasFindings: found.has(outcome.name) });
    }
    assert(again.length < running.length, 'each run decides a test');
    for (const { name } of attempt.result?.tests ?? []) begun.add(name);
    open = open.filter((name) => again.includes(name) || !running.includes(name));
    running = nextRunOf(open, begun, context);
    attempt = running.length === 0 ? undefined : await context.attempt(running);
  }
}

/** Keeps the order of the plan, because the command that repeats a run names its tests in any order. */
function nextRunOf(open: readonly string[], begun: ReadonlySet<string>, context: GroupContext): readonly string[] {
  const untried = open.filter((name) => !begun.has(name));
  const repeated = open.filter((name) => begun.has(name));
  return untried.length > 0 && context.outweighsRun(repeated) ? untried : open;
}

interface Outcomes {
  readonly outcomes: readonly OutcomeInGroup[];
  /** The tests that need another run, in the order of the plan. */
  readonly again: readonly string[];
}

function outcomesOf(names: readonly string[], { result, why }: Attempt, context: GroupContext): Outcomes {
  if (result === undefined) {
    const questions = [noResult(`its run has no result: ${why}`)];
    return { outcomes: names.map((name) => withoutFigures(name, [], questions)), again: [] };
  }
  const begun = result.tests.map(({ name }) => name);
  if (begun.length === 0 && isCutShort(result) && !context.isInStartup(itemAt(names, 0))) {
    // The system failed during startup. It would fail again in every further run, so do not rerun the other tests.
    return {
      outcomes: [withoutFigures(itemAt(names, 0), result.findings, [...result.questions, notStarted])],
      again: [],
    };
  }
  const ran = begun.length === 0 ? names.slice(0, 1) : begun;
  const decided = decidedBy(result, ran);
  const outcomes = ran.flatMap((name) => {
    const findings = findingsOf(name, result, ran);
    if (decided.includes(name)) return outcomeOf(name, result, findings);
    return findings.length === 0 ? [] : withoutFigures(name, findings, [notRun]);
  });
  return { outcomes, again: names.filter((name) => !decided.includes(name)) };
}

/** Returns the tests of `ran` that get their verdict from this run, and so need no other run. */
function decidedBy(result: RunResult, ran: readonly string[]): readonly string[] {
  const isSpoiled = isCutShort(result) && !hasRecoveredFromAll(result);
  return isSpoiled ? [lastOf(ran)] : ran;
}

function hasDiedAtFinalCrash(result: RunResult): boolean {
  const hasDiedInFinalReads = isHalted(result) && hasRecoveredFromAll(result);
  return hasDiedInFinalReads && result.findings.some(({ test }) => test === finalCrashName);
}

function hasRecoveredFromAll({ tests }: RunResult): boolean {
  return tests.every(({ hasRecovered }) => hasRecovered);
}

/**
 * Returns the findings of one test. If the system stops working only during the final reads, that finding is recorded
 * for the last test, although any test may have caused it. So in that case every test also gets the last test's
 * findings.
 */
function findingsOf(name: string, result: RunResult, ran: readonly string[]): readonly Finding[] {
  const hasFailedFinalReads = isCutShort(result) && hasRecoveredFromAll(result) && !hasDiedAtFinalCrash(result);
  const owners = hasFailedFinalReads ? [name, lastOf(ran)] : [name];
  return result.findings.filter(({ test }) => owners.includes(test ?? itemAt(ran, 0)));
}

function outcomeOf(name: string, result: RunResult, findings: readonly Finding[]): OutcomeInGroup {
  const { tests } = result;
  const questions = hasDiedAtFinalCrash(result) ? [...result.questions, unreadAfterFinalCrash] : result.questions;
  const {
    rejected = 0,
    slowestDeliveryUs = 0,
    hasHarmlessPowerLoss = false,
  } = tests.find((each) => each.name === name) ?? {};
  return {
    name,
    hasFindings: findings.length > 0,
    questions: questionsOfTest(questions, name),
    rejected,
    slowestDeliveryUs,
    hasHarmlessPowerLoss,
    wallMs: result.wallMs / Math.max(1, tests.length),
  };
}

function withoutFigures(
  name: string,
  findings: readonly Finding[],
  questions: readonly OpenQuestion[],
): OutcomeInGroup {
  return {
    name,
    hasFindings: findings.length > 0,
    questions,
    rejected: 0,
    slowestDeliveryUs: 0,
    hasHarmlessPowerLoss: false,
    wallMs: 0,
  };
}
