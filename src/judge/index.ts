/** Turns the facts of runs, tests, searches, fixes and logs into verdicts. No other folder computes one. */

export { type BatchDimension, judgeBatch } from './batch.ts';
export { covers, type EntryId, findingsToReport, findingsWithEntry, nameOfEntry, occursIn } from './entry.ts';
export { allRunsPpm, anyRunPpm, type UnmetExpectation } from './expectations.ts';
export {
  conclusiveRuns,
  isInDoubt,
  judgeFix,
  judgeInvalidVariation,
  judgeRecordedRun,
  judgeTrial,
  withEditsNotApplied,
  withOnlyClaimsChanged,
  withOnlyEnvironmentChanged,
  withUnexplainedDifference,
} from './fix.ts';
export {
  isCutShort,
  isHalted,
  judgeLog,
  judgeRun,
  nameOfKind,
  type ReachedLimit,
  type RunFacts,
} from './run.ts';
export {
  divergence,
  incomplete,
  judgeSearch,
  noResult,
  outOfTime,
  questionsOfPlan,
  questionsOfSelection,
  questionsOfSmokeTests,
  type SmokeFacts,
  unreadAfterFinalCrash,
} from './search.ts';
export { judgeTest, notRun, notStarted } from './test.ts';
export {
  type Finding,
  isUnwaived,
  type Judgement,
  judgementOf,
  keysOf,
  kindOfFinding,
  merge,
  mergeAll,
  type OpenQuestion,
  otherKeysOf,
  type PathDifference,
  questionKinds,
  type Verdict,
  type Waiver,
  waive,
  withoutCoverageGaps,
  withQuestions,
} from './verdict.ts';
