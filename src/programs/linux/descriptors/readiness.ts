/** The wait that poll(2), select(2) and epoll_wait(2) share. */
import type { Call, Result } from '../kernel/call.ts';
import { errno } from '../kernel/errno.ts';
import type { Blocking, Wait, Wakeup } from '../kernel/wait.ts';
import { readSignalMask, withSignalMask } from '../signals/signals.ts';
import { type OpenDescription, POLLERR, POLLHUP, POLLIN, POLLOUT } from './description.ts';

const POLLRDNORM = 0x40;
const POLLWRNORM = 0x100;

/** Filters `events` to those reported to a caller that polls for `wanted`. */
export function reportedEvents(events: number, wanted: number): number {
  const aliases = (events & POLLIN ? POLLRDNORM : 0) | (events & POLLOUT ? POLLWRNORM : 0);
  return (events | aliases) & (wanted | POLLERR | POLLHUP);
}

/** The deadline for an argument in milliseconds. A negative one means none. */
export function deadlineOfMs(call: Call, index: number): number | undefined {
  return call.int(index) < 0 ? undefined : call.kernel.clock.nowNs + call.int(index) * 1e6;
}

/** Waits with the signal mask at `address`, unless that is null. */
export function withOptionalSignalMask(
  call: Call,
  address: number,
  sizeBytes: number,
  wait: Blocking<Result>,
): Blocking<Result> {
  return address === 0 ? wait : withSignalMask(call, readSignalMask(call, address, sizeBytes), wait);
}

/** Waits until `countReady` is positive. Readiness wins over a signal, and a signal over the deadline. */
export function* awaitReadiness(
  call: Call,
  descriptions: readonly OpenDescription[],
  deadlineNs: number | undefined,
  countReady: () => number,
  { isInterruptedByStop = false } = {},
): Blocking<Result> {
  const waitQueues = descriptions.map((description) => description.retain().changes);
  const wait: Wait = { queues: waitQueues, deadlineNs, interruption: 'eintr', isInterruptedByStop };
  try {
    for (let wakeup: Wakeup = 'woken'; ; wakeup = yield wait) {
      if (wakeup === 'stop') return -errno.EINTR;
      const count = countReady();
      if (count > 0) return count;
      if (wakeup === 'signal') return -errno.EINTR;
      if (deadlineNs !== undefined && deadlineNs <= call.kernel.clock.nowNs) return 0;
    }
  } finally {
    for (const description of descriptions) description.release();
  }
}
