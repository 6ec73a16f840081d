/** Counts the findings of a failure's variations, and compares the counts before and after a change of the code. */
import { isMoreFrequent } from './samples.ts';
import type { Judgement } from './verdict.ts';

export interface VariationCounts {
  readonly tried: number;
  /** The variations that had the recorded finding, or showed that it is absent. */
  readonly counted: number;
  /** Those of them that had the recorded finding. */
  readonly failed: number;
  /** For each other signature, the number of variations that had it. */
  readonly others: readonly { readonly signature: string; readonly count: number }[];
}

export function hasSignature({ findings }: Pick<Judgement, 'findings'>, signature: string): boolean {
  return findings.some((finding) => finding.signature === signature);
}

/** Whether a variation shows if the code has the recorded finding. */
export function isCounted(variation: Judgement, recorded: string): boolean {
  return hasSignature(variation, recorded) || variation.questions.length === 0;
}

/** `recorded` is the signature of the failure. */
export function countsOfVariations(variations: readonly Judgement[], recorded: string): VariationCounts {
  const countOf = (signature: string) => variations.filter((each) => hasSignature(each, signature)).length;
  const others = new Set(variations.flatMap(({ findings }) => findings.map(({ signature }) => signature)));
  others.delete(recorded);
  return {
    tried: variations.length,
    counted: variations.filter((variation) => isCounted(variation, recorded)).length,
    failed: countOf(recorded),
    others: [...others].map((signature) => ({ signature, count: countOf(signature) })),
  };
}

export function countOfOther({ others }: VariationCounts, signature: string): number {
  return others.find((other) => other.signature === signature)?.count ?? 0;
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
export function hasBecomeFrequent(signature: string, before: VariationCounts, now: VariationCounts): boolean {
  const sampleOf = (counts: VariationCounts) => ({ hits: countOfOther(counts, signature), runs: counts.tried });
  return isMoreFrequent(sampleOf(now), sampleOf(before));
}
