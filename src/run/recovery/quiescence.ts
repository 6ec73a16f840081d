/**
 * Checks that a system becomes quiescent once nothing is requested, pending or broken. First there must be a quiet
 * period, in which no server's disk grows and only heartbeats are sent. Then all timers stop, and the traffic must die
 * out. Only declared heartbeats may continue without a timer, as the token of a ring does.
 *
 * Not checked: disks of clients, and periodic work with an interval longer than the quiet period.
 */
import type { NodeId } from '../../contract/index.ts';
import { formatDuration } from '../../scenario/index.ts';
import type { Simulator, SystemUnderTest } from '../../simulator/index.ts';
import type { Coroutine } from '../coroutine.ts';
import type { RecoveryOptions } from './await-recovery.ts';

const pollIntervalUs = 10_000;

/**
 * The minimum time that a system gets to become quiescent, as a multiple of the required idle period. One period is not
 * enough, because a late timer may still have work to do.
 */
const minQuietPeriods = 4;

/** A disk write or a packet which shows that the system is not quiescent. */
interface Activity {
  readonly node: NodeId;
  readonly description: string;
  /** Set for a packet. A disk is only seen to grow at a poll. */
  readonly sent?: { readonly event: number; readonly atUs: number };
}

/**
 * The system must stay idle for a fixed time or for a number of events, whichever comes first. The event count keeps
 * runs with fast heartbeats or large rooms cheap. It is the run's events so far divided by `eventsDivisor`, but between
 * `minEvents` and `maxEvents`.
 */
const eventsDivisor = 25;
const minEvents = 250;
const maxEvents = 20_000;

/**
 * Once timers are stopped, only a pending disk operation can cause new traffic. Nearly all of them finish within this
 * time.
 */
const finalSilenceUs = 100_000;

/**
 * Heartbeats that need no timer, such as the token in a ring, never die out. The system counts as quiescent once they
 * have made this many hops without causing any other activity.
 */
const minHops = 250;

/**
 * Reports a system that does not become quiescent. A repeated probe or an operator's command may still be under way,
 * and make a delivery due at any time. `awaitPending` waits for that, and returns whether it has arrived.
 */
export function* awaitQuiescence(
  options: RecoveryOptions,
  { heartbeats, heartbeatsNeedTimers }: NonNullable<SystemUnderTest['quiescence']>,
  awaitPending: () => Coroutine<boolean>,
): Coroutine {
  const { simulator, checker, replicas, damage, heal, wait } = options;
  const startUs = simulator.nowUs;
  const watch = new QuiescenceWatch({
    simulator,
    // A request to a room that does not exist may cause packets for ever, so any kind of packet is allowed.
    heartbeats: replicas?.isAbsentRoomRequested ? undefined : heartbeats,
    timerlessHeartbeats: heartbeatsNeedTimers ? [] : (heartbeats ?? []),
    maxQuietPeriodUs: heal.withinUs,
    logLengthOf: (node) => replicas?.logLengthOf(node) ?? 0,
  });
  const limitUs = Math.max(heal.withinUs, minQuietPeriods * watch.quietPeriodUs);
  wait.onProgress();
  for (;;) {
    yield wait.nextPollUs(startUs, pollIntervalUs);
    const activity = watch.poll();
    const needsTimers = watch.areTimersStopped && wait.isPending;
    if (watch.isQuiescent || needsTimers || damage?.isExceeded) break;
    wait.poll();
    if (activity !== undefined && wait.stalledUs >= limitUs) {
      const notes = [`nothing was requested or broken for ${formatDuration(limitUs)}`];
      const { node, description, sent } = activity;
      checker.contractBroken(node, { check: 'not-quiescent', description, notes }, sent);
      break;
    }
    if (watch.areTimersStopped || !watch.hasBeenIdleForOnePeriod) continue;
    if (wait.isPending && !(yield* awaitPending())) return;
    watch.stopTimers();
    wait.onProgress();
  }
  simulator.resumeTimers();
  yield* awaitPending();
}

interface QuiescenceOptions {
  readonly simulator: Simulator;
  /** The packet kinds that count as heartbeats. If undefined, every kind does. */
  readonly heartbeats: readonly string[] | undefined;
  /** The packet kinds that may still be sent after the timers have stopped. */
  readonly timerlessHeartbeats: readonly string[];
  readonly maxQuietPeriodUs: number;
  /** The last index of a node's log. It grows even if compaction keeps the disk small. */
  logLengthOf(node: NodeId): number;
}

class QuiescenceWatch {
  /**
   * How long the system must stay idle. This is long enough for every pending timer to fire, even if its delay varies,
   * but at most `maxQuietPeriodUs`.
   */
  readonly quietPeriodUs: number;
  readonly #options: QuiescenceOptions;
  readonly #servers: { readonly id: NodeId; sizeBytes: number; logLength: number }[];
  /** The number of events in the run before this watch began. */
  readonly #eventsBeforeWatch: number;
  #activity: Activity | undefined;
  #quietSince: { readonly atUs: number; readonly event: number };
  #areTimersStopped = false;
  /** The heartbeats that were sent without a timer since the last activity. */
  #hops = 0;
  #lastHopUs = 0;
  /** The time by which all packets other than heartbeats have arrived. */
  #lastOtherArrivalUs: number;

  constructor(options: QuiescenceOptions) {
    const { simulator, maxQuietPeriodUs, logLengthOf } = options;
    this.#options = options;
    this.#servers = simulator.nodes.flatMap((node) =>
      node === undefined || node.spec.role === 'client'
        ? []
        : [{ id: node.id, sizeBytes: node.disk.sizeBytes, logLength: logLengthOf(node.id) }],
    );
    this.quietPeriodUs = Math.min(maxQuietPeriodUs, 2 * simulator.longestTimerUs);
    this.#eventsBeforeWatch = simulator.events;
    this.#quietSince = { atUs: simulator.nowUs, event: simulator.events };
    this.#lastOtherArrivalUs = simulator.lastArrivalUs;
    simulator.watchPackets((from, to, { kind }) => this.#onPacket(from, to, kind));
  }

  /**
   * Returns a disk write or packet since the last call that shows that the system is not quiescent, if there was one.
   */
  poll(): Activity | undefined {
    const { simulator } = this.#options;
    this.#checkDisks();
    const activity = this.#activity;
    this.#activity = undefined;
    if (activity === undefined) return undefined;
    this.#quietSince = { atUs: simulator.nowUs, event: simulator.events };
    this.#hops = 0;
    this.#lastOtherArrivalUs = simulator.lastArrivalUs;
    return activity;
  }

  /**
   * Whether the quiet period is complete. The longer the system stayed active after the watch began, the more quiet
   * events are required.
   */
  get hasBeenIdleForOnePeriod(): boolean {
    const { nowUs, events } = this.#options.simulator;
    const { atUs, event } = this.#quietSince;
    const baseEvents = Math.max(minEvents, Math.floor(this.#eventsBeforeWatch / eventsDivisor));
    const requiredEvents = Math.min(maxEvents, baseEvents + event - this.#eventsBeforeWatch);
    return nowUs - atUs > this.quietPeriodUs || events - event >= requiredEvents;
  }

  stopTimers(): void {
    this.#areTimersStopped = true;
    this.#options.simulator.stopTimers();
  }

  get areTimersStopped(): boolean {
    return this.#areTimersStopped;
  }

  /** Whether the traffic has died out, or only heartbeats circulate. */
  get isQuiescent(): boolean {
    const { simulator, maxQuietPeriodUs } = this.#options;
    const quietUs = simulator.nowUs - this.#quietSince.atUs;
    if (!this.#areTimersStopped || quietUs <= finalSilenceUs) return false;
    const hasDiedOut = simulator.nowUs > Math.max(simulator.lastArrivalUs, this.#lastHopUs + finalSilenceUs);
    const hasCirculated = this.#hops >= minHops || (this.#hops > 0 && quietUs > maxQuietPeriodUs);
    return hasDiedOut || (hasCirculated && simulator.nowUs > this.#lastOtherArrivalUs);
  }

  #onPacket(from: NodeId, to: NodeId, kind: string): void {
    const { simulator, heartbeats, timerlessHeartbeats } = this.#options;
    if (this.#activity !== undefined) return;
    const allowedKinds = this.#areTimersStopped ? timerlessHeartbeats : heartbeats;
    if (allowedKinds === undefined || allowedKinds.includes(kind)) {
      if (!this.#areTimersStopped) return;
      this.#hops++;
      this.#lastHopUs = simulator.nowUs;
      return;
    }
    const why = this.#areTimersStopped ? 'although no timer fires' : 'which is not listed in `heartbeats`';
    const description = `${simulator.node(from).name} still sends ${simulator.node(to).name} ${kind}, ${why}`;
    this.#activity = { node: from, description, sent: { event: simulator.events, atUs: simulator.nowUs } };
  }

  #checkDisks(): void {
    const { simulator, logLengthOf } = this.#options;
    for (const server of this.#servers) {
      const { name, disk } = simulator.node(server.id);
      const sizeBytes = disk.sizeBytes;
      const logLength = logLengthOf(server.id);
      if (sizeBytes <= server.sizeBytes && logLength <= server.logLength) continue;
      server.sizeBytes = Math.max(server.sizeBytes, sizeBytes);
      server.logLength = logLength;
      this.#activity = { node: server.id, description: `${name} still adds data to its disk` };
    }
  }
}
