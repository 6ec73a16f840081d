import { describe, expect, it } from 'vitest';
import type { Recording } from '../../../src/judge/fix.ts';
import { judgeFix, judgeRecordedRun, otherKeysOf } from '../../../src/judge/index.ts';
import type { RunResult } from '../../../src/run/index.ts';
import { resultWith, stuckFor, violationOf } from '../../support/results.ts';

const recording: Recording = {
  schedule: 'seed',
  lacksFaults: false,
  missedFault: undefined,
  isMessageUntested: false,
  key: { check: 'recorded' },
  otherKeys: [],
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
  ['a finding that the recorded run had too', 'other', { otherKeys: [{ check: 'other' }] }, 'failed'],
])('a run with %s', (_, key, changes, verdict) => {
  expect(judged(losses(key), changes).verdict).toBe(verdict);
});

it('a likely consequence of the recorded finding is no other bug of the old code', () => {
  const findings = losses('recorded', 'effect', 'other').findings!;
  const effect = { ...findings[1]!, causedBy: { key: recording.key, isCertain: false } };
  expect(otherKeysOf({ findings: findings.with(1, effect) }, recording.key)).toEqual([{ check: 'other' }]);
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

describe('a fix', () => {
  const passed = judged({});
  const untested = judged({}, { missedFault: 'crash-server' });
  const facts = {
    key: recording.key,
    replayed: passed,
    variations: [passed],
    harder: [passed],
    isInterrupted: false,
    isOnlyEnvironment: false,
  };

  it.each<[string, string, Partial<typeof facts>]>([
    ['passed', 'only one variation has its faults', { replayed: untested, variations: [untested, passed] }],
    ['inconclusive', 'no variation has its faults', { variations: [untested] }],
    ['inconclusive', 'it is interrupted', { isInterrupted: true }],
    ['inconclusive', 'only the environment has changed', { isOnlyEnvironment: true }],
    ['failed', 'a variation has another finding', { variations: [passed, judged(losses('other'))] }],
    ['failed', 'a harder variation has the finding', { harder: [judged(losses('recorded'))] }],
  ])('is %s if %s', (verdict, _, changes) => {
    expect(judgeFix({ ...facts, ...changes }).verdict).toBe(verdict);
  });
});

it('a run proves nothing if the script of the recorded finding has timed out', () => {
  const tests = [{ name: 'backlog', waitedFor: 'acknowledgement 3 of 150', hasRecovered: true }];
  const verdictIn = (test: string) => judgeRecordedRun({ ...resultWith({}), tests }, { ...recording, test }).verdict;
  expect(verdictIn('backlog')).toBe('inconclusive');
  expect(verdictIn('other')).toBe('passed');
});
