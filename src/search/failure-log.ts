/**
 * Collects the failures of a search that get a failure file. If two jobs find the same failure, the job that comes
 * first in job order wins, even if it finishes later.
 */

import { itemAt } from '../base/lists.ts';
import { failuresToKeep } from './fault-files.ts';
import { firstFailures, isFinding } from './first-failures.ts';
import type { JobOrder } from './job-order.ts';
import type { FilePurpose, JobId, RecordedFailure, Suite } from './results.ts';
import type { RanReply, RunRequest } from './workers/seed-tasks.ts';

export interface FailureListener {
  /**
   * Called for the first failure of each finding key, and again whenever shrinking or an earlier job updates it. Not
   * called for the further failure files of that key.
   */
  onFailure?(recorded: RecordedFailure, suite: Suite): void;
}

export class FailureLog {
  readonly #suites: readonly Suite[];
  readonly #order: JobOrder;
  readonly #listener: FailureListener;
  #recorded: readonly RecordedFailure[] = [];

  constructor(suites: readonly Suite[], order: JobOrder, listener: FailureListener) {
    this.#suites = suites;
    this.#order = order;
    this.#listener = listener;
  }

  get recorded(): readonly RecordedFailure[] {
    return this.#order.sorted(this.#recorded);
  }

  get shown(): readonly RecordedFailure[] {
    return firstFailures(this.recorded).filter(isFinding);
  }

  /** Lists the cases (finding key, fault classes, variant) that already have a file, from this or an earlier job. */
  purposesUpTo({ suite, jobIndex }: JobId): readonly FilePurpose[] {
    const earlier = this.#recorded.filter((known) => known.suite === suite && known.jobIndex <= jobIndex);
    return earlier.map(({ purpose }) => purpose);
  }

  /** Ignores the failure if the file of an earlier job already covers the same finding, fault classes and variant. */
  add(found: RecordedFailure): void {
    this.#recorded = failuresToKeep([...this.#recorded, found]);
    if (!firstFailures(this.#recorded).includes(found)) return;
    this.#listener.onFailure?.(found, itemAt(this.#suites, found.suite));
  }

  /** Replaces a recorded failure with a smaller or updated version, which has the same `purpose` object. */
  replace(smaller: RecordedFailure): void {
    this.#recorded = this.#recorded.map((known) => {
      if (known.purpose !== smaller.purpose) return known;
      const { failure, report } = known.original ?? known;
      return { ...smaller, original: { failure, report } };
    });
    this.#listener.onFailure?.(smaller, itemAt(this.#suites, smaller.suite));
  }
}

export function recordOf(found: RanReply['failures'][number], request: RunRequest): RecordedFailure {
  const { suite, jobIndex, seed, planned = [] } = request;
  const test = found.report.finding.test;
  const failedFirst = planned.toSorted((one, other) => Number(other === test) - Number(one === test));
  return {
    ...found,
    suite,
    jobIndex,
    seed,
    planned: failedFirst,
  };
}
