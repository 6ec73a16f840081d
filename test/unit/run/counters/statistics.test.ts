import { expect, it } from 'vitest';
import { makeMessage } from '../../../../src/contract/index.ts';
import { Statistics } from '../../../../src/run/counters/statistics.ts';

it('counts the last outcome of each message, and no probes', () => {
  const statistics = new Statistics(() => 0);
  statistics.requested(1, { kind: 'broadcast', room: 'general', message: makeMessage('a', '') });
  statistics.requested(1, { kind: 'broadcast', room: 'general', message: makeMessage('b', ''), isProbe: true });
  statistics.outcome(1, 'general', 'a', 'unknown');
  statistics.outcome(1, 'general', 'a', 'acknowledged');
  statistics.outcome(1, 'general', 'b', 'rejected');
  expect([statistics.broadcasts, statistics.outcomes]).toEqual([1, { acknowledged: 1, rejected: 0, unknown: 0 }]);
});
