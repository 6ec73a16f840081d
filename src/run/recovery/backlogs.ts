/**
 * Watches the nodes that have a `capacity`. It samples their backlogs for the report, and distinguishes a system
 * that is draining a backlog from one that stays overloaded (a metastable failure: Bronson et al., HotOS 2021):
 *
 * 1. A directory service handles 20 events per second, and 200 users reconnect at once.
 * 2. Most of them time out and retry, while their first requests are still queued.
 * 3. The service now answers only users who have given up. Its backlog grows, although no fault is active.
 */
import { groupBy, itemAt } from '../../base/lists.ts';
import { groupOf } from '../../contract/groups.ts';
import type { NodeId } from '../../contract/index.ts';
import { formatDuration } from '../../scenario/index.ts';
import type { SimNode } from '../../simulator/index.ts';
import type { Backlog, BacklogSample } from '../result.ts';
import type { StuckSymptom } from '../stuck.ts';
import type { RecoveryContext } from './context.ts';
import { isUnsubscribed } from './probes.ts';

const sampleIntervalUs = 1_000_000;
const maxReportedSamples = 5;

/** A node that has not been idle for this long is overloaded. */
const minOverloadUs = 10_000_000;

/** Even a growing backlog has small dips, so only a drop by more than this fraction counts as progress. */
const minBacklogFall = 0.1;

export interface BacklogHooks {
  /** Whether the run has given up, or has begun its final reads. */
  isOver(): boolean;
  /** Called when a backlog has shrunk, or more clients are subscribed again. */
  onProgress(): void;
}

/**
 * Detects that a count, such as a queue length, is falling: it reaches a new minimum since its peak. A count that only
 * oscillates soon stops reaching new minimums, and so is not mistaken for progress.
 */
class Decline {
  readonly #minFall: number;
  #peak = 0;
  #low = 0;

  constructor(minFall: number) {
    this.#minFall = minFall;
  }

  reset(): void {
    this.#peak = 0;
    this.#low = 0;
  }

  /** Returns whether the count is a new low since its peak. */
  add(count: number): boolean {
    const isLow = count < this.#low * (1 - this.#minFall);
    if (isLow || count > this.#peak) this.#low = count;
    this.#peak = Math.max(this.#peak, count);
    return isLow;
  }
}

/** A time in which a node was never idle. */
interface BusyPeriod {
  readonly startUs: number;
  readonly samples: BacklogSample[];
}

interface Watched {
  readonly node: SimNode;
  readonly capacity: number;
  readonly decline: Decline;
  latest: BusyPeriod;
  longest: BusyPeriod;
}

export class BacklogWatch {
  readonly #context: Pick<RecoveryContext, 'simulator' | 'checker'>;
  readonly #hooks: BacklogHooks;
  readonly #watched: readonly Watched[];
  readonly #absences = new Decline(0);

  constructor(context: Pick<RecoveryContext, 'simulator' | 'checker'>, hooks: BacklogHooks) {
    this.#context = context;
    this.#hooks = hooks;
    const none: BusyPeriod = { startUs: -1, samples: [] };
    this.#watched = context.simulator.participants.flatMap((node) => {
      const { capacity } = node.spec;
      if (capacity === undefined) return [];
      return { node, capacity, decline: new Decline(minBacklogFall), latest: none, longest: none };
    });
  }

  get backlogs(): readonly Backlog[] {
    const longestFirst = this.#watched.toSorted((one, other) => lengthUsOf(other.longest) - lengthUsOf(one.longest));
    return groupBy(longestFirst, ({ node }) => groupOf(node.spec)).map(([{ node, capacity, longest }]) => ({
      node: node.name,
      capacity,
      busyUs: lengthUsOf(longest),
      samples: evenlySpaced(longest.samples),
    }));
  }

  onWorkloadStart(): void {
    if (this.#watched.length > 0) this.#scheduleSample();
  }

  /**
   * Attributes the symptom to the node that has been overloaded longest. Returns undefined if no node is
   * overloaded now.
   */
  explain(symptom: StuckSymptom): StuckSymptom | undefined {
    const { nowUs } = this.#context.simulator;
    const busyUsOf = ({ node }: Watched) => nowUs - (node.capacity?.busySinceUs(nowUs) ?? nowUs);
    const [worst] = this.#watched.toSorted((one, other) => busyUsOf(other) - busyUsOf(one));
    if (worst === undefined || busyUsOf(worst) < minOverloadUs) return undefined;
    const { node, capacity } = worst;
    const busy = formatDuration(busyUsOf(worst) - (busyUsOf(worst) % sampleIntervalUs));
    const overload = `${node.name} has been at its capacity of ${capacity} events per second for ${busy}`;
    const others = symptom.nodes.filter((id) => id !== node.id);
    const { reason, notes = [] } = symptom;
    return { cause: 'overloaded', nodes: [node.id, ...others], reason, notes: [overload, ...notes] };
  }

  #scheduleSample(): void {
    const { simulator } = this.#context;
    simulator.schedule(simulator.nowUs + sampleIntervalUs, () => {
      if (this.#hooks.isOver()) return;
      this.#sample();
      this.#scheduleSample();
    });
  }

  #sample(): void {
    const { simulator, checker } = this.#context;
    const atUs = simulator.nowUs;
    // A fault restarts the recovery, so forget the earlier peaks.
    if (checker.messages.faults.faultFreeSinceUs > atUs - sampleIntervalUs) {
      this.#absences.reset();
      for (const { decline } of this.#watched) decline.reset();
    }
    const { subscribed, unsubscribed } = this.#countClients();
    let hasImproved = this.#absences.add(unsubscribed);
    for (const watched of this.#watched) {
      const { capacity } = watched.node;
      const waiting = backlogOf(watched.node);
      if (watched.decline.add(waiting)) hasImproved = true;
      const startUs = capacity?.busySinceUs(atUs);
      if (startUs === undefined) continue;
      if (startUs !== watched.latest.startUs) watched.latest = { startUs, samples: [] };
      watched.latest.samples.push({ atUs, waiting, subscribed, unsubscribed });
      if (lengthUsOf(watched.latest) > lengthUsOf(watched.longest)) watched.longest = watched.latest;
    }
    if (hasImproved) this.#hooks.onProgress();
  }

  /**
   * Counts only members that have ever reported a subscription. A client is unsubscribed if it has lost the
   * subscription of any room.
   */
  #countClients(): Pick<BacklogSample, 'subscribed' | 'unsubscribed'> {
    const all = new Set<NodeId>();
    const away = new Set<NodeId>();
    for (const { receivers } of this.#context.checker.messages.rooms.values()) {
      for (const receiver of receivers) {
        if (receiver.state !== 'member' || receiver.subscriptions.length === 0) continue;
        all.add(receiver.node);
        if (isUnsubscribed(receiver)) away.add(receiver.node);
      }
    }
    return { subscribed: all.size - away.size, unsubscribed: away.size };
  }
}

function backlogOf({ pacer, machine }: SimNode): number {
  if (machine === undefined) return pacer?.backlog ?? 0;
  return machine.runQueue.readCount + (machine.kernel.unacceptedCount ?? 0);
}

function lengthUsOf({ startUs, samples }: BusyPeriod): number {
  return (samples.at(-1)?.atUs ?? startUs) - startUs;
}

/** Picks a few evenly spaced samples, including the first and the last. */
function evenlySpaced(samples: readonly BacklogSample[]): readonly BacklogSample[] {
  if (samples.length <= maxReportedSamples) return samples;
  const stride = (samples.length - 1) / (maxReportedSamples - 1);
  return Array.from({ length: maxReportedSamples }, (_, nth) => itemAt(samples, Math.round(nth * stride)));
}
