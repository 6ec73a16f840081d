/**
 * Pins the tracer and the thread that it resumes to one CPU. They never run at the same time, and waking another CPU
 * costs more than the rest of a ptrace stop. While the program waits, the tracer is unpinned.
 */
import { libc } from './libc.ts';

/** `sizeof(cpu_set_t)` */
const setBytes = 128;
const allowed = Buffer.alloc(setBytes);
const single = Buffer.alloc(setBytes);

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

/** New threads of Node would inherit the single processor. */
export function unpinTracer(): void {
  if (current !== undefined) libc().sched_setaffinity(self, setBytes, allowed);
  current = undefined;
}
