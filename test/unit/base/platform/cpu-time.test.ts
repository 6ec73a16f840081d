import { expect, it } from 'vitest';
import { cpuClock } from '../../../../src/base/platform/cpu-time.ts';

it('counts milliseconds of work, and none of sleep', () => {
  const beginning = cpuClock.read();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
  const asleep = cpuClock.read();
  const startMs = process.threadCpuUsage().user / 1_000;
  while (process.threadCpuUsage().user / 1_000 < startMs + 100);
  const worked = cpuClock.read() - asleep;
  expect(asleep - beginning).toBeLessThan(worked);
  expect(worked).toBeGreaterThan(99);
  expect(worked).toBeLessThan(5_000);
});
