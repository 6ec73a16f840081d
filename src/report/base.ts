/** Formats the comparison of a finding between the changed code and the base revision (`--base`). */
import type { FindingKey } from '../contract/finding-key.ts';
import type { BaseComparison, SideCounts } from '../judge/comparison.ts';
import { formatCount, pluralize } from './format.ts';

const resultWords: Readonly<Record<BaseComparison['result'], string>> = {
  new: 'new',
  worse: 'worse',
  'maybe-new': 'new, but may be older',
  unknown: 'not compared',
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
