/**
 * Decides when and where the faults with `when: adversary` happen. Deep flaws of replication need several changes of
 * leader in a row, each before the previous one is complete. So the adversary divides a run into periods. In each, it
 * cuts off a minority, which lets the others go on. A period ends after a few timeouts, or just after a rare event:
 *
 * 1. r1 leads, and is cut off with a message that only r1 has.
 * 2. r2 receives a vote, a rare packet. A few events of r2 later, the period ends.
 * 3. r1 is connected again. Now r2 is cut off or crashed, in the middle of its takeover.
 *
 * The adversary knows nothing of the protocol but its timeout. An event is rare if its like has not happened for one
 * timeout, at the same node and from the same sender. So the first heartbeat of a new leader is rare too.
 */
import { getOrCreate } from '../../base/maps.ts';
import type { NodeId, Operation } from '../../contract/index.ts';
import { isPermanent } from '../../scenario/faults/action.ts';
import type { FaultTarget, SimulatorControl } from '../../scenario/faults/control.ts';
import { failureGroupOf } from '../../scenario/faults/faulty-nodes.ts';
import type { TriggerEvent } from '../../scenario/faults/match-event.ts';
import type { FaultRule, Scenario } from '../../scenario/index.ts';
import type { RandomStream } from '../../simulator/random/index.ts';
import type { Attacks, Sides } from './attacks.ts';
import { drawStrategy, type Strategy } from './strategy.ts';

export interface AdversaryOptions {
  readonly simulator: SimulatorControl;
  readonly settings: Scenario['adversary'];
  readonly rules: readonly FaultRule[];
  readonly attacks: Attacks;
  readonly random: RandomStream;
  /** Nothing begins at this time or later. */
  readonly endUs: number;
  inject(atUs: number, rule: number, sides: Sides): void;
  perform(node: NodeId, command: Operation): void;
}

/** The arrivals of one packet type, or the reports or operations of one name. */
interface EventKind {
  readonly random: RandomStream;
  /** The time of the latest such event, by node and sender. */
  readonly latestUs: Map<number, number>;
  /** The latest period that has decided whether it waits for this kind. */
  decidedPeriod: number;
  isAwaited: boolean;
}

interface RareEvent {
  readonly node: FaultTarget;
  /** For a report or an operation, the node itself. */
  readonly sender: FaultTarget;
}

export class Adversary {
  readonly #options: AdversaryOptions;
  readonly #strategy: Strategy;
  /** The servers and peers. */
  readonly #victims: readonly FaultTarget[];
  readonly #victimsById: ReadonlyMap<NodeId, FaultTarget>;
  readonly #kinds = new Map<string, EventKind>();
  #period = 0;
  #periodStartUs = 0;
  /** The servers or peers that the current period has cut off. */
  #minority: readonly FaultTarget[] = [];
  /** The period ends after `eventsLeft` more events at the node of the rare event. */
  #countdown: { readonly event: RareEvent; eventsLeft: number } | undefined;
  #leader: FaultTarget | undefined;
  #lastEventUs = 0;

  constructor(options: AdversaryOptions) {
    const { nodes } = options.attacks;
    const servers = nodes.filter(({ spec }) => spec.role !== 'client' || spec.isPeer);
    this.#options = options;
    this.#strategy = drawStrategy(options.random.fork('strategy'), options.rules);
    this.#victims = servers.length > 0 ? servers : nodes;
    this.#victimsById = new Map(this.#victims.map((node) => [node.id, node]));
  }

  start(): void {
    const { random, settings } = this.#options;
    if (this.#victims.length > 0) this.#endPeriodAfter(random.integer(0, settings.timeoutUs));
  }

  onEvent(event: TriggerEvent): void {
    this.#lastEventUs = event.atUs;
    const node = this.#victimsById.get(event.node);
    if (node === undefined) return;
    switch (event.what) {
      case 'receive':
        this.#countDown(node);
        if (event.other !== node.id) this.#watch(event.detail.kind, node, this.#victimsById.get(event.other));
        break;
      case 'detection':
        this.#countDown(node);
        this.#watch(event.what, node, node);
        break;
      case 'disk':
      case 'timer':
        this.#countDown(node);
        break;
      case 'observe':
        if (event.name === 'becameLeader') this.#leader = node;
        this.#watch(event.name, node, node);
        break;
      case 'operation':
        this.#watch(event.detail.kind, node, node);
        break;
    }
  }

  /** Each period waits for only some kinds. Otherwise it would always end at the first step of an election. */
  #watch(name: string, node: FaultTarget, sender = node): void {
    const { simulator, settings } = this.#options;
    const kind = this.#kindNamed(name);
    const link = node.id * simulator.nodes.length + sender.id;
    const silenceUs = simulator.nowUs - (kind.latestUs.get(link) ?? Number.NEGATIVE_INFINITY);
    kind.latestUs.set(link, simulator.nowUs);
    if (silenceUs < settings.timeoutUs || this.#countdown !== undefined) return;
    if (kind.decidedPeriod !== this.#period) kind.isAwaited = kind.random.chance(this.#strategy.awaitedPercent);
    kind.decidedPeriod = this.#period;
    if (!kind.isAwaited || kind.random.chance(30)) return;
    const eventsLeft = kind.random.oneOf([0, 0, 0, 1, 1, 2, 3, 4]);
    if (eventsLeft === 0) this.#beginPeriod({ node, sender });
    else this.#countdown = { event: { node, sender }, eventsLeft };
  }

  #kindNamed(name: string): EventKind {
    return getOrCreate(this.#kinds, name, () => ({
      random: this.#options.random.fork(`event ${name}`),
      latestUs: new Map(),
      decidedPeriod: 0,
      isAwaited: false,
    }));
  }

  #countDown(node: FaultTarget): void {
    const countdown = this.#countdown;
    if (countdown?.event.node === node && --countdown.eventsLeft === 0) this.#beginPeriod(countdown.event);
  }

  #endPeriodAfter(lengthUs: number): void {
    const { simulator } = this.#options;
    const period = this.#period;
    simulator.schedule(simulator.nowUs + 1 + lengthUs, () => {
      if (this.#period === period) this.#beginPeriod(undefined);
    });
  }

  /** Without `event`, the time of the previous period is over. */
  #beginPeriod(event: RareEvent | undefined): void {
    const { simulator, attacks, settings, endUs } = this.#options;
    const strategy = this.#strategy;
    const atUs = simulator.nowUs + 1;
    if (atUs >= endUs || this.#periodStartUs === atUs) return;
    const random = this.#options.random.fork(`period ${++this.#period}`);
    this.#periodStartUs = atUs;
    this.#countdown = undefined;
    for (const outage of attacks.activeOutages) if (random.chance(strategy.healPercent)) outage.endAt(atUs);

    // The previous minority may have acted on its own, and its crash takes its delayed packets with it.
    const exposed = event === undefined || this.#minority.includes(event.node) ? this.#minority : [event.node];
    const nodeFaultPercent = event === undefined ? strategy.nodeFaultPercent / 2 : strategy.nodeFaultPercent;
    if (random.chance(nodeFaultPercent)) this.#failNodes(random, exposed);

    const anyone = random.oneOf(this.#victims);
    const involved = event === undefined ? [this.#leader ?? anyone] : [event.node, event.sender];
    const victim = random.oneOf([anyone, ...involved]);
    this.#minority = this.#drawMinority(random, victim);
    this.#blockLinks(random);
    if (random.chance(strategy.commandPercent)) this.#giveCommand(random, event?.node ?? victim);
    this.#endPeriodAfter(random.integer(settings.timeoutUs, strategy.maxPeriodTimeouts * settings.timeoutUs));
  }

  #inject(random: RandomStream, rules: readonly number[], sides: Sides): void {
    if (rules.length > 0 && sides.target.length > 0)
      this.#options.inject(this.#periodStartUs, random.oneOf(rules), sides);
  }

  /** If a whole group restarts, no node's memory hides what another has failed to store. */
  #failNodes(random: RandomStream, exposed: readonly FaultTarget[]): void {
    const [first] = exposed;
    const failing =
      first !== undefined && random.chance(this.#strategy.wholeGroupPercent) ? this.#groupOf(first) : exposed;
    const { nodeRules, clientRules } = this.#strategy;
    this.#inject(random, nodeRules, { target: this.#withSurvivors(failing), other: [] });
    if (clientRules.length === 0) return;
    const clients = this.#options.attacks.nodes.filter(({ spec }) => spec.role === 'client' && random.chance(50));
    this.#inject(random, clientRules, { target: clients, other: [] });
  }

  #blockLinks(random: RandomStream): void {
    const { nodes } = this.#options.attacks;
    const { linkRules, packetRules, minorityPercent, clientPercent, linkPercent, packetPercent } = this.#strategy;
    const some = (all: readonly FaultTarget[], percent: number) => all.filter(() => random.chance(percent));
    if (random.chance(minorityPercent)) this.#inject(random, linkRules, this.#drawSides(random));
    // A client's retry would put a lost message back in its place, and so hide the loss.
    const clients = nodes.filter(({ id }) => !this.#victimsById.has(id));
    this.#inject(random, linkRules, { target: some(clients, clientPercent), other: this.#victims });
    for (const node of some(this.#victims, linkPercent))
      this.#inject(random, linkRules, { target: [node], other: some(this.#victims, 50) });
    for (const rule of packetRules)
      if (random.chance(packetPercent)) this.#inject(random, [rule], { target: some(nodes, 40), other: nodes });
  }

  /** If crashes are permanent, two peers must remain, because the run could otherwise not check their agreement. */
  #withSurvivors(failing: readonly FaultTarget[]): readonly FaultTarget[] {
    if (!this.#options.rules.some(isPermanent) || failing[0]?.spec.role !== 'client') return failing;
    const correct = this.#victims.filter(({ spec, retired }) => spec.role === 'client' && !retired);
    return failing.slice(0, Math.max(0, correct.length - 2));
  }

  #groupOf(victim: FaultTarget): readonly FaultTarget[] {
    return this.#victims.filter((node) => failureGroupOf(node) === failureGroupOf(victim));
  }

  /** Mostly the largest minority of the victim's group, so that the others need each of their members for a quorum. */
  #drawMinority(random: RandomStream, victim: FaultTarget): readonly FaultTarget[] {
    const others = this.#groupOf(victim).filter((node) => node !== victim);
    const largest = Math.max(1, Math.floor(others.length / 2));
    const size = random.chance(70) ? largest : random.integer(1, Math.max(1, others.length));
    return [victim, ...random.shuffled(others).slice(0, size - 1)];
  }

  /** Clients are on either side, so that the two sides get different messages. */
  #drawSides(random: RandomStream): Sides {
    const target = [...this.#minority];
    const other: FaultTarget[] = [];
    for (const node of this.#options.attacks.nodes) {
      if (this.#minority.includes(node) || random.chance(this.#strategy.bridgePercent)) continue;
      const isWithMinority = !this.#victims.includes(node) && random.chance(40);
      (isWithMinority ? target : other).push(node);
    }
    return random.chance(85) ? { target, other } : { target: other, other: target };
  }

  #giveCommand(random: RandomStream, { id, name }: FaultTarget): void {
    const commands = this.#options.settings.commands.filter(({ node }) => node === name);
    if (commands.length > 0) this.#performAlone(id, random.oneOf(commands).operation);
  }

  /** Waits for a microsecond without other events, because a replay could order those before or after the command. */
  #performAlone(node: NodeId, command: Operation): void {
    const { simulator, endUs } = this.#options;
    simulator.schedule(simulator.nowUs + 1, () => {
      if (simulator.nowUs >= endUs) return;
      if (simulator.hasMoreEventsNow || this.#lastEventUs === simulator.nowUs) this.#performAlone(node, command);
      else this.#options.perform(node, command);
    });
  }
}
