import { expect, it } from 'vitest';
import { signatureOf } from '../../../src/run/index.ts';
import { firstFailures, numberOf, resultsToReport } from '../../../src/search/first-failures.ts';
import { failingAt, recordedAt } from '../../support/exploration-results.ts';
import { resultWith, violationOf } from '../../support/results.ts';

const lostAs = (signature: string) => ({ ...violationOf('persisted/accepted-lost'), kind: 'lost' as const, signature });
const duplicated = { ...violationOf('exactly-once/delivered-twice'), kind: 'duplicated' as const, signature: 'twice' };

it('a run has a failure for each signature, also of one kind', () => {
  const result = resultWith({ violations: [lostAs('a'), duplicated, lostAs('b'), lostAs('a')] });
  expect(resultsToReport(result).map(signatureOf)).toEqual(['a', 'twice', 'b']);
});

it('expected findings and the consequences of a mutant are no failures', () => {
  const violations = [lostAs('a'), duplicated];
  const expected = resultWith({ violations }, { kind: 'violated', names: ['lost'] });
  expect(resultsToReport(expected).map(signatureOf)).toEqual(['twice']);
  expect(resultsToReport(resultWith({ violations, mutant: 'forgets' })).map(signatureOf)).toEqual(['a']);
});

it('the first failure of each signature is kept and numbered, in the order of jobs', () => {
  const rules = { 5: 'persisted/a', 4: 'persisted/b', 2: 'persisted/a', 6: 'persisted/b' };
  const found = Object.entries(rules).map(([job, rule]) => recordedAt(failingAt(Number(job), rule, 9)));
  const firsts = firstFailures(found.toReversed());
  expect(firsts.map((each) => [each.jobIndex, numberOf(each, firsts)])).toEqual([
    [2, 1],
    [4, 2],
  ]);
});
