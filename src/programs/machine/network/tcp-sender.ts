/**
 * The sending half of a TCP connection: the send buffer, the peer's window, Nagle's algorithm and retransmission.
 * Left out: congestion control, and fast retransmit. So each loss costs one retransmission timeout.
 */
import { ByteQueue } from './byte-queue.ts';
import { maxPacketBytes, mssBytes, sendBufferBytes } from './tcp-defaults.ts';

export type StreamSegment =
  | { readonly kind: 'data'; readonly sequence: number; readonly bytes: Uint8Array }
  | { readonly kind: 'fin'; readonly sequence: number };

/** Invariant: acknowledged <= next <= end of the buffer + 1 for the FIN. */
export class TcpSender {
  /** SND.UNA */
  acknowledged = 0;
  /** SND.NXT */
  next = 0;
  /** A FIN follows the bytes in the buffer. */
  isShutDown = false;
  readonly #buffer = new ByteQueue();
  #capacityBytes: number;
  #windowEnd = 0;
  /** The end of the latest segment that was smaller than the MSS. */
  #smallSegmentEnd = 0;
  /** Everything before this offset was in flight at the latest timeout. */
  #lostEnd = 0;
  #retransmittedEnd = 0;
  #retransmitBytes = mssBytes;

  constructor(capacityBytes: number) {
    this.#capacityBytes = capacityBytes;
  }

  /** Linux wakes a writer when a third of the buffer is free. */
  get hasSpace(): boolean {
    return 3 * this.#buffer.length <= 2 * this.#capacityBytes;
  }

  get freeBytes(): number {
    return this.#capacityBytes - this.#buffer.length;
  }

  get bufferedBytes(): number {
    return this.#buffer.length;
  }

  get isInFlight(): boolean {
    return this.acknowledged < this.next;
  }

  get isIdle(): boolean {
    return this.#buffer.length === 0 && !this.isInFlight;
  }

  get isFinAcknowledged(): boolean {
    return this.acknowledged > this.#buffer.end;
  }

  write(bytes: Uint8Array): number {
    const taken = bytes.length <= this.freeBytes ? bytes : bytes.subarray(0, this.freeBytes);
    this.#buffer.append(taken);
    return taken.length;
  }

  /** The end of the buffer. */
  lastBytes(count: number): Uint8Array {
    return this.#buffer.view(this.#buffer.end - count, this.#buffer.end);
  }

  /** Returns whether the acknowledgement is new. */
  acknowledge(acknowledged: number, windowEnd: number): boolean {
    // Autotuning: the buffer grows while it limits the transfer, and the peer reads.
    if (!this.hasSpace && windowEnd > this.#windowEnd && this.next < this.#windowEnd) {
      this.#capacityBytes = Math.min(sendBufferBytes.max, this.#capacityBytes + windowEnd - this.#windowEnd);
    }
    this.#windowEnd = Math.max(this.#windowEnd, windowEnd);
    if (acknowledged <= this.acknowledged) return false;
    this.acknowledged = acknowledged;
    this.#buffer.dropUntil(acknowledged);
    return true;
  }

  /** The segments that may be sent for the first time now. */
  takeNew(noDelay: boolean): readonly StreamSegment[] {
    const { end } = this.#buffer;
    const isSmall = end - this.next < mssBytes;
    // Nagle's algorithm, in Minshall's version: at most one small segment is in flight.
    if (isSmall && !noDelay && !this.isShutDown && this.#smallSegmentEnd > this.acknowledged) return [];
    const from = this.next;
    this.next = end > this.#windowEnd ? this.#windowEnd : end + (this.isShutDown ? 1 : 0);
    if (isSmall && this.next > from) this.#smallSegmentEnd = this.next;
    return this.#segments(from, this.next);
  }

  markLost(): void {
    this.#lostEnd = this.next;
    this.#retransmittedEnd = 0;
    this.#retransmitBytes = mssBytes;
  }

  /**
   * The next packet to retransmit, once the previous one is acknowledged. Small writes are coalesced, as on Linux. The
   * packets start small and grow, so that a timeout on a slow link does not add to its queue.
   */
  takeLost(): readonly StreamSegment[] {
    if (this.acknowledged < this.#retransmittedEnd || this.acknowledged >= this.#lostEnd) return [];
    this.#retransmittedEnd = Math.min(this.#lostEnd, this.acknowledged + this.#retransmitBytes);
    this.#retransmitBytes = Math.min(maxPacketBytes, 4 * this.#retransmitBytes);
    return this.#segments(this.acknowledged, this.#retransmittedEnd);
  }

  #segments(from: number, to: number): readonly StreamSegment[] {
    const segments: StreamSegment[] = [];
    const dataEnd = Math.min(to, this.#buffer.end);
    for (let sequence = from; sequence < dataEnd; sequence += maxPacketBytes) {
      const bytes = this.#buffer.view(sequence, Math.min(dataEnd, sequence + maxPacketBytes));
      segments.push({ kind: 'data', sequence, bytes });
    }
    if (from < to && to > dataEnd) segments.push({ kind: 'fin', sequence: dataEnd });
    return segments;
  }
}
