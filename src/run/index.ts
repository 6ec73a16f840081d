/** Runs a scenario to its verdict, and evaluates batches of runs. */

export { topologyOf } from './config.ts';
export { describeAtNode, describeEvent, type NameOf } from './describe.ts';
export {
  type Batch,
  type BatchDimension,
  evaluateBatch,
  isFailure,
  violatedPropertiesOf,
} from './evaluate-expectations.ts';
export { type Execution, joinTracers, type Progress, type RunOptions } from './execution.ts';
export { buildNodeLayout, ScheduleError, SetupError } from './layout.ts';
export { materializeExecution } from './materialize.ts';
export { knownNamesOf, nodeNamesOf } from './names.ts';
export { protocolSystem } from './protocol-system.ts';
export {
  type Bounds,
  brokenRuleOf,
  type CopiesBeforeLoss,
  endsAtRealLimit,
  type FailureReport,
  failureReportOf,
  isFailed,
  kindOfFinding,
  type Percentiles,
  type RunResult,
  type RunUsage,
  type Stuck,
  signatureOf,
  type TimelineStep,
  type UnmetExpectation,
  withEachKindFirst,
} from './result.ts';
export { rejectMisuse, run, runWithDetails } from './run.ts';
export { checkDeterminism, type SelfCheck } from './self-check.ts';
