/** Inputs on which a verdict or a count was once wrong. */

import { describe, expect, it } from 'vitest';
import { reportText, simulate } from '../../../src/api/index.ts';
import { checkHistory } from '../../../src/run/logs/check.ts';
import { Recording } from '../../../src/run/logs/recording.ts';
import { chatFile, lateCrash, oneSender, outcomeOf, runChat } from '../../support/fixture-chat.ts';
import { checkLogs } from '../../support/history-shorthand.ts';
import { causesOf } from '../../support/results.ts';

describe('a protocol', () => {
  it.each([500, 501])('has each anomaly counted with %i clients', (clients) => {
    const { counts } = simulate({
      protocol: 'newsfeed',
      topology: { clients, rooms: ['general'] },
      workload: { broadcasts: 6 },
      network: { duplicate: '2%', loss: '2%' },
    });
    expect(counts.violated['not-delivered']).toBeGreaterThan(3);
    expect(counts.violated['out-of-order']).toBeGreaterThan(0);
  });

  it.each(['delivery=at-least-once', 'delivery=at-most-once', 'order=none', 'to=connected', 'persisted=false'])(
    'has its replicas checked under %s',
    (guarantee) => {
      const options = { mutant: 'keeps-uncommitted-tail', set: [`guarantees.${guarantee}`, 'sometimes=[]'] };
      const checksOf = (seed: number) =>
        simulate('scenarios/protocols/network/leader-isolated.yaml', { ...options, seed }).findings.map(
          ({ check }) => check,
        );
      expect([1, 2, 3, 4, 5].some((seed) => checksOf(seed).includes('overwritten'))).toBe(true);
    },
  );
});

describe('a deadline of channel-servers', () => {
  const checksOf = (...run: Parameters<typeof simulate>) => simulate(...run).findings.map(({ check }) => check);
  const base = { protocol: 'channel-servers', topology: { clients: 3, rooms: ['general'] } };
  const deadlines = { delivery: '1s' } as const;

  it('is missed by a slow commit', () => {
    const latency = { min: '100ms', p50: '100ms', p90: '100ms', p99: '100ms', max: '100ms' } as const;
    const workload = { from: '5s', broadcasts: 3, every: '3s' } as const;
    expect(checksOf({ ...base, deadlines, workload, disk: { latency }, settings: { retryUs: 2e6 } })).toEqual(['late']);
  });

  it.each([1, 2, 3])('is met while the database is down for longer, in seed %i', (seed) => {
    const workload = { from: '1s', broadcasts: 30, every: '200ms' } as const;
    const faults = [{ at: '2s', crash: 'db', restart: '3s' }] as const;
    expect(simulate({ ...base, deadlines, workload, faults }, { seed }).verdict).toBe('passed');
  });

  it.each([{}, { deadlines }])('is missed if only a message at 9 s reveals a lost publish: %j', (stated) => {
    const operations = (['500ms', '9s'] as const).map((at) => ({ at, client: 'c1', broadcast: 'general' }));
    const latency = { min: '10ms', p50: '10ms', p90: '10ms', p99: '10ms', max: '10ms' } as const;
    const faults = [{ at: '500ms', partition: { from: ['web1', 'web2'], to: 'cs1' }, for: '100ms' }] as const;
    const scenario = { ...base, ...stated, operations, faults, network: { latency } };
    expect(checksOf(scenario)).toEqual([]);
    expect(checksOf(scenario, { mutant: 'no-polling' })).toEqual(['late']);
  });
});

describe('a log', () => {
  it('may have messages that are named like probes', () => {
    const log = 'a broadcast probe-1 \n a delivered probe-1 \n b delivered probe-1';
    expect(checkLogs([log])).toMatchObject({ verdict: 'passed', counts: { sent: 1 } });
    const broken = `a broadcast m \n b delivered m \n b delivered m \n a delivered m \n a broadcast probe-1 \n a delivered probe-1`;
    expect(checkLogs([broken]).counts.violated).toEqual({ duplicated: 1, 'not-delivered': 1 });
  });

  it.each([
    [{ delivery: 'at-least-once' }, { order: 'none' }, { delivery: 'at-least-once', order: [] }],
    [
      { delivery: 'at-least-once', order: ['total', 'causal', 'real-time'] },
      { to: 'one' },
      { delivery: 'at-least-once', order: [] },
    ],
    [{ order: 'none', persisted: true }, { to: 'connected' }, { order: [], persisted: false }],
  ] as const)('with the guarantees %j keeps those that the options %j leave alone', (logged, guarantees, expected) => {
    const recording = new Recording();
    recording.read('log.jsonl', [JSON.stringify({ event: 'options', ...logged })]);
    expect(checkHistory(recording, { guarantees }).guarantees).toMatchObject({ ...guarantees, ...expected });
  });
});

describe('a durable subscription', () => {
  const lateAndOffline = {
    guarantees: { to: 'subscribed', persisted: false },
    faults: [
      { at: '0s', disconnect: 'c2', for: '350ms' },
      { at: '5s', disconnect: 'c2', for: '1s' },
    ],
    workload: { broadcasts: 16, every: '500ms', senders: ['c1'] },
    operations: [{ at: '100ms', client: 'c1', broadcast: 'general' }],
  };

  it('need not get the messages from before it began', () => {
    const run = runChat('session', lateAndOffline);
    expect(outcomeOf(run)).toBe('passed');
    expect(run.counts.exempted).toMatchObject([{ kind: 'not-delivered', reason: 'absent' }]);
  });

  it('must get the messages that are sent while its client is offline', () => {
    expect(outcomeOf(runChat('session live', lateAndOffline))).toBe('not-delivered');
  });
});

describe('a subscriber that misses a message without an acknowledgement', () => {
  const keys = {
    workload: { broadcasts: 12, every: '100ms', senders: ['c2'] },
    guarantees: { to: 'connected', order: 'per-sender' },
    faults: [{ at: '250ms', pause: 'c1', for: '200ms' }],
  };

  it('is undecided if only the sender got it, and the report says how to decide', () => {
    const run = simulate(chatFile('live forget skip', keys));
    expect(run.counts.exempted).toEqual([{ kind: 'lost', reason: 'echo', count: 1 }]);
    expect(reportText(run)).toMatch(/report\s+`acknowledged`/);
  });
});

describe('the text of a message', () => {
  it('survives a server that trims it', () => {
    const operations = [{ at: '50ms', client: 'c1', broadcast: 'general' }];
    expect(outcomeOf(runChat('trim', { workload: { broadcasts: 60, every: '10ms' }, operations }))).toBe('passed');
  });

  it('is shown where it first differs', () => {
    const [altered] = runChat('truncate', { workload: { broadcasts: 1, size: '30B' } }).findings;
    expect(altered?.difference).toMatchObject({ offset: 20, gotLength: 20, sentLength: 35 });
    expect(altered?.description).toContain(`${JSON.stringify(altered?.difference?.got)} instead of "`);
  });
});

describe('a run is inconclusive', () => {
  it('not because only the broker of a queue restarts', () => {
    const run = runChat('queue', { guarantees: { to: 'one' }, ...lateCrash });
    expect(run).toMatchObject({ verdict: 'passed', persistence: 'not-exercised' });
  });

  it('not if a subscriber lacks what senders have echoed, and the report does not deny those deliveries', () => {
    const run = runChat('silent echo', { ...oneSender, guarantees: { to: 'connected', order: 'none' } });
    expect(run.deliveries).toBeGreaterThan(0);
    expect(causesOf(run.findings).map(({ kind }) => kind)).toEqual(['lost', 'stuck']);
    expect(run.questions.map(({ kind }) => kind)).not.toContain('no-delivery');
  });
});
