import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { execute } from '../../../src/run/execution.ts';
import type { TraceEntry } from '../../../src/simulator/index.ts';
import { optionsOf } from '../../support/run-options.ts';

const protocol = 'viewstamped-replication';

it.each([3, 5] as const)(
  'with %i replicas, a request takes 2n packets and four message delays (figure 3)',
  (replicas) => {
    const { scenario, code } = prepareScenario(
      {
        protocol,
        topology: { replicas, clients: 2, rooms: ['general'] },
        network: { latency: { min: '1ms', p50: '1ms', p90: '1ms', p99: '1ms', max: '1ms' } },
        operations: [
          { at: '150ms', client: 'c1', broadcast: 'general' },
          { at: '1s', client: 'c1', broadcast: 'general' },
        ],
      },
      {},
    );
    const arrivals: string[] = [];
    const record = ({ what, detail, atUs }: TraceEntry) => {
      if (what !== 'receive' || atUs >= 1_000_000 || code.quiescence?.heartbeats?.includes(detail.kind)) return;
      arrivals.push(`${atUs / 1_000}ms ${detail.kind}`);
    };
    execute({ ...optionsOf(code, scenario), tracer: { record } });
    expect(arrivals.sort()).toEqual([
      '151ms Request',
      ...Array(replicas - 1).fill('152ms Prepare'),
      ...Array(replicas - 1).fill('153ms PrepareOk'),
      // The service adds one packet for each member.
      '154ms Deliver',
      '154ms Deliver',
      '154ms Reply',
    ]);
  },
);

it('keeps the messages of several rooms while primaries and clients restart', () => {
  const { verdict } = simulate({
    protocol,
    topology: { replicas: 3, clients: 3, rooms: 2 },
    network: { loss: '5%', duplicate: '5%' },
    workload: { broadcasts: 60, every: '100ms' },
    faults: [
      { every: '1500ms', 'power-loss': 'leader', restart: '10ms', 'at-least': 3 },
      { every: '700ms', crash: 'client', restart: '10ms' },
    ],
  });
  expect(verdict).toBe('passed');
});
