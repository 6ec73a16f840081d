/** Linux on arm64. */
import { existsSync, readFileSync } from 'node:fs';
import { defined } from '../../../base/assert.ts';
import { CallFailure } from '../kernel/errno.ts';
import { array, chars, encode, i32, i64, struct, timespec, u32, u64 } from '../kernel/struct.ts';
import { libc, pointerTo } from '../tracer/libc.ts';
import { PTRACE, request, SIGILL, SIGSEGV, SIGTRAP } from '../tracer/ptrace.ts';
import {
  baseOf,
  effectsOf,
  field,
  instructionBytes,
  instructionKind,
  instructionWordOf,
  isLoadExclusive,
  isStoreExclusive,
  matches,
  registerValue,
  zeroRegister,
} from './arm64-decoder.ts';
import {
  clockOffset,
  clockReadNs,
  numberCalls,
  PR_SET_TSC,
  PR_TSC_SIGSEGV,
  type Processor,
  type ProcessorThread,
  type ProcessorTracee,
  readCounter,
  sharedAddress,
} from './processor.ts';

/** In the order of include/uapi/asm-generic/unistd.h. */
const callNumbers = numberCalls({
  0: `
    io_setup io_destroy io_submit io_cancel io_getevents setxattr lsetxattr fsetxattr getxattr lgetxattr fgetxattr
    listxattr llistxattr flistxattr removexattr lremovexattr fremovexattr getcwd lookup_dcookie eventfd2 epoll_create1
    epoll_ctl epoll_pwait dup dup3 fcntl inotify_init1 inotify_add_watch inotify_rm_watch ioctl ioprio_set ioprio_get
    flock mknodat mkdirat unlinkat symlinkat linkat renameat umount2 mount pivot_root nfsservctl statfs fstatfs
    truncate ftruncate fallocate faccessat chdir fchdir chroot fchmod fchmodat fchownat fchown openat close vhangup
    pipe2 quotactl getdents64 lseek read write readv writev pread64 pwrite64 preadv pwritev sendfile pselect6 ppoll
    signalfd4 vmsplice splice tee readlinkat newfstatat fstat sync fsync fdatasync sync_file_range timerfd_create
    timerfd_settime timerfd_gettime utimensat acct capget capset personality exit exit_group waitid set_tid_address
    unshare futex set_robust_list get_robust_list nanosleep getitimer setitimer kexec_load init_module delete_module
    timer_create timer_gettime timer_getoverrun timer_settime timer_delete clock_settime clock_gettime clock_getres
    clock_nanosleep syslog ptrace sched_setparam sched_setscheduler sched_getscheduler sched_getparam
    sched_setaffinity sched_getaffinity sched_yield sched_get_priority_max sched_get_priority_min
    sched_rr_get_interval restart_syscall kill tkill tgkill sigaltstack rt_sigsuspend rt_sigaction rt_sigprocmask
    rt_sigpending rt_sigtimedwait rt_sigqueueinfo rt_sigreturn setpriority getpriority reboot setregid setgid setreuid
    setuid setresuid getresuid setresgid getresgid setfsuid setfsgid times setpgid getpgid getsid setsid getgroups
    setgroups uname sethostname setdomainname getrlimit setrlimit getrusage umask prctl getcpu gettimeofday
    settimeofday adjtimex getpid getppid getuid geteuid getgid getegid gettid sysinfo mq_open mq_unlink mq_timedsend
    mq_timedreceive mq_notify mq_getsetattr msgget msgctl msgrcv msgsnd semget semctl semtimedop semop shmget shmctl
    shmat shmdt socket socketpair bind listen accept connect getsockname getpeername sendto recvfrom setsockopt
    getsockopt shutdown sendmsg recvmsg readahead brk munmap mremap add_key request_key keyctl clone execve mmap
    fadvise64 swapon swapoff mprotect msync mlock munlock mlockall munlockall mincore madvise remap_file_pages mbind
    get_mempolicy set_mempolicy migrate_pages move_pages rt_tgsigqueueinfo perf_event_open accept4 recvmmsg`,
  260: `
    wait4 prlimit64 fanotify_init fanotify_mark name_to_handle_at open_by_handle_at clock_adjtime syncfs setns
    sendmmsg process_vm_readv process_vm_writev kcmp finit_module sched_setattr sched_getattr renameat2 seccomp
    getrandom memfd_create bpf execveat userfaultfd membarrier mlock2 copy_file_range preadv2 pwritev2 pkey_mprotect
    pkey_alloc pkey_free statx io_pgetevents rseq kexec_file_load`,
});

const x = (register: number) => 8 * register;

const registers = {
  size: 272,
  arguments: [x(0), x(1), x(2), x(3), x(4), x(5)],
  nextCall: x(8),
  currentCall: x(8),
  result: x(0),
  stack: 248,
  instruction: 256,
  flags: 264,
  setByClone: [x(0), 248],
} as const;

/** `PSTATE.SS` */
const stepFlag = 1 << 21;

const NT_PRSTATUS = 1;
const NT_PRFPREG = 2;
const NT_ARM_HW_BREAK = 0x402;
const NT_ARM_SYSTEM_CALL = 0x404;

const vectorRegisters = Buffer.alloc(528);
const noCall = Buffer.alloc(i32.size, 0xff);
const iovec = Buffer.alloc(2 * i64.size);

function iovecOf(address: number, size: number): Buffer {
  i64.encodeInto(iovec, 0, address);
  i64.encodeInto(iovec, i64.size, size);
  return iovec;
}

/** `struct user_hwdebug_state`, with one breakpoint. */
const debugState = struct({ info: i64, address: i64, control: u32 });
const debugRegisters = Buffer.alloc(debugState.size);
/** Four bytes, in user space. The lowest bit enables it. */
const breakpointControl = (0xf << 5) | (2 << 1);

function code(...instructions: readonly number[]): Buffer {
  return encode(array(u32, instructions.length), instructions);
}

const svc = 0xd400_0001;
const ret = 0xd65f_03c0;
const mov = (register: number, value: number) => 0xd280_0000 + (value << 5) + register;
const movHigh = (register: number, value: number) => 0xd2a0_0000 + ((value >>> 16) << 5) + register;
const movkLow = (register: number, value: number) => 0xf280_0000 + ((value & 0xffff) << 5) + register;
const call = (name: string) => [mov(8, defined(callNumbers.get(name), `the system call ${name}`)), svc];

/** Relative branches depend on the offsets. */
const sharedCode = {
  /** Reads clock w9: seconds into x10, nanoseconds into x11. Continues at x17. */
  now: {
    offset: 0,
    bytes: code(
      ...[movHigh(12, sharedAddress), movkLow(12, clockOffset)],
      ...[0xa941_b98d, 0x9100_03ef, 0xa901_b58f], // x14 = the stack pointer of the read before the last; store this one
      ...[0x2945_2d8a, 0xeb0f_01df, 0x1a8a_17ea, 0xb900_298a], // w10 = [loop reads] = x14 == sp ? [loop reads] + 1 : 0
      ...[0x1200_114a, 0x6b0b_015f], // compare w10 % 32 with [loop trap]
      ...[0x7940_218d, 0x1100_41ad, 0x7900_218d], // add 16 to the 16 bits of [reads]
      ...[0x5400_0040, 0x3680_004d, 0], // if equal, or at an overflow: udf, which traps
      ...[0xf940_018b, 0x9100_016b + (clockReadNs << 10), 0xf900_018b], // x11 = [monotonic] += clockReadNs
      ...[0x7100_013f, 0x7a45_1924, 0x5400_0061], // if w9 is CLOCK_REALTIME or CLOCK_REALTIME_COARSE:
      ...[0xf940_058d, 0x8b0d_016b], //   x11 += [wall offset]
      ...[0xd299_400d, 0xf2a7_734d, 0x9acd_096a, 0x9b0d_ad4b, 0xd61f_0220], // divide by 1e9; br x17
    ),
  },
  __kernel_clock_gettime: {
    offset: 0x80,
    bytes: code(
      ...[0x7100_1c1f, 0x5400_0148], // if w0 <= CLOCK_BOOTTIME
      ...[0x5100_0809, 0x7100_053f, 0x5400_00e9], // and is not a CPU-time clock:
      ...[0x2a00_03e9, 0x1000_0051, 0x17ff_ffd9], //   call now with w0
      ...[0xa900_2c2a, mov(0, 0), ret], //   stp x10, x11, [x1]
      ...[...call('clock_gettime'), ret],
    ),
  },
  __kernel_gettimeofday: {
    offset: 0xc0,
    bytes: code(
      ...[0xb400_0041, 0xf900_003f], // if x1: clear the time zone
      ...[0xb400_00e0, 0x5280_0009, 0x1000_0051, 0x17ff_ffcb], // if x0: call now with 0
      ...[mov(13, 1_000), 0x9acd_096b, 0xa900_2c0a], //   stp x10, x11 / 1000, [x0]
      ...[mov(0, 0), ret],
    ),
  },
  __kernel_clock_getres: { offset: 0x100, bytes: code(...call('clock_getres'), ret) },
  __kernel_getrandom: { offset: 0x110, bytes: code(0x9280_04a0, ret) }, // return -ENOSYS
  injectSyscall: { offset: 0x120, bytes: code(svc, mov(8, 1023), svc) },
};
const clockTrapOffset = 16 * instructionBytes;

const AT_PAGESZ = 6;
const AT_HWCAP = 16;
const AT_HWCAP2 = 26;
const AT_HWCAP3 = 29;
/** The timer's event stream, the ID registers, SVE, whose registers no cycle compares, and pointer authentication. */
const hiddenFeatures = (1 << 2) | (1 << 11) | (1 << 22) | (3 << 30);

/** 4, 16 or 64 KiB, as the kernel was built. */
function realPageBytes(): number {
  const vector = process.arch === 'arm64' && existsSync('/proc/self/auxv') ? readFileSync('/proc/self/auxv') : [];
  const words = array(i64, vector.length / i64.size).decode(Buffer.from(vector));
  const index = words.findIndex((word, nth) => nth % 2 === 0 && word === AT_PAGESZ);
  return index < 0 ? 4096 : defined(words[index + 1], 'the page size');
}

export const arm64: Processor = {
  names: { common: 'arm64', machine: 'aarch64', image: 'arm64' },
  elfMachine: 183,
  auditArchitecture: 0xc000_00b7,
  pageBytes: realPageBytes(),

  callNumbers,
  childTidArgument: 4,
  statStruct: struct({
    device: i64,
    ino: i64,
    mode: u32,
    nlink: u32,
    uid: u32,
    gid: u32,
    specialDevice: i64,
    padding: i64,
    size: i64,
    blockBytes: i32,
    blocks: i64,
    atime: timespec,
    mtime: timespec,
    ctime: timespec,
    unused: chars(8),
  }),
  epollEvent: struct({ events: u32, data: u64 }),
  semaphoreTimesBytes: 16,
  // `O_DIRECTORY` and `O_NOFOLLOW` have changed places with `O_DIRECT` and `O_LARGEFILE`.
  convertOpenFlags: (flags) => (flags & ~0o740000) | ((flags & 0o140000) << 2) | ((flags & 0o600000) >> 2),

  registers,
  readRegisters: (realTid, address) =>
    request(PTRACE.GETREGSET, realTid, NT_PRSTATUS, iovecOf(address, registers.size)),
  writeRegisters(realTid, address, isInCall) {
    request(PTRACE.SETREGSET, realTid, NT_PRSTATUS, iovecOf(address, registers.size));
    if (isInCall) request(PTRACE.SETREGSET, realTid, NT_ARM_SYSTEM_CALL, iovecOf(pointerTo(noCall), noCall.length));
  },
  cleanRegisters(values) {
    u32.encodeInto(values, registers.flags, u32.decode(values, registers.flags) & ~stepFlag);
    return i32.decode(values, registers.currentCall);
  },
  // The kernel prepares the restart before it stops the thread.
  mayRestartCall: () => false,
  readVectorRegisters(realTid) {
    request(PTRACE.GETREGSET, realTid, NT_PRFPREG, iovecOf(pointerTo(vectorRegisters), vectorRegisters.length));
    return vectorRegisters;
  },

  savedMaskOffset: 168,
  hiddenRegister: { register: x(7), savedOffset: 368 },

  sharedCode,
  clockTrapOffset,
  // `bti c`, because the vDSO may be guarded. The last instruction is `br x16`.
  jumpTo: (address) => code(0xd503_245f, movHigh(16, address), movkLow(16, address), 0xd61f_0200),
  mmapCode: code(movHigh(0, sharedAddress), svc),

  instructionBytes: { alignment: instructionBytes, max: instructionBytes, call: instructionBytes },
  instructionKind,
  singleStep: (tracee, kind, stepOnce) => (kind === 'atomic' ? stepAtomic(tracee, stepOnce) : stepOnce()),
  setBreakpoint(realTid, address) {
    debugState.encodeInto(debugRegisters, 0, {
      address: address ?? 0,
      control: breakpointControl | Number(address !== undefined),
    });
    libc().ptraceBytes(PTRACE.SETREGSET, realTid, NT_ARM_HW_BREAK, iovecOf(pointerTo(debugRegisters), debugState.size));
  },
  effectsOf,
  stateOf: (values) => values.toString('latin1'),

  // The newer features include the random number generator.
  featureMasks: { [AT_HWCAP]: ~hiddenFeatures, [AT_HWCAP2]: 0, [AT_HWCAP3]: 0 },
  // Those of the Neoverse N1, which implements Armv8.2.
  commonFeatures: {
    label: 'Features\t:',
    names: 'fp asimd aes pmull sha1 sha2 crc32 atomics fphp asimdhp asimdrdm lrcpc dcpop asimddp',
  },
  setTraps,
  emulateInstruction,
  untrapped: () => (canTrapCounter() ? undefined : realCounter),
};

const PR_PAC_SET_ENABLED_KEYS = 60;
const allAddressKeys = 0xf;
const PR_TSC_ENABLE = 1;
const realCounter = 'the real counter CNTVCT_EL0, because Linux can trap it only since 6.12';

function canTrapCounter(): boolean {
  return libc().syscall(defined(callNumbers.get('prctl'), 'prctl'), PR_SET_TSC, PR_TSC_ENABLE) === 0;
}

/** execve(2) resets both settings. */
function setTraps({ tracee, process }: ProcessorThread): void {
  // Pointer authentication would sign return addresses with a random key.
  tracee.injectSyscall('prctl', PR_PAC_SET_ENABLED_KEYS, allAddressKeys, 0, 0, 0);
  if (tracee.injectSyscall('prctl', PR_SET_TSC, PR_TSC_SIGSEGV) < 0)
    process.kernel.machine.process.warn(`may not be deterministic if it reads ${realCounter}`);
}

function emulateInstruction(thread: ProcessorThread, signal: number): boolean {
  const { tracee } = thread;
  const address = tracee.get(registers.instruction);
  const word = wordAt(tracee, address);
  const reads = (systemRegister: number) => signal === SIGSEGV && matches(word, 0xffff_ffe0, systemRegister);
  if (signal === SIGILL && address === sharedAddress + clockTrapOffset) readCounter(thread);
  // CNTVCT_EL0 or CNTVCTSS_EL0, and CNTFRQ_EL0
  else if (reads(0xd53b_e040) || reads(0xd53b_e0c0)) setRegister(tracee, field(word, 0, 5), readCounter(thread));
  else if (reads(0xd53b_e000)) setRegister(tracee, field(word, 0, 5), 1e9);
  else return false;
  tracee.set(registers.instruction, address + instructionBytes);
  return true;
}

/** The architecture guarantees progress only if a store-exclusive follows its load within 128 bytes. */
const maxSequenceBytes = 128;

/**
 * Runs from a load-exclusive to its store as one step, so that no thread is parked in between. Every stop of the thread
 * clears the exclusive monitor, so the real store would always fail. The tracer stores instead: no other thread has run.
 */
function stepAtomic(tracee: ProcessorTracee, stepOnce: () => number): number {
  const start = tracee.get(registers.instruction);
  const end = isLoadExclusive(wordAt(tracee, start)) ? lastStoreAfter(tracee, start) : start;
  for (let address = start; ;) {
    const stop = stepOnce();
    const next = tracee.get(registers.instruction);
    // A branch leaves the sequence, as after a failed comparison.
    if (stop !== SIGTRAP || next <= address || next > end) return stop;
    const word = wordAt(tracee, next);
    if (isStoreExclusive(word)) return storeExclusive(tracee, word) ? stop : stepOnce();
    address = next;
  }
}

/** A 128-bit compare-and-swap has a store for each result of the comparison. Returns `load` if there is none. */
function lastStoreAfter(tracee: ProcessorTracee, load: number): number {
  let last = load;
  for (let address = load + instructionBytes; address <= load + maxSequenceBytes; address += instructionBytes) {
    const word = wordAt(tracee, address);
    if (isLoadExclusive(word)) break;
    if (isStoreExclusive(word)) last = address;
  }
  return last;
}

/** False if the address is bad. */
function storeExclusive(tracee: ProcessorTracee, word: number): boolean {
  const sources = field(word, 21, 1) === 1 ? [field(word, 0, 5), field(word, 10, 5)] : [field(word, 0, 5)];
  const size = 1 << field(word, 30, 2);
  const parts = sources.map((source) => encode(u64, registerValue(tracee.registers, source)).subarray(0, size));
  try {
    tracee.memory.write(baseOf(word, tracee.registers), Buffer.concat(parts));
  } catch (error) {
    if (error instanceof CallFailure) return false;
    throw error;
  }
  setRegister(tracee, field(word, 16, 5), 0);
  tracee.set(registers.instruction, tracee.get(registers.instruction) + instructionBytes);
  return true;
}

function wordAt({ memory }: ProcessorTracee, address: number): number {
  return instructionWordOf(memory.peek(address, instructionBytes));
}

function setRegister(tracee: ProcessorTracee, register: number, value: number): void {
  if (register !== zeroRegister) tracee.set(x(register), value);
}
