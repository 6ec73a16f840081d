/**
 * Counts the latency of each message's first delivery to each client, by the time at which the message was sent. Later
 * deliveries are ignored, because a client that restarts may get the whole history again.
 */
import type { DeadlineCounts, LatencySeries, Percentiles } from '../result.ts';
import { Histogram } from './histogram.ts';
import { TimeBuckets } from './time-buckets.ts';

const firstWidthUs = 50_000;

export class DeliveryLatencies {
  /** Null unless the scenario states one. */
  readonly deadlineUs: number | null;
  readonly #bySentUs = new TimeBuckets<Histogram>(firstWidthUs, {
    create: () => new Histogram(),
    merge: (target, other) => target.addAll(other),
  });
  /** Exact, unlike a count from the histograms. */
  readonly #byDeadline = { within: 0, after: 0 };

  constructor(deadlineUs: number | null) {
    this.deadlineUs = deadlineUs;
  }

  add(sentUs: number, latencyUs: number): void {
    this.#bySentUs.at(sentUs).add(latencyUs);
    if (this.deadlineUs === null) return;
    if (latencyUs <= this.deadlineUs) this.#byDeadline.within++;
    else this.#byDeadline.after++;
  }

  get byDeadline(): DeadlineCounts {
    return { ...this.#byDeadline };
  }

  percentiles(): Percentiles {
    const all = new Histogram();
    for (const histogram of this.#bySentUs.buckets) if (histogram !== undefined) all.addAll(histogram);
    return all.percentiles;
  }

  series(): LatencySeries {
    const { widthUs, buckets } = this.#bySentUs;
    const points = buckets.flatMap((histogram, index) =>
      histogram === undefined
        ? []
        : { sentUs: index * widthUs, count: histogram.count, latencyUs: histogram.percentiles },
    );
    return { stepUs: widthUs, points };
  }
}
