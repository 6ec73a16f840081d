/** The final reads: from each instance of the servers, and after a crash of all servers. */

import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { checkedLines, gapLines } from '../../../src/report/checked-lines.ts';
import type { Case } from '../../../src/scenario/index.ts';
import { countersOf } from '../../../src/search/totals/of-run.ts';
import { withTests } from '../../support/cases.ts';
import { tutti } from '../../support/command.ts';
import { outcomeOf } from '../../support/fixture-chat.ts';
import { causesOf, withNotes } from '../../support/results.ts';
import { inRotation } from '../../support/rotation.ts';
import { simulateChanged } from '../../support/simulate-case.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

function program(name: string, traits: string) {
  return {
    run: resolve(`test/support/fixtures/programs/instances/${name}.mjs`),
    env: { TRAITS: traits },
    restart: '200ms',
  };
}

function programsOf(traits: string, serverKeys: object = {}) {
  return {
    chat: { ...program('server', traits), ...serverKeys },
    client: { ...program('client', traits), role: 'client', count: 2, after: ['chat'] },
  };
}

function run(programs: object, keys: object = {}, change = (given: Case) => given) {
  const workload = { broadcasts: 6, every: '100ms' };
  const scenario = { programs, topology: { rooms: ['general'] }, workload, heal: { within: '5s' }, ...keys };
  return simulateChanged(join(temporaryFolder({ 'tutti.yaml': JSON.stringify(scenario) }), 'tutti.yaml'), change);
}

describe('a reader for each instance', () => {
  const all = ['chat1', 'chat2', 'chat3'];
  const three = { count: 3 };

  it.each(
    inRotation(5, [
      ['a load balancer', '', {}],
      ['a DNS name of all instances', '', { balance: 'dns' }],
      ['their own name', 'by-name', {}],
      ['a list', 'from-list', {}],
      ['a list, and handle `read`', 'from-list read', {}],
    ]),
  )('finds an instance that no member uses, if clients pick by %s', (_, traits, keys) => {
    const { findings, finalReads } = run(programsOf(`differs ${traits}`, { ...three, ...keys }));
    expect(causesOf(findings)).toMatchObject([
      { kind: 'lost', description: expect.stringMatching(/^chat3 differs: it lacks c\d-\d, .* chat[12] has$/) },
    ]);
    expect(finalReads?.instancesRead).toEqual(all);
  });

  it('blames the power loss that has taken a message from one instance, and no earlier fault', () => {
    const operations = [{ at: '0s', client: 'c1', broadcast: 'general', count: 3 }];
    const tests = {
      offline: [{ operations, faults: [{ at: '0s', disconnect: 'c2', for: '1s' }] }],
      power: [{ faults: [{ at: '1s', 'power-loss': 'chat3', restart: '200ms' }] }],
    };
    const programs = programsOf('syncs-only-position from-list', three);
    const { findings } = run(programs, { workload: undefined }, (given) => withTests(given, tests));
    expect(causesOf(findings)).toMatchObject([{ kind: 'lost', test: 'power' }]);
  });

  it('takes programs with the same code and port for instances', () => {
    const server = program('server', 'differs');
    const client = { ...program('client', 'from-list'), role: 'client', count: 2, after: all };
    const { findings } = run({ chat1: server, chat2: server, chat3: server, client });
    expect(findings[0]?.description).toMatch(/^chat3 differs/);
  });

  it('says that an instance lags, but only after heal.within', () => {
    expect(causesOf(run(programsOf('lags from-list', three)).findings)).toMatchObject([
      { kind: 'not-delivered', description: expect.stringMatching(/^chat3 lags/) },
    ]);
    const patient = run(programsOf('lags-briefly from-list', three), { heal: { within: '1m' } });
    expect([outcomeOf(patient), patient.finalReads?.instancesRead]).toEqual(['passed', all]);
  });

  it('finds an instance that answers with an empty history', () => {
    expect(causesOf(run(programsOf('is-empty from-list read', three)).findings)).toMatchObject([
      { kind: 'not-delivered', description: expect.stringMatching(/^chat3 lags/) },
    ]);
  });

  it('lists the instances that redirect as not read', () => {
    const result = run(programsOf('redirects by-name', three));
    expect(outcomeOf(result)).toBe('passed');
    expect(checkedLines(countersOf(result))).toContain('instances read one by one: chat1');
    expect(gapLines(countersOf(result))).toContain('instances not read: chat2, chat3');
  });

  it.each(
    inRotation(3, [
      ['divides-rooms', { topology: { rooms: ['general', 'random'] } }],
      ['divides-rooms read', { topology: { rooms: ['general', 'random'] } }],
      ['divides-messages', { guarantees: { order: 'none' } }],
    ]),
  )('passes for a server that %s', (traits, keys) => {
    const result = run(programsOf(traits, three), { ...keys, 'final-reads': { crash: true } });
    expect(outcomeOf(result)).toBe('passed');
    expect(result.finalReads).toMatchObject({ isHistoryUnchecked: false, hasCrashedServers: true });
    expect(result.finalReads?.instancesNotRead).toContain('chat3');
  });

  it('does not wait for an instance that never returns', () => {
    const faults = [{ at: '100ms', 'power-loss': 'chat3', restart: 'never' }];
    const result = run(programsOf('from-list', three), { faults, 'final-reads': { crash: true } });
    expect([outcomeOf(result), result.finalReads?.instancesNotRead]).toEqual(['passed', ['chat3']]);
  });
});

describe('the crash of all servers', () => {
  const crash = { 'final-reads': { crash: true } };

  it('tests persistence, and counts as no fault of the scenario', () => {
    const result = run(programsOf(''), crash);
    expect([outcomeOf(result), result.persistence, [...result.faults]]).toEqual(['passed', 'tested', []]);
    expect(checkedLines(countersOf(result))).toContain('history read again after a crash of all servers');
  });

  it.each(inRotation(3, ['memory', 'memory read', 'memory short-list']))(
    'makes an empty history a lost one: %s',
    (traits) => {
      const result = run(programsOf(traits), crash);
      expect(outcomeOf(result)).toBe('lost');
      expect(result.findings[0]?.description).toContain('lacks it after the final crash of all servers');
    },
  );

  it.each(
    inRotation(2, [
      ['boots-once', /chat is not ready 5s after the final crash of all servers/],
      [
        'fails-after-restart',
        /c4 delivered no message of general within 5s after the final crash .*; its receive failed/,
      ],
    ]),
  )('is no pass for a server that %s', (traits, reason) => {
    const { findings, finalReads, counts } = run(programsOf(traits), crash);
    expect(counts.ledger.undecided).toBe(counts.sent);
    expect(causesOf(findings)).toMatchObject([{ kind: 'stuck' }]);
    expect(withNotes(causesOf(findings)[0]!)).toMatch(reason);
    expect(finalReads?.isHistoryUnchecked).toBe(true);
  });

  it('spares a reliable server', () => {
    const result = run(programsOf('memory', { reliable: true }), crash);
    expect([outcomeOf(result), result.finalReads?.hasCrashedServers]).toEqual(['passed', false]);
  });

  it('follows other findings', () => {
    expect(outcomeOf(run(programsOf('memory repeats'), crash))).toBe('duplicated, lost');
  });

  it('stays in later runs if the first run has failed at a crash', async () => {
    const keys = { workload: { size: '40B' }, heal: { within: '5s' }, chaos: ['crashes'] };
    const folder = temporaryFolder({ 'tutti.yaml': JSON.stringify({ programs: programsOf('boots-once'), ...keys }) });
    const { out } = await tutti(folder, ['run', '--test', 'all-send-at-once', '--json']);
    expect(out).toContain('after the final crash of all servers');
  });
});

it('leaves a history unchecked if readers show only a short list', () => {
  expect(run(programsOf('short-list')).finalReads?.isHistoryUnchecked).toBe(true);
  expect(run(programsOf('short-list'), { guarantees: { history: 3 } }).finalReads?.isHistoryUnchecked).toBe(false);
});
