/**
 * Divides virtual time into buckets of equal width, from time 0 on. If a time lies beyond the last bucket, neighbours
 * are merged and the width doubles, so a run of any length needs the same memory.
 */

export const maxBuckets = 256;

export interface BucketType<Bucket> {
  create(): Bucket;
  /** Adds `other` to `target`. */
  merge(target: Bucket, other: Bucket): void;
}

export class TimeBuckets<Bucket> {
  readonly #type: BucketType<Bucket>;
  #widthUs: number;
  #buckets: (Bucket | undefined)[] = [];

  constructor(firstWidthUs: number, type: BucketType<Bucket>) {
    this.#widthUs = firstWidthUs;
    this.#type = type;
  }

  /** The width of each bucket. */
  get widthUs(): number {
    return this.#widthUs;
  }

  /** Ends with the last bucket in use. An unused bucket is undefined. */
  get buckets(): readonly (Bucket | undefined)[] {
    return this.#buckets;
  }

  /** Returns the bucket that contains the time. It is valid until the next call. */
  at(atUs: number): Bucket {
    return this.#buckets[Math.floor(atUs / this.#widthUs)] ?? this.#add(atUs);
  }

  #add(atUs: number): Bucket {
    while (atUs >= maxBuckets * this.#widthUs) this.#doubleWidth();
    const index = Math.floor(atUs / this.#widthUs);
    while (this.#buckets.length <= index) this.#buckets.push(undefined);
    this.#buckets[index] ??= this.#type.create();
    return this.#buckets[index];
  }

  #doubleWidth(): void {
    const merged: (Bucket | undefined)[] = [];
    for (let index = 0; index < this.#buckets.length; index += 2) {
      const earlier = this.#buckets[index];
      const later = this.#buckets[index + 1];
      if (earlier !== undefined && later !== undefined) this.#type.merge(earlier, later);
      merged.push(earlier ?? later);
    }
    this.#buckets = merged;
    this.#widthUs *= 2;
  }
}
