/**
 * The types of the emulated kernel: its subsystems, processes and threads. Pids and tids are those of the sandbox's pid
 * namespace, and start at 2. The exception is a program without an init: it sees its real pid 2 as 1.
 */

import { defined } from '../../../base/assert.ts';
import type { MachineCalls, MachineEvent, ProcessSpec } from '../../machine/guest.ts';
import { allCpus } from '../system/hardware.ts';
import type { Tracee } from '../tracer/tracee.ts';
import type { Clock } from './clock.ts';
import { type Credentials, firstCredentials } from './credentials.ts';
import type { ProcessMemory } from './memory.ts';
import { WaitQueue } from './wait.ts';

export interface Kernel {
  /** The binary, arguments and environment with which the program starts. */
  readonly processSpec: ProcessSpec;
  /** The simulated machine below the kernel: its files, its sockets, and reports to the simulator. */
  readonly machine: MachineCalls;
  readonly clock: Clock;
  /** The live processes by pid. The first is the program itself: when it ends, all end, as in a container. */
  readonly processes: ReadonlyMap<number, LinuxProcess>;
  /**
   * Process 1, as with `docker run --init`. It runs no code, and is not among `processes`. Undefined if the program
   * itself is process 1.
   */
  readonly init: LinuxProcess | undefined;
  /** Derived from the seed of the run. */
  randomBytes(length: number): Buffer;
  /** Ends a process. The caller's own process ends after the handler of its system call has returned or blocked. */
  terminate(process: LinuxProcess, status: ExitStatus): void;
  /** This machine's instance of a subsystem. Subsystems with hooks are listed in `subsystems.ts`. */
  get<Instance extends object>(subsystem: new (kernel: Kernel) => Instance): Instance;
}

/** The hooks of a subsystem. */
export interface Subsystem {
  onEvent?(event: MachineEvent): void;
  /** `process.parent` has forked, or the first process or a command starts. */
  onProcessStart?(process: LinuxProcess): void;
  /** Also for the first thread of a process. `creator` has called clone(2). */
  onThreadStart?(thread: Thread, creator: Thread | undefined): void;
  /** execve(2) has succeeded. The old memory and all other threads are gone. */
  onExec?(thread: Thread): void;
  /** The memory can still be read and written, unless the real process has died. */
  onThreadExit?(thread: Thread): void;
  /** All threads are gone, and `process.status` is set. */
  onProcessExit?(process: LinuxProcess): void;
  /** All processes are killed, without other hooks. Releases real resources. The machine may have lost its power. */
  onKill?(): void;
  /** Whether a signal is pending that would interrupt a wait of this thread. */
  hasSignal?(thread: Thread): boolean;
  /**
   * The thread returns to its own code. `isRestartable`: its call has failed with `EINTR`, and `SA_RESTART` applies to
   * that call.
   */
  onReturnToUserMode?(thread: Thread, isRestartable: boolean): void;
  /** An instruction has raised a signal, such as SIGSEGV. The real signal is discarded. */
  onCpuFault?(thread: Thread, signal: number, siginfo: Buffer): void;
}

/** Process 1 adopts orphans, and leads the first group and session. */
export const initPid = 1;

export type ExitStatus = { readonly code: number } | { readonly signal: number };

/** The real parent of every process is the sandbox's init, so there are no real zombies and no real SIGCHLD. */
export class LinuxProcess {
  readonly kernel: Kernel;
  readonly pid: number;
  /** Undefined for the first process, for commands and for the orphans that `Kernel.init` has adopted. */
  parent: LinuxProcess | undefined;
  /** The live threads, oldest first. */
  readonly threads = new Set<Thread>();
  /** The process is terminated, and runs no more code. */
  isDying = false;
  /** Set when the process ends. */
  status: ExitStatus | undefined;
  /** No thread of a stopped process runs. */
  isStopped = false;
  /** Woken when a signal stops the process. */
  readonly stops = new WaitQueue();
  /** The absolute path and the arguments of the last execve(2). */
  executable: string;
  args: readonly string[];
  /** Equal for processes that share their memory, as after vfork(2). execve(2) replaces it. */
  addressSpace: object = {};
  /** The counters of proc_pid_io(5). They cover read(2), write(2) and their variants, without the children's calls. */
  readonly io = { rchar: 0, wchar: 0, syscr: 0, syscw: 0, read_bytes: 0, write_bytes: 0, cancelled_write_bytes: 0 };
  /** The credentials that were last set for one of its threads. Signals and /proc report them. */
  credentials: Credentials;

  /** `parent` is given at fork(2). */
  constructor(kernel: Kernel, pid: number, parent: LinuxProcess | undefined) {
    this.kernel = kernel;
    this.pid = pid;
    this.parent = parent;
    this.executable = parent?.executable ?? kernel.processSpec.file;
    this.args = parent?.args ?? [];
    this.credentials = parent?.credentials ?? firstCredentials(kernel.processSpec.account);
  }

  /** 0 stands for a parent outside the container. */
  get parentId(): number {
    return this.pid === initPid ? 0 : ((this.parent ?? this.kernel.init)?.pid ?? 0);
  }
}

export class Thread {
  readonly process: LinuxProcess;
  /** execve(2) changes it to the id of the process. */
  tid: number;
  /** The real thread, under ptrace(2). */
  readonly tracee: Tracee;
  /** The address from `CLONE_CHILD_CLEARTID` or set_tid_address(2), or 0. */
  clearTidAddress = 0;
  /** Interrupts the thread's wait. Set only during an interruptible wait. */
  interrupt: (() => void) | undefined;
  /** The processors that the thread may run on, in ascending order. Never empty. */
  affinity: readonly number[];
  #credentials: Credentials;

  constructor(process: LinuxProcess, tid: number, tracee: Tracee, creator: Thread | undefined) {
    this.process = process;
    this.tid = tid;
    this.tracee = tracee;
    this.affinity = creator?.affinity ?? allCpus(process.kernel.processSpec.cpus);
    this.#credentials = (creator ?? process).credentials;
  }

  /** The processor that the thread runs on. */
  get cpu(): number {
    return defined(this.affinity[this.tid % this.affinity.length], 'the CPU of a thread');
  }

  /** Each thread has its own. For setuid(2), the C library repeats the call in all threads. */
  get credentials(): Credentials {
    return this.#credentials;
  }

  set credentials(credentials: Credentials) {
    this.#credentials = credentials;
    this.process.credentials = credentials;
  }

  get memory(): ProcessMemory {
    return this.tracee.memory;
  }
}
