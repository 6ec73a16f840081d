import { expect, it } from 'vitest';
import { createCpuClock } from '../../../../src/base/platform/cpu-time.ts';

/** A clock for each way to measure. */
const clocks = {
  'Node measures the thread': createCpuClock({ threadCpuUsage: () => process.cpuUsage() }),
  'Linux measures the thread': createCpuClock({}),
  'only the process is measured': createCpuClock({}, '/nowhere'),
};

it.each(Object.entries(clocks))('counts milliseconds of work, and none of sleep: %s', (_, { read }) => {
  const beginning = read();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 500);
  const asleep = read();
  const startMs = process.cpuUsage().user / 1_000;
  while (process.cpuUsage().user / 1_000 < startMs + 500);
  const worked = read() - asleep;
  // Other threads of this process may have worked meanwhile.
  expect(asleep - beginning).toBeLessThan(worked);
  expect(worked).toBeGreaterThan(100);
  expect(worked).toBeLessThan(5_000);
});
