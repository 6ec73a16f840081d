/** Formats the comparison of a finding between the changed code and the base revision (`--base`). */
import { escapeLineBreaks } from '../base/escape.ts';
import { groupBy } from '../base/lists.ts';
import type { FindingKey } from '../contract/finding-key.ts';
import type { BaseComparison, FixedHalt, SideCounts } from '../judge/comparison.ts';
import { isHalted } from '../judge/index.ts';
import type { ExplorationResults } from '../search/results.ts';
import { formatCount, pluralize } from './format.ts';

const resultWords: Readonly<Record<BaseComparison['result'], string>> = {
  new: 'new',
  worse: 'worse',
  'maybe-new': 'new, but may be older',
  unknown: 'not compared',
  uncovered: 'uncovered',
  rare: 'rare',
  existing: 'existing',
};

export function resultInWords({ result }: BaseComparison): string {
  return resultWords[result];
}

/**
 * Says how often a finding occurs in the changed code and in the base revision, such as `change: 9 of 9 runs, up to 20
 * messages; base: 0 of 9 runs`.
 */
export function sidesText({ change, base }: BaseComparison, { check }: FindingKey): string {
  const unit = check === 'threw' ? 'exit' : 'message';
  const namesMessages = Math.max(change.messages, base.messages) > 1;
  const textOf = ({ hits, runs, messages }: SideCounts) => {
    const extent = namesMessages && hits > 0 ? `, up to ${pluralize(messages, unit)}` : '';
    return runs === 0 ? 'no answer' : `${formatCount(hits)} of ${pluralize(runs, 'run')}${extent}`;
  };
  return `change: ${textOf(change)}; base: ${textOf(base)}`;
}

/** One line for each scenario that claims less than in the base revision. */
export function weakerClaimLines({ suites }: ExplorationResults): string[] {
  const compared = suites.filter(({ hasBase }) => hasBase);
  return compared.flatMap(({ name, weakerClaims = [] }) => {
    const scenario = compared.length > 1 ? ` (${name})` : '';
    return weakerClaims.length === 0 ? [] : `this change weakens ${weakerClaims.join('; and ')}${scenario}`;
  });
}

export function fixedLines(results: ExplorationResults): string[] {
  const lines = fixedHaltsOf(results).map(
    ({ scenario, test, description }) =>
      `  fixed: the base halts in ${test ?? scenario}: ${escapeLineBreaks(description)}`,
  );
  return lines.length === 0 ? [] : ['Better than the base:', ...lines];
}

/** A worker sees only a few seeds. So a halt is not listed if any run of the search halts in the same test. */
export function fixedHaltsOf({ suites, runs }: ExplorationResults): (FixedHalt & { readonly scenario: string })[] {
  return suites.flatMap(({ name }, suite) => {
    const results = runs.filter((ran) => ran.suite === suite).map(({ result }) => result);
    const stillHalting = new Set(results.filter(isHalted).map(({ tests }) => tests.at(-1)?.name ?? null));
    const halts = results.flatMap(({ base }) => base?.fixedHalts ?? []).filter(({ test }) => !stillHalting.has(test));
    return groupBy(halts, ({ test }) => test).map(([halt]) => ({ scenario: name, ...halt }));
  });
}
