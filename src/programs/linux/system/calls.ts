/** System information, randomness, anonymous memory, and the calls that a container forbids. */
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { errno } from '../kernel/errno.ts';
import { array, chars, i64, struct, u16, u32 } from '../kernel/struct.ts';
import { processor } from '../processor/index.ts';
import { secondNs } from '../time/time-values.ts';
import { freeMemoryBytes, kernelRelease, kernelVersion, totalMemoryBytes } from './hardware.ts';

/** `GRND_NONBLOCK`, `GRND_RANDOM` and `GRND_INSECURE` */
const randomFlags = 0x7;
const maxRandomBytes = 2 ** 25 - 1;

const name = chars(65);
const utsname = struct({ system: name, node: name, release: name, version: name, machine: name, domain: name });
const systemInfo = struct({
  uptimeSeconds: i64,
  loads: array(i64, 3),
  totalMemory: i64,
  freeMemory: i64,
  sharedMemory: i64,
  bufferMemory: i64,
  swap: array(i64, 2),
  processes: u16,
  highMemory: array(i64, 2),
  unitBytes: u32,
});

export const miscCalls: CallTable = {
  uname,
  sysinfo,
  getrandom,

  brk: 'passed',
  munmap: 'passed',
  mremap: 'passed',
  mprotect: 'passed',
  madvise: 'passed',
  membarrier: 'passed',
  mincore,
  // The machine has no swap, so all memory counts as locked.
  mlock: () => 0,
  mlock2: () => 0,
  mlockall: () => 0,
  munlock: () => 0,
  munlockall: () => 0,
  // The machine has neither NUMA nor protection keys.
  get_mempolicy: 'ENOSYS',
  set_mempolicy: 'ENOSYS',
  mbind: 'ENOSYS',
  migrate_pages: 'ENOSYS',
  move_pages: 'ENOSYS',
  pkey_alloc: 'ENOSPC',
  pkey_free: 'EINVAL',
  pkey_mprotect: 'ENOSYS',
  memfd_secret: 'ENOSYS',
  mseal: 'ENOSYS',
  // The machine has no asynchronous I/O. Programs probe for it, and fall back to threads.
  io_setup: 'ENOSYS',
  io_uring_setup: 'ENOSYS',
  // The kernel is built without Landlock.
  landlock_create_ruleset: 'ENOSYS',

  sethostname: 'EPERM',
  setdomainname: 'EPERM',
  syslog: 'EPERM',
  bpf: 'EPERM',
  perf_event_open: 'EPERM',
  userfaultfd: 'EPERM',
  add_key: 'EPERM',
  request_key: 'EPERM',
  keyctl: 'EPERM',
};

/** uname(2) */
function uname(call: Call): Result {
  call.memory.set(call.pointer(0), utsname, {
    system: 'Linux',
    node: call.kernel.processSpec.hostName,
    release: kernelRelease,
    version: kernelVersion,
    machine: processor.names.machine,
    domain: '(none)',
  });
  return 0;
}

/** sysinfo(2) */
function sysinfo(call: Call): Result {
  call.memory.set(call.pointer(0), systemInfo, {
    uptimeSeconds: Math.ceil(call.kernel.clock.nowNs / secondNs),
    totalMemory: totalMemoryBytes,
    freeMemory: freeMemoryBytes,
    processes: call.kernel.processes.size,
    unitBytes: 1,
  });
  return 0;
}

/** getrandom(2) */
function getrandom(call: Call): Result {
  if (call.int(2) & ~randomFlags) return -errno.EINVAL;
  const length = Math.min(call.uint(1), maxRandomBytes);
  if (length > 0) call.memory.write(call.pointer(0), call.kernel.randomBytes(length));
  return length;
}

/** mincore(2). Every mapped page counts as resident. */
function mincore(call: Call): Result {
  const result = call.runInRealKernel();
  if (result === 0) call.memory.write(call.pointer(2), Buffer.alloc(Math.ceil(call.long(1) / processor.pageBytes), 1));
  return result;
}
