/**
 * Deep flaws of replication need several changes of leader in a row, each before the previous one is complete. So this
 * tactic divides a run into periods. In each, it cuts off a minority, which lets the others go on. A period ends after
 * a few units of time, or just after a rare event:
 *
 * 1. r1 leads, and is cut off with a message that only r1 has.
 * 2. r2 receives a vote, a rare packet. A few events of r2 later, the period ends.
 * 3. r1 is connected again. Now r2 is cut off or crashed, in the middle of its takeover.
 *
 * A rare packet may also overtake its sender's disk. Then the sender can forget what it has said, and the only node that
 * has acted on the packet is cut off.
 */
import type { FaultTarget } from '../../../scenario/faults/control.ts';
import type { TriggerEvent } from '../../../scenario/faults/match-event.ts';
import type { RandomStream } from '../../../simulator/random/index.ts';
import type { ChosenFault, Sides } from '../chosen-faults.ts';
import type { Attack, Tactic } from './attack.ts';
import type { RareEvent } from './rare-events.ts';
import { maxBlockedKinds, someOf } from './rules.ts';

const gatewayBridgePercent = 85;

function drawHabits(random: RandomStream, { rules }: Attack) {
  return {
    linkRules: someOf(random, rules.links),
    kindRules: someOf(random, rules.kinds).slice(0, maxBlockedKinds),
    nodeRules: someOf(random, [...rules.crashes, ...rules.nodes]),
    clientRules: someOf(random, rules.clients),
    maxPeriodUnits: random.oneOf([3, 5]),
    /** The share of event kinds that can end a period. */
    awaitedPercent: random.oneOf([10, 25, 50]),
    /** The probabilities that a period blocks a minority, a given client, links of a given server, a given kind. */
    minorityPercent: random.oneOf([50, 100, 100]),
    clientPercent: random.oneOf([0, 50]),
    linkPercent: random.oneOf([0, 40]),
    kindPercent: random.oneOf([0, 40]),
    /** The probability that a fault ends with a period. */
    healPercent: random.oneOf([60, 100]),
    /** The probability that a node reaches both the minority and the majority. */
    bridgePercent: random.oneOf([0, 25]),
    /** The share of periods that begin with a fault of nodes, and with a command. */
    nodeFaultPercent: random.oneOf([0, 0, 20, 70, 70]),
    commandPercent: random.oneOf([0, 30, 100]),
    /** The share of node faults that hit all replicas of a shard, or all peers. */
    wholeGroupPercent: random.oneOf([0, 60]),
    /** The probability that a rare packet ends the period, if its sender is still writing. */
    overtakingPercent: random.oneOf([0, 0, 50]),
  };
}

/** The nodes that a period begins with. */
interface Targets {
  /** These nodes crash or stall. Undefined if the period has no such fault. */
  readonly failing: readonly FaultTarget[] | undefined;
  /** The period's minority includes this node. */
  readonly isolated: FaultTarget;
  /** This node may get a command. */
  readonly commanded: FaultTarget;
}

export class Periods implements Tactic {
  readonly #attack: Attack;
  readonly #random: RandomStream;
  readonly #habits: ReturnType<typeof drawHabits>;
  /** Whether the current period waits for a kind of rare event. */
  readonly #awaitedKinds = new Map<string, boolean>();
  #period = 0;
  #periodStartUs = -1;
  #faults: ChosenFault[] = [];
  /** The servers or peers that the current period has cut off. */
  #minority: readonly FaultTarget[] = [];
  /** The period ends after `eventsLeft` more events at the node of the rare event. */
  #countdown: { readonly event: RareEvent; eventsLeft: number } | undefined;

  constructor(attack: Attack, random: RandomStream) {
    this.#attack = attack;
    this.#random = random;
    this.#habits = drawHabits(random, attack);
    this.#endPeriodAfter(random.integer(0, attack.unitUs));
  }

  onEvent({ what }: TriggerEvent, node: FaultTarget): void {
    const countdown = this.#countdown;
    if (countdown?.event.node !== node) return;
    const runsHandler = what === 'receive' || what === 'detection' || what === 'disk' || what === 'timer';
    if (runsHandler && --countdown.eventsLeft === 0) this.#beginPeriod(this.#drawTargets(countdown.event));
  }

  /** Each period waits for only some kinds. Otherwise it would always end at the first step of an election. */
  onRareEvent(event: RareEvent): void {
    const random = this.#random;
    if (event.isSend || this.#countdown !== undefined) return;
    const hasOvertakenDisk = event.sender !== event.node && this.#attack.isWriting(event.sender);
    if (hasOvertakenDisk && random.chance(this.#habits.overtakingPercent)) {
      this.#beginPeriod({ failing: [event.sender], isolated: event.node, commanded: event.node });
      return;
    }
    const isAwaited = this.#awaitedKinds.getOrInsertComputed(event.kind, () =>
      random.chance(this.#habits.awaitedPercent),
    );
    if (!isAwaited || random.chance(30)) return;
    const eventsLeft = random.oneOf([0, 0, 0, 1, 1, 2, 3, 4]);
    if (eventsLeft === 0) this.#beginPeriod(this.#drawTargets(event));
    else this.#countdown = { event, eventsLeft };
  }

  #endPeriodAfter(lengthUs: number): void {
    const period = this.#period;
    this.#attack.after(lengthUs, () => {
      if (this.#period === period) this.#beginPeriod(this.#drawTargets(undefined));
    });
  }

  /** Without `event`, the time of the previous period is over. */
  #drawTargets(event: RareEvent | undefined): Targets {
    const random = this.#random;
    const { nodeFaultPercent } = this.#habits;
    // The previous minority may have acted on its own, and its crash takes its delayed packets with it.
    const exposed = event === undefined || this.#minority.includes(event.node) ? this.#minority : [event.node];
    const failsNodes = random.chance(event === undefined ? nodeFaultPercent / 2 : nodeFaultPercent);
    const anyone = random.oneOf(this.#attack.victims);
    const involved = event === undefined ? [this.#attack.leader ?? anyone] : [event.node, event.sender];
    const isolated = random.oneOf([anyone, ...involved]);
    return { failing: failsNodes ? exposed : undefined, isolated, commanded: event?.node ?? isolated };
  }

  #beginPeriod({ failing, isolated, commanded }: Targets): void {
    const attack = this.#attack;
    const random = this.#random;
    const habits = this.#habits;
    if (attack.remainingUs <= 1 || this.#periodStartUs === attack.nowUs) return;
    this.#period++;
    this.#periodStartUs = attack.nowUs;
    this.#countdown = undefined;
    this.#awaitedKinds.clear();
    this.#endSomeFaults();
    if (failing !== undefined) this.#failNodes(failing);
    this.#minority = this.#drawMinority(isolated);
    this.#blockLinks();
    if (random.chance(habits.commandPercent)) attack.command(random, commanded);
    this.#endPeriodAfter(random.integer(attack.unitUs, habits.maxPeriodUnits * attack.unitUs));
  }

  #endSomeFaults(): void {
    const ending = this.#some(this.#faults, this.#habits.healPercent);
    for (const fault of ending) fault.endAt(this.#attack.nowUs + 1);
    this.#faults = this.#faults.filter((fault) => !ending.includes(fault));
  }

  #some<Item>(items: readonly Item[], percent: number): readonly Item[] {
    return items.filter(() => this.#random.chance(percent));
  }

  #inject(rules: readonly number[], { target, other }: Sides): void {
    if (rules.length > 0) this.#faults.push(this.#attack.inject(this.#random.oneOf(rules), target, other));
  }

  /** If a whole group restarts, no node's memory hides what another has failed to store. */
  #failNodes(exposed: readonly FaultTarget[]): void {
    const { nodeRules, clientRules, wholeGroupPercent } = this.#habits;
    const [first] = exposed;
    const hitsGroup = first !== undefined && this.#random.chance(wholeGroupPercent);
    this.#inject(nodeRules, { target: hitsGroup ? this.#attack.groupOf(first) : exposed, other: [] });
    const clients = this.#attack.nodes.filter(({ spec }) => spec.role === 'client');
    this.#inject(clientRules, { target: this.#some(clients, 50), other: [] });
  }

  #blockLinks(): void {
    const { nodes, victims, clients } = this.#attack;
    const { linkRules, kindRules, minorityPercent, clientPercent, linkPercent, kindPercent } = this.#habits;
    if (this.#random.chance(minorityPercent)) this.#inject(linkRules, this.#drawSides());
    // A client's retry would put a lost message back in its place, and so hide the loss.
    this.#inject(linkRules, { target: this.#some(clients, clientPercent), other: victims });
    for (const node of this.#some(victims, linkPercent))
      this.#inject(linkRules, { target: [node], other: this.#some(victims, 50) });
    for (const rule of this.#some(kindRules, kindPercent))
      this.#inject([rule], { target: this.#some(nodes, 40), other: nodes });
  }

  /** Mostly the largest minority of the victim's group, so that the others need each of their members for a quorum. */
  #drawMinority(victim: FaultTarget): readonly FaultTarget[] {
    const random = this.#random;
    const others = this.#attack.groupOf(victim).filter((node) => node !== victim);
    const largest = Math.max(1, Math.floor(others.length / 2));
    const size = random.chance(70) ? largest : random.integer(1, Math.max(1, others.length));
    return [victim, ...random.shuffled(others).slice(0, size - 1)];
  }

  /**
   * Clients are on either side, so that the two sides get different messages. Gateways mostly reach both sides,
   * because a minority of the servers behind them would otherwise get no messages at all.
   */
  #drawSides(): Sides {
    const random = this.#random;
    const { nodes, victims } = this.#attack;
    const target = [...this.#minority];
    const other: FaultTarget[] = [];
    const group = this.#minority.flatMap((node) => this.#attack.groupOf(node));
    for (const node of nodes) {
      const isInFront = node.spec.role === 'gateway' && !group.includes(node);
      const bridgePercent = isInFront ? gatewayBridgePercent : this.#habits.bridgePercent;
      if (this.#minority.includes(node) || random.chance(bridgePercent)) continue;
      const isWithMinority = !victims.includes(node) && random.chance(40);
      (isWithMinority ? target : other).push(node);
    }
    return random.chance(85) ? { target, other } : { target: other, other: target };
  }
}
