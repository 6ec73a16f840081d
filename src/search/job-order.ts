/**
 * Defines a fixed order of jobs: by job index, then by suite. If a job stops the search or its suite, only the jobs up
 * to that one count. So the report does not depend on which worker is faster.
 */

import { itemAt } from '../base/lists.ts';
import type { JobId } from './job.ts';

export class JobOrder {
  readonly #mayStopSuite: readonly boolean[];
  readonly #stopOnFirst: boolean;
  /** The place of the first failed job, if `stopOnFirst` is set. */
  #firstFailure = Number.POSITIVE_INFINITY;
  /** The index of the last job of each suite that has stopped. */
  readonly #lastJobs = new Map<number, number>();
  /** By place. */
  readonly #running = new Map<number, JobId>();
  #waiting: { readonly job: JobId; readonly count: () => void }[] = [];

  /** `mayStopSuite` says for each suite whether the caller may pass its jobs to `stopSuiteAt`. */
  constructor(mayStopSuite: readonly boolean[], stopOnFirst: boolean) {
    this.#mayStopSuite = mayStopSuite;
    this.#stopOnFirst = stopOnFirst;
  }

  get isStoppedByFailure(): boolean {
    return this.#firstFailure < Number.POSITIVE_INFINITY;
  }

  /** The index of the suite's last job that counts. */
  lastJobOf(suite: number): number {
    const beforeFailure = Math.floor((this.#firstFailure - suite) / this.#mayStopSuite.length);
    return Math.min(beforeFailure, this.#lastJobs.get(suite) ?? beforeFailure);
  }

  /** Whether the search has stopped at this job or at an earlier one. */
  hasStopped(job: JobId): boolean {
    return this.#placeOf(job) >= this.#firstFailure;
  }

  hasStoppedBefore(job: JobId): boolean {
    return this.#placeOf(job) > this.#firstFailure;
  }

  /** With `stopOnFirst`, discards all jobs after this one. */
  stopAt(job: JobId): void {
    if (this.#stopOnFirst) this.#firstFailure = Math.min(this.#firstFailure, this.#placeOf(job));
  }

  /** Discards the later jobs of this job's suite. Call it only while the job is counted. */
  stopSuiteAt({ suite, jobIndex }: JobId): void {
    this.#lastJobs.set(suite, jobIndex);
  }

  start(job: JobId): void {
    this.#running.set(this.#placeOf(job), job);
  }

  end(job: JobId): void {
    this.#running.delete(this.#placeOf(job));
    this.#release();
  }

  /** Calls `count` as soon as no earlier job can discard this one, and never if one has. */
  whenCounted(job: JobId, count: () => void): void {
    this.#waiting.push({ job, count });
    this.#release();
  }

  #release(): void {
    const due = this.#waiting.filter(({ job }) => !this.#mayBeDiscarded(job));
    this.#waiting = this.#waiting.filter(({ job }) => this.#mayBeDiscarded(job));
    due.sort((one, other) => this.#placeOf(one.job) - this.#placeOf(other.job));
    for (const { job, count } of due) if (job.jobIndex <= this.lastJobOf(job.suite)) count();
  }

  #mayBeDiscarded(job: JobId): boolean {
    for (const [place, { suite }] of this.#running) {
      const mayStop = this.#stopOnFirst || (suite === job.suite && itemAt(this.#mayStopSuite, suite));
      if (mayStop && place < this.#placeOf(job)) return true;
    }
    return false;
  }

  #placeOf({ suite, jobIndex }: JobId): number {
    return jobIndex * this.#mayStopSuite.length + suite;
  }
}
