/** Pipes, as in pipe(7). The capacity counts bytes, not pages. Left out: packet mode. */

import { ByteQueue } from '../../machine/network/byte-queue.ts';
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { fail } from '../kernel/errno.ts';
import { array, i32 } from '../kernel/struct.ts';
import {
  O_CLOEXEC,
  O_NONBLOCK,
  O_RDONLY,
  O_WRONLY,
  OpenDescription,
  POLLERR,
  POLLHUP,
  POLLIN,
  POLLOUT,
} from './description.ts';
import { descriptorsOf } from './table.ts';

/** A write of at most this size is atomic. */
const PIPE_BUF = 4096;
const F_SETPIPE_SZ = 1031;
const F_GETPIPE_SZ = 1032;
const capacityBytes = { initial: 65_536, max: 1_048_576 };

export const pipeCalls: CallTable = { pipe: (call) => pipe(call, 0), pipe2: (call) => pipe(call, call.int(1)) };

/** pipe(2) */
function pipe(call: Call, flags: number): Result {
  if (flags & ~(O_CLOEXEC | O_NONBLOCK)) fail('EINVAL');
  const { reader, writer } = new KernelPipe(flags);
  return addPair(call, call.pointer(0), [reader, writer], flags);
}

/** Allocates descriptors for both ends, or for neither, and stores them at `address`. */
export function addPair(
  { process, memory }: Call,
  address: number,
  ends: readonly OpenDescription[],
  flags: number,
): Result {
  const added: number[] = [];
  try {
    for (const end of ends) added.push(descriptorsOf(process).add(end, flags));
    memory.set(address, array(i32, 2), added);
    return 0;
  } catch (error) {
    for (const descriptor of added) descriptorsOf(process).close(descriptor);
    throw error;
  }
}

export class KernelPipe {
  readonly buffer = new ByteQueue();
  readonly reader: PipeEnd;
  readonly writer: PipeEnd;
  capacityBytes = capacityBytes.initial;

  constructor(flags: number) {
    this.reader = new PipeEnd(this, flags | O_RDONLY);
    this.writer = new PipeEnd(this, flags | O_WRONLY);
  }

  get freeBytes(): number {
    return Math.max(0, this.capacityBytes - this.buffer.length);
  }

  /** Undefined while a reader must wait. */
  peek(length: number): Uint8Array | undefined {
    return length > 0 && this.buffer.length === 0 && this.writer.isOpen ? undefined : this.buffer.peek(length);
  }

  drop(length: number): void {
    const wasFull = this.freeBytes < PIPE_BUF;
    this.buffer.dropUntil(this.buffer.start + length);
    if (wasFull) this.writer.notify(POLLOUT);
  }

  append(bytes: Uint8Array): number {
    if (!this.reader.isOpen) fail('EPIPE');
    this.buffer.append(bytes);
    this.reader.notify(POLLIN);
    return bytes.length;
  }

  resize(wantedBytes: number): void {
    const bytes = 2 ** (32 - Math.clz32(Math.max(PIPE_BUF, wantedBytes) - 1));
    if (bytes > capacityBytes.max) fail('EPERM');
    if (bytes < this.buffer.length) fail('EBUSY');
    this.capacityBytes = bytes;
    this.writer.notify(POLLOUT);
  }
}

export class PipeEnd extends OpenDescription {
  readonly kind = 'fifo';
  readonly pipe: KernelPipe;

  constructor(pipe: KernelPipe, flags: number) {
    super(flags);
    this.pipe = pipe;
  }

  override poll(): number {
    const { buffer, reader, writer, freeBytes } = this.pipe;
    if (this === reader) return (buffer.length > 0 ? POLLIN : 0) | (writer.isOpen ? 0 : POLLHUP);
    return (freeBytes >= PIPE_BUF ? POLLOUT : 0) | (reader.isOpen ? 0 : POLLERR);
  }

  override read(_call: Call, length: number): Uint8Array | undefined {
    const bytes = this.pipe.peek(length);
    if (bytes !== undefined) this.pipe.drop(bytes.length);
    return bytes;
  }

  override write(_call: Call, bytes: Uint8Array): number | undefined {
    const { reader, freeBytes } = this.pipe;
    if (bytes.length === 0) return 0;
    if (reader.isOpen && freeBytes < Math.min(bytes.length, PIPE_BUF)) return undefined;
    return this.pipe.append(bytes.subarray(0, freeBytes));
  }

  override unreadBytes(): number {
    return this.pipe.buffer.length;
  }

  override fcntl(call: Call, command: number): Result | undefined {
    if (command === F_SETPIPE_SZ) this.pipe.resize(call.uint(2));
    return command === F_SETPIPE_SZ || command === F_GETPIPE_SZ ? this.pipe.capacityBytes : undefined;
  }

  protected override onClose(): void {
    this.pipe.reader.notify(POLLHUP);
    this.pipe.writer.notify(POLLERR);
  }
}
