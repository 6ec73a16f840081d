/** The result of checking whether the base revision also has a finding, as plain data. `base.ts` computes it. */
import type { FindingKey } from '../contract/finding-key.ts';

/**
 * The results of one revision: `hits` of its `runs` showed the finding. `messages` is the largest number of affected
 * messages in one run, or of exits if the finding is a program exit.
 */
export interface SideCounts {
  readonly hits: number;
  readonly runs: number;
  readonly messages: number;
}

/** The possible results of a comparison with the base revision, from worst to best. */
export const comparisonResults = ['new', 'worse', 'maybe-new', 'unknown', 'uncovered', 'rare', 'existing'] as const;

export interface BaseComparison {
  /**
   * - `new`: the base revision never shows the finding, and the changed code reproduces it.
   * - `worse`: the changed code shows it clearly more often, or for clearly more messages.
   * - `maybe-new`: it does not recur with the changed code, and no run of the base has shown its key.
   * - `unknown`: the comparison is impossible, unfinished or unclear.
   * - `uncovered`: the base halts in the test before it can show the finding, and the change has fixed that halt.
   * - `rare`: it does not recur, and a run of the base has shown its key. Or the scenario's `known` list accepts it,
   *   and it does not recur or the base cannot run its test.
   * - `existing`: the base is affected about as badly.
   */
  readonly result: (typeof comparisonResults)[number];
  readonly change: SideCounts;
  readonly base: SideCounts;
}

/** Facts from all runs of the base revision that were made for one run of the change. */
export interface BaseFacts {
  /** The keys of their findings, with the program names of the change. */
  readonly keys: readonly FindingKey[];
  readonly fixedHalts: readonly FixedHalt[];
}

/** A test in which only the base revision halts. */
export interface FixedHalt {
  /** Null if the scenario has no tests. */
  readonly test: string | null;
  readonly description: string;
}
