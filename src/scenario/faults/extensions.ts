/**
 * A test script can extend a fault beyond its drawn duration, until some event happens. The actual duration is then
 * recorded as the fault's `lasts` decision. So a replay can repeat the fault without the script, and the shrinker can
 * remove the fault and its end together.
 */
import { type FaultDecision, ruleName } from '../../simulator/random/index.ts';
import type { SimulatorControl } from './control.ts';

interface Extension {
  readonly decision: FaultDecision;
  readonly startUs: number;
  endUs: number | undefined;
  end(): void;
}

export class Extensions {
  readonly #simulator: SimulatorControl;
  /** The maximum fault duration of each rule whose faults are currently being extended, by rule name. */
  readonly #limitsUs = new Map<string, number>();
  readonly #extensions: Extension[] = [];

  constructor(simulator: SimulatorControl) {
    this.#simulator = simulator;
  }

  /**
   * The duration of each extended fault in microseconds. A fault that is still active gets a duration that ends just
   * after the current time.
   */
  get lengths(): readonly { readonly decision: FaultDecision; readonly value: number }[] {
    const { nowUs } = this.#simulator;
    return this.#extensions.map(({ decision, startUs, endUs = nowUs + 1 }) => ({ decision, value: endUs - startUs }));
  }

  /** Extends the faults of this rule until `release` is called, or until one of them has lasted for `limitUs`. */
  keep(rule: string, limitUs: number): void {
    this.#limitsUs.set(rule, limitUs);
  }

  /**
   * Whether the rule's faults are still being extended. False after `release`, or once a fault has reached its maximum
   * duration.
   */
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

  /** Called when a fault's drawn duration is over. Ends the fault, unless its rule is being extended. */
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
