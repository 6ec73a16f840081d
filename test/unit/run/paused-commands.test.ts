import { expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';

it('a command waits for the end of a pause, so a drained gateway serves again', () => {
  const run = simulate({
    protocol: 'raft-chat',
    topology: { replicas: 1, gateways: 1, clients: 2, rooms: 1 },
    workload: { broadcasts: 5 },
    operations: [
      { at: '1s', node: 'gw1', command: 'drain' },
      { at: '3s', node: 'gw1', command: 'serve' },
    ],
    faults: [{ at: '2s', pause: 'gw1', for: '2s' }],
  });
  expect(run.verdict).toBe('passed');
});
