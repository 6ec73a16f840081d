/**
 * An operator's command, such as a change of voters, takes several rounds, and the node that runs it may be cut off in
 * any of them:
 *
 * 1. The leader r1 gets the command to become the only voter, and sends the first step to r2 and r3.
 * 2. A gate closes. r1 still gets their answers, but they never hear of the second step.
 * 3. r2 and r3 elect a leader. If r1 goes on alone, both sides accept messages.
 */
import type { FaultTarget } from '../../../scenario/faults/control.ts';
import type { TriggerEvent } from '../../../scenario/faults/match-event.ts';
import type { RandomStream } from '../../../simulator/random/index.ts';
import type { Attack, Tactic } from './attack.ts';
import { isOneWay } from './rules.ts';

export class InterruptedCommands implements Tactic {
  readonly #attack: Attack;
  readonly #random: RandomStream;
  /** The node is cut off when its group has received `packetsLeft` more of its packets. */
  #countdown: { readonly node: FaultTarget; packetsLeft: number } | undefined;

  constructor(attack: Attack, random: RandomStream) {
    this.#attack = attack;
    this.#random = random;
    // A protocol with a leader needs some calm to elect the first one.
    attack.after(2 * attack.unitUs, () => this.#command());
  }

  onEvent(event: TriggerEvent, receiver: FaultTarget): void {
    const countdown = this.#countdown;
    if (event.what !== 'receive' || event.other !== countdown?.node.id || receiver === countdown.node) return;
    if (!this.#attack.groupOf(countdown.node).includes(receiver) || --countdown.packetsLeft > 0) return;
    this.#countdown = undefined;
    this.#cutOff(countdown.node);
  }

  #command(): void {
    const attack = this.#attack;
    const random = this.#random;
    const leader = attack.commandedNodes.find((node) => node === attack.leader);
    const node = leader !== undefined && random.chance(90) ? leader : random.oneOf(attack.commandedNodes);
    attack.command(random, node);
    const fanOut = Math.max(1, attack.groupOf(node).length - 1);
    const completeRounds = random.oneOf([0, 1, 2, 2]);
    this.#countdown = { node, packetsLeft: completeRounds * fanOut + random.integer(1, fanOut) };
    attack.after(5 * attack.unitUs, () => this.#command());
  }

  /** Only the node's own group is on the other side, so that clients and gateways reach both sides. */
  #cutOff(node: FaultTarget): void {
    const attack = this.#attack;
    const random = this.#random;
    const others = random.shuffled(attack.groupOf(node).filter((other) => other !== node));
    const companionCount = random.chance(70) ? 0 : random.integer(0, Math.floor(others.length / 2));
    const side = [node, ...others.slice(0, companionCount)];
    const rule = random.weighted(attack.rules.links.map((each) => [isOneWay(attack.ruleAt(each)) ? 4 : 1, each]));
    const gate = attack.inject(rule, side, others.slice(companionCount));
    gate.endAt(attack.nowUs + random.integer(2 * attack.unitUs, 4 * attack.unitUs));
    attack.after(attack.unitUs / 10, () => attack.broadcast(1));
  }
}
