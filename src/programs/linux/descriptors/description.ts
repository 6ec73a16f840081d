/** An open file description (open(2)): the object behind descriptors. Each kind of file is a subclass. */
import type { Call, Result } from '../kernel/call.ts';
import { fail } from '../kernel/errno.ts';
import type { LinuxProcess } from '../kernel/kernel.ts';
import { type Blocking, WaitQueue } from '../kernel/wait.ts';

export const O_RDONLY = 0o0;
export const O_WRONLY = 0o1;
export const O_RDWR = 0o2;
export const O_ACCMODE = 0o3;
export const O_NONBLOCK = 0o4000;
export const O_DIRECT = 0o40000;
export const O_CLOEXEC = 0o2000000;

/** The events of poll(2). Those of epoll(7) have the same values. */
export const POLLIN = 0x1;
export const POLLOUT = 0x4;
export const POLLERR = 0x8;
export const POLLHUP = 0x10;
export const POLLRDHUP = 0x2000;

export type Direction = 'read' | 'write';
export type Vectors = readonly { readonly address: number; readonly length: number }[];
export type MaybeBlocking<Value> = Value | Blocking<Value>;

export abstract class OpenDescription {
  /** The file type for stat(2). Only `file` and `directory` cannot be added to an epoll instance. */
  abstract readonly kind: 'file' | 'directory' | 'device' | 'fifo' | 'socket' | 'anonymous';
  /** Only for a terminal. */
  readonly path?: string;
  /** The access mode and the status flags, as `F_GETFL` returns them. */
  flags: number;
  /** Woken by `notify`, and by the last close. */
  readonly changes = new WaitQueue();
  /** Woken when `poll` may already see a change whose `notify` comes later. */
  readonly silentChanges = new WaitQueue();
  /** The argument of the latest `notify`. */
  changedEvents = 0;
  /** `SO_RCVTIMEO` and `SO_SNDTIMEO`. 0 is no limit. A negative timeout expires at once. */
  readonly timeoutsNs = { read: 0, write: 0 };
  #references = 0;

  constructor(flags: number) {
    this.flags = flags & ~O_CLOEXEC;
  }

  get isOpen(): boolean {
    return this.#references > 0;
  }

  get isNonBlocking(): boolean {
    return (this.flags & O_NONBLOCK) !== 0;
  }

  /** The events that are ready now for the process of `call`. */
  poll(_call: Call): number {
    return POLLIN | POLLOUT;
  }

  /** Call this when `events` may have become ready. Each call is an edge for `EPOLLET`. */
  notify(events = POLLIN | POLLOUT): void {
    this.changedEvents = events;
    this.changes.wake();
  }

  /**
   * Undefined if nothing is ready: the caller then waits for `notify`, or fails with `EAGAIN`. Only a read from the
   * disk blocks in here. The caller checks the access mode. Only files, directories and devices get an `offset`.
   */
  read(_call: Call, _length: number, _offset?: number): MaybeBlocking<Uint8Array | undefined> {
    return fail('EINVAL');
  }

  /** The number of bytes accepted, or undefined as with `read`. May keep `bytes`. */
  write(_call: Call, _bytes: Uint8Array, _offset?: number): MaybeBlocking<number | undefined> {
    return fail('EINVAL');
  }

  /** Fails if `O_DIRECT` forbids a read or write with these buffers at this offset. */
  checkAlignment?(direction: Direction, vectors: Vectors, offset: number | undefined): void;

  /** Commands of fcntl(2) other than those for duplicates and flags. Undefined for an unknown command. */
  fcntl?(call: Call, command: number): MaybeBlocking<Result> | undefined;

  /** Requests of ioctl(2) other than those for flags and `FIONREAD`. Undefined for an unknown request. */
  ioctl?(call: Call, request: number): Result | undefined;

  /** `process` opens the existing description by a path. */
  reopen(_process: LinuxProcess, _flags: number): this {
    return this;
  }

  /** `FIONREAD` */
  unreadBytes?(): number;

  /** `process` has closed one of its descriptors, which releases its record locks. */
  onDescriptorClosed?(process: LinuxProcess): void;

  /** The last reference is gone. Not called when the whole program is killed. */
  protected onClose?(): void;

  /** Descriptors, mappings, calls in progress and `SCM_RIGHTS` messages hold references. */
  retain(): this {
    this.#references++;
    return this;
  }

  release(): void {
    if (--this.#references > 0) return;
    this.onClose?.();
    this.notify();
  }
}
