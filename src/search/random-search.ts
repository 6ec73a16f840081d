/**
 * The size of the search of a protocol with `chaos`. A protocol manages thousands of runs, so it has no test plan. Its
 * smoke tests are its first random runs.
 */

import { optionTexts } from '../base/option-texts.ts';
import type { System } from '../run/index.ts';
import { InputError } from '../scenario/errors.ts';
import { randomStage } from './plan/index.ts';

export const randomSearchRuns = { smoke: 300, default: 5_000 };

export interface RandomSearch {
  /** The number of runs that a pass needs. 0 if `--test` leaves out the smoke tests. */
  readonly smokeRuns: number;
  /** The number of runs that `--test` selects. */
  readonly maxRuns: number;
}

/**
 * Returns undefined for a system with a test plan, and for a scenario without `chaos`. `tests` has the values of `--test`.
 *
 * @throws InputError if `tests` names a test of a plan.
 */
export function randomSearchOf(
  { scenario, code }: System,
  tests: readonly string[] = ['smoke', randomStage],
): RandomSearch | undefined {
  if (scenario.chaos === undefined || code.cost.needsPlan) return undefined;
  const unknown = tests.find((name) => name !== 'smoke' && name !== randomStage);
  if (unknown !== undefined)
    throw InputError.of(
      '--test',
      `a protocol has only random runs, and no test "${unknown}"`,
      optionTexts.selectSmokeTests.command,
    );
  return {
    smokeRuns: tests.includes('smoke') ? randomSearchRuns.smoke : 0,
    maxRuns: tests.includes(randomStage) ? Number.POSITIVE_INFINITY : randomSearchRuns.smoke,
  };
}
