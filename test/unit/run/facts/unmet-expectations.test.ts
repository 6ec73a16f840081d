import { describe, expect, it } from 'vitest';
import { loadScenario } from '../../../../src/api/index.ts';
import { questionOfUnmet, type UnmetExpectation } from '../../../../src/judge/expectations.ts';
import { unmetExpectations } from '../../../../src/run/facts/unmet.ts';
import { scenarioWith } from '../../../support/results.ts';

const describeUnmet = (unmet: UnmetExpectation) => questionOfUnmet(unmet).reason;
const unmetByOneRun = (all: readonly UnmetExpectation[]) => all.filter(({ ofPpm }) => ofPpm === 1_000_000);

describe('unmet expectations', () => {
  const shown = {
    requestedChanges: [],
    acknowledgedChanges: { edit: 0, delete: 0, kick: 0 },
    deliveries: 9,
    isSilent: false,
    faults: new Map(),
    sometimes: new Map(),
    nodes: [],
    nemesis: { rules: [], faultCounts: [], labels: [], rulesOutsideModel: new Set<number>() },
  };
  const told = (broadcasts: number, rejected: number) =>
    unmetExpectations(scenarioWith({ kind: 'passed' }), { ...shown, broadcasts, rejected }).map(describeUnmet);

  it('are none if few messages are rejected', () => {
    expect(told(400, 0)).toEqual([]);
    expect(told(400, 40)).toEqual([]);
    expect(told(0, 0)).toEqual([]);
  });

  it('include a generated change without an acknowledgement, which another run may make up for', () => {
    const scenario = { ...scenarioWith({ kind: 'passed' }), isDrawn: true as const };
    const all = unmetExpectations(scenario, { ...shown, broadcasts: 1, rejected: 0, requestedChanges: ['delete'] });
    expect(all.map(describeUnmet)).toEqual(['no delete was acknowledged']);
    expect(unmetByOneRun(all)).toEqual([]);
  });

  it('include too many rejected messages', () => {
    expect(told(400, 41)).toEqual(['rejected messages: 41, at most 40 allowed']);
    expect(told(5, 1)).toEqual(['rejected messages: 1, at most 0 allowed']);
  });

  it('include random disk faults that never happened', () => {
    const passed = scenarioWith({ kind: 'passed' });
    const disk = { ...passed.disk, failSyncPpm: 1, liePpm: 1, tearPpm: 1 };
    const faults = new Map([['lying-sync', 1]]);
    const lacks = unmetExpectations(
      { ...passed, disk },
      {
        ...shown,
        faults,
        broadcasts: 0,
        rejected: 0,
      },
    );
    expect(lacks.map(describeUnmet)).toEqual([
      'fault "failed-sync" never happened',
      'fault "torn-sector" never happened',
    ]);
  });

  it('include retired replicas in quorum mode, if every replica was in the quorum', () => {
    const passed = scenarioWith({ kind: 'passed' });
    const quorum = { ...passed, heal: { ...passed.heal, mode: 'quorum' } as const };
    const told = (...faults: (readonly [string, number])[]) =>
      unmetExpectations(quorum, { ...shown, faults: new Map(faults), broadcasts: 0, rejected: 0 }).map(describeUnmet);
    expect(told()).toEqual(['fault "retire" never happened']);
    expect(told(['retire', 1])).toEqual([]);
    expect(told(['wipe', 1])).toEqual([]);
  });

  it('make a run inconclusive if too many messages are rejected', () => {
    const lacks = unmetExpectations(scenarioWith({ kind: 'passed' }), { ...shown, broadcasts: 400, rejected: 41 });
    expect(unmetByOneRun(lacks)).toEqual(lacks);
  });

  it('do not include faults with `at-least: 0`', () => {
    const passed = scenarioWith({ kind: 'passed' });
    const crash = (atLeast: number) => ({ at: '1s', crash: 'server', 'at-least': atLeast }) as const;
    const { faults } = loadScenario({ summary: 'x', protocol: 'chat-server', faults: [crash(0), crash(1)] }).scenario;
    const scenario = { ...passed, faults, disk: { ...passed.disk, failSyncPpm: 1, failReadPpm: 1 } };
    const atLeast = { 'failed-sync': { count: 0, ofPpm: 1_000_000 } };
    const nemesis = {
      faultCounts: [0, 0],
      rules: faults,
      labels: ['crash-server', 'crash-server/2'],
      rulesOutsideModel: new Set<number>(),
    };
    const lacks = unmetExpectations({ ...scenario, atLeast }, { ...shown, nemesis, broadcasts: 0, rejected: 0 });
    expect(lacks.map(({ kind, name }) => `${kind} ${name}`)).toEqual([
      'fault-rule crash-server/2',
      'fault-setting failed-read',
      'at-least crash-server/2',
    ]);
  });

  it('include every random fault that never happened', () => {
    const scenario = scenarioWith({ kind: 'passed' });
    const link = { ...scenario.network['client-server'], stragglePpm: 1, corruptPpm: 1 };
    const bandwidth = { bytesPerS: 1, bufferBytes: 1 };
    const network = { ...scenario.network, 'client-server': link, 'server-server': { ...link, bandwidth } };
    const lacks = unmetExpectations({ ...scenario, network }, { ...shown, broadcasts: 1, rejected: 0 });
    expect(lacks.map(({ name }) => name)).toEqual(['straggler', 'corrupt', 'queued']);
    expect(unmetByOneRun(lacks)).toEqual(lacks);
  });

  it('make a run inconclusive by random faults only if no fault happened at all', () => {
    const passed = scenarioWith({ kind: 'passed' });
    const scenario = { ...passed, disk: { ...passed.disk, failSyncPpm: 1, liePpm: 1 } };
    const missingInOneRun = (faults: ReadonlyMap<string, number>) =>
      unmetByOneRun(unmetExpectations(scenario, { ...shown, faults, broadcasts: 0, rejected: 0 })).map(
        ({ name }) => name,
      );
    expect(missingInOneRun(new Map())).toEqual(['failed-sync', 'lying-sync']);
    expect(missingInOneRun(new Map([['lying-sync', 1]]))).toEqual([]);
  });

  it('make a run inconclusive by a fault with a fixed time, but not by one that happens now and then', () => {
    const rules = [
      { at: '1s', crash: 'server' },
      { every: '1s', pause: 'server' },
      { every: '1s', crash: 'server' },
    ] as const;
    const { faults } = loadScenario({ summary: 'x', protocol: 'chat-server', faults: rules }).scenario;
    const nemesis = { ...shown.nemesis, rules: faults, faultCounts: [0, 0, 1] };
    const scenario = { ...scenarioWith({ kind: 'passed' }), faults };
    const lacks = unmetExpectations(scenario, { ...shown, nemesis, broadcasts: 0, rejected: 0 });
    expect(lacks.map(({ name }) => name)).toEqual(['crash-server', 'pause-server']);
    expect(unmetByOneRun(lacks).map(({ name }) => name)).toEqual(['crash-server']);
  });

  it('do not include a fault with a visible consequence: without a buffer, queued packets are dropped', () => {
    const scenario = scenarioWith({ kind: 'passed' });
    const bandwidth = { bytesPerS: 1, bufferBytes: 0 };
    const link = { ...scenario.network['client-server'], bandwidth };
    const narrow = { ...scenario, network: { ...scenario.network, 'client-server': link } };
    const told = (atLeast: typeof scenario.atLeast) => {
      const faults = new Map([['tail-drop', 1]]);
      return unmetExpectations({ ...narrow, atLeast }, { ...shown, faults, broadcasts: 0, rejected: 0 }).map(
        describeUnmet,
      );
    };
    expect(told({})).toEqual([]);
    // An explicit count must be reached by the named fault itself.
    expect(told({ queued: { count: 1, ofPpm: 1_000_000 } })).toEqual([
      'occurrences of "queued": 0, at least 1 required',
    ]);
  });
});
