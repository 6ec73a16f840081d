import { describe, expect, it } from 'vitest';
import { coverageOf, uncoveredSubjects } from '../../../src/explore/summary.ts';
import { ranAt, subjectWith } from '../../support/exploration-results.ts';

const saw = (...names: readonly string[]) => ({ sometimes: new Map(names.map((name) => [name, 3])) });
const reachable = ['b', 'a', 'c'];

describe('coverage', () => {
  it('counts seeds over all scenarios of a protocol, in its order', () => {
    const subjects = [subjectWith({ reachable }), subjectWith({ reachable }), subjectWith({ reachable, mutant: 'm' })];
    const runs = [ranAt(0, saw('a')), ranAt(1, saw('a', 'b')), ranAt(0, saw('a'), 1), ranAt(0, saw('c'), 2)];
    const { protocols } = coverageOf({ subjects, runs });
    expect(protocols.map(({ mutant, reached, never }) => [mutant, [...reached], never])).toEqual([
      [
        null,
        [
          ['b', 1],
          ['a', 3],
        ],
        ['c'],
      ],
      ['m', [['c', 1]], ['b', 'a']],
    ]);
  });

  it('has a list for each scenario of its own unreached places', () => {
    const subjects = [subjectWith({ reachable, sometimes: ['a', 'b'] }), subjectWith({ reachable, sometimes: ['a'] })];
    const runs = [ranAt(0, saw('b')), ranAt(0, saw('a', 'c'), 1)];
    expect(coverageOf({ subjects, runs }).scenarios).toEqual([{ subject: 0, never: ['a'] }]);
    expect([...uncoveredSubjects({ subjects, runs })]).toEqual([0]);
  });

  it('is incomplete for all scenarios of a protocol until the protocol is covered', () => {
    const subjects = [subjectWith({ reachable }), subjectWith({ reachable }), subjectWith({ protocol: 'other' })];
    expect([...uncoveredSubjects({ subjects, runs: [ranAt(0, saw('a', 'b'))] })]).toEqual([0, 1]);
  });

  it('ignores regressions', () => {
    const subjects = [subjectWith({ reachable, isRegression: true })];
    expect(coverageOf({ subjects, runs: [ranAt(0, saw('a'))] })).toEqual({ protocols: [], scenarios: [] });
    expect(uncoveredSubjects({ subjects, runs: [] }).size).toBe(0);
  });
});
