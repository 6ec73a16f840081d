import { describe, expect, it } from 'vitest';
import type { AnyPacket, LinkOutage } from '../../../../src/contract/index.ts';
import type { RunObserver } from '../../../../src/simulator/index.ts';
import { scheduleOfSeed } from '../../../support/run-options.ts';
import { type Boot, ObserverLog, type TestSimulator, testSimulator } from '../../../support/test-simulator.ts';

/** Sends a numbered packet every 10 us, from 0 on. */
function talker(to: number, count: number): Boot {
  return (host) => {
    const say = (n: number) => {
      host.send(to, { kind: 'say', n } as AnyPacket);
      if (n + 1 < count) host.setTimer('say', 10, () => say(n + 1));
    };
    say(0);
    return { receive: () => undefined };
  };
}

function hearer(heard: string[]): Boot {
  return (host) => ({
    receive: (_from, packet) => void heard.push(`${host.monotonicUs()} ${(packet as { n?: number }).n}`),
  });
}

/** Node 1 talks to node 2, which notes when it hears what. */
function pair(
  count: number,
  options: Parameters<typeof testSimulator>[1] = {},
): TestSimulator & { readonly heard: string[] } {
  const heard: string[] = [];
  return { ...testSimulator([talker(2, count), hearer(heard)], options), heard };
}

describe('a clog', () => {
  it('holds new packets, delivers packets in flight, and releases the held ones in order', () => {
    const { simulator, heard } = pair(6);
    simulator.schedule(5, () => {
      const clog = simulator.links.clog([1], [2]);
      simulator.schedule(42, () => simulator.links.end(clog));
    });
    simulator.run();
    // Sent at 0, 10, … 50, each 10 us before it lands: that of 40 is still on its way at 42.
    expect(heard).toEqual(['10 0', '42 1', '42 2', '42 3', '50 4', '60 5']);
    expect(simulator.counters.of('held')).toBe(4);
  });

  it('passes packets on to another clog of the same link', () => {
    const { simulator, heard } = pair(3);
    simulator.schedule(1, () => {
      const first = simulator.links.clog([1], [2]);
      const second = simulator.links.clog([1], [2]);
      simulator.schedule(50, () => simulator.links.end(first));
      simulator.schedule(90, () => simulator.links.end(second));
    });
    simulator.run();
    expect(heard).toEqual(['10 0', '90 1', '90 2']);
  });

  it('yields to a cut, holds one direction only, and ends at heal', () => {
    const { simulator, heard } = pair(5);
    simulator.schedule(5, () => {
      simulator.links.clog([2], [1]);
      simulator.links.clog([1], [2]);
      const cut = simulator.links.cut([1], [2]);
      simulator.schedule(25, () => simulator.links.end(cut));
      simulator.schedule(35, () => simulator.heal());
    });
    simulator.run();
    expect(heard).toEqual(['10 0', '40 3', '50 4']);
    expect(simulator.counters.of('cut')).toBe(2);
  });

  it('delays the last arrival', () => {
    const { simulator } = pair(2);
    simulator.schedule(1, () => void simulator.links.clog([1], [2]));
    simulator.schedule(60, () => expect(simulator.lastArrivalUs).toBe(10));
    simulator.schedule(70, () => simulator.heal());
    simulator.schedule(71, () => expect(simulator.lastArrivalUs).toBe(70));
    simulator.run();
    expect(simulator.lastArrivalUs).toBe(70);
  });
});

describe('a grey link', () => {
  it('loses its share of packets, and delays the others', () => {
    const { simulator, heard } = pair(1000);
    simulator.schedule(
      0,
      () => void simulator.links.grey([1], [2], { lossPpm: 300_000, delayUs: { min: 5_000, max: 9_000 } }),
    );
    simulator.run();
    const lost = simulator.counters.of('grey-drop');
    expect(lost).toBeGreaterThan(200);
    expect(lost).toBeLessThan(400);
    expect(heard).toHaveLength(1000 - lost);
    // The very first was on its way before.
    const delays = heard.slice(1).map((line) => Number(line.split(' ')[0]) - 10 * Number(line.split(' ')[1]) - 10);
    expect(Math.min(...delays)).toBeGreaterThanOrEqual(5_000);
    expect(Math.max(...delays)).toBeLessThanOrEqual(9_000);
    expect(new Set(delays).size).toBeGreaterThan(300);
  });

  it('is normal after its end, and always in the other direction', () => {
    const { simulator, heard } = pair(4);
    simulator.schedule(0, () => {
      simulator.links.grey([2], [1], { lossPpm: 1_000_000, delayUs: { min: 1, max: 1 } });
      const grey = simulator.links.grey([1], [2], { lossPpm: 0, delayUs: { min: 500, max: 500 } });
      simulator.schedule(15, () => simulator.links.end(grey));
    });
    simulator.run();
    expect(heard).toEqual(['10 0', '30 2', '40 3', '520 1']);
  });

  it('changes no other decision about a packet', () => {
    const run = (isGrey: boolean) => {
      const world = pair(500, { link: { lossPpm: 200_000 }, schedule: scheduleOfSeed('9') });
      const strength = { lossPpm: 0, delayUs: { min: 0, max: 0 } };
      if (isGrey) world.simulator.schedule(0, () => void world.simulator.links.grey([1], [2], strength));
      world.simulator.run();
      return world.heard;
    };
    expect(run(true)).toEqual(run(false));
  });
});

describe('the run observer', () => {
  const watched = () => {
    const told: string[] = [];
    const { observer } = ObserverLog.create();
    const spy: RunObserver = new Proxy(observer, {
      get: (target, name) => {
        if (name !== 'outageStarted' && name !== 'outageEnded') return Reflect.get(target, name);
        return ({ from, to }: LinkOutage) => void told.push(`${name} ${[...from]}>${[...to]}`);
      },
    });
    return { told, spy };
  };

  it('receives clogs and grey links like cuts, and their ends', () => {
    const { told, spy } = watched();
    const { simulator } = pair(1, { observer: spy });
    simulator.schedule(1, () => {
      const clog = simulator.links.clog([1], [2]);
      simulator.links.grey([2], [1], { lossPpm: 1, delayUs: { min: 1, max: 1 } });
      simulator.links.end(clog);
      simulator.heal();
    });
    simulator.run();
    expect(told).toEqual(['outageStarted 1>2', 'outageStarted 2>1', 'outageEnded 1>2', 'outageEnded 2>1']);
  });

  it('sees only the blocked links of a retired node outlast the heal', () => {
    const { spy, told } = watched();
    const { simulator } = pair(0, { observer: spy });
    simulator.schedule(1, () => {
      simulator.links.cut([1], [2]);
      simulator.links.grey([2], [1], { lossPpm: 1, delayUs: { min: 1, max: 1 } });
      simulator.nodeControl.retire(2);
      told.length = 0;
      simulator.heal();
    });
    simulator.run();
    expect(told.filter((event) => event.startsWith('outageStarted'))).toEqual(['outageStarted 1>2']);
  });

  it('receives a full buffer as an outage, until it drains or heal ends it', () => {
    const bandwidth = { bytesPerS: 1_000_000, bufferBytes: 60 };
    const drained = watched();
    const { simulator } = pair(20, { observer: drained.spy, link: { bandwidth } });
    simulator.run();
    expect(simulator.counters.of('tail-drop')).toBeGreaterThan(0);
    expect(drained.told).toEqual(['outageStarted 1>2', 'outageEnded 1>2']);
    const healed = watched();
    const other = pair(2000, { observer: healed.spy, link: { bandwidth } });
    other.simulator.schedule(1_005, () => other.simulator.heal());
    other.simulator.schedule(1_006, () => expect(healed.told).toHaveLength(2));
    other.simulator.run();
    expect(healed.told).toEqual(['outageStarted 1>2', 'outageEnded 1>2']);
    expect(other.heard.at(-1)).toBe('20000 1999');
  });
});
