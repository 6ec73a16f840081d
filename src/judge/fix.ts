/**
 * Judges a fix: the recorded run of a failure file with today's code, and its variations. A regression is judged in
 * the same way.
 */
import { allRunsPpm, questionOfUnmet, type UnmetExpectation, unmet } from './expectations.ts';
import { doubtsOf, isHalted, judgeRun, type RunFacts } from './run.ts';
import {
  isCoverageGap,
  type JudgedFinding,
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
  /** A fault of the recorded run that this variation lacks. */
  readonly missedFault: string | undefined;
  /** Gives the recorded finding no waiver. */
  waiverOf(finding: JudgedFinding): Waiver | null;
}

/** `held` means that the run shows that the recorded finding is absent, and has no new one. */
export function judgeRecordedRun(run: RunFacts, recording: Recording): Judgement {
  const { findings } = judgeRun(run, { kind: 'held' });
  const doubts = isHalted(run) && findings.length > 0 ? [haltedByOther] : doubtsOf(run);
  const gaps = doubts.length > 0 ? [] : coverageGapsOf(run, recording);
  return waive(merge({ findings, questions: [...doubts, ...gaps] }), recording.waiverOf);
}

function coverageGapsOf(run: RunFacts, { schedule, lacksFaults, missedFault }: Recording): readonly OpenQuestion[] {
  if (lacksFaults) return [unmet('none of the faults in the file happened', exploreAgain)];
  const isRequired = ({ kind, ofPpm }: UnmetExpectation) => {
    const isGoalOfSearch = kind === 'sometimes' || kind === 'at-least';
    if (isGoalOfSearch || ofPpm !== allRunsPpm) return false;
    if (schedule === 'shrunk') return kind === 'deliveries' || kind === 'persistence';
    return schedule === 'seed';
  };
  const gaps = run.unmet.filter(isRequired).map(questionOfUnmet);
  return missedFault === undefined ? gaps : [...gaps, unmet(`fault "${missedFault}" did not happen`, exploreAgain)];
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
  return verdict !== 'violated' && questions.every(isCoverageGap);
}

/**
 * The runs that count: the recorded one, which comes first, and its variations. A variation that is `unknown` has
 * missed its aim, and says nothing about the fix. If no run counts, the recorded one says why.
 */
export function conclusiveRuns<Run extends Judgement>(runs: readonly Run[]): readonly Run[] {
  const isInDoubt = (run: Run) => !awaitsVariations(run);
  const counted = runs.filter((run, index) => run.verdict !== 'unknown' || (index === 0 && isInDoubt(run)));
  return counted.length === 0 ? runs.slice(0, 1) : counted;
}

export interface FixFacts {
  readonly recorded: Judgement;
  readonly variations: readonly Judgement[];
  readonly isInterrupted: boolean;
  /** Its fix was proved when it was kept, so its recorded run is enough. */
  readonly isRegression: boolean;
}

export function judgeFix({ recorded, variations, isInterrupted, isRegression }: FixFacts): Judgement {
  const questions: OpenQuestion[] = [];
  const hasConclusiveVariation = variations.some(({ verdict }) => verdict !== 'unknown');
  if (isInterrupted) {
    questions.push({ kind: 'no-result', reason: 'interrupted during the variations', remedy: 'replay it again' });
  } else if (!hasConclusiveVariation && !isRegression) {
    questions.push(unmet('no variation counts', exploreAgain));
  }
  return merge(...conclusiveRuns([recorded, ...variations]), { questions });
}
