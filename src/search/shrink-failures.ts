/**
 * Shrinks the failures of a search's entries, on the search's workers. The budget counts simulated cost, and is divided
 * before each round, so the results depend neither on the machine nor on the number of workers.
 */

import { assert } from '../base/assert.ts';
import { groupBy } from '../base/lists.ts';
import { isSameKey } from '../contract/finding-key.ts';
import { type Entry, placeOf } from './entries.ts';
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
  /** Only `--for` and an interrupt end shrinking before its budget. */
  readonly deadline: Deadline;
  readonly listener: ShrinkListener;
}

/** Shrinking gets this share of the cost of the search, and at least `minUs`. */
export const shrinkBudget = { share: 1 / 4, minUs: 10_000_000 };

/** A failure with at most this many faults and operations is easy enough to read. */
const fewElements = 5;

/**
 * Most runs are spent on removing the last few elements and proving that the rest are needed. So a first round shrinks
 * every failure to `fewElements`, and a second round finishes them. The report shows only the first entry of those that
 * it joins, so the other entries get the budget that is left.
 */
export async function shrinkFailures(loop: SeedLoop, pool: Pool, limits: ShrinkLimits): Promise<void> {
  const byPlace = groupBy(worthShrinking(loop.openEntries), ({ suite, entry }) => `${suite} ${placeOf(entry)}`);
  const shown = byPlace.map(([first]) => first);
  const others = byPlace.flatMap((group) => group.slice(1));
  const rounds = new Rounds(loop, pool, limits);
  for (const entries of [shown, others]) {
    await rounds.run(entries, fewElements);
    await rounds.run(entries, undefined);
  }
}

/**
 * A bug that needs no fault also shows after each class of faults, and those entries would all shrink to the same case.
 * They may be other bugs, which the next search shrinks when the first one is fixed or accepted.
 */
function worthShrinking(all: readonly OpenEntry[]): readonly OpenEntry[] {
  const faultless = all.filter(({ entry }) => entry.faults.length === 0);
  const isShadowed = ({ suite, entry }: OpenEntry) =>
    faultless.some((other) => other.suite === suite && isSameKey(other.entry.key, entry.key));
  return all.filter((open) => faultless.includes(open) || !isShadowed(open));
}

class Rounds {
  readonly #loop: SeedLoop;
  readonly #pool: Pool;
  readonly #limits: ShrinkLimits;
  /** The number of runs that each entry has had. */
  readonly #runs = new Map<Entry, number>();
  #leftUs: number;

  constructor(loop: SeedLoop, pool: Pool, limits: ShrinkLimits) {
    this.#loop = loop;
    this.#pool = pool;
    this.#limits = limits;
    this.#leftUs = Math.max(shrinkBudget.minUs, shrinkBudget.share * loop.spent.costUs);
  }

  /** Gives each failure an equal share of the remaining budget. `entries` begins with the most important one. */
  async run(entries: readonly OpenEntry[], enoughElements: number | undefined): Promise<void> {
    if (this.#leftUs <= 0) return;
    const { deadline, listener } = this.#limits;
    const { costUs, runs } = this.#loop.spent;
    // Even the smallest share buys a whole run, so many failures would together cost far more than the budget.
    const affordable = Math.ceil(this.#leftUs / Math.max(1, costUs / Math.max(1, runs)));
    const chosen = entries.filter(isUnfinished).slice(0, affordable);
    const budgetUs = this.#leftUs / chosen.length;
    // If the deadline ends the round, the short runs have given most for its time.
    const queue = chosen.toSorted((one, other) => one.entry.failure.finding.event - other.entry.failure.finding.event);
    let done = 0;
    const shrink = async (open: OpenEntry, worker: number) => {
      listener.onShrinkProgress?.(done, chosen.length);
      await this.#shrink(open, worker, { budgetUs, enoughElements });
      listener.onShrinkProgress?.(++done, chosen.length);
    };
    await onEachWorker(this.#pool.size, (worker) => {
      const open = deadline.hasPassed || this.#loop.bug !== null ? undefined : queue.shift();
      return open && shrink(open, worker);
    });
    if (!deadline.hasPassed) return;
    for (const { entry } of chosen.filter(isUnfinished)) entry.cutOffShrinking = { runs: this.#runs.get(entry) ?? 0 };
  }

  async #shrink(
    { suite, entry }: OpenEntry,
    worker: number,
    goal: { readonly budgetUs: number; readonly enoughElements: number | undefined },
  ): Promise<void> {
    const { shrinkRuns: runs, deadline, listener } = this.#limits;
    const replace = (smaller: ShrinkResult) => {
      assert(isSameKey(smaller.failure.finding.key, entry.key), 'shrinking keeps the key of an entry');
      this.#loop.announce(suite, Object.assign(entry, smaller));
    };
    const task = { suite, failure: entry.failure, runs, deadline, ...goal };
    const reply = await this.#pool.run({ kind: 'shrink', ...task }, worker, (status) => {
      if (status.kind === 'smaller') replace({ failure: status.failure });
      if (status.kind !== 'shrink-run') return;
      this.#leftUs -= status.costUs;
      this.#runs.set(entry, (this.#runs.get(entry) ?? 0) + 1);
      listener.onShrinkRun?.();
    });
    if (reply.kind === 'bug') this.#loop.bug = reply;
    if (reply.kind === 'shrunk' && reply.shrunk !== undefined) replace(reply.shrunk);
  }
}

function isUnfinished({ entry }: OpenEntry): boolean {
  return !entry.failure.counterexample?.isMinimal;
}
