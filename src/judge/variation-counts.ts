/**
 * Counts the findings when a failure is rerun with other seeds (variations), and compares the counts before and after a
 * code change.
 */
import { type FindingKey, includesKey, isSameKey } from '../contract/finding-key.ts';
import { isMoreFrequent } from './samples.ts';
import { type Judgement, keysOf, otherKeysOf } from './verdict.ts';

export interface VariationCounts {
  readonly tried: number;
  /** The number of conclusive reruns: those that had the recorded finding, or showed that it is absent. */
  readonly counted: number;
  /** The number of variations that had the recorded finding. */
  readonly failed: number;
  /** For the key of each other finding, the number of variations that had that finding. */
  readonly others: readonly { readonly key: FindingKey; readonly count: number }[];
}

export function hasKey(judgement: Pick<Judgement, 'findings'>, key: FindingKey): boolean {
  return includesKey(keysOf(judgement), key);
}

/** Whether a rerun is conclusive: it either shows the recorded finding, or shows that the finding is absent. */
export function isCounted(variation: Judgement, recorded: FindingKey): boolean {
  return hasKey(variation, recorded) || variation.questions.length === 0;
}

/** `recorded` is the key of the finding in the failure file. */
export function countsOfVariations(variations: readonly Judgement[], recorded: FindingKey): VariationCounts {
  const countOf = (key: FindingKey) => variations.filter((each) => hasKey(each, key)).length;
  const others = otherKeysOf({ findings: variations.flatMap(({ findings }) => findings) }, recorded);
  return {
    tried: variations.length,
    counted: variations.filter((variation) => isCounted(variation, recorded)).length,
    failed: countOf(recorded),
    others: others.map((key) => ({ key, count: countOf(key) })),
  };
}

export function countOfOther({ others }: VariationCounts, key: FindingKey): number {
  return others.find((other) => isSameKey(other.key, key))?.count ?? 0;
}

/**
 * Whether `countedNow` passing reruns are too few to show that the bug is fixed, given how rarely it occurred before.
 * For example, eight passing reruns are weak evidence unless at least four of eight failed before the fix.
 */
export function isWeakEvidence(before: VariationCounts | undefined, countedNow: number): boolean {
  if (before === undefined) return true;
  return !isMoreFrequent({ hits: before.failed, runs: before.counted }, { hits: 0, runs: countedNow });
}

/** Whether the finding with this key occurs significantly more often now than before the code change. */
export function hasBecomeFrequent(key: FindingKey, before: VariationCounts, now: VariationCounts): boolean {
  const sampleOf = (counts: VariationCounts) => ({ hits: countOfOther(counts, key), runs: counts.tried });
  return isMoreFrequent(sampleOf(now), sampleOf(before));
}
