import { describe, expect, it } from 'vitest';
import { questionOfUnmet } from '../../../src/judge/expectations.ts';
import { merge, noResult, questionsOfPlan, type UnmetExpectation } from '../../../src/judge/index.ts';
import { entriesOf } from '../../../src/report/entries.ts';
import type { RunResult, SelfCheck } from '../../../src/run/index.ts';
import { addCounters } from '../../../src/search/totals/counters.ts';
import { countersOfRepetition } from '../../../src/search/totals/of-run.ts';
import { reportOf, searchOf, suiteWith } from '../../support/exploration-results.ts';
import { inlineScenario } from '../../support/inline-scenario.ts';
import { scenarioWith, stuckFor, undecidedFor, violationOf } from '../../support/results.ts';
import { run } from '../../support/run.ts';
import { statedOptions } from '../../support/run-options.ts';

const passed = scenarioWith({ kind: 'passed' });
const expectsLoss = scenarioWith({ kind: 'violated', names: ['persisted'] });

const unmet = (kind: UnmetExpectation['kind'], name: string, wanted = 1, ofPpm = 1_000_000, found = 0) => ({
  unmet: [{ kind, name, found, wanted, ofPpm }],
});
const noNewLeader = unmet('sometimes', 'leader-changed');
const violating = (...names: string[]) => ({ findings: names.map((name) => violationOf(name)) });
const unreadHistory: RunResult['finalReads'] = {
  isHistoryUnchecked: true,
  states: 'none',
  undefinedChanges: [],
  instancesRead: [],
  instancesNotRead: [],
  restarted: [],
  notRestarted: [],
  quietUs: 0,
  hasCrashedServers: false,
};
const loss = violating('persisted/lost');

/** The verdict, then each entry with its seeds, and each reason. The seeds count from 1. */
function judge(
  scenario: typeof passed,
  runs: readonly Partial<RunResult>[],
  { isPartial, selfCheck }: { isPartial?: boolean; selfCheck?: SelfCheck } = {},
): string[] {
  const search = searchOf(runs, { suite: suiteWith({ expect: scenario.expect }) });
  if (selfCheck)
    search.counters = addCounters(search.counters, countersOfRepetition({ job: 0, seed: '1', planned: [] }, selfCheck));
  const report = reportOf([search], { shard: isPartial ? { index: 1, of: 2 } : null });
  return [
    report.verdict,
    ...entriesOf(report).map(({ status, key, seeds }) => `${status} ${key.name} ${seeds}`),
    ...report.questions.map(({ reason }) => reason),
  ];
}

describe('a batch', () => {
  it('passes if each run does', () => {
    expect(judge(passed, [{}])).toEqual(['passed']);
    expect(judge(passed, [{}, {}])).toEqual(['passed']);
  });

  it('is inconclusive if a run does not repeat', () => {
    const divergence = { cause: 'unrepeatable', firstDifference: undefined } as const;
    expect(judge(passed, [{}, {}], { selfCheck: { seed: '1', divergence } })).toEqual([
      'inconclusive',
      expect.stringContaining('seed 1 gives two different runs'),
    ]);
    expect(judge(passed, [{}, {}], { selfCheck: { seed: '1', divergence: undefined } })).toEqual(['passed']);
  });

  it('needs an acknowledgement for each kind of change that any run has tried', () => {
    const tried = unmet('change', 'delete', 1, 1);
    const acknowledged = (edit: number, deletions: number) => ({
      acknowledgedChanges: { edit, delete: deletions, kick: 0 },
    });
    expect(judge(passed, [{}, tried, acknowledged(1, 0)])).toEqual(['inconclusive', 'no delete was acknowledged']);
    expect(judge(passed, [{}, tried, acknowledged(0, 1)])).toEqual(['passed']);
  });

  it.each<[string, Partial<RunResult>]>([
    ['an undecided message', undecidedFor()],
    ['a limit', { limit: { key: 'events', description: 'too many events' } }],
    ['an unread history', { finalReads: unreadHistory }],
  ])('is inconclusive for %s in one run, even if it is partial', (_, doubt) => {
    for (const isPartial of [false, true])
      expect(judge(passed, [{}, doubt], { isPartial })).toEqual([
        'inconclusive',
        expect.stringContaining('1 of 2 seeds (2)'),
      ]);
  });
});

describe('a gap in coverage', () => {
  it('is closed by any run', () => {
    expect(judge(passed, [{}, noNewLeader])).toEqual(['passed']);
    expect(judge(passed, [noNewLeader, {}])).toEqual(['passed']);
    expect(judge(passed, [noNewLeader])).toEqual(['inconclusive', '"leader-changed" never happened']);
    expect(judge(passed, [noNewLeader, noNewLeader])).toEqual(['inconclusive', '"leader-changed" never happened']);
  });

  it('stays open if each run rejects too many messages', () => {
    const rejecting = (allowed: number) => unmet('rejected', 'rejected', allowed, 1_000_000, 30);
    expect(judge(passed, [rejecting(20), rejecting(19)])).toEqual([
      'inconclusive',
      'rejected messages: 30, at most 20 allowed',
    ]);
    expect(judge(passed, [rejecting(20), {}])).toEqual(['passed']);
  });

  it('stays open if each run misses a random fault, whether or not other faults happened', () => {
    const missing = [unmet('fault-setting', 'failed-sync'), unmet('fault-setting', 'failed-sync', 1, 0)];
    expect(judge(passed, missing)).toEqual(['inconclusive', 'fault "failed-sync" never happened']);
    expect(judge(passed, [...missing, {}])).toEqual(['passed']);
  });

  it('of persistence is closed only by a run that has tested it', () => {
    const untestable = unmet('persistence', 'history');
    expect(judge(passed, [untestable, { persistence: 'not-exercised' }])[0]).toBe('inconclusive');
    expect(judge(passed, [untestable, { persistence: 'tested' }])).toEqual(['passed']);
  });

  it('of acknowledgements is closed only by a run in which each sender got one', () => {
    const outcomes = (acknowledged: number) => ({ outcomes: { acknowledged, rejected: 0, unknown: 0 } });
    const lacking = (sender: string, acknowledged = 0) => ({
      ...unmet('acknowledgement', sender),
      ...outcomes(acknowledged),
    });
    const open = ['inconclusive', 'c1 never got an acknowledgement'];
    expect(judge(passed, [lacking('c1'), outcomes(1)])).toEqual(['passed']);
    expect(judge(passed, [lacking('c1'), outcomes(0)])).toEqual(open);
    expect(judge(passed, [lacking('c1', 1), lacking('c2', 1)])).toEqual(open);
  });

  it('of acknowledgements stays open in a test without faults', () => {
    const judgement = merge({ questions: unmet('acknowledgement', 'c2').unmet.map(questionOfUnmet) });
    expect(questionsOfPlan([{ name: 'restart', faults: ['crashes'], ...judgement }])).toEqual([]);
    expect(questionsOfPlan([{ name: 'burst', faults: [], ...judgement }])).toMatchObject([
      { reason: 'c2 never got an acknowledgement in burst' },
    ]);
  });

  it('of a count needs the required share of the runs', () => {
    const ofEach = unmet('at-least', 'crash', 3);
    expect(judge(passed, [{}, ofEach])).toEqual(['inconclusive', '"crash" reached 3 with 1 of 2 seeds, 2 required']);
    const ofHalf = unmet('at-least', 'crash', 1, 500_000);
    expect(judge(passed, [ofHalf])).toEqual(['passed']);
    expect(judge(passed, [{}, ofHalf])).toEqual(['passed']);
    expect(judge(passed, [{}, ofHalf, ofHalf])[1]).toBe('"crash" reached 1 with 1 of 3 seeds, 2 required');
  });

  it('is neither opened nor closed by a run that a violation has ended', () => {
    const noCrash = unmet('fault-rule', 'crash');
    expect(judge(passed, [{ ...loss, ...noCrash, endedEarly: true }, {}])).toHaveLength(2);
    expect(judge(passed, [{ ...loss, endedEarly: true }, noCrash]).at(-1)).toBe('fault "crash" never happened');
  });

  it('does not count in a partial batch', () => {
    expect(judge(passed, [noNewLeader], { isPartial: true })).toEqual(['passed']);
    expect(judge(passed, [noNewLeader, noNewLeader], { isPartial: true })).toEqual(['passed']);
    expect(judge(expectsLoss, [{}, {}], { isPartial: true })).toEqual(['passed']);
  });
});

describe('a batch that expects findings', () => {
  it('passes if one run has them', () => {
    expect(judge(expectsLoss, [loss, {}])).toEqual(['passed', 'expected persisted/lost 1']);
  });

  it('is inconclusive unless each has happened, and one with its own seed', () => {
    expect(judge(expectsLoss, [{}, {}])).toEqual(['inconclusive', expect.stringMatching(/persisted.* any of 2 seeds/)]);
    const expectsBoth = scenarioWith({ kind: 'violated', names: ['persisted', 'no-stale-reads'] });
    expect(judge(expectsBoth, [loss, loss]).at(-1)).toMatch(/^expected no-stale-reads, but/);
    expect(judge(expectsLoss, [{}, loss]).at(-1)).toBe('expected persisted, but it did not happen with its own seed 1');
  });

  it('fails with any other finding', () => {
    expect(judge(expectsLoss, [loss, violating('persisted/lost', 'ordered/gap')])).toContain('failed');
    expect(judge(expectsLoss, [loss, stuckFor('no leader')])).toContain('failed');
  });

  it('does not take a limit for being stuck', () => {
    const prepared = inlineScenario('protocol: chat-server, limits: { events: 60 }, expect: stuck');
    const runs = ['1', '2'].map((seed) => run(statedOptions(prepared, seed)));
    const suite = suiteWith({ expect: prepared.scenario.expect });
    expect(reportOf([searchOf(runs, { suite })])).toMatchObject({ verdict: 'inconclusive', findings: [] });
  });
});

it('a run without a result is not told to take more time, because it may lack memory', () => {
  expect(noResult('its heap is full').remedy).not.toMatch(/timeout|hangs/);
});
