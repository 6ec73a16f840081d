/**
 * A script can keep a fault going beyond its own length, until some event. The real length then takes the place of the
 * fault's decision `lasts`. So a schedule repeats it without the script, and shrinking removes a fault with its end.
 */
import { type FaultDecision, ruleName } from '../simulator/random/index.ts';
import type { SimulatorControl } from './control.ts';

interface Extension {
  readonly decision: FaultDecision;
  readonly startUs: number;
  endUs: number | undefined;
  end(): void;
}

export class Extensions {
  readonly #simulator: SimulatorControl;
  /** By the name of a rule whose faults must go on: their longest length. */
  readonly #limitsUs = new Map<string, number>();
  readonly #extensions: Extension[] = [];

  constructor(simulator: SimulatorControl) {
    this.#simulator = simulator;
  }

  /** The length of each extended fault in microseconds. One that goes on has outlasted the run. */
  get lengths(): readonly { readonly decision: FaultDecision; readonly value: number }[] {
    const { nowUs } = this.#simulator;
    return this.#extensions.map(({ decision, startUs, endUs = nowUs + 1 }) => ({ decision, value: endUs - startUs }));
  }

  /** Until `release`, the faults of this rule end only at the length `limitUs`. */
  keep(rule: string, limitUs: number): void {
    this.#limitsUs.set(rule, limitUs);
  }

  /** False after `release`, and once a fault has reached the limit. */
  isKept(rule: string): boolean {
    return this.#limitsUs.has(rule);
  }

  release(rule: string): void {
    if (!this.#limitsUs.delete(rule)) return;
    for (const extension of this.#extensions) {
      if (extension.endUs !== undefined || ruleName(extension.decision.fault) !== rule) continue;
      extension.endUs = this.#simulator.nowUs;
      extension.end();
    }
  }

  /** A fault that began at `startUs` has reached its own length. */
  endOrExtend(decision: FaultDecision, startUs: number, end: () => void): void {
    const rule = ruleName(decision.fault);
    const limitUs = this.#limitsUs.get(rule);
    if (limitUs === undefined) {
      end();
      return;
    }
    this.#extensions.push({ decision, startUs, endUs: undefined, end });
    this.#simulator.schedule(Math.max(this.#simulator.nowUs, startUs + limitUs), () => this.release(rule));
  }
}
