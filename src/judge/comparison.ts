/** The result of comparing a finding with the base, as plain data. `base.ts` decides it. */

/** `hits` of the `runs` had the finding. `messages` is the most in one run; for an exit, it counts exits. */
export interface SideCounts {
  readonly hits: number;
  readonly runs: number;
  readonly messages: number;
}

/** From worst to best. */
export const comparisonResults = ['new', 'worse', 'maybe-new', 'unknown', 'rare', 'existing'] as const;

export interface BaseComparison {
  /**
   * - `new`: the base never shows the finding, and the change repeats it.
   * - `worse`: the change has it clearly more often, or for clearly more messages.
   * - `maybe-new`: the base never shows it, but the change hardly repeats it, so it may be older.
   * - `unknown`: the base cannot run the test.
   * - `rare`: one of the last two, and `known` accepts it. Or the change almost never repeats it, and the base has its
   *   key in another test.
   * - `existing`: the base has it about as badly.
   */
  readonly result: (typeof comparisonResults)[number];
  readonly change: SideCounts;
  readonly base: SideCounts;
}
