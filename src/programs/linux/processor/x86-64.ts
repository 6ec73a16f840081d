/** Linux on x86-64. */
import { array, chars, encode, i32, i64, struct, timespec, u16, u32, u64 } from '../kernel/struct.ts';
import { libc, pointerTo } from '../tracer/libc.ts';
import { PTRACE, request, SIGTRAP } from '../tracer/ptrace.ts';
import {
  clockReadNs,
  type InstructionKind,
  numberCalls,
  PR_SET_TSC,
  PR_TSC_SIGSEGV,
  type Processor,
  type ProcessorTracee,
} from './processor.ts';
import { canTrapCpuid, trapCpuidInMapping, trapCpuidInProgram } from './x86-64-cpuid.ts';
import { code, effectsOf, instructionKind, registers, withoutArithmeticFlags } from './x86-64-decoder.ts';
import { emulateInstruction } from './x86-64-traps.ts';

/** In the order of arch/x86/entry/syscalls/syscall_64.tbl. */
const callNumbers = numberCalls({
  0: `
    read write open close stat fstat lstat poll lseek mmap mprotect munmap brk rt_sigaction rt_sigprocmask
    rt_sigreturn ioctl pread64 pwrite64 readv writev access pipe select sched_yield mremap msync mincore madvise
    shmget shmat shmctl dup dup2 pause nanosleep getitimer alarm setitimer getpid sendfile socket connect accept
    sendto recvfrom sendmsg recvmsg shutdown bind listen getsockname getpeername socketpair setsockopt getsockopt
    clone fork vfork execve exit wait4 kill uname semget semop semctl shmdt msgget msgsnd msgrcv msgctl fcntl flock
    fsync fdatasync truncate ftruncate getdents getcwd chdir fchdir rename mkdir rmdir creat link unlink symlink
    readlink chmod fchmod chown fchown lchown umask gettimeofday getrlimit getrusage sysinfo times ptrace getuid
    syslog getgid setuid setgid geteuid getegid setpgid getppid getpgrp setsid setreuid setregid getgroups setgroups
    setresuid getresuid setresgid getresgid getpgid setfsuid setfsgid getsid capget capset rt_sigpending
    rt_sigtimedwait rt_sigqueueinfo rt_sigsuspend sigaltstack utime mknod uselib personality ustat statfs fstatfs
    sysfs getpriority setpriority sched_setparam sched_getparam sched_setscheduler sched_getscheduler
    sched_get_priority_max sched_get_priority_min sched_rr_get_interval mlock munlock mlockall munlockall vhangup
    modify_ldt pivot_root _sysctl prctl arch_prctl adjtimex setrlimit chroot sync acct settimeofday mount umount2
    swapon swapoff reboot sethostname setdomainname iopl ioperm create_module init_module delete_module
    get_kernel_syms query_module quotactl nfsservctl getpmsg putpmsg afs_syscall tuxcall security gettid readahead
    setxattr lsetxattr fsetxattr getxattr lgetxattr fgetxattr listxattr llistxattr flistxattr removexattr lremovexattr
    fremovexattr tkill time futex sched_setaffinity sched_getaffinity set_thread_area io_setup io_destroy io_getevents
    io_submit io_cancel get_thread_area lookup_dcookie epoll_create epoll_ctl_old epoll_wait_old remap_file_pages
    getdents64 set_tid_address restart_syscall semtimedop fadvise64 timer_create timer_settime timer_gettime
    timer_getoverrun timer_delete clock_settime clock_gettime clock_getres clock_nanosleep exit_group epoll_wait
    epoll_ctl tgkill utimes vserver mbind set_mempolicy get_mempolicy mq_open mq_unlink mq_timedsend mq_timedreceive
    mq_notify mq_getsetattr kexec_load waitid add_key request_key keyctl ioprio_set ioprio_get inotify_init
    inotify_add_watch inotify_rm_watch migrate_pages openat mkdirat mknodat fchownat futimesat newfstatat unlinkat
    renameat linkat symlinkat readlinkat fchmodat faccessat pselect6 ppoll unshare set_robust_list get_robust_list
    splice tee sync_file_range vmsplice move_pages utimensat epoll_pwait signalfd timerfd_create eventfd fallocate
    timerfd_settime timerfd_gettime accept4 signalfd4 eventfd2 epoll_create1 dup3 pipe2 inotify_init1 preadv pwritev
    rt_tgsigqueueinfo perf_event_open recvmmsg fanotify_init fanotify_mark prlimit64 name_to_handle_at
    open_by_handle_at clock_adjtime syncfs sendmmsg setns getcpu process_vm_readv process_vm_writev kcmp finit_module
    sched_setattr sched_getattr renameat2 seccomp getrandom memfd_create kexec_file_load bpf execveat userfaultfd
    membarrier mlock2 copy_file_range preadv2 pwritev2 pkey_mprotect pkey_alloc pkey_free statx io_pgetevents rseq`,
});

/** With this value in `currentCall`, the kernel skips the call. */
const noCall = -1;

/** The bit of the flags with which the kernel single-steps. */
const trapFlag = 0x100;

/** The registers up to the end of AVX-512. The header tells which are in use, and may change at a real context switch. */
const NT_X86_XSTATE = 0x202;
const vectorRegisters = Buffer.alloc(2688);
const vectorHeader = { start: 512, end: 576 };

/** Offsets in `struct user`. */
const debugRegisters = { address: 848, control: 904 };

/** Relative jumps depend on the offsets. */
const sharedCode = {
  /** Reads clock edi: seconds into rax, nanoseconds into rdx. */
  now: {
    offset: 0,
    bytes: code(
      'e8 1b010000', // call countRead
      '7302 0f31', // if it sets the carry flag: rdtsc, which traps
      `488105 ec0f0000 ${encode(i32, clockReadNs).toString('hex')}`, // add [monotonic], clockReadNs
      '488b05 e50f0000', // mov rax, [monotonic]
      'b9 21000000 0fa3f9 7307', // if edi is CLOCK_REALTIME or CLOCK_REALTIME_COARSE:
      '480305 dc0f0000', //   add rax, [wall offset]
      '31d2 b9 00ca9a3b 48f7f1 c3', // div 1e9; ret
    ),
  },
  __vdso_clock_gettime: {
    offset: 0x40,
    bytes: code(
      '83ff07 7719', // if edi <= CLOCK_BOOTTIME
      'b9 0c000000 0fa3f9 720f', // and is not a CPU-time clock:
      'e8 acffffff', //   call now
      '488906 48895608 31c0 c3', //   mov [rsi], rax; mov [rsi + 8], rdx; return 0
      'b8 e4000000 0f05 c3', // syscall clock_gettime; ret
    ),
  },
  __vdso_gettimeofday: {
    offset: 0x80,
    bytes: code(
      '4885f6 7404 48832600', // if rsi: clear the time zone
      '4889fe 4885f6 7419', // mov rsi, rdi; if rsi:
      '31ff e8 68ffffff 488906', //   call now; mov [rsi], rax
      '89d0 31d2 b9 e8030000 f7f1 48894608', //   mov [rsi + 8], rdx / 1000
      '31c0 c3', // return 0
    ),
  },
  __vdso_time: {
    offset: 0xc0,
    bytes: code(
      '4889fe 31ff e8 36ffffff', // mov rsi, rdi; call now
      '4885f6 7403 488906 c3', // if rsi: mov [rsi], rax; ret
    ),
  },
  __vdso_clock_getres: { offset: 0xe0, bytes: code('b8 e5000000 0f05 c3') }, // syscall clock_getres; ret
  __vdso_getcpu: { offset: 0xe8, bytes: code('b8 35010000 0f05 c3') }, // syscall getcpu; ret
  __vdso_getrandom: { offset: 0xf0, bytes: code('48c7c0 daffffff c3') }, // return -ENOSYS
  injectSyscall: {
    offset: 0x100,
    bytes: code(
      '0f05', // syscall
      '4889c7 b8 ff030000 0f05', // mov rdi, rax; syscall 1023, which does not exist
    ),
  },
  countRead: {
    offset: 0x120,
    bytes: code(
      '488d0d d90e0000', // rcx points to [monotonic]
      '488b4118 488b5120 48896118 48894120', // rdx = the stack pointer of the read before the last; store this one
      '31c0 4839e2 7505 8b4128 ffc0 894128', // eax = [loop reads] = rdx == rsp ? [loop reads] + 1 : 0
      '66834110 10 7209', // add word [reads], 16; unless that sets the carry flag:
      '83e01f 2b412c 83f801', //   set it if eax % 32 == [loop trap]
      'c3',
    ),
  },
} as const;

export const x86_64: Processor = {
  names: { common: 'x86-64', machine: 'x86_64', image: 'amd64' },
  elfMachine: 62,
  auditArchitecture: 0xc000_003e,
  pageBytes: 4096,

  callNumbers,
  childTidArgument: 3,
  statStruct: struct({
    device: i64,
    ino: i64,
    nlink: i64,
    mode: u32,
    uid: u32,
    gid: u32,
    specialDevice: i64,
    size: i64,
    blockBytes: i64,
    blocks: i64,
    atime: timespec,
    mtime: timespec,
    ctime: timespec,
    unused: chars(24),
  }),
  epollEvent: struct({ events: u32, data: u64 }, { isPacked: true }),
  semaphoreTimesBytes: 32,
  convertOpenFlags: (flags) => flags,

  registers,
  readRegisters: (realTid, address) => request(PTRACE.GETREGS, realTid, 0, address),
  writeRegisters: (realTid, address) => request(PTRACE.SETREGS, realTid, 0, address),
  cleanRegisters(values, wasStepping) {
    const number = i64.decode(values, registers.currentCall);
    i64.encodeInto(values, registers.currentCall, noCall);
    // After a step over `popf`, the kernel takes its own trap flag for the program's, and would leave it set.
    if (wasStepping) u16.encodeInto(values, registers.flags, u16.decode(values, registers.flags) & ~trapFlag);
    return number;
  },
  mayRestartCall: (values) => i64.decode(values, registers.currentCall) !== noCall,
  readVectorRegisters(realTid) {
    const iovec = encode(array(i64, 2), [pointerTo(vectorRegisters), vectorRegisters.length]);
    request(PTRACE.GETREGSET, realTid, NT_X86_XSTATE, iovec);
    return vectorRegisters.fill(0, vectorHeader.start, vectorHeader.end);
  },

  savedMaskOffset: 304,

  sharedCode,
  clockTrapOffset: 7,
  // mov ecx, address; jmp rcx. A system call overwrites rcx too.
  jumpTo: (address) => code(`b9 ${encode(i32, address).toString('hex')} ffe1`),
  mmapCode: code('b8 09000000 0f05'), // syscall mmap

  instructionBytes: { alignment: 1, max: 15, call: 2 },
  instructionKind,
  singleStep,
  removePause,
  setBreakpoint(realTid, address) {
    if (address !== undefined) libc().ptrace(PTRACE.POKEUSER, realTid, debugRegisters.address, address);
    libc().ptrace(PTRACE.POKEUSER, realTid, debugRegisters.control, address === undefined ? 0 : 1);
  },
  resumeFlag: 0x1_0000,
  effectsOf,
  stateOf: withoutArithmeticFlags,

  featureMasks: {},
  // The level x86-64-v3, and the instructions for AES.
  commonFeatures: {
    label: 'flags\t\t:',
    names: `fpu tsc cx8 cmov mmx fxsr sse sse2 syscall nx lm pni pclmulqdq ssse3 fma cx16 sse4_1 sse4_2 movbe popcnt aes
      xsave avx f16c lahf_lm abm bmi1 avx2 bmi2`,
  },
  setTraps(thread) {
    thread.tracee.injectSyscall('prctl', PR_SET_TSC, PR_TSC_SIGSEGV);
    trapCpuidInProgram(thread);
  },
  setTrapsInMapping: trapCpuidInMapping,
  emulateInstruction,
  untrapped: () =>
    canTrapCpuid() ? undefined : 'hardware randomness (rdrand or rdseed), because this machine cannot trap cpuid',
};

const pause = code('f390');
const nop = code('6690');

/** A read-only page is copied first. The write fails if that page is shared, which only costs speed. */
function removePause(tracee: ProcessorTracee): void {
  const address = tracee.get(registers.instruction);
  const word = Buffer.from(tracee.memory.peek(address, u64.size));
  if (word.length < u64.size || pause.compare(word, 0, pause.length) !== 0) return;
  word.set(nop);
  libc().ptrace(PTRACE.POKETEXT, tracee.realTid, address, word.readBigInt64LE());
}

/** Removes the trap flag from the copies of the flags that the program can read. */
function singleStep(tracee: ProcessorTracee, kind: InstructionKind, stepOnce: () => number): number {
  const stop = stepOnce();
  if (kind === 'systemCall') tracee.set(registers.savedFlags, tracee.get(registers.savedFlags) & ~trapFlag);
  if (kind === 'pushFlags' && stop === SIGTRAP) {
    const stack = tracee.get(registers.stack);
    tracee.memory.set(stack, u16, tracee.memory.get(stack, u16) & ~trapFlag);
  }
  return stop;
}
