/** The file descriptors of a process. They exist only in the simulator: the real process has none of them. */
import { fail } from '../kernel/errno.ts';
import type { LinuxProcess } from '../kernel/kernel.ts';
import { O_CLOEXEC, type OpenDescription } from './description.ts';

interface Entry {
  readonly description: OpenDescription;
  closesOnExec: boolean;
}

/**
 * The soft `RLIMIT_NOFILE` of the first process. It suits a server with 50,000 connections. It is no higher, because
 * some programs close each possible descriptor.
 */
export const defaultDescriptorLimit = 65_536;
/** The hard limit, as under systemd. */
export const maxDescriptors = 524_288;

/** The search for a free descriptor skips each full block of this many. */
const blockSize = 256;

const tables = new WeakMap<LinuxProcess, DescriptorTable>();

/** The first call for a process copies the table of its parent. */
export function descriptorsOf(process: LinuxProcess): DescriptorTable {
  let table = tables.get(process);
  if (table === undefined) {
    table = new DescriptorTable(process, process.parent && tables.get(process.parent));
    tables.set(process, table);
  }
  return table;
}

class DescriptorTable {
  /** The soft `RLIMIT_NOFILE`. */
  limit = defaultDescriptorLimit;
  readonly #owner: LinuxProcess;
  readonly #entries: (Entry | undefined)[] = [];
  readonly #openByBlock: number[] = [];

  /** `inherited` is the parent's table at fork(2). */
  constructor(owner: LinuxProcess, inherited: DescriptorTable | undefined) {
    this.#owner = owner;
    if (inherited === undefined) return;
    this.limit = inherited.limit;
    this.#openByBlock = [...inherited.#openByBlock];
    this.#entries = inherited.#entries.map((entry) => entry && { ...entry, description: entry.description.retain() });
  }

  /** No descriptor from this one on has ever been open. */
  get size(): number {
    return this.#entries.length;
  }

  /** The open descriptors, in ascending order. */
  get numbers(): readonly number[] {
    return this.#entries.flatMap((entry, descriptor) => (entry === undefined ? [] : [descriptor]));
  }

  find(descriptor: number): OpenDescription | undefined {
    return this.#entries[descriptor]?.description;
  }

  get(descriptor: number): OpenDescription {
    return this.entry(descriptor).description;
  }

  entry(descriptor: number): Entry {
    return this.#entries[descriptor] ?? fail('EBADF');
  }

  /**
   * Returns the lowest free descriptor. `flags` may set `O_CLOEXEC`. At `EMFILE`, a description without other
   * references is closed.
   */
  add(description: OpenDescription, flags = 0, lowest = 0): number {
    let descriptor = lowest;
    while (this.#entries[descriptor] !== undefined) {
      const block = Math.floor(descriptor / blockSize);
      descriptor = this.#openByBlock[block] === blockSize ? (block + 1) * blockSize : descriptor + 1;
    }
    if (descriptor < this.limit) return this.set(descriptor, description, flags);
    description.retain().release();
    if (this.limit === defaultDescriptorLimit)
      this.#owner.kernel.machine.process.warn(
        `has used all its ${this.limit} descriptors. Raise the limit in its exec, as in sh -c 'ulimit -n ${maxDescriptors}; exec ...'`,
      );
    return fail('EMFILE');
  }

  /** Closes the descriptor first, if it is open. */
  set(descriptor: number, description: OpenDescription, flags = 0): number {
    description.retain();
    if (this.#entries[descriptor] !== undefined) this.close(descriptor);
    this.#entries[descriptor] = { description, closesOnExec: (flags & O_CLOEXEC) !== 0 };
    this.#count(descriptor, 1);
    return descriptor;
  }

  close(descriptor: number): void {
    const description = this.get(descriptor);
    this.#entries[descriptor] = undefined;
    this.#count(descriptor, -1);
    description.onDescriptorClosed?.(this.#owner);
    description.release();
  }

  #count(descriptor: number, change: number): void {
    const block = Math.floor(descriptor / blockSize);
    this.#openByBlock[block] = (this.#openByBlock[block] ?? 0) + change;
  }
}
