/** Names the place in the code at which a thread is stopped, from the symbol tables of elf(5). */
import { closeSync, openSync, readSync } from 'node:fs';
import { posix } from 'node:path';
import { defined } from '../../../base/assert.ts';
import { orUndefined } from '../../machine/files/source-tree.ts';
import type { Thread } from '../kernel/kernel.ts';
import { array, chars, i64, struct, u16, u32 } from '../kernel/struct.ts';
import { processor } from '../processor/index.ts';
import { memoryMap } from './memory-map.ts';

const fileHeader = struct({ start: chars(40), sectionsOffset: i64, sizes: chars(12), sectionCount: u16 });
const sectionHeader = struct({
  name: u32,
  type: u32,
  flags: i64,
  address: i64,
  offset: i64,
  size: i64,
  link: u32,
  rest: chars(20),
});
const symbolEntry = struct({ name: u32, kind: u32, address: i64, size: i64 });

const SHT_SYMTAB = 2;
const SHT_DYNSYM = 11;
const SHF_EXECINSTR = 4;
const maxTableBytes = 2 ** 26;
const maxNameBytes = 100;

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
    const { sectionsOffset, sectionCount } = fileHeader.decode(read(0, fileHeader.size));
    const sections = array(sectionHeader, sectionCount).decode(read(sectionsOffset, sectionCount * sectionHeader.size));
    const code = sections.find((each) => each.flags & SHF_EXECINSTR && offset < each.offset + each.size);
    const table = sections.find(({ type }) => type === SHT_SYMTAB) ?? sections.find(({ type }) => type === SHT_DYNSYM);
    if (code === undefined || table === undefined) return undefined;
    const address = code.address + offset - code.offset;
    const symbols = read(table.offset, table.size);
    for (let entryOffset = 0; entryOffset < symbols.length; entryOffset += symbolEntry.size) {
      const symbol = symbolEntry.decode(symbols, entryOffset);
      if (address < symbol.address || address >= symbol.address + symbol.size) continue;
      const names = defined(sections[table.link], 'the string table');
      const [name] = read(names.offset + symbol.name, maxNameBytes)
        .toString()
        .split('\0');
      return `${name}+${hex(address - symbol.address)}`;
    }
    return undefined;
  } finally {
    closeSync(descriptor);
  }
}

function hex(value: number): string {
  return `0x${value.toString(16)}`;
}
