/**
 * The nemesis (Jepsen's name) decides when each rule injects its fault. `rule` below is an index into the scenario's
 * `faults:`. Faults of different rules may overlap. Random faults of packets, disks and clocks are decided elsewhere.
 */

import { defined } from '../../base/assert.ts';
import { itemAt } from '../../base/lists.ts';
import type { NodeId, Operation } from '../../contract/index.ts';
import { longestFaultUs } from '../../scenario/faults/action.ts';
import { FaultContext, type FaultContextOptions } from '../../scenario/faults/context.ts';
import type { SimulatorControl } from '../../scenario/faults/control.ts';
import { FaultDecisions } from '../../scenario/faults/decisions.ts';
import type { InjectionContext } from '../../scenario/faults/define.ts';
import type { Extensions } from '../../scenario/faults/extensions.ts';
import { kindOf } from '../../scenario/faults/index.ts';
import type { TriggerEvent } from '../../scenario/faults/match-event.ts';
import { wordOf } from '../../scenario/faults/print.ts';
import { isRepeated, startupTest } from '../../scenario/index.ts';
import type { CutShape, FaultRule, Scenario, Target } from '../../scenario/types.ts';
import { packetOf } from '../../simulator/index.ts';
import {
  type FaultTime,
  faultName,
  type IdTranslation,
  RandomStream,
  type RuleId,
  ruleName,
  type ScheduledFault,
  type TimedOperation,
} from '../../simulator/random/index.ts';
import { Adversary } from './adversary.ts';
import { Attacks, type Sides } from './attacks.ts';
import { LastInMicrosecond } from './last-in-microsecond.ts';
import { type EventNames, Triggers } from './triggers.ts';

/** A fault that was injected. It caused the events numbered from `after` (exclusive) to `until` (inclusive). */
export interface InjectedFault extends ScheduledFault {
  readonly atUs: number;
  readonly after: number;
  readonly until: number;
}

/** The event that triggered a fault. */
interface Trigger {
  readonly name: string;
  readonly entry: TriggerEvent;
}

interface Period {
  readonly startUs: number;
  readonly endUs: number;
  /** The round-trip time. Set only for the phases of a test script. */
  readonly tripUs?: number;
}

export interface NemesisOptions extends FaultContextOptions {
  readonly rules: readonly FaultRule[];
  /** The latest time at which a repeating (`every`) rule may inject a fault. */
  readonly chaosEndUs: number;
  /**
   * A fixed list of faults to replay. If given, exactly these faults happen, and the timing in the scenario's fault
   * rules is ignored.
   */
  readonly scheduledFaults?: readonly ScheduledFault[] | undefined;
  /** The adversary's settings, and the function through which it gives commands. */
  readonly adversary?: { readonly settings: Scenario['adversary']; perform(node: NodeId, command: Operation): void };
  readonly eventNames?: EventNames | undefined;
  /** Maps the name of an event in this run to the name that `scheduledFaults` use for it. */
  readonly translate?: IdTranslation | undefined;
}

/**
 * Injects the faults. Each fault is described by these random decisions, which a replay can override:
 *
 * - `gap`: the time since the previous fault
 * - `delay`: the time since the event that triggered the fault
 * - `happens`: whether the fault is injected. The default is yes in a run with a seed, and no in a run without one.
 * - `target`: the node that the fault hits
 * - `target led`, `target connected`: used instead of `target` for "the current leader" or "a client's server"
 * - `lasts`: the duration
 *
 * So a replay without a seed has only the faults whose `happens` it overrides, and removing one fault changes no other.
 */
export class Nemesis {
  /** The rules that had a fault skipped, because more nodes would have been down than the fault model allows. */
  readonly rulesOutsideModel = new Set<number>();
  /** Called when a fault is injected, and when none is active any more. */
  onChange = () => {};
  readonly attacks: Attacks;
  /** The commands that the adversary has given. Their times count from the start of the workload. */
  readonly commands: TimedOperation[] = [];
  readonly #simulator: SimulatorControl;
  readonly #rules: readonly FaultRule[];
  readonly #ruleIds: readonly RuleId[];
  readonly #context: FaultContext;
  readonly #chaosEndUs: number;
  readonly #faultCounts: number[];
  readonly #triggers: Triggers;
  /** The fixed list of faults to replay. Undefined if the rules decide when faults happen. */
  readonly #scheduled: ScheduledFaults | undefined;
  readonly #eventNames: EventNames | undefined;
  readonly #translate: IdTranslation | undefined;
  readonly #injectedFaults: InjectedFault[] = [];
  readonly #last: LastInMicrosecond;
  readonly #adversaryOptions: NemesisOptions['adversary'];
  #adversary: Adversary | undefined;
  /** For each started rule: the origin of its relative times, and the latest time at which it may repeat its fault. */
  readonly #periods = new Map<number, Period>();
  readonly #watchesStartup: boolean;
  /** In the state `ending`, no new fault begins, but active faults still end on schedule. */
  #state: 'injecting' | 'ending' | 'frozen' = 'injecting';
  /** The time by which all event-triggered faults have run for their full duration. */
  #triggeredEndUs = 0;
  #workloadStartUs = 0;

  constructor(options: NemesisOptions) {
    this.#simulator = options.simulator;
    this.#last = new LastInMicrosecond(options.simulator);
    this.attacks = new Attacks(options.simulator, this.#last);
    this.#adversaryOptions = options.adversary;
    this.#rules = options.rules;
    this.#ruleIds = ruleIdsOf(options.rules);
    this.#context = new FaultContext(options, () => this.onChange());
    this.#chaosEndUs = options.chaosEndUs;
    this.#faultCounts = options.rules.map(() => 0);
    const hasPrograms = options.simulator.participants.some(({ spec }) => spec.program !== undefined);
    this.#triggers = new Triggers(options.rules, (target, node) => this.matchesTarget(target, node), hasPrograms);
    this.#scheduled = options.scheduledFaults && new ScheduledFaults(options.scheduledFaults, this.labels);
    this.#eventNames = options.eventNames;
    this.#translate = options.translate;
    this.#watchesStartup = options.rules.some(({ test }) => test === startupTest);
    this.#startRules(startupTest, { startUs: 0, endUs: 0 });
  }

  /** The faults so far. Passing them as `scheduledFaults` replays them. */
  get injectedFaults(): readonly InjectedFault[] {
    return this.#injectedFaults;
  }

  /** The number of faults by rule. */
  get faultCounts(): readonly number[] {
    return this.#faultCounts;
  }

  /** The names of the rules, as used in decision IDs. */
  get labels(): readonly string[] {
    return this.#ruleIds.map(ruleName);
  }

  /**
   * Schedules the first fault of every rule outside tests. Call it once. The times of rules and of `scheduledFaults`
   * count from `workloadStartUs`.
   */
  start(workloadStartUs = 0): void {
    this.#workloadStartUs = workloadStartUs;
    if (this.#scheduled !== undefined) {
      this.#scheduled.start((atUs, rule, nth) => {
        const inject = () => this.#inject(rule, nth, { atUs });
        const queue = isRepeated(itemAt(this.#rules, rule).timing) ? this.#last : this.#simulator;
        queue.schedule(workloadStartUs + atUs, inject);
      });
      return;
    }
    this.#startRules(undefined, { startUs: workloadStartUs, endUs: workloadStartUs + this.#chaosEndUs });
    this.#startAdversary();
  }

  /** Whether the adversary has taken part. False in a replay of its faults. */
  get hasAdversary(): boolean {
    return this.#adversary !== undefined;
  }

  #startAdversary(): void {
    const simulator = this.#simulator;
    const rules = this.#rules;
    if (this.#adversaryOptions === undefined || !rules.some(({ timing }) => timing.kind === 'adversary')) return;
    const { settings, perform } = this.#adversaryOptions;
    const startUs = this.#workloadStartUs;
    const key = simulator.decisions.decide(
      { about: 'workload', operation: 'adversary', nth: 1, what: 'key' },
      0,
      (word) => word,
    );
    // A run without a seed has no random faults.
    if (key === 0) return;
    const attempts = rules.map(() => 0);
    this.#adversary = new Adversary({
      simulator,
      settings,
      rules,
      attacks: this.attacks,
      random: new RandomStream(key),
      endUs: startUs + this.#chaosEndUs,
      inject: (atUs, rule, sides) => {
        const nth = itemAt(attempts, rule) + 1;
        attempts[rule] = nth;
        const draw = this.#decisionsOf(rule, nth, sides);
        this.#last.schedule(atUs, () => this.#inject(rule, nth, { atUs: atUs - startUs }, this.#injectionOf(draw)));
      },
      perform: (node, operation) => {
        this.commands.push({ atUs: simulator.nowUs - startUs, node, operation });
        perform(node, operation);
      },
    });
    this.#adversary.start();
  }

  /** Starts the rules of a phase that begins now. The faults of `every` rules begin within `lengthUs`. */
  startPhase(rules: readonly number[], lengthUs: number, tripUs: number): void {
    if (this.#scheduled !== undefined) return;
    const { nowUs } = this.#simulator;
    for (const rule of rules) this.#startRule(rule, { startUs: nowUs, endUs: nowUs + lengthUs, tripUs });
  }

  /**
   * Gives a fault rule that has not fired yet another attempt. A rule with a fixed time injects its fault now. A rule
   * that waits for the nth matching event starts counting again.
   */
  retry(rule: number): void {
    if (this.#scheduled !== undefined) return;
    if (itemAt(this.#rules, rule).timing.kind === 'at') this.#injectIfDecided(rule, 1);
    else this.#triggers.reset(rule);
  }

  /** Stops a rule, so that it no longer repeats and no event triggers it. */
  stopRule(rule: number): void {
    this.#periods.delete(rule);
  }

  hasHadEffect(rule: number): boolean {
    const signs = this.#context.effects.get(ruleName(itemAt(this.#ruleIds, rule)));
    return itemAt(this.#faultCounts, rule) > 0 && (signs?.some((hasHappened) => hasHappened()) ?? true);
  }

  get extensions(): Extensions {
    return this.#context.extensions;
  }

  matchesTarget(target: Target, node: NodeId): boolean {
    return this.#context.userTargets.matchesTarget(target, node);
  }

  get hasActiveFaults(): boolean {
    return this.#context.hasActiveFaults;
  }

  #startRules(name: string | undefined, period: Period): void {
    for (const [rule, { test }] of this.#rules.entries()) if (test === name) this.#startRule(rule, period);
  }

  #startRule(rule: number, period: Period): void {
    const { timing } = itemAt(this.#rules, rule);
    this.#periods.set(rule, period);
    const timeOf = (us: number) => Math.max(period.startUs + us + this.#tripsUsOf(rule), this.#simulator.nowUs);
    if (timing.kind === 'at') this.#simulator.schedule(timeOf(timing.atUs), () => this.#injectIfDecided(rule, 1));
    else if (timing.kind === 'every') this.#scheduleNext(rule, 1, timeOf(timing.fromUs));
  }

  #tripsUsOf(rule: number): number {
    const { trips = 0 } = itemAt(this.#rules, rule);
    return Math.ceil(trips * (this.#periods.get(rule)?.tripUs ?? 0));
  }

  /**
   * Passes an event to the fault triggers. Call it for every event if any rule has a trigger, or if events need names.
   * During the `boot` stage, only rules with `in: startup` can be triggered. During the `setup` stage, no rule can.
   */
  onEvent(entry: TriggerEvent, stage: 'boot' | 'setup' | 'workload' = 'workload'): void {
    if (this.#state !== 'injecting') return;
    this.#eventNames?.onEvent(entry);
    if (stage === 'setup' || (stage === 'boot' && !this.#watchesStartup)) return;
    this.#adversary?.onEvent(entry);
    // Save this event's name first: injecting a fault causes newer events.
    const name = this.#eventNames?.latest ?? '';
    const scheduledName = this.#translate?.(name, this.#eventNames?.latestSeries ?? '') ?? name;
    if (this.#scheduled === undefined) {
      const originOf = (rule: number) => this.#periods.get(rule)?.startUs;
      this.#triggers.onEvent(entry, (rule, nth) => this.#onTriggered({ name, entry }, rule, nth), originOf);
    } else {
      this.#scheduled.onEvent(scheduledName, (...due) => this.#onFaultDue({ name, entry }, ...due));
    }
  }

  get isFrozen(): boolean {
    return this.#state === 'frozen';
  }

  /**
   * Stops injecting new faults, and calls `onEnd` once the event-triggered faults have ended. The planned end of the
   * fault-injection phase cannot account for those faults, because their times are unknown before the run.
   */
  endChaos(onEnd: () => void): void {
    this.#state = 'ending';
    const endUs = Math.min(this.#triggeredEndUs, this.#context.activeUntilUs);
    if (endUs <= this.#simulator.nowUs) onEnd();
    else this.#simulator.schedule(endUs, () => this.endChaos(onEnd));
  }

  /** From now on no fault is injected or undone. `Simulator.heal` ends the active ones. */
  freeze(): void {
    this.#state = 'frozen';
    this.#context.freeze();
    this.attacks.freeze();
  }

  #scheduleNext(rule: number, nth: number, sinceUs: number): void {
    const { timing } = this.#rules[rule] as FaultRule;
    if (timing.kind !== 'every') return;
    const gapUs = this.#decisionsOf(rule, nth).inRange('gap', timing.everyUs);
    const atUs = sinceUs + Math.max(1, gapUs);
    const { startUs, endUs } = defined(this.#periods.get(rule), 'the period of a rule');
    if (atUs > Math.min(endUs, startUs + (timing.untilUs ?? Number.POSITIVE_INFINITY))) return;
    this.#last.schedule(atUs, () => {
      if (this.#state !== 'injecting' || !this.#periods.has(rule)) return;
      if (this.#triggers.mayInjectNow(rule)) this.#injectIfDecided(rule, nth);
      this.#scheduleNext(rule, nth + 1, atUs);
    });
  }

  /**
   * Injects a fault whose trigger event has just occurred. Without a delay, the exact point depends on what is running:
   * - If no event handler is running, the fault is injected at once, before the process handles the event.
   * - If the fault kills the process whose handler is running, it is injected before the next send or disk call.
   * - Otherwise, the fault is injected when the handler has returned.
   */
  #onTriggered(trigger: Trigger, rule: number, nth: number): void {
    const { timing } = this.#rules[rule] as FaultRule;
    if (timing.kind !== 'after') return;
    const delayUs = this.#decisionsOf(rule, nth).inRange('delay', timing.delayUs) + this.#tripsUsOf(rule);
    if (this.#happens(rule, nth)) this.#onFaultDue(trigger, rule, nth, delayUs);
  }

  #onFaultDue({ name, entry }: Trigger, rule: number, nth: number, delayUs: number): void {
    const { nowUs, runningHost, crashPoints } = this.#simulator;
    const isInHandler = runningHost !== undefined;
    const draw = this.#decisionsOf(rule, nth);
    let isDone = false;
    const inject = () => {
      if (isDone) return;
      isDone = true;
      this.#inject(rule, nth, { after: name, delayUs }, this.#injectionOf(draw, entry));
    };
    const endsProcessOf = (node: NodeId) => this.#endsProcessOf(node, rule, this.#injectionOf(draw, entry));
    if (delayUs === 0 && !isInHandler) inject();
    else this.#simulator.schedule(nowUs + delayUs, inject);
    if (delayUs === 0 && isInHandler) crashPoints.offer({ endsProcessOf, inject });
  }

  #endsProcessOf(node: NodeId, rule: number, injection: InjectionContext): boolean {
    if (!this.#mayInject) return false;
    const faultRule = itemAt(this.#rules, rule);
    const victims = kindOf(faultRule).victims?.(faultRule, injection) ?? [];
    return victims.some(({ id }) => id === node) && this.#context.admitsFailure(victims);
  }

  /**
   * Builds the context for injecting one fault. If the rule's target is the keyword `it`, this also resolves that
   * keyword to the node on which the triggering event occurred.
   */
  #injectionOf(draw: FaultDecisions, event?: TriggerEvent): InjectionContext {
    this.#context.setEventNode(event?.node ?? 0);
    return { context: this.#context, draw, connection: event && connectionOf(event) };
  }

  #injectIfDecided(rule: number, nth: number): void {
    if (!this.#happens(rule, nth)) return;
    this.#inject(rule, nth, { atUs: this.#simulator.nowUs - this.#workloadStartUs });
  }

  #inject(
    rule: number,
    nth: number,
    when: FaultTime,
    injection = this.#injectionOf(this.#decisionsOf(rule, nth)),
  ): void {
    if (!this.#mayInject) return;
    const eventCountBefore = this.#simulator.events;
    const faultRule = this.#rules[rule] as FaultRule;
    const refusalCountBefore = this.#context.refusalCount;
    const isInjected = kindOf(faultRule).inject(faultRule, injection);
    if (this.#context.refusalCount > refusalCountBefore) this.rulesOutsideModel.add(rule);
    if (!isInjected) return;
    if ('after' in when) {
      const nodes = this.#simulator.participants.map(({ name, spec }) => ({ ...spec, name }));
      this.#triggeredEndUs = Math.max(this.#triggeredEndUs, this.#simulator.nowUs + longestFaultUs(faultRule, nodes));
    }
    this.#faultCounts[rule] = itemAt(this.#faultCounts, rule) + 1;
    this.#injectedFaults.push({
      fault: { nth, ...itemAt(this.#ruleIds, rule) },
      when,
      atUs: this.#simulator.nowUs,
      after: eventCountBefore,
      until: this.#simulator.events,
    });
    this.onChange();
  }

  get #mayInject(): boolean {
    return this.#state === 'injecting';
  }

  #happens(rule: number, nth: number): boolean {
    return this.#decisionsOf(rule, nth).value('happens', 0, () => 1) !== 0;
  }

  #decisionsOf(rule: number, nth: number, sides?: Sides): FaultDecisions {
    const ofAdversary =
      itemAt(this.#rules, rule).timing.kind === 'adversary' ? this.attacks.newFault(sides) : undefined;
    return new FaultDecisions(this.#context, { nth, ...itemAt(this.#ruleIds, rule) }, ofAdversary);
  }
}

function connectionOf(entry: TriggerEvent): string | undefined {
  if (entry.what === 'crash-point') return undefined;
  if (entry.what === 'socket') return entry.detail.connection;
  const packet = packetOf(entry);
  return packet !== undefined && 'connection' in packet ? String(packet.connection) : undefined;
}

/**
 * Returns stable ids for the rules, made of verb and target: `crash-leader`, `partition-s1-to-clients`. Repeated ids
 * get a number: `crash-leader/2`. Ids do not depend on the position in the file, so adding a different rule changes no
 * existing id.
 */
export function ruleIdsOf(rules: readonly FaultRule[]): readonly RuleId[] {
  const counts = new Map<string, number>();
  return rules.map((rule) => {
    const id = { verb: rule.verb, target: 'cut' in rule ? cutLabel(rule.cut) : targetLabel(rule.target) };
    const copy = (counts.get(ruleName(id)) ?? 0) + 1;
    counts.set(ruleName(id), copy);
    return copy === 1 ? id : { ...id, copy };
  });
}

function cutLabel(cut: CutShape): string {
  switch (cut.kind) {
    case 'isolate':
      return targetLabel(cut.target);
    case 'bridge':
    case 'ring':
    case 'split':
      return `${cut.kind}-${targetLabel(cut.target)}`;
    case 'between':
      return `${targetLabel(cut.a)}-and-${targetLabel(cut.b)}`;
    case 'one-way':
      return `${targetLabel(cut.from)}-to-${targetLabel(cut.to)}`;
    case 'zone':
      return `zone-${cut.zone ?? 'any'}`;
  }
}

function targetLabel(target: Target): string {
  if (target.kind === 'named') return target.names.join('+');
  if (target.kind === 'gateway-of') return `gateway-of-${targetLabel(target.client)}`;
  if (target.kind === 'leader' && target.shard !== undefined) return `leader-of-${target.shard}`;
  return defined(wordOf(target), 'the keyword of a target');
}

/** Called when a fault is due after `delayUs`. */
export type OnFaultDue = (rule: number, nth: number, delayUs: number) => void;

export class ScheduledFaults {
  readonly #timed: { readonly atUs: number; readonly rule: number; readonly nth: number }[] = [];
  /** The faults that wait for a trigger event, keyed by the name of that event. */
  readonly #waiting = new Map<string, { readonly rule: number; readonly nth: number; readonly delayUs: number }[]>();

  /** @throws Error for a fault of an unknown rule. */
  constructor(faults: readonly ScheduledFault[], labels: readonly string[]) {
    for (const { fault, when } of faults) {
      const rule = labels.indexOf(ruleName(fault));
      const { nth } = fault;
      if (rule < 0) throw new Error(`fault "${faultName(fault)}" matches no fault rule of the scenario`);
      if ('atUs' in when) this.#timed.push({ atUs: when.atUs, rule, nth });
      else {
        const waiting = this.#waiting.get(when.after) ?? [];
        this.#waiting.set(when.after, [...waiting, { rule, nth, delayUs: when.delayUs }]);
      }
    }
  }

  /** The index of the first fault of an unknown rule; -1 if there is none. */
  static findUnknown(faults: readonly ScheduledFault[], labels: readonly string[]): number {
    return faults.findIndex(({ fault }) => !labels.includes(ruleName(fault)));
  }

  /** Whether any fault waits for an event. */
  static needEvents(faults: readonly ScheduledFault[]): boolean {
    return faults.some(({ when }) => 'after' in when);
  }

  /** Calls `schedule` for each fault with a fixed time. */
  start(schedule: (atUs: number, rule: number, nth: number) => void): void {
    for (const { atUs, rule, nth } of this.#timed) schedule(atUs, rule, nth);
  }

  onEvent(event: string, due: OnFaultDue): void {
    for (const { rule, nth, delayUs } of this.#waiting.get(event) ?? []) due(rule, nth, delayUs);
  }
}
