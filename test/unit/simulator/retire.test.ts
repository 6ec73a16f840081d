/** Nodes that are gone for good, as they are: heal passes them by. */
import { describe, expect, it } from 'vitest';
import type { AnyPacket, NodeId } from '../../../src/contract/index.ts';
import { type Boot, testSimulator } from '../../support/test-simulator.ts';

const silent: Boot = () => ({ receive: () => undefined });

/** Each of three nodes sends the two others a packet every 10 us; noted is who hears whom, and when last. */
function crowd(act: (world: ReturnType<typeof testSimulator>) => void) {
  const heard = new Map<string, number>();
  const boot: Boot = (host) => {
    const say = () => {
      for (const to of [1, 2, 3]) if (to !== host.id) host.send(to, { kind: 'say' } as AnyPacket);
      host.setTimer('say', 10, say);
    };
    say();
    return { receive: (from: NodeId) => void heard.set(`${from}>${host.id}`, host.monotonicUs()) };
  };
  const world = testSimulator([boot, boot, boot]);
  act(world);
  world.simulator.schedule(1_000, () => world.simulator.stop());
  world.simulator.run();
  return { heard, ...world };
}

describe('a retired node', () => {
  it('stays down at heal, and cannot be restarted', () => {
    const { simulator, notes } = testSimulator([silent, silent]);
    simulator.schedule(10, () => {
      simulator.nodeControl.crash(1);
      simulator.nodeControl.crash(2);
      simulator.nodeControl.retire(1);
      simulator.nodeControl.retire(1);
      simulator.nodeControl.restart(1);
      simulator.heal();
    });
    simulator.run();
    expect(notes.lines.slice(2)).toEqual(['crashed 1 false', 'crashed 2 false', 'retired 1', 'booted 2 2']);
    expect(Object.fromEntries(simulator.counters.all)).toEqual({ crash: 2, retire: 1, restart: 1 });
  });

  it('keeps its pause, slowdown, full and stalled disk, and frozen clocks', () => {
    const { simulator, notes } = testSimulator([silent, silent]);
    simulator.schedule(10, () => {
      for (const id of [1, 2]) {
        simulator.nodeControl.pause(id);
        simulator.nodeControl.slowDown(id, 'slow', 5);
        simulator.disks.stall(id);
        simulator.disks.setFull(id);
        simulator.clocks.freeze(id, 'monotonic');
      }
      simulator.nodeControl.retire(1);
      notes.lines.length = 0;
      simulator.heal();
    });
    simulator.run();
    expect(notes.lines.filter((line) => line.split(' ')[1] === '1')).toEqual([]);
    expect(notes.lines.filter((line) => line.split(' ')[1] === '2').sort()).toEqual([
      'recovered 2 clock-freeze',
      'recovered 2 disk-full',
      'recovered 2 disk-stall',
      'recovered 2 slow',
      'unpaused 2',
    ]);
    expect([1, 2].map((id) => simulator.disks.isFull(id))).toEqual([true, false]);
    expect([1, 2].map((id) => simulator.node(id).state)).toEqual(['paused', 'up']);
  });

  it('gets no callbacks from its stalled disk', () => {
    const done: string[] = [];
    const boot: Boot = (host) => {
      host.setTimer('write', 15, () => host.disk.write('a', 0, Uint8Array.of(1), () => void done.push(`n${host.id}`)));
      return { receive: () => undefined };
    };
    const { simulator } = testSimulator([boot, boot]);
    simulator.schedule(10, () => {
      simulator.disks.stall(1);
      simulator.disks.stall(2);
    });
    simulator.schedule(50, () => {
      simulator.nodeControl.retire(1);
      simulator.heal();
    });
    simulator.run();
    expect(done).toEqual(['n2']);
  });

  it('stays cut off, while heal reconnects the other nodes of the same cut', () => {
    const { heard, notes } = crowd(({ simulator }) => {
      simulator.schedule(105, () => {
        simulator.links.cut([1, 3], [2]);
        simulator.links.cut([2, 1], [3]);
      });
      simulator.schedule(505, () => {
        simulator.nodeControl.retire(3);
        simulator.heal();
      });
    });
    const lastHeard = (link: string) => (heard.get(link) ?? 0) > 900;
    // From 3 to 1 was never cut.
    expect(['1>2', '2>1', '3>1', '1>3', '2>3', '3>2'].map(lastHeard)).toEqual([true, true, true, false, false, false]);
    expect(notes.lines.filter((line) => line.startsWith('outage')).length).toBe(6);
  });

  it('gets no packet from a clog that heal releases for others', () => {
    const { heard } = crowd(({ simulator }) => {
      simulator.schedule(105, () => simulator.links.clog([1], [2, 3]));
      simulator.schedule(155, () => {
        simulator.nodeControl.retire(3);
        simulator.heal();
      });
    });
    expect((heard.get('1>2') ?? 0) > 900).toBe(true);
    expect(heard.get('1>3')).toBe(110);
  });
});

it('a standby node is no participant, and heal does not boot it', () => {
  const { simulator } = testSimulator([silent, silent], { standbyNodes: [2] });
  simulator.schedule(10, () => {
    for (const id of [1, 2]) simulator.nodeControl.crash(id);
    simulator.heal();
  });
  simulator.run();
  expect(simulator.participants.map(({ id }) => id)).toEqual([1]);
  expect([1, 2].map((id) => simulator.node(id).state)).toEqual(['up', 'down']);
});
