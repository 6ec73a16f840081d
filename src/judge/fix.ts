/**
 * Decides whether a bug is fixed. The inputs are the replay of its failure file with the current code, and variations
 * of that replay with other seeds. Regression tests are judged in the same way.
 */
import { type FindingKey, includesKey, isSameKey } from '../contract/finding-key.ts';
import type { KnownFinding } from '../scenario/index.ts';
import { allRunsPpm, questionOfUnmet, type UnmetExpectation, unmet } from './expectations.ts';
import { knownWaiver } from './known.ts';
import { doubtsOf, isHalted, judgeRun, type RunFacts } from './run.ts';
import { questionsOfScript } from './test.ts';
import { hasBecomeFrequent, type VariationCounts } from './variation-counts.ts';
import {
  type Finding,
  isCoverageGap,
  type Judgement,
  merge,
  type OpenQuestion,
  type Waiver,
  waive,
  withQuestions,
} from './verdict.ts';

/** How a replay compares with the run that its failure file has recorded. */
export interface Recording {
  /** `seed`: the run has all faults and messages of its scenario. `shrunk`: the shrinker has removed most of them. */
  readonly schedule: 'seed' | 'shrunk' | 'shrunk to probes';
  /** Whether the failure file lists faults, but none of them was injected in this run. */
  readonly lacksFaults: boolean;
  /** The name of a fault that was injected in the recorded run, but not in this run. */
  readonly missedFault: string | undefined;
  /** Whether the message of the recorded finding has not reached all receivers, or no reader has looked for it. */
  readonly isMessageUntested: boolean;
  readonly isVariation: boolean;
  /** The key of the recorded finding. */
  readonly key: FindingKey;
  readonly test?: string | null;
  /** The keys of the other findings in the recorded run. */
  readonly otherKeys: readonly FindingKey[];
  /**
   * The keys of all findings that the unfixed code showed in any run of this failure file. Empty for a regression test.
   */
  readonly shownBefore: readonly FindingKey[];
  readonly known: readonly KnownFinding[];
}

/** The verdict is `passed` if the run shows that the recorded finding is gone, and has no new finding. */
export function judgeRecordedRun(run: RunFacts, recording: Recording): Judgement {
  const { findings } = judgeRun(run, { kind: 'passed' });
  const isEarlier = recording.missedFault !== undefined || recording.isMessageUntested;
  const doubts = mayHaltHideFinding(run, recording.otherKeys, isEarlier) ? [haltedByOther] : doubtsOf(run);
  const gaps = doubts.length > 0 ? [] : coverageGapsOf(run, recording);
  return waive(merge({ findings, questions: [...doubts, ...gaps] }), (finding) => waiverOf(finding, recording));
}

/** The recorded finding is never waived, even if the scenario lists it under `known`. */
function waiverOf(finding: Finding, { key, known, shownBefore }: Recording): Waiver | null {
  if (isSameKey(finding.key, key)) return null;
  const isOtherBug = !isSameKey(atAnyMember(finding.key), atAnyMember(key));
  const wasShown = isOtherBug
    ? includesKey(shownBefore.map(atAnyMember), atAnyMember(finding.key))
    : includesKey(shownBefore, finding.key);
  return knownWaiver(known, finding) ?? (wasShown ? { by: 'recorded' } : null);
}

/**
 * Makes a finding at the sender equal to the same finding at any other connected client. Only timing decides which of
 * these clients a bug hits.
 */
function atAnyMember(key: FindingKey): FindingKey {
  return key.at === 'sender' ? { ...key, at: 'connected-client' } : key;
}

/**
 * Whether the system stopped working so early that the recorded finding could not have occurred. Getting stuck hides
 * nothing if both of these hold:
 *
 * - The recorded run got stuck in the same way, and still showed the finding.
 * - This run got just as far: it injected the same faults, and tested the message that the finding is about.
 */
function mayHaltHideFinding(run: RunFacts, otherKeys: readonly FindingKey[], isEarlier = false): boolean {
  if (!isHalted(run) || run.findings.length === 0) return false;
  if (run.endedEarly || isEarlier) return true;
  const stuck = run.findings.filter(({ kind, causedBy }) => kind === 'stuck' && causedBy === undefined);
  return stuck.length === 0 || stuck.some(({ key }) => !includesKey(otherKeys, key));
}

function coverageGapsOf(run: RunFacts, recording: Recording): readonly OpenQuestion[] {
  const { schedule, lacksFaults, missedFault, isVariation } = recording;
  if (lacksFaults) return [unmet('none of the faults in the file happened', exploreAgain)];
  const isRequired = ({ kind, ofPpm }: UnmetExpectation) => {
    const isGoalOfSearch = kind === 'sometimes' || kind === 'at-least';
    if (isGoalOfSearch || ofPpm !== allRunsPpm) return false;
    if (schedule === 'shrunk') return kind === 'deliveries' || kind === 'persistence';
    return schedule === 'seed';
  };
  // A script that has timed out may have stopped before the phase that exposes the finding.
  const ofScript = run.tests.filter(({ name }) => name === recording.test).flatMap(questionsOfScript);
  const gaps = [...run.unmet.filter(isRequired).map(questionOfUnmet), ...ofScript];
  if (!isVariation || missedFault === undefined) return gaps;
  return [...gaps, unmet(`fault "${missedFault}" did not happen`, exploreAgain)];
}

/**
 * Judges a run of the shrinker in which the finding did not occur. `otherKeys` identify the other findings of the run
 * that is being shrunk. The shrinker removes faults and messages on purpose, so coverage gaps do not count.
 */
export function judgeTrial(run: RunFacts, otherKeys: readonly FindingKey[]): Judgement {
  const { findings } = judgeRun(run, { kind: 'passed' });
  const mayHide = mayHaltHideFinding(run, otherKeys);
  const judgement = merge({ findings, questions: mayHide ? [haltedByOther] : doubtsOf(run) });
  return waive(judgement, ({ key }) => (includesKey(otherKeys, key) ? { by: 'recorded' } : null));
}

const exploreAgain = 'explore the scenario again';

const haltedByOther: OpenQuestion = {
  kind: 'undecided',
  reason: 'another finding has ended the run',
  remedy: 'fix that finding first',
};

/**
 * Marks a replay that differs from the recorded run although no code has changed, whether or not the finding recurs.
 */
export function withUnexplainedDifference<Judged extends Judgement>(judged: Judged): Judged {
  const reason = 'the run differs from the recorded one, although tutti detects no code change';
  const remedy = 'replay it with the same tutti, binaries and architecture, or look for state outside the simulation';
  return withQuestions(judged, [{ kind: 'diverged', reason, remedy }]);
}

/**
 * Whether runs with other seeds must decide if the bug is gone. A shrunk run ties its faults to exact events, which a
 * code change may remove. The replay then has a coverage gap, but the runs with other seeds still inject the faults.
 */
export function awaitsVariations({ verdict, questions }: Judgement): boolean {
  return verdict !== 'failed' && questions.every(isCoverageGap);
}

/**
 * Selects the runs that decide whether a bug is fixed. `runs` has the replay first, and then its variations with other
 * seeds. An inconclusive variation has not tested the fix, and is dropped. So is the replay, if it is inconclusive only
 * because of coverage gaps. If no run remains, the replay is returned, because it has the reason for the inconclusive
 * verdict.
 */
export function conclusiveRuns<Run extends Judgement>(runs: readonly Run[]): readonly Run[] {
  const isInDoubt = (run: Run) => !awaitsVariations(run);
  const counted = runs.filter((run, index) => run.verdict !== 'inconclusive' || (index === 0 && isInDoubt(run)));
  return counted.length === 0 ? runs.slice(0, 1) : counted;
}

export interface FixFacts {
  readonly recorded: Judgement;
  readonly variations: readonly Judgement[];
  /**
   * Runs with a harsher scenario. They are not comparable with `variations`, so `before` and `now` do not count them.
   */
  readonly harder: readonly Judgement[];
  /**
   * How often each finding occurred in the variations: `before` with the unfixed code, if recorded, and `now` with the
   * current code.
   */
  readonly before: VariationCounts | undefined;
  readonly now: VariationCounts;
  readonly isInterrupted: boolean;
  /** The fix of a regression test was verified when the test was saved, so the replay alone is enough. */
  readonly isRegression: boolean;
  /**
   * Whether only Node.js, an installed binary or the machine differs. The bug is then still there, even if no run shows
   * it.
   */
  readonly isOnlyEnvironment: boolean;
}

const noFixInOtherEnvironment: OpenQuestion = {
  kind: 'undecided',
  reason: 'no run shows the finding, but only the environment has changed, so the bug is not fixed',
  remedy: 'restore the recorded environment, or explore the unfixed code on this machine to record the failure again',
};

export function judgeFix(facts: FixFacts): Judgement {
  const { recorded, isInterrupted, isRegression } = facts;
  const variations = facts.variations.map((variation) => withoutOutgrownWaivers(variation, facts));
  const questions: OpenQuestion[] = [];
  const hasConclusiveVariation = variations.some(({ verdict }) => verdict !== 'inconclusive');
  if (isInterrupted) {
    questions.push({ kind: 'no-result', reason: 'interrupted during the variations', remedy: 'replay it again' });
  } else if (facts.isOnlyEnvironment) {
    const runs = [...variations, ...facts.harder];
    if (runs.every(({ verdict }) => verdict !== 'failed')) questions.push(noFixInOtherEnvironment);
  } else if (!hasConclusiveVariation && !isRegression) {
    questions.push(unmet('no rerun with another seed was conclusive', exploreAgain));
  }
  return merge(...conclusiveRuns([recorded, ...variations, ...facts.harder]), { questions });
}

/**
 * Withdraws the waiver of a finding that the old code also had, if that finding has become much more frequent. A bad
 * fix may only turn one symptom into another:
 *
 * 1. The old code exits with an error for every seed, and loses a message for one seed.
 * 2. A change swallows the error.
 * 3. Now every seed loses a message. The single earlier loss must not exempt these losses.
 */
function withoutOutgrownWaivers(variation: Judgement, { before, now }: FixFacts): Judgement {
  if (before === undefined) return variation;
  const isOutgrown = ({ waiver, key }: Finding) => waiver?.by === 'recorded' && hasBecomeFrequent(key, before, now);
  const findings = variation.findings.map((finding) => (isOutgrown(finding) ? { ...finding, waiver: null } : finding));
  return merge({ findings, questions: variation.questions });
}
