import { expect, it } from 'vitest';
import { Diagnostics } from '../../../../src/programs/machine/diagnostics.ts';
import { GuestProcess } from '../../../../src/programs/machine/guest-process.ts';
import type { MachineHost, ProcessTask } from '../../../../src/simulator/nodes/machine.ts';

it('a socket has one waiting read at a time, so a large message does not use up a capacity', () => {
  const tasks: ProcessTask[] = [];
  const host = { schedule: (task: ProcessTask) => tasks.push(task), monotonicUs: () => 0, wallClockUs: () => 0 };
  const guest = {
    runSlice: () => ({ type: 'waiting', deadlineUs: undefined }) as const,
    kill() {},
    activity: () => ({ text: 'waits' }),
    cpuMs: () => 0,
  };
  const process = new GuestProcess(host as unknown as MachineHost, guest, new Diagnostics('db', () => false), () => {});
  const arrive = (socket: number) => process.notify({ type: 'socket', socket, readiness: 'readable' });
  for (const socket of [1, 1, 2, 1]) arrive(socket);
  expect(tasks).toHaveLength(2);
  tasks[0]!.run();
  for (const socket of [1, 2]) arrive(socket);
  expect(tasks).toHaveLength(3);
});
