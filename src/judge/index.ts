/** Turns the facts of runs, tests, searches, fixes and logs into verdicts. No other folder computes one. */

export { questionsOfBatch, questionsOfRegression } from './batch.ts';
export { covers, type EntryId, findingsToReport, findingsWithEntry, nameOfEntry, occursIn } from './entry.ts';
export { allRunsPpm, anyRunPpm, type UnmetExpectation, unmetKinds } from './expectations.ts';
export {
  isInDoubt,
  judgeCandidate,
  judgeFix,
  judgeRecordedRun,
} from './fix.ts';
export { type Doubt, type DoubtCause, judgeLog, type LogFacts } from './log.ts';
export { answerOfReplay, type ReplayAnswer } from './replay.ts';
export {
  doubtsOf,
  isCutShort,
  isHalted,
  judgeRun,
  type ReachedLimit,
} from './run.ts';
export {
  divergence,
  incomplete,
  noResult,
  outOfTime,
  outOfTimeInRecovery,
  questionsOfPlan,
  questionsOfSelection,
  questionsOfSmokeTests,
  unreadAfterFinalCrash,
} from './search.ts';
export { notRun, notStarted, questionsOfTest, spoiledByFinding } from './test.ts';
export {
  type Finding,
  isUnwaived,
  type Judgement,
  judgementOf,
  keysOf,
  merge,
  mergeAll,
  type OpenQuestion,
  otherKeysOf,
  questionKinds,
  type Verdict,
  waive,
  withoutCoverageGaps,
  withQuestions,
} from './verdict.ts';
