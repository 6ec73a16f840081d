import { describe, expect, it } from 'vitest';
import { run } from '../../../../src/run/index.ts';
import type { UnmetExpectation } from '../../../../src/run/result.ts';
import { describeNonDeterminism } from '../../../../src/run/self-check.ts';
import { evaluateBatch } from '../../../../src/run/verdict/batch.ts';
import { scheduleOfSeed } from '../../../../src/simulator/random/index.ts';
import { inlineScenario } from '../../../support/inline-scenario.ts';
import { resultWith, scenarioWith, violationOf } from '../../../support/results.ts';

const held = scenarioWith({ kind: 'held' });
const caught = scenarioWith({ kind: 'violated', names: ['persisted'] });

const never: UnmetExpectation = { kind: 'sometimes', name: 'leader-changed', found: 0, wanted: 1, ofPpm: 1_000_000 };
const vacuous = (seed: string, lack: UnmetExpectation = never) => {
  return resultWith({ seed, verdict: 'vacuous', reason: 'too little', asExpected: false, unmet: [lack] });
};
const violated = (seed: string, ...names: string[]) => {
  return resultWith({ seed, violations: names.map((name) => violationOf(name)), asExpected: false });
};

function sentences(...[scenario, runs, options]: Parameters<typeof evaluateBatch>): string[] {
  return evaluateBatch(scenario, runs, options).problems.map(({ kind, description }) => `${kind}: ${description}`);
}

describe('any batch', () => {
  it('is not as expected if its self-check found a divergence', () => {
    const divergence = { cause: 'unrepeatable', firstDifference: undefined } as const;
    const runs = [resultWith(), resultWith({ seed: '2' })];
    const batch = evaluateBatch(held, runs, { selfChecks: [{ seed: '1', divergence }] });
    expect(batch).toMatchObject({ verdict: 'held', asExpected: false, selfChecks: [{ seed: '1', divergence }] });
    expect(batch.problems).toEqual([
      { kind: 'diverged', description: describeNonDeterminism({ seed: '1' }, divergence) },
    ]);
    expect(evaluateBatch(held, runs, { selfChecks: [{ seed: '1', divergence: undefined }] }).asExpected).toBe(true);
    expect(evaluateBatch(held, runs).selfChecks).toEqual([]);
  });
});

describe('a batch with one run per sync', () => {
  const runs = [violated('1 r1#1', 'ordered/gap'), resultWith({ seed: '1 r1#2' })];

  it('counts syncs', () => {
    expect(sentences(held, runs, { unit: 'sync' })).toEqual([
      'verdict: expected held, but violated (ordered) with 1 of 2 syncs (1 r1#1)',
    ]);
  });

  it('requires only what a single run can show', () => {
    const lack: UnmetExpectation = { kind: 'at-least', name: 'crash', found: 0, wanted: 1, ofPpm: 1_000_000 };
    const lacking = resultWith({ seed: '1 r1#3', unmet: [lack] });
    expect(sentences(held, [lacking, resultWith()], { unit: 'sync' })).toEqual([]);
    expect(sentences(held, [lacking, lacking], { unit: 'sync' })).toEqual([
      'vacuous: "crash" reached 1 with 0 of 2 syncs, 1 required',
    ]);
  });
});

describe('a batch with one seed', () => {
  it('is as expected if its run is', () => {
    const batch = evaluateBatch(held, [resultWith()]);
    expect(batch).toMatchObject({ verdict: 'held', expected: 'held', asExpected: true, problems: [] });
  });

  it('names the expected verdict and the actual one', () => {
    expect(sentences(held, [violated('1', 'ordered/gap', 'persisted/lost', 'ordered/gap')])).toEqual([
      'verdict: expected held, but violated (ordered, persisted)',
    ]);
    expect(sentences(caught, [resultWith({ asExpected: false })])).toEqual([
      'verdict: expected violated (persisted), but held',
    ]);
  });

  it('is vacuous, not wrong, if too little happened', () => {
    expect(sentences(held, [vacuous('1')])).toEqual(['vacuous: expected held, but vacuous']);
  });

  it('ignores counts that only a share of many seeds must reach', () => {
    const lack: UnmetExpectation = { kind: 'at-least', name: 'crash', found: 1, wanted: 3, ofPpm: 500_000 };
    expect(evaluateBatch(held, [resultWith({ unmet: [lack] })])).toMatchObject({ verdict: 'held', asExpected: true });
  });

  it('has at least one run', () => {
    expect(() => evaluateBatch(held, [])).toThrow('at least one run');
  });
});

describe('many seeds that must hold', () => {
  it('all hold', () => {
    const batch = evaluateBatch(held, [resultWith(), resultWith({ seed: '2' })]);
    expect(batch).toMatchObject({ verdict: 'held', asExpected: true });
  });

  it('lists the seeds that do not, by violated property', () => {
    const runs = [
      resultWith(),
      violated('2', 'ordered/gap'),
      violated('3', 'ordered/gap', 'persisted/lost'),
      resultWith({ seed: '4', verdict: 'stuck', reason: 'general accepts nothing', asExpected: false }),
    ];
    expect(sentences(held, runs)).toEqual([
      'verdict: expected held, but violated (ordered) with 2 of 4 seeds (2, 3)',
      'verdict: expected held, but stuck with 1 of 4 seeds (4)',
    ]);
    expect(evaluateBatch(held, runs).verdict).toBe('violated');
  });

  it('lists at most five seeds', () => {
    const runs = ['1', '2', '3', '4', '5', '6'].map((seed) => violated(seed, 'ordered/gap'));
    expect(sentences(held, runs)[0]).toContain('6 of 6 seeds (1, 2, 3, 4, 5, …)');
  });

  it('may show an event with any of the seeds', () => {
    expect(evaluateBatch(held, [resultWith(), vacuous('2')])).toMatchObject({ verdict: 'held', asExpected: true });
  });

  it('are vacuous if no seed shows it', () => {
    const batch = evaluateBatch(scenarioWith({ kind: 'held' }, '9'), [vacuous('1'), vacuous('2')]);
    expect(batch.verdict).toBe('vacuous');
    expect(batch.problems).toEqual([
      { kind: 'vacuous', description: expect.stringMatching(/^"leader-changed" never happened/) },
    ]);
  });

  it('are vacuous if each of them refuses too many messages', () => {
    const refusing = (seed: string, wanted: number) =>
      vacuous(seed, { kind: 'refused', name: 'refused', found: 30, wanted, ofPpm: 1_000_000 });
    expect(sentences(held, [refusing('2', 20), refusing('3', 19)])).toEqual([
      'vacuous: refused messages: 30, at most 20 allowed (workload.refused)',
    ]);
    expect(sentences(held, [refusing('2', 20), resultWith({ seed: '3' })])).toEqual([]);
  });

  it('must each reach a count that is required per seed', () => {
    const lack: UnmetExpectation = { kind: 'at-least', name: 'crash', found: 1, wanted: 3, ofPpm: 1_000_000 };
    expect(sentences(held, [resultWith(), vacuous('2', lack)])).toEqual([
      'vacuous: "crash" reached 3 with 1 of 2 seeds, 2 required',
    ]);
  });

  it('need not show what a violation may have prevented', () => {
    const strike: UnmetExpectation = { kind: 'fault-rule', name: 'crash', found: 0, wanted: 1, ofPpm: 1_000_000 };
    const count: UnmetExpectation = { ...strike, kind: 'at-least', wanted: 3 };
    const cut = (seed: string, endedEarly = true) => {
      return { ...violated(seed, 'ordered/gap'), unmet: [strike, count], endedEarly };
    };
    expect(sentences(held, [cut('1'), cut('2')])).toEqual([
      'verdict: expected held, but violated (ordered) with 2 of 2 seeds (1, 2)',
    ]);
    expect(sentences(held, [cut('1'), resultWith({ seed: '2' })])).toHaveLength(1);
    // A run that went on to its end without the event counts.
    expect(sentences(held, [cut('1'), vacuous('2', strike)]).slice(1)).toEqual([
      'vacuous: fault "crash" never happened (to allow this, add `at-least: 0` to the fault)',
    ]);
    expect(sentences(held, [cut('1', false), cut('2', false)]).slice(1)).toEqual([
      'vacuous: fault "crash" never happened (to allow this, add `at-least: 0` to the fault)',
      'vacuous: "crash" reached 3 with 0 of 2 seeds, 2 required',
    ]);
  });

  it('must reach a count with the required share of seeds', () => {
    const lack: UnmetExpectation = { kind: 'at-least', name: 'crash', found: 0, wanted: 1, ofPpm: 500_000 };
    const short = (seed: string) => resultWith({ seed, unmet: [lack] });
    expect(sentences(held, [resultWith(), short('2')])).toEqual([]);
    expect(sentences(held, [resultWith(), short('2'), short('3')])).toEqual([
      'vacuous: "crash" reached 1 with 1 of 3 seeds, 2 required',
    ]);
  });

  it("may show an event with another seed than the scenario's own", () => {
    expect(sentences(held, [vacuous('1'), resultWith({ seed: '2' })])).toEqual([]);
  });

  it('may miss a random fault with each seed but one, whether or not other faults happened', () => {
    const rare = (ofPpm: number): UnmetExpectation => ({
      kind: 'fault-setting',
      name: 'failed-sync',
      found: 0,
      wanted: 1,
      ofPpm,
    });
    const missing = [vacuous('1', rare(1_000_000)), resultWith({ seed: '2', unmet: [rare(0)] })];
    expect(sentences(held, [...missing, resultWith({ seed: '3' })])).toEqual([]);
    expect(sentences(held, missing)).toEqual([
      'vacuous: fault "failed-sync" never happened (to allow this, write `at-least: { failed-sync: 0 }`)',
    ]);
  });

  it('need not show everything after an interrupt', () => {
    expect(sentences(held, [vacuous('2'), vacuous('3')], { isPartial: true })).toEqual([]);
    expect(sentences(held, [violated('2', 'ordered/gap'), vacuous('3')], { isPartial: true })).toHaveLength(1);
    const uncaught = resultWith({ seed: '2', asExpected: false });
    expect(sentences(caught, [uncaught], { isPartial: true })).toEqual([]);
    expect(sentences(caught, [uncaught, uncaught], { isPartial: true })).toEqual([]);
    expect(sentences(caught, [violated('2', 'ordered/gap')], { isPartial: true })).toHaveLength(1);
  });
});

describe('many seeds that must get stuck', () => {
  const stuck = scenarioWith({ kind: 'stuck' });
  const stand = (seed: string) => resultWith({ seed, verdict: 'stuck', reason: 'no leader', asExpected: true });

  it('all do', () => {
    expect(evaluateBatch(stuck, [stand('1'), stand('2')])).toMatchObject({ verdict: 'stuck', asExpected: true });
  });

  it('are wrong if one holds, or shows too little', () => {
    expect(sentences(stuck, [stand('1'), resultWith({ seed: '2', asExpected: false })])).toEqual([
      'verdict: expected stuck, but held with 1 of 2 seeds (2)',
    ]);
    expect(sentences(stuck, [stand('1'), vacuous('2')])).toEqual([
      'vacuous: expected stuck, but vacuous with 1 of 2 seeds (2)',
    ]);
  });
});

describe('a run that must get stuck, and that a limit cut short', () => {
  const prepared = inlineScenario('protocol: chat-server, limits: { events: 60 }, expect: stuck');
  const { scenario } = prepared;
  const runs = ['1', '2'].map((seed) => run({ ...prepared, schedule: scheduleOfSeed(seed) }));

  it('is not as expected', () => {
    expect(sentences(scenario, runs.slice(0, 1))).toEqual(['vacuous: expected stuck, but cut short by a limit']);
    expect(sentences(scenario, runs)).toEqual([
      'vacuous: expected stuck, but cut short by a limit with 2 of 2 seeds (1, 2)',
    ]);
  });
});

describe('many seeds that must violate', () => {
  const expected = (seed: string) => ({ ...violated(seed, 'persisted/lost'), asExpected: true });

  it('are as expected if one violates the expected property, and none another', () => {
    const batch = evaluateBatch(caught, [expected('1'), resultWith({ seed: '2', asExpected: false })]);
    expect(batch).toMatchObject({ verdict: 'violated', expected: 'violated (persisted)', asExpected: true });
  });

  it('are wrong if none does', () => {
    const runs = ['2', '3'].map((seed) => resultWith({ seed, asExpected: false }));
    expect(sentences(caught, runs)).toEqual(['verdict: expected violated (persisted), but not with any of 2 seeds']);
  });

  it('must violate every property of the list', () => {
    const both = scenarioWith({ kind: 'violated', names: ['persisted', 'no-stale-reads'] });
    expect(sentences(both, [expected('1'), expected('2')])).toEqual([
      'verdict: expected violated (no-stale-reads), but not with any of 2 seeds',
    ]);
  });

  it('prove nothing if too little happened', () => {
    expect(sentences(caught, [vacuous('2'), vacuous('3')])).toEqual([
      'vacuous: expected violated (persisted), but not with any of 2 seeds: "leader-changed" never happened (to allow this, remove it from `sometimes`)',
    ]);
  });

  it('must not violate another property', () => {
    expect(sentences(caught, [expected('1'), violated('2', 'persisted/lost', 'ordered/gap')])).toEqual([
      'verdict: not expected: violated (ordered) with 1 of 2 seeds (2)',
    ]);
  });

  it("must violate with the scenario's own seed", () => {
    expect(sentences(caught, [resultWith({ asExpected: false }), expected('2')])).toEqual([
      'verdict: its own seed 1 alone: expected violated (persisted), but held',
    ]);
  });
});

describe('a seed that is stuck', () => {
  const undecidedCheck = { property: 'liveness', check: 'probe-unaccepted' };
  const stuck = (seed: string) =>
    resultWith({ seed, verdict: 'stuck', reason: 'dead', undecidedCheck, asExpected: false });

  it('counts as a violation of the property that is undecided', () => {
    const answered = scenarioWith({ kind: 'violated', names: ['liveness'] });
    expect(sentences(answered, [stuck('2'), resultWith({ seed: '3' })])).toEqual([]);
    expect(sentences(caught, [violated('2', 'persisted/lost'), stuck('3')])).toEqual([
      'verdict: not expected: violated (stuck) with 1 of 2 seeds (3)',
    ]);
  });
});
