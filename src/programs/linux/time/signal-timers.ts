/** Timers that send signals: alarm(2), setitimer(2) and timer_create(2). A child inherits none of them. */
import { defined } from '../../../base/assert.ts';
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { fail } from '../kernel/errno.ts';
import type { LinuxProcess, Subsystem, Thread } from '../kernel/kernel.ts';
import { type CValue, encode, i32, struct, timeval, u64 } from '../kernel/struct.ts';
import { isSignal, SI_KERNEL, SI_TIMER, SIGALRM, siginfo } from '../signals/signal.ts';
import { signalsOf } from '../signals/signals.ts';
import { IntervalTimer } from './interval-timer.ts';
import { type ClockKind, clockKind, secondNs, timevalNs, toTimeval } from './time-values.ts';

const ITIMER_REAL = 0;
/** `ITIMER_REAL`, `ITIMER_VIRTUAL` and `ITIMER_PROF` */
const itimerClocks: readonly ClockKind[] = ['monotonic', 'cpu', 'cpu'];

const SIGEV_SIGNAL = 0;
const SIGEV_NONE = 1;
const SIGEV_THREAD_ID = 4;

const itimerval = struct({ interval: timeval, value: timeval });
const sigevent = struct({ value: u64, signal: i32, notify: i32, tid: i32 });

export const signalTimerCalls: CallTable = {
  alarm,
  getitimer: (call) => getitimer(call, call.pointer(1)),
  setitimer,
  timer_create: timerCreate,
  timer_settime: (call) => posixTimer(call).timer.settime(call),
  timer_gettime: (call) => posixTimer(call).timer.gettime(call, call.pointer(1)),
  timer_getoverrun: (call) => posixTimer(call).overrun,
  timer_delete: timerDelete,
};

class PosixTimer {
  readonly timer: IntervalTimer;
  /** Expirations while the latest signal was pending. */
  #overrun = 0;
  #previousOverrun = 0;
  readonly #process: LinuxProcess;
  readonly #info = Buffer.alloc(siginfo.size);

  constructor(
    process: LinuxProcess,
    id: number,
    kind: ClockKind,
    { value, signal, notify, tid }: CValue<typeof sigevent>,
  ) {
    const thread =
      notify === SIGEV_THREAD_ID
        ? ([...process.threads].find((each) => each.tid === tid) ?? fail('EINVAL'))
        : undefined;
    this.#process = process;
    this.timer = new IntervalTimer(process.kernel, kind, (count) => {
      const isPending = signalsOf(process).isPending(this.#info);
      if (!isPending) this.#previousOverrun = this.#overrun;
      this.#overrun = isPending ? this.#overrun + count : count - 1;
      // `siginfo_t` is a union: a timer's id and overrun count take the place of `pid` and `uid`.
      siginfo.encodeInto(this.#info, 0, { signal, code: SI_TIMER, pid: id, uid: this.#overrun, value });
      if (!isPending && notify !== SIGEV_NONE) signalsOf(process).send(this.#info, thread);
    });
  }

  /** timer_getoverrun(2): the overrun count of the last delivered signal. */
  get overrun(): number {
    return signalsOf(this.#process).isPending(this.#info) ? this.#previousOverrun : this.#overrun;
  }

  delete(): void {
    this.timer.disarm();
    signalsOf(this.#process).withdraw(this.#info);
  }
}

interface ProcessTimers {
  readonly itimers: readonly IntervalTimer[];
  readonly posix: Map<number, PosixTimer>;
  nextId: number;
}

export class SignalTimers implements Subsystem {
  readonly #processes = new WeakMap<LinuxProcess, ProcessTimers>();

  of(process: LinuxProcess): ProcessTimers {
    return defined(this.#processes.get(process), 'the timer list of a process');
  }

  onProcessStart(process: LinuxProcess): void {
    const sendAlarm = () => signalsOf(process).send(encode(siginfo, { signal: SIGALRM, code: SI_KERNEL }));
    const itimers = itimerClocks.map((kind) => new IntervalTimer(process.kernel, kind, sendAlarm));
    this.#processes.set(process, { itimers, posix: new Map(), nextId: 0 });
  }

  onExec(thread: Thread): void {
    this.#deletePosixTimers(thread.process);
  }

  onProcessExit(process: LinuxProcess): void {
    this.#deletePosixTimers(process);
    for (const timer of this.of(process).itimers) timer.disarm();
  }

  #deletePosixTimers(process: LinuxProcess): void {
    for (const timer of this.of(process).posix.values()) timer.delete();
    this.of(process).posix.clear();
  }
}

function timersOf(call: Call): ProcessTimers {
  return call.kernel.get(SignalTimers).of(call.process);
}

function itimer(call: Call, which: number): IntervalTimer {
  return timersOf(call).itimers[which] ?? fail('EINVAL');
}

function posixTimer(call: Call): PosixTimer {
  return timersOf(call).posix.get(call.int(0)) ?? fail('EINVAL');
}

/** alarm(2) */
function alarm(call: Call): Result {
  const timer = itimer(call, ITIMER_REAL);
  const { remainingNs } = timer;
  timer.set(call.uint(0) * secondNs, 0);
  return remainingNs === 0 ? 0 : Math.max(1, Math.round(remainingNs / secondNs));
}

/** getitimer(2) */
function getitimer(call: Call, address: number): Result {
  const { intervalNs, remainingNs } = itimer(call, call.int(0));
  call.memory.set(address, itimerval, { interval: toTimeval(intervalNs), value: toTimeval(remainingNs) });
  return 0;
}

/** setitimer(2). Linux treats NULL as zero, which disarms the timer. */
function setitimer(call: Call): Result {
  const { value, interval } =
    call.pointer(1) === 0
      ? { value: toTimeval(0), interval: toTimeval(0) }
      : call.memory.get(call.pointer(1), itimerval);
  if (call.pointer(2) !== 0) getitimer(call, call.pointer(2));
  itimer(call, call.int(0)).set(timevalNs(value), timevalNs(interval));
  return 0;
}

/** timer_create(2) */
function timerCreate(call: Call): Result {
  const timers = timersOf(call);
  const id = timers.nextId++;
  const defaultEvent = { value: BigInt(id), signal: SIGALRM, notify: SIGEV_SIGNAL, tid: 0 };
  const event = call.pointer(1) === 0 ? defaultEvent : call.memory.get(call.pointer(1), sigevent);
  if (event.notify !== SIGEV_NONE && !isSignal(event.signal)) fail('EINVAL');
  timers.posix.set(id, new PosixTimer(call.process, id, clockKind(call.int(0)), event));
  call.memory.set(call.pointer(2), i32, id);
  return 0;
}

/** timer_delete(2) */
function timerDelete(call: Call): Result {
  posixTimer(call).delete();
  timersOf(call).posix.delete(call.int(0));
  return 0;
}
