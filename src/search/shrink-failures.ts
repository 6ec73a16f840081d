/** Shrinks the failures of an exploration on its workers, within the time that is left. */

import type { RecordedFailure } from './batch/records.ts';
import { onEachWorker, type SeedLoop } from './batch/seed-loop.ts';
import type { Pool } from './workers/pool.ts';

/**
 * A run with real programs takes about a second. So all their failures together get `total` runs for shrinking, and
 * each failure at most a share between `min` and `max`. `tutti shrink` goes further.
 */
const programShrinkRuns = { total: 90, min: 12, max: 30 };

/** Once its time is up, shrinking records the result with its timeline. That takes up to twice as long as a run. */
const runsAfterDeadline = 2;

export interface ShrinkListener {
  /** `total` grows when further failures of a group are recorded. */
  onShrinkProgress?(done: number, total: number): void;
}

interface ShrinkLimits {
  readonly shrinkRuns: number;
  readonly endMs: number;
  readonly listener: ShrinkListener;
  /** The number of failures that an earlier call has shrunk. */
  readonly doneBefore?: number;
}

/** Shrinks the failures until `endMs`, a time of `performance.now()`. Each gets an equal share of the time. */
export async function shrinkFailures(
  failures: readonly RecordedFailure[],
  loop: SeedLoop,
  pool: Pool,
  { shrinkRuns, endMs, listener, doneBefore = 0 }: ShrinkLimits,
): Promise<void> {
  const queue = [...failures];
  let done = doneBefore;
  const reportProgress = () => listener.onShrinkProgress?.(done, doneBefore + failures.length);
  const { total, min, max } = programShrinkRuns;
  // Only failures of programs have a `folder`.
  const programFailureCount = failures.filter(({ failure }) => failure.folder !== undefined).length;
  const programRuns = Math.min(shrinkRuns, max, Math.max(min, Math.floor(total / programFailureCount)));
  const shrink = async (recorded: RecordedFailure, worker: number) => {
    const { testCase, failure } = recorded;
    const runs = failure.folder === undefined ? shrinkRuns : programRuns;
    const found = loop.runs.find((ran) => ran.testCase === testCase && ran.seedIndex === recorded.seedIndex);
    const leftMs = endMs - performance.now() - runsAfterDeadline * (found?.result.wallMs ?? 0);
    if (leftMs <= 0) return;
    reportProgress();
    const share = Math.min(1, pool.size / (queue.length + 1));
    const untilMs = Date.now() + leftMs * share;
    const abortAtMs = Date.now() + endMs - performance.now();
    const reply = await pool.run({ kind: 'shrink', testCase, failure, runs, untilMs, abortAtMs }, worker);
    done++;
    reportProgress();
    if (reply.kind === 'bug') loop.bug = reply;
    if (reply.kind === 'recorded' && reply.failure !== undefined)
      loop.store({ ...recorded, failure: reply.failure, report: reply.report });
  };
  await onEachWorker(pool.size, (worker) => {
    const isOver = loop.isInterrupted || loop.bug !== undefined || performance.now() >= endMs;
    const recorded = isOver ? undefined : queue.shift();
    return recorded && shrink(recorded, worker);
  });
}
