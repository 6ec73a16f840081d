/**
 * Judges a fix: the recorded run of a failure file with today's code, and its variations. A regression is judged in
 * the same way.
 */
import { type FindingKey, includesKey, isSameKey } from '../contract/finding-key.ts';
import type { KnownFinding } from '../scenario/index.ts';
import type { ControlRuns } from './control-runs.ts';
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

/** How a run compares with its failure file. */
export interface Recording {
  /** `seed`: the run has all faults and messages of its scenario. `shrunk`: most were dropped on purpose. */
  readonly schedule: 'seed' | 'shrunk' | 'shrunk to probes';
  /** The file has faults, and none of them has happened. */
  readonly lacksFaults: boolean;
  /** A fault of the recorded run that this run lacks. */
  readonly missedFault: string | undefined;
  /** The message of the recorded finding has not reached all receivers, or no reader has looked for it. */
  readonly isMessageUntested: boolean;
  readonly isVariation: boolean;
  /** Of the recorded finding. */
  readonly key: FindingKey;
  readonly test?: string | null;
  /** Of the other findings in the recorded run. */
  readonly otherKeys: readonly FindingKey[];
  /** The keys that the code with the bug showed in any run of the file. Empty for a regression. */
  readonly shownBefore: readonly FindingKey[];
  readonly known: readonly KnownFinding[];
  /** Without them, only an entry with `any` waives. */
  readonly controls?: ControlRuns;
}

/** `passed` means that the run shows that the recorded finding is absent, and has no new one. */
export function judgeRecordedRun(run: RunFacts, recording: Recording): Judgement {
  const { findings } = judgeRun(run, { kind: 'passed' });
  const isEarlier = recording.missedFault !== undefined || recording.isMessageUntested;
  const doubts = mayHaltHideFinding(run, recording.otherKeys, isEarlier) ? [haltedByOther] : doubtsOf(run);
  const gaps = doubts.length > 0 ? [] : coverageGapsOf(run, recording);
  return waive(merge({ findings, questions: [...doubts, ...gaps] }), (finding) => waiverOf(finding, recording));
}

/** The recorded finding gets no waiver, even if it is known. */
function waiverOf(finding: Finding, { key, known, controls, shownBefore }: Recording): Waiver | null {
  if (isSameKey(finding.key, key)) return null;
  const isOtherBug = !isSameKey(atAnyMember(finding.key), atAnyMember(key));
  const wasShown = isOtherBug
    ? includesKey(shownBefore.map(atAnyMember), atAnyMember(finding.key))
    : includesKey(shownBefore, finding.key);
  return knownWaiver(known, finding, controls) ?? (wasShown ? { by: 'recorded' } : null);
}

/** Timing decides whether the one client that a bug hits is the sender of the message. */
function atAnyMember(key: FindingKey): FindingKey {
  return key.at === 'sender' ? { ...key, at: 'connected-client' } : key;
}

/**
 * A halt hides nothing if the recorded run got stuck in the same way and showed its finding, and if this run has come as
 * far: past the same faults, and past the message of that finding.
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
 * Judges a run of the shrinker that lacks the finding. `otherKeys` are those of the run that is shrunk. A trial
 * has dropped faults and messages on purpose, so gaps in its coverage do not count.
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

/** The run has its finding again, or lacks it, but differs from the recorded one although nothing has changed. */
export function withUnexplainedDifference<Judged extends Judgement>(judged: Judged): Judged {
  const reason = 'the run differs from the recorded one, although tutti sees no change of the code';
  const remedy = 'replay it with the same tutti, binaries and architecture, or look for state outside the simulation';
  return withQuestions(judged, [{ kind: 'diverged', reason, remedy }]);
}

/**
 * Whether only variations can tell if the bug is gone. A shrunk run names its faults by exact events, which a change may
 * remove. That is a gap in its coverage, and its variations still have their faults.
 */
export function awaitsVariations({ verdict, questions }: Judgement): boolean {
  return verdict !== 'failed' && questions.every(isCoverageGap);
}

/**
 * The runs that count: the recorded one, which comes first, and its variations. A variation that is `inconclusive` has
 * missed its aim, and says nothing about the fix. If no run counts, the recorded one says why.
 */
export function conclusiveRuns<Run extends Judgement>(runs: readonly Run[]): readonly Run[] {
  const isInDoubt = (run: Run) => !awaitsVariations(run);
  const counted = runs.filter((run, index) => run.verdict !== 'inconclusive' || (index === 0 && isInDoubt(run)));
  return counted.length === 0 ? runs.slice(0, 1) : counted;
}

export interface FixFacts {
  readonly recorded: Judgement;
  readonly variations: readonly Judgement[];
  /** They are no sample of the same runs, so they have no counts. */
  readonly harder: readonly Judgement[];
  /** Of the variations with the code that has the bug, if they were counted, and with today's code. */
  readonly before: VariationCounts | undefined;
  readonly now: VariationCounts;
  readonly isInterrupted: boolean;
  /** Its fix was proved when it was kept, so its recorded run is enough. */
  readonly isRegression: boolean;
  /** Only Node, an installed binary or the machine differs, so the bug is still there even if no run shows it. */
  readonly isOnlyEnvironment: boolean;
}

const noFixInOtherEnvironment: OpenQuestion = {
  kind: 'undecided',
  reason: 'no run shows the finding here, but another environment is no fix',
  remedy: 'restore the recorded environment, or explore the code with the bug here to record the failure again',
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
    questions.push(unmet('no variation counts', exploreAgain));
  }
  return merge(...conclusiveRuns([recorded, ...variations, ...facts.harder]), { questions });
}

/**
 * A bug may turn into a finding that the old code also had:
 *
 * 1. The old code exits in each variation, and loses a message in one.
 * 2. A change swallows the error.
 * 3. Each variation loses a message. That one earlier loss does not exempt these.
 */
function withoutOutgrownWaivers(variation: Judgement, { before, now }: FixFacts): Judgement {
  if (before === undefined) return variation;
  const isOutgrown = ({ waiver, key }: Finding) => waiver?.by === 'recorded' && hasBecomeFrequent(key, before, now);
  const findings = variation.findings.map((finding) => (isOutgrown(finding) ? { ...finding, waiver: null } : finding));
  return merge({ findings, questions: variation.questions });
}
