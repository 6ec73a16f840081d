/** The results of running scenarios with many seeds, and their evaluation against the scenario's expectation. */

import type { Failure } from '../../failures/failure.ts';
import {
  type Batch,
  type BatchOptions,
  evaluateBatch,
  type FailureReport,
  isFailure,
  type RunResult,
  type SelfCheck,
  type Stuck,
  signatureOf,
} from '../../run/index.ts';
import type { Expectation } from '../../scenario/index.ts';

/** A scenario that runs with many seeds, or a regression with its single run. */
export interface BatchTestCase {
  readonly isRegression: boolean;
  readonly expect: Expectation;
  /** The scenario's own seed. */
  readonly seed: string;
}

/** `testCase` is an index into the test cases. `seedIndex` orders the runs of a test case. */
export interface RunRecord {
  readonly testCase: number;
  readonly seedIndex: number;
  readonly result: RunResult;
  /** Set if the run was repeated to check that it is deterministic. */
  readonly selfCheck: SelfCheck | undefined;
}

/** A run without a result, because its worker died or it ran out of real time. */
export interface RunWithoutResult {
  readonly testCase: number;
  readonly seedIndex: number;
  readonly seed: string;
  /** Such as `out of memory, with 512 MB of heap`. */
  readonly why: string;
  /** The last lines that its programs printed. */
  readonly output?: Stuck['output'];
}

export interface RecordedFailure {
  readonly testCase: number;
  readonly seedIndex: number;
  readonly seed: string;
  readonly signature: string;
  /** Equal for failures with the same test case, signature and cell in the table that `explore` prints. */
  readonly groupKey: string;
  /** Number of events up to the first violation. */
  readonly events: number;
  readonly failure: Failure;
  /** The failure with its timeline, for printing. */
  readonly report?: FailureReport | undefined;
}

/**
 * Evaluates a batch against its expectation. `records` has at least one. `unit` says whether the runs differ by seed,
 * or by the disk sync at which the power fails. `isPartial`: some runs are missing.
 */
export function batchOf(
  testCase: Pick<BatchTestCase, 'expect' | 'seed'>,
  records: readonly RunRecord[],
  options: Omit<BatchOptions, 'selfChecks'>,
): Batch {
  const results = records.map(({ result }) => result);
  return evaluateBatch(testCase, results, {
    ...options,
    selfChecks: records.flatMap(({ selfCheck }) => selfCheck ?? []),
  });
}

/** Undefined if the run did not fail, or its scenario expects the failure. */
export function unexpectedSignature({ result }: RunRecord, testCase: BatchTestCase | undefined): string | undefined {
  if (testCase === undefined || testCase.isRegression || !isFailure(testCase.expect, result)) return undefined;
  return signatureOf(result);
}

/** Number of events up to the first violation. */
export function eventsToFailure({ result }: RunRecord): number {
  return result.violations[0]?.event ?? result.events;
}

/** Whether a run is repeated: always the first one, then the given fraction, spread evenly. */
export function isSelfChecked(seedIndex: number, fractionPpm: number): boolean {
  if (fractionPpm === 0) return false;
  const upTo = (count: number) => Math.floor((count * fractionPpm) / 1_000_000);
  return seedIndex === 0 || upTo(seedIndex) > upTo(seedIndex - 1);
}
