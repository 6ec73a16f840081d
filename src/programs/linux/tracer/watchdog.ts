/**
 * Ends a program that computes or allocates without end. The tracer is blocked
 * while a thread of the program runs, so each process has a real timer on its CPU time. At each tick the timer sends
 * SIGSTOP, which no program can block, and the tracer discards it.
 */
import { readFileSync } from 'node:fs';
import { cpuClock } from '../../../base/platform/cpu-time.ts';
import { handlerLimitMs } from '../../../simulator/sandbox/time-limit.ts';
import { exceedsMemory } from '../../machine/memory-limit.ts';
import { ProgramViolation } from '../kernel/errno.ts';
import type { Kernel, LinuxProcess } from '../kernel/kernel.ts';
import { array, chars, encode, i32, i64, struct, timespec } from '../kernel/struct.ts';
import { SIGSTOP } from './ptrace.ts';
import type { Tracee } from './tracee.ts';

const tickMs = 10;
const ticksPerCheck = 10;
/** An emulated call takes at least this many times as long as a real one. The program is not charged for that. */
const emulationFactor = 8;
const processesPerCheck = 16;
const defaultMemoryMb = 2048;

const CLOCK_PROCESS_CPUTIME_ID = 2;
const sigevent = struct({ value: i64, signal: i32, rest: chars(52) });

/** Makes the thread itself call timer_create(2). fork(2) and execve(2) both remove the timer. */
export function startWatchdogTimer(thread: Tracee): void {
  const timer = Buffer.alloc(i32.size);
  const period = { nanoseconds: tickMs * 1e6 };
  const result = thread.injectSyscall(
    'timer_create',
    CLOCK_PROCESS_CPUTIME_ID,
    encode(sigevent, { signal: SIGSTOP }),
    timer,
  );
  if (result < 0) throw new Error(`the watchdog's timer_create fails with error ${-result}`);
  thread.injectSyscall('timer_settime', i32.decode(timer), 0, encode(array(timespec, 2), [period, period]), 0);
}

export function maxMemoryMbOf({ processSpec }: Kernel): number {
  return processSpec.memoryMb ?? defaultMemoryMb;
}

export class TracerWatchdog {
  readonly #maxMemoryMb: number;
  readonly #processes: ReadonlyMap<number, LinuxProcess>;
  readonly #openedFiles = new WeakSet<object>();
  /** CPU time since all threads were last waiting, or since the program loaded another file. */
  #busyMs = 0;
  #ticks = 0;
  /** The tracer's CPU time at the last check within this time slice. */
  #checkedMs: number | undefined;

  constructor(kernel: Kernel) {
    this.#processes = kernel.processes;
    this.#maxMemoryMb = maxMemoryMbOf(kernel);
  }

  onTick(): void {
    this.#charge(tickMs);
    if (++this.#ticks % ticksPerCheck === 0) this.#checkMemory();
  }

  /** Many processes may each allocate for less than a tick. */
  onProcessStart(): void {
    if (this.#processes.size % processesPerCheck === 0) this.#checkMemory();
  }

  /**
   * Called periodically while the program makes system calls. Counts a part of the tracer's own time, because
   * short-lived processes exit before their first tick.
   */
  onManyCalls(): void {
    const nowMs = cpuClock.read();
    this.#charge((nowMs - (this.#checkedMs ?? nowMs)) / emulationFactor);
    this.#checkedMs = nowMs;
  }

  /**
   * RabbitMQ loads modules for many seconds without a wait. The number of existing files is finite, so opening another
   * one counts as progress. `mayBeNew`: the call has O_CREAT.
   */
  onOpen(file: object, mayBeNew: boolean): void {
    if (!mayBeNew && !this.#openedFiles.has(file)) this.#busyMs = 0;
    this.#openedFiles.add(file);
  }

  onSliceEnd(isIdle: boolean): void {
    this.#checkedMs = undefined;
    if (isIdle) this.#busyMs = 0;
  }

  #checkMemory(): void {
    // RSS counts shared pages once for each process. PSS is exact, but slow to read.
    if (this.#sumMb('status', /^Rss(?:Anon|Shmem):\s*(\d+)/gm) <= this.#maxMemoryMb) return;
    if (this.#sumMb('smaps_rollup', /^Pss:\s*(\d+)/gm) <= this.#maxMemoryMb) return;
    throw new ProgramViolation('limit-exceeded', exceedsMemory(this.#maxMemoryMb));
  }

  #sumMb(file: string, kilobytes: RegExp): number {
    let sum = 0;
    for (const {
      threads: [thread],
    } of this.#processes.values()) {
      if (thread === undefined) continue;
      const text = readFileSync(`/proc/${thread.tracee.realTid}/${file}`, 'latin1');
      for (const [, count] of text.matchAll(kilobytes)) sum += Number(count);
    }
    return sum / 1024;
  }

  #charge(ms: number): void {
    this.#busyMs += ms;
    // The scenario's limit for one event handler also bounds a program's time without a wait.
    if (this.#busyMs <= handlerLimitMs()) return;
    throw new ProgramViolation(
      'limit-exceeded',
      `does not become idle within ${handlerLimitMs() / 1_000} s of CPU time (limits.handler). Raise the limit for a long computation. A loop that counts its iterations while it waits for another thread must sleep, yield or read a clock. Computing takes no virtual time, so a loop that times its own work may need a fixed number of iterations`,
    );
  }
}
