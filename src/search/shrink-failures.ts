/** Shrinks the failures of a search's entries, on the search's workers. */

import { assert } from '../base/assert.ts';
import { groupBy } from '../base/lists.ts';
import { isSameKey } from '../contract/finding-key.ts';
import { placeOf } from './entries.ts';
import type { ShrinkResult } from './failures/shrink/index.ts';
import type { Deadline } from './load/deadline.ts';
import type { OpenEntry, SeedLoop } from './seed-loop.ts';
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
 * Shrinks the failures until the deadline. Most runs are spent on removing the last few elements and proving that the
 * rest are needed. So a first round shrinks every failure to `fewElements`, and a second round finishes them. The report
 * shows only the first entry of those that it joins, so the other entries get the time that is left.
 */
export async function shrinkFailures(loop: SeedLoop, pool: Pool, limits: ShrinkLimits): Promise<void> {
  const byPlace = groupBy(loop.openEntries, ({ suite, entry }) => `${suite} ${placeOf(entry)}`);
  const shown = byPlace.map(([first]) => first);
  const others = byPlace.flatMap((group) => group.slice(1));
  for (const entries of [shown, others]) {
    await shrinkEach(entries, fewElements, loop, pool, limits);
    const unfinished = entries.filter(({ entry }) => !entry.failure.counterexample?.isMinimal);
    await shrinkEach(unfinished, undefined, loop, pool, limits);
  }
}

/**
 * Each failure gets an equal share of the remaining time. Failures with longer runs come last, so that they get the
 * time that the others leave unused.
 */
async function shrinkEach(
  entries: readonly OpenEntry[],
  enoughElements: number | undefined,
  loop: SeedLoop,
  pool: Pool,
  { shrinkRuns: runs, deadline, listener }: ShrinkLimits,
): Promise<void> {
  const queue = entries.toSorted((one, other) => one.entry.failure.finding.event - other.entry.failure.finding.event);
  const total = queue.length;
  let done = 0;
  const shrink = async ({ suite, entry }: OpenEntry, worker: number) => {
    const { failure } = entry;
    const replace = (smaller: ShrinkResult) => {
      assert(isSameKey(smaller.failure.finding.key, entry.key), 'shrinking keeps the key of an entry');
      loop.announce(suite, Object.assign(entry, smaller));
    };
    listener.onShrinkProgress?.(done, total);
    const shareMs = deadline.leftMs * Math.min(1, pool.size / (queue.length + 1));
    const task = { suite, failure, runs, enoughElements, shareMs, deadline };
    const reply = await pool.run({ kind: 'shrink', ...task }, worker, (status) => {
      if (status.kind === 'shrink-run') listener.onShrinkRun?.();
      if (status.kind === 'smaller') replace({ failure: status.failure });
    });
    listener.onShrinkProgress?.(++done, total);
    if (reply.kind === 'bug') loop.bug = reply;
    if (reply.kind === 'shrunk' && reply.shrunk !== undefined) replace(reply.shrunk);
  };
  await onEachWorker(pool.size, (worker) => {
    const open = deadline.hasPassed || loop.bug !== null ? undefined : queue.shift();
    return open && shrink(open, worker);
  });
}
