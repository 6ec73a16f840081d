/** sched(7) on one processor. Requests for priorities succeed without effect, except those for real time. */
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { errno } from '../kernel/errno.ts';
import { i32, timespec, u8, u64 } from '../kernel/struct.ts';

const SCHED_OTHER = 0;
const SCHED_FIFO = 1;
const SCHED_RR = 2;
/** getpriority(2) returns this minus the nice value. */
const NZERO = 20;
const timeSliceNs = 4e6;

export const schedulingCalls: CallTable = {
  sched_getaffinity: getAffinity,
  sched_setaffinity: (call) => (call.memory.get(call.pointer(2), u8) & 1 ? 0 : -errno.EINVAL),
  getcpu,
  /** sched_yield(2) */
  *sched_yield({ kernel }) {
    // Sleeps for no time, so that other threads run. Signals do not interrupt the sleep.
    yield { queues: [], deadlineNs: kernel.clock.nowNs, interruption: 'none' };
    return 0;
  },
  sched_getscheduler: () => SCHED_OTHER,
  sched_setscheduler: (call) => ([SCHED_FIFO, SCHED_RR].includes(call.int(1)) ? -errno.EPERM : 0),
  sched_getparam(call) {
    call.memory.set(call.pointer(1), i32, 0);
    return 0;
  },
  sched_setparam: (call) => (call.memory.get(call.pointer(1), i32) === 0 ? 0 : -errno.EINVAL),
  sched_rr_get_interval(call) {
    call.memory.set(call.pointer(1), timespec, { nanoseconds: timeSliceNs });
    return 0;
  },
  sched_get_priority_max: 'passed',
  sched_get_priority_min: 'passed',
  sched_getattr: 'ENOSYS',
  sched_setattr: 'ENOSYS',
  getpriority: () => NZERO,
  setpriority: (call) => (call.int(2) < 0 ? -errno.EACCES : 0),
  ioprio_get: () => 0,
  ioprio_set: () => 0,
};

/** sched_getaffinity(2) */
function getAffinity(call: Call): Result {
  if (call.uint(1) === 0 || call.uint(1) % u64.size !== 0) return -errno.EINVAL;
  call.memory.set(call.pointer(2), u64, 1n);
  return u64.size;
}

/** getcpu(2) */
function getcpu(call: Call): Result {
  for (const address of [call.pointer(0), call.pointer(1)]) if (address !== 0) call.memory.set(address, i32, 0);
  return 0;
}
