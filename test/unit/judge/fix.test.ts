import { describe, expect, it } from 'vitest';
import type { ReplayMatch } from '../../../src/judge/fix.ts';
import { withOnlyEnvironmentChanged } from '../../../src/judge/fix.ts';
import { judgeFix, judgeRecordedRun, otherKeysOf } from '../../../src/judge/index.ts';
import type { RunResult } from '../../../src/run/index.ts';
import type { FaultSet, KnownFinding } from '../../../src/scenario/known.ts';
import { resultWith, stuckFor, violationOf } from '../../support/results.ts';

const recording: ReplayMatch = {
  extent: 'whole',
  lacksFaults: false,
  missedFault: undefined,
  skippedFaults: [],
  isMessageUntested: false,
  recorded: { key: { name: 'recorded' }, faults: [] },
  otherKeys: [],
  known: [],
};

const known = (name: string) => ({ known: [{ key: { name }, faults: 'any', reason: 'ticket 1' } as const] });

/** A run with a loss of each key. */
function losses(...keys: readonly string[]): Partial<RunResult> {
  const loss = { ...violationOf('persisted/acknowledged-lost'), kind: 'lost' } as const;
  return { findings: keys.map((name) => ({ ...loss, key: { name } })) };
}

function judged(facts: Partial<RunResult>, changes: Partial<ReplayMatch> = {}) {
  return judgeRecordedRun(resultWith(facts), { ...recording, ...changes });
}

it.each<[string, string, Partial<ReplayMatch>, string]>([
  ['the recorded finding, also if it is known', 'recorded', known('recorded'), 'failed'],
  ['a new finding of another key', 'other', {}, 'failed'],
  ['a known finding of another key', 'other', known('other'), 'passed'],
  ['a finding that the recorded run had too', 'other', { otherKeys: [{ name: 'other' }] }, 'failed'],
])('a run with %s', (_, key, changes, verdict) => {
  expect(judged(losses(key), changes).verdict).toBe(verdict);
});

it.each<[FaultSet, KnownFinding['faults'], string]>([
  [['network', 'crashes', 'clocks'], ['clocks'], 'failed'],
  [['crashes'], ['crashes'], 'failed'],
  [[], 'any', 'failed'],
  [['clocks'], ['deploys'], 'failed'],
  [['clocks'], ['clocks'], 'passed'],
])('a key recorded after network+crashes, now after %j, and known after %j: %s', (faults, accepted, verdict) => {
  const finding = { ...violationOf('persisted/lost'), faults };
  const { key } = finding;
  const recorded = { key, faults: ['network', 'crashes'] } as const;
  const lines = [{ key, faults: accepted, reason: 'x' }];
  expect(judged({ findings: [finding] }, { recorded, known: lines }).verdict).toBe(verdict);
});

it('a likely consequence of the recorded finding is no other bug of the old code', () => {
  const findings = losses('recorded', 'effect', 'other').findings!;
  const effect = { ...findings[1]!, causedBy: { key: recording.recorded.key, isCertain: false } };
  expect(otherKeysOf({ findings: findings.with(1, effect) }, recording.recorded.key)).toEqual([{ name: 'other' }]);
});

describe('a known finding that halts the run', () => {
  const stuck = stuckFor('the room is dead');
  const { key } = stuck.findings![0]!;
  const asBefore = { ...known(key.name), otherKeys: [key] };

  it('spoils no proof if the recorded run had it beside its own finding', () => {
    expect(judged(stuck, asBefore).verdict).toBe('passed');
  });

  it.each<[string, Partial<RunResult>, Partial<ReplayMatch>]>([
    ['the recorded run did not have it', stuck, known(key.name)],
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
    recorded: recording.recorded,
    replayed: passed,
    variations: [passed],
    harder: [passed],
    isInterrupted: false,
  };

  it.each<[string, string, Partial<typeof facts>]>([
    ['passed', 'only one variation has its faults', { replayed: untested, variations: [untested, passed] }],
    ['inconclusive', 'no variation has its faults', { variations: [untested] }],
    ['passed', 'only one harder case has its faults', { harder: [untested, passed] }],
    ['inconclusive', 'no harder case has its faults', { harder: [untested, untested] }],
    ['passed', 'the case has nothing to make harder', { harder: [] }],
    ['inconclusive', 'it is interrupted', { isInterrupted: true }],
    ['inconclusive', 'only the environment has changed', { replayed: withOnlyEnvironmentChanged(passed) }],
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
