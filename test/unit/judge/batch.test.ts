import { describe, expect, it } from 'vitest';
import { kindOfFinding, type UnmetExpectation } from '../../../src/judge/index.ts';
import { batchOf, type RunResult, run } from '../../../src/run/index.ts';
import { scheduleOfSeed } from '../../../src/simulator/random/index.ts';
import { inlineScenario } from '../../support/inline-scenario.ts';
import { resultWith, scenarioWith, stuckFor, undecidedFor, violationOf } from '../../support/results.ts';

const held = scenarioWith({ kind: 'held' });
const expectsLoss = scenarioWith({ kind: 'violated', names: ['persisted'] });

const unmet = (kind: UnmetExpectation['kind'], name: string, wanted = 1, ofPpm = 1_000_000, found = 0) => ({
  unmet: [{ kind, name, found, wanted, ofPpm }],
});
const noNewLeader = unmet('sometimes', 'leader-changed');
const violating = (...names: string[]) => ({ findings: names.map((name) => violationOf(name)) });
const loss = violating('persisted/lost');

type Options = Parameters<typeof batchOf>[2];

/** The verdict, then each finding and each reason. The seeds count from 1. */
function judge(scenario: typeof held, runs: readonly Partial<RunResult>[], options?: Options): string[] {
  const results = runs.map((facts, index) => resultWith({ seed: `${index + 1}`, ...facts }, scenario.expect));
  const { verdict, findings, questions } = batchOf(scenario, results, options);
  return [
    verdict,
    ...findings.map((each) => `${each.waiver ? 'waived ' : ''}${kindOfFinding(each)} ${each.description}`),
    ...questions.map(({ reason }) => reason),
  ];
}

describe('a batch', () => {
  it('has at least one run', () => {
    expect(() => batchOf(held, [])).toThrow('at least one run');
  });

  it('holds if each run does', () => {
    expect(judge(held, [{}])).toEqual(['held']);
    expect(judge(held, [{}, {}])).toEqual(['held']);
  });

  it('is unknown if a run does not repeat', () => {
    const divergence = { cause: 'unrepeatable', firstDifference: undefined } as const;
    expect(judge(held, [{}, {}], { selfChecks: [{ seed: '1', divergence }] })).toEqual([
      'unknown',
      expect.stringContaining('seed 1 gives two different runs'),
    ]);
    expect(judge(held, [{}, {}], { selfChecks: [{ seed: '1', divergence: undefined }] })).toEqual(['held']);
  });

  it('needs a confirmation for each kind of change that any run has tried', () => {
    const tried = unmet('change', 'delete', 1, 1);
    const confirmed = (edit: number, deletions: number) => ({ confirmedChanges: { edit, delete: deletions, kick: 0 } });
    expect(judge(held, [{}, tried, confirmed(1, 0)])).toEqual(['unknown', 'no delete was confirmed']);
    expect(judge(held, [{}, tried, confirmed(0, 1)])).toEqual(['held']);
  });

  it('lists each kind of finding with its runs', () => {
    const runs = [{}, violating('ordered/gap'), violating('ordered/gap', 'persisted/lost'), stuckFor('no leader')];
    expect(judge(held, runs)).toEqual([
      'violated',
      'ordered/gap with 2 of 4 seeds (2, 3)',
      'persisted/lost with 1 of 4 seeds (3)',
      'stuck with 1 of 4 seeds (4)',
    ]);
    expect(judge(held, [loss, {}], { unit: 'run' })[1]).toBe('persisted/lost with 1 of 2 runs (1)');
    expect(judge(held, Array(6).fill(loss))[1]).toContain('6 of 6 seeds (1, 2, 3, 4, 5, …)');
  });

  it.each<[string, Partial<RunResult>]>([
    ['an undecided message', undecidedFor()],
    ['a limit', { limit: { key: 'events', description: 'too many events' } }],
    ['an unread history', { finalReads: { isHistoryUnchecked: true } as RunResult['finalReads'] }],
  ])('is unknown for %s in one run, even if it is partial', (_, doubt) => {
    for (const isPartial of [false, true])
      expect(judge(held, [{}, doubt], { isPartial })).toEqual(['unknown', expect.stringContaining('1 of 2 seeds (2)')]);
  });
});

describe('a gap in coverage', () => {
  it('is closed by any run', () => {
    expect(judge(held, [{}, noNewLeader])).toEqual(['held']);
    expect(judge(held, [noNewLeader, {}])).toEqual(['held']);
    expect(judge(held, [noNewLeader])).toEqual(['unknown', '"leader-changed" never happened']);
    expect(judge(held, [noNewLeader, noNewLeader])).toEqual(['unknown', '"leader-changed" never happened']);
  });

  it('stays open if each run refuses too many messages', () => {
    const refusing = (allowed: number) => unmet('refused', 'refused', allowed, 1_000_000, 30);
    expect(judge(held, [refusing(20), refusing(19)])).toEqual(['unknown', 'refused messages: 30, at most 20 allowed']);
    expect(judge(held, [refusing(20), {}])).toEqual(['held']);
  });

  it('stays open if each run misses a random fault, whether or not other faults happened', () => {
    const missing = [unmet('fault-setting', 'failed-sync'), unmet('fault-setting', 'failed-sync', 1, 0)];
    expect(judge(held, missing)).toEqual(['unknown', 'fault "failed-sync" never happened']);
    expect(judge(held, [...missing, {}])).toEqual(['held']);
  });

  it('of persistence is closed only by a run that has tested it', () => {
    const untestable = unmet('persistence', 'history');
    expect(judge(held, [untestable, { persistence: 'not-exercised' }])[0]).toBe('unknown');
    expect(judge(held, [untestable, { persistence: 'tested' }])).toEqual(['held']);
  });

  it('of a count needs the required share of the runs', () => {
    const ofEach = unmet('at-least', 'crash', 3);
    expect(judge(held, [{}, ofEach])).toEqual(['unknown', '"crash" reached 3 with 1 of 2 seeds, 2 required']);
    const ofHalf = unmet('at-least', 'crash', 1, 500_000);
    expect(judge(held, [ofHalf])).toEqual(['held']);
    expect(judge(held, [{}, ofHalf])).toEqual(['held']);
    expect(judge(held, [{}, ofHalf, ofHalf])[1]).toBe('"crash" reached 1 with 1 of 3 seeds, 2 required');
  });

  it('is neither opened nor closed by a run that a violation has ended', () => {
    const noCrash = unmet('fault-rule', 'crash');
    expect(judge(held, [{ ...loss, ...noCrash, endedEarly: true }, {}])).toHaveLength(2);
    expect(judge(held, [{ ...loss, endedEarly: true }, noCrash]).at(-1)).toBe('fault "crash" never happened');
  });

  it('does not count in a partial batch', () => {
    expect(judge(held, [noNewLeader], { isPartial: true })).toEqual(['held']);
    expect(judge(held, [noNewLeader, noNewLeader], { isPartial: true })).toEqual(['held']);
    expect(judge(expectsLoss, [{}, {}], { isPartial: true })).toEqual(['held']);
  });
});

describe('a batch that expects findings', () => {
  it('holds if one run has them', () => {
    expect(judge(expectsLoss, [loss, {}])).toEqual(['held', 'waived persisted/lost with 1 of 2 seeds (1)']);
  });

  it('is unknown unless each has happened, and one with its own seed', () => {
    expect(judge(expectsLoss, [{}, {}])).toEqual(['unknown', expect.stringMatching(/persisted.* any of 2 seeds/)]);
    const expectsBoth = scenarioWith({ kind: 'violated', names: ['persisted', 'no-stale-reads'] });
    expect(judge(expectsBoth, [loss, loss]).at(-1)).toMatch(/^expected no-stale-reads, but/);
    expect(judge(expectsLoss, [{}, loss]).at(-1)).toBe('expected persisted, but it did not happen with its own seed 1');
  });

  it('is violated by any other finding', () => {
    expect(judge(expectsLoss, [loss, violating('persisted/lost', 'ordered/gap')])).toContain('violated');
    expect(judge(expectsLoss, [loss, stuckFor('no leader')])).toContain('violated');
  });

  it('does not take a limit for being stuck', () => {
    const prepared = inlineScenario('protocol: chat-server, limits: { events: 60 }, expect: stuck');
    const runs = ['1', '2'].map((seed) => run({ ...prepared, schedule: scheduleOfSeed(seed) }));
    expect(batchOf(prepared.scenario, runs)).toMatchObject({ verdict: 'unknown', findings: [] });
  });
});
