/**
 * Defines a fixed order of jobs: by job index, then by suite. If a search stops at its first failure, only the jobs up
 * to that failure in this order count. So the results do not depend on which worker is faster.
 */

import { assert } from '../base/assert.ts';
import type { JobId } from './results.ts';

export class JobOrder {
  readonly #suiteCount: number;
  readonly #stopOnFirst: boolean;
  /** The position of the first failed job, if `stopOnFirst` is set. */
  #firstFailure = Number.POSITIVE_INFINITY;

  constructor(suiteCount: number, stopOnFirst: boolean) {
    this.#suiteCount = suiteCount;
    this.#stopOnFirst = stopOnFirst;
  }

  get isStoppedByFailure(): boolean {
    return this.#firstFailure < Number.POSITIVE_INFINITY;
  }

  placeOf({ suite, jobIndex }: JobId): number {
    assert(suite < this.#suiteCount, 'a job belongs to a suite of the search');
    return jobIndex * this.#suiteCount + suite;
  }

  /** Whether the search has stopped at this job or at an earlier one. */
  hasStopped(job: JobId): boolean {
    return this.placeOf(job) >= this.#firstFailure;
  }

  /** With `stopOnFirst`, discards all jobs after this failed run. */
  stopAt(run: JobId): void {
    if (!this.#stopOnFirst) return;
    this.#firstFailure = Math.min(this.#firstFailure, this.placeOf(run));
  }

  /** Drops the items of jobs after the first failure, if the search stopped at that failure. */
  counted<Item extends JobId>(items: readonly Item[]): readonly Item[] {
    return items.filter((item) => this.placeOf(item) <= this.#firstFailure);
  }

  /** The counted items in the order of reports: by suite, then by job. */
  sorted<Item extends JobId>(items: readonly Item[]): Item[] {
    return this.counted(items).toSorted((one, other) => one.suite - other.suite || one.jobIndex - other.jobIndex);
  }
}
