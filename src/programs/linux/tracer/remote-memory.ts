/** The memory of a real thread, through process_vm_readv(2). Unlike /proc/PID/mem, it respects page protections. */
import { fail } from '../kernel/errno.ts';
import { MAX_RW_COUNT, ProcessMemory } from '../kernel/memory.ts';
import type { CType } from '../kernel/struct.ts';
import { libc, pointerTo } from './libc.ts';

const chunkBytes = 2 ** 18;
const shortStringBytes = 256;

/** All bytes pass through one buffer with a known address. It starts with the local and the remote `struct iovec`. */
const layout = { local: 0, remote: 16, data: 32 } as const;
const transferMemory = new ArrayBuffer(layout.data + chunkBytes);
const transfer = Buffer.from(transferMemory);
const vectorWords = new Int32Array(transferMemory, 0, layout.data / 4);
let transferAddress: number | undefined;

type Copy = (...parameters: number[]) => number;

export class RemoteMemory extends ProcessMemory {
  /** 0 once the thread is gone. */
  realTid: number;

  constructor(realTid: number) {
    super();
    this.realTid = realTid;
  }

  read(address: number, length: number): Buffer {
    if (length < 0 || length > MAX_RW_COUNT) fail('EFAULT');
    const bytes = Buffer.allocUnsafe(length);
    for (let done = 0; done < length; done += chunkBytes) {
      const count = Math.min(chunkBytes, length - done);
      if (!this.#copy(libc().process_vm_readv, address + done, count)) fail('EFAULT');
      bytes.set(new Uint8Array(transferMemory, layout.data, count), done);
    }
    return bytes;
  }

  write(address: number, bytes: Uint8Array): void {
    for (let done = 0; done < bytes.length; done += chunkBytes) {
      const chunk = bytes.length <= chunkBytes ? bytes : bytes.subarray(done, done + chunkBytes);
      transfer.set(chunk, layout.data);
      if (!this.#copy(libc().process_vm_writev, address + done, chunk.length)) fail('EFAULT');
    }
  }

  /** Most system calls move a small structure. `get` and `set` allocate no buffer for it. */
  override get<Value>(address: number, type: CType<Value, never>): Value {
    if (type.size > chunkBytes) return super.get(address, type);
    if (!this.#copy(libc().process_vm_readv, address, type.size)) fail('EFAULT');
    return type.decode(transfer, layout.data);
  }

  override set<Input>(address: number, type: CType<unknown, Input>, value: NoInfer<Input>): void {
    if (type.size > chunkBytes) {
      super.set(address, type, value);
      return;
    }
    type.encodeInto(transfer.fill(0, layout.data, layout.data + type.size), layout.data, value);
    if (!this.#copy(libc().process_vm_writev, address, type.size)) fail('EFAULT');
  }

  /** Most strings are short paths, and need no buffer either. */
  override string(address: number, maxBytes?: number): string {
    const count = this.#copyPart(libc().process_vm_readv, address, Math.min(shortStringBytes, maxBytes ?? Infinity));
    const end = transfer.indexOf(0, layout.data);
    return end >= 0 && end < layout.data + count
      ? transfer.toString('utf8', layout.data, end)
      : super.string(address, maxBytes);
  }

  /** False also for a bad address. `bytes` must fit into one chunk. */
  hasBytesAt(address: number, bytes: Buffer): boolean {
    return (
      this.#copy(libc().process_vm_readv, address, bytes.length) &&
      bytes.compare(transfer, layout.data, layout.data + bytes.length) === 0
    );
  }

  /** Up to `length` bytes, until the first bad address. The result is valid until the next access to any memory. */
  peek(address: number, length: number): Buffer {
    const count = this.#copyPart(libc().process_vm_readv, address, length);
    return transfer.subarray(layout.data, layout.data + Math.max(0, count));
  }

  #copy(copy: Copy, address: number, length: number): boolean {
    return this.#copyPart(copy, address, length) === length;
  }

  #copyPart(copy: Copy, address: number, length: number): number {
    transferAddress ??= pointerTo(transfer);
    setVector(layout.local, transferAddress + layout.data, length);
    setVector(layout.remote, address, length);
    return copy(this.realTid, transferAddress + layout.local, 1, transferAddress + layout.remote, 1, 0);
  }
}

/** The length fits into its lower half. */
function setVector(offset: number, address: number, length: number): void {
  vectorWords[offset / 4] = address;
  vectorWords[offset / 4 + 1] = Math.floor(address / 2 ** 32);
  vectorWords[offset / 4 + 2] = length;
}
