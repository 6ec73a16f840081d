/** execve(2). The simulator finds the file and follows `#!` lines; the real kernel loads the binary. */

import { posix } from 'node:path';
import type { ProcessSpec } from '../../machine/guest.ts';
import { copyIntoMemfd, findExecutable, findOnPath } from '../files/executable.ts';
import { sandboxPathOf } from '../files/mappings.ts';
import { pythonFolder } from '../files/system-layer.ts';
import { Futexes } from '../ipc/futexes.ts';
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { afterExec } from '../kernel/credentials.ts';
import { CallFailure, errorName, ProgramViolation } from '../kernel/errno.ts';
import type { ProcessMemory } from '../kernel/memory.ts';
import { i64 } from '../kernel/struct.ts';
import { processor } from '../processor/index.ts';
import { auxvRandomBytes, prepareProgram } from '../tracer/new-program.ts';
import { PR_SET_NAME } from './prctl.ts';
import { ProcessTable } from './process-table.ts';

const AT_EMPTY_PATH = 0x1000;
const MAX_ARG_STRLEN = 2 ** 17;

/** argv or envp. Strings in the program's memory are passed by address, because they need not be UTF-8. */
type ExecStrings = readonly (string | number)[];

export const execCalls: CallTable = {
  execve: (call) =>
    executeProgram(
      call,
      call.string(0),
      pointersAt(call.memory, call.pointer(1)),
      pointersAt(call.memory, call.pointer(2)),
    ),
  // fexecve(3) falls back to /proc/self/fd.
  execveat: 'ENOSYS',
};

const startFailures: Readonly<Record<string, string>> = {
  ENOENT:
    'its machine lacks this command, or the interpreter or loader that it names; correct the command or the image',
  EACCES: 'the file is not executable; run chmod +x, or put an interpreter before it in the command',
  ENOEXEC: `it is neither a binary for ${processor.names.common} nor a script with a #! line`,
};

/** The first execve(2) of a machine's process. Before the first fault, a failure is a mistake in the scenario. */
export function startProgram(call: Call): Result {
  const { file, args } = call.kernel.processSpec;
  const failure = (cause: string | undefined) =>
    new ProgramViolation(
      'misused',
      `cannot start ${file}: ${startFailures[cause ?? ''] ?? `execve fails with ${cause}`}`,
    );
  try {
    const path = findOnPath(call.process, file, call.kernel.processSpec.env.PATH);
    const result = executeProgram(call, path, [file, ...args], environmentOf(call.kernel.processSpec));
    if (result < 0) throw failure(errorName(result));
    return result;
  } catch (error) {
    throw error instanceof CallFailure ? failure(error.errno) : error;
  }
}

/** Lets a client `import tutti`. */
function pythonPathOf({ TUTTI_CLIENT, PYTHONPATH }: Readonly<Record<string, string>>): { PYTHONPATH?: string } {
  if (TUTTI_CLIENT === undefined) return {};
  return { PYTHONPATH: PYTHONPATH ? `${PYTHONPATH}:${pythonFolder}` : pythonFolder };
}

export function environmentOf({ env }: ProcessSpec): readonly string[] {
  // Without TZ, glibc looks for /etc/localtime at each conversion: half of all calls of initdb.
  // Python writes bytecode without a sync, and cannot start again if a power loss tears the file.
  return Object.entries({ TZ: 'UTC', PYTHONDONTWRITEBYTECODE: '1', ...env, ...pythonPathOf(env) }).map(
    ([name, value]) => `${name}=${value}`,
  );
}

export function executeProgram(call: Call, path: string, givenArgs: ExecStrings, env: ExecStrings): Result {
  const { kernel, process, thread, memory } = call;
  const { file, firstArgs } = findExecutable(process, path);
  const args = firstArgs.length === 0 ? givenArgs : [...firstArgs, ...givenArgs.slice(1)];
  const texts = args.map((arg) => (typeof arg === 'string' ? arg : memory.string(arg, MAX_ARG_STRLEN)));
  const realPath = sandboxPathOf(kernel, file);
  // The real kernel cannot see files on the simulated disk.
  const execve = () =>
    realPath === undefined
      ? executeCopy(call, copyIntoMemfd(thread, file), args, env)
      : call.injectSyscall('execve', realPath, args, env);
  const result = kernel.get(Futexes).releaseAtExec(thread, execve);
  if (result < 0) return result;
  thread.credentials = afterExec(thread.credentials);
  prepareProgram(thread.tracee, kernel.randomBytes(auxvRandomBytes), thread.credentials);
  processor.setTraps(thread);
  // Linux names a process after the link or the script, but the real kernel has seen only the binary.
  thread.tracee.injectSyscall('prctl', PR_SET_NAME, posix.basename(path));
  process.executable = file.path;
  process.args = texts;
  kernel.get(ProcessTable).replaceProgram(thread);
  return 0;
}

function executeCopy(call: Call, descriptor: number, args: ExecStrings, env: ExecStrings): Result {
  const result = call.injectSyscall('execveat', descriptor, '', args, env, AT_EMPTY_PATH);
  if (result < 0) call.injectSyscall('close', descriptor);
  return result;
}

function pointersAt(memory: ProcessMemory, address: number): number[] {
  const pointers: number[] = [];
  while (address !== 0) {
    const pointer = memory.get(address + pointers.length * i64.size, i64);
    if (pointer === 0) break;
    pointers.push(pointer);
  }
  return pointers;
}
