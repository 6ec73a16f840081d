/**
 * Records the periods in which a step of an operation is held. A hold is no fault, because any healthy machine can have
 * such a delay. It only extends the deadlines, and lets the sends that overlap it fail.
 */
import type { HistoryPosition } from './events.ts';
import { type Interval, never } from './records.ts';

export class HoldPeriods {
  /** Invariant: sorted, and without overlaps, because holds that overlap share one period. */
  readonly #periods: Interval[] = [];
  #activeCount = 0;

  start({ seq, atUs }: HistoryPosition): void {
    if (this.#activeCount === 0) this.#periods.push({ startSeq: seq, startUs: atUs, endSeq: never, endUs: undefined });
    this.#activeCount++;
  }

  /** Ignores an end without a start, because a log may begin during a hold. */
  end({ seq, atUs }: HistoryPosition): void {
    const period = this.#periods.at(-1);
    if (period === undefined || this.#activeCount === 0) return;
    this.#activeCount--;
    if (this.#activeCount > 0) return;
    period.endSeq = seq;
    period.endUs = atUs;
  }

  /** Whether a hold was active at any time between the two events. */
  wasActive(fromSeq: number, untilSeq: number): boolean {
    return this.#periods.some(({ startSeq, endSeq }) => endSeq > fromSeq && startSeq < untilSeq);
  }

  /** The time at which `limitUs` have passed since `fromUs`, if the time of holds does not count. */
  deadlineUs(fromUs: number, limitUs: number): number {
    let dueUs = fromUs + limitUs;
    for (const { startUs = never, endUs = never } of this.#periods) {
      if (startUs >= dueUs) break;
      if (endUs > fromUs) dueUs += endUs - Math.max(startUs, fromUs);
    }
    return dueUs;
  }
}
