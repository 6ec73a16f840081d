import { expect, it } from 'vitest';
import { simulate } from '../../../../src/api/index.ts';
import { DeliveryLatencies } from '../../../../src/run/counters/delivery-latencies.ts';
import { maxBuckets } from '../../../../src/run/counters/time-buckets.ts';

it('counts the deliveries within the deadline exactly', () => {
  const latencies = new DeliveryLatencies(500_000);
  for (const latencyUs of [499_999, 500_000, 500_001]) latencies.add(0, latencyUs);
  expect(latencies.byDeadline).toEqual({ within: 2, after: 1 });
});

it('keeps all deliveries of a day in a bounded number of points', () => {
  const latencies = new DeliveryLatencies(null);
  for (let second = 0; second < 86_400; second++) latencies.add(second * 1_000_000, second === 3 ? 9_999 : 10);
  const { points } = latencies.series();
  expect(points.length).toBeLessThanOrEqual(maxBuckets);
  expect(points.reduce((sum, { count }) => sum + count, 0)).toBe(86_400);
  expect(points.slice(0, 2).map(({ latencyUs }) => latencyUs.max)).toEqual([9_999, 10]);
  expect(latencies.percentiles()).toEqual({ p50: 10, p99: 10, max: 9_999 });
});

it('has a delayed delivery at the time of its send', () => {
  const run = simulate({
    protocol: 'chat-server',
    topology: { clients: 3, rooms: ['general'] },
    deadlines: { delivery: '500ms' },
    workload: { broadcasts: 0 },
    operations: (['1s', '2s'] as const).map((at) => ({ at, client: 'c1', broadcast: 'general' })),
    faults: [{ at: '1900ms', pause: 'c3', for: '1s' }],
  });
  const { points } = run.series!.latency;
  expect(points.map(({ sentUs, count, latencyUs }) => [sentUs, count, latencyUs.max > 500_000])).toEqual([
    [1_000_000, 3, false],
    [2_000_000, 3, true],
  ]);
  expect(run.deliveriesByDeadline).toEqual({ within: 5, after: 1 });
});
