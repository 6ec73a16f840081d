/**
 * What a strategy can see and do. Each move is an ordinary fault or operation, which the run records, so that a replay
 * needs no adversary. A move therefore takes effect in a later microsecond, or at a crash point: only there can a
 * replay repeat it exactly.
 */
import { groupBy, itemAt } from '../../../base/lists.ts';
import type { NodeId, Operation } from '../../../contract/index.ts';
import type { FaultTarget, SimulatorControl } from '../../../scenario/faults/control.ts';
import { failureGroupOf } from '../../../scenario/faults/faulty-nodes.ts';
import type { TriggerEvent } from '../../../scenario/faults/match-event.ts';
import type { FaultRule, Scenario } from '../../../scenario/index.ts';
import type { CrashPoint } from '../../../simulator/index.ts';
import type { RandomStream, TimedOperation } from '../../../simulator/random/index.ts';
import { ChosenFault, type Sides } from '../chosen-faults.ts';
import type { LastInMicrosecond } from '../last-in-microsecond.ts';
import type { FailureBudget } from './failure-budget.ts';
import type { RareEvent } from './rare-events.ts';
import { type SortedRules, sortRules } from './rules.ts';

/** One part of a strategy. It is created when the attack begins, and may schedule moves then. */
export interface Tactic {
  /** Each event of a server or peer. */
  onEvent?(event: TriggerEvent, node: FaultTarget): void;
  onRareEvent?(event: RareEvent): void;
}

export type AttackRequest = Omit<TimedOperation, 'atUs'>;

export interface AttackOptions {
  readonly simulator: SimulatorControl;
  readonly last: LastInMicrosecond;
  readonly settings: Scenario['adversary'];
  readonly rules: readonly FaultRule[];
  /** The nodes that the adversary can choose. */
  readonly nodes: readonly FaultTarget[];
  /** Nothing begins at this time or later. */
  readonly endUs: number;
  /** Injects the fault now, or at the crash point that the running handler has reached. */
  inject(rule: number, fault: ChosenFault, point?: CrashPoint): void;
  /** The adversary's `nth` message. Messages with the same `burst` have the same sender and room. */
  broadcastOf(nth: number, burst: number): AttackRequest | undefined;
  perform(node: NodeId, operation: Operation): void;
}

export class Attack {
  /** About as long as the protocol takes to react to a failure. */
  readonly unitUs: number;
  readonly rules: SortedRules;
  readonly nodes: readonly FaultTarget[];
  /** The servers and peers. */
  readonly victims: readonly FaultTarget[];
  /** The other nodes. */
  readonly clients: readonly FaultTarget[];
  /** The nodes that the adversary can give a command. */
  readonly commandedNodes: readonly FaultTarget[];
  /** All nodes, by shard, tier or role. */
  readonly groups: readonly (readonly FaultTarget[])[];
  /** The node that last reported that it leads. */
  leader: FaultTarget | undefined;
  readonly #options: AttackOptions;
  readonly #budget: FailureBudget;
  #endUs: number;
  #lastEventUs = 0;
  #messageCount = 0;
  #burstCount = 0;
  #dueCrash: { readonly rule: number; readonly node: FaultTarget; effectsLeft: number } | undefined;

  constructor(options: AttackOptions, budget: FailureBudget) {
    const { nodes, settings } = options;
    const servers = nodes.filter(({ spec }) => spec.role !== 'client' || spec.isPeer);
    this.#options = options;
    this.#budget = budget;
    this.#endUs = options.endUs;
    this.unitUs = settings.timeoutUs;
    this.rules = sortRules(options.rules);
    this.nodes = nodes;
    this.victims = servers.length > 0 ? servers : nodes;
    this.clients = nodes.filter((node) => !this.victims.includes(node));
    this.commandedNodes = nodes.filter(({ name }) => settings.commands.some(({ node }) => node === name));
    this.groups = groupBy(nodes, failureGroupOf);
  }

  get nowUs(): number {
    return this.#options.simulator.nowUs;
  }

  get remainingUs(): number {
    return this.#endUs - this.nowUs;
  }

  get remainingMessages(): number {
    return this.#options.settings.broadcasts - this.#messageCount;
  }

  ruleAt(rule: number): FaultRule {
    return itemAt(this.#options.rules, rule);
  }

  groupOf(node: FaultTarget): readonly FaultTarget[] {
    return this.groups.find((group) => group.includes(node)) ?? [node];
  }

  /** Whether the node waits for its disk to store something. */
  isWriting({ id }: FaultTarget): boolean {
    return this.#options.simulator.disks.isWriting(id);
  }

  /** Calls `act` after `delayUs` and one more microsecond, unless the attack is over by then. */
  after(delayUs: number, act: () => void): void {
    const atUs = this.nowUs + 1 + Math.floor(delayUs);
    if (atUs < this.#endUs) this.#options.simulator.schedule(atUs, () => atUs < this.#endUs && act());
  }

  /** Calls `act` again and again, after random gaps whose mean is `meanGapUs`. */
  repeat(random: RandomStream, meanGapUs: number, act: () => void): void {
    this.after(random.integer(0, Math.floor(2 * meanGapUs)), () => {
      act();
      this.repeat(random, meanGapUs, act);
    });
  }

  allows(rule: number, nodes: readonly FaultTarget[]): boolean {
    return nodes.length > 0 && this.#budget.allows(this.ruleAt(rule), nodes);
  }

  /** Injects the fault in the next microsecond, if the model allows it then. */
  inject(rule: number, target: readonly FaultTarget[], other: Sides['other'] = []): ChosenFault {
    const fault = new ChosenFault({ target, other });
    const atUs = this.nowUs + 1;
    const injectIfAllowed = () => {
      if (atUs < this.#endUs && this.allows(rule, target)) this.#options.inject(rule, fault);
    };
    if (target.length > 0 && atUs < this.#endUs) this.#options.last.schedule(atUs, injectIfAllowed);
    return fault;
  }

  /** Crashes the node inside a handler, after so many further sends or disk calls. It replaces an earlier such move. */
  crashAfterEffects(rule: number, node: FaultTarget, effects: number): void {
    this.#dueCrash = { rule, node, effectsLeft: effects };
  }

  /** One client sends so many messages in a row, or all that are left. */
  broadcast(count: number): void {
    const burst = ++this.#burstCount;
    const sendOne = (left: number) => {
      if (left === 0 || this.remainingMessages === 0) return;
      this.whenAlone(() => {
        if (this.remainingMessages === 0) return;
        const request = this.#options.broadcastOf(++this.#messageCount, burst);
        if (request !== undefined) this.#options.perform(request.node, request.operation);
        sendOne(left - 1);
      });
    };
    sendOne(count);
  }

  /** Gives the node one of its commands, or a few in a row, so that one arrives while another is in progress. */
  command(random: RandomStream, { id, name }: FaultTarget): void {
    const commands = this.#options.settings.commands.filter(({ node }) => node === name);
    if (commands.length === 0) return;
    const give = (left: number) => {
      const { operation } = random.oneOf(commands);
      this.whenAlone(() => {
        this.#options.perform(id, operation);
        if (left > 1) give(left - 1);
      });
    };
    give(random.oneOf([1, 1, 2, 3]));
  }

  /** Waits for a microsecond without other events, because a replay could order those before or after `act`. */
  whenAlone(act: () => void): void {
    const { simulator } = this.#options;
    this.after(0, () => {
      if (simulator.hasMoreEventsNow || this.#lastEventUs === simulator.nowUs) this.whenAlone(act);
      else act();
    });
  }

  /** No move begins from now on. */
  end(): void {
    this.#endUs = this.nowUs;
  }

  onEvent(event: TriggerEvent): void {
    this.#lastEventUs = event.atUs;
    const due = this.#dueCrash;
    if (event.what !== 'crash-point' || event.node !== due?.node.id || due.effectsLeft-- > 0) return;
    this.#dueCrash = undefined;
    if (this.remainingUs > 0 && this.allows(due.rule, [due.node]))
      this.#options.inject(due.rule, new ChosenFault({ target: [due.node], other: [] }), event);
  }
}
