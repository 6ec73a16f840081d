/** Shrinks a failure and saves its improvements on the way, so that an interrupt may end the work at any moment. */
import type { PreparedScenario } from '../scenario/loader/prepare.ts';
import { nowMs } from './deadline.ts';
import type { ExplainedFailure, Failure } from './failure.ts';
import { type ShrinkProgress, shrinkAndExplain } from './shrink/index.ts';
import type { TrialLimits } from './shrink/trials.ts';

/** A protocol improves every few milliseconds, and writing a file takes as long. */
const saveEveryMs = 200;

/** Returns the final result, without saving it. Undefined if no run has failed in the same way. */
export function shrinkAndSave(
  prepared: PreparedScenario,
  failure: Failure,
  limits: TrialLimits,
  save: (smaller: Failure) => void,
): ExplainedFailure | undefined {
  let unsaved: ShrinkProgress | undefined;
  let savedMs = Number.NEGATIVE_INFINITY;
  const saveIfDue = () => {
    if (unsaved === undefined || nowMs() - savedMs < saveEveryMs) return;
    save(unsaved.failure());
    unsaved = undefined;
    savedMs = nowMs();
  };
  return shrinkAndExplain(prepared, failure, {
    ...limits,
    progress(smaller) {
      // Trials of an endless handler have a shorter time limit than a replay, which would report another run.
      if (failure.digest !== undefined) unsaved = smaller;
      saveIfDue();
    },
    onRunProgress(runs) {
      saveIfDue();
      limits.onRunProgress?.(runs);
    },
  });
}
