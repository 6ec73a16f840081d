/** Shrinks a failure and saves intermediate results, so that an interrupt at any time loses little work. */

import { type Deadline, nowMs } from '../harness/deadline.ts';
import type { PreparedScenario } from '../harness/prepare.ts';
import type { ExplainedFailure, Failure } from './failure.ts';
import { type ShrinkProgress, shrinkAndExplain } from './shrink/index.ts';
import type { TrialLimits } from './shrink/trials.ts';

/** Saves are throttled: with a protocol, shrinking improves every few milliseconds, and a file write takes as long. */
const saveEveryMs = 200;

interface Limits extends TrialLimits {
  readonly deadline: Deadline;
  /** Shrinking ends once the failure has no more elements than this. */
  readonly enoughElements?: number | undefined;
}

/** Returns the final result, without saving it. Undefined if no run has failed in the same way. */
export function shrinkAndSave(
  prepared: PreparedScenario,
  failure: Failure,
  { enoughElements = -1, ...limits }: Limits,
  save: (smaller: Failure) => void,
): ExplainedFailure | undefined {
  const deadline = limits.deadline.within();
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
    deadline,
    progress(smaller) {
      // For a handler that never returns, shrinking uses a shorter time limit than a replay does. An intermediate
      // result would not replay identically, so it is not saved.
      if (failure.digest === undefined) return;
      unsaved = smaller;
      saveIfDue();
      if (smaller.elements <= enoughElements) deadline.endNow();
    },
    onRunProgress(runs) {
      saveIfDue();
      limits.onRunProgress?.(runs);
    },
  });
}
