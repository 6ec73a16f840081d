/** All that depends on the architecture of the real processor, and the parts that the architectures share. */
import type { MachineCalls, ProcessSpec } from '../../machine/guest.ts';
import type { Clock } from '../kernel/clock.ts';
import type { CType } from '../kernel/struct.ts';
import type { RemoteMemory } from '../tracer/remote-memory.ts';

/** The parts of `ProcessorTracee` and of the kernel's `ProcessorThread` that a processor uses. */
export interface ProcessorTracee {
  readonly realTid: number;
  readonly registers: Buffer;
  readonly memory: RemoteMemory;
  get(register: number): number;
  set(register: number, value: number): void;
  injectSyscall(name: string, ...args: readonly number[]): number;
}

export interface ProcessorThread {
  readonly tracee: ProcessorTracee;
  readonly cpu: number;
  readonly process: { readonly kernel: { clock: Clock; processSpec: ProcessSpec; machine: MachineCalls } };
}

export interface Processor {
  /** As people write it, as uname(2) gives it, and as images have it. */
  readonly names: { readonly common: string; readonly machine: string; readonly image: string };
  /** `EM_*` of elf(5), and `AUDIT_ARCH_*` of seccomp(2). */
  readonly elfMachine: number;
  readonly auditArchitecture: number;
  readonly pageBytes: number;

  /** Newer architectures lack old calls, such as `open` and `fork`. */
  readonly callNumbers: ReadonlyMap<string, number>;
  /** The place of the argument `child_tid` of clone(2). */
  readonly childTidArgument: number;
  readonly statStruct: CType<unknown, Stat>;
  readonly epollEvent: CType<{ events: number; data: bigint }, { events?: number; data?: bigint }>;
  /** The size of the timestamps in `semid_ds`. */
  readonly semaphoreTimesBytes: number;
  /** Converts flags of open(2) from the program's values to those of `openFlags`, or back. */
  convertOpenFlags(flags: number): number;

  readonly registers: RegisterLayout;
  /** Copy a stopped thread's registers from and to the buffer at `address`. A write cancels the call, if `isInCall`. */
  readRegisters(realTid: number, address: number): void;
  writeRegisters(realTid: number, address: number, isInCall: boolean): void;
  /** Removes the tracer's traces from registers that were just read. Returns the number of the call that they show. */
  cleanRegisters(values: Buffer, wasStepping: boolean): number;
  /** Whether the kernel may still restart a call of a thread that a signal has stopped with these registers. */
  mayRestartCall(values: Buffer): boolean;
  /** The registers that `registers` lacks. The next read overwrites the result. */
  readVectorRegisters(realTid: number): Buffer;

  /** The offset of `uc_sigmask` from the stack pointer at the start of a signal handler. */
  readonly savedMaskOffset: number;
  /** A register that ptrace(2) hides at the end of sigreturn(2), and the offset of its value from the stack pointer. */
  readonly hiddenRegister?: { readonly register: number; readonly savedOffset: number };

  /** The code in the page at `sharedAddress`. A name of vdso(7) replaces that function. */
  readonly sharedCode: Readonly<Record<string, Code>> & { readonly injectSyscall: Code };
  /** The instruction that traps at the clock reads that `VdsoReads` chooses. */
  readonly clockTrapOffset: number;
  jumpTo(address: number): Buffer;
  /** Calls mmap(2) for `sharedAddress`, although the end of execve(2) overwrites `registers.result`. */
  readonly mmapCode: Buffer;

  readonly instructionBytes: { readonly alignment: number; readonly max: number; readonly call: number };
  /** The kind of the instruction with which `bytes` start. */
  instructionKind(bytes: Buffer): InstructionKind;
  /** Runs the next instruction, or more if they belong together. `stepOnce` single-steps, and returns the stop. */
  singleStep(tracee: ProcessorTracee, kind: InstructionKind, stepOnce: () => number): number;
  /** If the next instruction only pauses a spinning thread, and is slow, replaces it with a no-op. */
  removePause?(tracee: ProcessorTracee): void;
  /** Errors are ignored, because not every machine has debug registers. */
  setBreakpoint(realTid: number, address: number | undefined): void;
  /** With this flag a thread continues at its breakpoint. Without one, it has to step over it. */
  readonly resumeFlag?: number;
  effectsOf(bytes: Buffer, address: number): Effects;
  /** The registers as a string, without flags that `Effects` accounts for. */
  stateOf(values: Buffer): string;

  /** By type, the bits that a program may see in an entry of getauxval(3). */
  readonly featureMasks: Readonly<Record<number, number>>;
  /** The line of features in /proc/cpuinfo: its start, and the names that it may have, separated by white space. */
  readonly commonFeatures: { readonly label: string; readonly names: string };
  /** Makes the instructions trap whose results would differ between runs. Call these after execve(2) and mmap(2). */
  setTraps(thread: ProcessorThread): void;
  setTrapsInMapping?(thread: ProcessorThread, mapping: CodeMapping, binary: Binary): void;
  /** Call it at a fault. Returns false if the fault is no such trap. */
  emulateInstruction(thread: ProcessorThread, signal: number): boolean;
  /** The source of nondeterminism that this machine cannot trap, if it has one. */
  untrapped(): string | undefined;
}

type StatField =
  'device' | 'ino' | 'nlink' | 'mode' | 'uid' | 'gid' | 'specialDevice' | 'size' | 'blockBytes' | 'blocks';
type Stat = Partial<
  Record<StatField, number> & Record<'atime' | 'mtime' | 'ctime', { seconds?: number; nanoseconds?: number }>
>;

/** Offsets in `struct user_regs_struct`. */
interface RegisterLayout {
  readonly size: number;
  readonly arguments: readonly [number, number, number, number, number, number];
  /** The number of a system call, before its instruction and at its stop. */
  readonly nextCall: number;
  readonly currentCall: number;
  readonly result: number;
  readonly instruction: number;
  readonly flags: number;
  readonly stack: number;
  /** The registers that clone(2) sets in the child. */
  readonly setByClone: readonly number[];
}

interface Code {
  readonly offset: number;
  readonly bytes: Buffer;
}

/**
 * `atomic`: a read-modify-write, or the start of one. `breakpoint`: it raises SIGTRAP. `pushFlags` copies the flags to
 * where the program can read them.
 */
export type InstructionKind = 'atomic' | 'breakpoint' | 'pushFlags' | 'systemCall' | 'other';

/** The memory and the flags that an instruction uses. */
export interface Effects {
  readonly operands: readonly { addressIn(values: Buffer): number; readonly size: number; readonly isRead: boolean }[];
  /** It adds to its only operand in memory, and copies the sum to no register. */
  readonly isIncrement: boolean;
  /** Sets of bits. */
  readonly flagsRead: number;
  readonly flagsWritten: number;
}

/** A binary in a real file. It may be a part of that file. */
export interface Binary {
  readonly path: string;
  readonly start?: number;
  readonly size?: number;
}

/** The addresses of a private mapping, and its offset in the binary. */
export interface CodeMapping {
  readonly start: number;
  readonly end: number;
  readonly offset: number;
}

/** Every process maps `sharedCode` here. */
export const sharedAddress = 0x7000_0000;
/** The shared code finds here the monotonic time and the wall clock's offset, in 8 bytes each, then `VdsoReads`. */
export const clockOffset = 0x1000;

/**
 * Each read of a clock takes this long, and so stands for the computation since the read before. A much shorter time
 * misleads a program that extrapolates from it: at 101 ns, .NET spins for a second in order to fill a microsecond. With
 * a round number, a loop could miss every tick: MariaDB reads in pairs until the two readings differ.
 */
export const clockReadNs = 1009;

/** The processor's counter counts nanoseconds. */
export function readCounter({ process }: ProcessorThread): number {
  const { clock } = process.kernel;
  clock.spend(clockReadNs);
  return clock.nowNs;
}

export const PR_SET_TSC = 26;
export const PR_TSC_SIGSEGV = 2;

/** All architectures have the same numbers for newer calls. */
const callsFrom424 = `
  pidfd_send_signal io_uring_setup io_uring_enter io_uring_register open_tree move_mount fsopen fsconfig fsmount
  fspick pidfd_open clone3 close_range openat2 pidfd_getfd faccessat2 process_madvise epoll_pwait2 mount_setattr
  quotactl_fd landlock_create_ruleset landlock_add_rule landlock_restrict_self memfd_secret process_mrelease
  futex_waitv set_mempolicy_home_node cachestat fchmodat2 map_shadow_stack futex_wake futex_wait futex_requeue
  statmount listmount lsm_get_self_attr lsm_set_self_attr lsm_list_modules mseal`;

/** `lists` has the names of consecutive calls, by the number of the first. */
export function numberCalls(lists: Readonly<Record<number, string>>): ReadonlyMap<string, number> {
  return new Map(
    Object.entries({ ...lists, 424: callsFrom424 }).flatMap(([first, names]) =>
      names
        .trim()
        .split(/\s+/)
        .map((name, index) => [name, Number(first) + index] as const),
    ),
  );
}
