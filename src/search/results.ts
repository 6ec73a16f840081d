/** The results of an exploration as data, from one machine or merged from several. `summary.ts` evaluates them. */

import { classesForSeeds } from '../chaos/index.ts';
import type { ExplainedFailure } from '../failures/failure.ts';
import { inputHashOf } from '../failures/failure.ts';
import { formatSyncPoint, type SyncPoint } from '../failures/sync-points.ts';
import type { PreparedScenario } from '../harness/prepare.ts';
import type { RunResult, RunUsage, SelfCheck, Stuck } from '../run/index.ts';
import type { Expectation, FaultClass, ScenarioError } from '../scenario/index.ts';
import type { RunCost } from '../simulator/index.ts';

/** A scenario or a regression that is explored. */
export interface TestCase {
  readonly isRegression: boolean;
  readonly expect: Expectation;
  /** The scenario's own seed. */
  readonly seed: string;
  readonly file: string;
  /** The name of the scenario, or of the regression's file. */
  readonly name: string;
  readonly protocol: string;
  readonly mutant: string | null;
  /** The value of `--protocol`. */
  readonly protocolSpecifier: string | null;
  /** The values of `--set`. */
  readonly sets: readonly string[];
  /** A hash of the scenario's data and the protocol's file. Distinguishes test cases of the same name. */
  readonly inputHash: string;
  /** The coverage points that the scenario expects some seed to reach. */
  readonly sometimes: readonly string[];
  /** All coverage points that the protocol can report. */
  readonly reachable: readonly string[];
  /** The rows of the table of results. Null without `chaos`, and unless the expected verdict is `held`. */
  readonly faultClasses: readonly FaultClass[] | null;
  readonly hasPrograms: boolean;
  readonly cost: RunCost;
}

export function testCaseOf(prepared: PreparedScenario): TestCase {
  const { file, data, scenario, system, mutant, sets, protocolSpecifier } = prepared;
  return {
    file,
    name: scenario.name,
    protocol: system.name,
    mutant: mutant ?? null,
    protocolSpecifier: protocolSpecifier ?? null,
    sets,
    inputHash: inputHashOf(data, protocolSpecifier),
    isRegression: false,
    expect: scenario.expect,
    seed: scenario.seed,
    sometimes: scenario.sometimes,
    cost: system.cost,
    reachable: system.sometimes ?? system.sometimesInSource ?? [],
    faultClasses: scenario.chaos && scenario.expect.kind === 'held' ? classesForSeeds(scenario) : null,
    hasPrograms: scenario.programs !== undefined,
  };
}

export interface PlannedRun {
  readonly seed: string;
  /** The sync at which a node loses power, for `--every-sync` and `--at-sync`. */
  readonly syncPoint?: SyncPoint | undefined;
}

/** The name of a run in reports. */
export function runLabel({ seed, syncPoint }: PlannedRun): string {
  return syncPoint === undefined ? seed : `${seed} ${formatSyncPoint(syncPoint)}`;
}

export function labelOfRecord({ result, syncPoint }: RunRecord): string {
  return runLabel({ seed: result.seed, syncPoint });
}

/** `testCase` is an index into the test cases. `seedIndex` orders the runs of a test case. */
export interface RunRecord extends Pick<PlannedRun, 'syncPoint'> {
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
  /** Unknown if its worker died. */
  readonly spent?: RunUsage;
}

export interface Cell {
  readonly row: string;
  readonly column: string;
}

/** A failure with its report, which has a timeline. Shrinking replaces the failure, and at its end the report. */
export interface RecordedFailure extends ExplainedFailure {
  readonly testCase: number;
  readonly seedIndex: number;
  /** The label of the run. */
  readonly seed: string;
  /** The kind of its finding. */
  readonly kind: string;
  /** Its place in the table of results. Undefined if the test case has no table. */
  readonly cell: Cell | undefined;
}

/** Real time, which differs between executions. */
export interface Timing {
  readonly wallMs: number;
  readonly workers: number;
}

export interface ExplorationResults {
  /** The name and version of tutti. */
  readonly toolVersion: string;
  /** A hash of scenarios, code and options, equal for all shards of an exploration. */
  readonly plan: string;
  readonly testCases: readonly TestCase[];
  /** Seeds per scenario. Undefined if a time limit decided their number. */
  readonly seeds: number | undefined;
  /** Undefined if all seeds were run. */
  readonly shard: Shard | undefined;
  /** In order of test case and seed index. */
  readonly runs: readonly RunRecord[];
  /** Runs without a result, because their worker died or they reached `--timeout`. The exploration is no pass. */
  readonly runsWithoutResult: readonly RunWithoutResult[];
  /** Runs that the end of `--for` has aborted. They count as not run. */
  readonly runsCutOff: readonly RunWithoutResult[];
  /** The number of runs that `--seeds` asks for, and that `--for` left no time to start. */
  readonly runsNotStarted: number;
  /** The failures that have a file, in order of test case and seed index. */
  readonly recorded: readonly RecordedFailure[];
  readonly errors: readonly ScenarioError[];
  /** The indexes of the test cases whose runs one of the `errors` has ended. */
  readonly testCasesEndedByError: readonly number[];
  readonly bug: { readonly message: string; readonly stack: string } | undefined;
  /** Why runs may be missing: an interrupt, `--stop-on-first`, or missing shards. */
  readonly ended: 'done' | 'interrupted' | 'first-failure' | 'partial';
  readonly timing: Timing;
}

/** The part of an exploration that one machine runs: every `of`-th seed, starting with number `index`. */
export interface Shard {
  /** From 1. */
  readonly index: number;
  readonly of: number;
}

export const unsharded: Shard = { index: 1, of: 1 };

export function isInShard(seedIndex: number, { index, of }: Shard): boolean {
  return seedIndex % of === index - 1;
}
