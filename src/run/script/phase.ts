/** One phase of a script: it begins its operations and faults, and decides when it has ended or timed out. */
import { defined } from '../../base/assert.ts';
import type { MessageId } from '../../contract/index.ts';
import { awaitsOwnMessages, type PhasePlan } from '../../scenario/index.ts';
import { runCoroutine } from '../coroutine.ts';
import { isStarting } from '../setup/startup.ts';
import { type ScriptPlace, timetableOf } from '../workload/scripted.ts';
import type { ScriptContext } from './context.ts';
import type { ScriptFault } from './fault.ts';
import { shortestPhaseUs } from './length.ts';
import { Race } from './races/race.ts';
import { backoff, ScriptTraffic, type TrafficRecord } from './traffic.ts';

/**
 * Stop waiting for deliveries after this time, so that the rest of the script still runs. The checker reports missing
 * messages.
 */
const deliveryPatienceUs = 10_000_000;

/** How many times the phase repeats its messages if a fault has not been injected, or has not affected any traffic. */
const maxRepeats = 3;

export type PhaseState =
  | { readonly name: 'ended' }
  | { readonly name: 'waiting'; readonly nextPollUs: number }
  | { readonly name: 'timed-out'; readonly waitedFor: string };

export interface PlannedPhase extends PhasePlan {
  readonly place: ScriptPlace;
}

export class Phase {
  readonly traffic: ScriptTraffic;
  /** The time by which the phase's timed operations and faults have begun, and its minimum duration has passed. */
  readonly earliestEndUs: number;
  readonly #context: ScriptContext;
  readonly #plan: PlannedPhase;
  readonly #faults: readonly ScriptFault[];
  readonly #record: TrafficRecord;
  readonly #patienceUs: number;
  /**
   * The last time at which the phase still had requests to send or faults to finish. Only the time after this counts as
   * waiting for the system.
   */
  #busyUs: number;
  #isBusy = true;
  #deliveries = { count: 0, atUs: 0 };
  #repeats = { count: 0, atUs: 0 };
  /** Defined if the phase has a race, which alone decides when the phase ends. */
  #raceState: PhaseState | undefined;

  /** Begins the phase. `faults` includes the faults of earlier phases that last through this phase. */
  constructor(context: ScriptContext, plan: PlannedPhase, faults: readonly ScriptFault[], record: TrafficRecord) {
    const { simulator, nemesis, watch, scenario, nodeId } = context;
    const { until, patienceUs = scenario.heal.withinUs } = plan;
    const { tripUs } = watch;
    this.#context = context;
    this.#plan = plan;
    this.#faults = faults;
    this.#record = record;
    this.#patienceUs = Math.min(patienceUs, scenario.heal.withinUs);
    const lengthUs = shortestPhaseUs(plan, tripUs);
    this.earliestEndUs = simulator.nowUs + lengthUs + 1;
    this.#busyUs = this.earliestEndUs;
    watch.connectedUs.clear();
    for (const name of typeof until === 'object' ? until.reconnected : [])
      watch.connectedUs.set(simulator.node(defined(nodeId(name), 'a node of a phase')).runsOn.id, -1);
    nemesis.startPhase(plan.faults, tripUs);
    this.traffic = new ScriptTraffic(context, {
      timetable: timetableOf(plan.operations, tripUs),
      retriesMessages: awaitsOwnMessages(until) || until === 'delivered',
      place: plan.place,
      maxGapUs: this.#patienceUs,
      record,
    });
    if (plan.race !== undefined) this.#startRace(new Race(context, plan.race, plan.place.test));
  }

  #startRace(race: Race): void {
    const { simulator, watch } = this.#context;
    this.#raceState = { name: 'waiting', nextPollUs: Number.POSITIVE_INFINITY };
    runCoroutine(simulator, race.run(), (isComplete) => {
      this.#raceState = isComplete ? { name: 'ended' } : timedOut('the end of an operation of the race');
      watch.onEvent();
    });
  }

  poll(): PhaseState {
    if (this.#raceState !== undefined) return this.#raceState;
    const { simulator, scenario } = this.#context;
    const { nowUs } = simulator;
    this.#advance();
    if (nowUs < this.earliestEndUs) return { name: 'waiting', nextPollUs: this.earliestEndUs };
    const stalledUs = nowUs - Math.max(this.#busyUs, this.traffic.progressUs);
    if (this.#faults.some((fault) => fault.isCutShort)) return timedOut('the end of a fault within `limits.absence`');
    const isHopeless = this.traffic.isExhausted;
    const mayGoOn = this.#plan.patienceUs !== undefined && (isHopeless || stalledUs >= this.#patienceUs);
    const ofFault = this.#faults.map((fault) => fault.awaitedIn(this.#plan.place.phase)).find(Boolean);
    const awaited = ofFault ?? this.#awaitedEvent;
    if (awaited === undefined) return !mayGoOn && this.#awaitsDeliveries ? this.#waiting() : { name: 'ended' };
    if (mayGoOn && ofFault === undefined) return { name: 'ended' };
    // Reserve the last third of the virtual time limit for the final recovery and reads.
    const isLate = nowUs * 3 > scenario.limits.virtualUs * 2;
    if (isLate) return timedOut(`${awaited}, within \`limits.virtual\``);
    if (isHopeless || stalledUs >= scenario.heal.withinUs) return timedOut(`${awaited}${this.#rejections}`);
    return ofFault === undefined || this.#helpFaults() ? this.#waiting() : timedOut(ofFault);
  }

  #advance(): void {
    const { simulator, nemesis, checker } = this.#context;
    const { nowUs } = simulator;
    this.traffic.advance();
    for (const fault of this.#faults) fault.advance();
    const wasBusy = this.#isBusy;
    this.#isBusy = this.traffic.isWaitingToSend || nemesis.hasActiveFaults;
    if (wasBusy || this.#isBusy) this.#busyUs = Math.max(this.#busyUs, nowUs);
    const count = checker.messages.progress.workload;
    if (count !== this.#deliveries.count) this.#deliveries = { count, atUs: nowUs };
  }

  /**
   * Chooses the time of the next poll, at growing intervals. Answers, faults and new connections trigger an immediate
   * poll anyway.
   */
  #waiting(): PhaseState {
    const { simulator, watch } = this.#context;
    const { nowUs } = simulator;
    const { progressUs, nextTurnUs = Number.POSITIVE_INFINITY } = this.traffic;
    const waitedUs = nowUs - Math.max(progressUs, this.#isBusy ? this.earliestEndUs : this.#busyUs);
    const intervalUs = Math.max(watch.tripUs, Math.floor(waitedUs / 3));
    return { name: 'waiting', nextPollUs: Math.max(nowUs + 1, Math.min(nowUs + intervalUs, nextTurnUs)) };
  }

  /**
   * Called while a fault has not been injected, or has not affected any traffic. Once the earlier requests are
   * answered, re-arms the fault and sends more messages for it to hit. Returns false if waiting longer is pointless.
   */
  #helpFaults(): boolean {
    const { nowUs } = this.#context.simulator;
    const deadlinesUs = this.#faults.flatMap(({ deadlineUs }) => deadlineUs ?? []);
    if (deadlinesUs.length > 0) return nowUs <= Math.min(...deadlinesUs);
    const { count, atUs } = this.#repeats;
    const idleUs = nowUs - Math.max(atUs, this.earliestEndUs, this.traffic.progressUs);
    if (!this.traffic.isIdle || idleUs < backoff.firstUs * backoff.factor ** count) return true;
    if (count === maxRepeats) return false;
    this.#repeats = { count: count + 1, atUs: nowUs };
    for (const fault of this.#faults) fault.retry();
    this.traffic.repeat();
    return true;
  }

  get #awaitedEvent(): string | undefined {
    const { simulator, nemesis, watch } = this.#context;
    const { until } = this.#plan;
    const { acknowledgedCount, messageCount, unacknowledgedChange } = this.traffic;
    if (unacknowledgedChange !== undefined) return `an acknowledged ${unacknowledgedChange}`;
    if (awaitsOwnMessages(until) && this.#plan.operations.length === 0) return 'a message, but the phase has none';
    switch (until) {
      case undefined:
        return undefined;
      case 'healed':
        if (nemesis.hasActiveFaults) return 'the end of its faults';
        return isStarting(simulator) ? 'the start of all programs' : undefined;
      case 'first-acknowledged':
        return this.traffic.hasAcknowledgement || this.traffic.isIdle ? undefined : 'an acknowledged message';
      case 'acknowledged':
      case 'delivered':
        return acknowledgedCount < messageCount
          ? `acknowledgement ${acknowledgedCount + 1} of ${messageCount}`
          : undefined;
      default: {
        const faultUs = Math.max(0, ...this.#faults.map(({ injectedUs }) => injectedUs));
        const [node] = [...watch.connectedUs].find(([, atUs]) => atUs < faultUs) ?? [];
        return node === undefined ? undefined : `a new connection of ${simulator.node(node).name}`;
      }
    }
  }

  get #rejections(): string {
    const { rejectedCount } = this.traffic;
    return rejectedCount === 0 ? '' : `, and the system rejected ${rejectedCount} of its requests`;
  }

  get #awaitsDeliveries(): boolean {
    const { simulator, checker } = this.#context;
    if (this.#plan.until !== 'delivered') return false;
    if (this.traffic.isWaitingToSend) return true;
    if (
      simulator.nowUs - Math.max(this.#deliveries.atUs, this.earliestEndUs, this.traffic.progressUs) >=
      deliveryPatienceUs
    )
      return false;
    const { latestIds } = this.#record;
    const { awaited } = checker.history.pendingMessages();
    return awaited.some(({ messageId }) => latestIds.has(messageId) && !this.#lacksOnlyStoppedNodes(messageId));
  }

  #lacksOnlyStoppedNodes(id: MessageId): boolean {
    const { simulator, checker } = this.#context;
    const message = checker.messages.messages.get(id);
    if (message?.outcome !== 'acknowledged') return false;
    const lacking = message.room.receivers.filter((receiver) => checker.messages.queries.isAwaited(message, receiver));
    return lacking.length > 0 && lacking.every(({ node }) => simulator.node(node).runsOn.state !== 'up');
  }
}

function timedOut(waitedFor: string): PhaseState {
  return { name: 'timed-out', waitedFor };
}
