/** A descriptor that counts the expirations of a timer. `TFD_TIMER_CANCEL_ON_SET` has no effect. */

import { O_CLOEXEC, O_NONBLOCK, O_RDWR, OpenDescription, POLLIN } from '../descriptors/description.ts';
import { descriptorsOf } from '../descriptors/table.ts';
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { fail } from '../kernel/errno.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { encode, i64 } from '../kernel/struct.ts';
import { IntervalTimer } from './interval-timer.ts';
import { type ClockKind, clockKind } from './time-values.ts';

export const timerfdCalls: CallTable = {
  timerfd_create: create,
  timerfd_settime: (call) => timerFile(call).settime(call),
  timerfd_gettime: (call) => timerFile(call).timer.gettime(call, call.pointer(1)),
};

/** timerfd_create(2) */
function create(call: Call): Result {
  const kind = clockKind(call.int(0));
  const flags = call.int(1);
  if (kind === 'cpu' || flags & ~(O_CLOEXEC | O_NONBLOCK)) fail('EINVAL');
  return descriptorsOf(call.process).add(new TimerFile(call.kernel, kind, flags), flags);
}

function timerFile(call: Call): TimerFile {
  const description = descriptorsOf(call.process).get(call.int(0));
  return description instanceof TimerFile ? description : fail('EINVAL');
}

class TimerFile extends OpenDescription {
  readonly kind = 'anonymous';
  readonly timer: IntervalTimer;
  #expirations = 0;

  constructor(kernel: Kernel, clock: ClockKind, flags: number) {
    super(O_RDWR | flags);
    this.timer = new IntervalTimer(kernel, clock, (count) => {
      this.#expirations += count;
      // Linux restarts a periodic timer only at the next read, so later expirations do not trigger `EPOLLET`.
      if (this.#expirations === count) this.notify(POLLIN);
    });
  }

  settime(call: Call): Result {
    this.#expirations = 0;
    return this.timer.settime(call);
  }

  override poll(): number {
    return this.#expirations > 0 ? POLLIN : 0;
  }

  override read(_call: Call, length: number): Uint8Array | undefined {
    if (length < i64.size) fail('EINVAL');
    const count = this.#expirations;
    this.#expirations = 0;
    return count === 0 ? undefined : encode(i64, count);
  }

  protected override onClose(): void {
    this.timer.disarm();
  }
}
