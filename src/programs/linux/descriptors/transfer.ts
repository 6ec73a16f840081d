/** The steps that all reads and writes share: access checks, I/O vectors, waiting for readiness, and SIGPIPE. */

import { defined } from '../../../base/assert.ts';
import type { Call } from '../kernel/call.ts';
import { CallFailure, fail } from '../kernel/errno.ts';
import type { ProcessMemory } from '../kernel/memory.ts';
import { array, i64, struct } from '../kernel/struct.ts';
import type { Blocking } from '../kernel/wait.ts';
import { raiseSigpipe } from '../signals/signals.ts';
import {
  type Direction,
  type MaybeBlocking,
  O_ACCMODE,
  O_RDONLY,
  O_WRONLY,
  type OpenDescription,
  type Vectors,
} from './description.ts';
import { descriptorsOf } from './table.ts';

const IOV_MAX = 1024;
const iovec = struct({ address: i64, length: i64 });

/** The open file description behind a descriptor. Fails with `EBADF` if its access mode forbids the direction. */
export function openFor(direction: Direction, call: Call, descriptor: number): OpenDescription {
  const description = descriptorsOf(call.process).get(descriptor);
  return (description.flags & O_ACCMODE) === (direction === 'read' ? O_WRONLY : O_RDONLY) ? fail('EBADF') : description;
}

export function checkedOffset({ kind }: OpenDescription, offset: number | undefined): number | undefined {
  if (offset === undefined) return undefined;
  if (offset < 0) fail('EINVAL');
  return kind === 'file' || kind === 'directory' || kind === 'device' ? offset : fail('ESPIPE');
}

/** The buffer of a call whose second and third arguments are an address and a length. */
export function singleVector(call: Call): Vectors {
  return call.long(2) < 0 ? fail('EFAULT') : [{ address: call.pointer(1), length: call.long(2) }];
}

export function readVectors(memory: ProcessMemory, address: number, count: number): Vectors {
  if (count < 0 || count > IOV_MAX) fail('EINVAL');
  const vectors = memory.get(address, array(iovec, count));
  return vectors.some(({ length }) => length < 0) ? fail('EINVAL') : vectors;
}

export function totalLength(vectors: Vectors): number {
  return vectors.reduce((sum, { length }) => sum + length, 0);
}

export function gather(memory: ProcessMemory, vectors: Vectors): Buffer {
  const parts = vectors.map(({ address, length }) => memory.read(address, length));
  return parts.length === 1 ? defined(parts[0], 'the only part') : Buffer.concat(parts);
}

export function scatter(memory: ProcessMemory, vectors: Vectors, bytes: Uint8Array): void {
  let offset = 0;
  for (const { address, length } of vectors) {
    if (offset >= bytes.length) return;
    memory.write(address, offset === 0 && length >= bytes.length ? bytes : bytes.subarray(offset, offset + length));
    offset += length;
  }
}

export function isBlocking<Value>(result: MaybeBlocking<Value>): result is Blocking<Value> {
  return typeof result === 'object' && result !== null && !(result instanceof Uint8Array) && 'next' in result;
}

export interface TransferOptions {
  /** `MSG_DONTWAIT` */
  readonly neverWaits?: boolean;
  /** `MSG_NOSIGNAL` */
  readonly neverSignals?: boolean;
}

/** The reads or writes of one system call on an open file description, with blocking and timeouts. */
export class IoTransfer {
  readonly #call: Call;
  readonly #description: OpenDescription;
  readonly #options: TransferOptions;
  readonly #deadlineNs: number | undefined;

  constructor(call: Call, description: OpenDescription, direction: Direction, options: TransferOptions = {}) {
    const timeoutNs = direction === 'read' ? description.timeoutsNs.read : description.timeoutsNs.write;
    this.#call = call;
    this.#description = description;
    this.#options = timeoutNs < 0 ? { ...options, neverWaits: true } : options;
    this.#deadlineNs = timeoutNs <= 0 ? undefined : call.kernel.clock.nowNs + timeoutNs;
  }

  /** Repeats `attempt` until it has a result. The description stays open, even if another thread closes it. */
  *whenReady<Value>(attempt: () => MaybeBlocking<Value | undefined>): Blocking<Value> {
    return (yield* this.ifReady(attempt)) ?? fail('EAGAIN');
  }

  /** Like `whenReady`, but returns undefined for `EAGAIN`, which ends each read loop of a server. */
  *ifReady<Value>(attempt: () => MaybeBlocking<Value | undefined>): Blocking<Value | undefined> {
    const description = this.#description.retain();
    const deadlineNs = this.#deadlineNs;
    // After a signal, `SA_RESTART` repeats the call (`restart`), unless it has a timeout (`eintr`): see signal(7).
    const interruption = deadlineNs === undefined ? 'restart' : 'eintr';
    try {
      for (let wakeup = 'woken'; ;) {
        if (wakeup === 'stop') fail('EINTR');
        const started = attempt();
        const result = isBlocking(started) ? yield* started : started;
        if (result !== undefined) return result;
        if (wakeup === 'signal') fail('EINTR');
        if (wakeup === 'timeout' || description.isNonBlocking || this.#options.neverWaits) return undefined;
        wakeup = yield { queues: [description.changes], deadlineNs, interruption, isInterruptedByStop: true };
      }
    } finally {
      description.release();
    }
  }

  /** Writes until all bytes are accepted. An error after the first byte makes the write short. */
  *writeAll(bytes: Uint8Array, write: (rest: Uint8Array) => MaybeBlocking<number | undefined>): Blocking<number> {
    const description = this.#description.retain();
    const isStream = description.kind === 'fifo' || description.kind === 'socket';
    let count = 0;
    try {
      do count += (yield* this.ifReady(() => write(count === 0 ? bytes : bytes.subarray(count)))) ?? fail('EAGAIN');
      while (isStream && count < bytes.length);
    } catch (error) {
      if (!(error instanceof CallFailure)) throw error;
      const maySignal = !this.#options.neverSignals && (count === 0 || description.kind === 'fifo');
      if (error.errno === 'EPIPE' && maySignal) raiseSigpipe(this.#call);
      if (count === 0) throw error;
    } finally {
      description.release();
    }
    return count;
  }
}
