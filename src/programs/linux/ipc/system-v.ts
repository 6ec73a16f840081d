/**
 * sysvipc(7). The objects live in the real kernel, in the program's own IPC namespace, so they end with the program.
 * The simulator only emulates blocking, and hides real timestamps.
 */
import { exceedsMemory } from '../../machine/memory-limit.ts';
import type { Call, CallTable, Handler, Result } from '../kernel/call.ts';
import { errno, ProgramViolation } from '../kernel/errno.ts';
import type { Subsystem } from '../kernel/kernel.ts';
import { array, type CValue, chars, encode, i16, i32, i64, struct, timespec, u16 } from '../kernel/struct.ts';
import { type Blocking, WaitQueue } from '../kernel/wait.ts';
import { processor } from '../processor/index.ts';
import { deadlineAfter } from '../time/time-values.ts';
import { maxMemoryMbOf } from '../tracer/watchdog.ts';

const IPC_STAT = 2;
const GETVAL = 12;
const MSG_STAT = 11;
const MSG_STAT_ANY = 13;
const SHM_STAT = 13;
const SHM_INFO = 14;
const SHM_STAT_ANY = 15;
const SEM_STAT = 18;
const SEM_STAT_ANY = 20;
const IPC_NOWAIT = 0o4000;

const shmInfo = struct({ segments: i32, totalPages: i64, residentPages: i64, rest: chars(24) });
const sembuf = struct({ index: u16, change: i16, flags: u16 });
type SemaphoreOperation = CValue<typeof sembuf>;

export const systemVCalls: CallTable = {
  shmget,
  shmat: 'passed',
  shmdt: 'passed',
  shmctl: control(1, [IPC_STAT, SHM_STAT, SHM_STAT_ANY], { offset: 56, size: 24 }),
  semget: 'passed',
  semctl: control(2, [IPC_STAT, SEM_STAT, SEM_STAT_ANY], { offset: 48, size: processor.semaphoreTimesBytes }),
  semop: (call) => semop(call, undefined),
  semtimedop: (call) => semop(call, deadlineAfter(call, call.pointer(3))),
  msgget: 'passed',
  msgctl: control(1, [IPC_STAT, MSG_STAT, MSG_STAT_ANY], { offset: 48, size: 24 }),
  msgsnd: msgop(3),
  msgrcv: msgop(4),
  mq_open: 'ENOSYS',
  mq_unlink: 'ENOSYS',
};

export class SystemV implements Subsystem {
  readonly changes = new WaitQueue();

  /** `SEM_UNDO` may have released a semaphore. */
  onProcessExit(): void {
    this.changes.wake();
  }
}

/** shmget(2). A detached segment belongs to no process, so the periodic check of the processes' memory misses it. */
function shmget(call: Call): Result {
  const id = call.runInRealKernel();
  const info = Buffer.alloc(shmInfo.size);
  call.injectSyscall('shmctl', 0, SHM_INFO, info);
  const maxMemoryMb = maxMemoryMbOf(call.kernel);
  if (shmInfo.decode(info).residentPages * processor.pageBytes <= maxMemoryMb * 2 ** 20) return id;
  throw new ProgramViolation('limit-exceeded', exceedsMemory(maxMemoryMb));
}

/** shmctl(2), semctl(2) and msgctl(2). The buffer follows the command. `times` is the place of its timestamps. */
function control(
  commandIndex: number,
  statCommands: readonly number[],
  times: { offset: number; size: number },
): Handler {
  return (call) => {
    const result = call.runInRealKernel();
    if (result >= 0 && statCommands.includes(call.int(commandIndex))) {
      call.memory.write(call.pointer(commandIndex + 1) + times.offset, Buffer.alloc(times.size));
    }
    call.kernel.get(SystemV).changes.wake();
    return result;
  };
}

/** semop(2) */
function semop(call: Call, deadlineNs: number | undefined): Blocking<Result> {
  const operations = call.memory.get(call.pointer(1), array(sembuf, call.uint(2)));
  const attempt = () =>
    call.injectSyscall('semtimedop', call.int(0), call.pointer(1), call.uint(2), encode(timespec, {}));
  const mayWait = () => !operations.some(hasNoWait) || !hasNoWait(firstBlockedOperation(call, operations));
  return retry(call, attempt, mayWait, { deadlineNs, isInterruptedByStop: true });
}

function hasNoWait(operation: SemaphoreOperation | undefined): boolean {
  return operation !== undefined && (operation.flags & IPC_NOWAIT) !== 0;
}

/** Each operation sees the changes of the earlier ones. */
function firstBlockedOperation(call: Call, operations: readonly SemaphoreOperation[]): SemaphoreOperation | undefined {
  const values = new Map<number, number>();
  for (const operation of operations) {
    const { index, change } = operation;
    const value = values.get(index) ?? call.injectSyscall('semctl', call.int(0), index, GETVAL);
    if (change === 0 ? value !== 0 : value + change < 0) return operation;
    values.set(index, value + change);
  }
  return undefined;
}

/** msgop(2). The flags are the last argument. */
function msgop(flagsIndex: number): Handler {
  return (call) => {
    const flags = call.int(flagsIndex);
    const others = Array.from({ length: flagsIndex }, (_, index) => call.bigint(index));
    return retry(
      call,
      () => call.injectSyscall(call.name, ...others, flags | IPC_NOWAIT),
      () => !(flags & IPC_NOWAIT),
    );
  };
}

function* retry(
  call: Call,
  attempt: () => Result,
  mayWait: () => boolean,
  { deadlineNs, isInterruptedByStop = false }: { deadlineNs?: number | undefined; isInterruptedByStop?: boolean } = {},
): Blocking<Result> {
  const { changes } = call.kernel.get(SystemV);
  let result = attempt();
  while (result === -errno.EAGAIN || result === -errno.ENOMSG) {
    if (!mayWait() || (deadlineNs !== undefined && deadlineNs <= call.kernel.clock.nowNs)) return result;
    const wakeup = yield { queues: [changes], deadlineNs, interruption: 'eintr', isInterruptedByStop };
    if (wakeup === 'signal' || wakeup === 'stop') return -errno.EINTR;
    result = attempt();
    if (result === -errno.EINVAL) return -errno.EIDRM;
  }
  changes.wake();
  return result;
}
