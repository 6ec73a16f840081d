/**
 * A fault in one phase of a test script. A required fault whose kind has `needsTraffic` is kept active beyond its
 * duration until it has affected some traffic. A fault with `through` is kept active until that later phase has
 * ended.
 */
import { itemAt } from '../../base/lists.ts';
import { kindOf } from '../../scenario/faults/index.ts';
import type { ScheduledFault } from '../../scenario/index.ts';
import { ruleName } from '../../simulator/random/index.ts';
import type { ScriptContext } from './context.ts';

export class ScriptFault {
  readonly lastPhase: number;
  readonly #context: ScriptContext;
  readonly #index: number;
  readonly #rule: ScheduledFault;
  readonly #label: string;
  readonly #startUs: number;
  readonly #isExtended: boolean;

  /** Call this when the fault's `phase` begins. */
  constructor(context: ScriptContext, rule: ScheduledFault, phase: number) {
    const { scenario, nemesis, simulator } = context;
    this.lastPhase = rule.through ?? phase;
    this.#context = context;
    this.#index = nemesis.rules.indexOf(rule);
    this.#rule = rule;
    this.#label = ruleName(rule.id);
    this.#startUs = simulator.nowUs;
    const needsTraffic = this.#isRequired && kindOf(rule).needsTraffic === true;
    this.#isExtended = needsTraffic || rule.through !== undefined;
    if (this.#isExtended) nemesis.extensions.keep(this.#label, scenario.limits.absenceUs);
  }

  /** The time of its latest injection, or 0. */
  get injectedUs(): number {
    return this.#context.nemesis.injectedFaults.findLast(({ fault }) => ruleName(fault) === this.#label)?.atUs ?? 0;
  }

  /**
   * Describes what this fault still needs before the phase can end, such as "the trigger of crash-leader". Reports
   * print the text after "waited for". Returns undefined if the phase need not wait for this fault.
   */
  awaitedIn(phase: number): string | undefined {
    if (!this.#isRequired) return undefined;
    if (!this.#isInjected) return `the ${this.#rule.timing.kind === 'after' ? 'trigger' : 'target'} of ${this.#label}`;
    return phase < this.lastPhase || this.#hasEffect ? undefined : `traffic affected by ${this.#label}`;
  }

  /**
   * Whether the fault had to end too early, because it reached the maximum duration `limits.absence`. Too early means
   * before it had affected any traffic, or before the last phase that it should span was over.
   */
  get isCutShort(): boolean {
    const mustGoOn = this.#rule.through !== undefined || !this.#hasEffect;
    return this.#isRequired && this.#isExtended && mustGoOn && !this.#context.nemesis.extensions.isKept(this.#label);
  }

  /**
   * The time after which the fault can no longer be triggered. Undefined if there is no such limit, or the fault is
   * already injected.
   */
  get deadlineUs(): number | undefined {
    const { timing } = this.#rule;
    if (!this.#isRequired || this.#isInjected || timing.kind !== 'after') return undefined;
    return timing.untilUs === undefined ? undefined : this.#startUs + timing.untilUs + timing.delayUs.max;
  }

  advance(): void {
    if (this.#rule.through === undefined && this.#hasEffect) this.#context.nemesis.extensions.release(this.#label);
  }

  /** Re-arms the fault if it has not been injected yet. Called before the phase repeats its messages. */
  retry(): void {
    if (this.#isRequired && !this.#isInjected) this.#context.nemesis.retry(this.#index);
  }

  /** Stops extending the fault. It ends after its configured duration, or now if that has passed. */
  finish(): void {
    if (this.#rule.timing.kind === 'every') this.#context.nemesis.stopRule(this.#index);
    this.#context.nemesis.extensions.release(this.#label);
  }

  get #isRequired(): boolean {
    return this.#rule.atLeast?.count !== 0;
  }

  get #isInjected(): boolean {
    return itemAt(this.#context.nemesis.faultCounts, this.#index) > 0;
  }

  get #hasEffect(): boolean {
    return this.#context.nemesis.hasHadEffect(this.#index);
  }
}
