/** The numbers of errno(3). A system call's handler returns `-errno.EBADF`; its helpers may call `fail('EBADF')`. */
import { type FailedCall, isFailure } from '../../machine/failure.ts';

export const errno = {
  EPERM: 1,
  ENOENT: 2,
  ESRCH: 3,
  EINTR: 4,
  EIO: 5,
  ENXIO: 6,
  E2BIG: 7,
  ENOEXEC: 8,
  EBADF: 9,
  ECHILD: 10,
  EAGAIN: 11,
  ENOMEM: 12,
  EACCES: 13,
  EFAULT: 14,
  ENOTBLK: 15,
  EBUSY: 16,
  EEXIST: 17,
  EXDEV: 18,
  ENODEV: 19,
  ENOTDIR: 20,
  EISDIR: 21,
  EINVAL: 22,
  ENFILE: 23,
  EMFILE: 24,
  ENOTTY: 25,
  ETXTBSY: 26,
  EFBIG: 27,
  ENOSPC: 28,
  ESPIPE: 29,
  EROFS: 30,
  EMLINK: 31,
  EPIPE: 32,
  EDOM: 33,
  ERANGE: 34,
  EDEADLK: 35,
  ENAMETOOLONG: 36,
  ENOLCK: 37,
  ENOSYS: 38,
  ENOTEMPTY: 39,
  ELOOP: 40,
  ENOMSG: 42,
  EIDRM: 43,
  ENODATA: 61,
  ETIME: 62,
  EPROTO: 71,
  EOVERFLOW: 75,
  ENOTSOCK: 88,
  EDESTADDRREQ: 89,
  EMSGSIZE: 90,
  EPROTOTYPE: 91,
  ENOPROTOOPT: 92,
  EPROTONOSUPPORT: 93,
  ESOCKTNOSUPPORT: 94,
  EOPNOTSUPP: 95,
  EPFNOSUPPORT: 96,
  EAFNOSUPPORT: 97,
  EADDRINUSE: 98,
  EADDRNOTAVAIL: 99,
  ENETDOWN: 100,
  ENETUNREACH: 101,
  ENETRESET: 102,
  ECONNABORTED: 103,
  ECONNRESET: 104,
  ENOBUFS: 105,
  EISCONN: 106,
  ENOTCONN: 107,
  ESHUTDOWN: 108,
  ETOOMANYREFS: 109,
  ETIMEDOUT: 110,
  ECONNREFUSED: 111,
  EHOSTDOWN: 112,
  EHOSTUNREACH: 113,
  EALREADY: 114,
  EINPROGRESS: 115,
  EDQUOT: 122,
  ECANCELED: 125,
} as const;

export type ErrnoName = keyof typeof errno;

/** Undefined if the result of a call is no error. */
export function errorName(result: number): string | undefined {
  return Object.entries(errno).find(([, number]) => number === -result)?.[0];
}

/** Ends the current system call with an error. It does not extend `Error`, because stack traces are slow. */
export class CallFailure {
  readonly errno: ErrnoName;

  constructor(name: ErrnoName) {
    this.errno = name;
  }
}

export function fail(name: ErrnoName): never {
  throw new CallFailure(name);
}

/** Unwraps the result of a call to the simulated machine. A failure ends the current system call. */
export function orFail<Value>(result: Value | FailedCall): Value {
  return isFailure(result) ? fail(nameOf(result)) : result;
}

/** The result of a system call that fails. Frequent failures return it, because `throw` is slow. */
export function failedWith(failure: FailedCall): number {
  return -errno[nameOf(failure)];
}

function nameOf(failure: FailedCall): ErrnoName {
  if (!(failure.errno in errno)) throw new Error(`${failure.errno} has no number`);
  return failure.errno as ErrnoName;
}

/**
 * The program cannot run under the tracer (`banned`), or has reached a limit (`limit-exceeded`). This ends the run. The
 * message is printed after the program's name: "has more than 256 processes".
 */
export class ProgramViolation extends Error {
  readonly kind: 'banned' | 'limit-exceeded' | 'misused';

  constructor(kind: ProgramViolation['kind'], message: string) {
    super(message);
    this.kind = kind;
  }
}
