/** Repeated jobs, failed sends and pending entries: each with a system that fails, and a twin that passes. */
import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { printedBlockOf } from '../../support/block.ts';
import { outcomeOf } from '../../support/fixture-chat.ts';
import { simulateWithoutTimeline } from '../../support/simulate-case.ts';

function program(file: string, traits: string) {
  return { run: resolve(`test/support/fixtures/programs/${file}.mjs`), env: { TRAITS: traits } };
}

function queue(traits: string, keys: object = {}) {
  const client = { role: 'client', after: ['server'] } as const;
  return {
    programs: {
      server: program('jobs/server', traits),
      producer: { ...program('jobs/client', `producer ${traits}`), ...client },
      worker: { ...program('jobs/client', ''), ...client, count: 2 },
    },
    topology: { rooms: ['jobs'] },
    guarantees: { to: 'one', delivery: 'at-least-once' },
    workload: { senders: ['producer'], broadcasts: 4, every: '300ms', rejected: '25%' },
    heal: { within: '10s' },
    ...keys,
  } as const;
}

describe('a job that repeats under at-least-once', () => {
  const slowJobs = { workload: { senders: ['producer'], broadcasts: 4, every: '20s' } };

  it('is a finding without a fault', () => {
    expect(outcomeOf(simulateWithoutTimeline(queue('racy')))).toBe('duplicated');
  });

  it.each([
    ['a retried send', queue('flaky retry')],
    ['a drift of the clocks', queue('racy', { clocks: { drift: '1ppm' } })],
    [
      'a clock step long before',
      queue('racy', { faults: [{ at: '0s', 'clock-step': 'server', by: '1s' }], ...slowJobs }),
    ],
    ['a crash', queue('', { faults: [{ at: '2500ms', crash: 'server', restart: '200ms' }] })],
  ])('is tolerated after %s', (_, scenario) => {
    const { verdict, counts } = simulateWithoutTimeline(scenario);
    expect(verdict).toBe('passed');
    expect(counts.exempted[0]).toMatchObject({ kind: 'duplicated', reason: 'at-least-once' });
  });
});

describe('a send that the server refuses', () => {
  it('is a finding whose block shows the error, and names `Rejected` and `retry`', () => {
    const run = simulate(queue('busy'));
    expect(outcomeOf(run)).toBe('send-failed');
    expect(printedBlockOf(run)).toMatch(/`Rejected`[\s\S]*`retry`[\s\S]*rejected: busy/);
  });

  it.each(['rejects', 'retry'])('passes with the trait %s', (trait) => {
    expect(outcomeOf(simulateWithoutTimeline(queue(`busy ${trait}`)))).toBe('passed');
  });
});

describe('half of an answer that a crash has interrupted', () => {
  it.each([
    ['still-pending', 'if it stays', '', { count: 2 }],
    ['passed', 'if it goes within heal.within', 'timeout', { count: 2 }],
    ['passed', "if it stays only on its sender's devices", '', { users: 1, devices: 2 }],
  ])('gives %s %s', (outcome, _, traits, clients) => {
    const result = simulateWithoutTimeline({
      programs: {
        server: program('half-answer/server', ''),
        client: { ...program('half-answer/client', traits), role: 'client', after: ['server'], ...clients },
      },
      topology: { rooms: ['general'] },
      workload: { broadcasts: 3, every: '1s', size: '40B' },
      faults: [{ at: '1380ms', crash: 'server', restart: '200ms' }],
      heal: { within: '30s' },
    });
    expect(outcomeOf(result)).toBe(outcome);
    expect(result.counts.exempted).toMatchObject([{ kind: 'lost', reason: 'unacknowledged' }]);
  });
});
