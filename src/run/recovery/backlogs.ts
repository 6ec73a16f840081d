/**
 * Defines overload. The backlog of a node with a `capacity` is empty, draining or growing, unless it keeps its length,
 * as in a ring. A draining backlog is progress. One that grows without end is `stuck`, as in a retry storm (a metastable
 * failure: Bronson et al., HotOS 2021). But a finite burst can grow for longer than `heal.within` too:
 *
 * 1. Five peers send 100 messages at once, and each handles 20 packets a second.
 * 2. Each peer relays each message to all others. Those packets queue behind the remaining messages.
 * 3. A message needs the relays of a majority, so none is delivered until the backlogs have turned over once.
 *
 * So the backlogs get a few turnovers before a wait ends. In one turnover, each node handles all that was waiting.
 */
import { groupBy, itemAt, lastOf } from '../../base/lists.ts';
import { groupOf } from '../../contract/groups.ts';
import type { NodeId } from '../../contract/index.ts';
import { formatDuration } from '../../scenario/index.ts';
import type { SimNode } from '../../simulator/index.ts';
import type { Coroutine } from '../coroutine.ts';
import type { Backlog, BacklogSample } from '../result.ts';
import type { StuckSymptom } from '../stuck.ts';
import type { RecoveryContext } from './context.ts';
import { isUnsubscribed } from './probes.ts';

const sampleIntervalUs = 1_000_000;
const maxReportedSamples = 5;
const never = Number.POSITIVE_INFINITY;

/** Even a growing backlog has small dips, so only a new low under this share of the last one is draining. */
const drainedShare = 0.9;

/**
 * A message needs one turnover for each hop through a busy node. Each turnover of a growing backlog takes longer than
 * the last, so it also ends when timers keep feeding it, or when its packets multiply.
 */
const limits = { turnovers: 5, timers: 10_000, growth: 20 };

/** A time in which the backlog of a node was never empty. */
interface BusyPeriod {
  readonly startUs: number;
  readonly samples: BacklogSample[];
}

interface Watched {
  readonly node: SimNode;
  readonly capacity: number;
  /** The highest backlog since the last fault, and the lowest since that peak. An oscillation soon sets no new low. */
  peak: number;
  low: number;
  latest: BusyPeriod;
  longest: BusyPeriod;
}

export class BacklogWatch {
  readonly #context: RecoveryContext;
  readonly #watched: readonly Watched[];

  constructor(context: RecoveryContext) {
    const none: BusyPeriod = { startUs: -1, samples: [] };
    this.#context = context;
    this.#watched = context.simulator.participants.flatMap((node) => {
      const { capacity } = node.spec;
      return capacity === undefined ? [] : { node, capacity, peak: 0, low: 0, latest: none, longest: none };
    });
  }

  /** The longest busy period in each tier or role. */
  get longest(): readonly Backlog[] {
    const longestFirst = this.#watched.toSorted((one, other) => lengthUsOf(other.longest) - lengthUsOf(one.longest));
    return groupBy(longestFirst, ({ node }) => groupOf(node.spec)).map(([{ node, capacity, longest }]) => ({
      node: node.name,
      capacity,
      busyUs: lengthUsOf(longest),
      samples: evenlySpaced(longest.samples),
    }));
  }

  /** Samples the backlogs until the run ends. */
  *watch(onDraining: () => void, isReported: () => boolean): Coroutine {
    while (this.#watched.length > 0) {
      yield sampleIntervalUs;
      if (this.#sample(isReported())) onDraining();
    }
  }

  /** The nodes whose backlog has not been empty since `fromUs`. */
  busySince(fromUs = this.#context.simulator.nowUs): readonly SimNode[] {
    const { nowUs } = this.#context.simulator;
    return this.#watched
      .map(({ node }) => node)
      .filter((node) => (node.capacity?.busySinceUs(nowUs) ?? never) <= fromUs);
  }

  /** Yields for as long as the backlogs may hold what a wait is for, which has had no progress since `fromUs`. */
  *turnOver(fromUs: number): Generator<void> {
    const { simulator } = this.#context;
    const total = () => this.#watched.reduce((sum, { node }) => sum + node.backlog, 0);
    const maxTotal = limits.growth * Math.max(1, total());
    const maxTimerCount = simulator.firedTimerCount + limits.timers;
    for (let turnover = 0; turnover < limits.turnovers; turnover++) {
      let targets = this.busySince().map((node) => ({ node, count: node.handledCount + node.backlog }));
      while (targets.length > 0) {
        const isEndless = total() > maxTotal || simulator.firedTimerCount > maxTimerCount;
        if (isEndless && this.findGrowing(fromUs) !== undefined) return;
        const polledUs = simulator.nowUs;
        yield;
        const busy = new Set(this.busySince(polledUs));
        targets = targets.filter(({ node, count }) => busy.has(node) && node.handledCount < count);
      }
    }
  }

  /** A backlog varies from moment to moment, so each sample in the last third of the time must exceed each in the first. */
  findGrowing(fromUs: number): StuckSymptom | undefined {
    const { nowUs } = this.#context.simulator;
    const thirdUs = (nowUs - fromUs) / 3;
    const busy = new Set(this.busySince(nowUs - thirdUs));
    for (const { node, latest } of this.#watched.filter((each) => busy.has(each.node))) {
      const samples = latest.samples.filter(({ atUs }) => atUs >= fromUs);
      const early = samples.filter(({ atUs }) => atUs <= fromUs + thirdUs).map(({ waiting }) => waiting);
      const late = samples.filter(({ atUs }) => atUs >= nowUs - thirdUs).map(({ waiting }) => waiting);
      if (late.length === 0 || Math.min(...late) <= Math.max(0, ...early)) continue;
      const duration = formatDuration(lastOf(samples).atUs - itemAt(samples, 0).atUs);
      const growth = `from ${itemAt(samples, 0).waiting} to ${lastOf(late)} events in ${duration}`;
      return { cause: 'overloaded', nodes: [node.id], reason: `the backlog of ${node.name} grew ${growth}` };
    }
    return undefined;
  }

  /** Returns whether a backlog is draining. */
  #sample(isReported: boolean): boolean {
    const { simulator, checker } = this.#context;
    const atUs = simulator.nowUs;
    const hadFault = checker.messages.disturbances.faultFreeSinceUs > atUs - sampleIntervalUs;
    const clients = this.#countClients();
    let isAnyDraining = false;
    for (const watched of this.#watched) {
      const { backlog: waiting, capacity } = watched.node;
      const isDraining = !hadFault && waiting < watched.low * drainedShare;
      const isPeak = hadFault || waiting > watched.peak;
      if (isPeak) watched.peak = waiting;
      if (isPeak || isDraining) watched.low = waiting;
      isAnyDraining ||= isDraining;
      const startUs = capacity?.busySinceUs(atUs);
      if (startUs === undefined) continue;
      if (startUs !== watched.latest.startUs) watched.latest = { startUs, samples: [] };
      watched.latest.samples.push({ atUs, waiting, ...clients });
      if (isReported && lengthUsOf(watched.latest) > lengthUsOf(watched.longest)) watched.longest = watched.latest;
    }
    return isAnyDraining;
  }

  /** Counts only members that have ever reported a subscription. One lost room makes a client unsubscribed. */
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

function lengthUsOf({ startUs, samples }: BusyPeriod): number {
  return (samples.at(-1)?.atUs ?? startUs) - startUs;
}

/** Picks a few evenly spaced samples, including the first and the last. */
function evenlySpaced(samples: readonly BacklogSample[]): readonly BacklogSample[] {
  if (samples.length <= maxReportedSamples) return samples;
  const stride = (samples.length - 1) / (maxReportedSamples - 1);
  return Array.from({ length: maxReportedSamples }, (_, nth) => itemAt(samples, Math.round(nth * stride)));
}
