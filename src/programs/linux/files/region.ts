/** The part of a real memfd that holds one mapped file. It is sparse: databases map gigabytes of holes. */
import { readSync, writeSync } from 'node:fs';
import type { MappedMemory } from '../../machine/files/mappings.ts';
import { checked, libc } from '../tracer/libc.ts';
import { FALLOC_FL_KEEP_SIZE, SEEK_DATA } from './content.ts';

const FALLOC_FL_PUNCH_HOLE = 2;

/** The largest file that can be mapped. A mapping may be longer than its file. */
export const regionBytes = 2 ** 38;

export function regionOf(descriptor: number, start: number): MappedMemory {
  return {
    read(offset, length) {
      const bytes = Buffer.allocUnsafe(length);
      readSync(descriptor, bytes, 0, length, start + offset);
      return bytes;
    },
    write(offset, bytes) {
      if (offset + bytes.length <= regionBytes) writeSync(descriptor, bytes, 0, bytes.length, start + offset);
    },
    clearFrom(offset) {
      const mode = FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE;
      if (offset < regionBytes)
        checked('fallocate', libc().fallocate(descriptor, mode, start + offset, regionBytes - offset));
    },
    skipHole(offset) {
      const found = libc().lseek(descriptor, start + offset, SEEK_DATA);
      return found < 0 || found >= start + regionBytes ? Infinity : found - start;
    },
  };
}
