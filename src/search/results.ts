/** The results of an exploration as data, from one machine or merged from several. `summary.ts` evaluates them. */

import type { FindingKey } from '../contract/finding-key.ts';
import type { Guarantees } from '../contract/index.ts';
import type { Judgement, PathDifference } from '../judge/index.ts';
import type { RunIdentity, RunResult, RunUsage, SelfCheck, Stuck } from '../run/index.ts';
import type { Expectation, KnownFinding, ScenarioError } from '../scenario/index.ts';
import type { FaultSet } from '../scenario/known.ts';
import type { RunCost } from '../simulator/index.ts';
import type { ExplainedFailure } from './failures/failure.ts';
import { inputHashOf } from './failures/file-names.ts';
import type { PreparedScenario } from './load/prepare.ts';
import type { GeneratedScenario, PlanEntry, Stage } from './plan/index.ts';
import type { TestedCode } from './tested-code.ts';

/** A scenario or a regression that is explored. */
export interface Suite {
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
  /** A hash of the scenario's data and the protocol's name or path. Distinguishes suites of the same name. */
  readonly inputHash: string;
  /** The coverage points that the scenario expects some seed to reach. */
  readonly sometimes: readonly string[];
  /** All coverage points that the protocol can report. */
  readonly reachable: readonly string[];
  readonly to: Guarantees['to'];
  readonly known: readonly KnownFinding[];
  readonly hasPrograms: boolean;
  readonly cost: RunCost;
}

export function suiteOf(prepared: PreparedScenario): Suite {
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
    known: scenario.known,
    to: scenario.guarantees.to,
    hasPrograms: scenario.programs !== undefined,
  };
}

export interface PlannedRun extends RunIdentity {
  /** The scenario that `chaos` generated for this run. By default, it is generated at random from the seed. */
  readonly generated?: GeneratedScenario | undefined;
}

/**
 * Identifies a job: one seed, or one group of tests with all its runs. A job is never split across workers or shards.
 */
export interface JobId {
  /** An index into the suites. */
  readonly suite: number;
  /** Orders the jobs of a suite. */
  readonly jobIndex: number;
}

export interface RunRecord extends JobId {
  readonly result: RunResult;
  /** Set if the run was repeated to check that it is deterministic. */
  readonly selfCheck: SelfCheck | undefined;
}

/** A run without a result, because its worker died or it ran out of wall time. */
export interface RunWithoutResult extends JobId, RunIdentity {
  /** Such as `out of memory`. */
  readonly why: string;
  /** The last lines that its programs printed. */
  readonly output?: Stuck['output'];
  /** Report lines that describe the run's most frequent network traffic. */
  readonly traffic?: readonly string[] | undefined;
  /** The resources that the run used. Undefined if its worker died. */
  readonly spent?: RunUsage;
}

export interface TestOutcome extends JobId, Judgement {
  readonly name: string;
  /** The number of this test's messages that the system rejected. */
  readonly rejected: number;
  readonly slowestDeliveryUs: number;
  /** The test's share of the wall time of the run that gave it its verdict. */
  readonly wallMs: number;
}

export interface PlanResults {
  readonly suite: number;
  readonly entries: readonly PlanEntry[];
  /** A test without an outcome has not run. */
  readonly outcomes: readonly TestOutcome[];
  /** The smoke tests that do not fit within the scenario's `limits`. */
  readonly smokeBeyondLimits: readonly string[];
  /**
   * The test count and cost of each stage that was planned in full, even if `entries` is only a selection. Undefined if the
   * system profile was not measured.
   */
  readonly totals: Partial<Readonly<Record<Stage, { readonly count: number; readonly costUs: number }>>> | undefined;
  /** Describes each part of the full test plan that was shortened or left out. */
  readonly omissions: readonly string[];
  /** The tests or stages that the user selected with `--test`. The search needs to cover only those. */
  readonly selection: readonly string[] | undefined;
  /** The number of tests within the default budget. Undefined until all stages are planned. */
  readonly defaultSize: number | undefined;
  /** The number of jobs that the budget asks for. Undefined: no limit. */
  readonly jobCount: number | undefined;
}

/**
 * Describes the case for which a failure file was written, to decide whether a later failure needs its own file.
 * Shrinking does not change this description, so the choice of files is the same with and without CI shards.
 */
export interface FilePurpose {
  readonly key: FindingKey;
  readonly faults: FaultSet;
  /**
   * Set if the finding is likely a consequence of another: the key of that cause, whose report entry lists this file.
   */
  readonly causeKey?: FindingKey;
  /** The delivery step at which the message went wrong. Findings with one key but different steps are variants. */
  readonly difference?: PathDifference;
}

/** A failure with its report and timeline. Shrinking updates the failure as it goes, and the report when it ends. */
export interface RecordedFailure extends ExplainedFailure, JobId {
  readonly purpose: FilePurpose;
  readonly seed: string;
  /** The planned tests of the run that found the failure. The failed test comes first. */
  readonly planned: readonly string[];
  /**
   * The failure before shrinking replaced it. When CI shards are merged, this failure may become a variant
   * of another shard's failure, and variants are reported unshrunk.
   */
  readonly original?: ExplainedFailure;
}

/** Wall-clock timing. Unlike the other results, it differs each time the search is run. */
export interface Timing {
  readonly wallMs: number;
  readonly workers: number;
}

export interface ExplorationResults {
  /** The name and version of tutti. */
  readonly toolVersion: string;
  /** A hash of scenarios and options, equal for all shards of an exploration. */
  readonly fingerprint: string;
  /** Set only for a shard: the hashes of the code that each suite tested. */
  readonly code?: readonly TestedCode[];
  readonly suites: readonly Suite[];
  /** Whether a time limit decided the number of runs. */
  readonly isTimeLimited: boolean;
  /** The test plan results of each suite that has the key `chaos`. Empty if the caller listed the exact runs. */
  readonly plans: readonly PlanResults[];
  /** Undefined unless these are the results of a single shard. */
  readonly shard: Shard | undefined;
  /** Sorted by suite and job. */
  readonly runs: readonly RunRecord[];
  /** Runs whose worker died or that reached `--timeout`. If there are any, the search cannot pass. */
  readonly runsWithoutResult: readonly RunWithoutResult[];
  /** Runs that were aborted when the `--for` budget ran out. They count as not run. */
  readonly runsCutOff: readonly RunWithoutResult[];
  /** The number of jobs that `--seeds` requested but that did not start because the `--for` budget ran out. */
  readonly runsNotStarted: number;
  /** The failures that have files, sorted by suite and job. */
  readonly recorded: readonly RecordedFailure[];
  readonly errors: readonly ScenarioError[];
  /** The indexes of the suites that were aborted by one of the `errors`. */
  readonly suitesEndedByError: readonly number[];
  readonly bug: { readonly message: string; readonly stack: string } | undefined;
  /** Why runs may be missing: an interrupt, `--stop-on-first`, or missing shards. */
  readonly ended: 'done' | 'interrupted' | 'first-failure' | 'partial';
  readonly timing: Timing;
}

/** The part of an exploration that one machine runs: every `of`-th job, starting with number `index`. */
export interface Shard {
  /** From 1. */
  readonly index: number;
  readonly of: number;
}

export const unsharded: Shard = { index: 1, of: 1 };

export function isInShard(jobIndex: number, { index, of }: Shard): boolean {
  return jobIndex % of === index - 1;
}
