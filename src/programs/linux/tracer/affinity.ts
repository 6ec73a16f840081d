/**
 * Pins the tracer and the thread that it resumes to one CPU. They never run at the same time, and waking another CPU
 * costs more than the rest of a ptrace stop.
 */
import { realNowMs } from '../../../simulator/sandbox/time-limit.ts';
import { libc } from './libc.ts';

/** `sizeof(cpu_set_t)` */
const setBytes = 128;
const allowed = Buffer.alloc(setBytes);
const single = Buffer.alloc(setBytes);

/** In the first `balancingMs` of each period, the real kernel may move the tracer between two time slices. */
const periodMs = 50;
const balancingMs = 5;

const self = 0;
let current: number | undefined;

/** Moves a thread from CPU `last` to the tracer's CPU, and returns the tracer's CPU. A failure only costs speed. */
export function pinToTracerCpu(realTid: number, last: number | undefined): number {
  current ??= pinTracer();
  if (current !== last) libc().sched_setaffinity(realTid, setBytes, single);
  return current;
}

function pinTracer(): number {
  const processor = libc().sched_getcpu();
  single.fill(0)[processor >> 3] = 1 << (processor & 7);
  libc().sched_getaffinity(self, setBytes, allowed);
  libc().sched_setaffinity(self, setBytes, single);
  return processor;
}

/**
 * Call this after each time slice. Unpinning after all of them costs 4% of a run of etcd. Without any, two tracers
 * could share a CPU for ever.
 */
export function allowBalancing(): void {
  if (realNowMs() % periodMs < balancingMs) unpinTracer();
}

/** Call this before starting a thread, which would inherit the single CPU. */
export function unpinTracer(): void {
  if (current !== undefined) libc().sched_setaffinity(self, setBytes, allowed);
  current = undefined;
}
