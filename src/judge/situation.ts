/** Judges one situation of a plan. It has held only if it has had its effect. */
import type { ChangeKind } from '../contract/index.ts';
import { seeChanges } from './expectations.ts';
import { type Judgement, merge, type OpenQuestion, withQuestions } from './verdict.ts';

/** What must happen in a situation. Counts of faults are by name. */
export interface Effect {
  /** Each fault of its script, and each sign that traffic has met one. A name may come several times. */
  readonly faults: readonly string[];
  /** With so many refused messages, its special sizes or texts are not tested. May be infinite. */
  readonly tooManyRefusals: number;
  /** How many commands an operator gives. One of them must succeed. */
  readonly commands: number;
  /** One change of each of these kinds must be confirmed. */
  readonly changes: readonly ChangeKind[];
  /** Its faults come in the first boot. Other faults count only once there is something to lose. */
  readonly isInStartup: boolean;
}

/** What has happened in a situation. */
export interface SituationFacts {
  readonly faults: ReadonlyMap<string, number>;
  /** Those of `faults` that came before the first confirmation or delivery. */
  readonly earlyFaults: ReadonlyMap<string, number>;
  readonly refused: number;
  readonly failedCommands: number;
  readonly confirmedChanges: Readonly<Record<ChangeKind, number>>;
  /** The run has ended in it, perhaps before its effect. */
  readonly isCutShort: boolean;
}

/** `run` is the judgement of the run that decides the situation, with only the findings that belong to it. */
export function judgeSituation(run: Omit<Judgement, 'verdict'>, effect: Effect, facts: SituationFacts): Judgement {
  // The scenario's own faults and coverage points need not occur in each run. The whole search answers for them.
  const questions = run.questions.filter(({ kind }) => kind !== 'expectation');
  const judgement = merge({ findings: run.findings, questions });
  // A run that is in doubt may have ended before the situation.
  return questions.length > 0 ? judgement : withEffect(judgement, effect, facts);
}

/** Empty if the situation has had its effect. */
function missingEffect(effect: Effect, facts: SituationFacts): readonly OpenQuestion[] {
  const wantedOf = (name: string) => effect.faults.filter((other) => other === name).length;
  const tooEarlyOf = (name: string) => (effect.isInStartup ? 0 : (facts.earlyFaults.get(name) ?? 0));
  const struckOf = (name: string) => (facts.faults.get(name) ?? 0) - tooEarlyOf(name);
  if (effect.faults.some((name) => struckOf(name) < wantedOf(name))) return [missedFault];
  if (effect.commands > 0 && facts.failedCommands >= effect.commands) return [allFailed];
  const unconfirmed = effect.changes.find((kind) => facts.confirmedChanges[kind] === 0);
  if (unconfirmed !== undefined)
    return [
      { kind: 'no-effect', reason: `no effect: no ${unconfirmed} was confirmed`, remedy: seeChanges(unconfirmed) },
    ];
  return facts.refused >= effect.tooManyRefusals ? [refusedTexts] : [];
}

const missedFault: OpenQuestion = {
  kind: 'no-effect',
  reason: 'no effect: a fault did not happen, or met no traffic',
  remedy: 'try other timing, with --seed',
};

const allFailed: OpenQuestion = {
  kind: 'no-effect',
  reason: 'no effect: each command failed',
  remedy: 'see the warning about the command',
};

const refusedTexts: OpenQuestion = {
  kind: 'no-effect',
  reason: 'no effect: the service refused its special messages',
  remedy: 'if it should, state the texts that it takes in `workload.size` and `workload.alphabet`',
};

/** A waiver of the finding that has stopped the system must not turn an untested plan into a pass. */
export const notStarted: OpenQuestion = {
  kind: 'no-delivery',
  reason: 'the system did not start',
  remedy: 'fix that first',
};

/** A situation that the search has not reached. */
export const notRun: Judgement = merge({
  questions: [{ kind: 'no-result', reason: 'not run', remedy: 'search for longer, or name it with --situation' }],
});

/** Asks for the effect, unless a finding has answered. A waived finding has not: it may strike in every situation. */
export function withEffect<Judged extends Judgement>(run: Judged, effect: Effect, facts: SituationFacts): Judged {
  const needsEffect = run.verdict !== 'violated' && !facts.isCutShort;
  return needsEffect ? withQuestions(run, missingEffect(effect, facts)) : run;
}
