/**
 * Advisory locks: the record locks of fcntl(2), and flock(2). As on Linux, the two kinds are independent. In a shared
 * volume they hold across machines. Left out: the detection of a deadlock between machines.
 */
import type { Inode } from '../../machine/files/inode.ts';
import { O_ACCMODE, O_RDONLY, O_WRONLY } from '../descriptors/description.ts';
import type { Call, Result } from '../kernel/call.ts';
import { fail } from '../kernel/errno.ts';
import { type Kernel, LinuxProcess, type Subsystem } from '../kernel/kernel.ts';
import { i32, i64, struct, u16 } from '../kernel/struct.ts';
import { type Blocking, WaitQueue } from '../kernel/wait.ts';

const F_GETLK = 5;
const F_SETLK = 6;
const F_SETLKW = 7;
const F_OFD_GETLK = 36;
const F_OFD_SETLK = 37;
const F_OFD_SETLKW = 38;

const F_RDLCK = 0;
const F_WRLCK = 1;
const F_UNLCK = 2;

const LOCK_SH = 1;
const LOCK_EX = 2;
const LOCK_NB = 4;
const LOCK_UN = 8;

const flockStruct = struct({ type: u16, whence: u16, start: i64, length: i64, pid: i32 });

/** An open file description. It owns the locks of flock(2) and of the `F_OFD_` commands. */
interface LockedFile {
  readonly node: Inode;
  readonly flags: number;
  /** The file offset. */
  readonly position: number;
}

interface Lock {
  readonly kernel: Kernel;
  readonly owner: LinuxProcess | LockedFile;
  readonly type: number;
  readonly start: number;
  /** The first byte after the locked range. */
  readonly end: number;
}

/** The locks of one kind on one file. */
class LockList {
  /** Woken when a lock is released or changed. */
  readonly changes = new WaitQueue();
  #locks: Lock[] = [];

  conflict(wanted: Lock): Lock | undefined {
    if (wanted.type === F_UNLCK) return undefined;
    const overlapping = this.#locks.filter(({ start, end }) => start < wanted.end && wanted.start < end);
    return overlapping.find(({ owner, type }) => owner !== wanted.owner && [type, wanted.type].includes(F_WRLCK));
  }

  /** Replaces the owner's locks within the range, and joins neighbors of the same type. */
  set(wanted: Lock): void {
    const { owner, type, start, end } = wanted;
    const touched = this.#locks.filter((lock) => lock.owner === owner && lock.start <= end && start <= lock.end);
    const joined = { ...wanted };
    this.#locks = this.#locks.filter((lock) => !touched.includes(lock));
    for (const lock of touched) {
      if (lock.type === type) {
        joined.start = Math.min(joined.start, lock.start);
        joined.end = Math.max(joined.end, lock.end);
        continue;
      }
      if (lock.start < start) this.#locks.push({ ...lock, end: start });
      if (lock.end > end) this.#locks.push({ ...lock, start: end });
    }
    if (type !== F_UNLCK) this.#locks.push(joined);
    this.#locks.sort((a, b) => a.start - b.start);
    if (touched.length > 0) this.changes.wake();
  }

  release(isReleased: (lock: Lock) => boolean): void {
    const { length } = this.#locks;
    this.#locks = this.#locks.filter((lock) => !isReleased(lock));
    if (this.#locks.length < length) this.changes.wake();
  }
}

type LockLists = Readonly<Record<'records' | 'flocks', LockList>>;

/** By original inode, the locks of all machines. */
const allLocks = new WeakMap<Inode, LockLists>();

export class Locks implements Subsystem {
  readonly #kernel: Kernel;
  /** The files that this machine has locked or tested. */
  readonly #files = new Map<Inode, LockLists>();
  /** `wake` lets the machine run when another machine changes the list. */
  readonly #waiting = new Map<Lock, { readonly list: LockList; readonly wake: () => void }>();

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  onKill(): void {
    for (const { list, wake } of this.#waiting.values()) list.changes.remove(wake);
    for (const { records, flocks } of this.#files.values())
      for (const list of [records, flocks]) list.release(({ kernel }) => kernel === this.#kernel);
  }

  of({ original }: Inode): LockLists {
    const create = () => ({ records: new LockList(), flocks: new LockList() });
    return this.#files.getOrInsertComputed(original, () => allLocks.getOrInsertComputed(original, create));
  }

  releaseAll(node: Inode, owner: Lock['owner']): void {
    const lists = this.#files.get(node.original);
    for (const list of [lists?.records, lists?.flocks]) list?.release((lock) => lock.owner === owner);
  }

  *acquire(node: Inode, list: LockList, lock: Lock, waits: boolean): Blocking<Result> {
    const wake = () => this.#kernel.machine.inodes.wake(node);
    try {
      for (let held = list.conflict(lock); held !== undefined; held = list.conflict(lock)) {
        if (!waits) fail('EAGAIN');
        if (lock.owner instanceof LinuxProcess && this.#waitsFor(held.owner, lock.owner)) fail('EDEADLK');
        this.#waiting.set(lock, { list, wake });
        if (node !== node.original) list.changes.add(wake);
        if ((yield { queues: [list.changes], interruption: 'restart' }) === 'signal') fail('EINTR');
      }
    } finally {
      this.#waiting.delete(lock);
      list.changes.remove(wake);
    }
    list.set(lock);
    return 0;
  }

  #waitsFor(waiter: Lock['owner'], holder: LinuxProcess): boolean {
    const reached = new Set<Lock['owner'] | undefined>([waiter]);
    for (const owner of reached) {
      for (const [lock, { list }] of this.#waiting) if (lock.owner === owner) reached.add(list.conflict(lock)?.owner);
    }
    return reached.has(holder);
  }
}

/** fcntl(2). Undefined for a command that is not about locks. */
export function recordLockCommand(
  call: Call,
  file: LockedFile,
  command: number,
): Result | Blocking<Result> | undefined {
  const isOfProcess = [F_GETLK, F_SETLK, F_SETLKW].includes(command);
  if (!isOfProcess && ![F_OFD_GETLK, F_OFD_SETLK, F_OFD_SETLKW].includes(command)) return undefined;
  const lock = requestedLock(call, file, isOfProcess ? call.process : file);
  const locks = call.kernel.get(Locks);
  const { records } = locks.of(file.node);
  if (command === F_GETLK || command === F_OFD_GETLK) return reportConflict(call, records.conflict(lock));
  const access = file.flags & O_ACCMODE;
  if ((lock.type === F_RDLCK && access === O_WRONLY) || (lock.type === F_WRLCK && access === O_RDONLY)) fail('EBADF');
  return locks.acquire(file.node, records, lock, command === F_SETLKW || command === F_OFD_SETLKW);
}

function requestedLock(call: Call, file: LockedFile, owner: Lock['owner']): Lock {
  const { type, whence, start, length } = call.memory.get(call.pointer(2), flockStruct);
  const from = start + ([0, file.position, file.node.status.size][whence] ?? fail('EINVAL'));
  const to = length === 0 ? Infinity : from + length;
  if (type > F_UNLCK || Math.min(from, to) < 0) fail('EINVAL');
  return { kernel: call.kernel, owner, type, start: Math.min(from, to), end: Math.max(from, to) };
}

function reportConflict(call: Call, held: Lock | undefined): Result {
  if (held === undefined) {
    call.memory.set(call.pointer(2), u16, F_UNLCK);
    return 0;
  }
  const { kernel, owner, type, start, end } = held;
  // Linux reports 0 for a process of another PID namespace.
  const pid = owner instanceof LinuxProcess ? (kernel === call.kernel ? owner.pid : 0) : -1;
  call.memory.set(call.pointer(2), flockStruct, { type, start, length: end === Infinity ? 0 : end - start, pid });
  return 0;
}

/** flock(2). A conversion releases the old lock first. */
export function flock(call: Call, file: LockedFile): Blocking<Result> {
  const operation = call.int(1);
  const types: Record<number, number> = { [LOCK_SH]: F_RDLCK, [LOCK_EX]: F_WRLCK, [LOCK_UN]: F_UNLCK };
  const type = types[operation & ~LOCK_NB] ?? fail('EINVAL');
  const locks = call.kernel.get(Locks);
  const { flocks } = locks.of(file.node);
  flocks.release(({ owner }) => owner === file);
  const lock = { kernel: call.kernel, owner: file, type, start: 0, end: Infinity };
  return locks.acquire(file.node, flocks, lock, !(operation & LOCK_NB));
}
