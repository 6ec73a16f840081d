/** The live processes of a machine. Calls the hooks of the subsystems at each start, execve(2) and exit. */
import { defined } from '../../../base/assert.ts';
import { ProgramViolation } from '../kernel/errno.ts';
import { type ExitStatus, type Kernel, LinuxProcess, Thread } from '../kernel/kernel.ts';
import { WaitQueue } from '../kernel/wait.ts';
import type { Tracee } from '../tracer/tracee.ts';
import { startWatchdogTimer } from '../tracer/watchdog.ts';
import { Hooks } from './hooks.ts';

/** More processes or threads cut the run short. */
const maxProcesses = 256;
const maxThreads = 2048;

export class ProcessTable {
  readonly processes = new Map<number, LinuxProcess>();
  readonly hooks = new Hooks();
  /** Woken when a process leaves its address space, which vfork(2) waits for. */
  readonly addressSpaceReleased = new WaitQueue();
  readonly #kernel: Kernel;
  readonly #dying: { readonly process: LinuxProcess; readonly status: ExitStatus }[] = [];
  #threadCount = 0;

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  addProcess(pid: number, tracee: Tracee, creator?: Thread, sharesMemory = false): Thread {
    if (this.processes.size >= maxProcesses)
      throw new ProgramViolation('limit-exceeded', `has more than ${maxProcesses} processes`);
    const process = new LinuxProcess(this.#kernel, pid, creator?.process);
    if (sharesMemory) process.addressSpace = defined(creator, 'the creator').process.addressSpace;
    this.processes.set(pid, process);
    startWatchdogTimer(tracee);
    this.hooks.each((hook) => hook.onProcessStart?.(process));
    return this.addThread(process, pid, tracee, creator);
  }

  addThread(process: LinuxProcess, tid: number, tracee: Tracee, creator: Thread | undefined): Thread {
    if (++this.#threadCount > maxThreads)
      throw new ProgramViolation('limit-exceeded', `has more than ${maxThreads} threads`);
    const thread = new Thread(process, tid, tracee, creator);
    process.threads.add(thread);
    this.hooks.each((hook) => hook.onThreadStart?.(thread, creator));
    return thread;
  }

  /** The real execve(2) has succeeded. */
  replaceProgram(thread: Thread): void {
    const { process } = thread;
    for (const other of process.threads) {
      if (other === thread) continue;
      other.tracee.markGone();
      this.#removeThread(other);
    }
    thread.tid = process.pid;
    thread.clearTidAddress = 0;
    // Only the object's identity matters: processes that share their memory have the same one.
    process.addressSpace = {};
    startWatchdogTimer(thread.tracee);
    this.hooks.each((hook) => hook.onExec?.(thread));
    this.addressSpaceReleased.wake();
  }

  exitThread(thread: Thread, status: ExitStatus): void {
    if (thread.process.threads.size === 1) {
      this.terminate(thread.process, status);
    } else {
      this.#removeThread(thread);
      thread.tracee.exit();
    }
  }

  terminate(process: LinuxProcess, status: ExitStatus): void {
    if (process.isDying) return;
    process.isDying = true;
    this.#dying.push({ process, status });
  }

  /** Ends the terminated processes. No system call handler may be running. */
  reap(): void {
    for (let next = this.#dying.shift(); next !== undefined; next = this.#dying.shift()) {
      const { process, status } = next;
      const threads = [...process.threads];
      for (const thread of threads) this.#removeThread(thread);
      defined(threads[0], 'the first thread').tracee.killProcess();
      for (const thread of threads) thread.tracee.markGone();
      process.status = status;
      process.addressSpace = {};
      this.processes.delete(process.pid);
      this.hooks.each((hook) => hook.onProcessExit?.(process));
      this.addressSpaceReleased.wake();
    }
  }

  #removeThread(thread: Thread): void {
    this.#threadCount--;
    thread.process.threads.delete(thread);
    this.hooks.each((hook) => hook.onThreadExit?.(thread));
  }
}
