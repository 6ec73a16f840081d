/** Shrinks the failures that an exploration has shown, on its workers. */

import type { Deadline } from '../failures/deadline.ts';
import type { RecordedFailure } from './results.ts';
import { onEachWorker, type SeedLoop } from './seed-loop.ts';
import type { Pool } from './workers/pool.ts';

export interface ShrinkListener {
  onShrinkProgress?(done: number, total: number): void;
  onShrinkRun?(): void;
}

interface ShrinkLimits {
  readonly shrinkRuns: number;
  readonly deadline: Deadline;
  readonly listener: ShrinkListener;
}

/** Shrinks the shown failures until the deadline. Each gets an equal share of the time that is left. */
export async function shrinkFailures(
  loop: SeedLoop,
  pool: Pool,
  { shrinkRuns: runs, deadline, listener }: ShrinkLimits,
): Promise<void> {
  const queue = [...loop.shown];
  const total = queue.length;
  let done = 0;
  const shrink = async (recorded: RecordedFailure, worker: number) => {
    const { testCase, failure } = recorded;
    listener.onShrinkProgress?.(done, total);
    const share = deadline.within(deadline.leftMs * Math.min(1, pool.size / (queue.length + 1)));
    const reply = await pool.run({ kind: 'shrink', testCase, failure, runs, deadline: share }, worker, (status) => {
      if (status.kind === 'shrink-run') listener.onShrinkRun?.();
      if (status.kind === 'smaller') loop.store({ ...recorded, failure: status.failure });
    });
    listener.onShrinkProgress?.(++done, total);
    if (reply.kind === 'bug') loop.bug = reply;
    if (reply.kind === 'shrunk' && reply.shrunk !== undefined) loop.store({ ...recorded, ...reply.shrunk });
  };
  await onEachWorker(pool.size, (worker) => {
    const recorded = deadline.hasPassed || loop.bug !== undefined ? undefined : queue.shift();
    return recorded && shrink(recorded, worker);
  });
}
