/** The receiving half of a TCP connection: reassembly, the receive buffer and its window. */
import { ByteQueue } from './byte-queue.ts';
import { maxPacketBytes, mssBytes, receiveBufferBytes } from './tcp-defaults.ts';

export class TcpReceiver {
  /** The unread bytes. Its `start` and `end` are sequence numbers, which count the stream's bytes from 0. */
  readonly #buffer = new ByteQueue();
  /** Segments after a gap, by ascending sequence number. */
  readonly #outOfOrder: { readonly sequence: number; readonly bytes: Uint8Array }[] = [];
  #capacityBytes = receiveBufferBytes.initial;
  /** The right edge of the window that the peer knows. */
  #advertisedEnd = 0;
  #finSequence: number | undefined;

  get unreadBytes(): number {
    return this.#buffer.length;
  }

  /** Whether the FIN and all bytes before it have arrived. */
  get isAtEof(): boolean {
    return this.#finSequence === this.#buffer.end;
  }

  /** RCV.NXT */
  get next(): number {
    return this.#buffer.end + (this.isAtEof ? 1 : 0);
  }

  /** Whether reads have at least doubled the window that the peer knows. */
  get needsWindowUpdate(): boolean {
    const knownBytes = this.#advertisedEnd - this.#buffer.end;
    return !this.isAtEof && this.#capacityBytes - this.unreadBytes >= Math.max(mssBytes, 2 * knownBytes);
  }

  advertiseWindow(): number {
    this.#advertisedEnd = this.#buffer.start + this.#capacityBytes;
    return this.#advertisedEnd;
  }

  addData(sequence: number, bytes: Uint8Array): void {
    const waiting = this.#outOfOrder;
    if (waiting.length === 0 && sequence === this.#buffer.end) {
      this.#buffer.adopt(bytes);
      return;
    }
    waiting.splice(waiting.findLastIndex((each) => each.sequence <= sequence) + 1, 0, { sequence, bytes });
    for (let next = waiting[0]; next !== undefined && next.sequence <= this.#buffer.end; next = waiting[0]) {
      waiting.shift();
      this.#buffer.append(next.bytes.subarray(this.#buffer.end - next.sequence));
    }
  }

  addFin(sequence: number): void {
    this.#finSequence = sequence;
  }

  peek(maxBytes: number): Uint8Array {
    return this.#buffer.peek(maxBytes);
  }

  read(maxBytes: number): Uint8Array {
    const bytes = this.peek(maxBytes);
    this.#buffer.dropUntil(this.#buffer.start + bytes.length);
    // Autotuning: the buffer grows while the application keeps up with a bulk transfer.
    // A simulated packet holds many segments, up to `maxPacketBytes`, as with segmentation offload.
    if (bytes.length >= maxPacketBytes && this.unreadBytes === 0) {
      this.#capacityBytes = Math.min(receiveBufferBytes.max, this.#capacityBytes + bytes.length);
    }
    return bytes;
  }
}
