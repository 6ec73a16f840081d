/**
 * The entry point `tutti`: load, simulate, explore, replay and shrink, from a program or a test. Protocols import
 * `tutti/contract` and `tutti/bytes` instead.
 */

export type { ExemptionReason } from '../checker/messages/exemptions.ts';
export type { AnomalyCounts, ExemptedCount, MessageCounts, Persistence } from '../checker/messages/findings.ts';
export type { Ledger, LedgerEntry } from '../checker/messages/ledger.ts';
export type { Outage } from '../checker/messages/outages.ts';
export type { Unchecked } from '../checker/messages/size-limit.ts';
export type { UnmetExpectation } from '../judge/expectations.ts';
export type { ReplayAnswer } from '../judge/replay.ts';
export type { ReachedLimit } from '../judge/run.ts';
export type {
  Explanation,
  Finding,
  Judgement,
  OpenQuestion,
  PathDifference,
  Verdict,
  Waiver,
} from '../judge/verdict.ts';
export type { Colors } from '../report/format.ts';
export type {
  Backlog,
  BacklogSample,
  Bounds,
  ChangeCounts,
  FailedGroups,
  FailureReport,
  FinalReads,
  MostFailed,
  PacketCounts,
  Percentiles,
  ReportedFacts,
  RunReport,
  RunResult,
  StateRow,
  StateTable,
  Stuck,
  StuckCause,
  TestResult,
  TimelineStep,
} from '../run/result.ts';
export type { Case } from '../scenario/case.ts';
export type { ScenarioError, SourceLocation } from '../scenario/errors.ts';
export type { FaultClass } from '../scenario/faults/define.ts';
export type { LossLimit } from '../scenario/lost-servers.ts';
export type { ModelPlan } from '../scenario/model.ts';
export type { ChangedBinary, Changes } from '../search/failures/changes.ts';
export type {
  Counterexample,
  CounterexampleElement,
  EncodedRunHashes,
  Failure,
  NodeCounts,
  RecordedRun,
  RunSource,
} from '../search/failures/failure.ts';
export type { Replay } from '../search/failures/replay.ts';
export type { ShrinkOptions, ShrinkProgress } from '../search/failures/shrink/index.ts';
export type { ChangedEntry } from '../search/load/fingerprint.ts';
export type { ChosenProtocol as LoadedProtocol } from '../search/load/prepare.ts';
export type { NodeOutput, ProgramUsage, RealUsage, RootCause } from '../simulator/diagnosis.ts';
export type { DivergenceWindow } from '../simulator/digest/digest.ts';
export type { SourceLine } from '../simulator/engine/trace.ts';
export type { SparedVolume } from '../simulator/system.ts';
export { type Exploration, type ExploreOptions, explore, type ScenarioResult } from './explore.ts';
export { type FailureOptions, loadFailure, replay, shrink } from './failures.ts';
export {
  InputError,
  type LoadedScenario,
  type LoadOptions,
  loadProtocol,
  loadScenario,
  type ProtocolSource,
  type ScenarioData,
  type ScenarioSource,
} from './inputs.ts';
export type * from './scenario-types.ts';
export { type Run, type SimulateOptions, simulate } from './simulate.ts';
export { type ReportTextOptions, reportText } from './texts.ts';
