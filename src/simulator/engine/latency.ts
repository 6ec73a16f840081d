/**
 * Latency distributions as integer tables. They use no logarithms, because JavaScript engines differ in the last digit.
 * Samples are independent; queues and bandwidth are modelled elsewhere.
 */

/** Non-decreasing, in integer microseconds; at most 2^32 - 1 (about 71 minutes). */
export interface Quantiles {
  readonly minUs: number;
  readonly p50Us: number;
  readonly p90Us: number;
  readonly p99Us: number;
  readonly maxUs: number;
}

export interface LatencyDistribution {
  /** The latency of every sample when randomness is turned off. */
  readonly medianUs: number;
  /** Turns a random unsigned 32-bit word into a latency in integer microseconds. A larger word never gives less. */
  draw(word: number): number;
}

const MS = 1000;

/** One-way latencies as measured in public clouds, and one write of a disk; rounded. */
const presets: ReadonlyMap<string, Quantiles> = new Map([
  ['lan', { minUs: 60, p50Us: 150, p90Us: 280, p99Us: 600, maxUs: 2 * MS }],
  ['zone', { minUs: 250, p50Us: 500, p90Us: 900, p99Us: 3 * MS, maxUs: 15 * MS }],
  ['wan', { minUs: 20 * MS, p50Us: 40 * MS, p90Us: 65 * MS, p99Us: 120 * MS, maxUs: 400 * MS }],
  ['mobile', { minUs: 30 * MS, p50Us: 80 * MS, p90Us: 250 * MS, p99Us: 900 * MS, maxUs: 5000 * MS }],
  ['ssd', { minUs: 25, p50Us: 60, p90Us: 150, p99Us: 800, maxUs: 8 * MS }],
  ['hdd', { minUs: 500, p50Us: 4 * MS, p90Us: 9 * MS, p99Us: 20 * MS, maxUs: 80 * MS }],
]);

export const latencyPresetNames: readonly string[] = [...presets.keys()];

export function latencyDistribution(latency: string | Quantiles): LatencyDistribution {
  const quantiles = typeof latency === 'string' ? presets.get(latency) : latency;
  if (quantiles === undefined) throw new Error(`a latency is one of ${latencyPresetNames.join(', ')}, not ${latency}`);
  const table = tables.get(quantiles) ?? new LatencyTable(quantiles);
  tables.set(quantiles, table);
  return table;
}

/** Links with the same latency share a table, which then stays in the processor's cache. */
const tables = new WeakMap<Quantiles, LatencyTable>();

/** One entry per 1/1000 of probability, so that each quantile has an entry of its own. */
const CELLS = 1000;

class LatencyTable implements LatencyDistribution {
  readonly medianUs: number;
  readonly #table = new Uint32Array(CELLS + 1);

  constructor({ minUs, p50Us, p90Us, p99Us, maxUs }: Quantiles) {
    // Heavy tail: the last percent rises geometrically up to the maximum.
    const p999Us = Math.floor(Math.sqrt(p99Us) * Math.sqrt(maxUs));
    const knots = [
      [0, minUs],
      [500, p50Us],
      [900, p90Us],
      [990, p99Us],
      [999, Math.min(Math.max(p999Us, p99Us), maxUs)],
      [CELLS, maxUs],
    ] as const;
    let from = 0;
    let fromUs = 0;
    for (const [to, toUs] of knots) {
      if (!Number.isInteger(toUs) || toUs < fromUs || toUs > 0xffffffff) {
        throw new Error(`quantiles must be non-decreasing integers from 0 to 2^32 - 1: ${fromUs}us, then ${toUs}us`);
      }
      for (let cell = from; cell <= to; cell++) {
        this.#table[cell] = fromUs + Math.floor(((toUs - fromUs) * (cell - from)) / Math.max(1, to - from));
      }
      from = to;
      fromUs = toUs;
    }
    this.medianUs = p50Us;
  }

  draw(word: number): number {
    const scaled = (word >>> 0) * CELLS;
    const cell = Math.floor(scaled * 2 ** -32);
    const lowUs = this.#table[cell] as number;
    const highUs = this.#table[cell + 1] as number;
    return lowUs + Math.floor((highUs - lowUs) * (scaled * 2 ** -32 - cell));
  }
}
