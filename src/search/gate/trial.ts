/** Tries a failure of the change in the base's process. */

import type { NoCount } from '../../judge/gate.ts';
import type { Failure } from '../failures/failure.ts';
import { longerTimeoutMs, measureDamage, type RoundDamage } from '../failures/longer-runs.ts';
import { countFailures, type FailureCount, type Side } from '../failures/trial.ts';
import { Deadline } from '../load/deadline.ts';
import { testedCodeOf } from '../tested-code.ts';
import { TimeLimit } from '../workers/time-limit.ts';
import { sideOf } from '../workers/trial-side.ts';
import { caseOnBase } from './case.ts';
import { checkIsolation } from './checkouts.ts';
import { loadBase, pathsOfCode, type ScenarioPair } from './load.ts';

interface FailureRequest {
  readonly pair: ScenarioPair;
  readonly failure: Failure;
  readonly timeoutMs: number | undefined;
}

export interface TrialRequest extends FailureRequest {
  readonly kind: 'trial';
}

export interface LongerRunsRequest extends FailureRequest {
  readonly kind: 'longer-runs';
  readonly round: number;
}

export function tryOnBase(request: TrialRequest, onProgress: () => void): FailureCount | NoCount {
  return onBase(request, onProgress, (side) => countFailures(request.failure, side));
}

export function measureOnBase(request: LongerRunsRequest, onProgress: () => void): RoundDamage | NoCount {
  const { pair, failure, round } = request;
  const timeoutMs = longerTimeoutMs(request.timeoutMs);
  return onBase({ pair, failure, timeoutMs }, onProgress, (side) => measureDamage(failure, side, round));
}

function onBase<Result>(
  { pair, timeoutMs }: FailureRequest,
  onProgress: () => void,
  measure: (side: Side) => Result,
): Result {
  const base = loadBase(pair).prepared;
  const side = sideOf(base, new TimeLimit({ deadline: new Deadline(), timeoutMs }, onProgress));
  const filesRead = new Set<string>();
  const run: Side['run'] = (given, keepsTrace) => {
    const ran = side.run(caseOnBase(given, pair.change.scenario, base), keepsTrace);
    for (const path of ran.details.filesRead) filesRead.add(path);
    return ran;
  };
  const result = measure({ ...side, run });
  checkIsolation(pathsOfCode(testedCodeOf(base, filesRead), base), pair.checkouts);
  return result;
}
