/** Judges one test of a plan. It has passed only if its script has reached its end. */
import { type Judgement, merge, type OpenQuestion } from './verdict.ts';

export interface TestFacts {
  readonly name: string;
  /** What its script has waited for in vain. */
  readonly waitedFor: string | null;
  readonly hasRecovered: boolean;
}

/** Empty if the script has reached its end, and so has had its effect. */
export function questionsOfScript({ name, waitedFor }: TestFacts): readonly OpenQuestion[] {
  if (waitedFor === null) return [];
  const reason = `no effect: it waited in vain for ${waitedFor}`;
  return [{ kind: 'no-effect', test: name, reason, remedy: 'see what happened instead, with `tutti run --trace`' }];
}

/** `run` is the judgement of the run that decides the test, with only the findings that belong to it. */
export function judgeTest(run: Omit<Judgement, 'verdict'>, name: string): Judgement {
  // The scenario's own faults and coverage points need not occur in each run. The whole search answers for them.
  const questions = run.questions.filter(({ kind, test = name }) => kind !== 'expectation' && test === name);
  return merge({ findings: run.findings, questions });
}

/** A waiver of the finding that has stopped the system must not turn an untested plan into a pass. */
export const notStarted: OpenQuestion = {
  kind: 'no-delivery',
  reason: 'the system did not start',
  remedy: 'fix that first',
};

/** A test that the search has not reached. */
export const notRun: Judgement = merge({
  questions: [{ kind: 'no-result', reason: 'not run', remedy: 'search for longer, or name it with --test' }],
});
