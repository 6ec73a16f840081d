/** A fault of a phase. It goes on until it has met traffic, and until the phase of its `through` has ended. */
import { itemAt } from '../../base/lists.ts';
import { kindOf } from '../../faults/index.ts';
import type { FaultRule } from '../../scenario/index.ts';
import type { ScriptContext } from './context.ts';

export class ScriptFault {
  readonly #context: ScriptContext;
  readonly #index: number;
  readonly #rule: FaultRule;
  readonly #label: string;
  readonly #startUs: number;
  /** The counter that shows the fault's effect. Undefined if the injection itself is the effect. */
  readonly #counter: string | undefined;
  readonly #countBefore: number;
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
    this.#counter = kindOf(rule).effectCounter?.(rule);
    this.#countBefore = this.#count;
    // A page counts its own fault, perhaps only at the end of that fault.
    const needsTraffic = this.#isRequired && this.#counter !== undefined && this.#counter !== rule.verb;
    this.#isExtended = needsTraffic || rule.through !== undefined;
    if (this.#isExtended) nemesis.extensions.keep(this.#label, scenario.limits.absenceUs);
  }

  get lastPhase(): number {
    return this.#rule.through ?? this.#rule.phase ?? 1;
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
    this.#context.nemesis.extensions.release(this.#label);
  }

  get #isRequired(): boolean {
    return this.#rule.atLeast?.count !== 0;
  }

  get #isInjected(): boolean {
    return itemAt(this.#context.nemesis.faultCounts, this.#index) > 0;
  }

  get #hasEffect(): boolean {
    return this.#isInjected && (this.#counter === undefined || this.#count > this.#countBefore);
  }

  get #count(): number {
    return this.#context.simulator.counters.all.get(this.#counter ?? '') ?? 0;
  }
}
