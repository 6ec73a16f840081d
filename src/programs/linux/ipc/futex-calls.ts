/** The operations of futex(2). All threads have one priority, so a priority-inheriting futex is a plain lock. */
import type { Call, CallTable, Handler, Result } from '../kernel/call.ts';
import { errno, fail } from '../kernel/errno.ts';
import { i32, i64, timespec } from '../kernel/struct.ts';
import { unsupported } from '../kernel/unsupported.ts';
import { type Blocking, type Wait, WaitQueue } from '../kernel/wait.ts';
import { ClockJumps } from '../time/clock-jumps.ts';
import { type ClockKind, deadlineAfter, deadlineAt } from '../time/time-values.ts';
import {
  FUTEX_BITSET_MATCH_ANY,
  FUTEX_OWNER_DIED,
  FUTEX_TID_MASK,
  FUTEX_WAITERS,
  Futex,
  Futexes,
  robustListHead,
} from './futexes.ts';

const FUTEX_WAIT = 0;
const FUTEX_WAKE = 1;
const FUTEX_REQUEUE = 3;
const FUTEX_CMP_REQUEUE = 4;
const FUTEX_WAKE_OP = 5;
const FUTEX_LOCK_PI = 6;
const FUTEX_UNLOCK_PI = 7;
const FUTEX_TRYLOCK_PI = 8;
const FUTEX_WAIT_BITSET = 9;
const FUTEX_WAKE_BITSET = 10;
const FUTEX_LOCK_PI2 = 13;
const FUTEX_PRIVATE_FLAG = 128;
const FUTEX_CLOCK_REALTIME = 256;
const FUTEX_OP_OPARG_SHIFT = 1 << 31;

/** A function, because the wall clock may jump. */
type Deadline = () => number | undefined;

const operations: Readonly<Record<number, Handler>> = {
  [FUTEX_WAIT]: (call) => waitIfUnchanged(call, FUTEX_BITSET_MATCH_ANY, relativeTimeout(call)),
  [FUTEX_WAIT_BITSET]: (call) => waitIfUnchanged(call, call.int(5) || fail('EINVAL'), absoluteTimeout(call)),
  [FUTEX_WAKE]: (call) => wake(call, FUTEX_BITSET_MATCH_ANY),
  [FUTEX_WAKE_BITSET]: (call) => wake(call, call.int(5) || fail('EINVAL')),
  [FUTEX_REQUEUE]: requeue,
  [FUTEX_CMP_REQUEUE]: (call) => (futexAt(call, 0).value === call.int(5) ? requeue(call) : -errno.EAGAIN),
  [FUTEX_WAKE_OP]: changeAndWake,
  [FUTEX_LOCK_PI]: (call) => lock(call, absoluteTimeout(call, 'wall')),
  [FUTEX_LOCK_PI2]: (call) => lock(call, absoluteTimeout(call)),
  [FUTEX_TRYLOCK_PI]: (call) => (tryLock(call) ? 0 : -errno.EAGAIN),
  [FUTEX_UNLOCK_PI]: unlock,
};

export const futexCalls: CallTable = {
  futex(call) {
    const operation = call.int(1) & ~(FUTEX_PRIVATE_FLAG | FUTEX_CLOCK_REALTIME);
    return (operations[operation] ?? unsupported(call, `futex with operation ${operation}`, 'ENOSYS'))(call);
  },
  set_tid_address(call) {
    call.thread.clearTidAddress = call.pointer(0);
    return call.thread.tid;
  },
  set_robust_list(call) {
    call.kernel.get(Futexes).robustLists.set(call.thread, call.pointer(0));
    return 0;
  },
  get_robust_list(call) {
    if (call.int(0) !== 0 && call.int(0) !== call.thread.tid) return -errno.EPERM;
    call.memory.set(call.pointer(1), i64, call.kernel.get(Futexes).robustLists.get(call.thread) ?? 0);
    call.memory.set(call.pointer(2), i64, robustListHead.size);
    return 0;
  },
  futex_waitv: 'ENOSYS',
  futex_wait: 'ENOSYS',
  futex_wake: 'ENOSYS',
  futex_requeue: 'ENOSYS',
};

function futexAt(call: Call, index: number): Futex {
  if (call.pointer(index) % i32.alignment !== 0) fail('EINVAL');
  return new Futex(call.thread, call.pointer(index), (call.int(1) & FUTEX_PRIVATE_FLAG) !== 0);
}

function relativeTimeout(call: Call): Deadline {
  const deadlineNs = deadlineAfter(call, call.pointer(3));
  return () => deadlineNs;
}

function absoluteTimeout(call: Call, defaultKind: ClockKind = 'monotonic'): Deadline {
  const kind = call.int(1) & FUTEX_CLOCK_REALTIME ? 'wall' : defaultKind;
  const end = call.pointer(3) === 0 ? undefined : call.memory.get(call.pointer(3), timespec);
  return () => end && deadlineAt(call.kernel.clock, kind, end);
}

function waitIfUnchanged(call: Call, bitset: number, deadline: Deadline): Result | Blocking<Result> {
  const futex = futexAt(call, 0);
  if (futex.value !== call.int(2)) return -errno.EAGAIN;
  return wait(call, futex, bitset, deadline, call.pointer(3) === 0 ? 'restart' : 'eintr');
}

function* wait(
  call: Call,
  futex: Futex,
  bitset: number,
  deadline: Deadline,
  interruption: Wait['interruption'],
): Blocking<Result> {
  const futexes = call.kernel.get(Futexes);
  const waiter = { thread: call.thread, futex, bitset, queue: new WaitQueue() };
  const queues = [waiter.queue, call.kernel.get(ClockJumps).queue];
  futexes.add(waiter);
  try {
    for (;;) {
      const wakeup = yield { queues, deadlineNs: deadline(), interruption };
      // The waker has counted this thread, even if a timeout or a signal came first.
      if (!futexes.has(waiter)) return 0;
      if (wakeup !== 'woken') return wakeup === 'timeout' ? -errno.ETIMEDOUT : -errno.EINTR;
    }
  } finally {
    futexes.remove(waiter);
  }
}

function wake(call: Call, bitset: number): Result {
  return call.kernel.get(Futexes).wake(futexAt(call, 0), Math.max(1, call.int(2)), bitset);
}

function requeue(call: Call): Result {
  if (call.int(2) < 0 || call.int(3) < 0) return -errno.EINVAL;
  const futexes = call.kernel.get(Futexes);
  const woken = futexes.wake(futexAt(call, 0), call.int(2));
  const moved = futexes.waitersOf(futexAt(call, 0), call.int(3));
  const target = futexAt(call, 4);
  for (const waiter of moved) {
    futexes.remove(waiter);
    waiter.futex = target;
    futexes.add(waiter);
  }
  return woken + moved.length;
}

/**
 * `FUTEX_WAKE_OP`. From its highest bit, the last argument has 4 bits each for operation and comparison, and 12 for
 * each of their operands.
 */
function changeAndWake(call: Call): Result {
  const encoded = call.int(5);
  const argument = (encoded << 8) >> 20;
  const operand = encoded & FUTEX_OP_OPARG_SHIFT ? 1 << argument : argument;
  const bound = (encoded << 20) >> 20;
  const second = futexAt(call, 4);
  const old = second.value;
  const results = [operand, old + operand, old | operand, old & ~operand, old ^ operand];
  const comparisons = [old === bound, old !== bound, old < bound, old <= bound, old > bound, old >= bound];
  second.value = results[(encoded >> 28) & 0x7] ?? fail('ENOSYS');
  const wakesSecond = comparisons[(encoded >> 24) & 0xf] ?? fail('ENOSYS');
  const woken = wake(call, FUTEX_BITSET_MATCH_ANY);
  return wakesSecond ? woken + call.kernel.get(Futexes).wake(second, Math.max(1, call.int(3))) : woken;
}

/** Always sets `FUTEX_WAITERS`, which makes the owner unlock through the kernel. */
function tryLock(call: Call): boolean {
  const futex = futexAt(call, 0);
  const { value } = futex;
  const owner = value & FUTEX_TID_MASK;
  if (owner === call.thread.tid) fail('EDEADLK');
  futex.value = (value & FUTEX_OWNER_DIED) | FUTEX_WAITERS | (owner || call.thread.tid);
  return owner === 0;
}

/** The call never fails with `EINTR`, so signal handlers wait for its end. */
function* lock(call: Call, deadline: Deadline): Blocking<Result> {
  while (!tryLock(call)) {
    const result = yield* wait(call, futexAt(call, 0), FUTEX_BITSET_MATCH_ANY, deadline, 'none');
    if (result < 0) return result;
  }
  return 0;
}

function unlock(call: Call): Result {
  const futex = futexAt(call, 0);
  if ((futex.value & FUTEX_TID_MASK) !== call.thread.tid) return -errno.EPERM;
  futex.value = 0;
  call.kernel.get(Futexes).wake(futex, 1);
  return 0;
}
