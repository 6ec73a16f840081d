/** Prepares the memory of a program between execve(2) and its first instruction. */

import { closeSync, openSync, writeSync } from 'node:fs';
import { assert, defined } from '../../../base/assert.ts';
import type { Credentials } from '../kernel/credentials.ts';
import type { ProcessMemory } from '../kernel/memory.ts';
import { i64, struct } from '../kernel/struct.ts';
import { processor } from '../processor/index.ts';
import { sharedAddress } from '../processor/processor.ts';
import { symbolsOf } from './elf.ts';
import { injection, sharedMapping } from './shared-pages.ts';
import type { Tracee } from './tracee.ts';

/** getauxval(3) */
const auxiliaryEntry = struct({ type: i64, value: i64 });
const AT_NULL = 0;
const AT_UID = 11;
const AT_EUID = 12;
const AT_GID = 13;
const AT_EGID = 14;
const AT_SECURE = 23;
const AT_RANDOM = 25;
const AT_SYSINFO_EHDR = 33;
export const auxvRandomBytes = 16;

interface Patch {
  readonly offset: number;
  readonly bytes: Buffer;
}

/** Stands in for `injectSyscall` in the call that maps the shared pages, because `injectSyscall` lies in those pages. */
const mmapStub = Buffer.concat([processor.mmapCode, processor.jumpTo(injection.duringCall)]);

/** All processes have the same vDSO. */
let vdsoPatches: readonly Patch[] | undefined;

/**
 * Maps the pages that the process shares with the simulator, redirects the functions of vdso(7) to the code there, and
 * replaces the kernel's random bytes, ids and feature bits.
 */
export function prepareProgram(tracee: Tracee, randomBytes: Buffer, credentials?: Credentials): void {
  const { memory } = tracee;
  const ids = credentials && idEntries(credentials);
  // Writes through `/proc` also reach read-only pages.
  const file = openSync(`/proc/${tracee.realTid}/mem`, 'r+');
  const patch = (address: number, bytes: Buffer) => writeSync(file, bytes, 0, bytes.length, address);
  try {
    const entry = tracee.get(processor.registers.instruction);
    const original = memory.read(entry, mmapStub.length);
    patch(entry, mmapStub);
    tracee.callAt(entry, defined(processor.callNumbers.get('mmap'), 'mmap'), sharedMapping);
    patch(entry, original);
    for (const { type, value, address } of auxiliaryVector(memory, tracee.get(processor.registers.stack))) {
      const mask = processor.featureMasks[type];
      const shown = mask === undefined ? ids?.[type] : (value & mask) >>> 0;
      if (shown !== undefined && shown !== value) memory.set(address, auxiliaryEntry, { type, value: shown });
      if (type === AT_RANDOM) memory.write(value, randomBytes);
      if (type !== AT_SYSINFO_EHDR) continue;
      vdsoPatches ??= findPatches(memory, value);
      for (const { offset, bytes } of vdsoPatches) patch(value + offset, bytes);
    }
  } finally {
    closeSync(file);
  }
}

function idEntries({ uid, gid }: Credentials): Readonly<Record<number, number>> {
  return {
    [AT_UID]: uid.real,
    [AT_EUID]: uid.effective,
    [AT_GID]: gid.real,
    [AT_EGID]: gid.effective,
    [AT_SECURE]: Number(uid.real !== uid.effective || gid.real !== gid.effective),
  };
}

/** The stack holds the number of arguments, the arguments, null, the environment, null, and this vector. */
function* auxiliaryVector(memory: ProcessMemory, stack: number) {
  let address = stack + (memory.get(stack, i64) + 2) * i64.size;
  while (memory.get(address, i64) !== 0) address += i64.size;
  for (address += i64.size; ; address += auxiliaryEntry.size) {
    const entry = memory.get(address, auxiliaryEntry);
    if (entry.type === AT_NULL) return;
    yield { ...entry, address };
  }
}

function findPatches(memory: ProcessMemory, vdso: number): readonly Patch[] {
  const replacements = new Map(Object.entries(processor.sharedCode));
  const symbols = [...symbolsOf((offset, length) => memory.read(vdso + offset, length))];
  assert(symbols.length > 0, 'the vDSO has a symbol table');
  return symbols.flatMap(({ name, address }) => {
    const replacement = replacements.get(name);
    return replacement === undefined
      ? []
      : [{ offset: address, bytes: processor.jumpTo(sharedAddress + replacement.offset) }];
  });
}
