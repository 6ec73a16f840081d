/**
 * A gate stands for a side of the cluster, a link, or one kind of packet on a link. A closed gate holds its packets, or
 * loses them. The gates change every few units of time, and around the node of a rare event.
 *
 * A new gate closes just before the old one opens. So a held packet waits on if its link stays closed.
 */
import type { FaultTarget } from '../../../scenario/faults/control.ts';
import type { RandomStream } from '../../../simulator/random/index.ts';
import type { ChosenFault } from '../chosen-faults.ts';
import type { Attack, Tactic } from './attack.ts';
import type { RareEvent } from './rare-events.ts';
import { Reactions } from './reactions.ts';
import { isOneWay, maxBlockedKinds, someOf } from './rules.ts';

interface Habits {
  readonly linkRules: readonly number[];
  readonly kindRules: readonly number[];
  /** The probability that a node is on the far side. */
  readonly sidePercent: number;
  /** The probability that a node closes one of its links, in one direction. */
  readonly linkPercent: number;
  readonly unitsPerChange: number;
  /** The share of changes that draw all gates again, and not only those of one node. */
  readonly totalPercent: number;
}

function drawHabits(random: RandomStream, attack: Attack): Habits {
  const { links, kinds, delays } = attack.rules;
  const habits = {
    linkRules: someOf(random, links),
    kindRules: random.chance(50) ? someOf(random, kinds).slice(0, maxBlockedKinds) : [],
    sidePercent: random.oneOf([0, 35, 35]),
    linkPercent: random.oneOf([0, 15]),
    unitsPerChange: random.oneOf([1, 2, 5]),
    totalPercent: random.oneOf([30, 100]),
  };
  const leavesNetworkCalm = habits.sidePercent + habits.linkPercent + habits.kindRules.length + delays.length === 0;
  return leavesNetworkCalm ? drawHabits(random, attack) : habits;
}

/** The gates that are drawn together: the two sides, the kinds, or the links of one node. */
type Owner = 'sides' | 'kinds' | FaultTarget;

export class Gates implements Tactic {
  readonly #attack: Attack;
  readonly #random: RandomStream;
  readonly #habits: Habits;
  readonly #reactions: Reactions;
  readonly #closed = new Map<Owner, ChosenFault[]>();
  #farSide: readonly FaultTarget[] = [];

  constructor(attack: Attack, random: RandomStream) {
    const habits = drawHabits(random, attack);
    this.#attack = attack;
    this.#random = random;
    this.#habits = habits;
    this.#reactions = new Reactions(attack, random, random.oneOf([10, 25]));
    // A protocol with a leader needs some calm to elect the first one.
    attack.after(random.oneOf([0, random.integer(0, 3 * attack.unitUs)]), () => this.#changeAll());
    attack.repeat(random, habits.unitsPerChange * attack.unitUs, () => {
      if (random.chance(habits.totalPercent)) this.#changeAll();
      else this.#changeAround(random.oneOf(attack.victims));
    });
  }

  onRareEvent(event: RareEvent): void {
    if (this.#reactions.reactsTo(event)) this.#reactions.soon(() => this.#changeAround(event.node));
  }

  #changeAll(): void {
    const { nodes } = this.#attack;
    this.#changeSides(this.#some(nodes, this.#habits.sidePercent));
    for (const node of nodes) this.#changeLinksOf(node);
    this.#open('kinds');
    for (const rule of this.#habits.kindRules) this.#close('kinds', rule, this.#some(nodes, 40), this.#some(nodes, 80));
  }

  /** Moves the node to the other side, and draws its links again. */
  #changeAround(node: FaultTarget): void {
    const others = this.#farSide.filter((other) => other !== node);
    if (this.#habits.sidePercent > 0) this.#changeSides(this.#farSide.includes(node) ? others : [...others, node]);
    this.#changeLinksOf(node);
  }

  #changeSides(farSide: readonly FaultTarget[]): void {
    const nearSide = this.#attack.nodes.filter((node) => !farSide.includes(node));
    this.#farSide = farSide;
    this.#open('sides');
    const rule = this.#drawLinkRule();
    if (rule === undefined) return;
    this.#close('sides', rule, farSide, nearSide);
    if (isOneWay(this.#attack.ruleAt(rule))) this.#close('sides', rule, nearSide, farSide);
  }

  #changeLinksOf(node: FaultTarget): void {
    const others = this.#attack.nodes.filter((other) => other !== node);
    const { linkPercent } = this.#habits;
    this.#open(node);
    const rule = this.#drawLinkRule();
    if (rule === undefined || linkPercent === 0) return;
    this.#close(node, rule, [node], this.#some(others, linkPercent));
    this.#close(node, rule, this.#some(others, linkPercent), [node]);
  }

  #drawLinkRule(): number | undefined {
    const { linkRules } = this.#habits;
    return linkRules.length > 0 ? this.#random.oneOf(linkRules) : undefined;
  }

  #close(owner: Owner, rule: number, from: readonly FaultTarget[], to: readonly FaultTarget[]): void {
    if (from.length > 0 && to.length > 0)
      this.#closed.getOrInsertComputed(owner, () => []).push(this.#attack.inject(rule, from, to));
  }

  #open(owner: Owner): void {
    for (const gate of this.#closed.get(owner)?.splice(0) ?? []) gate.endAt(this.#attack.nowUs + 2);
  }

  #some(nodes: readonly FaultTarget[], percent: number): readonly FaultTarget[] {
    return nodes.filter(() => this.#random.chance(percent));
  }
}
