import { describe, expect, it } from 'vitest';
import type { LinkOutage } from '../../../../src/contract/index.ts';
import type { RunObserver } from '../../../../src/simulator/index.ts';
import { type Boot, ObserverLog, testSimulator } from '../../../support/test-simulator.ts';

const silent: Boot = () => ({ receive: () => undefined });

describe('the run observer', () => {
  const cutsOf = (observer: RunObserver, told: string[]): RunObserver =>
    new Proxy(observer, {
      get: (target, name) => {
        if (name !== 'outageStarted' && name !== 'outageEnded') return Reflect.get(target, name);
        return ({ from, to }: LinkOutage) => told.push(`${name} ${[...from]} to ${[...to]}`);
      },
    });

  it('receives each cut, and its end once, by `link-restored` or by heal', () => {
    const told: string[] = [];
    const { simulator } = testSimulator([silent, silent], { observer: cutsOf(ObserverLog.create().observer, told) });
    simulator.schedule(1, () => {
      const first = simulator.links.cut([1], [2]);
      simulator.links.cut([2], [1]);
      simulator.links.end(first);
      simulator.links.end(first);
      simulator.heal();
    });
    simulator.run();
    expect(told).toEqual(['outageStarted 1 to 2', 'outageStarted 2 to 1', 'outageEnded 1 to 2', 'outageEnded 2 to 1']);
  });

  it('sees a retired node stay cut off after heal, but not for one kind of packet', () => {
    const told: string[] = [];
    const { simulator } = testSimulator([silent, silent], { observer: cutsOf(ObserverLog.create().observer, told) });
    simulator.schedule(1, () => {
      simulator.links.cut([1], [2]);
      simulator.links.cut([2], [1], 'vote');
      simulator.nodeControl.retire(1);
      simulator.heal();
    });
    simulator.run();
    expect(told.slice(2)).toEqual(['outageStarted 1 to 2', 'outageEnded 1 to 2', 'outageEnded 2 to 1']);
  });

  it('receives pauses and their ends, but not the end of a pause by a crash', () => {
    const { simulator, notes } = testSimulator([silent]);
    simulator.schedule(1, () => {
      simulator.nodeControl.pause(1);
      simulator.nodeControl.pause(1);
      simulator.nodeControl.resume(1);
      simulator.nodeControl.resume(1);
      simulator.nodeControl.pause(1);
      simulator.nodeControl.crash(1);
      simulator.heal();
    });
    simulator.run();
    expect(notes.lines).toEqual(['booted 1 1', 'paused 1', 'unpaused 1', 'paused 1', 'crashed 1 false', 'booted 1 2']);
  });
});
