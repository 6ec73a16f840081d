/**
 * The public API for tests, protocols and properties. Importing it installs a guard, which reports nondeterministic
 * calls (such as `Math.random`) in protocol code that is loaded later. Code that also runs in production imports
 * `tutti/contract` and `tutti/bytes` instead, which have no side effects.
 */
import { installNondeterminismGuard } from './simulator/sandbox/guard.ts';

export {
  type Exploration,
  type ExploreOptions,
  explore,
  type FailureOptions,
  InputError,
  type LoadedScenario,
  type LoadOptions,
  loadFailure,
  loadProtocol,
  loadScenario,
  type ProtocolSource,
  type Run,
  replay,
  type ScenarioData,
  type ScenarioSource,
  type SimulateOptions,
  shrink,
  simulate,
} from './api/index.ts';
export type { AnomalyCounts, MessageCounts, Persistence } from './checker/messages/events.ts';
export * from './contract/bytes/index.ts';
export * from './contract/index.ts';
export type { ChangedScenario } from './failures/changed-scenario.ts';
export type {
  Counterexample,
  CounterexampleElement,
  EncodedRunHashes,
  Failure,
  FailureAsFound,
  FailureViolation,
  NodeCounts,
} from './failures/failure.ts';
export type { Replay, ReplayDivergence, ReplayOutcome } from './failures/replay.ts';
export type { ShrinkOptions, ShrinkProgress } from './failures/shrink/index.ts';
export type { Colors } from './report/format.ts';
export { type CounterexampleTextOptions, counterexampleText, runText } from './report/index.ts';
export type { Batch, BatchDimension, BatchProblem } from './run/batch.ts';
export type {
  CopiesBeforeLoss,
  Percentiles,
  ReplicaCopy,
  RunResult,
  RunViolation,
  Stuck,
  StuckCause,
  TimelineStep,
  UnmetExpectation,
  Verdict,
} from './run/result.ts';
export type { DescribedEvent, EventWindow, FirstDifference, NonDeterminism, SelfCheck } from './run/self-check.ts';
export type { ScenarioError, SourceLocation } from './scenario/errors.ts';
export type { ChosenProtocol as LoadedProtocol } from './scenario/loader/prepare.ts';
export { registry } from './scenario/loader/registry.ts';
export type * from './scenario/types.ts';
export {
  type FaultTime,
  type Override,
  type Schedule,
  type ScheduledFault,
  type ScheduledOperation,
  scheduleOfSeed,
} from './simulator/random/index.ts';

installNondeterminismGuard();
