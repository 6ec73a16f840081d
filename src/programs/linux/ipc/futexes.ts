/** The waiters of all futexes, and the futexes that the kernel releases at exit and execve(2). See futex(2). */
import type { Result } from '../kernel/call.ts';
import { CallFailure, fail } from '../kernel/errno.ts';
import type { Subsystem, Thread } from '../kernel/kernel.ts';
import type { ProcessMemory } from '../kernel/memory.ts';
import { i32, i64, struct } from '../kernel/struct.ts';
import type { WaitQueue } from '../kernel/wait.ts';
import { processor } from '../processor/index.ts';
import { memoryMap } from '../system/memory-map.ts';

export const FUTEX_BITSET_MATCH_ANY = -1;
export const FUTEX_WAITERS = 1 << 31;
export const FUTEX_OWNER_DIED = 1 << 30;
export const FUTEX_TID_MASK = FUTEX_OWNER_DIED - 1;
const ROBUST_LIST_LIMIT = 2048;

export const robustListHead = struct({ first: i64, futexOffset: i64, inProgress: i64 });

/** A futex word, as one thread addresses it. */
export class Futex {
  readonly #thread: Thread;
  readonly #address: number;
  readonly #isPrivate: boolean;
  /** File and offset; empty outside shared mappings. The lookup is slow, so it is made as late as possible. */
  #location: string | undefined;

  constructor(thread: Thread, address: number, isPrivate: boolean) {
    this.#thread = thread;
    this.#address = address;
    this.#isPrivate = isPrivate;
  }

  get value(): number {
    return this.#thread.memory.get(this.#address, i32);
  }

  set value(value: number) {
    this.#thread.memory.set(this.#address, i32, value);
  }

  /**
   * Equal futexes have the same bucket. Processes may map a shared futex at different addresses. As in Linux, a private
   * futex never equals a shared one.
   */
  get bucket(): number {
    return this.#isPrivate ? this.#address : -1 - (this.#address % processor.pageBytes);
  }

  /** `other` has the same bucket. */
  equals(other: Futex): boolean {
    if (this.#address === other.#address && this.#thread.process.addressSpace === other.#thread.process.addressSpace)
      return true;
    if (this.#isPrivate) return false;
    return other.#locate() !== '' && other.#locate() === this.#locate();
  }

  #locate(): string {
    if (this.#location !== undefined) return this.#location;
    const mapping = memoryMap(this.#thread).find(({ end }) => this.#address < end);
    this.#location = mapping?.permissions.endsWith('s')
      ? `${mapping.file} ${mapping.offset + this.#address - mapping.start}`
      : '';
    return this.#location;
  }
}

interface Waiter {
  readonly thread: Thread;
  futex: Futex;
  readonly bitset: number;
  readonly queue: WaitQueue;
}

interface RobustEntry {
  readonly futex: Futex;
  /** The futex word before the release. */
  readonly oldValue: number;
}

export class Futexes implements Subsystem {
  /** By bucket, oldest first. A wakeup removes the waiter. */
  readonly #waiters = new Map<number, Waiter[]>();
  /** The addresses of set_robust_list(2). */
  readonly robustLists = new WeakMap<Thread, number>();

  add(waiter: Waiter): void {
    this.#waiters.getOrInsertComputed(waiter.futex.bucket, () => []).push(waiter);
  }

  has(waiter: Waiter): boolean {
    return this.#waiters.get(waiter.futex.bucket)?.includes(waiter) ?? false;
  }

  remove(waiter: Waiter): void {
    const { bucket } = waiter.futex;
    const waiters = this.#waiters.get(bucket) ?? [];
    const index = waiters.indexOf(waiter);
    if (index < 0) return;
    if (waiters.length === 1) this.#waiters.delete(bucket);
    else waiters.splice(index, 1);
  }

  waitersOf(futex: Futex, limit: number, bitset = FUTEX_BITSET_MATCH_ANY): Waiter[] {
    const found: Waiter[] = [];
    for (const waiter of this.#waiters.get(futex.bucket) ?? []) {
      if (found.length >= limit) break;
      if (waiter.bitset & bitset && futex.equals(waiter.futex)) found.push(waiter);
    }
    return found;
  }

  wake(futex: Futex, limit: number, bitset?: number): number {
    const woken = this.waitersOf(futex, limit, bitset);
    for (const waiter of woken) this.#wakeWaiter(waiter);
    return woken.length;
  }

  /**
   * Runs the real execve(2), and releases the robust futexes of all threads if it succeeds. The old memory is gone by
   * then, so the futex words change before the call, and are restored if it fails. No other thread runs in between.
   */
  releaseAtExec(thread: Thread, execve: () => Result): Result {
    const { process } = thread;
    // Linux gives the calling thread the id of the process before it reads that thread's list.
    const entries = [...process.threads].flatMap((owner) =>
      this.#markOwnerDied(owner, owner === thread ? process.pid : owner.tid),
    );
    const waiters = entries.flatMap(
      ({ futex }) => this.waitersOf(futex, Infinity).find((waiter) => waiter.thread.process !== process) ?? [],
    );
    let hasSucceeded = false;
    try {
      const result = execve();
      hasSucceeded = result >= 0;
      return result;
    } finally {
      if (hasSucceeded) for (const waiter of waiters) this.#wakeWaiter(waiter);
      else for (const { futex, oldValue } of entries.reverse()) ignoreBadAddress(() => (futex.value = oldValue));
    }
  }

  onExec(thread: Thread): void {
    this.robustLists.delete(thread);
  }

  onThreadExit(thread: Thread): void {
    ignoreBadAddress(() => this.#clearTid(thread));
    for (const { futex } of this.#markOwnerDied(thread, thread.tid)) this.wake(futex, 1);
  }

  #wakeWaiter(waiter: Waiter): void {
    this.remove(waiter);
    waiter.queue.wake();
  }

  /** set_tid_address(2) */
  #clearTid(thread: Thread): void {
    if (thread.clearTidAddress === 0 || thread.process.isDying) return;
    const futex = new Futex(thread, thread.clearTidAddress, false);
    futex.value = 0;
    this.wake(futex, 1);
  }

  /** Marks the futexes that `tid` owns on the thread's robust list. Returns all entries before the first bad one. */
  #markOwnerDied(thread: Thread, tid: number): RobustEntry[] {
    const head = this.robustLists.get(thread);
    if (!head) return [];
    const entries: RobustEntry[] = [];
    ignoreBadAddress(() => {
      for (const address of robustFutexAddresses(thread.memory, head)) {
        if (address % i32.alignment !== 0) fail('EINVAL');
        const futex = new Futex(thread, address, false);
        const oldValue = futex.value;
        if ((oldValue & FUTEX_TID_MASK) === tid) futex.value = (oldValue & FUTEX_WAITERS) | FUTEX_OWNER_DIED;
        entries.push({ futex, oldValue });
      }
    });
    return entries;
  }
}

/** get_robust_list(2). The lowest bit of a link marks priority inheritance. The entry in progress comes last. */
function* robustFutexAddresses(memory: ProcessMemory, head: number): Generator<number> {
  const { first, futexOffset, inProgress } = memory.get(head, robustListHead);
  const entryOf = (link: number) => link - (link % 2);
  let entry = entryOf(first);
  for (let count = 0; entry !== head && count < ROBUST_LIST_LIMIT; count++) {
    if (entry !== entryOf(inProgress)) yield entry + futexOffset;
    entry = entryOf(memory.get(entry, i64));
  }
  if (inProgress !== 0) yield entryOf(inProgress) + futexOffset;
}

/** Linux stops silently at a bad address when it cleans up after a thread. */
function ignoreBadAddress(access: () => void): void {
  try {
    access();
  } catch (error) {
    if (!(error instanceof CallFailure)) throw error;
  }
}
