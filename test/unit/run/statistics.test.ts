import { expect, it } from 'vitest';
import { makeMessage } from '../../../src/contract/index.ts';
import { Statistics } from '../../../src/run/statistics.ts';

it('measures the latency of only the first delivery of a message to each client', () => {
  let nowUs = 0;
  const statistics = new Statistics(() => nowUs);
  const messages = [makeMessage('c1-1', ''), makeMessage('c1-2', '')];
  for (const message of messages) statistics.requested(1, { kind: 'broadcast', room: 'general', message });
  const deliverAll = (atUs: number, clients: number) => {
    nowUs = atUs;
    for (const message of messages)
      for (let client = 1; client <= clients; client++) statistics.delivered(client, 'general', 1, message);
    return statistics.latenciesUs.max;
  };
  expect([deliverAll(5, 64), deliverAll(7, 65), deliverAll(254_000_000, 65)]).toEqual([5, 7, 7]);
  expect(statistics.deliveries).toBe(2 * (64 + 65 + 65));
});
