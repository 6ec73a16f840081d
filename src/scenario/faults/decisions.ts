/** Makes the random decisions of one fault. Each decision has a name, such as `lasts` for the fault's duration. */

import { defined } from '../../base/assert.ts';
import { neverFails } from '../../contract/groups.ts';
import type { NodeId } from '../../contract/index.ts';
import { type FaultDecision, type FaultId, ruleName, uniformBelow } from '../../simulator/random/index.ts';
import { isSingleNode, type Target } from '../values/targets.ts';
import type { Range } from '../values/units.ts';
import type { FaultContext } from './context.ts';
import { type FaultTarget, idsOf } from './control.ts';
import type { IsEligible } from './target-resolver.ts';

/** One fault of the adversary, which chooses its nodes, and may end it early. */
export interface AdversaryFault {
  chosenNodes(decision: FaultDecision): readonly FaultTarget[];
  endAfter(decision: FaultDecision, longestUs: number, end: () => void): void;
}

export class FaultDecisions {
  /** The nodes that the fault hits: its target, unless `linksOf` has replaced that with the ends of its links. */
  hitNodes: readonly NodeId[] = [];
  readonly #context: FaultContext;
  readonly #fault: FaultId;
  readonly #ofAdversary: AdversaryFault | undefined;
  readonly #node: string | undefined;
  #victims: readonly FaultTarget[] | undefined;

  /** If `node` is given, the name of each decision is prefixed with it. */
  constructor(context: FaultContext, fault: FaultId, ofAdversary?: AdversaryFault, node?: string) {
    this.#ofAdversary = ofAdversary;
    this.#context = context;
    this.#fault = fault;
    this.#node = node;
  }

  #decisionOf(name: string): FaultDecision {
    return { about: 'fault', fault: this.#fault, what: this.#node === undefined ? name : `${this.#node} ${name}` };
  }

  #chosenNodes(name: string): readonly FaultTarget[] {
    return defined(this.#ofAdversary, 'the choice of the adversary').chosenNodes(this.#decisionOf(name));
  }

  /** Resolves the target to the nodes that currently match it and are eligible. */
  nodes(target: Target, isEligible: IsEligible = () => true, name = 'target'): readonly FaultTarget[] {
    if (target.kind === 'chosen') return this.#hit(this.#chosenNodes(name).filter(isEligible));
    return this.#hit(this.#context.targets.resolve(target, this.#decisionOf(name), isEligible));
  }

  #hit(nodes: readonly FaultTarget[]): readonly FaultTarget[] {
    this.hitNodes = idsOf(nodes);
    return nodes;
  }

  /**
   * Like `nodes`, but later calls reuse the choice of the first call. A replay records only one choice, so it must not
   * change if, for example, another node becomes leader between the calls. Reliable nodes are spared.
   */
  victims(target: Target, isEligible: IsEligible): readonly FaultTarget[] {
    this.#victims ??= this.nodes(target, (node) => !neverFails(node.spec) && isEligible(node));
    return this.#victims.filter(isEligible);
  }

  /** Like `nodes`, but treats each virtual user of a client process as a separate node. */
  users(target: Target, isEligible: IsEligible): readonly FaultTarget[] {
    if (target.kind === 'chosen') return this.nodes(target, isEligible);
    return this.#hit(this.#context.userTargets.resolve(target, this.#decisionOf('target'), isEligible));
  }

  /** Makes the random decision `name`. `draw` converts a random 32-bit word into the decision's value. */
  value(name: string, defaultValue: number, draw: (word: number) => number): number {
    return this.#context.simulator.decisions.decide(this.#decisionOf(name), defaultValue, draw);
  }

  /** Draws an integer from 0 to `bound - 1`. Without a seed or a recorded value, the result is 0. */
  below(name: string, bound: number): number {
    return this.value(name, 0, (word) => uniformBelow(word, bound));
  }

  /** Draws an integer from the range. Without a seed or a recorded value, the result is the middle of the range. */
  inRange(name: string, { min, max }: Range): number {
    return this.value(name, Math.floor((min + max) / 2), (word) => min + uniformBelow(word, max - min + 1));
  }

  /** Draws the fault's duration, and calls `end` when that time has passed. A test script may extend the fault. */
  endAfter(name: string, lengthUs: Range, end: () => void): void {
    const context = this.#context;
    const startUs = context.simulator.nowUs;
    const decision = this.#decisionOf(name);
    const drawnUs = this.inRange(name, lengthUs);
    if (this.#ofAdversary !== undefined) this.#ofAdversary.endAfter(decision, drawnUs, end);
    else context.runAfter(drawnUs, () => context.extensions.endOrExtend(decision, startUs, end));
  }

  /**
   * Registers a predicate that checks whether the fault has had an effect. A fault rule has taken effect as soon as one
   * of its predicates is true.
   */
  expectEffect(hasHappened: () => boolean): void {
    this.#context.effects.getOrInsertComputed(ruleName(this.#fault), () => []).push(hasHappened);
  }

  /** Treats the fault as effective once the node's counter `name`, such as `refused-write`, has increased. */
  expectCount(name: string, node: NodeId): void {
    const { counters } = this.#context.simulator;
    const before = counters.at(name, node);
    this.expectEffect(() => counters.at(name, node) > before);
  }

  /** If the target is a group, returns separate decisions for this node, with names such as `s1 lasts`. */
  ofNode(target: Target, { name }: FaultTarget): FaultDecisions {
    return isSingleNode(target) ? this : new FaultDecisions(this.#context, this.#fault, this.#ofAdversary, name);
  }
}

/**
 * Appends the node's name to a decision's name (`lasts s1`) if the target is a group, so that each node decides
 * separately.
 */
export function perNode(name: string, target: Target, node: Pick<FaultTarget, 'name'>): string {
  return isSingleNode(target) ? name : `${name} ${node.name}`;
}

/** Whether the decision is the length of a fault. `perNode` and `ofNode` add a node to its name: `lasts r1`, `r1 lasts`. */
export function isLength({ what }: Pick<FaultDecision, 'what'>): boolean {
  return what.split(' ').includes('lasts');
}
