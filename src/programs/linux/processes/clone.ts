/** The start and the end of threads and processes. */
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { errno } from '../kernel/errno.ts';
import { unsupported } from '../kernel/unsupported.ts';
import type { Blocking } from '../kernel/wait.ts';
import { processor } from '../processor/index.ts';
import { SIGCHLD } from '../tracer/ptrace.ts';
import { ForkBackoff } from './fork-backoff.ts';
import { ProcessTable } from './process-table.ts';

const CSIGNAL = 0xff;
const CLONE_VM = 0x100;
const CLONE_FS = 0x200;
const CLONE_FILES = 0x400;
const CLONE_SIGHAND = 0x800;
const CLONE_VFORK = 0x4000;
const CLONE_PARENT = 0x8000;
const CLONE_THREAD = 0x10000;
const CLONE_SYSVSEM = 0x40000;
const CLONE_SETTLS = 0x80000;
const CLONE_PARENT_SETTID = 0x100000;
const CLONE_CHILD_CLEARTID = 0x200000;
const CLONE_DETACHED = 0x400000;
const CLONE_CHILD_SETTID = 0x1000000;
/** All `CLONE_NEW*` */
const namespaceFlags = 0x7e020000;

const threadFlags = CLONE_THREAD | CLONE_FS | CLONE_FILES | CLONE_SIGHAND;
const optionalFlags =
  CSIGNAL |
  CLONE_VM |
  CLONE_SYSVSEM |
  CLONE_SETTLS |
  CLONE_PARENT_SETTID |
  CLONE_CHILD_CLEARTID |
  CLONE_DETACHED |
  CLONE_CHILD_SETTID;

/**
 * clone(2), fork(2) and vfork(2). Threads share descriptors, working directory and signal handlers; processes share
 * none of them.
 */
function* clone(call: Call, flags: number, stack: number): Blocking<Result> {
  if (flags & namespaceFlags) return -errno.EPERM;
  if (![0, CLONE_VFORK, threadFlags].includes(flags & ~optionalFlags))
    unsupported(call, `clone with the flags 0x${flags.toString(16)}`, 'EPERM');
  const { thread, process } = call;
  const isThread = (flags & CLONE_THREAD) !== 0;
  if (!isThread) yield* call.kernel.get(ForkBackoff).wait();
  // The real kernel runs the injected call. The other arguments stay in their registers.
  const id = call.injectSyscall('clone', (flags & ~(CLONE_VFORK | CLONE_CHILD_CLEARTID)) | CLONE_PARENT, stack);
  if (id < 0) return id;
  const table = call.kernel.get(ProcessTable);
  const tracee = thread.tracee.takeChild(isThread);
  const child = isThread
    ? table.addThread(process, id, tracee, thread)
    : table.addProcess(id, tracee, thread, (flags & CLONE_VM) !== 0);
  if (flags & CLONE_CHILD_CLEARTID) child.clearTidAddress = call.pointer(processor.childTidArgument);
  const { addressSpace } = child.process;
  while (flags & CLONE_VFORK && child.process.addressSpace === addressSpace)
    yield { queues: [table.addressSpaceReleased], interruption: 'none' };
  return id;
}

const statusOf = (call: Call) => ({ code: call.int(0) & 0xff });

export const cloneCalls: CallTable = {
  clone: (call) => clone(call, call.int(0), call.pointer(1)),
  fork: (call) => clone(call, SIGCHLD, 0),
  vfork: (call) => clone(call, CLONE_VM | CLONE_VFORK | SIGCHLD, 0),
  // C libraries fall back to clone(2).
  clone3: 'ENOSYS',
  // The real kernel would write the number of the real processor into the thread's memory.
  rseq: 'ENOSYS',
  arch_prctl: 'passed',
  /** _exit(2) */
  exit(call) {
    call.kernel.get(ProcessTable).exitThread(call.thread, statusOf(call));
    return 0;
  },
  /** exit_group(2) */
  exit_group(call) {
    call.kernel.terminate(call.process, statusOf(call));
    return 0;
  },
};
