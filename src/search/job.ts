/** A job is the unit of work of a search: one or more runs, made in sequence on one worker. */

import type { RunResult } from '../run/index.ts';
import type { ScenarioError } from '../scenario/index.ts';
import type { Deadline } from './load/deadline.ts';
import type { Profile } from './plan/index.ts';
import type { JobId } from './results.ts';
import type { RunRequest } from './workers/seed-tasks.ts';

export interface Attempt {
  readonly request: RunRequest;
  /** Undefined if the run has reached its timeout, or its worker has died. */
  readonly result: RunResult | undefined;
  /** The reason why `result` is undefined. */
  readonly why?: string;
  readonly profile?: Profile | undefined;
}

/** Makes the runs of one job on its worker. */
export interface JobRunner {
  /** Makes one run. Returns undefined if the search ended before or during the run. */
  attempt(request: RunRequest): Promise<Attempt | undefined>;
  /** Reports a scenario error, which stops all further runs of the suite. */
  reject(error: ScenarioError): void;
}

export interface Job extends JobId {
  readonly deadline: Deadline;
  /** Set for the first job of a test plan, which measures the system profile. */
  readonly measuresProfile?: boolean;
  run(runner: JobRunner): Promise<unknown>;
}

export function isSameJob(one: JobId, other: JobId): boolean {
  return one.suite === other.suite && one.jobIndex === other.jobIndex;
}
