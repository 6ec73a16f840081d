/** Waiting for children. */
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { errno, fail } from '../kernel/errno.ts';
import type { LinuxProcess } from '../kernel/kernel.ts';
import { encode, i32 } from '../kernel/struct.ts';
import type { Blocking } from '../kernel/wait.ts';
import { siginfo } from '../signals/signal.ts';
import { signalsOf } from '../signals/signals.ts';
import { rusage } from '../time/time-values.ts';
import {
  CLD_CONTINUED,
  CLD_EXITED,
  CLD_KILLED,
  CLD_STOPPED,
  childInfo,
  isZombie,
  ProcessTree,
  type StateChange,
  stateChange,
} from './process-tree.ts';

const WNOHANG = 0x1;
const WSTOPPED = 0x2;
const WEXITED = 0x4;
const WCONTINUED = 0x8;
const WNOWAIT = 0x100_0000;

const P_ALL = 0;
const P_PID = 1;
const P_PGID = 2;

const optionFor = {
  [CLD_EXITED]: WEXITED,
  [CLD_KILLED]: WEXITED,
  [CLD_STOPPED]: WSTOPPED,
  [CLD_CONTINUED]: WCONTINUED,
};

export const waitCalls: CallTable = {
  wait4,
  waitid,
  // Runtimes probe for these, and fall back to SIGCHLD and kill(2).
  pidfd_open: 'ENOSYS',
  pidfd_send_signal: 'ENOSYS',
  pidfd_getfd: 'ENOSYS',
};

/** wait4(2) */
function* wait4(call: Call): Blocking<Result> {
  const found = yield* waitForChild(call, (tree) => tree.select(call.process, call.int(0)), call.int(2) | WEXITED);
  if (found === undefined) return 0;
  if (call.pointer(1) !== 0) call.memory.set(call.pointer(1), i32, statusWord(found.change));
  if (call.pointer(3) !== 0) call.memory.set(call.pointer(3), rusage, {});
  return found.child.pid;
}

/** waitid(2) */
function* waitid(call: Call): Blocking<Result> {
  const idType = call.int(0);
  const id = call.int(1);
  const options = call.int(3);
  const isValidId = { [P_ALL]: true, [P_PID]: id > 0, [P_PGID]: id >= 0 }[idType];
  if (!isValidId || !(options & (WEXITED | WSTOPPED | WCONTINUED))) return -errno.EINVAL;
  const select = (tree: ProcessTree) =>
    idType === P_PGID && id > 0 ? tree.group(id) : tree.select(call.process, idType === P_ALL ? -1 : id);
  const found = yield* waitForChild(call, select, options);
  const info = found === undefined ? encode(siginfo, {}) : childInfo(found.child, found.change);
  if (call.pointer(2) !== 0) call.memory.write(call.pointer(2), info);
  if (call.pointer(4) !== 0) call.memory.set(call.pointer(4), rusage, {});
  return 0;
}

function* waitForChild(
  { kernel, process }: Call,
  select: (tree: ProcessTree) => readonly LinuxProcess[],
  options: number,
): Blocking<{ child: LinuxProcess; change: StateChange } | undefined> {
  const tree = kernel.get(ProcessTree);
  for (;;) {
    const children = select(tree).filter((child) => child.parent === process);
    if (children.length === 0) fail('ECHILD');
    for (const child of children) {
      const change = stateChange(child);
      if (change === undefined || !(options & optionFor[change.code])) continue;
      if (options & WNOWAIT) return { child, change };
      if (isZombie(child)) tree.reap(child);
      signalsOf(child).jobControlSignal = undefined;
      return { child, change };
    }
    if (options & WNOHANG) return undefined;
    if ((yield { queues: [tree.of(process).childChanges], interruption: 'restart' }) === 'signal') fail('EINTR');
  }
}

/** The encoding that the macros of wait(2) read. */
function statusWord({ code, status }: StateChange): number {
  return {
    [CLD_EXITED]: status << 8,
    [CLD_KILLED]: status,
    [CLD_STOPPED]: (status << 8) | 0x7f,
    [CLD_CONTINUED]: 0xffff,
  }[code];
}
