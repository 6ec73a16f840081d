/** The retransmission timeout of RFC 6298, with Linux's bounds. One segment is timed at a time. */
import { rtoUs } from './tcp-defaults.ts';

export class RoundTripTime {
  readonly #nowUs: () => number;
  #smoothedUs: number | undefined;
  #variationUs = 0;
  #timed: { readonly endSequence: number; readonly sentUs: number } | undefined;

  constructor(nowUs: () => number) {
    this.#nowUs = nowUs;
  }

  timeoutUs(backoffs: number): number {
    const marginUs = Math.max(rtoUs.min, 4 * this.#variationUs);
    const baseUs = this.#smoothedUs === undefined ? rtoUs.initial : this.#smoothedUs + marginUs;
    return Math.min(rtoUs.max, baseUs * 2 ** backoffs);
  }

  sent(endSequence: number): void {
    this.#timed ??= { endSequence, sentUs: this.#nowUs() };
  }

  /** Karn's algorithm: the acknowledgement of a retransmitted segment is no sample. */
  retransmitted(): void {
    this.#timed = undefined;
  }

  acknowledged(endSequence: number): void {
    if (this.#timed === undefined || endSequence < this.#timed.endSequence) return;
    const sampleUs = this.#nowUs() - this.#timed.sentUs;
    const beforeUs = this.#smoothedUs;
    this.#timed = undefined;
    this.#smoothedUs = Math.floor((7 * (beforeUs ?? sampleUs) + sampleUs) / 8);
    this.#variationUs = Math.floor(
      beforeUs === undefined ? sampleUs / 2 : (3 * this.#variationUs + Math.abs(beforeUs - sampleUs)) / 4,
    );
  }
}
