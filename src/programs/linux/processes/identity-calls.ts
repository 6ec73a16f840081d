/** Ids of processes, process groups and sessions. */
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { errno, fail } from '../kernel/errno.ts';
import type { LinuxProcess } from '../kernel/kernel.ts';
import { ProcessTree } from './process-tree.ts';

export const identityCalls: CallTable = {
  getpid: 'passed',
  gettid: 'passed',
  getppid: (call) => call.process.parentId,
  getpgrp: (call) => call.kernel.get(ProcessTree).of(call.process).groupId,
  getpgid: (call) => call.kernel.get(ProcessTree).of(targetProcess(call)).groupId,
  getsid: (call) => call.kernel.get(ProcessTree).of(targetProcess(call)).sessionId,
  setpgid,
  setsid,
};

/**
 * For a machine whose program is process 1. The real process 1 is always the sandbox's stub, so the real kernel would
 * answer 2. Other machines save these ptrace stops.
 */
export const emulatedIdCalls: CallTable = {
  getpid: (call) => call.process.pid,
  gettid: (call) => call.thread.tid,
};

/** The process that the first argument names. 0 is the caller. */
export function targetProcess(call: Call): LinuxProcess {
  const pid = call.int(0) || call.process.pid;
  if (pid < 0) fail('ESRCH');
  if (pid === call.kernel.init?.pid) return call.kernel.init;
  return call.kernel.get(ProcessTree).select(call.process, pid)[0] ?? fail('ESRCH');
}

/** setpgid(2) */
function setpgid(call: Call): Result {
  const tree = call.kernel.get(ProcessTree);
  const target = targetProcess(call);
  const groupId = call.int(1) || target.pid;
  const { sessionId } = tree.of(call.process);
  const isInSession = (process: LinuxProcess) => tree.of(process).sessionId === sessionId;
  if (groupId < 0) return -errno.EINVAL;
  if (target !== call.process && target.parent !== call.process) return -errno.ESRCH;
  if (!isInSession(target) || sessionId === target.pid) return -errno.EPERM;
  if (groupId !== target.pid && !tree.group(groupId).some(isInSession)) return -errno.EPERM;
  tree.of(target).groupId = groupId;
  return 0;
}

/** setsid(2) */
function setsid({ kernel, process }: Call): Result {
  const tree = kernel.get(ProcessTree);
  if (tree.group(process.pid).length > 0) return -errno.EPERM;
  tree.of(process).groupId = process.pid;
  tree.of(process).sessionId = process.pid;
  return process.pid;
}
