/**
 * The functions of the real C library that tutti calls to run programs under ptrace(2). The FFI package koffi is
 * optional, so the first use loads it.
 */
import { createRequire } from 'node:module';
import { getSystemErrorName } from 'node:util';

type Parameter = number | bigint | string | ArrayBufferView | readonly (string | null)[] | null;

/** The part of koffi that is used. Its own types are missing where it is not installed. */
interface Koffi {
  load(library: string): { func(declaration: string): (...parameters: Parameter[]) => number };
  view(pointer: unknown, length: number): ArrayBuffer;
  address(pointer: unknown): bigint;
  errno(): number;
  proto(result: string, parameters: readonly string[]): unknown;
  decode(pointer: unknown, prototype: unknown): (...parameters: Parameter[]) => number;
}

function load() {
  const koffi: Koffi = createRequire(import.meta.url)('koffi');
  const library = koffi.load('libc.so.6');
  return {
    koffi,
    ptrace: library.func('long ptrace(int, int, long, long)'),
    ptraceBytes: library.func('long ptrace(int, int, long, void *)'),
    syscall: library.func('long syscall(long, long, long)'),
    waitpid: library.func('int waitpid(int, long, int)'),
    kill: library.func('int kill(int, int)'),
    tgkill: library.func('int tgkill(int, int, int)'),
    process_vm_readv: library.func('long process_vm_readv(int, long, long, long, long, long)'),
    process_vm_writev: library.func('long process_vm_writev(int, long, long, long, long, long)'),
    clock_gettime: library.func('int clock_gettime(int, void *)'),
    sched_getcpu: library.func('int sched_getcpu()'),
    sched_getaffinity: library.func('int sched_getaffinity(int, long, void *)'),
    sched_setaffinity: library.func('int sched_setaffinity(int, long, void *)'),
    memfd_create: library.func('int memfd_create(str, int)'),
    mmap: library.func('void *mmap(long, long, int, int, int, long)'),
    lseek: library.func('long lseek(int, long, int)'),
    fallocate: library.func('int fallocate(int, int, long, long)'),
    pipe2: library.func('int pipe2(void *, int)'),
    close: library.func('int close(int)'),
    posix_spawnp: library.func('int posix_spawnp(void *, str, void *, void *, const char **, const char **)'),
    posix_spawn_file_actions_init: library.func('int posix_spawn_file_actions_init(void *)'),
    posix_spawn_file_actions_adddup2: library.func('int posix_spawn_file_actions_adddup2(void *, int, int)'),
    posix_spawn_file_actions_destroy: library.func('int posix_spawn_file_actions_destroy(void *)'),
    posix_spawnattr_init: library.func('int posix_spawnattr_init(void *)'),
    posix_spawnattr_setflags: library.func('int posix_spawnattr_setflags(void *, short)'),
    posix_spawnattr_setsigdefault: library.func('int posix_spawnattr_setsigdefault(void *, void *)'),
  };
}

let loaded: ReturnType<typeof load> | undefined;

export function libc(): ReturnType<typeof load> {
  loaded ??= load();
  return loaded;
}

/** Passing a number is faster than passing a buffer. The caller must keep `bytes` alive. */
export function pointerTo(bytes: ArrayBufferView): number {
  return Number(libc().koffi.address(bytes));
}

/** The name of `errno`. */
export function lastError(): string {
  return getSystemErrorName(-libc().koffi.errno());
}

export function checked(name: string, result: number): number {
  if (result < 0) throw new Error(`${name} fails with ${lastError()}`);
  return result;
}

const MFD_CLOEXEC = 1;

/** The descriptor of an empty file in memory. Close it with `libc().close`: Node warns about foreign descriptors. */
export function memoryFile(): number {
  return checked('memfd_create', libc().memfd_create('tutti', MFD_CLOEXEC));
}
