import seedrandom from 'seedrandom';
import { describe, expect, it } from 'vitest';
import { itemAt, lastOf } from '../../../../src/base/lists.ts';
import type { Simulator, TraceEntry } from '../../../../src/simulator/index.ts';
import { type Boot, testSimulator } from '../../../support/test-simulator.ts';

const latencyUs = 10;

/** Runs the nodes. Only n1 has a capacity, and takes `costUs` for each packet. */
function runWith(costUs: number, boots: readonly Boot[], act?: (simulator: Simulator) => void) {
  const entries: TraceEntry[] = [];
  const layout = boots.map((boot, index) => {
    const capacity = index === 0 ? 1_000_000 / costUs : undefined;
    return { name: `n${index + 1}`, role: 'replica', boot, capacity } as const;
  });
  const tracer = { record: (entry: TraceEntry) => entries.push(entry) };
  const { simulator } = testSimulator(boots, { layout, tracer, limits: { events: 1_000_000 } });
  simulator.scheduleCapacities(0);
  act?.(simulator);
  simulator.run();
  const ofPaced = entries.filter(({ node }) => node === 1);
  const timesOf = (kind: TraceEntry['what']) => ofPaced.filter(({ what }) => what === kind).map(({ atUs }) => atUs);
  const losses = ofPaced.flatMap((entry) => (entry.what === 'lost' ? `${entry.name} to n${entry.other}` : []));
  return { timesOf, losses };
}

const silent: Boot = () => ({ receive: () => undefined });

/** Its packets arrive at n1 at these times. */
function source(arrivalsUs: readonly number[]): Boot {
  return (host) => {
    for (const [nth, atUs] of arrivalsUs.entries())
      host.setTimer(`${nth}`, atUs - latencyUs, () => host.send(1, { kind: 'request' }));
    return { receive: () => undefined };
  };
}

/** Passes each packet on to `count` nodes, from n3 on. Its timer is due at 220 µs. */
function relay(count: number): Boot {
  return (host) => {
    host.setTimer('tick', 220, () => undefined);
    return {
      receive(_from, packet) {
        for (let nth = 0; nth < count; nth++) host.send(3 + nth, packet);
      },
    };
  };
}

describe('a node with a capacity', () => {
  const fanOut = (act?: (simulator: Simulator) => void, arrivalsUs = [100]) =>
    runWith(50, [relay(3), source(arrivalsUs), silent, silent, silent], act);

  it('takes one cost for each packet, and handles its next event when the last packet has left', () => {
    const { timesOf } = fanOut(undefined, [100, 230]);
    expect(timesOf('receive')).toEqual([150, 350]);
    expect(timesOf('send')).toEqual([200, 250, 300, 400, 450, 500]);
    expect(timesOf('timer')).toEqual([300]);
  });

  it.each(['crash', 'power loss'])('loses the packets that have not left in a %s', (fault) => {
    const { timesOf, losses } = fanOut((simulator) => {
      const { nodeControl } = simulator;
      simulator.schedule(240, () => (fault === 'crash' ? nodeControl.crash(1) : nodeControl.powerLoss([1])));
    });
    expect(timesOf('send')).toEqual([200]);
    expect(losses).toEqual(['unsent to n4', 'unsent to n5']);
  });

  it('starts with empty queues after a restart', () => {
    const restart = (simulator: Simulator) => {
      simulator.schedule(240, () => simulator.nodeControl.crash(1));
      simulator.schedule(241, () => simulator.nodeControl.restart(1));
    };
    const { timesOf } = fanOut(restart, [100, 230, 245]);
    expect(timesOf('receive')).toEqual([150, 295]);
    expect(timesOf('send')).toEqual([200, 345, 395, 445]);
  });

  it('meets the partition that is active when a packet leaves', () => {
    const { losses } = fanOut((simulator) => {
      const cut = simulator.links.cut([1], [3, 4, 5]);
      simulator.schedule(225, () => simulator.links.end(cut));
      simulator.schedule(275, () => simulator.links.cut([1], [3, 4, 5]));
    });
    expect(losses).toEqual(['cut to n3', 'cut to n5']);
  });

  it('stands still in a pause, and then works off its queue at its own pace', () => {
    const pause = (simulator: Simulator) => {
      simulator.schedule(240, () => simulator.nodeControl.pause(1));
      simulator.schedule(1_000, () => simulator.nodeControl.resume(1));
    };
    const { timesOf } = fanOut(pause, [100, 500]);
    expect(timesOf('send')).toEqual([200, 1_050, 1_100, 1_200, 1_250, 1_300]);
  });

  it('is as slow as the fault `slow` makes it, and keeps its capacity afterwards', () => {
    const { timesOf } = runWith(50, [silent, source([100, 101, 102, 2_000, 2_001])], (simulator) => {
      simulator.schedule(1, () => simulator.nodeControl.slowDown(1, 'slow', 300));
      simulator.schedule(1_500, () => simulator.nodeControl.endSlowdown(1, 'slow'));
    });
    expect(timesOf('receive')).toEqual([150, 450, 750, 2_050, 2_100]);
  });
});

/** Pollaczek and Khinchine: with a constant service time S and a utilisation ρ, the mean wait is ρS / 2(1 − ρ). */
it.each([0.5, 0.8])('has the mean wait of an M/D/1 queue at a utilisation of %f', (utilisation) => {
  const costUs = 1_000;
  const random = seedrandom('arrivals');
  let clockUs = latencyUs;
  const arrivalsUs = Array.from({ length: 50_000 }, () => {
    clockUs -= (Math.log(1 - random()) * costUs) / utilisation;
    return Math.round(clockUs);
  });
  const handledUs = runWith(costUs, [silent, source(arrivalsUs)]).timesOf('receive');
  const totalWaitUs = handledUs.reduce((sum, atUs, nth) => sum + atUs - costUs - itemAt(arrivalsUs, nth), 0);
  const expectedUs = (utilisation * costUs) / (2 * (1 - utilisation));
  expect(handledUs).toHaveLength(arrivalsUs.length);
  expect(Math.abs(totalWaitUs / handledUs.length / expectedUs - 1)).toBeLessThan(0.1);
});

/** Vishnevskiy, "How Discord Scaled Elixir to 5,000,000 Concurrent Users" (2017). */
it.each([
  [30, 900_000],
  [70, 2_100_000],
])('with %i µs for a send, takes %i µs for a fan-out to 30,000 members, as at Discord', (costUs, durationUs) => {
  const members = new Array<Boot>(30_000).fill(silent);
  const { timesOf } = runWith(costUs, [relay(members.length), source([1_000]), ...members]);
  expect(lastOf(timesOf('send')) - itemAt(timesOf('receive'), 0)).toBe(durationUs);
});
