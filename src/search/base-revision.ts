/** The questions that a search with `--base` asks of the base revision. `gate/` answers them. */

import type { Failure } from './failures/failure.ts';
import type { JobOptions } from './jobs.ts';
import type { Deadline } from './load/deadline.ts';
import type { ScenarioReport, Shard } from './report.ts';

export interface Base {
  /**
   * Lets the base search its own scenarios. After an interrupt, no scenario has a report.
   *
   * @throws InputError if the base is invalid, is not installed, or uses a file of the change.
   */
  search(options: BaseSearchOptions): Promise<BaseSearch>;
  /**
   * Looks for the failure's finding in the base, with the `workers` and `timeoutMs` of the last search.
   *
   * @throws InputError like `search`.
   */
  tryFailure(scenario: number, failure: Failure, deadline: Deadline): Promise<BaseTrial>;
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

export interface BaseSearch {
  readonly isCached: boolean;
  /** In the order of the change's scenarios. One that the base lacks has no report. */
  readonly scenarios: readonly {
    readonly report: ScenarioReport | undefined;
    readonly weakerClaims: readonly string[];
  }[];
}

export interface BaseTrial {
  readonly outcome: 'shown' | 'not-shown' | 'cannot-run' | 'unfinished';
  /** Set for the last two outcomes. */
  readonly reason?: string;
}
