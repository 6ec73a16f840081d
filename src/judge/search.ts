/** Judges a search: the runs of each scenario with its tests, and then all scenarios together. */

import type { Expectation } from '../scenario/index.ts';
import { missingFinding, nothingDelivered, untestedAgreement } from './expectations.ts';
import { limitQuestion } from './run.ts';
import { isCoverageGap, type Judgement, merge, type OpenQuestion } from './verdict.ts';

/** A run that has reached its timeout, or whose worker has died. */
export function noResult(reason: string): OpenQuestion {
  return {
    kind: 'no-result',
    reason,
    remedy: 'raise --timeout, lower --workers, or see where it hangs with `tutti run`',
  };
}

export function divergence(reason: string): OpenQuestion {
  return { kind: 'diverged', reason, remedy: 'make the code depend only on the inputs that tutti simulates' };
}

/** The questions that its tests leave open for a scenario. One without effect, or not run, fails no search. */
export function questionsOfPlan(tests: readonly (Judgement & { readonly name: string })[]): readonly OpenQuestion[] {
  for (const { name, questions } of tests) {
    // The batch has the doubts of all runs. But another run would close this gap, although the system was dead here.
    const silence = questions.find(({ kind }) => kind === 'no-delivery');
    if (silence !== undefined) return [{ ...silence, reason: `${silence.reason} in ${name}` }];
  }
  return [];
}

/**
 * A selection has tested nothing if each of its results is `inconclusive`. `selected` has its tests and random runs,
 * without the other tests of the first run.
 */
export function questionsOfSelection(selected: readonly Judgement[]): readonly OpenQuestion[] {
  if (selected.some(({ verdict }) => verdict !== 'inconclusive')) return [];
  // The batch has the doubts already.
  const gap = selected.flatMap(({ questions }) => questions).find(isCoverageGap);
  return gap === undefined ? [] : [{ ...gap, reason: `the selection has tested nothing: ${gap.reason}` }];
}

export interface SmokeFacts {
  readonly ran: number;
  readonly total: number;
  /** The names of further tests, for which the scenario's limits leave no room. */
  readonly beyondLimits: readonly string[];
}

/** The question that a search leaves open until each of its smoke tests has run. */
export function questionsOfSmokeTests({
  ran,
  total,
  beyondLimits: [first, ...others],
}: SmokeFacts): readonly OpenQuestion[] {
  if (first !== undefined) {
    const reason = `the limits leave no room for ${first}${others.length > 0 ? ` and ${others.length} more` : ''} of the smoke tests`;
    return [
      {
        kind: 'no-smoke-tests',
        reason,
        remedy: 'raise `limits.virtual` or `limits.events`, or lower `limits.absence`',
      },
    ];
  }
  if (ran >= total) return [];
  const reason = `only ${ran} of the ${total} smoke tests have run`;
  return [{ kind: 'no-smoke-tests', reason, remedy: 'raise --for or --seeds, or choose fewer with --test' }];
}

export interface SearchFacts {
  /** Of each scenario or regression with a result. */
  readonly batches: readonly Judgement[];
  /** One question for each run without a result, of the other scenarios. */
  readonly runsWithoutResult: readonly OpenQuestion[];
  /** The time has run out before each scenario had a run. */
  readonly isOutOfTime: boolean;
  /** An interrupt, an error or a missing shard has left out runs that were asked for. */
  readonly isIncomplete: boolean;
}

export function judgeSearch({ batches, runsWithoutResult, isOutOfTime, isIncomplete }: SearchFacts): Judgement {
  const questions = [...runsWithoutResult];
  if (isOutOfTime) questions.push(outOfTime);
  if (isIncomplete) questions.push(incomplete);
  return merge(...batches, { questions });
}

/** For the tests of a run that has ended in its final reads. */
export const unreadAfterFinalCrash: OpenQuestion = {
  kind: 'no-effect',
  reason: 'the history was not read after the final crash, so memory may hide a loss',
  remedy: 'fix the finding in the row `final crash`, or check less with `final-reads: { crash: false }`',
};

export const outOfTime: OpenQuestion = {
  kind: 'no-result',
  reason: 'time ran out before each scenario had a result',
  remedy: 'raise --for',
};

export const incomplete: OpenQuestion = {
  kind: 'no-result',
  reason: 'not all runs were made',
  remedy: 'remove the cause, and run it again to its end',
};

export interface ExhaustiveFacts {
  /** The findings that `known` accepts. */
  readonly waived?: Judgement['findings'];
  /** The run of each failure. */
  readonly failures: readonly Judgement[];
  readonly expect: Expectation;
  readonly deliversNothing: boolean;
  readonly isAgreementUntested: boolean;
  readonly runsAtLimit: number;
  readonly workerDeaths: readonly string[];
  readonly isInterrupted: boolean;
}

export function judgeExhaustiveSearch(search: ExhaustiveFacts): Judgement {
  const { failures, expect, runsAtLimit } = search;
  const questions = search.workerDeaths.map(noResult);
  if (search.isInterrupted) questions.push(incomplete);
  if (runsAtLimit > 0) {
    questions.push(limitQuestion({ key: 'events', description: `${runsAtLimit} runs have reached a limit` }));
  }
  if (failures.length === 0 && search.deliversNothing) questions.push(nothingDelivered);
  if (failures.length === 0 && search.isAgreementUntested) questions.push(untestedAgreement);
  if (failures.length === 0 && expect.kind === 'violated') questions.push(missingFinding(expect.names));
  // These runs have only their deviations, and none of the faults that the scenario expects.
  return merge({ findings: [...failures.flatMap(({ findings }) => findings), ...(search.waived ?? [])], questions });
}
