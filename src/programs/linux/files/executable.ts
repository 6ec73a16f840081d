/** Finds the file of execve(2) in the simulated file system, and hands it to the real kernel. */
import { writeFileSync } from 'node:fs';
import { posix } from 'node:path';
import { Inode } from '../../machine/files/inode.ts';
import { fail } from '../kernel/errno.ts';
import type { LinuxProcess, Thread } from '../kernel/kernel.ts';
import { MAX_RW_COUNT } from '../kernel/memory.ts';
import { elfMagic } from '../tracer/elf.ts';
import { MFD_CLOEXEC } from './open.ts';
import { absolutePath, lookUp } from './paths.ts';
import { isExecutable } from './status.ts';

const BINPRM_BUF_SIZE = 256;
const maxInterpreters = 4;

interface Executable {
  /** The binary. The real kernel runs it from its path in the sandbox, or else from a copy in a memfd. */
  readonly file: Inode;
  /** For a script, these replace the first argument. Empty for a binary. */
  readonly firstArgs: readonly string[];
}

/** Follows `#!` lines. `path` may be relative. */
export function findExecutable(process: LinuxProcess, path: string, depth = 0): Executable {
  const file = lookUp(process, absolutePath(process, path));
  if (!(file instanceof Inode) || file.kind !== 'file' || !isExecutable(file.status)) fail('EACCES');
  const start = Buffer.from(process.kernel.machine.inodes.read(file, 0, BINPRM_BUF_SIZE)).toString();
  if (start.startsWith(elfMagic)) return { file, firstArgs: [] };
  const [, interpreter, argument] = /^#![ \t]*(\S+)[ \t]*(.*\S)?/.exec(start) ?? [];
  if (interpreter === undefined) fail('ENOEXEC');
  const interpreterExecutable =
    depth < maxInterpreters ? findExecutable(process, interpreter, depth + 1) : fail('ELOOP');
  const command = interpreterExecutable.firstArgs.length > 0 ? interpreterExecutable.firstArgs : [interpreter];
  const firstArgs = [...command, ...(argument === undefined ? [] : [argument]), path];
  return { file: interpreterExecutable.file, firstArgs };
}

/** execvp(3): a name without a slash is the first executable file of that name in the folders of `searchPath`. */
export function findOnPath(process: LinuxProcess, name: string, searchPath = ''): string {
  if (name.includes('/')) return name;
  const candidates = searchPath.split(':').map((folder) => posix.join(folder, name));
  const canRun = (path: string) => {
    const file = process.kernel.machine.inodes.find(absolutePath(process, path), true);
    return file instanceof Inode && file.kind === 'file' && isExecutable(file.status);
  };
  return candidates.find(canRun) ?? fail('ENOENT');
}

/** Copies the binary into a memfd of the real process. Returns the real descriptor, which execveat(2) closes. */
export function copyIntoMemfd({ tracee, process }: Thread, file: Inode): number {
  if (file.status.size > MAX_RW_COUNT) fail('ENOMEM');
  const descriptor = tracee.injectSyscall('memfd_create', file.name, MFD_CLOEXEC);
  writeFileSync(`/proc/${tracee.realTid}/fd/${descriptor}`, process.kernel.machine.inodes.read(file, 0, Infinity));
  return descriptor;
}
