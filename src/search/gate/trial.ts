/**
 * Looks for a finding of the change in the base. Any change of timing can move an old race to another seed or step, so
 * the base gets the variations of `tutti keep`. Nothing is scaled, because a larger case could show another bug.
 */

import { itemAt } from '../../base/lists.ts';
import type { Trial } from '../../judge/gate.ts';
import { covers } from '../../judge/index.ts';
import { SetupError } from '../../run/index.ts';
import { ruleIdsOf } from '../../run/nemesis/nemesis.ts';
import { onlyTests } from '../../scenario/only-tests.ts';
import { ruleName, type Schedule } from '../../simulator/random/index.ts';
import { asFound, type Failure, isFoundByAdversary } from '../failures/failure.ts';
import { movedFaultsOf } from '../failures/harder-variations.ts';
import { attackRuns, variationCount, variationSchedule } from '../failures/variations.ts';
import { Deadline, unlessAborted } from '../load/deadline.ts';
import { parseChanged } from '../load/generated.ts';
import { type ExecutedRun, executePrepared, type PreparedScenario } from '../load/prepare.ts';
import { testedCodeOf } from '../tested-code.ts';
import { TimeLimit } from '../workers/time-limit.ts';
import { caseOnBase } from './case.ts';
import { checkIsolation } from './checkouts.ts';
import { loadBase, pathsOfCode, type ScenarioPair } from './load.ts';

export interface TrialRequest {
  readonly kind: 'trial';
  readonly pair: ScenarioPair;
  readonly failure: Failure;
  readonly timeoutMs: number | undefined;
}

type Run = (prepared: PreparedScenario, schedule: Schedule, keepsTrace?: boolean) => ExecutedRun;

export function tryOnBase({ pair, failure: given, timeoutMs }: TrialRequest, onProgress: () => void): Trial {
  const failure = asFound(given);
  const base = loadBase(pair).prepared;
  const parsed = parseChanged(base, { data: caseOnBase(failure.scenario, pair.change.data, base) });
  if ('errors' in parsed) return { outcome: 'cannot-run', reason: itemAt(parsed.errors, 0).message };
  const limit = new TimeLimit({ deadline: new Deadline(), timeoutMs }, onProgress);
  const filesRead = new Set<string>();
  const run: Run = (prepared, schedule, keepsTrace) => {
    limit.onExtraRun();
    const ran = executePrepared(prepared, schedule, { ...limit, keepsTrace });
    for (const path of ran.details.filesRead) filesRead.add(path);
    return ran;
  };
  try {
    const runs = runsOf(failure, { ...base, ...parsed }, run);
    const isShown = unlessAborted(() => isShownIn(runs, failure));
    checkIsolation(pathsOfCode(testedCodeOf(base, filesRead), base), pair.checkouts);
    if (isShown) return { outcome: 'shown' };
    return limit.reached ? { outcome: 'unfinished', reason: limit.reached.why } : { outcome: 'not-shown' };
  } catch (error) {
    if (error instanceof SetupError) return { outcome: 'cannot-run', reason: error.message };
    throw error;
  }
}

function isShownIn(runs: Iterable<ExecutedRun>, { violation }: Failure): boolean {
  for (const { result } of runs) if (result.findings.some((finding) => covers(violation, finding))) return true;
  return false;
}

/** Makes the runs lazily. @throws SetupError */
function* runsOf(failure: Failure, whole: PreparedScenario, run: Run): Iterable<ExecutedRun> {
  yield run(whole, failure.schedule);
  const prepared = withoutOtherTests(whole, failure);
  for (let nth = 1; nth <= variationCount; nth++) yield run(prepared, variationSchedule(failure, nth));
  if (isFoundByAdversary(failure)) {
    yield* attackRuns(failure, (schedule) => run(prepared, schedule));
    return;
  }
  // The labels of rules and the ids of messages count the tests before them.
  const { messageId: _, ...violation } = failure.violation;
  const injectedRules = ruleIdsOf(prepared.scenario.faults).map(ruleName);
  const varied = prepared === whole ? failure : { ...failure, violation, injectedRules };
  for (const moved of movedFaultsOf(varied, [], prepared, (each) => run(each, failure.schedule, true))) {
    if (!('errors' in moved.prepared)) yield run(moved.prepared, failure.schedule);
  }
}

/** Shortens a shared run to the failed test and the first one, which connects the clients. */
function withoutOtherTests(whole: PreparedScenario, { violation: { test } }: Failure): PreparedScenario {
  const { tests } = whole.scenario;
  if (test === null || !tests.includes(test)) return whole;
  const kept = tests.filter((name, index) => index === 0 || name === test);
  if (kept.length === tests.length) return whole;
  const parsed = parseChanged(whole, { data: onlyTests(whole.data, kept) });
  return 'errors' in parsed ? whole : { ...whole, ...parsed };
}
