/** A fault of a phase. It goes on until it has met traffic, and until the phase of its `through` has ended. */
import { itemAt } from '../../base/lists.ts';
import { kindOf } from '../../faults/index.ts';
import type { FaultRule } from '../../scenario/index.ts';
import { ruleName } from '../../simulator/random/index.ts';
import type { ScriptContext } from './context.ts';

export class ScriptFault {
  readonly #context: ScriptContext;
  readonly #index: number;
  readonly #rule: FaultRule;
  readonly #label: string;
  readonly #startUs: number;
  readonly #isExtended: boolean;

  /** `index` is that of its rule in the scenario. Its phase begins now. */
  constructor(context: ScriptContext, index: number) {
    const { scenario, nemesis, simulator } = context;
    const rule = itemAt(scenario.faults, index);
    this.#context = context;
    this.#index = index;
    this.#rule = rule;
    this.#label = itemAt(nemesis.labels, index);
    this.#startUs = simulator.nowUs;
    const needsTraffic = this.#isRequired && kindOf(rule).needsTraffic === true;
    this.#isExtended = needsTraffic || rule.through !== undefined;
    if (this.#isExtended) nemesis.extensions.keep(this.#label, scenario.limits.absenceUs);
  }

  get lastPhase(): number {
    return this.#rule.through ?? this.#rule.phase ?? 1;
  }

  /** The time of its latest injection, or 0. */
  get injectedUs(): number {
    return this.#context.nemesis.injectedFaults.findLast(({ fault }) => ruleName(fault) === this.#label)?.atUs ?? 0;
  }

  /** What this phase must still wait for, as the object of "waited for". */
  awaitedIn(phase: number): string | undefined {
    if (!this.#isRequired) return undefined;
    if (!this.#isInjected) return `the ${this.#rule.timing.kind === 'after' ? 'trigger' : 'target'} of ${this.#label}`;
    return phase < this.lastPhase || this.#hasEffect ? undefined : `traffic that meets ${this.#label}`;
  }

  /** Whether `limits.absence` has ended the fault before its last phase, or before it has met traffic. */
  get isCutShort(): boolean {
    const mustGoOn = this.#rule.through !== undefined || !this.#hasEffect;
    return this.#isRequired && this.#isExtended && mustGoOn && !this.#context.nemesis.extensions.isKept(this.#label);
  }

  /** The time after which its trigger no longer counts. Undefined without such a limit, and after the injection. */
  get deadlineUs(): number | undefined {
    const { timing } = this.#rule;
    if (!this.#isRequired || this.#isInjected || timing.kind !== 'after') return undefined;
    return timing.untilUs === undefined ? undefined : this.#startUs + timing.untilUs + timing.delayUs.max;
  }

  advance(): void {
    if (this.#rule.through === undefined && this.#hasEffect) this.#context.nemesis.extensions.release(this.#label);
  }

  /** Its traffic is about to be sent again. */
  retry(): void {
    if (this.#isRequired && !this.#isInjected) this.#context.nemesis.retry(this.#index);
  }

  /** The fault ends at its own length, or now. */
  finish(): void {
    if (this.#rule.timing.kind === 'every') this.#context.nemesis.stopRule(this.#index);
    this.#context.nemesis.extensions.release(this.#label);
  }

  get #isRequired(): boolean {
    return this.#rule.atLeast?.count !== 0 && !this.#rule.isSkipped;
  }

  get #isInjected(): boolean {
    return itemAt(this.#context.nemesis.faultCounts, this.#index) > 0;
  }

  get #hasEffect(): boolean {
    return this.#context.nemesis.hasHadEffect(this.#index);
  }
}
