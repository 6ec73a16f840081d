import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';

it.each([2, 4, 10])('runs a protocol with %i replicas', (replicas) => {
  const run = simulate({
    protocol: 'viewstamped-replication',
    topology: { replicas, clients: 2, rooms: 1 },
    workload: { broadcasts: 5, every: '200ms' },
    faults: [{ at: '100ms', partition: { isolate: 'leader' }, for: '1s' }],
  });
  expect([run.verdict, run.outcomes.acknowledged]).toEqual(['passed', 5]);
});

it('lets a layout refuse a size', () => {
  expect(() => simulate({ protocol: 'raft-chat', topology: { replicas: 4 } })).toThrow(
    'has 1, 3, 5 or 7 replicas, not 4',
  );
});
