/** A window of a byte stream: append at the end, drop at the start. Offsets count from the stream's start. */
export class ByteQueue {
  start = 0;
  end = 0;
  #storage = new Uint8Array(0);
  /** The offset of the first byte of the storage. */
  #base = 0;

  get length(): number {
    return this.end - this.start;
  }

  append(bytes: Uint8Array): void {
    if (this.end + bytes.length > this.#base + this.#storage.length) {
      const storage = new Uint8Array(2 * this.length + bytes.length);
      storage.set(this.#storage.subarray(this.start - this.#base, this.end - this.#base));
      this.#storage = storage;
      this.#base = this.start;
    }
    this.#storage.set(bytes, this.end - this.#base);
    this.end += bytes.length;
  }

  copy(from: number, to: number): Uint8Array {
    return this.#storage.slice(from - this.#base, to - this.#base);
  }

  peek(maxBytes: number): Uint8Array {
    return this.copy(this.start, Math.min(this.end, this.start + maxBytes));
  }

  dropUntil(offset: number): void {
    this.start = Math.min(offset, this.end);
    if (this.length === 0) this.#base = this.start;
  }
}
