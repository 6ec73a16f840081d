/** Counts the findings of a failure's variations, and compares the counts before and after a change of the code. */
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

interface Sample {
  readonly hits: number;
  readonly runs: number;
}

/** Fisher's exact test, one-sided, at 5%. */
function isMoreFrequent(one: Sample, other: Sample): boolean {
  const allHits = one.hits + other.hits;
  let waysAsUneven = 0;
  for (let hits = one.hits; hits <= allHits; hits++)
    waysAsUneven += binomial(one.runs, hits) * binomial(other.runs, allHits - hits);
  return 20 * waysAsUneven <= binomial(one.runs + other.runs, allHits);
}

/** 0 if `k` exceeds `n`. */
function binomial(n: number, k: number): number {
  let ways = 1;
  for (let nth = 1; nth <= k; nth++) ways = (ways * Math.max(0, n - nth + 1)) / nth;
  return ways;
}
