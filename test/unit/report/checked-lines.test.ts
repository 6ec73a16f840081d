import { expect, it } from 'vitest';
import { checkedLines, gapLines } from '../../../src/report/checked-lines.ts';
import type { RunResult } from '../../../src/run/index.ts';
import { searchOf } from '../../support/exploration-results.ts';

const deadlineLines = (...deadlinesUs: (number | null)[]) =>
  checkedLines(searchOf(deadlinesUs.map((deliveryDeadlineUs) => ({ deliveryDeadlineUs }))).counters).filter((line) =>
    line.startsWith('delivery within'),
  );

it('prints the deadlines of all runs as one range', () => {
  expect(deadlineLines(null)).toEqual([]);
  expect(deadlineLines(2e6, 2e6)).toEqual(['delivery within 2s unless a fault delays it']);
  expect(deadlineLines(3e6, null, 2e6, 9e6)).toEqual(['delivery within 2s to 9s unless a fault delays it']);
});

it('says how many runs tested persistence, and reports a gap if none did', () => {
  const linesOf = (...runs: RunResult['persistence'][]) => {
    const { counters } = searchOf(runs.map((persistence) => ({ persistence })));
    return { checked: checkedLines(counters).filter((line) => line.includes('persistence')), gaps: gapLines(counters) };
  };
  expect(linesOf('tested', 'not-exercised')).toEqual({ checked: ['persistence was tested in 1 of 2 runs'], gaps: [] });
  expect(linesOf('not-exercised')).toEqual({ checked: [], gaps: [expect.stringContaining('not exercised')] });
  expect(linesOf('not-claimed')).toEqual({ checked: [], gaps: [] });
});
