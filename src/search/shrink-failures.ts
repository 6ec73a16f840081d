/** Shrinks the failures of an exploration on its workers, within the time that is left. */

import type { Deadline } from '../failures/deadline.ts';
import type { RecordedFailure } from './results.ts';
import { onEachWorker, type SeedLoop } from './seed-loop.ts';
import type { Pool } from './workers/pool.ts';

/** Once its time is up, shrinking records the result with its timeline. That takes up to twice as long as a run. */
const runsAfterDeadline = 2;

export interface ShrinkListener {
  /** `total` grows when further failures of a group are recorded. */
  onShrinkProgress?(done: number, total: number): void;
}

interface ShrinkLimits {
  readonly shrinkRuns: number;
  readonly deadline: Deadline;
  readonly listener: ShrinkListener;
  /** The number of failures that an earlier call has shrunk. */
  readonly doneBefore?: number;
}

/** Shrinks the failures until the deadline. Each gets an equal share of the time. */
export async function shrinkFailures(
  failures: readonly RecordedFailure[],
  loop: SeedLoop,
  pool: Pool,
  { shrinkRuns, deadline, listener, doneBefore = 0 }: ShrinkLimits,
): Promise<void> {
  const queue = [...failures];
  let done = doneBefore;
  const reportProgress = () => listener.onShrinkProgress?.(done, doneBefore + failures.length);
  const budgetOf = ({ testCase }: RecordedFailure) => loop.testCases[testCase]?.cost.shrinkRuns;
  const costlyFailures = failures.filter((recorded) => budgetOf(recorded) !== undefined).length;
  const runsFor = (recorded: RecordedFailure) => {
    const budget = budgetOf(recorded);
    if (budget === undefined) return shrinkRuns;
    return Math.min(shrinkRuns, budget.max, Math.max(budget.min, Math.floor(budget.total / costlyFailures)));
  };
  const shrink = async (recorded: RecordedFailure, worker: number) => {
    const { testCase, failure } = recorded;
    const found = loop.runs.find((ran) => ran.testCase === testCase && ran.seedIndex === recorded.seedIndex);
    const leftMs = deadline.leftMs - runsAfterDeadline * (found?.result.wallMs ?? 0);
    if (leftMs <= 0) return;
    reportProgress();
    const shareMs = leftMs * Math.min(1, pool.size / (queue.length + 1));
    const runs = runsFor(recorded);
    const reply = await pool.run({ kind: 'shrink', testCase, failure, runs, deadline, shareMs }, worker);
    done++;
    reportProgress();
    if (reply.kind === 'bug') loop.bug = reply;
    if (reply.kind === 'recorded' && reply.failure !== undefined)
      loop.store({ ...recorded, failure: reply.failure, report: reply.report });
  };
  await onEachWorker(pool.size, (worker) => {
    const isOver = deadline.hasPassed || loop.bug !== undefined;
    const recorded = isOver ? undefined : queue.shift();
    return recorded && shrink(recorded, worker);
  });
}
