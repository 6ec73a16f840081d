/**
 * The nemesis (Jepsen's name) decides when each rule injects its fault. A rule is a scheduled fault of the case, and
 * `rule` below is its index in `faultsOf`. Faults of different rules may overlap. Random faults of packets, disks and
 * clocks are decided elsewhere.
 */

import { assert, defined } from '../../base/assert.ts';
import { itemAt } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import { longestFaultUs } from '../../scenario/faults/action.ts';
import { FaultContext, type FaultContextOptions } from '../../scenario/faults/context.ts';
import type { SimulatorControl } from '../../scenario/faults/control.ts';
import { FaultDecisions } from '../../scenario/faults/decisions.ts';
import type { InjectionContext } from '../../scenario/faults/define.ts';
import type { Extensions } from '../../scenario/faults/extensions.ts';
import { type FaultAction, kindOf } from '../../scenario/faults/index.ts';
import type { TriggerEvent } from '../../scenario/faults/match-event.ts';
import { faultsOf, isRepeated, nameOfFault, originOf, type ScheduledFault, withIds } from '../../scenario/index.ts';
import type { FaultRule, FaultTime, RecordedTiming, Scenario, Target } from '../../scenario/types.ts';
import { type CrashPoint, packetOf } from '../../simulator/index.ts';
import {
  type FaultId,
  type IdTranslation,
  RandomStream,
  ruleName,
  type TimedOperation,
} from '../../simulator/random/index.ts';
import { Adversary, type AdversaryOptions } from './adversary/adversary.ts';
import { type ChosenFault, ChosenFaults } from './chosen-faults.ts';
import { LastInMicrosecond } from './last-in-microsecond.ts';
import { CrashPointNames, type EventNames, type NamedEvent, Triggers } from './triggers.ts';

/** A fault that was injected. It caused the events numbered from `after` (exclusive) to `until` (inclusive). */
export interface InjectedFault {
  readonly action: ScheduledFault;
  readonly fault: FaultId;
  readonly when: FaultTime;
  readonly atUs: number;
  readonly after: number;
  readonly until: number;
  /** The nodes that the fault has hit. */
  readonly nodes: readonly NodeId[];
}

/**
 * A written rule can wait for these events, so the simulator expects a crash before their handlers. A shrunk fault may
 * follow any other event too, such as a timer or a boot, and then waits until that handler has returned.
 */
const awaitableKinds = new Set<TriggerEvent['what']>(['receive', 'corrupt', 'disk', 'send', 'socket', 'observe']);

interface Period {
  readonly startUs: number;
  readonly endUs: number;
  /** The round-trip time. Set only for the phases of a test script. */
  readonly tripUs?: number;
}

export interface NemesisOptions extends FaultContextOptions {
  readonly actions: Pick<Scenario, 'faults' | 'tests'>;
  /** The latest time at which a repeating (`every`) rule may inject a fault. */
  readonly chaosEndUs: number;
  /** `earliestEndUs` counts from the start of the workload here. */
  readonly adversary?: Pick<AdversaryOptions, 'settings' | 'model' | 'earliestEndUs' | 'broadcastOf' | 'perform'>;
  readonly eventNames?: EventNames | undefined;
  /** If set, a trigger that waits for sent data waits for a write to a socket. */
  readonly sendsBytes?: boolean | undefined;
  /** Maps the name of an event in this run to the name that recorded faults use for it. */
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
 * A recorded fault has its time and its `choices` instead of these. Removing one fault changes no other.
 */
export class Nemesis {
  /** The rules that had a fault skipped, because more nodes would have been down than the fault model allows. */
  readonly rulesOutsideModel = new Set<number>();
  /** Called when a fault is injected, and when none is active any more. */
  onChange = () => {};
  readonly chosenFaults: ChosenFaults;
  /** The messages and commands of the adversary. Their times count from the start of the workload. */
  readonly adversaryOperations: TimedOperation[] = [];
  readonly #simulator: SimulatorControl;
  readonly #rules: readonly ScheduledFault[];
  /** The rules before this index are outside the tests. */
  readonly #firstOfTests: number;
  readonly #context: FaultContext;
  readonly #chaosEndUs: number;
  readonly #faultCounts: number[];
  /** The rules that had a fault skipped, because its connection did not exist. */
  readonly #rulesWithoutConnection = new Set<number>();
  readonly #triggers: Triggers;
  /** The recorded faults that wait for an event, by the name of that event. */
  readonly #waiting = new Map<string, { readonly rule: number; readonly nth: number; readonly delayUs: number }[]>();
  readonly #eventNames: EventNames | undefined;
  readonly #translate: IdTranslation | undefined;
  readonly #injectedFaults: InjectedFault[] = [];
  readonly #last: LastInMicrosecond;
  readonly #adversaryOptions: NemesisOptions['adversary'];
  readonly #votersOf: NemesisOptions['votersOf'];
  readonly #crashPointNames = new CrashPointNames();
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
    this.chosenFaults = new ChosenFaults(options.simulator, this.#last);
    this.#adversaryOptions = options.adversary;
    this.#votersOf = options.votersOf;
    const rules = faultsOf(options.actions);
    this.#rules = rules;
    this.#firstOfTests = options.actions.faults.length;
    this.#context = new FaultContext(options, () => this.onChange());
    this.#chaosEndUs = options.chaosEndUs;
    this.#faultCounts = rules.map(() => 0);
    this.#triggers = new Triggers(rules, {
      matchesTarget: (target, node) => this.matchesTarget(target, node),
      sendsBytes: options.sendsBytes,
      originOf: (rule) => this.#periods.get(rule)?.startUs,
      onTrigger: (trigger, rule, nth) => this.#onTriggered(trigger, rule, nth),
    });
    this.#eventNames = options.eventNames;
    this.#translate = options.translate;
    this.#watchesStartup = rules.some(({ isInStartup }) => isInStartup);
    for (const [rule, { isInStartup }] of rules.entries())
      if (isInStartup) this.#startRule(rule, { startUs: 0, endUs: 0 });
  }

  get rules(): readonly ScheduledFault[] {
    return this.#rules;
  }

  /** The faults so far. */
  get injectedFaults(): readonly InjectedFault[] {
    return this.#injectedFaults;
  }

  /** The number of faults by rule. */
  get faultCounts(): readonly number[] {
    return this.#faultCounts;
  }

  /** The names of the actions that have injected no fault, because their connection did not exist. */
  get faultsWithoutConnection(): readonly string[] {
    const rules = [...this.#rulesWithoutConnection].filter((rule) => this.#faultCounts[rule] === 0);
    return rules.map((rule) => nameOfFault(itemAt(this.#rules, rule)));
  }

  /** The names of the rules, as used in decision IDs. */
  get labels(): readonly string[] {
    return this.#rules.map(({ id }) => ruleName(id));
  }

  /**
   * Schedules the first fault of every rule outside tests. Call it once. Their times count from `workloadStartUs`.
   * `onEarlyEnd` is called if the adversary ends its attack before the planned end of the fault-injection phase.
   */
  start(workloadStartUs = 0, onEarlyEnd = () => {}): void {
    this.#workloadStartUs = workloadStartUs;
    const period = { startUs: workloadStartUs, endUs: workloadStartUs + this.#chaosEndUs };
    for (const [rule, { isInStartup }] of this.#rules.entries())
      if (rule < this.#firstOfTests && !isInStartup) this.#startRule(rule, period);
    this.#startAdversary(onEarlyEnd);
  }

  /** Whether the adversary has taken part. False if the case has only its recorded faults. */
  get hasAdversary(): boolean {
    return this.#adversary !== undefined;
  }

  #startAdversary(onEarlyEnd: () => void): void {
    const simulator = this.#simulator;
    const rules = this.#rules;
    if (this.#adversaryOptions === undefined || !rules.some(({ timing }) => timing.kind === 'adversary')) return;
    const { earliestEndUs, perform, ...given } = this.#adversaryOptions;
    const startUs = this.#workloadStartUs;
    const key = simulator.decisions.decide(
      { about: 'workload', operation: 'adversary', nth: 1, what: 'key' },
      0,
      (word) => word,
    );
    // A run without a seed has no random faults.
    if (key === 0) return;
    const attempts = rules.map(() => 0);
    const isPending = ({ timing }: ScheduledFault, rule: number) =>
      originOf(timing) !== 'adversary' && (timing.kind === 'every' || this.#faultCounts[rule] === 0);
    this.#adversary = new Adversary({
      simulator,
      last: this.#last,
      rules,
      nodes: this.chosenFaults.nodes,
      random: new RandomStream(key),
      earliestEndUs: startUs + earliestEndUs,
      endUs: startUs + this.#chaosEndUs,
      votersOf: this.#votersOf,
      pendingRules: () => rules.filter(isPending),
      inject: (rule, fault, point) => {
        attempts[rule] = itemAt(attempts, rule) + 1;
        this.#injectChosen(rule, itemAt(attempts, rule), fault, point);
      },
      perform: (node, operation) => {
        this.adversaryOperations.push({ atUs: simulator.nowUs - startUs, node, operation });
        perform(node, operation);
      },
      onEarlyEnd,
      ...given,
    });
  }

  #injectChosen(rule: number, nth: number, fault: ChosenFault, point: CrashPoint | undefined): void {
    const { nowUs, nodes } = this.#simulator;
    if (point === undefined) {
      const injection = this.#injectionOf(this.#decisionsOf(rule, nth, fault));
      this.#inject(rule, nth, { atUs: nowUs - this.#workloadStartUs }, injection);
      return;
    }
    const name = this.#crashPointNames.nameOf(point, defined(nodes[point.node], 'the node of a crash point').name);
    this.#onFaultDue({ name, entry: point }, rule, nth, 0, fault);
  }

  /** Starts the faults of a phase that begins now. */
  startPhase(actions: readonly ScheduledFault[], tripUs: number): void {
    const period = { startUs: this.#simulator.nowUs, endUs: Number.POSITIVE_INFINITY, tripUs };
    for (const action of actions) if (!action.isInStartup) this.#startRule(this.#rules.indexOf(action), period);
  }

  /**
   * Gives a fault rule that has not fired yet another attempt. A rule with a fixed time injects its fault now. A rule
   * that waits for the nth matching event starts counting again.
   */
  retry(rule: number): void {
    if (itemAt(this.#rules, rule).timing.kind === 'at') this.#injectIfDecided(rule, 1);
    else this.#triggers.reset(rule);
  }

  /** Injects a fault that no rule of the case has, because a test has only just chosen it. It is recorded like any. */
  injectNow(given: FaultAction): void {
    const when = { atUs: this.#simulator.nowUs - this.#workloadStartUs };
    const action = itemAt(
      withIds([{ ...given, timing: { kind: 'at', ...when }, atLeast: undefined } as const], this.#rules),
      0,
    );
    const fault = { nth: this.#injectedFaults.length + 1, ...action.id };
    if (this.#mayInject)
      this.#injectAction(action, fault, when, this.#injectionOf(new FaultDecisions(this.#context, fault)));
  }

  /** Stops a rule, so that it no longer repeats and no event triggers it. */
  stopRule(rule: number): void {
    this.#periods.delete(rule);
  }

  hasHadEffect(rule: number): boolean {
    const signs = this.#context.effects.get(ruleName(itemAt(this.#rules, rule).id));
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

  #startRule(rule: number, period: Period): void {
    const { timing } = itemAt(this.#rules, rule);
    assert(!this.#periods.has(rule), 'a rule starts once');
    this.#periods.set(rule, period);
    const timeOf = (us: number) => Math.max(period.startUs + us + this.#tripsUsOf(rule), this.#simulator.nowUs);
    if (timing.kind === 'at') this.#simulator.schedule(timeOf(timing.atUs), () => this.#injectIfDecided(rule, 1));
    else if (timing.kind === 'every') this.#scheduleNext(rule, 1, timeOf(timing.fromUs));
    else if (timing.kind === 'recorded') this.#startRecorded(rule, timing, period.startUs);
  }

  #startRecorded(rule: number, timing: RecordedTiming, startUs: number): void {
    const { nth, when } = timing;
    if ('after' in when) {
      this.#waiting.getOrInsertComputed(when.after, () => []).push({ rule, nth, delayUs: when.delayUs });
      return;
    }
    const queue = isRepeated(timing) ? this.#last : this.#simulator;
    queue.schedule(startUs + when.atUs, () => this.#inject(rule, nth, when));
  }

  #tripsUsOf(rule: number): number {
    const { trips = 0 } = itemAt(this.#rules, rule);
    return Math.ceil(trips * (this.#periods.get(rule)?.tripUs ?? 0));
  }

  /**
   * Passes an event to the fault triggers. Call it for every event if any rule has a trigger, or if events need names.
   * During the `boot` stage, only rules with `isInStartup` can be triggered. During the `setup` stage, no rule can.
   */
  onEvent(entry: TriggerEvent, stage: 'boot' | 'setup' | 'workload' = 'workload'): void {
    if (this.#state !== 'injecting') return;
    this.#eventNames?.onEvent(entry);
    if (entry.what === 'crash-point') this.#crashPointNames.count(entry);
    if (stage === 'setup' || (stage === 'boot' && !this.#watchesStartup)) return;
    this.#adversary?.onEvent(entry);
    // Save this event's name first: injecting a fault causes newer events.
    const name = this.#eventNames?.latest ?? '';
    const recordedName = this.#translate?.(name, this.#eventNames?.latestSeries ?? '') ?? name;
    this.#triggers.onEvent(entry, name);
    if (this.#waiting.size === 0) return;
    for (const { rule, nth, delayUs } of this.#waiting.get(recordedName) ?? [])
      this.#onFaultDue({ name, entry }, rule, nth, delayUs);
  }

  /** Whether a rule of the workload with `after`, and without `until`, has not injected all its faults yet. */
  get awaitsTrigger(): boolean {
    return this.#rules.slice(0, this.#firstOfTests).some(({ timing, isInStartup }, rule) => {
      if (timing.kind !== 'after' || timing.untilUs !== undefined || isInStartup) return false;
      return itemAt(this.#faultCounts, rule) < timing.times;
    });
  }

  /** Whether a recorded fault has yet to follow its event. */
  get awaitsRecordedFault(): boolean {
    return this.#rules.some(
      ({ timing }, rule) => timing.kind === 'recorded' && 'after' in timing.when && this.#faultCounts[rule] === 0,
    );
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
    this.chosenFaults.freeze();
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
  #onTriggered(trigger: NamedEvent, rule: number, nth: number): void {
    const { timing } = this.#rules[rule] as FaultRule;
    if (timing.kind !== 'after') return;
    const delayUs = this.#decisionsOf(rule, nth).inRange('delay', timing.delayUs) + this.#tripsUsOf(rule);
    if (this.#happens(rule, nth)) this.#onFaultDue(trigger, rule, nth, delayUs);
  }

  #onFaultDue(trigger: NamedEvent, rule: number, nth: number, delayUs: number, chosen?: ChosenFault): void {
    // The simulator uses the event's object again.
    const entry = { ...trigger.entry };
    const { nowUs, runningHost, crashPoints } = this.#simulator;
    const isInHandler = runningHost !== undefined;
    const draw = this.#decisionsOf(rule, nth, chosen);
    let isDone = false;
    const inject = () => {
      if (isDone) return;
      isDone = true;
      this.#inject(rule, nth, { after: trigger.name, delayUs }, this.#injectionOf(draw, entry));
    };
    const endsProcessOf = (node: NodeId) => this.#endsProcessOf(node, rule, this.#injectionOf(draw, entry));
    if (delayUs === 0 && !isInHandler && awaitableKinds.has(entry.what)) inject();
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
    const faultRule = itemAt(this.#rules, rule);
    const refusalCountBefore = this.#context.refusalCount;
    const isInjected = this.#injectAction(faultRule, { nth, ...faultRule.id }, when, injection);
    if (this.#context.refusalCount > refusalCountBefore) this.rulesOutsideModel.add(rule);
    if (!isInjected && kindOf(faultRule).needsConnection) this.#rulesWithoutConnection.add(rule);
    if (!isInjected) return;
    if ('after' in when) {
      const nodes = this.#simulator.participants.map(({ name, spec }) => ({ ...spec, name }));
      this.#triggeredEndUs = Math.max(this.#triggeredEndUs, this.#simulator.nowUs + longestFaultUs(faultRule, nodes));
    }
    this.#faultCounts[rule] = itemAt(this.#faultCounts, rule) + 1;
    this.onChange();
  }

  #injectAction(action: ScheduledFault, fault: FaultId, when: FaultTime, injection: InjectionContext): boolean {
    const simulator = this.#simulator;
    assert(simulator.runningHost === undefined, 'a fault is injected between two handlers');
    const after = simulator.events;
    if (!kindOf(action).inject(action, injection)) return false;
    simulator.beginCapacities();
    const nodes = injection.draw.hitNodes;
    this.#injectedFaults.push({ action, fault, when, atUs: simulator.nowUs, after, until: simulator.events, nodes });
    return true;
  }

  get #mayInject(): boolean {
    return this.#state === 'injecting';
  }

  #happens(rule: number, nth: number): boolean {
    return this.#decisionsOf(rule, nth).value('happens', 0, () => 1) !== 0;
  }

  #decisionsOf(rule: number, nth: number, chosen?: ChosenFault): FaultDecisions {
    const { id, timing } = itemAt(this.#rules, rule);
    const ofAdversary = originOf(timing) === 'adversary' ? this.chosenFaults.newFault(chosen) : undefined;
    return new FaultDecisions(this.#context, { nth, ...id }, ofAdversary);
  }
}

function connectionOf(entry: TriggerEvent): string | undefined {
  if (entry.what === 'crash-point') return undefined;
  if (entry.what === 'socket') return entry.detail.connection;
  const packet = packetOf(entry);
  return packet !== undefined && 'connection' in packet ? String(packet.connection) : undefined;
}
