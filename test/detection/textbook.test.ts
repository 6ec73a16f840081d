import { describe, expect, it } from 'vitest';
import { simulate } from '../../src/api/index.ts';
import { textbookProtocols } from '../support/textbook.ts';
import { firstCounterexamples, testCounterexamples, testTheorems } from '../support/textbook-suite.ts';

describe('the default search agrees with the literature', () => {
  testTheorems(textbookProtocols.map((name) => [name, '']));
  testCounterexamples(firstCounterexamples);
});

describe.each([4, 7])('the published costs with %i peers', (n) => {
  it.each([
    ['best-effort', n - 1, 1],
    ['eager-reliable', n * (n - 1), 1],
    ['uniform-reliable', n * (n - 1), 2],
    ['causal', n * (n - 1), 1],
    ['fixed-sequencer', n, 2],
    ['skeen', 3 * (n - 1), 3],
    ['chain-replication', 2 * n - 1, 2 * n - 1],
  ])('%s needs %i packets and %i message delays', (protocol, packets, delays) => {
    const run = simulate({
      protocol,
      topology: { clients: n, rooms: 1 },
      network: { latency: { min: '10ms', p50: '10ms', p90: '10ms', p99: '10ms', max: '10ms' } },
      workload: { broadcasts: 10, every: '100ms', senders: ['c2', 'c3'] },
    });
    expect(run.verdict).toBe('passed');
    expect(run.packets.sent / run.packets.broadcasts).toBe(packets);
    // A packet to oneself takes a microsecond.
    expect(run.latencyUs.max / 10_000).toBeCloseTo(delays, 3);
  });
});
