/** One run, from scenario and schedule to its verdict, and the evaluation of many seeds. */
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
  type DecisiveMoment,
  type FailureReport,
  failureReportOf,
  type PathStep,
  type Percentiles,
  type RunResult,
  signatureOf,
  type UnmetExpectation,
  type Verdict,
  withKindFirst,
} from './result.ts';
export { causesOf, recordedDecisions, run, runWithCauses, runWithDetails } from './run.ts';
export { type SelfCheck, selfCheck } from './self-check.ts';
