/**
 * The namespaces of one machine, built by bubblewrap: no network, and only read-only folders. Process 1 is a stub that
 * never runs its own code. It dies with the simulator's thread, and the real kernel then kills all other processes.
 * That thread, the tracer, controls them with ptrace(2).
 */
import { readFileSync, writeSync } from 'node:fs';
import { assert, defined } from '../../../base/assert.ts';
import { array, encode, i64 } from '../kernel/struct.ts';
import { processor } from '../processor/index.ts';
import { unpinTracer } from './affinity.ts';
import { emptyProgram } from './elf.ts';
import { checked, libc, memoryFile } from './libc.ts';
import { auxvRandomBytes, prepareProgram } from './new-program.ts';
import { PTRACE, request, SIGCHLD, SIGKILL, stops, TracedGroup, traceOptions } from './ptrace.ts';
import { SharedPages, sharedDescriptor } from './shared-pages.ts';
import { Tracee } from './tracee.ts';

/** The real machine lacks a prerequisite. The message comes from the tool that failed. */
export class SandboxError extends Error {
  readonly missing: 'bubblewrap' | 'ptrace' | 'namespaces';

  constructor(missing: SandboxError['missing'], message: string) {
    super(message);
    this.missing = missing;
  }
}

interface SandboxOptions {
  /** Options of bwrap(1). */
  readonly mounts: readonly string[];
  /** A BPF program for seccomp(2). */
  readonly filter: Buffer;
  /** The periodic timer on CPU time, which detects endless loops, has stopped a thread. */
  onWatchdogTick(): void;
}

/** No mount lies at this path. */
const stub = '/dev/init';
/** bubblewrap inherits these after `sharedDescriptor`, the file behind `Sandbox.pages`. */
const filterDescriptor = sharedDescriptor + 1;
const optionsDescriptor = sharedDescriptor + 2;
const stubDescriptor = sharedDescriptor + 3;
const isolation = '--unshare-all --unshare-user --uid 1000 --gid 1000 --cap-drop ALL --as-pid-1 --die-with-parent';

const O_CLOEXEC = 0o2000000;
const ADDR_NO_RANDOMIZE = 0x40000;
const RLIMIT_STACK = 3;
const SIG_IGN = 1;
/** `RLIMIT_STACK`. It also decides where mappings begin. */
export const stackBytes = 8 * 2 ** 20;

export class Sandbox {
  /** Memory that the tracer shares with all processes. */
  readonly pages = SharedPages.take();
  #group: TracedGroup | undefined;
  #initId: number | undefined;
  #init: Tracee | undefined;

  /** Returns process 2, which is ready for execve(2). Call `kill` also after an error. */
  start(options: SandboxOptions): Tracee {
    const group = this.#launch(options);
    const context = { group, pages: this.pages, onWatchdogTick: options.onWatchdogTick };
    const initId = defined(this.#initId, 'the id of process 1');
    const init = new Tracee(context, initId, initId);
    this.#init = init;
    // Maps the shared pages, which injected calls need, and zeroes the bytes of `AT_RANDOM`.
    prepareProgram(init, Buffer.alloc(auxvRandomBytes));
    const call: Tracee['injectSyscall'] = (name, ...args) => {
      const result = init.injectSyscall(name, ...args);
      if (result < 0) throw new SandboxError('namespaces', `${name} fails with error ${-result}`);
      return result;
    };
    // bubblewrap passes on the descriptors that tutti has inherited. Linux has this call since 5.9.
    init.injectSyscall('close_range', sharedDescriptor + 1, -1, 0);
    call('personality', ADDR_NO_RANDOMIZE);
    call('setrlimit', RLIMIT_STACK, encode(array(i64, 2), [stackBytes, stackBytes]));
    const first = this.fork().tracee;
    // The real kernel then removes each process that ends.
    call('rt_sigaction', SIGCHLD, encode(array(i64, 4), [SIG_IGN]), 0, i64.size);
    return first;
  }

  /** One more child of process 1, ready for execve(2). */
  fork(): { readonly pid: number; readonly tracee: Tracee } {
    const init = defined(this.#init, 'process 1');
    const pid = init.injectSyscall('clone', SIGCHLD, 0);
    if (pid < 0) throw new SandboxError('namespaces', `clone fails with error ${-pid}`);
    return { pid, tracee: init.takeChild(false) };
  }

  /** Returns when all processes are gone. */
  kill(): void {
    if (this.#group !== undefined) {
      // Kills only process 1, if it exists, so that bubblewrap can still reap it.
      libc().kill(this.#initId ?? -this.#group.id, SIGKILL);
      while (this.#group.next() !== undefined);
    }
    this.pages.release();
    unpinTracer();
  }

  /** bubblewrap waits for its options in a pipe, so the tracer can attach first. */
  #launch({ mounts, filter }: SandboxOptions): TracedGroup {
    const pipe = new Int32Array(2);
    checked('pipe2', libc().pipe2(pipe, O_CLOEXEC));
    const [readEnd, writeEnd] = pipe;
    assert(readEnd !== undefined && writeEnd !== undefined, 'a pipe has two ends');
    const log = memoryFile();
    const filterFile = memoryFile();
    const stubFile = memoryFile();
    const opened = [log, filterFile, stubFile, ...pipe];
    try {
      writeSync(filterFile, filter, 0, filter.length, 0);
      const program = emptyProgram(processor.elfMachine);
      writeSync(stubFile, program, 0, program.length, 0);
      const command = ['bwrap', '--args', `${optionsDescriptor}`, stub];
      const group = new TracedGroup(
        spawn(command, [log, log, log, this.pages.descriptor, filterFile, readEnd, stubFile]),
      );
      this.#group = group;
      if (libc().ptrace(PTRACE.SEIZE, group.id, 0, traceOptions) < 0) throw new SandboxError('ptrace', '');
      const words = [
        ...isolation.split(' '),
        ...mounts,
        ...['--perms', '0555', '--file', stubDescriptor, stub],
        '--remount-ro',
        '/',
        '--chdir',
        '/',
        '--seccomp',
        filterDescriptor,
      ];
      writeSync(writeEnd, `${words.join('\0')}\0`);
      libc().close(defined(opened.pop(), 'the write end'));
      this.#initId = awaitStub(group);
      if (this.#initId === undefined)
        throw new SandboxError('namespaces', readFileSync(`/proc/self/fd/${log}`, 'utf8').trim());
      return group;
    } finally {
      for (const descriptor of opened) libc().close(descriptor);
    }
  }
}

/** Follows the child of bubblewrap until it has executed the stub. Returns its id in the real kernel. */
function awaitStub(group: TracedGroup): number | undefined {
  for (let next = group.next(); next !== undefined; next = group.next()) {
    const { realTid, stop } = next;
    if (stop === stops.exec && realTid !== group.id) return realTid;
    if (stop !== stops.gone)
      request(stop === stops.fork && realTid === group.id ? PTRACE.DETACH : PTRACE.CONT, realTid, 0, 0);
  }
  return undefined;
}

/**
 * `POSIX_SPAWN_SETPGROUP`, `SETSIGDEF` and `SETSIGMASK`: neither Ctrl-C nor Node's signal settings reach the program.
 */
const spawnFlags = 0x2 | 0x4 | 0x8;
/** Enough for each opaque type of posix_spawn(3). */
const opaqueBytes = 512;

/** Starts a command without an environment. `descriptors` become 0, 1, 2 and so on. */
function spawn(command: readonly string[], descriptors: readonly number[]): number {
  const c = libc();
  const actions = Buffer.alloc(opaqueBytes);
  const attributes = Buffer.alloc(opaqueBytes);
  const pid = new Int32Array(1);
  c.posix_spawn_file_actions_init(actions);
  for (const [target, source] of descriptors.entries()) c.posix_spawn_file_actions_adddup2(actions, source, target);
  c.posix_spawnattr_init(attributes);
  c.posix_spawnattr_setflags(attributes, spawnFlags);
  c.posix_spawnattr_setsigdefault(attributes, Buffer.alloc(opaqueBytes, 0xff));
  const error = c.posix_spawnp(
    pid,
    defined(command[0], 'the command'),
    actions,
    attributes,
    [...command, null],
    [null],
  );
  c.posix_spawn_file_actions_destroy(actions);
  if (error !== 0) throw new SandboxError('bubblewrap', `posix_spawn fails with error ${error}`);
  return defined(pid[0], 'the process id');
}
