import { expect, it } from 'vitest';
import { passSummary, runSummary } from '../../../src/report/run-summary.ts';
import type { Summary } from '../../../src/report/summary.ts';
import { failureReportOf } from '../../../src/run/result.ts';
import { countersOf } from '../../../src/search/totals/of-run.ts';
import { resultWith, violationOf, withoutDeliveries } from '../../support/results.ts';

const twice = violationOf('exactly-once/twice-at-client');
const gap = violationOf('ordered/gap', 'c7 jumped from 41 to 43');

function factsOf({ facts }: Summary): Record<string, readonly string[]> {
  return Object.fromEntries(facts.map(({ label, lines }) => [label, lines]));
}

it('a failed run names each finding without a block once, but not the consequences of a shown one', () => {
  const consequence = { ...violationOf('persisted/overwritten'), causedBy: { key: twice.key, isCertain: false } };
  const run = resultWith({ findings: [twice, gap, { ...gap, test: 'crashes/db' }, consequence] });
  const summary = runSummary(run, { shown: [{ report: failureReportOf(run, twice) }] });
  expect(summary.findings).toMatchObject([{ guarantee: 'exactly-once', sentences: [twice.description] }]);
  expect(factsOf(summary)).toEqual({ Also: [expect.stringContaining('ordered/gap')] });
});

it('a pass says what it checked, and names its known findings', () => {
  const findings = [{ ...gap, waiver: { by: 'known', entry: 0 } as const }];
  const facts = factsOf(runSummary({ ...resultWith(), findings }, { shown: [] }));
  expect(facts).toMatchObject({ Checked: expect.any(Array), Known: [expect.stringContaining('ordered/gap')] });
});

it('a program that crashed by itself is named whatever the verdict', () => {
  const crashes = [{ program: 'api', reason: 'no table' }];
  for (const findings of [[], [gap]]) {
    const { Crashed } = factsOf(runSummary(resultWith({ crashes, findings }), { shown: [] }));
    expect(Crashed).toEqual([expect.stringContaining('no table')]);
  }
});

it('an inconclusive run has the reason and the remedy', () => {
  const run = resultWith(withoutDeliveries);
  const { reason, remedy } = run.questions[0]!;
  expect(Object.values(factsOf(runSummary(run, { shown: [] }))).flat()).toEqual(
    expect.arrayContaining([reason, remedy]),
  );
});

it('only a verbose summary has the digest', () => {
  const run = resultWith();
  expect(factsOf(runSummary(run, { shown: [] })).Digest).toBeUndefined();
  expect(factsOf(runSummary(run, { shown: [], isVerbose: true })).Digest).toEqual([run.digest]);
});

it('sums up more runs than a function call can have arguments', () => {
  const run = resultWith();
  const { verdict } = passSummary(new Array(130_000).fill({ ...run, counters: countersOf(run) }));
  expect(verdict.outcome).toContain('130,000 runs');
});
