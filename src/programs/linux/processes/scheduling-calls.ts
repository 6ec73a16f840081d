/** sched(7). Requests for priorities succeed without effect, except those for real time. */
import type { Call, CallTable, Handler, Result } from '../kernel/call.ts';
import { errno, fail } from '../kernel/errno.ts';
import { initPid, type Thread } from '../kernel/kernel.ts';
import { i32, timespec, u64 } from '../kernel/struct.ts';
import { allCpus, cpuMask } from '../system/hardware.ts';
import { ProcessTree } from './process-tree.ts';

const SCHED_OTHER = 0;
const SCHED_FIFO = 1;
const SCHED_RR = 2;
/** getpriority(2) returns this minus the nice value. */
const NZERO = 20;
const timeSliceNs = 4e6;

export const schedulingCalls: CallTable = {
  sched_getaffinity: getAffinity,
  sched_setaffinity: setAffinity,
  getcpu,
  // The thread waits after the call has returned: see `spins.ts`.
  sched_yield: () => 0,
  sched_getscheduler: forThread(() => SCHED_OTHER),
  sched_setscheduler: forThread((call) => ([SCHED_FIFO, SCHED_RR].includes(call.int(1)) ? -errno.EPERM : 0)),
  sched_getparam: forThread((call) => {
    call.memory.set(call.pointer(1), i32, 0);
    return 0;
  }),
  sched_setparam: forThread((call) => (call.memory.get(call.pointer(1), i32) === 0 ? 0 : -errno.EINVAL)),
  sched_rr_get_interval: forThread((call) => {
    call.memory.set(call.pointer(1), timespec, { nanoseconds: timeSliceNs });
    return 0;
  }),
  sched_get_priority_max: 'passed',
  sched_get_priority_min: 'passed',
  sched_getattr: 'ENOSYS',
  sched_setattr: 'ENOSYS',
  getpriority: () => NZERO,
  setpriority: (call) => (call.int(2) < 0 ? -errno.EACCES : 0),
  ioprio_get: () => 0,
  ioprio_set: () => 0,
};

function threadOf(call: Call): Thread {
  return call.int(0) === 0 ? call.thread : (call.kernel.get(ProcessTree).thread(call.int(0)) ?? fail('ESRCH'));
}

/** All threads have the same policy, so the thread that the call names only has to exist. */
function forThread(handler: Handler): Handler {
  return (call) => {
    if (call.int(0) < 0) fail('EINVAL');
    if (call.int(0) !== initPid) threadOf(call);
    return handler(call);
  };
}

/** sched_getaffinity(2) */
function getAffinity(call: Call): Result {
  if (call.uint(1) === 0 || call.uint(1) % u64.size !== 0) return -errno.EINVAL;
  call.memory.set(call.pointer(2), u64, cpuMask(threadOf(call).affinity));
  return u64.size;
}

/** sched_setaffinity(2) */
function setAffinity(call: Call): Result {
  const mask = call.memory.read(call.pointer(2), Math.min(call.uint(1), u64.size));
  const thread = threadOf(call);
  const cpus = allCpus(call.kernel.processSpec.cpus).filter((cpu) => (mask[cpu >> 3] ?? 0) & (1 << (cpu & 7)));
  if (cpus.length === 0) return -errno.EINVAL;
  thread.affinity = cpus;
  return 0;
}

/** getcpu(2). There is one NUMA node. */
function getcpu(call: Call): Result {
  if (call.pointer(0) !== 0) call.memory.set(call.pointer(0), i32, call.thread.cpu);
  if (call.pointer(1) !== 0) call.memory.set(call.pointer(1), i32, 0);
  return 0;
}
