/** The histograms of `node:perf_hooks` that read the clock in C++. */
import { readMonotonicUs } from './clocks.ts';
import { beforeBuiltinLoads, binding, type NodeInternal, replace, whenLoaded } from './system.ts';

export function installHistograms(): void {
  beforeBuiltinLoads('internal/histogram', () => replaceNativeHistograms(binding('performance')));
  whenLoaded('internal/histogram', replaceRecordDelta);
}

function replaceNativeHistograms(native: NodeInternal): void {
  const { Histogram, SlidingWindowHistogram, createELDHistogram } = native;
  replace(native, {
    // The monitor of the event loop's delay takes no samples.
    createELDHistogram: (...args: unknown[]) => Object.assign(createELDHistogram(...args), { start: () => undefined }),
    SlidingWindowHistogram(...args: NodeInternal[]) {
      const [lowest, highest, figures, chunkCount, isTimeBased, chunkNs] = args;
      if (!isTimeBased) return new SlidingWindowHistogram(...args);
      return new TimeWindow(() => new Histogram(lowest, highest, figures, 0, 0), chunkCount, Number(chunkNs / 1_000n));
    },
  });
}

/** Keeps the records of the latest `chunkCount` periods. The first period begins at the creation, or at a reset. */
class TimeWindow {
  readonly #createHistogram: () => NodeInternal;
  readonly #chunkCount: number;
  readonly #chunkUs: number;
  /** A native histogram for each period that has records, by the number of the period. */
  readonly #chunks = new Map<number, NodeInternal>();
  #originUs = readMonotonicUs();

  constructor(createHistogram: () => NodeInternal, chunkCount: number, chunkUs: number) {
    this.#createHistogram = createHistogram;
    this.#chunkCount = chunkCount;
    this.#chunkUs = chunkUs;
  }

  record(value: number | bigint): void {
    this.#chunks.getOrInsertComputed(this.#slide(), this.#createHistogram).record(value);
  }

  snapshot(): object {
    this.#slide();
    const all = this.#createHistogram();
    for (const chunk of this.#chunks.values()) all.add(chunk);
    return all;
  }

  reset(): void {
    this.#chunks.clear();
    this.#originUs = readMonotonicUs();
  }

  /** Drops the chunks that have left the window, and returns the number of the current period. */
  #slide(): number {
    const current = Math.floor((readMonotonicUs() - this.#originUs) / this.#chunkUs);
    for (const period of this.#chunks.keys()) {
      if (period > current - this.#chunkCount) break;
      this.#chunks.delete(period);
    }
    return current;
  }
}

function replaceRecordDelta({ Histogram, RecordableHistogram }: NodeInternal): void {
  const previousCallsUs = new WeakMap<object, number>();
  const { reset } = Histogram.prototype;
  replace(Histogram.prototype, {
    reset() {
      reset.call(this);
      previousCallsUs.delete(this);
    },
  });
  replace(RecordableHistogram.prototype, {
    recordDelta(this: NodeInternal) {
      const nowUs = readMonotonicUs();
      const previousUs = previousCallsUs.get(this);
      if (previousUs !== undefined) this.record((nowUs - previousUs) * 1_000);
      previousCallsUs.set(this, nowUs);
    },
  });
}
