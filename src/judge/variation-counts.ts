/** Counts the findings of a failure's variations, and compares the counts before and after a change of the code. */
import { type FindingKey, includesKey, isSameKey } from '../contract/finding-key.ts';
import { isMoreFrequent } from './samples.ts';
import { type Judgement, keysOf, otherKeysOf } from './verdict.ts';

export interface VariationCounts {
  readonly tried: number;
  /** The variations that had the recorded finding, or showed that it is absent. */
  readonly counted: number;
  /** Those of them that had the recorded finding. */
  readonly failed: number;
  /** For each other key, the number of variations that had it. */
  readonly others: readonly { readonly key: FindingKey; readonly count: number }[];
}

export function hasKey(judgement: Pick<Judgement, 'findings'>, key: FindingKey): boolean {
  return includesKey(keysOf(judgement), key);
}

/** Whether a variation shows if the code has the recorded finding. */
export function isCounted(variation: Judgement, recorded: FindingKey): boolean {
  return hasKey(variation, recorded) || variation.questions.length === 0;
}

/** `recorded` is the key of the failure. */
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
 * Whether `countedNow` variations without the recorded finding could well be luck. With eight variations before and
 * after, at least four must have failed before.
 */
export function isWeakEvidence(before: VariationCounts | undefined, countedNow: number): boolean {
  if (before === undefined) return true;
  return !isMoreFrequent({ hits: before.failed, runs: before.counted }, { hits: 0, runs: countedNow });
}

/** Whether so many more variations have this other finding that luck hardly explains it. */
export function hasBecomeFrequent(key: FindingKey, before: VariationCounts, now: VariationCounts): boolean {
  const sampleOf = (counts: VariationCounts) => ({ hits: countOfOther(counts, key), runs: counts.tried });
  return isMoreFrequent(sampleOf(now), sampleOf(before));
}
