/** A system call as its handler in the simulated kernel sees it, and the tables of handlers. */
import type { ErrnoName } from './errno.ts';
import type { Kernel, LinuxProcess, Thread } from './kernel.ts';
import type { Argument, ProcessMemory } from './memory.ts';
import type { Blocking } from './wait.ts';

/** A negative result is an error number. */
export type Result = number;

/** A handler that may block returns a generator (`Blocking`), which yields each time its thread must wait. */
export type Handler = (call: Call) => Result | Blocking<Result>;

/** If an argument has one of `bits` set, the real kernel runs the call. Otherwise `handler` runs. */
export interface PassthroughIf {
  /** The index of the argument, from 0. */
  readonly argument: number;
  readonly bits: number;
  readonly handler: Handler;
}

/**
 * Handlers by system call name. With `passed` the real kernel runs the call, and with an errno name the call fails.
 * Neither causes a ptrace stop.
 */
export type CallTable = Readonly<Record<string, Handler | PassthroughIf | 'passed' | ErrnoName>>;

export interface Call {
  readonly name: string;
  readonly kernel: Kernel;
  readonly process: LinuxProcess;
  readonly thread: Thread;
  readonly memory: ProcessMemory;
  /** An argument of type `int`. Indexes count from 0. */
  int(index: number): number;
  uint(index: number): number;
  /** `long`, `size_t` or `off_t`: signed, and exact up to 2^53. */
  long(index: number): number;
  pointer(index: number): number;
  /** All 64 bits, unsigned. */
  bigint(index: number): bigint;
  /** The string that an argument points to. */
  string(index: number): string;
  /** Runs this call in the real kernel. It must not block. */
  runInRealKernel(): Result;
  /** Runs another call in the real kernel, on this thread. It must not block. */
  injectSyscall(name: string, ...args: readonly Argument[]): Result;
}
