/**
 * One run, from scenario and schedule (its seed, or its faults, operations and random choices) to its verdict, and the
 * evaluation of many runs (a batch). To materialize a run is to write it as a schedule that needs no seed.
 */
export {
  type Batch,
  type BatchProblem,
  type BatchUnit,
  evaluateBatch,
  isFailure,
  violatedPropertiesOf,
} from './batch.ts';
export { topologyOf } from './config.ts';
export { describeEvent, type NameOf } from './describe.ts';
export type { Execution, Progress, RunOptions } from './execution.ts';
export { layOut, ScheduleError, SetupError } from './layout.ts';
export { materialize, materializeExecution } from './materialize.ts';
export { knownNamesOf, nodeNamesOf } from './names.ts';
export {
  type CopiesBeforeLoss,
  type FailureReport,
  failureReportOf,
  type Percentiles,
  type RunResult,
  signatureOf,
  type TimelineStep,
  type UnmetExpectation,
  type Verdict,
  withViolationKindFirst,
} from './result.ts';
export { causesOf, recordedDecisions, run, runWithCauses, runWithDetails } from './run.ts';
export { type SelfCheck, selfCheck } from './self-check.ts';
