/**
 * Judges the test of a fix. The inputs are the replay of its failure file with the current code, and variations of that
 * replay with other seeds. Regression tests are judged in the same way.
 */
import { type FindingKey, includesKey } from '../contract/finding-key.ts';
import type { KnownFinding } from '../scenario/index.ts';
import { covers, excludes, occursIn } from './entry.ts';
import { allRunsPpm, questionOfUnmet, type UnmetExpectation, unmet } from './expectations.ts';
import { accepts, knownWaiver, type ScopedFinding } from './known.ts';
import { doubtsOf, isHalted, judgeRun, type RunFacts } from './run.ts';
import { questionsOfScript } from './test.ts';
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
export interface ReplayMatch {
  /** `whole`: the case has all its faults and messages. `shrunk`: the shrinker has removed most of them. */
  readonly extent: 'whole' | 'shrunk' | 'shrunk to probes';
  /** Whether the failure file lists faults, but none of them was injected in this run. */
  readonly lacksFaults: boolean;
  /** The name of a fault that was injected in the recorded run, but not in this run. */
  readonly missedFault: string | undefined;
  /** The fault rules whose connection no longer exists. They count neither as missed, nor for `lacksFaults`. */
  readonly skippedFaults: readonly string[];
  /** Whether the message of the recorded finding has not reached all receivers, or no reader has looked for it. */
  readonly isMessageUntested: boolean;
  readonly recorded: ScopedFinding;
  readonly test?: string | null;
  /** The keys of the other findings in the recorded run. */
  readonly otherKeys: readonly FindingKey[];
  readonly known: readonly KnownFinding[];
}

/** The verdict is `passed` if the run shows that the recorded finding is gone, and `known` covers all others. */
export function judgeRecordedRun(run: RunFacts, recording: ReplayMatch): Judgement {
  const { findings } = judgeRun(run, { kind: 'passed' });
  const isEarlier = recording.missedFault !== undefined || recording.isMessageUntested;
  const { recorded, otherKeys, known } = recording;
  // If a line's scope tells this run's stall from the recorded one, the recorded run has stopped at the same point.
  const isApart = (finding: Finding) => known.some((line) => accepts(line, finding) && excludes(line, recorded));
  const sharedKeys = findings.some(isApart) ? [...otherKeys, recorded.key] : otherKeys;
  const doubts = mayHaltHideFinding(run, sharedKeys, isEarlier) ? [haltedByOther] : doubtsOf(run);
  const gaps = doubts.length > 0 ? [] : coverageGapsOf(run, recording);
  return waive(merge({ findings, questions: [...doubts, ...gaps] }), (finding) => waiverOf(finding, recording));
}

/**
 * The recorded finding is never waived. A line of `known` that covers it waives nothing else either, because the same
 * bug may show after fewer faults in another run. Only a line whose scope excludes the recorded finding can waive a
 * finding with the same key and classes.
 */
function waiverOf(finding: Finding, { recorded, known }: ReplayMatch): Waiver | null {
  const isOtherEntry = !covers(recorded, finding);
  return knownWaiver(known, finding, (line) => excludes(line, recorded) || (isOtherEntry && !covers(line, recorded)));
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

function coverageGapsOf(run: RunFacts, recording: ReplayMatch): readonly OpenQuestion[] {
  const { extent, lacksFaults, missedFault, skippedFaults } = recording;
  if (lacksFaults) return [unmet('none of the faults in the file happened', exploreAgain)];
  const isRequired = ({ kind, name, ofPpm }: UnmetExpectation) => {
    if (kind === 'fault-rule' && skippedFaults.includes(name)) return false;
    const isGoalOfSearch = kind === 'sometimes' || kind === 'at-least';
    if (isGoalOfSearch || ofPpm !== allRunsPpm) return false;
    if (extent === 'shrunk') return ['deliveries', 'acknowledgement', 'persistence'].includes(kind);
    return extent === 'whole';
  };
  // A script that has timed out may have stopped before the phase that exposes the finding.
  const ofScript = run.tests.filter(({ name }) => name === recording.test).flatMap(questionsOfScript);
  const gaps = [...run.unmet.filter(isRequired).map(questionInReplay), ...ofScript];
  if (missedFault === undefined) return gaps;
  return [...gaps, unmet(`fault "${missedFault}" did not happen`, exploreAgain)];
}

/** The usual remedy for these gaps is an edit of the scenario, but the case has its own workload, faults and model. */
const gapsOfCase: readonly UnmetExpectation['kind'][] = ['rejected', 'fault-rule', 'fault-setting', 'outside-model'];

function questionInReplay(expectation: UnmetExpectation): OpenQuestion {
  const question = questionOfUnmet(expectation);
  const remedy = `if that is by design, delete the failure file, and ${exploreAgain}`;
  return gapsOfCase.includes(expectation.kind) ? { ...question, remedy } : question;
}

/**
 * Judges a run of the shrinker in which the finding did not occur. `otherKeys` identify the other findings of the run
 * that is being shrunk, which do not count. Nor do coverage gaps, because the shrinker removes faults and messages on
 * purpose.
 */
export function judgeCandidate(run: RunFacts, otherKeys: readonly FindingKey[]): Judgement {
  const { findings } = judgeRun(run, { kind: 'passed' });
  const mayHide = mayHaltHideFinding(run, otherKeys);
  const isNew = ({ key, causedBy }: Finding) => !causedBy?.isCertain && !includesKey(otherKeys, key);
  return merge({ findings: findings.filter(isNew), questions: mayHide ? [haltedByOther] : doubtsOf(run) });
}

const exploreAgain = 'explore the scenario again';

const haltedByOther: OpenQuestion = {
  kind: 'undecided',
  reason: 'another finding has ended the run',
  remedy: 'fix that finding first',
};

/**
 * Marks a result without the recorded finding, if only Node.js, an installed binary or the machine differs. The bug is
 * then still there.
 */
export function withOnlyEnvironmentChanged(judged: Judgement): Judgement {
  const reason = 'the finding does not occur, but only the environment has changed, and that is no fix';
  const remedy =
    'restore the recorded environment, or explore the unfixed code on this machine to record the failure again';
  return withQuestions(judged, [{ kind: 'undecided', reason, remedy }]);
}

/**
 * Whether a replay is inconclusive in a way that no variation can resolve. A coverage gap is no such doubt. A shrunk run
 * ties its faults to exact events, which a code change may remove, but the variations still inject the faults.
 */
export function isInDoubt({ questions }: Judgement): boolean {
  return !questions.every(isCoverageGap);
}

/**
 * Selects the runs that decide the verdict of a fix. `runs` has the replay first, and then its variations with other
 * seeds. An inconclusive variation has not tested the fix, and is dropped. So is the replay, if it is inconclusive only
 * because of coverage gaps. If no run remains, the replay is returned, because it has the reason for the inconclusive
 * verdict.
 */
export function conclusiveRuns<Run extends Judgement>(runs: readonly Run[]): readonly Run[] {
  const counted = runs.filter((run, index) => run.verdict !== 'inconclusive' || (index === 0 && isInDoubt(run)));
  return counted.length === 0 ? runs.slice(0, 1) : counted;
}

interface FixFacts {
  readonly recorded: Pick<Finding, 'key' | 'faults'>;
  readonly replayed: Judgement;
  readonly variations: readonly Judgement[];
  /** A regression test does not repeat the harder variations, so they cannot stand in for the ordinary ones. */
  readonly harder: readonly Judgement[];
  readonly isInterrupted: boolean;
}

/** A fix passes if no run fails, and at least one variation has tested it. So must one of its harder cases, if it has any. */
export function judgeFix(facts: FixFacts): Judgement {
  const { recorded, replayed, variations, harder, isInterrupted } = facts;
  const judgement = merge(...conclusiveRuns([replayed, ...variations, ...harder]));
  if (occursIn(judgement, recorded)) return judgement;
  if (isInterrupted) return withQuestions(judgement, [interrupted]);
  if (judgement.verdict !== 'passed') return judgement;
  const hasPassed = ({ verdict }: Judgement) => verdict === 'passed';
  if (!variations.some(hasPassed))
    return withQuestions(judgement, [unmet('no variation was conclusive', exploreAgain)]);
  if (harder.length === 0 || harder.some(hasPassed)) return judgement;
  const { remedy = exploreAgain } = harder[0]?.questions[0] ?? {};
  return withQuestions(judgement, [unmet('no harder case was conclusive', remedy)]);
}

const interrupted: OpenQuestion = {
  kind: 'no-result',
  reason: 'interrupted during the variations',
  remedy: 'run the command again',
};
