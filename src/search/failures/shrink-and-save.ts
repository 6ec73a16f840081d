/** Shrinks a failure and saves intermediate results, so that an interrupt at any time loses little work. */

import { type Deadline, nowMs } from '../load/deadline.ts';
import type { PreparedScenario } from '../load/prepare.ts';
import type { Failure } from './failure.ts';
import type { CandidateLimits } from './shrink/candidate-runner.ts';
import { type ShrinkResult, shrinkAndExplain } from './shrink/index.ts';

/** Throttles saves: shrinking a protocol can improve every few milliseconds, so file writes would double its time. */
const saveEveryMs = 200;

interface Limits extends CandidateLimits {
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
): ShrinkResult | undefined {
  const deadline = limits.deadline.within();
  let unsaved: (() => Failure) | undefined;
  let savedMs = Number.NEGATIVE_INFINITY;
  const saveIfDue = () => {
    if (unsaved === undefined || nowMs() - savedMs < saveEveryMs) return;
    save(unsaved());
    unsaved = undefined;
    savedMs = nowMs();
  };
  return shrinkAndExplain(prepared, failure, {
    ...limits,
    deadline,
    onShorter(shorter) {
      unsaved = () => shorter;
      saveIfDue();
    },
    progress(smaller) {
      // A failure without a digest has exceeded a limit, e.g. in a handler that never returns. Shrinking gives handlers
      // a shorter time limit than a replay does, so an intermediate result may not replay identically. Do not save it.
      if (failure.digest === undefined) return;
      unsaved = smaller.failure;
      saveIfDue();
      if (smaller.elements <= enoughElements) deadline.endNow();
    },
    onRunProgress(runs) {
      saveIfDue();
      limits.onRunProgress?.(runs);
    },
  });
}
