/** Reading clocks, and sleeping. Most programs read the clock through the vDSO, without a system call. */
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { errno } from '../kernel/errno.ts';
import { i32, i64, struct, timespec, timeval } from '../kernel/struct.ts';
import type { Blocking } from '../kernel/wait.ts';
import { clockReadNs } from '../processor/processor.ts';
import { residentBytes } from '../system/hardware.ts';
import { ClockJumps } from './clock-jumps.ts';
import {
  type ClockKind,
  clockKind,
  deadlineAfter,
  deadlineAt,
  rusage,
  TIMER_ABSTIME,
  tickNs,
  toTimespec,
  toTimeval,
  wallNs,
} from './time-values.ts';

const RUSAGE_CHILDREN = -1;

const timezone = struct({ minutesWest: i32, daylightSaving: i32 });
const tms = struct({ user: i64, system: i64, childrenUser: i64, childrenSystem: i64 });

export const clockCalls: CallTable = {
  clock_gettime: clockGettime,
  clock_getres: clockGetres,
  gettimeofday,
  time,
  times,
  getrusage,
  nanosleep: (call) => nanosleep(call, call.pointer(0), call.pointer(1)),
  clock_nanosleep: clockNanosleep,
  clock_settime: 'EPERM',
  settimeofday: 'EPERM',
  adjtimex: 'EPERM',
  clock_adjtime: 'EPERM',
};

function readClock({ kernel: { clock } }: Call, kind: ClockKind): number | bigint {
  clock.spend(clockReadNs);
  if (kind === 'cpu') return clock.spentNs;
  return kind === 'wall' ? wallNs(clock) : clock.nowNs;
}

/** clock_gettime(2) */
function clockGettime(call: Call): Result {
  call.memory.set(call.pointer(1), timespec, toTimespec(readClock(call, clockKind(call.int(0)))));
  return 0;
}

/** clock_getres(2) */
function clockGetres(call: Call): Result {
  clockKind(call.int(0));
  if (call.pointer(1) !== 0) call.memory.set(call.pointer(1), timespec, { nanoseconds: 1 });
  return 0;
}

/** gettimeofday(2) */
function gettimeofday(call: Call): Result {
  if (call.pointer(0) !== 0) call.memory.set(call.pointer(0), timeval, toTimeval(readClock(call, 'wall')));
  if (call.pointer(1) !== 0) call.memory.set(call.pointer(1), timezone, {});
  return 0;
}

/** time(2) */
function time(call: Call): Result {
  const { seconds } = toTimespec(readClock(call, 'wall'));
  if (call.pointer(0) !== 0) call.memory.set(call.pointer(0), i64, seconds);
  return seconds;
}

/** times(2) */
function times(call: Call): Result {
  const ticks = (kind: ClockKind) => Math.floor(Number(readClock(call, kind)) / tickNs);
  if (call.pointer(0) !== 0) call.memory.set(call.pointer(0), tms, { user: ticks('cpu') });
  return ticks('monotonic');
}

/** getrusage(2) */
function getrusage(call: Call): Result {
  const own = { user: toTimeval(readClock(call, 'cpu')), maxResidentKiB: residentBytes / 1024 };
  call.memory.set(call.pointer(1), rusage, call.int(0) === RUSAGE_CHILDREN ? {} : own);
  return 0;
}

/** nanosleep(2) */
function* nanosleep(call: Call, durationAddress: number, remainderAddress: number): Blocking<Result> {
  const deadlineNs = deadlineAfter(call, durationAddress);
  if (deadlineNs === undefined) return -errno.EFAULT;
  if ((yield { queues: [], deadlineNs, interruption: 'eintr' }) !== 'signal') return 0;
  const remainderNs = Math.max(0, deadlineNs - call.kernel.clock.nowNs);
  if (remainderAddress !== 0) call.memory.set(remainderAddress, timespec, toTimespec(remainderNs));
  return -errno.EINTR;
}

/** clock_nanosleep(2) */
function* clockNanosleep(call: Call): Blocking<Result> {
  const { kernel } = call;
  const kind = clockKind(call.int(0));
  if (kind === 'cpu') return -errno.EINVAL;
  if (!(call.int(1) & TIMER_ABSTIME)) return yield* nanosleep(call, call.pointer(2), call.pointer(3));
  const end = call.memory.get(call.pointer(2), timespec);
  const queues = [kernel.get(ClockJumps).queue];
  for (;;) {
    const wakeup = yield { queues, deadlineNs: deadlineAt(kernel.clock, kind, end), interruption: 'eintr' };
    if (wakeup !== 'woken') return wakeup === 'timeout' ? 0 : -errno.EINTR;
  }
}
