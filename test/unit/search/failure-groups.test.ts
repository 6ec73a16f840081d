import { describe, expect, it } from 'vitest';
import { distinctCounterexamples, groupFailures } from '../../../src/search/summary.ts';
import { failingAt, ranAt, recordedAt, testCaseWith } from '../../support/exploration-results.ts';

describe('groups of failures', () => {
  it('have one test case and signature, and start with the shortest run', () => {
    const runs = [
      failingAt(0, 'persisted/lost', 90),
      failingAt(1, 'ordered/gap', 70),
      failingAt(2, 'persisted/lost', 30),
      failingAt(3, 'persisted/lost', 30),
      ranAt(4),
      failingAt(0, 'no-stale-reads/stale', 10, 1),
    ];
    const groups = groupFailures({ testCases: [testCaseWith(), testCaseWith({ name: 'other' })], runs });
    expect(
      groups.map(({ testCase, signature, runs }) => [testCase, signature, runs.map(({ seedIndex }) => seedIndex)]),
    ).toEqual([
      [0, 'ordered/gap', [1]],
      [0, 'persisted/lost', [2, 3, 0]],
      [1, 'no-stale-reads/stale', [0]],
    ]);
  });

  it('contain no expected failures and no regressions', () => {
    const expect_ = { kind: 'violated', names: ['persisted'] } as const;
    const testCases = [testCaseWith({ expect: expect_ }), testCaseWith({ isRegression: true })];
    const runs = [failingAt(0, 'persisted/lost', 9), failingAt(1, 'ordered/gap', 9), failingAt(0, 'ordered/gap', 9, 1)];
    expect(groupFailures({ testCases, runs }).map(({ signature }) => signature)).toEqual(['ordered/gap']);
  });
});

describe('counterexamples', () => {
  const [one, other, third] = [0, 1, 2].map((place) => failingAt(place, 'persisted/lost', 9 + place));
  if (one === undefined || other === undefined || third === undefined) throw new Error('three runs');

  it('are distinct if they need other kinds of faults, not other counts, nodes or times', () => {
    const recorded = [
      recordedAt(one, ['crash-leader #1', 'power-loss-replica #1']),
      recordedAt(other, ['power-loss-r1 #4', 'crash-s1 #2', 'crash-s1 #3']),
      recordedAt(third, ['crash-leader #1']),
    ];
    expect(distinctCounterexamples(recorded).map(({ seedIndex }) => seedIndex)).toEqual([0, 2]);
  });

  it('represent failures that were not shrunk; without any, one failure does', () => {
    expect(
      distinctCounterexamples([recordedAt(one), recordedAt(other, ['crash-leader #1'])]).map(
        ({ seedIndex }) => seedIndex,
      ),
    ).toEqual([1]);
    expect(distinctCounterexamples([recordedAt(one), recordedAt(other)]).map(({ seedIndex }) => seedIndex)).toEqual([
      0,
    ]);
  });
});
