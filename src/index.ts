/**
 * The public API for protocols, properties and tests. Importing it installs the guard, which reports banned calls in
 * protocol code that is loaded later. Services import `tutti/contract` and `tutti/bytes` instead, which change nothing.
 */
import { installGuard } from './simulator/sandbox/guard.ts';

export {
  type Exploration,
  type ExploreOptions,
  explore,
  type FailureOptions,
  InputError,
  type LoadedProtocol,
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
export * from './bytes/index.ts';
export type { AnomalyCounts, MessageCounts, Persistence } from './checker/messages/events.ts';
export * from './contract/index.ts';
export type { Counterexample, CounterexampleElement, Failure, FailureViolation } from './failures/failure.ts';
export type { Replay, ReplayOutcome } from './failures/replay.ts';
export { registry } from './loader/registry.ts';
export {
  type FaultTime,
  type Override,
  type RecordedDecision,
  type Schedule,
  type ScheduledFault,
  type ScheduledOperation,
  scheduleOfSeed,
} from './random/index.ts';
export { type CounterexampleTextOptions, counterexampleText, runText } from './report/index.ts';
export {
  knownNamesOf,
  materialize,
  type RunOptions,
  type RunResult,
  recordedDecisions,
  run,
  SetupError,
  type Verdict,
} from './run/index.ts';
export {
  formatError,
  type ParsedScenario,
  parseScenario,
  type Scenario,
  type ScenarioError,
} from './scenario/index.ts';

installGuard();
