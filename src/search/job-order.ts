/**
 * Defines a fixed order of jobs: by job index, then by suite. If a search stops at its first failure, only the jobs up
 * to that failure count. So the report does not depend on which worker is faster.
 */

import type { JobId } from './job.ts';

export class JobOrder {
  readonly #suiteCount: number;
  readonly #stopOnFirst: boolean;
  /** The place of the first failed job, if `stopOnFirst` is set. */
  #firstFailure = Number.POSITIVE_INFINITY;
  readonly #running = new Set<number>();
  #waiting: { readonly place: number; readonly count: () => void }[] = [];

  constructor(suiteCount: number, stopOnFirst: boolean) {
    this.#suiteCount = suiteCount;
    this.#stopOnFirst = stopOnFirst;
  }

  get isStoppedByFailure(): boolean {
    return this.#firstFailure < Number.POSITIVE_INFINITY;
  }

  /** The index of the suite's last job that counts. */
  lastJobOf(suite: number): number {
    return Math.floor((this.#firstFailure - suite) / this.#suiteCount);
  }

  /** Whether the search has stopped at this job or at an earlier one. */
  hasStopped(job: JobId): boolean {
    return this.#placeOf(job) >= this.#firstFailure;
  }

  /** With `stopOnFirst`, discards all jobs after this one. */
  stopAt(job: JobId): void {
    if (this.#stopOnFirst) this.#firstFailure = Math.min(this.#firstFailure, this.#placeOf(job));
  }

  start(job: JobId): void {
    this.#running.add(this.#placeOf(job));
  }

  end(job: JobId): void {
    this.#running.delete(this.#placeOf(job));
    this.#release();
  }

  /** Calls `count` as soon as no earlier job can stop the search, and never if one has. */
  whenCounted(job: JobId, count: () => void): void {
    this.#waiting.push({ place: this.#placeOf(job), count });
    this.#release();
  }

  #release(): void {
    const lastCertain = this.#stopOnFirst ? Math.min(this.#firstFailure, ...this.#running) : Number.POSITIVE_INFINITY;
    const due = this.#waiting.filter(({ place }) => place <= lastCertain);
    this.#waiting = this.#waiting.filter(({ place }) => place > lastCertain);
    for (const { count } of due) count();
  }

  #placeOf({ suite, jobIndex }: JobId): number {
    return jobIndex * this.#suiteCount + suite;
  }
}
