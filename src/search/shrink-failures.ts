/** Shrinks the failures that a search has printed, on the search's workers. */

import type { Deadline } from './load/deadline.ts';
import type { RecordedFailure } from './results.ts';
import type { SeedLoop } from './seed-loop.ts';
import { onEachWorker, type Pool } from './workers/pool.ts';

export interface ShrinkListener {
  onShrinkProgress?(done: number, total: number): void;
  onShrinkRun?(): void;
}

interface ShrinkLimits {
  readonly shrinkRuns: number;
  readonly deadline: Deadline;
  readonly listener: ShrinkListener;
}

/** A failure with at most this many faults and operations is easy enough to read. */
const fewElements = 5;

/**
 * Shrinks the printed failures until the deadline. Most runs are spent on removing the last few elements and proving
 * that the rest are needed. So a first round shrinks every failure to `fewElements`, and a second round finishes them.
 */
export async function shrinkFailures(loop: SeedLoop, pool: Pool, limits: ShrinkLimits): Promise<void> {
  await shrinkEach(loop.failures.shown, fewElements, loop, pool, limits);
  const unfinished = loop.failures.shown.filter(({ failure }) => failure.counterexample?.isMinimal === false);
  await shrinkEach(unfinished, undefined, loop, pool, limits);
}

/**
 * Each failure gets an equal share of the remaining time. Failures with longer runs come last, so that they get the
 * time that the others leave unused.
 */
async function shrinkEach(
  failures: readonly RecordedFailure[],
  enoughElements: number | undefined,
  loop: SeedLoop,
  pool: Pool,
  { shrinkRuns: runs, deadline, listener }: ShrinkLimits,
): Promise<void> {
  const queue = failures.toSorted((one, other) => one.failure.violation.event - other.failure.violation.event);
  const total = queue.length;
  let done = 0;
  const shrink = async (recorded: RecordedFailure, worker: number) => {
    const { suite, failure } = recorded;
    listener.onShrinkProgress?.(done, total);
    const shareMs = deadline.leftMs * Math.min(1, pool.size / (queue.length + 1));
    const task = { suite, failure, runs, enoughElements, shareMs, deadline };
    const reply = await pool.run({ kind: 'shrink', ...task }, worker, (status) => {
      if (status.kind === 'shrink-run') listener.onShrinkRun?.();
      if (status.kind === 'smaller') loop.failures.replace({ ...recorded, failure: status.failure });
    });
    listener.onShrinkProgress?.(++done, total);
    if (reply.kind === 'bug') loop.bug = reply;
    if (reply.kind === 'shrunk' && reply.shrunk !== undefined) loop.failures.replace({ ...recorded, ...reply.shrunk });
  };
  await onEachWorker(pool.size, (worker) => {
    const recorded = deadline.hasPassed || loop.bug !== undefined ? undefined : queue.shift();
    return recorded && shrink(recorded, worker);
  });
}
