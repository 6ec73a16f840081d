/** Everything that depends on the processor: numbers of system calls, registers and machine code. */
import { chars, encode, i32, i64, struct, timespec, u32, u64 } from './kernel/struct.ts';

export const pageBytes = 4096;
export const machineName = 'x86_64';

/** stat(2) */
export const statStruct = struct({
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
});

/** The offsets and sizes of the timestamps in `shmid_ds`, `semid_ds` and `msqid_ds`. */
export const ipcTimes = {
  sharedMemory: { offset: 56, size: 24 },
  semaphores: { offset: 48, size: 32 },
  messages: { offset: 48, size: 24 },
} as const;

/** In the order of arch/x86/entry/syscalls/syscall_64.tbl. */
const callsFrom0 = `
  read write open close stat fstat lstat poll lseek mmap mprotect munmap brk rt_sigaction rt_sigprocmask rt_sigreturn
  ioctl pread64 pwrite64 readv writev access pipe select sched_yield mremap msync mincore madvise shmget shmat shmctl
  dup dup2 pause nanosleep getitimer alarm setitimer getpid sendfile socket connect accept sendto recvfrom sendmsg
  recvmsg shutdown bind listen getsockname getpeername socketpair setsockopt getsockopt clone fork vfork execve exit
  wait4 kill uname semget semop semctl shmdt msgget msgsnd msgrcv msgctl fcntl flock fsync fdatasync truncate
  ftruncate getdents getcwd chdir fchdir rename mkdir rmdir creat link unlink symlink readlink chmod fchmod chown
  fchown lchown umask gettimeofday getrlimit getrusage sysinfo times ptrace getuid syslog getgid setuid setgid geteuid
  getegid setpgid getppid getpgrp setsid setreuid setregid getgroups setgroups setresuid getresuid setresgid getresgid
  getpgid setfsuid setfsgid getsid capget capset rt_sigpending rt_sigtimedwait rt_sigqueueinfo rt_sigsuspend
  sigaltstack utime mknod uselib personality ustat statfs fstatfs sysfs getpriority setpriority sched_setparam
  sched_getparam sched_setscheduler sched_getscheduler sched_get_priority_max sched_get_priority_min
  sched_rr_get_interval mlock munlock mlockall munlockall vhangup modify_ldt pivot_root _sysctl prctl arch_prctl
  adjtimex setrlimit chroot sync acct settimeofday mount umount2 swapon swapoff reboot sethostname setdomainname iopl
  ioperm create_module init_module delete_module get_kernel_syms query_module quotactl nfsservctl getpmsg putpmsg
  afs_syscall tuxcall security gettid readahead setxattr lsetxattr fsetxattr getxattr lgetxattr fgetxattr listxattr
  llistxattr flistxattr removexattr lremovexattr fremovexattr tkill time futex sched_setaffinity sched_getaffinity
  set_thread_area io_setup io_destroy io_getevents io_submit io_cancel get_thread_area lookup_dcookie epoll_create
  epoll_ctl_old epoll_wait_old remap_file_pages getdents64 set_tid_address restart_syscall semtimedop fadvise64
  timer_create timer_settime timer_gettime timer_getoverrun timer_delete clock_settime clock_gettime clock_getres
  clock_nanosleep exit_group epoll_wait epoll_ctl tgkill utimes vserver mbind set_mempolicy get_mempolicy mq_open
  mq_unlink mq_timedsend mq_timedreceive mq_notify mq_getsetattr kexec_load waitid add_key request_key keyctl
  ioprio_set ioprio_get inotify_init inotify_add_watch inotify_rm_watch migrate_pages openat mkdirat mknodat fchownat
  futimesat newfstatat unlinkat renameat linkat symlinkat readlinkat fchmodat faccessat pselect6 ppoll unshare
  set_robust_list get_robust_list splice tee sync_file_range vmsplice move_pages utimensat epoll_pwait signalfd
  timerfd_create eventfd fallocate timerfd_settime timerfd_gettime accept4 signalfd4 eventfd2 epoll_create1 dup3 pipe2
  inotify_init1 preadv pwritev rt_tgsigqueueinfo perf_event_open recvmmsg fanotify_init fanotify_mark prlimit64
  name_to_handle_at open_by_handle_at clock_adjtime syncfs sendmmsg setns getcpu process_vm_readv process_vm_writev
  kcmp finit_module sched_setattr sched_getattr renameat2 seccomp getrandom memfd_create kexec_file_load bpf execveat
  userfaultfd membarrier mlock2 copy_file_range preadv2 pwritev2 pkey_mprotect pkey_alloc pkey_free statx
  io_pgetevents rseq`;
const callsFrom424 = `
  pidfd_send_signal io_uring_setup io_uring_enter io_uring_register open_tree move_mount fsopen fsconfig fsmount
  fspick pidfd_open clone3 close_range openat2 pidfd_getfd faccessat2 process_madvise epoll_pwait2 mount_setattr
  quotactl_fd landlock_create_ruleset landlock_add_rule landlock_restrict_self memfd_secret process_mrelease
  futex_waitv set_mempolicy_home_node cachestat fchmodat2 map_shadow_stack futex_wake futex_wait futex_requeue
  statmount listmount lsm_get_self_attr lsm_set_self_attr lsm_list_modules mseal`;

function numbered(names: string, first: number): [string, number][] {
  return names
    .trim()
    .split(/\s+/)
    .map((name, index) => [name, first + index]);
}

export const callNumbers: ReadonlyMap<string, number> = new Map([
  ...numbered(callsFrom0, 0),
  ...numbered(callsFrom424, 424),
]);

/** `struct epoll_event` is packed only on this processor. */
export const epollEvent = struct({ events: u32, data: u64 }, { isPacked: true });

export const AUDIT_ARCH = 0xc000003e;

/** Offsets in `struct user_regs_struct`. */
export const registers = {
  size: 216,
  /** rdi, rsi, rdx, r10, r8, r9 */
  arguments: [112, 104, 96, 56, 72, 64],
  /** rax. It also holds the number of a call before the `syscall` instruction. */
  result: 80,
  /** orig_rax. With -1 the kernel skips the call. */
  callNumber: 120,
  instruction: 128,
  flags: 144,
  stack: 152,
  /** r11, into which `syscall` copies the flags. */
  savedFlags: 48,
  /** fs_base */
  threadPointer: 168,
  /** The registers that `cpuid` and `rdtsc` write. */
  outputs: { eax: 80, ebx: 40, ecx: 88, edx: 96 },
} as const;

export const callInstructionBytes = 2;

/** The order of the arguments of clone(2). */
export const cloneArguments = { flags: 0, stack: 1, parentTid: 2, childTid: 3, tls: 4 } as const;

/** The offset of `uc_sigmask` in `ucontext_t`. */
export const savedMaskOffset = 296;

export function code(...instructions: readonly string[]): Buffer {
  return Buffer.from(instructions.join('').replaceAll(' ', ''), 'hex');
}

function immediate(value: number): string {
  return encode(i32, value).toString('hex');
}

export const maxInstructionBytes = 15;

/** The bit of the flags with which the kernel single-steps. */
export const trapFlag = 0x100;

/**
 * `atomic`: a read-modify-write with a `lock` prefix, or an `xchg` with memory. `breakpoint`: it raises SIGTRAP.
 * `pushFlags` and `systemCall` copy the flags to where the program can read them.
 */
export type InstructionKind = 'atomic' | 'breakpoint' | 'pushFlags' | 'systemCall' | 'other';

const lockPrefix = 0xf0;
const legacyPrefixes = new Set([lockPrefix, 0xf2, 0xf3, 0x26, 0x2e, 0x36, 0x3e, 0x64, 0x65, 0x66, 0x67]);
const isPrefix = (byte: number) => legacyPrefixes.has(byte) || (byte & 0xf0) === 0x40;

/** The kind of the instruction with which `bytes` start. */
export function instructionKind(bytes: Uint8Array): InstructionKind {
  let index = 0;
  for (; index < bytes.length && isPrefix(bytes[index]!); index++) if (bytes[index] === lockPrefix) return 'atomic';
  const next = bytes[index + 1] ?? 0;
  switch (bytes[index]) {
    case 0x86: // xchg
    case 0x87:
      return next < 0xc0 ? 'atomic' : 'other';
    case 0xcc: // int3
    case 0xf1: // int1
      return 'breakpoint';
    case 0xcd: // int
      return next === 3 ? 'breakpoint' : 'other';
    case 0x9c:
      return 'pushFlags';
    case 0x0f:
      return next === 0x05 ? 'systemCall' : 'other';
    default:
      return 'other';
  }
}

/**
 * NT_X86_XSTATE, up to the end of the AVX-512 registers. Its header tells which parts are in use, and may change at a
 * real context switch.
 */
export const vectorRegisterSet = { type: 0x202, size: 2688, header: { start: 512, end: 576 } } as const;

/**
 * Offsets in `struct user`. With `enabled` in `control`, the thread stops before the instruction at `address`. The kernel
 * then sets `resumeFlag` in its flags.
 */
export const hardwareBreakpoint = { address: 848, control: 904, enabled: 1, resumeFlag: 0x1_0000 } as const;

/** Every process maps `sharedCode` here. The next page holds the monotonic time, the wall clock's offset and a count of reads. */
export const sharedAddress = 0x7000_0000;

/** The code in the shared page. Relative jumps depend on the offsets. */
export const sharedCode = {
  /**
   * Reads clock edi: seconds into rax, nanoseconds into rdx. Each read takes 101 ns, so busy waits end.
   * With a round number, a loop could miss every tick: MariaDB reads in pairs until the two readings differ.
   */
  now: {
    offset: 0,
    bytes: code(
      '668305 08100000 10', // add word [reads], 16
      '7302 0f31', // at each 4096th read: rdtsc, which traps
      '488305 ec0f0000 65', // add [monotonic], 101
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
  /**
   * Makes a system call that the simulator has put into the registers. It stops with a second call, because a
   * breakpoint would reset a blocked SIGTRAP.
   */
  injectSyscall: {
    offset: 0x100,
    bytes: code(
      '0f05', // syscall
      '4889c7 b8 ff030000 0f05', // mov rdi, rax; syscall 1023, which does not exist
    ),
  },
} as const;

/** The `rdtsc` in `now`. */
export const clockTrapAddress = sharedAddress + sharedCode.now.offset + 10;

const injectAddress = sharedAddress + sharedCode.injectSyscall.offset;

/** The instruction pointer before `injectSyscall`, during its first call, and during its second. */
export const injection = {
  start: injectAddress,
  duringCall: injectAddress + callInstructionBytes,
  done: injectAddress + sharedCode.injectSyscall.bytes.length,
} as const;

/** Overwrites rcx, as a system call does. */
export function jumpTo(address: number): Buffer {
  return code(`b9 ${immediate(address)} ffe1`); // mov ecx, address; jmp rcx
}

/**
 * Stands in for `injectSyscall` in the call that maps the shared pages, because `injectSyscall` lies in those pages.
 */
export const mmapStub = Buffer.concat([code('b8 09000000 0f05'), jumpTo(injection.duringCall)]); // syscall mmap
