import { expect, it } from 'vitest';
import type { FindingKind } from '../../../src/contract/index.ts';
import { leadingKindOf, resultsToReport, savedFailures, shownFailures } from '../../../src/search/failure-groups.ts';
import type { TestCase } from '../../../src/search/results.ts';
import { failingAt, recordedAt, testCaseWith } from '../../support/exploration-results.ts';
import { resultWith, violationOf } from '../../support/results.ts';

function kindsIn(kinds: readonly (FindingKind | undefined)[], given: Partial<TestCase> = {}): readonly string[] {
  const violations = kinds.map((kind) => ({ ...violationOf('contract/threw'), ...(kind && { kind }) }));
  const testCase = testCaseWith(given);
  const result = resultWith({ violations, mutant: testCase.mutant }, testCase.expect);
  return resultsToReport(result).map(leadingKindOf);
}

it('a run has a failure for each kind of finding', () => {
  expect(kindsIn(['lost', 'out-of-order', 'lost', undefined])).toEqual(['lost', 'out-of-order', 'contract/threw']);
});

it('expected findings and the consequences of a mutant are no failures', () => {
  expect(kindsIn(['lost', 'duplicated'], { expect: { kind: 'violated', names: ['lost'] } })).toEqual(['duplicated']);
  expect(kindsIn(['lost', 'duplicated'], { mutant: 'forgets' })).toEqual(['lost']);
});

it('the first failure of each cell is saved, and the first of each kind is shown', () => {
  const found = (jobIndex: number, row: string, kind: string, program = 'db') => ({
    ...recordedAt(failingAt(jobIndex, 'persisted/lost', 9)),
    kind,
    cell: { kind: row, program },
  });
  const all = [
    found(5, 'crashes', 'lost'),
    found(4, 'crashes', 'lost'),
    found(2, 'network', 'lost'),
    found(6, 'crashes', 'stuck'),
    found(7, 'crashes', 'lost', 'api'),
  ];
  expect(savedFailures(all).map(({ jobIndex }) => jobIndex)).toEqual([2, 4, 6, 7]);
  expect(shownFailures(all).map(({ jobIndex }) => jobIndex)).toEqual([2, 6]);
});
