/**
 * The first step of shrinking: the failed test without the other tests of its run. The result keeps its seed and its
 * script, so it takes the place of the original run, from which `tutti keep` derives its variations.
 */

import { differenceOf, isOtherDifference } from '../../../explain/groups.ts';
import { explanationOf, withExplanation } from '../../../explain/index.ts';
import type { Finding } from '../../../judge/index.ts';
import { onlyTests } from '../../../scenario/only-tests.ts';
import { type PreparedScenario, prepareWith } from '../../load/prepare.ts';
import { type Failure, failureOfRun } from '../failure.ts';
import type { FailingRun, RecordedRun, Trials } from './trials.ts';

/** Returns undefined if the run has no other tests, or if the finding needs them. */
export function withTestAlone(
  prepared: PreparedScenario,
  { violation, schedule, toolVersion, digest, sharedRunDigest = digest }: Failure,
  trials: Trials,
): { readonly run: FailingRun; readonly failure: Failure } | undefined {
  const { tests } = prepared.scenario;
  const [first] = tests;
  // An explicit schedule no longer follows the scenario's tests.
  if (first === undefined || schedule.operations !== undefined) return undefined;
  // The startup and the final crash belong to no test, and are part of any run.
  const own = tests.find((name) => name === violation.test) ?? first;
  // A finding may need the first test too, because that one begins with a message of each sender.
  const selections = own === first ? [[own]] : [[own], [first, own]];
  const failsInSamePlace = ({ trace }: RecordedRun, finding: Finding) => {
    if (finding.test !== violation.test) return false;
    return !isOtherDifference(explanationOf(trace, finding)?.difference, differenceOf(violation));
  };
  for (const names of selections.filter(({ length }) => length < tests.length)) {
    const alone = prepareWith(prepared, onlyTests(prepared.data, names));
    const run = alone && trials.reproduce({ prepared: alone, schedule }, failsInSamePlace);
    if (run === undefined) continue;
    const failure = failureOfRun(run.prepared, schedule, toolVersion, run, withExplanation(run.trace, run.violation));
    const origin = sharedRunDigest !== undefined && { sharedRunDigest };
    return { run, failure: { ...failure, ...origin } };
  }
  return undefined;
}
