/**
 * Runs actions after every other event of their microsecond. A run is then the same whether its faults are planned one
 * by one (from a seed) or all at the start (from a list of faults).
 */
import type { SimulatorControl } from '../../scenario/faults/control.ts';

export class LastInMicrosecond {
  readonly #simulator: SimulatorControl;
  #waiting: { readonly rank: number; readonly act: () => void }[] = [];

  constructor(simulator: SimulatorControl) {
    this.#simulator = simulator;
  }

  /** The actions of one microsecond run by rising `rank`, and those without a rank last, in the order of scheduling. */
  schedule(atUs: number, act: () => void, rank = Number.MAX_SAFE_INTEGER): void {
    this.#simulator.schedule(atUs, () => {
      this.#waiting.push({ rank, act });
      if (this.#waiting.length === 1) this.#runWhenIdle();
    });
  }

  #runWhenIdle(): void {
    const { nowUs, hasMoreEventsNow } = this.#simulator;
    if (hasMoreEventsNow) {
      this.#simulator.schedule(nowUs, () => this.#runWhenIdle());
      return;
    }
    const due = this.#waiting.sort((one, other) => one.rank - other.rank);
    this.#waiting = [];
    for (const { act } of due) act();
  }
}
