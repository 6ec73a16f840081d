/** Splits a byte stream into frames. Each frame has a length, a checksum and a payload. */
import { frameOverheadBytes, readFrame } from '../contract/bytes/index.ts';

export class FrameReader {
  /** The maximum payload size. A larger frame is rejected as soon as its header arrives. */
  maxBytes: number;
  #chunks: Buffer[] = [];
  #length = 0;
  /** Chunks are concatenated only when this many bytes have arrived, so a long frame is copied once. */
  #needed = frameOverheadBytes;

  constructor(maxBytes: number) {
    this.maxBytes = maxBytes;
  }

  /** Calls `onFrame` for each complete payload. For a corrupt stream, returns an error message instead of throwing. */
  push(chunk: Buffer, onFrame: (payload: Uint8Array) => void): string | undefined {
    this.#chunks.push(chunk);
    this.#length += chunk.length;
    if (this.#length < this.#needed) return undefined;
    let bytes = Buffer.concat(this.#chunks);
    for (;;) {
      const length = bytes.length < frameOverheadBytes ? 0 : bytes.readUInt32LE(0);
      if (length > this.maxBytes) return `a frame has ${length} bytes, and the limit is ${this.maxBytes}`;
      this.#needed = frameOverheadBytes + length;
      if (bytes.length < this.#needed) break;
      const frame = readFrame(bytes, 0);
      if (frame === undefined) return 'a frame has a wrong checksum';
      bytes = bytes.subarray(frame.next);
      // A copy, because protocols keep slices of the payload, and `slice` of a Buffer does not copy.
      onFrame(new Uint8Array(frame.payload));
    }
    this.#chunks = [bytes];
    this.#length = bytes.length;
    return undefined;
  }
}
