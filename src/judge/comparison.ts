/** The result of checking whether the base revision also has a finding, as plain data. `base.ts` computes it. */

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
export const comparisonResults = ['new', 'worse', 'maybe-new', 'unknown', 'rare', 'existing'] as const;

export interface BaseComparison {
  /**
   * - `new`: the base revision never shows the finding, and the changed code reproduces it.
   * - `worse`: the changed code shows it clearly more often, or for clearly more messages.
   * - `maybe-new`: the base never shows it, but the changed code rarely reproduces it, so it may be an old bug.
   * - `unknown`: the base cannot run the test.
   * - `rare`: it would be `maybe-new` or `unknown`, but the scenario's `known` list accepts it. Or the changed code
   *   almost never reproduces it, and the base has a finding with the same key in another test.
   * - `existing`: the base is affected about as badly.
   */
  readonly result: (typeof comparisonResults)[number];
  readonly change: SideCounts;
  readonly base: SideCounts;
}
