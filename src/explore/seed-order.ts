/**
 * Chooses the seeds that an exploration runs. A seed alone determines its run, so a choice never changes a result. If a
 * scenario has `programs` and `chaos`, some seeds are skipped, so that time goes to the classes of faults without a
 * failure so far. The table of results has a row for each class, for `no faults` and for `mixed`.
 */
import { classesOfSeed, seedsPerRound, singleClassSeeds } from '../chaos/index.ts';
import type { RunResult } from '../run/index.ts';
import type { FaultClass } from '../scenario/index.ts';
import { isInShard, type Shard, type TestCase } from './results.ts';
import { failedRuns, isEligibleSeed, rowOf, rowOfClasses } from './survival.ts';

/** A row that has failed, or whose faults never happen, runs only one in this many of its seeds. */
const throttleFactor = 3;

/** A row counts as faultless after this many runs without its faults. Random faults may be absent from a few runs. */
const minRunsForFaultless = 3;

/**
 * The total number of runs at the end of the next batch. A `SeedOrder` adapts only between batches, so that it does not
 * depend on which worker is faster.
 */
export function batchEndAfter(runsSoFar: number, shardCount = 1): number {
  return runsSoFar + Math.max(singleClassSeeds * shardCount, Math.floor(runsSoFar / 2));
}

export class SeedOrder {
  readonly #testCase: TestCase;
  readonly #firstSeed: number;
  readonly #shard: Shard;
  #index = -1;
  #failedRows: ReadonlySet<string> = new Set();
  #faultlessRows: ReadonlySet<string> = new Set();
  readonly #skipCounts = new Map<string, number>();

  constructor(testCase: TestCase, firstSeed: number, shard: Shard) {
    this.#testCase = testCase;
    this.#firstSeed = firstSeed;
    this.#shard = shard;
  }

  next(): string {
    // Null if the test case has no table of results.
    const allowed = this.#testCase.faultClasses;
    for (;;) {
      const seed = String(this.#firstSeed + ++this.#index);
      // Seeds cycle through the classes in rounds. A shard (one machine) takes whole rounds, to get all classes.
      if (!isInShard(allowed === null ? this.#index : Math.floor(this.#index / seedsPerRound), this.#shard)) continue;
      if (allowed === null) return seed;
      if (isEligibleSeed(seed, allowed) && this.#isWanted(classesOfSeed(seed).classes)) return seed;
    }
  }

  /** `results`: all runs of the test case so far. */
  learn(results: readonly RunResult[]): void {
    const seedRows = results.map(({ seed }) => rowOfClasses(classesOfSeed(seed).classes));
    const actualRows = new Set(results.map((result) => rowOf(result, this.#testCase)));
    const isFaultless = (row: string) =>
      !actualRows.has(row) && seedRows.filter((each) => each === row).length >= minRunsForFaultless;
    this.#failedRows = new Set(failedRuns(results).map((result) => rowOf(result, this.#testCase)));
    this.#faultlessRows = new Set([...new Set(seedRows)].filter(isFaultless));
  }

  #isWanted(classes: readonly FaultClass[]): boolean {
    const isThrottled = (row: string) => this.#failedRows.has(row) || this.#faultlessRows.has(row);
    if (classes.length > 1 && classes.some(isThrottled)) return false;
    const row = rowOfClasses(classes);
    if (!isThrottled(row)) return true;
    const count = (this.#skipCounts.get(row) ?? 0) + 1;
    this.#skipCounts.set(row, count);
    return count % throttleFactor === 0;
  }
}
