import { describe, expect, it } from 'vitest';
import { coverageOf } from '../../../src/search/summary.ts';
import { ranAt, testCaseWith } from '../../support/exploration-results.ts';

const saw = (...names: readonly string[]) => ({ sometimes: new Map(names.map((name) => [name, 3])) });
const reachable = ['b', 'a', 'c'];

describe('coverage', () => {
  it('counts seeds over all scenarios of a protocol, in its order', () => {
    const testCases = [
      testCaseWith({ reachable }),
      testCaseWith({ reachable }),
      testCaseWith({ reachable, mutant: 'm' }),
    ];
    const runs = [ranAt(0, saw('a')), ranAt(1, saw('a', 'b')), ranAt(0, saw('a'), 1), ranAt(0, saw('c'), 2)];
    const { protocols } = coverageOf({ testCases, runs });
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
    const testCases = [
      testCaseWith({ reachable, sometimes: ['a', 'b'] }),
      testCaseWith({ reachable, sometimes: ['a'] }),
    ];
    const runs = [ranAt(0, saw('b')), ranAt(0, saw('a', 'c'), 1)];
    expect(coverageOf({ testCases, runs }).scenarios).toEqual([{ testCase: 0, never: ['a'] }]);
  });

  it('ignores regressions', () => {
    const testCases = [testCaseWith({ reachable, isRegression: true })];
    expect(coverageOf({ testCases, runs: [ranAt(0, saw('a'))] })).toEqual({ protocols: [], scenarios: [] });
  });
});
