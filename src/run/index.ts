/** Runs a scenario to its verdict, and evaluates batches of runs. */

export { type Execution, joinTracers, type Progress, type RunOptions } from './execution.ts';
export { materializeExecution } from './materialize.ts';
export {
  type Bounds,
  brokenRuleOf,
  type CopiesBeforeLoss,
  endsAtRealLimit,
  type FailureReport,
  failureReportOf,
  isFailed,
  kindOfFinding,
  kindsOfFindings,
  labelOfRun,
  nameOfKind,
  nameOfRun,
  type Percentiles,
  type RunIdentity,
  type RunResult,
  type RunUsage,
  type SituationResult,
  type Stuck,
  signatureOf,
  type TimelineStep,
  type UnmetExpectation,
  withEachKindFirst,
} from './result.ts';
export { rejectMisuse, run, runWithDetails } from './run.ts';
export { checkDeterminism, type SelfCheck } from './self-check.ts';
export { knownNamesOf, machineNameOf, nodeNamesOf } from './setup/known-names.ts';
export { buildNodeLayout, ScheduleError, SetupError } from './setup/layout.ts';
export { protocolSystem } from './setup/protocol-system.ts';
export { topologyOf } from './setup/simulator-config.ts';
export { describeAtNode, describeEvent, type NameOf } from './trace/describe.ts';
export {
  type Batch,
  type BatchDimension,
  evaluateBatch,
  isFailure,
  violatedPropertiesOf,
} from './verdict/batch.ts';
export { batchProvesNothing } from './verdict/batch-problem.ts';
export { isUndecided } from './verdict/verdict.ts';
