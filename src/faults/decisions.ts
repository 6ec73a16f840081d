/** The decisions of one fault, each by its name, such as `lasts`. */

import { getOrCreate } from '../base/maps.ts';
import type { NodeId } from '../contract/index.ts';
import { type FaultDecision, type FaultId, ruleName, uniformBelow } from '../simulator/random/index.ts';
import { isSingleNode, type Target } from '../values/targets.ts';
import type { Range } from '../values/units.ts';
import type { FaultContext } from './context.ts';
import type { FaultTarget } from './control.ts';
import type { IsEligible } from './target-resolver.ts';

export class FaultDecisions {
  readonly #context: FaultContext;
  readonly #fault: FaultId;
  readonly #node: string | undefined;
  #victims: readonly FaultTarget[] | undefined;

  /** With a `node`, each name begins with it. */
  constructor(context: FaultContext, fault: FaultId, node?: string) {
    this.#context = context;
    this.#fault = fault;
    this.#node = node;
  }

  #decisionOf(name: string): FaultDecision {
    return { about: 'fault', fault: this.#fault, what: this.#node === undefined ? name : `${this.#node} ${name}` };
  }

  /** The eligible nodes that the target means now. */
  nodes(target: Target, isEligible: IsEligible = () => true, name = 'target'): readonly FaultTarget[] {
    return this.#context.targets.resolve(target, this.#decisionOf(name), isEligible);
  }

  /** Like `nodes`, but only the first call chooses. A replay fixes one choice, even if the leader changes in between. */
  victims(target: Target, isEligible: IsEligible): readonly FaultTarget[] {
    this.#victims ??= this.nodes(target, isEligible);
    return this.#victims.filter(isEligible);
  }

  /** Like `nodes`, with each user of a process as a node of its own. */
  users(target: Target, isEligible: IsEligible): readonly FaultTarget[] {
    return this.#context.userTargets.resolve(target, this.#decisionOf('target'), isEligible);
  }

  /** `draw` turns a random 32-bit word into the value. */
  value(name: string, defaultValue: number, draw: (word: number) => number): number {
    return this.#context.simulator.decisions.decide(this.#decisionOf(name), defaultValue, draw);
  }

  /** Default: 0. */
  below(name: string, bound: number): number {
    return this.value(name, 0, (word) => uniformBelow(word, bound));
  }

  /** Default: the middle of the range. */
  inRange(name: string, { min, max }: Range): number {
    return this.value(name, Math.floor((min + max) / 2), (word) => min + uniformBelow(word, max - min + 1));
  }

  /** Decides the length of the fault, and calls `end` after it. A script may extend it. */
  endAfter(name: string, lengthUs: Range, end: () => void): void {
    const context = this.#context;
    const startUs = context.simulator.nowUs;
    context.runAfter(this.inRange(name, lengthUs), () =>
      context.extensions.endOrExtend(this.#decisionOf(name), startUs, end),
    );
  }

  /** The fault has had its effect only when this holds, or another such condition of its rule. */
  expectEffect(hasHappened: () => boolean): void {
    getOrCreate(this.#context.effects, ruleName(this.#fault), () => []).push(hasHappened);
  }

  /** The effect is a further count of this name at the node. */
  expectCount(name: string, node: NodeId): void {
    const { counters } = this.#context.simulator;
    const before = counters.at(name, node);
    this.expectEffect(() => counters.at(name, node) > before);
  }

  /** Separate decisions for each node of a group: `… s1 lasts`. */
  ofNode(target: Target, { name }: FaultTarget): FaultDecisions {
    return isSingleNode(target) ? this : new FaultDecisions(this.#context, this.#fault, name);
  }
}

/** The name of a decision that each node of a group makes separately: `lasts`, or `lasts s1`. */
export function perNode(name: string, target: Target, node: Pick<FaultTarget, 'name'>): string {
  return isSingleNode(target) ? name : `${name} ${node.name}`;
}
