import { expect, it } from 'vitest';
import type { NodeControl, ProgramStatus, SimNodeSpec } from '../../../src/simulator/index.ts';
import { testSimulator } from '../../support/test-simulator.ts';

/**
 * At 100 ms a kernel's timer sends a packet to itself, and writes to its disk. The timer and the packet each give the
 * process a task. `fault` comes at 50 ms, `recovery` at 500 ms. Returns what happened, in units of 100 ms.
 */
function timesOf(fault: (nodes: NodeControl) => void, recovery: (nodes: NodeControl) => void = () => {}) {
  const times: Record<string, number> = {};
  const note = (what: string) => () => {
    times[what] = Math.floor(simulator.nowUs / 100_000);
  };
  const node: SimNodeSpec = {
    name: 'server',
    role: 'server',
    after: [],
    program: {} as ProgramStatus,
    powerOn(host) {
      note('powerOn')();
      host.setTimer('kernel', 100_000, () => {
        note('timer')();
        host.send(host.id, { kind: 'ping' });
        host.disk.write('file', 0, new Uint8Array(1), note('disk'));
        host.schedule({ readsNetwork: false, run: note('task') });
      });
      return {
        receive() {
          note('packet')();
          host.schedule({ readsNetwork: true, run: note('read') });
        },
        startProcess: note('start'),
        killProcess: note('kill'),
        signal: note('signal'),
        powerOff() {},
        endEvent() {},
      };
    },
  };
  const { simulator } = testSimulator([() => ({ receive() {} })], { layout: [node] });
  simulator.schedule(50_000, () => fault(simulator.nodeControl));
  simulator.schedule(500_000, () => recovery(simulator.nodeControl));
  simulator.run();
  return times;
}

const kernelOnTime = { powerOn: 0, timer: 1, packet: 1, disk: 1 };

it('a kernel outlives a crash, and dies with the power', () => {
  const restart = (nodes: NodeControl) => nodes.restart(1);
  expect(timesOf((nodes) => nodes.crash(1), restart)).toMatchObject({ ...kernelOnTime, kill: 0, start: 5 });
  expect(timesOf((nodes) => nodes.powerLoss([1]))).toEqual({ powerOn: 0, start: 0 });
  expect(timesOf((nodes) => nodes.powerLoss([1]), restart)).toMatchObject({ powerOn: 5, timer: 6 });
});

it('a pause delays the process, and not the kernel', () => {
  const times = timesOf(
    (nodes) => nodes.pause(1),
    (nodes) => nodes.resume(1),
  );
  expect(times).toMatchObject({ ...kernelOnTime, task: 5, read: 5 });
});

it('a process that does not read still runs its other tasks', () => {
  const times = timesOf(
    (nodes) => nodes.slowDown(1, 'stop-reading'),
    (nodes) => nodes.endSlowdown(1, 'stop-reading'),
  );
  expect(times).toMatchObject({ ...kernelOnTime, task: 1, read: 5 });
});

it('a slow process runs one task at a time', () => {
  expect(timesOf((nodes) => nodes.slowDown(1, 'slow', 200_000))).toMatchObject({ ...kernelOnTime, task: 1, read: 3 });
});

it('the waiting tasks end with their process', () => {
  const times = timesOf(
    (nodes) => nodes.pause(1),
    (nodes) => {
      nodes.crash(1);
      nodes.restart(1);
    },
  );
  expect(times).toEqual({ ...kernelOnTime, kill: 5, start: 5 });
});

it('SIGKILL follows SIGTERM after the grace period, which the heal does not shorten', () => {
  expect(timesOf((nodes) => nodes.terminate(1, 200_000, 100_000))).toMatchObject({ signal: 0, kill: 2, start: 3 });
  const healed = timesOf(
    (nodes) => nodes.terminate(1, 900_000, 100_000),
    (nodes) => nodes.heal(),
  );
  expect(healed).toMatchObject({ kill: 9, start: 9 });
});
