import { expect, it } from 'vitest';
import { checkedLines } from '../../../src/report/checked-lines.ts';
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
