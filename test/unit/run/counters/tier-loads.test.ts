import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { TierLoads } from '../../../../src/run/counters/tier-loads.ts';
import { maxBuckets } from '../../../../src/run/counters/time-buckets.ts';
import { testSimulator } from '../../../support/test-simulator.ts';

const secondUs = 1_000_000;

/** The gateways n1 and n2 need 1 ms for a unit of work. The clients n3 and n4 have no capacity. */
function watched({ capacity } = { capacity: 1_000 as number | undefined }) {
  const roles = ['gateway', 'gateway', 'client', 'client'] as const;
  const boot = () => ({ receive() {} });
  const layout = roles.map((role, index) => ({
    name: `n${index + 1}`,
    role,
    boot,
    capacity: role === 'gateway' ? capacity : undefined,
  }));
  const { simulator } = testSimulator(
    roles.map(() => boot),
    { layout },
  );
  // A capacity may come into effect before or after the start of the measurement.
  simulator.node(1).limitToCapacity();
  const loads = new TierLoads(simulator);
  simulator.node(2).limitToCapacity();
  const queueOf = (id: number) => simulator.node(id).capacity!;
  const work = (id: number, atUs: number, units: number) => {
    for (let unit = 0; unit < units; unit++) queueOf(id).charge(atUs);
  };
  return { loads, queueOf, work };
}

describe('the busiest node', () => {
  it('has the load of its busiest second, whatever the length of the run', () => {
    const { loads, work } = watched();
    for (let second = 0; second < 10; second++) work(1, second * secondUs, 300);
    work(2, 20_100_000, 400);
    work(2, 20_600_000, 310);
    expect(loads.measure(3_600 * secondUs).busiestNode).toEqual({ node: 'n2', busyPpm: 710_000 });
  });

  it('is the saturated node with the most work', () => {
    const { loads, work } = watched();
    work(1, 0, 2_000);
    work(2, 0, 3_000);
    expect(loads.measure(5 * secondUs).busiestNode).toEqual({ node: 'n2', busyPpm: 1_000_000 });
  });

  it('is null without a capacity', () => {
    expect(watched({ capacity: undefined }).loads.measure(secondUs).busiestNode).toBeNull();
  });
});

describe('the load of a tier with a capacity', () => {
  /** By second, in a run whose buckets are an eighth of a second. */
  const gatewayLoads = (loads: TierLoads, endUs: number) =>
    loads.measure(endUs).series.tiers[0]!.values.filter((_, step) => step % 8 === 0);

  it('has a fan-out in the seconds that the fan-out takes', () => {
    const { loads, work } = watched();
    work(1, 800_000, 1_600);
    expect(gatewayLoads(loads, 3_500_000)).toEqual([200_000, 1_000_000, 400_000, 0]);
  });

  it('lacks the work that a crash has cancelled, or that the run has not reached', () => {
    const { loads, queueOf, work } = watched();
    work(1, 0, 5_000);
    queueOf(1).cancel(1_200_000);
    queueOf(1).cancel(2_400_000);
    work(1, 3_000_000, 5_000);
    expect(gatewayLoads(loads, 3_200_000)).toEqual([1_000_000, 200_000, 0, 200_000]);
  });

  it('is the busiest second of any node in each bucket, and its peak is that of the busiest node', async () => {
    const burst = fc.record({ id: fc.constantFrom(1, 2), gapMs: fc.nat(1_500), units: fc.nat(1_500) });
    await fc.assert(
      fc.property(fc.array(burst, { maxLength: 30 }), fc.nat(600_000), (bursts, idleMs) => {
        const { loads, queueOf, work } = watched();
        const busyMs = [new Set<number>(), new Set<number>()];
        let nowMs = 0;
        for (const { id, gapMs, units } of bursts) {
          nowMs += gapMs;
          const startMs = Math.max(nowMs, queueOf(id).readyUs / 1_000);
          for (let unit = 0; unit < units; unit++) busyMs[id - 1]!.add(startMs + unit);
          work(id, nowMs * 1_000, units);
        }
        const endMs = nowMs + idleMs;
        const { series, busiestNode } = loads.measure(endMs * 1_000);
        const stepMs = series.stepUs / 1_000;
        const bySecond = Array.from({ length: Math.floor(endMs / 1_000) + 1 }, () => [0, 0]);
        for (const [node, ofNode] of busyMs.entries())
          for (const ms of ofNode) if (ms < endMs) bySecond[Math.floor(ms / 1_000)]![node]! += 1_000;
        const expected = Array.from({ length: Math.floor(endMs / stepMs) + 1 }, (_, step) => {
          const seconds = bySecond.slice(Math.floor((step * stepMs) / 1_000), Math.ceil(((step + 1) * stepMs) / 1_000));
          return Math.max(...seconds.flat());
        });
        expect(series.tiers[0]!.values).toEqual(expected);
        expect(busiestNode?.busyPpm).toBe(Math.max(...expected));
      }),
      { numRuns: 50 },
    );
  });
});

describe('the load of a tier without a capacity', () => {
  it('is the packets from and to its nodes, except those of a node to itself', () => {
    const { loads } = watched();
    loads.onSend(1, 3, 0);
    loads.onSend(3, 3, 0);
    loads.onSend(4, 2, 250_000);
    loads.onSend(4, 3, 250_000);
    const [, clients] = loads.measure(400_000).series.tiers;
    expect(clients).toEqual({ name: 'client', nodes: 2, unit: 'packets', values: [1, 0, 3, 0] });
  });

  it('keeps all packets of a day in a bounded number of buckets', () => {
    const { loads } = watched();
    for (let minute = 0; minute < 1_440; minute++) loads.onSend(1, 3, minute * 60 * secondUs);
    const { values } = loads.measure(86_400 * secondUs).series.tiers[1]!;
    expect(values.length).toBeLessThanOrEqual(maxBuckets);
    expect(values.reduce((sum, count) => sum + count)).toBe(1_440);
  });
});
