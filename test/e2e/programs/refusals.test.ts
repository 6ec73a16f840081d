/** A service may refuse a load or a size, but it must answer. */
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { outcomeOf } from '../../support/fixture-chat.ts';
import { reportOf, scenarioOf } from '../../support/json-report.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const fixture = (name: string) => resolve(`test/support/fixtures/programs/limits/${name}.mjs`);

function project(traits: string, keys: object, server: object = {}): string {
  const env = { TRAITS: traits };
  const scenario = {
    programs: {
      server: { run: fixture('server'), env, ...server },
      client: { run: fixture('client'), role: 'client', count: 2, after: ['server'], env },
    },
    topology: { rooms: ['general'] },
    guarantees: { order: 'total', persisted: false },
    ...keys,
  };
  const folder = temporaryFolder({});
  writeFileSync(join(folder, 'tutti.yaml'), JSON.stringify(scenario));
  return folder;
}

async function outcomeOfTest(test: string, traits: string, keys: object = {}) {
  const folder = project(traits, { chaos: ['disconnects'], ...keys });
  const { verdict, entries } = scenarioOf(await reportOf(folder, 'run', '--test', test));
  return entries.map(({ key }) => key.name).join() || verdict;
}

describe('under load', () => {
  it.each([
    ['pipeline refuses-when-busy', 'passed'],
    ['pipeline retry refuses-when-busy', 'passed'],
    ['refuses-some', 'passed'],
    ['pipeline ignores-when-busy', 'send-failed'],
    ['pipeline refuses-when-busy slowly', 'send-failed'],
  ])('%s: %s', async (traits, outcome) => {
    expect(await outcomeOfTest('all-send-at-once', traits)).toBe(outcome);
  });

  it('a client that reconnects after a refusal may miss messages under `to: connected`', async () => {
    const keys = { guarantees: { to: 'connected', order: 'total' } };
    expect(await outcomeOfTest('all-send-at-once', 'live pipeline refuses-when-busy', keys)).toBe('passed');
  });
});

describe('at a size that the scenario does not state', () => {
  it.each([
    ['refuses-large', 'passed'],
    ['retry refuses-large', 'passed'],
    ['retry closes-at-large', 'passed'],
    ['ignores-large', 'send-failed'],
  ])('%s: %s', async (traits, outcome) => {
    expect(await outcomeOfTest('large-messages', traits)).toBe(outcome);
  });
});

describe('on a slow link', () => {
  const oneWay = (time: string) => ({ min: time, p50: time, p90: time, p99: time, max: time });
  const networks = {
    fast: {},
    narrow: { latency: oneWay('50ms'), bandwidth: { rate: '128KiB/s', buffer: '4MiB' } },
    'too narrow for the timeout': { bandwidth: { rate: '32KiB/s', buffer: '4MiB' } },
    distant: { latency: oneWay('600ms') },
  };

  function resultOf(network: keyof typeof networks, traits: string, size = '200kB', count = 1) {
    const keys = {
      network: networks[network],
      heal: { within: '15s' },
      'at-least': { queued: 0 },
      workload: { 'guaranteed-size': '200B' },
      operations: [
        { at: '0s', client: 'c1', broadcast: 'general' },
        { at: '3s', client: 'c1', broadcast: 'general', size, count },
        // The limit of the bandwidth ends with the last operation.
        { at: '12s', client: 'c1', broadcast: 'general' },
      ],
    };
    return simulate(join(project(traits, keys), 'tutti.yaml'));
  }

  it.each([
    ['narrow', 'refuses-large', '200kB'],
    ['narrow', 'retry closes-at-large', '200kB'],
    ['narrow', 'inflates refuses-large', '150kB'],
    ['too narrow for the timeout', 'retry refuses-large', '200kB'],
    ['distant', 'retry refuses-large', '3kB'],
    ['distant', 'pings refuses-large', '200kB'],
  ] as const)('a prompt answer is a refusal: %s, %s', (network, traits, size) => {
    const result = resultOf(network, traits, size);
    expect(outcomeOf(result)).toBe('passed');
    expect(result.counts.exempted).toEqual([{ kind: 'lost', reason: 'refused', count: 1 }]);
  });

  it.each([
    ['narrow', 'refuses-large slowly'],
    ['narrow', 'pings ignores-large'],
    ['narrow', 'retry ignores-large'],
    ['distant', 'pings refuses-large slowly'],
  ] as const)('a late answer is none: %s, %s', (network, traits) => {
    expect(outcomeOf(resultOf(network, traits))).toBe('send-failed');
  });

  it("the client's own short timeout is no answer", () => {
    expect(outcomeOf(resultOf('fast', 'impatient ignores-large', '3kB', 2))).toBe('send-failed');
  });

  it('a message is retried after a late answer', () => {
    const result = resultOf('narrow', 'retry refuses-large slowly once');
    expect([outcomeOf(result), result.counts.exempted, result.outcomes.unknown]).toEqual(['passed', [], 0]);
  });
});

it('a stated capacity explains a send that times out, if the server has reached it', () => {
  const outcomeWith = (traits: string, capacity: number) => {
    const keys = { workload: { broadcasts: 60, every: '1ms' } };
    return outcomeOf(simulate(join(project(traits, keys, { capacity }), 'tutti.yaml')));
  };
  expect(outcomeWith('pipeline ignores-after-20', 1)).toBe('passed');
  expect(outcomeWith('pipeline ignores-after-20', 10_000)).toBe('send-failed');
});

it('a finding of a run that only prepares the plan counts too', async () => {
  expect(await outcomeOfTest('line-breaks', 'ignores-cursor')).toBe('duplicated');
});
