/** Times in the arguments and results of system calls. Wall times need bigints: they exceed 2^53 nanoseconds. */
import type { Call } from '../kernel/call.ts';
import type { Clock } from '../kernel/clock.ts';
import { fail } from '../kernel/errno.ts';
import { array, type CValue, i64, struct, timespec, timeval } from '../kernel/struct.ts';

type Timespec = CValue<typeof timespec>;
type Timeval = CValue<typeof timeval>;
export type ClockKind = 'wall' | 'monotonic' | 'cpu';

export const TIMER_ABSTIME = 1;
export const secondNs = 1e9;
/** A clock tick, the unit of times(2) and of /proc/stat. `USER_HZ` is 100. */
export const tickNs = 1e7;

export const rusage = struct({ user: timeval, system: timeval, maxResidentKiB: i64, counters: array(i64, 13) });

const clockKinds = new Map<number, ClockKind>([
  [0, 'wall'], // CLOCK_REALTIME
  [1, 'monotonic'], // CLOCK_MONOTONIC
  [2, 'cpu'], // CLOCK_PROCESS_CPUTIME_ID
  [3, 'cpu'], // CLOCK_THREAD_CPUTIME_ID
  [4, 'monotonic'], // CLOCK_MONOTONIC_RAW
  [5, 'wall'], // CLOCK_REALTIME_COARSE
  [6, 'monotonic'], // CLOCK_MONOTONIC_COARSE
  [7, 'monotonic'], // CLOCK_BOOTTIME
  [8, 'wall'], // CLOCK_REALTIME_ALARM
  [9, 'monotonic'], // CLOCK_BOOTTIME_ALARM
  [11, 'wall'], // CLOCK_TAI
]);

/** Negative ids come from clock_getcpuclockid(3). */
export function clockKind(id: number): ClockKind {
  return id < 0 ? 'cpu' : (clockKinds.get(id) ?? fail('EINVAL'));
}

export function toTimespec(timeNs: number | bigint): Timespec {
  const exactNs = BigInt(timeNs);
  return { seconds: Number(exactNs / BigInt(secondNs)), nanoseconds: Number(exactNs % BigInt(secondNs)) };
}

export function toTimeval(timeNs: number | bigint): Timeval {
  const { seconds, nanoseconds } = toTimespec(timeNs);
  return { seconds, microseconds: Math.floor(nanoseconds / 1000) };
}

export function timespecNs({ seconds, nanoseconds }: Timespec): number {
  if (seconds < 0 || nanoseconds < 0 || nanoseconds >= secondNs) fail('EINVAL');
  return seconds * secondNs + nanoseconds;
}

export function timevalNs({ seconds, microseconds }: Timeval): number {
  return timespecNs({ seconds, nanoseconds: microseconds * 1000 });
}

export function wallNs(clock: Clock): bigint {
  return BigInt(clock.nowNs) + clock.wallOffsetNs;
}

/** The monotonic time at which a clock shows `time`, unless that clock jumps. */
export function deadlineAt(clock: Clock, kind: ClockKind, time: Timespec): number {
  const timeNs = timespecNs(time);
  if (kind !== 'wall') return timeNs;
  return Number(BigInt(time.seconds) * BigInt(secondNs) + BigInt(time.nanoseconds) - clock.wallOffsetNs);
}

/** The end of the relative timeout at `address`. A null pointer means no timeout. */
export function deadlineAfter(call: Call, address: number): number | undefined {
  return address === 0 ? undefined : call.kernel.clock.nowNs + timespecNs(call.memory.get(address, timespec));
}
