/**
 * Detects a livelock: no fault is active, a message is overdue, and the event rate is far above the run's healthy rate.
 * The timeout `heal.within` would end such a run too, but the run could reach its event limit first.
 *
 * 1. Three idle servers have 200 events per second.
 * 2. A partition ends, and the leader sends a snapshot to the server that lags.
 * 3. That server rejects the next entry, and gets the same snapshot again: 5,000 events per second.
 * 4. No client gets anything. After about 25 s, the run ends.
 */
import { itemAt } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import { formatDuration } from '../../scenario/index.ts';
import type { EventSampler } from '../../simulator/index.ts';
import type { StuckSymptom } from '../stuck.ts';
import type { RecoveryContext } from './context.ts';

const secondUs = 1_000_000;

/** Events count as evidence of a livelock only above this multiple of the run's normal event rate. */
const healthyRateFactor = 2;

/**
 * Event rates, per second, that are never evidence of a livelock. For comparison: an idle three-node cluster has 200
 * with NATS and 600 with etcd, while one connection in an endless loop has 1,400. The higher value, `unmeasured`,
 * applies if less than a second of fault-free workload was available to measure the normal rate.
 */
const minRates = { measured: 500, unmeasured: 1_000 };

/**
 * How many events above the normal rate prove a livelock.
 * - `toEndRun`: to abort the run. `perNode` and `perCopyOfMessage` add allowances for reconnecting and catching up.
 * - `toNameCause`: to report a livelock as the cause of a timeout that has already happened.
 */
const excessEvents = { toEndRun: 100_000, toNameCause: 5_000, perNode: 500, perCopyOfMessage: 20 };

/** A prime, so that the samples do not always hit the same step of a periodic exchange. */
const minSampleIntervalEvents = 499;

/** A node counts as part of the livelock if it has at least this fraction of the busiest node's events. */
const minShareOfBusiest = 0.2;
const maxNamedNodes = 3;

interface Timestamp {
  readonly event: number;
  readonly atUs: number;
}

export interface LoopHooks {
  /** Whether the run is waiting for a delivery, an acknowledgement or a probe message. */
  isExpected(): boolean;
  onLoop(symptom: StuckSymptom): void;
}

export class LoopWatch implements EventSampler {
  readonly intervalEvents: number;
  readonly #context: Pick<RecoveryContext, 'simulator' | 'checker'>;
  readonly #hooks: LoopHooks;
  readonly #serverCount: number;
  /** The total events and time of the workload's sampling intervals that had neither a fault nor a stall. */
  #healthy = { events: 0, us: 0 };
  /**
   * The number of events and the duration of the startup. They are used to estimate the normal event rate only until a
   * second of fault-free workload has been measured, because the startup is busier than normal operation.
   */
  #startup = { events: 0, us: 0 };
  #lastSample: Timestamp = { event: 0, atUs: 0 };
  /**
   * The start of the current stall: the period without faults and without progress, in which a message was expected.
   */
  #stallStart: Timestamp = { event: 0, atUs: 0 };
  /** For each node, how many of the events sampled since `#stallStart` ran on that node. */
  readonly #sampleCounts = new Map<NodeId, number>();
  #deliveryCount = 0;

  constructor(context: Pick<RecoveryContext, 'simulator' | 'checker'>, hooks: LoopHooks) {
    const { nodes, participants } = context.simulator;
    this.#context = context;
    this.#hooks = hooks;
    this.#serverCount = participants.filter(({ spec }) => spec.role !== 'client').length;
    // Sample less often in large runs, because each sample may iterate over all receivers.
    this.intervalEvents = minSampleIntervalEvents * Math.ceil(nodes.length / 100);
  }

  onWorkloadStart(): void {
    const now = this.#now;
    this.#startup = { events: now.event, us: now.atUs };
    this.#healthy = { events: 0, us: 0 };
    this.#lastSample = now;
    this.onProgress();
  }

  onProgress(): void {
    this.#stallStart = this.#now;
    this.#sampleCounts.clear();
  }

  onSample(node: NodeId): void {
    const { disturbances, progress } = this.#context.checker.messages;
    const previous = this.#lastSample;
    this.#lastSample = this.#now;
    const hadFault = disturbances.faultFreeSinceUs > previous.atUs || this.#context.simulator.isDrainingBacklog;
    const hasDelivered = progress.workload > this.#deliveryCount;
    this.#deliveryCount = progress.workload;
    if (hadFault) this.onProgress();
    else if (hasDelivered || !this.#hooks.isExpected()) this.#addHealthy(previous);
    else this.#addStalled(node);
  }

  /**
   * Called if very many events occur while virtual time hardly advances. Reports a livelock if there is one, and
   * returns whether there is.
   */
  explainsFlood(): boolean {
    const loop = this.findCause();
    if (loop !== undefined) this.#hooks.onLoop(loop);
    return loop !== undefined;
  }

  /** Returns a livelock that explains why a wait has failed, if there is one. */
  findCause(): StuckSymptom | undefined {
    return this.#findLoop(excessEvents.toNameCause);
  }

  get #now(): Timestamp {
    const { events, nowUs } = this.#context.simulator;
    return { event: events, atUs: nowUs };
  }

  /** The highest event rate, per second, that is not evidence of a livelock. */
  get #allowedRate(): number {
    const healthy = this.#healthy;
    if (healthy.us >= secondUs) return Math.max(minRates.measured, healthyRateFactor * rateOf(healthy));
    const withStartup = { events: healthy.events + this.#startup.events, us: healthy.us + this.#startup.us };
    return Math.max(minRates.unmeasured, healthyRateFactor * rateOf(withStartup));
  }

  #addHealthy(since: Timestamp): void {
    const now = this.#now;
    this.#healthy.events += now.event - since.event;
    this.#healthy.us += now.atUs - since.atUs;
    this.onProgress();
  }

  #addStalled(node: NodeId): void {
    const { simulator, checker } = this.#context;
    // Node 0 stands for events that belong to no node, such as the end of all faults.
    if (node !== 0) this.#sampleCounts.set(node, (this.#sampleCounts.get(node) ?? 0) + 1);
    const reconnectEvents = excessEvents.perNode * simulator.nodes.length;
    const catchUpEvents = excessEvents.perCopyOfMessage * this.#serverCount * checker.messages.messages.size;
    const loop = this.#findLoop(excessEvents.toEndRun + reconnectEvents + catchUpEvents);
    if (loop !== undefined) this.#hooks.onLoop(loop);
  }

  #findLoop(minExcessEvents: number): StuckSymptom | undefined {
    const now = this.#now;
    const events = now.event - this.#stallStart.event;
    const stalledUs = now.atUs - this.#stallStart.atUs;
    const excess = events - (this.#allowedRate * stalledUs) / secondUs;
    if (excess < minExcessEvents || this.#sampleCounts.size === 0) return undefined;
    const nodes = this.#busiestNodes();
    const names = nodes.map((node) => this.#context.simulator.node(node).name);
    const subject = names.length === 1 ? `${names} loops` : `${names.join(', ')} loop`;
    const traffic = `${events} events in ${formatDuration(stalledUs)} without a fault, while a message was expected`;
    return { cause: 'loop', nodes, reason: `${subject} without progress: ${traffic}` };
  }

  /** The busiest first. */
  #busiestNodes(): readonly NodeId[] {
    const byCount = [...this.#sampleCounts].sort(([, one], [, other]) => other - one);
    const [, maxCount] = itemAt(byCount, 0);
    const busy = byCount.filter(([, count]) => count >= minShareOfBusiest * maxCount);
    return busy.slice(0, maxNamedNodes).map(([node]) => node);
  }
}

/**
 * Returns events per second. A period shorter than a second counts as a full second, so that a burst does not inflate
 * the rate.
 */
function rateOf({ events, us }: { readonly events: number; readonly us: number }): number {
  return Math.ceil((events * secondUs) / Math.max(secondUs, us));
}
