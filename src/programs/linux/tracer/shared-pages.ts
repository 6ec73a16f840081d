/**
 * The memory shared by the tracer and its tracees: `sharedCode`, the simulated clock, and the arguments of injected
 * calls.
 */
import { ftruncateSync } from 'node:fs';
import { fail } from '../kernel/errno.ts';
import type { Argument } from '../kernel/memory.ts';
import { alignUp, i64 } from '../kernel/struct.ts';
import { processor } from '../processor/index.ts';
import { clockOffset, sharedAddress } from '../processor/processor.ts';
import { libc, memoryFile } from './libc.ts';

const PROT_READ_WRITE = 3;
const PROT_EXEC = 4;
const MAP_SHARED = 1;
const MAP_FIXED_NOREPLACE = 0x100000;

/** The descriptor of the pages in each tracee, in the real kernel and not the simulated one. */
export const sharedDescriptor = 3;

const argumentsOffset = 2 * clockOffset;
/** Large enough for `ARG_MAX`. */
const sharedBytes = argumentsOffset + 2 ** 21;

/** The arguments of the tracee's mmap(2). */
export const sharedMapping = [
  sharedAddress,
  sharedBytes,
  PROT_READ_WRITE | PROT_EXEC,
  MAP_SHARED | MAP_FIXED_NOREPLACE,
  sharedDescriptor,
  0,
] as const;

const { injectSyscall } = processor.sharedCode;

/**
 * The instruction pointer before `injectSyscall`, during its first call, and during its second. The first is the call
 * that the simulator has put into the registers. The second only stops the thread, with the result of the first as its
 * argument. A breakpoint would reset a blocked SIGTRAP.
 */
export const injection = {
  start: sharedAddress + injectSyscall.offset,
  duringCall: sharedAddress + injectSyscall.offset + processor.instructionBytes.call,
  done: sharedAddress + injectSyscall.offset + injectSyscall.bytes.length,
} as const;

/** Pages are reused and never unmapped, because a view of unmapped memory would crash Node. */
const unused: SharedPages[] = [];

export class SharedPages {
  readonly descriptor = memoryFile();
  /** The monotonic time and the wall clock's offset from it, in nanoseconds, and the state of `VdsoReads`. */
  readonly clockWords: BigInt64Array;
  readonly #bytes: Buffer;
  #end = argumentsOffset;

  static take(): SharedPages {
    const pages = unused.pop() ?? new SharedPages();
    pages.clockWords.fill(0n);
    for (const { offset, bytes } of Object.values(processor.sharedCode)) pages.#bytes.set(bytes, offset);
    return pages;
  }

  private constructor() {
    const { koffi: ffi, mmap } = libc();
    ftruncateSync(this.descriptor, sharedBytes);
    const memory = ffi.view(mmap(0, sharedBytes, PROT_READ_WRITE, MAP_SHARED, this.descriptor, 0), sharedBytes);
    this.#bytes = Buffer.from(memory);
    this.clockWords = new BigInt64Array(memory, clockOffset, 6);
  }

  release(): void {
    unused.push(this);
  }

  /** Calls `use` with the values of the arguments in the tracee's registers. */
  withArguments<Value>(args: readonly Argument[], use: (values: readonly (number | bigint)[]) => Value): Value {
    this.#end = argumentsOffset;
    const values = args.map((argument) => this.#store(argument));
    const result = use(values);
    for (const [index, argument] of args.entries()) {
      if (argument instanceof Uint8Array) this.#bytes.copy(argument, 0, Number(values[index]) - sharedAddress);
    }
    return result;
  }

  #store(argument: Argument): number | bigint {
    if (typeof argument === 'number' || typeof argument === 'bigint') return argument;
    if (typeof argument === 'string') return this.#append(Buffer.from(`${argument}\0`));
    if (argument instanceof Uint8Array) return this.#append(argument);
    const pointers = BigInt64Array.from([...argument, 0], (item) => BigInt(this.#store(item)));
    return this.#append(new Uint8Array(pointers.buffer));
  }

  #append(bytes: Uint8Array): number {
    const offset = this.#end;
    this.#end = alignUp(offset + bytes.length, i64.alignment);
    if (this.#end > sharedBytes) fail('E2BIG');
    this.#bytes.set(bytes, offset);
    return sharedAddress + offset;
  }
}
