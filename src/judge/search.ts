/** The reasons for which a search or its test plan is inconclusive. */

import { optionTexts } from '../base/option-texts.ts';
import type { FaultClass } from '../scenario/index.ts';
import { isCoverageGap, type Judgement, type OpenQuestion } from './verdict.ts';

/** The reason for an inconclusive verdict if a run has timed out, or lacked memory, or its worker has died. */
export function noResult(reason: string): OpenQuestion {
  return {
    kind: 'no-result',
    reason,
    remedy: 'make the scenario smaller, or see what it does with `tutti run --logs`',
  };
}

export function divergence(reason: string): OpenQuestion {
  return { kind: 'diverged', reason, remedy: 'make the code depend only on the inputs that tutti simulates' };
}

interface PlannedTest extends Judgement {
  readonly name: string;
  readonly faults: readonly FaultClass[];
}

/**
 * A test in which the system did not work at all makes the entire scenario inconclusive: no message was delivered, or a
 * sender got no acknowledgement although the test has no fault. Returns that reason for the first such test, because
 * the combined verdict of all runs drops it as soon as another run closes the gap. Tests that had no effect, or did not
 * run, do not change the scenario's verdict.
 */
export function questionsOfPlan(tests: readonly PlannedTest[]): readonly OpenQuestion[] {
  for (const { name, faults, questions } of tests) {
    const gap = questions.find(
      ({ kind }) => kind === 'no-delivery' || (kind === 'no-acknowledgement' && faults.length === 0),
    );
    if (gap !== undefined) return [{ ...gap, reason: `${gap.reason} in ${name}` }];
  }
  return [];
}

/**
 * If the user has selected tests with `--test` and all of them are inconclusive, the search has tested nothing and is
 * inconclusive too. `selected` has the judgements of only the selected tests and random runs.
 */
export function questionsOfSelection(selected: readonly Judgement[]): readonly OpenQuestion[] {
  if (selected.some(({ verdict }) => verdict !== 'inconclusive')) return [];
  // Only coverage gaps are needed here, because the batch verdict already has all other reasons.
  const gap = selected.flatMap(({ questions }) => questions).find(isCoverageGap);
  return gap === undefined ? [] : [{ ...gap, reason: `all selected runs are inconclusive: ${gap.reason}` }];
}

interface SmokeFacts {
  readonly ran: number;
  readonly total: number;
  /** The names of further smoke tests that cannot run within the scenario's limits. */
  readonly beyondLimits: readonly string[];
}

/** A search is inconclusive until all its smoke tests have run. Returns the reason, or an empty list. */
export function questionsOfSmokeTests({
  ran,
  total,
  beyondLimits: [first, ...others],
}: SmokeFacts): readonly OpenQuestion[] {
  if (first !== undefined) {
    const reason = `the smoke test ${first}${others.length > 0 ? ` and ${others.length} more` : ''} cannot run within the scenario's limits`;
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
  return [{ kind: 'no-smoke-tests', reason, remedy: optionTexts.finishSmokeTests.command }];
}

/** The reason why tests are inconclusive if their run ended during its final reads of the history. */
export const unreadAfterFinalCrash: OpenQuestion = {
  kind: 'no-effect',
  reason: 'the history was not read after the final crash, so messages may exist only in memory',
  remedy: 'fix the finding in the table row `final crash`, or skip this check with `final-reads: { crash: false }`',
};

export function outOfTimeInRecovery(run: string): OpenQuestion {
  return { ...outOfTime, reason: `time ran out before ${run} had recovered from its faults` };
}

export const outOfTime: OpenQuestion = {
  kind: 'no-result',
  reason: 'time ran out before each scenario had a result',
  remedy: optionTexts.moreTime.command,
};

export const incomplete: OpenQuestion = {
  kind: 'no-result',
  reason: 'not all runs were made',
  remedy: `fix what stopped the runs, and ${optionTexts.searchAgain.command}`,
};
