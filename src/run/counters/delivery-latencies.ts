/**
 * Counts the latency of each message's first delivery to each client, by the time at which the message was sent. Later
 * deliveries are ignored, because a client that restarts may get the whole history again.
 */
import type { PercentileResult } from '../../checker/index.ts';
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

  /**
   * A histogram rounds up, so it would give 510ms for a p99 of 503ms that has met a limit of 505ms. The exact results of
   * the `checked` deadlines prevent that: each is an upper bound for its percentile and the lower ones.
   */
  percentiles(checked: readonly PercentileResult[] = []): Percentiles {
    const all = new Histogram();
    for (const histogram of this.#bySentUs.buckets) if (histogram !== undefined) all.addAll(histogram);
    const boundsUs = (lowest: number) =>
      checked.filter(({ percent }) => percent >= lowest).map(({ missedUs, limitUs }) => missedUs ?? limitUs);
    const { p50, p99, max } = all.percentiles;
    return { p50: Math.min(p50, ...boundsUs(50)), p99: Math.min(p99, ...boundsUs(99)), max };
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
