/**
 * The interface between a simulated machine and its guest. They run in turns: the guest gets an event, makes system
 * calls until it must wait, and returns its next deadline. The simulator is paused meanwhile.
 */

import type { ExecRequest, MachineHost } from '../../simulator/index.ts';
import type { FileCalls, FileEvent } from './files/calls.ts';
import type { InodeCalls } from './files/inode-calls.ts';
import type { MovedFiles } from './files/source-tree.ts';
import type { LinkCalls, LinkEvent, SocketCalls, SocketEvent, UdpCalls } from './network/calls.ts';
import type { InterfaceCounters } from './network/interface-counters.ts';
import type { PreemptionBudget } from './preemption-budget.ts';
import type { UserReport, UserRequest } from './user-messages.ts';

/** The system calls of one process. None blocks. Arguments and results are plain data, so they can cross threads. */
export interface SystemCalls {
  readonly sockets: SocketCalls;
  readonly udp: UdpCalls;
  readonly files: FileCalls;
  readonly process: ProcessCalls;
}

/** A guest on the simulator's thread (a Linux binary) may also refer to files by their inode objects. */
export interface MachineCalls extends SystemCalls {
  readonly inodes: InodeCalls;
  readonly counters: InterfaceCounters;
  readonly link: LinkCalls;
  readonly preemption: PreemptionCalls;
  readonly steps: Pick<MachineHost, 'takeStep' | 'offerLocks' | 'watchInstruction' | 'event'>;
  /** The simulated time at which the machine was powered on. */
  readonly bootUs: number;
}

export interface PreemptionCalls {
  readonly budget: PreemptionBudget;
  /** Whether the program has booted and messages flow. */
  isUnderLoad(): boolean;
  /** The thread's next decision. `draw` turns a random 32-bit word into the value. Default: 0, no preemption. */
  decide(tid: number, draw: (word: number) => number): number;
  /** Undefined unless the run is traced. */
  readonly trace: ((description: string) => void) | undefined;
}

export interface ThrownError {
  readonly name: string;
  readonly message: string;
  readonly stack: string;
  /** The text that Node prints for an uncaught error: the stack, the properties and the causes. */
  readonly printed?: string;
  /** The error comes from an unsupported call, which is already reported. */
  readonly isReported?: boolean;
}

/** Something that tutti does not simulate. The program gets an error, which it may catch. */
export interface Refusal {
  /** Follows the name of the program, and includes the remedy: `may not load …; add …`. */
  readonly description: string;
  /** A part of the error's message. It identifies the error even if the program wraps or prints it. */
  readonly errorText: string;
}

/** A descendant of the program has died of a signal that reports a bug. */
export interface ChildDeath {
  /** Of its binary. */
  readonly name: string;
  readonly signal: string;
  readonly pid: number;
  readonly parentId: number;
  /** So many have crashed in a row that the next start is delayed. */
  readonly isLoop: boolean;
}

export interface ProcessCalls {
  /** A random number in [0, 1), derived from the seed, `name` and the call count. Shrinking sets it to 0. */
  random(name: string): number;
  /** The process starts work in its thread pool. Returns `random(name)`, and for how long a hold delays the result. */
  startWork(name: string): { readonly draw: number; readonly heldUs: number };
  /** Whether the event loop must call `startTurn` and `recordImmediates` until the next event. */
  watchesTurns(): boolean;
  /** The event loop is about to handle what is ready. Returns for how many microseconds a hold stops the process. */
  startTurn(): number;
  /** The current turn runs callbacks of `setImmediate`. */
  recordImmediates(): void;
  /** Standard output or standard error. */
  print(text: string): void;
  /** Like `print`, but only for the trace. It also works while the process is being killed. */
  traceOutput(text: string): void;
  /** A call of `tutti/user`. */
  report(report: UserReport): void;
  /** Records the duration of a timer or timeout. Some generated faults last about as long, to race with it. */
  recordTimeoutDuration(durationUs: number): void;
  /** The event loop has run immediates in this many turns without a wait. A generated race aims at such turns. */
  recordTurnsInRow(count: number): void;
  /** Timers that were set at the top frame of `stack` have fired about `count` more times. */
  recordTimerFirings(stack: string, count: number): void;
  recordChildCrash(death: ChildDeath): void;
  /** At all clients of the run so far. It grows while the system works. */
  countDeliveries(): number;
  /** The program uses something that may differ between runs. Reports show each warning once. */
  warn(description: string): void;
  /** Reports show the refusal as a warning. If the process ends of it, that is an error in the setup. */
  recordRefusal(refusal: Refusal): void;
  /**
   * The program has failed an assertion (`asserted`), used something that cannot be simulated (`banned`), or used
   * `tutti/user` wrongly (`misused`). `banned` is always an error in the setup.
   */
  reportViolation(kind: 'asserted' | 'banned' | 'misused', description: string, error: ThrownError): void;
  /** Ends the run without a finding: the program has reached one of tutti's limits, such as that of CPU time. */
  endAtLimit(description: string, stack?: string): never;
}

/** Starts a command beside the program. Only Linux guests get this event. The end of the program ends it silently. */
export interface CommandEvent {
  readonly type: 'command';
  readonly words: readonly string[];
  /** In addition to the program's variables. */
  readonly env: Readonly<Record<string, string>>;
  /** After this time, the command and its child processes are killed. */
  readonly timeoutUs: number;
  print(text: string): void;
  /** Gets the same output as `print`, unchanged and by stream. */
  readonly write?: ExecRequest['write'];
  /** execve(2) has failed. `onEnd` follows. */
  readonly onStartError?: (errno: string) => void;
  onEnd(exit: Exit | 'timeout'): void;
}

export type MachineEvent =
  | { readonly type: 'start' }
  | { readonly type: 'deadline' }
  | { readonly type: 'signal'; readonly name: string }
  | { readonly type: 'request'; readonly request: UserRequest }
  | CommandEvent
  | SocketEvent
  | LinkEvent
  | FileEvent;

export interface ClockReadings {
  readonly monotonicUs: number;
  readonly wallUs: number;
}

export type GuestState =
  /** `deadlineUs` is on the monotonic clock; undefined without timers. */
  | { readonly type: 'waiting'; readonly deadlineUs: number | undefined }
  /** `error` is an uncaught exception, `signal` an unhandled signal. */
  | { readonly type: 'exited'; readonly code: number; readonly signal?: string; readonly error?: ThrownError };

export type Exit = Extract<GuestState, { type: 'exited' }>;

/** A system call throws this if the process crashes before the call. No more code of the guest may run. */
export class CrashedInSlice extends Error {}

export interface Guest {
  /**
   * Never called during a system call. A guest that waits for the disk queues other events itself.
   *
   * @throws CrashedInStep, after which `kill` follows.
   */
  runSlice(event: MachineEvent, clocks: ClockReadings): GuestState;
  /** A later `runSlice` gets this event. May be called during a system call, and must run no code of the guest. */
  onEventQueued?(event: MachineEvent): void;
  /** For reports only. `isInSlice`: a signal has aborted the current time slice, and the guest may still be running. */
  activity(isInSlice: boolean): Activity;
  /** The real CPU time of the guest's own threads so far, for reports only. Never throws. */
  cpuMs(): number;
  /** SIGKILL: no more code of the guest runs. Also called after an exit. */
  kill(): void;
}

export interface Activity {
  /** Such as `waits in epoll_wait`. */
  readonly text: string;
  readonly stack?: string;
}

export interface Account {
  readonly uid: number;
  readonly gid: number;
  /** The supplementary groups, in ascending order. */
  readonly groups: readonly number[];
  readonly home: string;
}

/** The environment of a process. Paths are as the guest sees them. */
export interface ProcessSpec {
  /** The absolute path of the main module, or the binary as for execvp(3). */
  readonly file: string;
  /** The path of the main module as an `exec:` line would give it. Error messages suggest such a line. */
  readonly fileForErrorHint?: string | undefined;
  /** Without the name of the program. */
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly cwd: string;
  /** The user that a Linux guest starts as. */
  readonly account: Account;
  /** Whether a Linux guest runs below an init, as with `docker run --init`. If not, it is process 1. */
  readonly hasInit: boolean;
  readonly hostName: string;
  /** The number of the machine's processors. */
  readonly cpus: number;
  /** Undefined for the guest's default limit. */
  readonly memoryMb?: number | undefined;
  /** The machine's IP address. */
  readonly address: string;
  /** The user's project on the real machine, which the guest sees at `mountPoint`. It is never written. */
  readonly sourceRoot: string;
  readonly mountPoint: string;
  /** Binaries outside of the project, whose installed files a Linux guest sees where the real machine has them. */
  readonly binaries: readonly string[];
  /** The commands from the real PATH, at their fixed paths. */
  readonly moved: readonly MovedFiles[];
  /** The real folder with the files of the guest's image. The guest then sees neither the project nor `binaries`. */
  readonly imageRoot?: string | undefined;
  /** The project also appears at `sourceRoot`, because installed scripts name that path. */
  readonly needsRealPath?: boolean | undefined;
  /** Seeds all randomness in the process. */
  readonly seed: number;
  /** Packages whose native addons may be loaded. */
  readonly addons: readonly string[];
}
