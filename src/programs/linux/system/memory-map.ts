/** The real mappings of a process, from proc_pid_maps(5). */
import { readFileSync } from 'node:fs';
import { defined } from '../../../base/assert.ts';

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
  return lines.map((line) => {
    const column = (nth: number) => defined(line[nth], 'a column of the memory map');
    return {
      start: Number.parseInt(column(1), 16),
      end: Number.parseInt(column(2), 16),
      permissions: column(3),
      offset: Number.parseInt(column(4), 16),
      file: column(5),
      name: column(6),
    };
  });
}
