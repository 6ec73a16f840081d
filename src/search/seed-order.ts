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
 * The number of earliest runs whose results choose the next seed. The lag is fixed, so that the choice does not depend
 * on which worker is faster. It lets the workers go on while one run is slow: at least 8 runs may be in progress.
 */
export function runsToLearnFrom(startedRuns: number): number {
  return Math.max(0, startedRuns - Math.max(singleClassSeeds - 1, Math.floor(startedRuns / 3)));
}

export class SeedOrder {
  readonly #testCase: TestCase;
  readonly #firstSeed: number;
  readonly #shard: Shard;
  #index = -1;
  readonly #failedRows = new Set<string>();
  /** The rows of the faults that really happened. */
  readonly #exercisedRows = new Set<string>();
  /** By the row of their seed. */
  readonly #runCounts = new Map<string, number>();
  readonly #skipCounts = new Map<string, number>();

  constructor(testCase: TestCase, firstSeed: number, shard: Shard) {
    this.#testCase = testCase;
    this.#firstSeed = firstSeed;
    this.#shard = shard;
  }

  /** Only the rows of a survival table are throttled. Most seeds of a protocol have all classes, so none is skipped. */
  get learnsFromResults(): boolean {
    return this.#testCase.faultClasses !== null && this.#testCase.hasPrograms;
  }

  next(): string {
    const allowed = this.learnsFromResults ? this.#testCase.faultClasses : null;
    for (;;) {
      const seed = String(this.#firstSeed + ++this.#index);
      // A shard takes whole rounds, to get all classes.
      if (!isInShard(allowed === null ? this.#index : Math.floor(this.#index / seedsPerRound), this.#shard)) continue;
      if (allowed === null) return seed;
      if (isEligibleSeed(seed, allowed) && this.#isWanted(classesOfSeed(seed).classes)) return seed;
    }
  }

  learn(result: RunResult): void {
    const seedRow = rowOfClasses(classesOfSeed(result.seed).classes);
    const row = rowOf(result, this.#testCase);
    this.#runCounts.set(seedRow, (this.#runCounts.get(seedRow) ?? 0) + 1);
    this.#exercisedRows.add(row);
    if (failedRuns([result]).length > 0) this.#failedRows.add(row);
  }

  #isWanted(classes: readonly FaultClass[]): boolean {
    const isFaultless = (row: string) =>
      !this.#exercisedRows.has(row) && (this.#runCounts.get(row) ?? 0) >= minRunsForFaultless;
    const isThrottled = (row: string) => this.#failedRows.has(row) || isFaultless(row);
    if (classes.length > 1 && classes.some(isThrottled)) return false;
    const row = rowOfClasses(classes);
    if (!isThrottled(row)) return true;
    const count = (this.#skipCounts.get(row) ?? 0) + 1;
    this.#skipCounts.set(row, count);
    return count % throttleFactor === 0;
  }
}
