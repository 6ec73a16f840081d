/**
 * Makes `cpuid` trap. Many processors and hypervisors cannot do that. There, the instruction is rewritten in the memory
 * of each process, when a binary is mapped. This misses generated code, and functions without an unwind table.
 */
import { closeSync, fstatSync, openSync, readlinkSync, readSync, writeSync } from 'node:fs';
import { memoryMap } from '../system/memory-map.ts';
import { functionsOf, type ReadFile } from '../tracer/elf.ts';
import { libc } from '../tracer/libc.ts';
import type { Binary, CodeMapping, ProcessorThread } from './processor.ts';
import { findCpuid, rewrittenCpuid } from './x86-64-traps.ts';

const SYS_arch_prctl = 158;
const ARCH_SET_CPUID = 0x1012;

let canTrap: boolean | undefined;

export function canTrapCpuid(): boolean {
  // The value 1 allows the instruction, so it changes nothing for tutti itself.
  canTrap ??= libc().syscall(SYS_arch_prctl, ARCH_SET_CPUID, 1) === 0;
  return canTrap;
}

/** Threads and child processes inherit the traps. */
export function trapCpuidInProgram(thread: ProcessorThread): void {
  if (canTrapCpuid()) {
    thread.tracee.injectSyscall('arch_prctl', ARCH_SET_CPUID, 0);
    return;
  }
  const proc = `/proc/${thread.tracee.realTid}`;
  const program = readlinkSync(`${proc}/exe`);
  for (const mapping of memoryMap(thread)) {
    const { name, permissions } = mapping;
    if (!permissions.endsWith('xp') || !name.startsWith('/')) continue;
    trapCpuidInMapping(thread, mapping, { path: name === program ? `${proc}/exe` : `${proc}/root${name}` });
  }
}

export function trapCpuidInMapping(
  { tracee }: ProcessorThread,
  { start, end, offset }: CodeMapping,
  binary: Binary,
): void {
  if (canTrapCpuid()) return;
  const addresses = withFile(binary.path, 'r', (file) => cachedOffsets(file, binary))
    .map((inFile) => start + inFile - offset)
    .filter((address) => start <= address && address + rewrittenCpuid.length <= end);
  if (addresses.length === 0) return;
  // Writes through `/proc` also reach read-only pages, and copy them first.
  withFile(`/proc/${tracee.realTid}/mem`, 'r+', (memory) => {
    for (const address of addresses) writeSync(memory, rewrittenCpuid, 0, rewrittenCpuid.length, address);
  });
}

const offsetsByFile = new Map<string, readonly number[]>();

function cachedOffsets(file: number, binary: Binary): readonly number[] {
  const status = fstatSync(file);
  const { start = 0, size = status.size } = binary;
  const read: ReadFile = (offset, length) => {
    const bytes = Buffer.allocUnsafe(Math.max(0, Math.min(length, size - offset)));
    return bytes.subarray(0, readSync(file, bytes, 0, bytes.length, start + offset));
  };
  // A file of the simulated disk lies in a memfd, which has no link and no lasting identity.
  if (status.nlink === 0) return cpuidOffsets(read);
  return offsetsByFile.getOrInsertComputed(`${status.dev} ${status.ino} ${status.ctimeMs}`, () => cpuidOffsets(read));
}

function cpuidOffsets(read: ReadFile): readonly number[] {
  const offsets: number[] = [];
  try {
    for (const { offset, code } of functionsOf(read)) for (const index of findCpuid(code)) offsets.push(offset + index);
    return offsets;
  } catch (error) {
    // Linux also runs a binary whose sections are damaged.
    if (error instanceof RangeError) return [];
    throw error;
  }
}

function withFile<Result>(path: string, flags: string, use: (file: number) => Result): Result {
  const file = openSync(path, flags);
  try {
    return use(file);
  } finally {
    closeSync(file);
  }
}
