/**
 * Prints the first failure of each finding key during a search, in job order. Before that, the failed test is rerun
 * without the other tests of its group, to get a smaller failure.
 */

import { itemAt } from '../base/lists.ts';
import type { FailureLog } from './failure-log.ts';
import { inBlocks, keyOfFailure } from './first-failures.ts';
import type { JobOrder } from './job-order.ts';
import type { JobId, RecordedFailure, Suite } from './results.ts';
import type { RunDispatcher } from './run-dispatcher.ts';
import { RunsAlone } from './runs-alone.ts';

export interface ShowListener {
  /**
   * Called to print a group of related failures (see `inBlocks`), once all earlier jobs have ended. `onFailure` has
   * already been called for each of them.
   */
  onShow?(block: readonly NumberedFailure[]): void;
}

/** The first failure with a given finding key, and its number in the report. */
export interface NumberedFailure {
  readonly recorded: RecordedFailure;
  readonly suite: Suite;
  readonly number: number;
}

export class FailureAnnouncer {
  readonly #failures: FailureLog;
  readonly #order: JobOrder;
  readonly #dispatcher: RunDispatcher;
  readonly #listener: ShowListener;
  readonly #shownKeys = new Set<string>();
  /** Resolves once all failures that are due have been shown. */
  #showing: Promise<void> = Promise.resolve();

  constructor(failures: FailureLog, order: JobOrder, dispatcher: RunDispatcher, listener: ShowListener) {
    this.#failures = failures;
    this.#order = order;
    this.#dispatcher = dispatcher;
    this.#listener = listener;
  }

  /**
   * Shows the failures of jobs that precede all running jobs. Jobs start in order, so no earlier failure can follow.
   */
  async showDue(worker: number, inProgress: Iterable<JobId>): Promise<void> {
    const oldest = Math.min(...Array.from(inProgress, (job) => this.#order.placeOf(job)));
    const due = this.#failures.shown
      .filter((found) => !this.#shownKeys.has(keyOfFailure(found)) && this.#order.placeOf(found) < oldest)
      .sort((one, other) => this.#order.placeOf(one) - this.#order.placeOf(other));
    if (due.length === 0) return;
    for (const found of due) {
      this.#shownKeys.add(keyOfFailure(found));
      this.#order.markShown(found);
    }
    const earlier = this.#showing;
    const show = async () => {
      const runsAlone = new RunsAlone(this.#dispatcher, worker);
      for (const block of inBlocks(due, (found) => found)) {
        const numbered: NumberedFailure[] = [];
        for (const found of block) {
          const recorded = await runsAlone.tryAlone(found, this.#failures.jobOf(found));
          if (recorded !== found) this.#failures.replace(recorded);
          numbered.push({
            recorded,
            suite: itemAt(this.#dispatcher.suites, found.suite),
            number: this.#failures.numberOf(found),
          });
        }
        await earlier;
        this.#listener.onShow?.(numbered);
      }
    };
    this.#showing = show();
    await this.#showing;
  }
}
