/** Requests and stops of ptrace(2), and waiting for the threads of one sandbox. */
import { defined } from '../../../base/assert.ts';
import { ProgramViolation } from '../kernel/errno.ts';
import { lastError, libc, pointerTo } from './libc.ts';

export const PTRACE = {
  POKETEXT: 4,
  POKEUSER: 6,
  CONT: 7,
  SINGLESTEP: 9,
  GETREGS: 12,
  SETREGS: 13,
  DETACH: 17,
  SYSCALL: 24,
  GETEVENTMSG: 0x4201,
  GETSIGINFO: 0x4202,
  SETSIGINFO: 0x4203,
  GETREGSET: 0x4204,
  SETREGSET: 0x4205,
  SEIZE: 0x4206,
  GETSIGMASK: 0x420a,
  SETSIGMASK: 0x420b,
} as const;

/** `PTRACE_O_EXITKILL`, `TRACESECCOMP`, `TRACEEXEC`, `TRACECLONE`, `TRACEFORK` and `TRACESYSGOOD`. */
export const traceOptions = 0x100000 | 0x80 | 0x10 | 0x8 | 0x2 | 0x1;

export const SIGILL = 4;
export const SIGTRAP = 5;
export const SIGKILL = 9;
export const SIGSEGV = 11;
export const SIGCHLD = 17;
export const SIGSTOP = 19;

/**
 * Reasons for a stop. `gone`: the thread has exited. `callExit`: a syscall-exit-stop. `singleStep`: one instruction has
 * run. `tick`: the watchdog's timer has fired. `target`: the thread is at `Tracee.target`. Any other reason is the
 * number of a signal.
 */
export const stops = {
  target: -4,
  breakpoint: -3,
  tick: -2,
  singleStep: -1,
  gone: 0,
  callExit: 0x85,
  fork: 0x105,
  clone: 0x305,
  exec: 0x405,
  seccomp: 0x705,
} as const;

/** `__WALL` and `__WNOTHREAD` */
const waitOptions = 0x4000_0000 | 0x2000_0000;
const stoppedStatus = 0x7f;
const status = new Int32Array(new ArrayBuffer(Int32Array.BYTES_PER_ELEMENT));

/** A traced thread has vanished, perhaps through the OOM killer. This counts as `limit-exceeded`. */
export function killedFromOutside(): ProgramViolation {
  return new ProgramViolation('limit-exceeded', 'is killed by the real machine, which may be out of memory');
}

export function request(type: number, realTid: number, address: number, data: number | Uint8Array): void {
  // Both are ptrace(2), declared with a number and with a buffer as the last argument.
  const ptrace = typeof data === 'number' ? libc().ptrace : libc().ptraceBytes;
  if (ptrace(type, realTid, address, data) >= 0) return;
  throw lastError() === 'ESRCH' ? killedFromOutside() : new Error(`ptrace request ${type} fails with ${lastError()}`);
}

/**
 * The real process group of a sandbox. Waiting for one thread could hang, because the kernel reports a thread group
 * leader only after its other threads. Waiting for any child would take the children of Node.
 */
export class TracedGroup {
  readonly id: number;
  /** New threads that stopped while the tracer waited for another thread. */
  readonly #stoppedEarly = new Set<number>();
  readonly #statusAddress = pointerTo(status);

  constructor(id: number) {
    this.id = id;
  }

  /** The next stop of any thread, or of the thread `id`. Undefined if no such thread is left. */
  next(id = -this.id): { readonly realTid: number; readonly stop: number } | undefined {
    for (;;) {
      const realTid = libc().waitpid(id, this.#statusAddress, waitOptions);
      if (realTid > 0) {
        const word = defined(status[0], 'the wait status');
        return { realTid, stop: (word & 0xff) === stoppedStatus ? word >> 8 : stops.gone };
      }
      if (lastError() !== 'EINTR') return undefined;
    }
  }

  /** The first stop of a new thread may come before its creator's. */
  awaitStart(realTid: number): void {
    if (!this.#stoppedEarly.delete(realTid)) this.awaitStop(realTid);
  }

  /** Only for a thread that is no leader and runs no execve(2). The kernel then need not scan all traced threads. */
  awaitOwnStop(realTid: number): number {
    return this.next(realTid)?.stop ?? stops.gone;
  }

  awaitStop(realTid: number): number {
    for (let next = this.next(); next !== undefined; next = this.next()) {
      // execve(2) changes the id of a thread. Only one thread runs, so the stop is its own.
      if (next.realTid === realTid || next.stop === stops.exec) return next.stop;
      if (next.stop !== stops.gone) this.#stoppedEarly.add(next.realTid);
    }
    return stops.gone;
  }
}
