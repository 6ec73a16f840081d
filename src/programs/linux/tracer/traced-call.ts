/** The system call at which a real thread has stopped. */
import { appendFileSync } from 'node:fs';
import { defined } from '../../../base/assert.ts';
import type { Call, Result } from '../kernel/call.ts';
import { errorName } from '../kernel/errno.ts';
import type { Kernel, LinuxProcess, Thread } from '../kernel/kernel.ts';
import type { Argument, ProcessMemory } from '../kernel/memory.ts';
import { i32 } from '../kernel/struct.ts';
import { processor } from '../processor/index.ts';

const { registers } = processor;
const callNames: string[] = [];
for (const [name, number] of processor.callNumbers) callNames[number] = name;

/** For debugging: this file gets a line for each emulated call. */
const logFile = process.env.TUTTI_STRACE;

export class TracedCall implements Call {
  readonly name: string;
  readonly kernel: Kernel;
  readonly process: LinuxProcess;
  readonly thread: Thread;
  readonly memory: ProcessMemory;
  /** By index of the argument. Only for the log. */
  #strings: string[] | undefined;

  constructor(thread: Thread) {
    this.name = callNames[thread.tracee.callNumber] ?? `${thread.tracee.callNumber}`;
    this.kernel = thread.process.kernel;
    this.process = thread.process;
    this.thread = thread;
    this.memory = thread.memory;
  }

  int(index: number): number {
    return i32.decode(this.thread.tracee.registers, registers.arguments[index]);
  }

  uint(index: number): number {
    return this.int(index) >>> 0;
  }

  long(index: number): number {
    return this.thread.tracee.get(defined(registers.arguments[index], 'the register of an argument'));
  }

  pointer(index: number): number {
    return this.long(index);
  }

  bigint(index: number): bigint {
    return this.thread.tracee.registers.readBigUInt64LE(registers.arguments[index]);
  }

  string(index: number): string {
    this.#strings ??= [];
    this.#strings[index] = this.memory.string(this.pointer(index));
    return this.#strings[index];
  }

  runInRealKernel(): Result {
    return this.thread.tracee.runInRealKernel();
  }

  injectSyscall(name: string, ...args: readonly Argument[]): Result {
    return this.thread.tracee.injectSyscall(name, ...args);
  }

  /** `result` is undefined if the call blocks. */
  log(result?: Result): void {
    if (logFile === undefined) return;
    const { processSpec, clock } = this.kernel;
    const args = [0, 1, 2, 3].map((index) => JSON.stringify(this.#strings?.[index]) ?? this.long(index).toString(16));
    const outcome = result === undefined ? '...' : `= ${errorName(result) ?? result}`;
    appendFileSync(
      logFile,
      `${processSpec.hostName} ${clock.nowNs} ${this.thread.tid} ${this.name}(${args.join(', ')}) ${outcome}\n`,
    );
  }
}
