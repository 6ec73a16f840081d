/**
 * The first stage of shrinking: the failed test without the other tests of its run, or with fewer of them. The result
 * keeps its seed and its scripts, so it takes the place of the original run, from which `tutti keep` derives its
 * variations.
 */

import { assert } from '../../../base/assert.ts';
import { excludes } from '../../../judge/entry.ts';
import type { Finding } from '../../../judge/index.ts';
import { knownScopeOf } from '../../../judge/known.ts';
import type { Case } from '../../../scenario/index.ts';
import type { PreparedScenario } from '../../load/prepare.ts';
import { type Failure, failureOfRun } from '../failure.ts';
import type { CandidateRunner, FailingRun, RecordedRun } from './candidate-runner.ts';
import { isSimpler } from './measure.ts';

/** Returns undefined if the run has no other tests, or if the finding needs them all. */
export function withFewerTests(
  prepared: PreparedScenario,
  { finding: violation, case: given, digest, sharedRunDigest = digest }: Failure,
  runner: CandidateRunner,
): { readonly run: FailingRun; readonly failure: Failure } | undefined {
  // The file forgets the shared run, so the line that `tutti accept` writes for this run must accept that one too.
  const failsInSameTest = (_: RecordedRun, finding: Finding) =>
    finding.test === violation.test && !excludes(knownScopeOf([finding]), violation);
  for (const tests of selectionsOf(given.tests, violation.test)) {
    const shorter = { ...given, tests };
    assert(isSimpler(prepared, shorter, given), 'a case with fewer tests is simpler');
    const run = runner.reproduceAsGiven({ case: shorter }, failsInSameTest);
    if (run === undefined) continue;
    const failure = failureOfRun(prepared, shorter, run, run.violation);
    const origin = sharedRunDigest !== undefined && { sharedRunDigest };
    return { run, failure: { ...failure, ...origin } };
  }
  return undefined;
}

/**
 * One test, two, half of them, and all but one. If the last selection has the failure, its run costs nothing extra,
 * because the shrinker would otherwise begin with the whole run.
 */
function selectionsOf(tests: Case['tests'], failed: Finding['test']): readonly Case['tests'][] {
  // The startup and the final crash belong to no test, and are part of any run.
  const own = Math.max(
    0,
    tests.findIndex(({ name }) => name === failed),
  );
  // A finding may need the first test, because that one begins with a message of each sender.
  const earlier = [...tests.slice(0, 1), ...tests.slice(1, own).reverse()];
  const byNeed = [...new Set([...tests.slice(own, own + 1), ...earlier, ...tests.slice(own)])];
  const counts = new Set([1, 2, Math.ceil(tests.length / 2), tests.length - 1]);
  return [...counts]
    .filter((count) => count > 0 && count < tests.length)
    .map((count) => tests.filter((test) => byNeed.indexOf(test) < count));
}
