import { describe, expect, it } from 'vitest';
import { runSummary } from '../../../src/report/run-summary.ts';
import { searchSummary } from '../../../src/report/search-summary.ts';
import type { RunResult } from '../../../src/run/index.ts';
import { findingOf, reportOf, searchOf } from '../../support/exploration-results.ts';
import { resultWith } from '../../support/results.ts';
import { linesOf } from '../../support/summary.ts';

type Run = Partial<RunResult>;

const latencyUs = { p50: 130_000, p99: 2_400_000, max: 3_000_000 };
const withDeadline = { latencyUs, deliveryDeadlineUs: 500_000 };
const withCapacity = { latencyUs, busiestNode: { node: 'gw12', busyPpm: 719_999 } };

const ofRun = (run: Run, isVerbose = false) => runSummary(resultWith(run), { shown: [], isVerbose });
const ofSearch = (runs: Run[], isVerbose = false) => searchSummary(reportOf([searchOf(runs)]), { out: 'f', isVerbose });

describe.each([
  ['a run', ofRun],
  ['a search of one run', (run: Run, isVerbose = false) => ofSearch([run], isVerbose)],
])('%s', (_, summaryOf) => {
  it.each([
    ['neither a deadline nor a capacity', { latencyUs }, []],
    ['a deadline', withDeadline, ['half within 130ms, 99% within 2.4s']],
    ['a capacity', withCapacity, ['half within 130ms, 99% within 2.4s; the busiest node is gw12, at 71%']],
  ])('with %s', (_, run, lines) => {
    expect(linesOf(summaryOf(run), 'Latency')).toEqual(lines);
    const verboseLines = summaryOf(run, true).facts.flatMap((fact) => fact.lines);
    expect(verboseLines.filter((line) => line.includes('half within 130ms'))).toHaveLength(1);
  });

  it.each([
    ['late', 1],
    ['stuck', 1],
    ['lost', 0],
  ] as const)('that fails with %s has %d lines of latency', (kind, count) => {
    expect(linesOf(summaryOf({ ...withDeadline, findings: [findingOf(kind)] }), 'Latency')).toHaveLength(count);
  });

  it('gives the share within the deadline, and never rounds it up', () => {
    const run = { ...withDeadline, deliveriesByDeadline: { within: 99_999, after: 1 } };
    expect(linesOf(summaryOf(run), 'Latency')).toContainEqual(expect.stringMatching(/^99\.9% .* 1 after it$/));
    const verboseLines = summaryOf(run, true).facts.flatMap((fact) => fact.lines);
    expect(verboseLines.filter((line) => line.includes('99.9%'))).toHaveLength(1);
  });
});

it('a search of several runs needs a capacity, and gives the highest figures', () => {
  expect(linesOf(ofSearch([withDeadline, withDeadline]), 'Latency')).toEqual([]);
  const other = { latencyUs: { ...latencyUs, p50: 200_000 }, busiestNode: { node: 'gw1', busyPpm: 9_999 } };
  expect(linesOf(ofSearch([other, withCapacity]), 'Latency')).toEqual([
    'in each run, half within 200ms, 99% within 2.4s; the busiest node is gw12, at 71%',
  ]);
});
