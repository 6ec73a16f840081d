/** Names the place in the code at which a thread is stopped, from the symbol tables of elf(5). */
import { closeSync, openSync, readSync } from 'node:fs';
import { posix } from 'node:path';
import { orUndefined } from '../../machine/files/source-tree.ts';
import type { Thread } from '../kernel/kernel.ts';
import { processor } from '../processor/index.ts';
import { SHF_EXECINSTR, sectionsOf, symbolsOf } from '../tracer/elf.ts';
import { memoryMap } from './memory-map.ts';

const maxTableBytes = 2 ** 26;
const maxNameLength = 100;

/** `main.produce+0x4c (server)`, or `libc.so.6+0x8f2a1` with the offset in the file. */
export function describeLocation(thread: Thread): string {
  const { tracee } = thread;
  const address = tracee.get(processor.registers.instruction);
  const mapping = memoryMap(thread).find(({ end }) => address < end);
  if (!mapping?.name.startsWith('/')) return `generated code at ${hex(address)}`;
  const offset = address - mapping.start + mapping.offset;
  const file = posix.basename(mapping.name);
  const symbol = orUndefined(() => symbolAt(`/proc/${tracee.realTid}/root${mapping.name}`, offset));
  return symbol === undefined ? `${file}+${hex(offset)}` : `${symbol} (${file})`;
}

function symbolAt(path: string, offset: number): string | undefined {
  const descriptor = openSync(path, 'r');
  const read = (position: number, length: number) => {
    const bytes = Buffer.alloc(Math.min(length, maxTableBytes));
    return bytes.subarray(0, readSync(descriptor, bytes, 0, bytes.length, position));
  };
  try {
    const code = sectionsOf(read).find((each) => each.flags & SHF_EXECINSTR && offset < each.offset + each.size);
    if (code === undefined) return undefined;
    const address = code.address + offset - code.offset;
    const [symbol] = symbolsOf(read, (start, size) => start <= address && address < start + size);
    return symbol && `${symbol.name.slice(0, maxNameLength)}+${hex(address - symbol.address)}`;
  } finally {
    closeSync(descriptor);
  }
}

function hex(value: number): string {
  return `0x${value.toString(16)}`;
}
