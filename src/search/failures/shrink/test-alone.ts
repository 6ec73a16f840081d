/**
 * The first step of shrinking: the failed test without the other tests of its run. The result keeps its seed and its
 * script, so it takes the place of the original run, from which `tutti keep` derives its variations.
 */

import { assert } from '../../../base/assert.ts';
import { excludes } from '../../../judge/entry.ts';
import type { Finding } from '../../../judge/index.ts';
import { scopeOf } from '../../../judge/known.ts';
import type { PreparedScenario } from '../../load/prepare.ts';
import { type Failure, failureOfRun } from '../failure.ts';
import { isSimpler } from './measure.ts';
import type { FailingRun, RecordedRun, Trials } from './trials.ts';

/** Returns undefined if the run has no other tests, or if the finding needs them. */
export function withTestAlone(
  prepared: PreparedScenario,
  { finding: violation, case: given, toolVersion, digest, sharedRunDigest = digest }: Failure,
  trials: Trials,
): { readonly run: FailingRun; readonly failure: Failure } | undefined {
  const { tests } = given;
  const [first] = tests;
  if (first === undefined) return undefined;
  // The startup and the final crash belong to no test, and are part of any run.
  const own = tests.find(({ name }) => name === violation.test) ?? first;
  // A finding may need the first test too, because that one begins with a message of each sender.
  const selections = own === first ? [[own]] : [[own], [first, own]];
  // The file forgets the shared run, so the line that `tutti accept` writes for this run must accept that one too.
  const failsInSameTest = (_: RecordedRun, finding: Finding) =>
    finding.test === violation.test && !excludes(scopeOf([finding]), violation);
  for (const selected of selections.filter(({ length }) => length < tests.length)) {
    const alone = { ...given, tests: selected };
    assert(isSimpler(prepared, alone, given), 'a case with fewer tests is simpler');
    const run = trials.reproduceAsGiven({ case: alone }, failsInSameTest);
    if (run === undefined) continue;
    const failure = failureOfRun(prepared, alone, toolVersion, run, run.violation);
    const origin = sharedRunDigest !== undefined && { sharedRunDigest };
    return { run, failure: { ...failure, ...origin } };
  }
  return undefined;
}
