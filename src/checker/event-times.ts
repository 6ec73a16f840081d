/** Assigns sequence numbers to the checker's events, and maps each back to the simulator's event number and time. */
import { doubles, integers } from './column.ts';

export class EventTimes {
  /** The number of the next history event. */
  nextSeq = 0;
  /** Consecutive history events with the same simulator event and time share one row of the columns below. */
  #rowCount = 0;
  readonly #firstSeqs = integers();
  readonly #events = integers();
  readonly #timesUs = doubles();
  #latestEvent = -1;
  #latestUs = -1;

  /** Returns the number of the new history event. */
  add(event: number, atUs: number): number {
    if (event !== this.#latestEvent || atUs !== this.#latestUs) {
      this.#latestEvent = event;
      this.#latestUs = atUs;
      this.#firstSeqs.set(this.#rowCount, this.nextSeq);
      this.#events.set(this.#rowCount, event);
      this.#timesUs.set(this.#rowCount++, atUs);
    }
    return this.nextSeq++;
  }

  of(seq: number): { readonly event: number; readonly atUs: number } {
    let row = 0;
    let last = this.#rowCount - 1;
    while (row < last) {
      const middle = (row + last + 1) >>> 1;
      if (this.#firstSeqs.get(middle) <= seq) row = middle;
      else last = middle - 1;
    }
    return { event: this.#events.get(row), atUs: this.#timesUs.get(row) };
  }
}
