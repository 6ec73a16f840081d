import { describe, expect, it } from 'vitest';
import { coverageOf } from '../../../src/search/summary.ts';
import { ranAt, suiteWith } from '../../support/exploration-results.ts';

const saw = (...names: readonly string[]) => ({ sometimes: new Map(names.map((name) => [name, 3])) });
const reachable = ['b', 'a', 'c'];

describe('coverage', () => {
  it('counts seeds over all scenarios of a protocol, in its order', () => {
    const suites = [suiteWith({ reachable }), suiteWith({ reachable }), suiteWith({ reachable, mutant: 'm' })];
    const runs = [ranAt(0, saw('a')), ranAt(1, saw('a', 'b')), ranAt(0, saw('a'), 1), ranAt(0, saw('c'), 2)];
    const { protocols } = coverageOf({ suites, runs });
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
    const suites = [suiteWith({ reachable, sometimes: ['a', 'b'] }), suiteWith({ reachable, sometimes: ['a'] })];
    const runs = [ranAt(0, saw('b')), ranAt(0, saw('a', 'c'), 1)];
    expect(coverageOf({ suites, runs }).scenarios).toEqual([{ suite: 0, never: ['a'] }]);
  });

  it('ignores regressions', () => {
    const suites = [suiteWith({ reachable, isRegression: true })];
    expect(coverageOf({ suites, runs: [ranAt(0, saw('a'))] })).toEqual({ protocols: [], scenarios: [] });
  });
});
