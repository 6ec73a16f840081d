/** The real mappings of a process, from proc_pid_maps(5). */
import { readFileSync } from 'node:fs';

interface Mapping {
  readonly start: number;
  readonly end: number;
  /** Such as `rw-p`. A shared mapping ends in `s`. */
  readonly permissions: string;
  readonly offset: number;
  /** The real device and inode. They differ between runs, so the program must not see them. */
  readonly file: string;
  readonly name: string;
}

export function memoryMap(thread: { readonly tracee: { readonly realTid: number } }): Mapping[] {
  const text = readFileSync(`/proc/${thread.tracee.realTid}/maps`, 'utf8');
  const lines = [...text.matchAll(/^(\w+)-(\w+) (\S+) (\w+) (\S+ \d+) *(.*)$/gm)];
  return lines.map(([, start, end, permissions, offset, file, name]) => ({
    start: Number.parseInt(start!, 16),
    end: Number.parseInt(end!, 16),
    permissions: permissions!,
    offset: Number.parseInt(offset!, 16),
    file: file!,
    name: name!,
  }));
}
