import { expect, it } from 'vitest';
import { countsLines, findingHeadline, persistenceText } from '../../../src/report/finding.ts';
import { colorsAt } from '../../../src/report/format.ts';
import type { RunResult } from '../../../src/run/index.ts';
import { searchOf } from '../../support/exploration-results.ts';
import { countsWith, violationOf } from '../../support/results.ts';

it('names the client that lacks a message in the headline', () => {
  const finding = { property: 'all-or-nothing', check: 'undelivered', description: 'c2 never got c1-4' };
  expect(
    findingHeadline({ ...violationOf(''), ...finding, kind: 'not-delivered', missedBy: 'c2' }, colorsAt(0)).join(),
  ).toBe('✗ not delivered to c2  c2 never got c1-4   (all-or-nothing)');
});

it('counts exempted anomalies apart from violations, with their reason', () => {
  const exempted = [{ kind: 'duplicated', reason: 'at-least-once', count: 3 }] as const;
  expect(countsLines(countsWith({ sent: 40, acknowledged: 39, violated: { altered: 1 }, exempted }))).toEqual([
    '40 sent, 39 acknowledged: 0 lost, 0 out of order, 1 altered',
    '800 possible deliveries: 796 delivered, 4 not expected',
    'tolerated: 3 duplicated (at-least-once allows it)',
  ]);
});

it('prints no zero for a loss that a misrouted message may hide', () => {
  const [line] = countsLines(countsWith({ sent: 3, acknowledged: 3, violated: { unexpected: 1 } }));
  expect(line).not.toContain('lost');
});

it('says how many runs tested persistence', () => {
  const textOf = (...runs: RunResult['persistence'][]) =>
    persistenceText(searchOf(runs.map((persistence) => ({ persistence }))).counters);
  expect(textOf('tested', 'not-exercised')).toBe('persistence was tested in 1 of 2 runs');
  expect(textOf('not-exercised')).toMatch(/not exercised/);
  expect(textOf('not-claimed')).toBe('');
});
