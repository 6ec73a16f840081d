import { expect, it } from 'vitest';
import type { RunResult } from '../../../src/run/index.ts';
import { failuresToKeep, findingsToRecord } from '../../../src/search/fault-files.ts';
import { firstFailures } from '../../../src/search/first-failures.ts';
import { failingAt, recordedAt } from '../../support/exploration-results.ts';
import { resultWith, violationOf } from '../../support/results.ts';

const lostAs = (check: string) => ({
  ...violationOf('persisted/acknowledged-lost'),
  kind: 'lost' as const,
  key: { name: check },
});
const duplicated = {
  ...violationOf('exactly-once/delivered-twice'),
  kind: 'duplicated' as const,
  key: { name: 'twice' },
};

const recordedChecks = (result: RunResult) => findingsToRecord(result, []).map(({ purpose }) => purpose.key.name);

it('a run has a failure for each key, also of one kind', () => {
  const result = resultWith({ findings: [lostAs('a'), duplicated, lostAs('b'), lostAs('a')] });
  expect(recordedChecks(result)).toEqual(['a', 'twice', 'b']);
});

it('expected findings are no failures, but each key of a mutant is', () => {
  const findings = [lostAs('a'), duplicated];
  const expected = resultWith({ findings }, { kind: 'violated', names: ['lost'] });
  expect(recordedChecks(expected)).toEqual(['twice']);
  expect(recordedChecks(resultWith({ findings, mutant: 'forgets' }))).toEqual(['a', 'twice']);
});

it('the first failure of each key is kept, in the order of jobs', () => {
  const rules = { 5: 'persisted/a', 4: 'persisted/b', 2: 'persisted/a', 6: 'persisted/b' };
  const found = Object.entries(rules).map(([job, rule]) => recordedAt(failingAt(Number(job), rule, 9)));
  const firsts = firstFailures(failuresToKeep(found.toReversed()));
  expect(firsts.map(({ jobIndex }) => jobIndex)).toEqual([2, 4]);
});
