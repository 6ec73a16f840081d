/** Notes how the times of a log behave while its lines are read. `time-errors.ts` decides whether they are usable. */

import { doubles, none } from '../../checker/column.ts';
import type { SourceLocation } from '../../scenario/errors.ts';
import type { Time } from './line-time.ts';

interface FieldOfLine {
  readonly field: string;
  readonly location: SourceLocation;
}

export class TimeSurvey {
  /** The number of events that have a time. */
  count = 0;
  /** Whether some event has an earlier time than the event above it. */
  goesBack = false;
  #latestUs = 0;
  #wholeSecondsCount = 0;
  #firstInWholeSeconds: FieldOfLine | undefined;
  #latestAmbiguousUs = 0;
  #firstAmbiguousBack: FieldOfLine | undefined;
  /** For each message, the ambiguous time of its latest line. */
  readonly #ambiguousUs = doubles();
  #differsWithinMessage = false;

  add({ field, us, isWholeSeconds }: Time, location: SourceLocation): void {
    this.count++;
    this.goesBack ||= us < this.#latestUs;
    this.#latestUs = us;
    if (!isWholeSeconds) return;
    this.#wholeSecondsCount++;
    this.#firstInWholeSeconds ??= { field, location };
  }

  /** `message` is `none` if the line names no message. */
  addAmbiguous({ field, us }: Time, message: number, location: SourceLocation): void {
    if (us < this.#latestAmbiguousUs) this.#firstAmbiguousBack ??= { field, location };
    this.#latestAmbiguousUs = us;
    if (message === none) return;
    this.#differsWithinMessage ||= us !== (this.#ambiguousUs.find(message) ?? us);
    this.#ambiguousUs.set(message, us);
  }

  /** The first time in whole seconds. A few such times do not count, because Go and Python omit a fraction of zero. */
  get coarse(): FieldOfLine | undefined {
    return this.#wholeSecondsCount > Math.max(1, this.count / 10) ? this.#firstInWholeSeconds : undefined;
  }

  /**
   * The first ambiguous time that contradicts the order of the lines. A time that is equal on all lines of each message
   * is the time of the message, and contradicts nothing.
   */
  get contradiction(): FieldOfLine | undefined {
    return this.#differsWithinMessage ? this.#firstAmbiguousBack : undefined;
  }
}
