/** Quantiles of many durations, in bounded memory. */
import type { Percentiles } from '../result.ts';

/**
 * Counts non-negative integers in buckets no wider than 1/16 of their value. So the quantiles of millions of latencies
 * need a few hundred numbers. The maximum is exact.
 */
export class Histogram {
  /** Ends with the bucket of the maximum. */
  readonly #buckets: number[] = [];
  #count = 0;
  #max = 0;

  add(value: number): void {
    this.#addToBucket(bucketOf(value), 1);
    if (value > this.#max) this.#max = value;
  }

  addAll(other: Histogram): void {
    for (let bucket = 0; bucket < other.#buckets.length; bucket++)
      this.#addToBucket(bucket, other.#buckets[bucket] ?? 0);
    this.#max = Math.max(this.#max, other.#max);
  }

  get count(): number {
    return this.#count;
  }

  get max(): number {
    return this.#max;
  }

  get percentiles(): Percentiles {
    return { p50: this.quantile(500_000), p99: this.quantile(990_000), max: this.#max };
  }

  /** The upper edge of the bucket with this quantile, in parts per million; 0 if empty. */
  quantile(ppm: number): number {
    const rank = Math.ceil((this.#count * ppm) / 1_000_000);
    let seen = 0;
    for (let bucket = 0; bucket < this.#buckets.length; bucket++) {
      seen += this.#buckets[bucket] ?? 0;
      if (seen >= rank && seen > 0) return Math.min(this.#max, upperEdgeOf(bucket));
    }
    return 0;
  }

  #addToBucket(bucket: number, count: number): void {
    while (this.#buckets.length <= bucket) this.#buckets.push(0);
    this.#buckets[bucket] = (this.#buckets[bucket] ?? 0) + count;
    this.#count += count;
  }
}

function bucketOf(value: number): number {
  if (value < 16) return value;
  let shift = 0;
  let rest = value;
  for (; rest >= 2 ** 32; shift++) rest = Math.floor(rest / 2);
  const more = 27 - Math.clz32(rest);
  rest >>>= more;
  shift += more;
  return 16 * (shift + 1) + (rest - 16);
}

function upperEdgeOf(bucket: number): number {
  if (bucket < 16) return bucket;
  const shift = Math.floor(bucket / 16) - 1;
  return (16 + (bucket % 16) + 1) * 2 ** shift - 1;
}
