/** Tests whether a difference between two sets of runs is statistically significant. */

interface Sample {
  readonly hits: number;
  readonly runs: number;
}

/**
 * Fisher's exact test, one-sided. If the true rates are equal, it returns true for at most `errorPercent` % of samples.
 */
export function isMoreFrequent(one: Sample, other: Sample, errorPercent: number): boolean {
  const allHits = one.hits + other.hits;
  let waysAsUneven = 0;
  for (let hits = one.hits; hits <= allHits; hits++)
    waysAsUneven += binomial(one.runs, hits) * binomial(other.runs, allHits - hits);
  return 100 * waysAsUneven <= errorPercent * binomial(one.runs + other.runs, allHits);
}

/** Returns the binomial coefficient "n choose k", which is 0 if `k` exceeds `n`. */
function binomial(n: number, k: number): number {
  let ways = 1;
  for (let nth = 1; nth <= k; nth++) ways = (ways * Math.max(0, n - nth + 1)) / nth;
  return ways;
}
