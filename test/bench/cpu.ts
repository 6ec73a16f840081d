import { cpuClock } from '../../src/base/platform/cpu-time.ts';

/** The CPU time of this thread. It leaves out V8's compiler and collector, which work on other cores. */
export const cpuUs = (): number => cpuClock.read() * 1_000;
