/** A descriptor that reads the pending signals of its reader. */

import { O_CLOEXEC, O_NONBLOCK, O_RDWR, OpenDescription, POLLIN } from '../descriptors/description.ts';
import { descriptorsOf } from '../descriptors/table.ts';
import type { Call, Result } from '../kernel/call.ts';
import { fail } from '../kernel/errno.ts';
import { chars, encode, i32, struct, u64 } from '../kernel/struct.ts';
import type { WaitQueue } from '../kernel/wait.ts';
import { SI_TIMER, SIGCHLD, siginfo } from './signal.ts';
import { readSignalMask, Signals, signalsOf } from './signals.ts';

const signalfdSiginfo = struct({
  signal: i32,
  errno: i32,
  code: i32,
  pid: i32,
  uid: i32,
  descriptor: i32,
  timerId: i32,
  band: i32,
  overrun: i32,
  trap: i32,
  status: i32,
  integer: i32,
  value: u64,
  rest: chars(72),
});

/** signalfd(2) */
export function signalfd(call: Call, flags: number): Result {
  if (flags & ~(O_CLOEXEC | O_NONBLOCK)) fail('EINVAL');
  const descriptors = descriptorsOf(call.process);
  const mask = readSignalMask(call, call.pointer(1), call.long(2));
  const descriptor =
    call.int(0) === -1
      ? descriptors.add(new SignalReader(call.kernel.get(Signals).arrivals, flags), flags)
      : call.int(0);
  const reader = descriptors.get(descriptor);
  if (!(reader instanceof SignalReader)) fail('EINVAL');
  reader.mask = mask;
  reader.notify(POLLIN);
  return descriptor;
}

class SignalReader extends OpenDescription {
  readonly kind = 'anonymous';
  mask = 0n;
  readonly #arrivals: WaitQueue;
  readonly #onArrival = () => this.notify(POLLIN);

  constructor(arrivals: WaitQueue, flags: number) {
    super(O_RDWR | flags);
    this.#arrivals = arrivals;
    arrivals.add(this.#onArrival);
  }

  override poll({ process, thread }: Call): number {
    return signalsOf(process).pendingMask(thread) & this.mask ? POLLIN : 0;
  }

  override read({ process, thread }: Call, length: number): Uint8Array | undefined {
    const capacity = Math.floor(length / signalfdSiginfo.size) || fail('EINVAL');
    const records: Buffer[] = [];
    while (records.length < capacity) {
      const info = signalsOf(process).take(thread, this.mask);
      if (info === undefined) break;
      records.push(recordOf(info));
    }
    return records.length === 0 ? undefined : Buffer.concat(records);
  }

  protected override onClose(): void {
    this.#arrivals.remove(this.#onArrival);
  }
}

function recordOf(info: Buffer): Buffer {
  const { signal, code, pid, uid, value } = siginfo.decode(info);
  const integer = Number(BigInt.asIntN(32, value));
  // `siginfo_t` is a union: a timer's id and overrun count take the place of `pid` and `uid`.
  const source = code === SI_TIMER ? { timerId: pid, overrun: uid } : { pid, uid };
  const payload = signal === SIGCHLD && code > 0 ? { status: integer } : { integer, value };
  return encode(signalfdSiginfo, { signal, code, ...source, ...payload });
}
