import { describe, expect, it } from 'vitest';
import type { Recording } from '../../../src/judge/fix.ts';
import { countsOfVariations, isWeakEvidence, judgeFix, judgeRecordedRun } from '../../../src/judge/index.ts';
import type { RunResult } from '../../../src/run/index.ts';
import { resultWith, stuckFor, violationOf } from '../../support/results.ts';

const recording: Recording = {
  schedule: 'seed',
  lacksFaults: false,
  missedFault: undefined,
  isMessageUntested: false,
  isVariation: false,
  key: { check: 'recorded' },
  otherKeys: [],
  shownBefore: [],
  known: [],
};

const known = (check: string) => ({ known: [{ finding: { check }, faults: 'any', reason: 'ticket 1' } as const] });

/** A run with a loss of each key. */
function losses(...keys: readonly string[]): Partial<RunResult> {
  const loss = { ...violationOf('persisted/acknowledged-lost'), kind: 'lost' } as const;
  return { findings: keys.map((check) => ({ ...loss, key: { check } })) };
}

function judged(facts: Partial<RunResult>, changes: Partial<Recording> = {}) {
  return judgeRecordedRun(resultWith(facts), { ...recording, ...changes });
}

it.each<[string, string, Partial<Recording>, string]>([
  ['the recorded finding, also if it is known', 'recorded', known('recorded'), 'failed'],
  ['a new finding of the same kind', 'other', {}, 'failed'],
  ['a known finding of the same kind', 'other', known('other'), 'passed'],
  ['a finding that the old code showed', 'other', { shownBefore: [{ check: 'other' }] }, 'passed'],
])('a run with %s', (_, key, changes, verdict) => {
  expect(judged(losses(key), changes).verdict).toBe(verdict);
});

it('a likely consequence of the recorded finding is no other bug of the old code', () => {
  const findings = losses('recorded', 'effect', 'other').findings!;
  const effect = { ...findings[1]!, causedBy: { key: recording.key, isCertain: false } };
  const { others } = countsOfVariations([judged({ findings: findings.with(1, effect) })], recording.key);
  expect(others).toEqual([{ key: { check: 'other' }, count: 1 }]);
});

describe('a known finding that halts the run', () => {
  const stuck = stuckFor('the room is dead');
  const { key } = stuck.findings![0]!;
  const asBefore = { ...known(key.check), otherKeys: [key] };

  it('spoils no proof if the recorded run had it beside its own finding', () => {
    expect(judged(stuck, asBefore).verdict).toBe('passed');
  });

  it.each<[string, Partial<RunResult>, Partial<Recording>]>([
    ['the recorded run did not have it', stuck, known(key.check)],
    ['it comes before a recorded fault', stuck, { ...asBefore, missedFault: 'crash-server' }],
    ['it comes before the recorded message', stuck, { ...asBefore, isMessageUntested: true }],
    ['the run ends at once', { ...stuck, endedEarly: true }, asBefore],
  ])('is no pass if %s', (_, facts, changes) => {
    expect(judged(facts, changes)).toMatchObject({
      verdict: 'inconclusive',
      questions: [{ reason: 'another finding has ended the run' }],
    });
  });
});

describe('another finding in variations', () => {
  const variationsWith = (count: number, changes: Partial<Recording>) =>
    Array.from({ length: 8 }, (_, nth) => judged(nth < count ? losses('other') : {}, changes));

  function verdictOf(
    countBefore: number,
    countNow: number,
    changes: Partial<Recording> = { shownBefore: [{ check: 'other' }] },
  ) {
    const variations = variationsWith(countNow, changes);
    const before = countsOfVariations(variationsWith(countBefore, {}), { check: 'recorded' });
    const now = countsOfVariations(variations, { check: 'recorded' });
    return judgeFix({
      recorded: judged({}),
      variations,
      harder: [],
      before,
      now,
      isInterrupted: false,
      isRegression: false,
      isOnlyEnvironment: false,
    }).verdict;
  }

  it.each([
    [8, 8, 'passed'],
    [3, 6, 'passed'],
    [1, 5, 'passed'],
    [1, 6, 'failed'],
    [3, 8, 'failed'],
  ])('%i times before and %i times now is %s', (before, now, verdict) => {
    expect(verdictOf(before, now)).toBe(verdict);
  });

  it('may become frequent if it is known', () => {
    expect(verdictOf(1, 8, known('other'))).toBe('passed');
  });

  it('does not keep a variation from counting', () => {
    const counts = countsOfVariations([judged(losses('other', 'recorded')), judged(losses('other'))], {
      check: 'recorded',
    });
    expect(counts).toEqual({ tried: 2, counted: 2, failed: 1, others: [{ key: { check: 'other' }, count: 2 }] });
    expect(isWeakEvidence(counts, 8)).toBe(true);
  });
});

it('a run proves nothing if the script of the recorded finding has timed out', () => {
  const tests = [{ name: 'backlog', waitedFor: 'acknowledgement 3 of 150', hasRecovered: true }];
  const verdictIn = (test: string) => judgeRecordedRun({ ...resultWith({}), tests }, { ...recording, test }).verdict;
  expect(verdictIn('backlog')).toBe('inconclusive');
  expect(verdictIn('other')).toBe('passed');
});
