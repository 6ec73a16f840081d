/** Judges one situation of a plan. It has held only if it has had its effect. */
import { type JudgedFinding, type Judgement, merge, type OpenQuestion } from './verdict.ts';

/** What must happen in a situation. Counts of faults are by name. */
export interface Effect {
  /** Each fault of its script, and each sign that traffic has met one. A name may come several times. */
  readonly faults: readonly string[];
  /** How many of its messages have a special size or alphabet. */
  readonly specialMessages: number;
}

/** What has happened in a situation. */
export interface SituationFacts {
  /** Without those that came before the first confirmation or delivery, when there was nothing to lose. */
  readonly faults: ReadonlyMap<string, number>;
  readonly refused: number;
}

/** `run` is the judgement of the run that decides the situation, with only the findings that belong to it. */
export function judgeSituation(run: Omit<Judgement, 'verdict'>, effect: Effect, facts: SituationFacts): Judgement {
  // The scenario's own faults and coverage points need not occur in each run. The whole search answers for them.
  const questions = run.questions.filter(({ kind }) => kind !== 'expectation');
  // A finding is an effect. A run that is in doubt may have ended before the situation.
  const needsEffect = run.findings.length === 0 && questions.length === 0;
  return merge({ findings: run.findings, questions: needsEffect ? missingEffect(effect, facts) : questions });
}

/** Empty if the situation has had its effect. */
export function missingEffect(effect: Effect, facts: SituationFacts): readonly OpenQuestion[] {
  const wantedOf = (name: string) => effect.faults.filter((other) => other === name).length;
  if (effect.faults.some((name) => (facts.faults.get(name) ?? 0) < wantedOf(name))) return [missedFault];
  const isAllRefused = effect.specialMessages > 0 && facts.refused >= effect.specialMessages;
  return isAllRefused ? [allRefused] : [];
}

const missedFault: OpenQuestion = {
  kind: 'no-effect',
  reason: 'no effect: a fault did not happen, or met no traffic',
  remedy: 'try other timing, with --seed',
};

const allRefused: OpenQuestion = {
  kind: 'no-effect',
  reason: 'no effect: the service refused all special messages',
  remedy: 'if it should, state the texts that it takes in `workload.size` and `workload.alphabet`',
};

/** A situation that the search has not reached. */
export const notRun: Judgement = merge({
  questions: [{ kind: 'no-result', reason: 'not run', remedy: 'search for longer, or name it with --situation' }],
});

/** The situations of one cell of the table, or its random runs. */
export function judgeCell(parts: readonly Judgement[]): Judgement {
  const findings = new Map<string, JudgedFinding>();
  for (const finding of parts.flatMap((part) => part.findings))
    findings.set(`${finding.kind} ${finding.waiver?.by}`, finding);
  return merge({ findings: [...findings.values()], questions: parts.flatMap((part) => part.questions) });
}
