/** The system calls that send, block, catch and await signals. */

import { defined } from '../../../base/assert.ts';
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { errno, fail } from '../kernel/errno.ts';
import type { LinuxProcess } from '../kernel/kernel.ts';
import { encode, u64 } from '../kernel/struct.ts';
import type { Blocking } from '../kernel/wait.ts';
import { ProcessTree } from '../processes/process-tree.ts';
import { deadlineAfter } from '../time/time-values.ts';
import {
  isSignal,
  maskHas,
  SI_TKILL,
  SIG_IGN,
  SIGCHLD,
  sigaction,
  siginfo,
  siginfoFrom,
  unblockable,
} from './signal.ts';
import { signalfd } from './signalfd.ts';
import { readSignalMask, Signals, signalsOf, withSignalMask } from './signals.ts';

const SIG_BLOCK = 0;
const SIG_UNBLOCK = 1;
const SIG_SETMASK = 2;

export const signalCalls: CallTable = {
  rt_sigaction: changeAction,
  rt_sigprocmask: changeMask,
  rt_sigreturn: sigreturn,
  rt_sigpending: sigpending,
  sigaltstack: 'passed',
  signalfd: (call) => signalfd(call, 0),
  signalfd4: (call) => signalfd(call, call.int(3)),
  pause,
  rt_sigsuspend: (call) => withSignalMask(call, readSignalMask(call, call.pointer(0), call.long(1)), pause()),
  rt_sigtimedwait: sigtimedwait,
  kill: (call) => kill(call, siginfoFrom(call.process, signalArgument(call, 1))),
  tkill: (call) => tgkill(call, undefined, call.int(0), siginfoFrom(call.process, signalArgument(call, 1), SI_TKILL)),
  tgkill: (call) =>
    tgkill(call, call.int(0), call.int(1), siginfoFrom(call.process, signalArgument(call, 2), SI_TKILL)),
  rt_sigqueueinfo: (call) => (call.int(0) > 0 ? kill(call, queuedInfo(call, 1)) : -errno.ESRCH),
  rt_tgsigqueueinfo: (call) => tgkill(call, call.int(0), call.int(1), queuedInfo(call, 2)),
};

/** sigaction(2). Only an action with a handler is also set in the real kernel, which builds the signal frames. */
function changeAction(call: Call): Result {
  const signal = call.int(0);
  if (!isSignal(signal) || call.long(3) !== u64.size) return -errno.EINVAL;
  const signals = signalsOf(call.process);
  const previous = signals.action(signal);
  if (call.pointer(1) !== 0) {
    if (maskHas(unblockable, signal)) return -errno.EINVAL;
    const action = call.memory.get(call.pointer(1), sigaction);
    if (action.handler > SIG_IGN) call.runInRealKernel();
    signals.setAction(signal, action);
  }
  if (call.pointer(2) !== 0) call.memory.set(call.pointer(2), sigaction, previous);
  return 0;
}

/** sigprocmask(2) */
function changeMask(call: Call): Result {
  const signals = signalsOf(call.process);
  const previous = signals.mask(call.thread);
  if (call.pointer(1) !== 0) {
    const given = readSignalMask(call, call.pointer(1), call.long(3));
    const masks = { [SIG_BLOCK]: previous | given, [SIG_UNBLOCK]: previous & ~given, [SIG_SETMASK]: given };
    signals.setMask(call.thread, masks[call.int(0) as keyof typeof masks] ?? fail('EINVAL'));
  }
  if (call.pointer(2) !== 0) call.memory.set(call.pointer(2), u64, previous);
  return 0;
}

/** sigreturn(2). The real kernel takes the mask from the frame, where the handler may have changed it. */
function sigreturn(call: Call): Result {
  const { thread } = call;
  const result = thread.tracee.returnFromHandler();
  const mask = thread.tracee.signalMask;
  if (mask !== 0n) thread.tracee.signalMask = 0n;
  signalsOf(call.process).setMask(thread, mask);
  return result;
}

/** sigpending(2) */
function sigpending(call: Call): Result {
  const signals = signalsOf(call.process);
  call.memory.set(call.pointer(0), u64, signals.pendingMask(call.thread) & signals.mask(call.thread));
  return 0;
}

/** pause(2) and sigsuspend(2) */
function* pause(): Blocking<Result> {
  yield { queues: [], interruption: 'eintr' };
  return -errno.EINTR;
}

/** sigtimedwait(2). The awaited signals are blocked meanwhile, so that no handler takes them. */
function sigtimedwait(call: Call): Blocking<Result> {
  const awaited = readSignalMask(call, call.pointer(0), call.long(3));
  return withSignalMask(call, signalsOf(call.process).mask(call.thread) | awaited, takeSignal(call, awaited));
}

function* takeSignal(call: Call, awaited: bigint): Blocking<Result> {
  const deadlineNs = deadlineAfter(call, call.pointer(2));
  for (;;) {
    const info = signalsOf(call.process).take(call.thread, awaited);
    if (info !== undefined) {
      if (call.pointer(1) !== 0) call.memory.write(call.pointer(1), info);
      return siginfo.decode(info).signal;
    }
    const queues = [call.kernel.get(Signals).arrivals];
    const wakeup = yield { queues, deadlineNs, interruption: 'eintr', isInterruptedByStop: true };
    if (wakeup !== 'woken') return wakeup === 'timeout' ? -errno.EAGAIN : -errno.EINTR;
  }
}

/** kill(2) */
function kill(call: Call, info: Buffer): Result {
  const pid = call.int(0);
  const { init } = call.kernel;
  if (pid === init?.pid) return signalInit(init, siginfo.decode(info).signal);
  const targets = call.kernel.get(ProcessTree).select(call.process, pid);
  for (const target of targets) signalsOf(target).send(info);
  return targets.length > 0 ? 0 : -errno.ESRCH;
}

/** Like tini, the init forwards each signal that it can catch to the program. */
function signalInit(init: LinuxProcess, signal: number): Result {
  const [program] = init.kernel.processes.values();
  if (signal !== 0 && signal !== SIGCHLD && !maskHas(unblockable, signal))
    signalsOf(defined(program, 'the first process')).send(siginfoFrom(init, signal));
  return 0;
}

/** tgkill(2) */
function tgkill(call: Call, pid: number | undefined, tid: number, info: Buffer): Result {
  if (tid <= 0) return -errno.EINVAL;
  const thread = call.kernel.get(ProcessTree).thread(tid);
  if (thread === undefined || (pid !== undefined && pid !== thread.process.pid)) return -errno.ESRCH;
  signalsOf(thread.process).send(info, thread);
  return 0;
}

/** rt_sigqueueinfo(2): the argument at `index` is the signal, and the next one points to the rest. */
function queuedInfo(call: Call, index: number): Buffer {
  return encode(siginfo, { ...call.memory.get(call.pointer(index + 1), siginfo), signal: signalArgument(call, index) });
}

/** Signal 0 only tests whether the target exists. */
function signalArgument(call: Call, index: number): number {
  const signal = call.int(index);
  return signal === 0 || isSignal(signal) ? signal : fail('EINVAL');
}
