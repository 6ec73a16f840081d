/** Tries a failure of the change in the base's process. */

import type { NoCount } from '../../judge/gate.ts';
import type { Failure } from '../failures/failure.ts';
import { countFailures, type FailureCount, type Side } from '../failures/trial.ts';
import { Deadline } from '../load/deadline.ts';
import { testedCodeOf } from '../tested-code.ts';
import { TimeLimit } from '../workers/time-limit.ts';
import { sideOf } from '../workers/trial-side.ts';
import { caseOnBase } from './case.ts';
import { checkIsolation } from './checkouts.ts';
import { loadBase, pathsOfCode, type ScenarioPair } from './load.ts';

export interface TrialRequest {
  readonly kind: 'trial';
  readonly pair: ScenarioPair;
  readonly failure: Failure;
  readonly timeoutMs: number | undefined;
}

export function tryOnBase({ pair, failure, timeoutMs }: TrialRequest, onProgress: () => void): FailureCount | NoCount {
  const base = loadBase(pair).prepared;
  const side = sideOf(base, new TimeLimit({ deadline: new Deadline(), timeoutMs }, onProgress));
  const filesRead = new Set<string>();
  const run: Side['run'] = (given, keepsTrace) => {
    const ran = side.run(caseOnBase(given, pair.change.scenario, base), keepsTrace);
    for (const path of ran.details.filesRead) filesRead.add(path);
    return ran;
  };
  const count = countFailures(failure, { ...side, run });
  checkIsolation(pathsOfCode(testedCodeOf(base, filesRead), base), pair.checkouts);
  return count;
}
