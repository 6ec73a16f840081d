/** The questions that a search with `--base` asks of the base revision. `gate/` answers them. */

import type { NoCount } from '../judge/gate.ts';
import type { Failure } from './failures/failure.ts';
import type { RoundDamage } from './failures/longer-runs.ts';
import type { FailureCount } from './failures/trial.ts';
import type { JobOptions } from './jobs.ts';
import type { Deadline } from './load/deadline.ts';
import type { BaseResults, Shard } from './report.ts';

export interface Base {
  /**
   * Lets the base search its own scenarios. A scenario that it lacks has no runs, and after an interrupt none has.
   *
   * @throws InputError if the base is invalid, is not installed, or uses a file of the change.
   */
  search(options: BaseSearchOptions): Promise<readonly BaseResults[]>;
  /**
   * Counts the variations of the failure that fail in the base, with the `workers` and `timeoutMs` of the last search.
   *
   * @throws InputError like `search`.
   */
  tryFailure(scenario: number, failure: Failure, deadline: Deadline): Promise<FailureCount | NoCount>;
  /** Makes one round of the failure's longer runs in the base. @throws InputError like `search`. */
  measureDamage(scenario: number, failure: Failure, round: number, deadline: Deadline): Promise<RoundDamage | NoCount>;
  /** Ends all processes of the base. */
  close(): Promise<void>;
}

/** The options that decide which runs a search makes. */
export interface SharedOptions extends Pick<JobOptions, 'seeds' | 'firstSeed' | 'tests'> {
  readonly forMs?: number | undefined;
  readonly shard?: Shard | undefined;
  readonly timeoutMs?: number | undefined;
}

export interface BaseSearchOptions extends SharedOptions {
  readonly workers: number;
  readonly finishesIfHealed?: boolean | undefined;
  readonly deadline: Deadline;
  onProgress?(runs: number): void;
}
