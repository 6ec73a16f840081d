/**
 * A window of a byte stream: append at the end, drop at the start. Offsets count from the stream's start. Stored bytes
 * never change, so they are handed out without a copy. An empty queue holds no memory.
 */
import { newBytes } from '../../../contract/bytes/index.ts';

const noBytes = new Uint8Array(0);

export class ByteQueue {
  start = 0;
  end = 0;
  #storage: Uint8Array = noBytes;
  /** The offset of the first byte of the storage. */
  #base = 0;

  get length(): number {
    return this.end - this.start;
  }

  append(bytes: Uint8Array): void {
    if (this.end + bytes.length > this.#base + this.#storage.length) {
      const storage = newBytes(2 * this.length + bytes.length);
      if (this.length > 0) storage.set(this.view(this.start, this.end));
      this.#storage = storage;
      this.#base = this.start;
    }
    this.#storage.set(bytes, this.end - this.#base);
    this.end += bytes.length;
  }

  /** Like `append`, for bytes that never change. It may keep them in place of a copy. */
  adopt(bytes: Uint8Array): void {
    if (this.length > 0) this.append(bytes);
    else {
      this.#storage = bytes;
      this.end += bytes.length;
    }
  }

  view(from: number, to: number): Uint8Array {
    return to - from === this.#storage.length
      ? this.#storage
      : this.#storage.subarray(from - this.#base, to - this.#base);
  }

  peek(maxBytes: number): Uint8Array {
    return this.view(this.start, Math.min(this.end, this.start + maxBytes));
  }

  dropUntil(offset: number): void {
    this.start = Math.min(offset, this.end);
    if (this.length > 0) return;
    this.#storage = noBytes;
    this.#base = this.start;
  }
}
