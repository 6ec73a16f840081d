/** Quantiles of many durations, in bounded memory. */
import type { Percentiles } from '../result.ts';

/**
 * Counts non-negative integers, each rounded up to two significant digits. So the quantiles of millions of latencies
 * need a few hundred numbers, and have no digit that was not measured. The maximum is exact.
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

/** The edges from 10 to 99, from 100 to 990, and so on. */
const bucketsPerDecade = 90;

function bucketOf(value: number): number {
  let decade = 0;
  let unit = 1;
  for (; value > 100 * unit; unit *= 10) decade++;
  return decade * bucketsPerDecade + Math.ceil(value / unit);
}

function upperEdgeOf(bucket: number): number {
  let digits = bucket;
  let unit = 1;
  for (; digits > 100; digits -= bucketsPerDecade) unit *= 10;
  return digits * unit;
}
