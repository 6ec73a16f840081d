import { expect, it } from 'vitest';
import { type Boot, testSimulator } from '../../support/test-simulator.ts';

it('lets protocols take methods off the host and its disk', () => {
  const done: string[] = [];
  const { simulator, notes } = testSimulator([
    ({ id, send, random, setTimer, clearTimer, wallClockUs, monotonicUs, disk }) => {
      const { write, sync } = disk;
      setTimer('never', 1, () => done.push('never'));
      clearTimer('never');
      setTimer('soon', 5, () => {
        write('log', 0, new Uint8Array(1), () => sync('log', () => done.push('synced')));
        send(id, { kind: 'hello' });
      });
      return { receive: () => done.push(typeof (random('draw') + wallClockUs() + monotonicUs())) };
    },
  ]);
  simulator.run();
  expect(notes.contractViolations).toEqual([]);
  expect(done.sort()).toEqual(['number', 'synced']);
});

it('lets protocols take methods off `observe`', () => {
  const person: Boot = ({ setTimer, observe }) => {
    const { delivered, connected, sometimes } = observe;
    setTimer('soon', 5, () => {
      connected(2);
      delivered('lobby', 1, { id: 'a', bytes: new Uint8Array(1) });
      sometimes('rare');
    });
    return { receive: () => undefined };
  };
  const gateway: Boot = () => ({ receive: () => undefined });
  const { simulator, notes } = testSimulator([person, gateway], { roles: ['client', 'gateway'] });
  simulator.run();
  expect(notes.contractViolations).toEqual([]);
  const observed = notes.lines.filter((line) => /^(connected|delivered|sometimes) /.test(line));
  expect(observed).toEqual(['connected 1 2', 'delivered 1 lobby 1 [object Object]', 'sometimes 1 rare']);
});
