/** Collects the series of a recorded log. Its times count from its first line, and it shows no load. */
import type { FaultPeriod } from '../../checker/index.ts';
import type { LogObserver } from '../logs/check.ts';
import type { Recording } from '../logs/recording.ts';
import type { RunSeries } from '../result.ts';
import { DeliveryLatencies } from './delivery-latencies.ts';
import { faultBandsOf } from './fault-bands.ts';

export class LogSeries implements LogObserver {
  readonly #latencies = new DeliveryLatencies(null);
  readonly #startUs: number;
  readonly #endUs: number | undefined;
  #faults: readonly FaultPeriod[] = [];

  constructor(recording: Recording) {
    const hasTimes = recording.files.length === 1 && recording.countOf('broadcast') > 0;
    this.#startUs = (hasTimes && recording.timeUsOf(0)) || 0;
    this.#endUs = hasTimes ? recording.timeUsOf(recording.length - 1) : undefined;
  }

  readonly onLatency = (latencyUs: number, sentUs: number): void =>
    this.#latencies.add(this.#sinceStart(sentUs), Math.max(0, latencyUs));

  onFaults(periods: readonly FaultPeriod[]): void {
    this.#faults = periods.map((period) => ({
      ...period,
      startUs: this.#sinceStart(period.startUs),
      endUs: period.endUs === null ? null : this.#sinceStart(period.endUs),
    }));
  }

  /** Null for a log without times or broadcasts, or of several files. */
  series(): RunSeries | null {
    if (this.#endUs === undefined) return null;
    const endUs = this.#sinceStart(this.#endUs);
    const load = { stepUs: endUs, windowUs: endUs, tiers: [] };
    return { endUs, faults: faultBandsOf(this.#faults, endUs), latency: this.#latencies.series(), load };
  }

  /** The clocks of a real system may step back. */
  #sinceStart(atUs: number): number {
    return Math.max(0, atUs - this.#startUs);
  }
}
