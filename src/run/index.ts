/** Runs a scenario, and has the judge decide its verdict. */

export { withRecordedExit } from './allowed-exits.ts';
export {
  decisionsOf,
  nodeNamerOf,
  nodesOf,
  participantsOf,
  type RunDetails,
  type RunNode,
  traceOf,
} from './details.ts';
export type { Evidence, TimelineRow } from './evidence.ts';
export type { Focus } from './focus.ts';
export { type RunInProgress, takeAbortedRun, withWatcher } from './in-progress.ts';
export type { SelfCheck } from './non-determinism.ts';
export { describingRun, latestDescribedRun, outcomeOfRepetition, withDescribingTrace } from './observe.ts';
export type { LiveRun, Progress, RunOptions, System } from './options.ts';
export {
  type Backlog,
  endsAtRealLimit,
  type FailureReport,
  failureReportOf,
  finalCrashName,
  findingsByKey,
  findingToShow,
  findRecorded,
  hasFinding,
  isAboutStuckRun,
  isShortRun,
  labelOfRun,
  nameOfRun,
  type Percentiles,
  type RecordedFinding,
  type RunIdentity,
  type RunReport,
  type RunResult,
  type RunUsage,
  type Stuck,
  shortRunName,
} from './result.ts';
export { type FinishedRun, runCase } from './run.ts';
export { SecretsSoFar } from './secrets.ts';
export { knownNamesOf, machineNameOf, nodeNamesOf } from './setup/known-names.ts';
export { buildNodeLayout, SetupError } from './setup/layout.ts';
export { ProgramSetupError } from './setup/program-setup-error.ts';
export { protocolSystem } from './setup/protocol-system.ts';
export { scenarioOfRun } from './setup/run-setup.ts';
export { topologyOf } from './setup/simulator-config.ts';
export type { NameOf, Trace } from './trace.ts';
export { bodyCycleOf, usualBodyBytes } from './workload/body.ts';
