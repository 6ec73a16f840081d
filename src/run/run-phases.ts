/**
 * Drives a run through its phases: chaos, heal, final read, quiescence. Also decides which replicas are not healed, and
 * whether the run is stuck.
 */

import type { ClusterStatus, MessageFinding } from '../checker/index.ts';
import type { NodeId } from '../contract/index.ts';
import type { Nemesis } from '../faults/index.ts';
import { formatDuration } from '../scenario/index.ts';
import type { Diagnosis, ReadBack, Simulator, SystemUnderTest } from '../simulator/index.ts';
import { type TimedOperation, uniformBelow } from '../simulator/random/index.ts';
import type { FaultBudgetTracker } from './fault-budget.ts';
import { FinalRead, type FinalReadPlan } from './final-read.ts';
import { type PostHealContext, type Probes, probeGapUs, SingleProbes } from './probes.ts';
import { ProgressWatch } from './progress.ts';
import { QuiescenceWatch } from './quiescence.ts';
import { RepeatedProbes, withoutProbeRound } from './repeated-probes.ts';
import type { Requests } from './requests.ts';
import { awaitStartup, waitingNodes } from './startup.ts';
import { explainStranded, explainStuck, type StuckReason, type Symptom } from './stuck.ts';
import type { PostHealOptions } from './workload/index.ts';

/** How often the run checks whether all pending deliveries and answers have arrived. */
const pollIntervalUs = 50_000;
const quiescencePollIntervalUs = 10_000;

/** Once a run is sure to fail, it waits only this long to name the failure, even if `heal.within` is longer. */
const diagnosisWaitUs = 30_000_000;

/**
 * A system gets at least this many quiet periods (each long enough for every timer to fire) to become quiescent: a late
 * timer may have work left.
 */
const minQuietPeriods = 4;

export interface RunPhasesOptions extends Omit<PostHealContext, 'roomMembers'> {
  /** Injects the faults. */
  readonly nemesis: Nemesis;
  readonly operations: readonly TimedOperation[];
  readonly probing: Omit<PostHealOptions, 'performed' | 'mustGetNextMessage'>;
  readonly chaosEndUs: number;
  /** The run ends at this virtual time at the latest. */
  readonly maxVirtualUs: number;
  /** Another run's final read, to repeat without faults or probes: it shows what the system normally keeps. */
  readonly finalReadToRepeat?: FinalReadPlan | undefined;
  /** Whether clients report the results of reads to the checker. If not, there is no final read. */
  readonly reportsReads: boolean;
  readonly protocol: Pick<SystemUnderTest, 'quiescence'>;
  readonly diagnosis: Diagnosis;
  readonly readBack: ReadBack;
}

/**
 * 1. Chaos: operations and faults. Begins when all nodes have started.
 * 2. Heal: all faults end, except on permanently failed (retired) nodes. With `heal.mode: quorum` only a quorum of each
 * shard is healed. When all pending messages have arrived, clients send test messages (probes). Every pending delivery
 * and answer must then arrive. The phase times out after `heal.within` without progress.
 * 3. Final read: every room is read once, from its oldest message, by a member or else a new client (a final reader).
 * 4. Quiescence: if nothing is broken, disks must stop growing, and only heartbeats may be sent.
 */
export class RunPhases {
  /** Defined once the run is stuck. */
  stuck: StuckReason | undefined;
  /** The start of the workload. Times of faults and operations count from it. Undefined while programs start up. */
  workloadStartUs: number | undefined;
  /** Whether the run has *settled*: all pending deliveries and answers have arrived or timed out. */
  isFinished = false;
  readonly #options: RunPhasesOptions;
  readonly #progress: ProgressWatch;
  readonly #requests: Requests;
  readonly #probes: Probes;
  readonly #finalRead: FinalRead;
  readonly #diagnosis: Diagnosis;
  #isOverdue = false;
  #hasStartedProbes = false;
  /** Set if a message is *stranded*: still pending at the next probe. The run fails, even if the probe releases it. */
  #stranded: StuckReason | undefined;
  /** The start of the phase, or the latest progress in it. */
  #progressUs = 0;

  constructor(options: RunPhasesOptions) {
    this.#options = options;
    const { simulator, checker, status, probing, requests } = options;
    const roomMembers: PostHealOptions = {
      ...probing,
      performed: requests.performed,
      mustGetNextMessage: (room, client) => checker.mustGetNextMessage(room, client),
    };
    const context = { ...options, roomMembers };
    // `checksByPosition`: the checker follows the sequence numbers of each room's messages, and not only their ids.
    const probes = checker.checksByPosition ? new SingleProbes(context) : new RepeatedProbes(context);
    // All retries of a probe count as one message. Otherwise each would be progress, and extend the time limit.
    const identify = (messageId: string) =>
      messageId !== withoutProbeRound(messageId) && probes.isPending ? withoutProbeRound(messageId) : messageId;
    this.#requests = requests;
    this.#probes = probes;
    this.#finalRead = new FinalRead(context, options.readBack);
    this.#diagnosis = options.diagnosis;
    this.#progress = new ProgressWatch(simulator, status, checker, identify);
    checker.addObserver(probes);
    checker.addObserver(this.#finalRead);
  }

  get finalReadPlan(): FinalReadPlan | undefined {
    return this.#finalRead.plan;
  }

  /** The operations that reached a running node, in order. */
  get performedOperations(): readonly TimedOperation[] {
    return this.#requests.performed;
  }

  start(): void {
    const { simulator } = this.#options;
    if (waitingNodes(simulator).length === 0) {
      this.#scheduleChaos();
      return;
    }
    // Nothing heals during the startup, so a program that exits on disk errors would count as stuck.
    const allowDiskFaults = (isAllowed: boolean) => {
      for (const node of simulator.nodes) node?.disk.allowRandomFaults(isAllowed);
    };
    allowDiskFaults(false);
    simulator.schedule(0, () => {
      this.#bootNewNodes();
      this.#afterStartup(() => {
        allowDiskFaults(true);
        this.#scheduleChaos();
      });
    });
  }

  #bootNewNodes(): void {
    const { participants, nodeControl } = this.#options.simulator;
    // Incarnation 0 has never booted.
    for (const node of participants) if (node.incarnation === 0) nodeControl.restart(node.id);
  }

  #afterStartup(then: () => void): void {
    const { simulator, heal } = this.#options;
    awaitStartup(simulator, this.#diagnosis, heal.withinUs, (symptom) =>
      symptom === undefined ? then() : this.#endStuck(symptom),
    );
  }

  #scheduleChaos(): void {
    const { simulator, nemesis, operations, chaosEndUs } = this.#options;
    const workloadStartUs = simulator.nowUs;
    this.workloadStartUs = workloadStartUs;
    simulator.schedule(workloadStartUs, () => {
      this.#bootNewNodes();
      this.#diagnosis.onWorkloadStart();
      nemesis.start(workloadStartUs);
      this.#scheduleFrom(0, workloadStartUs);
    });
    const lastUs = operations.at(-1)?.atUs ?? 0;
    simulator.schedule(workloadStartUs + Math.max(chaosEndUs, lastUs), () => this.#heal());
  }

  #scheduleFrom(first: number, workloadStartUs: number): void {
    const { operations, simulator } = this.#options;
    const timed = operations[first];
    if (timed === undefined) return;
    simulator.schedule(workloadStartUs + timed.atUs, () => {
      this.#requests.perform(timed.node, timed.operation);
      this.#scheduleFrom(first + 1, workloadStartUs);
    });
  }

  #heal(): void {
    const { simulator, nemesis, checker, probing } = this.#options;
    nemesis.freeze();
    if (this.#options.heal.mode === 'quorum') this.#excludeFromQuorum();
    simulator.heal();
    for (const client of probing.clients) this.#requests.perform(client, { kind: 'connect' });
    checker.healed();
    checker.addObserver(this.#progress);
    const lastArrivalUs = Math.max(simulator.nowUs, simulator.lastArrivalUs);
    simulator.schedule(lastArrivalUs, () => this.#afterStartup(() => this.#sendProbes()));
  }

  /** Healthy replicas outside the quorum crash, so that no node can depend on them. The others stay broken. */
  #excludeFromQuorum(): void {
    const { simulator, status, budget } = this.#options;
    const options = { simulator, status, budget };
    for (const id of excludedFromQuorum(options)) {
      if (isHealthy(id, options)) simulator.nodeControl.crash(id);
      simulator.nodeControl.retire(id);
    }
  }

  /**
   * A replica outside the quorum may stay leader while it cannot reach a part of the quorum. No protocol with a stable
   * leader repairs that, so the replica is crashed. The voters may change after heal, so each poll checks again.
   */
  #crashPartlyCutOff(): void {
    const { simulator, status } = this.#options;
    for (const node of simulator.nodes) {
      if (node?.retired && node.state !== 'down' && status.isPartlyCutOff(node.id))
        simulator.nodeControl.crash(node.id);
    }
  }

  #sendProbes(): void {
    const { simulator, finalReadToRepeat } = this.#options;
    if (finalReadToRepeat !== undefined) {
      this.#startFinalRead(finalReadToRepeat.readers);
      return;
    }
    this.#markProgress(simulator.nowUs);
    this.#sendDueProbes();
    this.#poll();
  }

  /**
   * New traffic can hide a lost wake-up: it makes a service read its backlog, or a client notice a dead connection. So
   * pending messages get the whole time limit first. After that, probes only show whether they are lost or stranded.
   */
  #sendDueProbes(): void {
    const { simulator, heal, guarantees } = this.#options;
    const awaited = this.#awaitedMessage();
    if (awaited !== undefined) {
      if (simulator.nowUs - this.#progressUs < heal.withinUs) return;
      this.#stranded = explainStranded(this.#options, awaited, guarantees, heal.withinUs);
      this.#markProgress(simulator.nowUs);
    }
    if (this.#hasStartedProbes) this.#probes.repeat(simulator.nowUs - this.#progressUs, this.#limitUs);
    else {
      this.#hasStartedProbes = true;
      this.#probes.start();
      this.#markProgress(simulator.nowUs + probeGapUs);
    }
  }

  /**
   * A pending message that the next probes must wait for. None if the run has already failed, or if the checker follows
   * sequence numbers: the property `bounded-latency` then checks the deliveries to connected clients.
   */
  #awaitedMessage(): MessageFinding | undefined {
    const { simulator, checker, budget, maxVirtualUs } = this.#options;
    // The last tenth of the run's time is kept for the probes.
    if (simulator.nowUs * 10 > maxVirtualUs * 9) return undefined;
    // `budget` is the disk damage that the protocol claims to survive.
    if (checker.checksByPosition || budget.isExceeded || this.#stranded !== undefined) return undefined;
    const pending = checker.messages?.pendingFinding();
    // `at` is the event that proves a violation. A message that may still arrive has none.
    const hasFailed = pending?.at !== undefined || checker.hasViolation || checker.messages?.checker.hasViolation;
    return hasFailed ? undefined : pending;
  }

  #poll(): void {
    const { simulator, heal } = this.#options;
    simulator.schedule(simulator.nowUs + pollIntervalUs, () => {
      if (heal.mode === 'quorum') this.#crashPartlyCutOff();
      // A final reader may have booted, and receives the history of its rooms.
      if (this.#finalRead.pollCatchUp()) this.#markProgress(simulator.nowUs);
      if (!this.#isPending()) {
        this.#nextPhase();
        return;
      }
      this.#markProgress(this.#progress.poll());
      if (this.#hasPendingProbes()) this.#sendDueProbes();
      const stalledUs = simulator.nowUs - this.#progressUs;
      const crashLoop = this.#diagnosis.findCrashLoop(stalledUs);
      if (crashLoop !== undefined) this.#endStuck(crashLoop);
      else if (stalledUs >= this.#limitUs || this.#isVerdictFinal(stalledUs)) this.#onDeadline();
      else this.#poll();
    });
  }

  /**
   * Whether more waiting cannot change the verdict: everything works again, and clients have got later messages than
   * each one that is still missing. If such a message came later, it would be out of order.
   */
  #isVerdictFinal(stalledUs: number): boolean {
    const { messages, checksByPosition } = this.#options.checker;
    const isDue = stalledUs >= diagnosisWaitUs && stalledUs - pollIntervalUs < diagnosisWaitUs;
    if (!isDue || checksByPosition || messages === undefined || this.#hasPendingProbes() || this.#finalRead.isPending)
      return false;
    const missingCount = (isFinished: boolean) => {
      const { violated } = messages.checker.verdict(isFinished).counts;
      return (violated.lost ?? 0) + (violated['not-delivered'] ?? 0);
    };
    const skippedCount = missingCount(false);
    return skippedCount > 0 && skippedCount === missingCount(true);
  }

  /** The longest wait without progress. */
  get #limitUs(): number {
    const { withinUs } = this.#options.heal;
    return this.#stranded === undefined || this.isFinished ? withinUs : Math.min(withinUs, diagnosisWaitUs);
  }

  #markProgress(timeUs: number): void {
    if (timeUs <= this.#progressUs) return;
    this.#progressUs = timeUs;
    this.#diagnosis.onProgress();
  }

  /** The time since the last progress. */
  #stalledUs(): number {
    const { simulator } = this.#options;
    this.#markProgress(this.#progress.poll());
    return simulator.nowUs - this.#progressUs;
  }

  #hasPendingProbes(): boolean {
    return this.#hasStartedProbes ? this.#probes.isPending : this.#options.finalReadToRepeat === undefined;
  }

  #isPending(): boolean {
    const { checker, finalReadToRepeat } = this.#options;
    if (this.#hasPendingProbes() || this.#finalRead.isPending) return true;
    // A repeated probe may still be confirmed during the final read, and must then be delivered.
    const isSettled = checker.checksByPosition ? this.finalReadPlan !== undefined : this.#isOverdue;
    return !isSettled && finalReadToRepeat === undefined && checker.pending() !== undefined;
  }

  /**
   * The deadline has passed. The run is stuck if probes or reads do not get through. Otherwise, everything still
   * pending is a violation. Neither is reported if the cause is more disk damage than the protocol claims to survive.
   */
  #onDeadline(): void {
    const [ofProbes, ofReads] = [this.#probes.giveUp(), this.#finalRead.giveUp()];
    const symptom = ofProbes ?? ofReads;
    this.#isOverdue = true;
    if (symptom !== undefined && this.#options.checker.checksByPosition) {
      this.#endStuck(symptom);
      return;
    }
    // Lost history may be the reason why clients are stuck, so the final read still follows.
    if (symptom === undefined) this.#reportOverdue();
    else this.stuck ??= explainStuck(this.#options, symptom);
    this.#nextPhase(symptom?.nodes);
  }

  #endStuck(symptom: Symptom): void {
    this.stuck ??= explainStuck(this.#options, symptom);
    this.#options.simulator.stop();
  }

  #nextPhase(stuckNodes: readonly NodeId[] = []): void {
    this.isFinished = true;
    if (this.finalReadPlan !== undefined || !this.#options.reportsReads) this.#awaitQuiescence();
    else this.#startFinalRead(this.#finalRead.chooseReaders(stuckNodes));
  }

  #startFinalRead(readers: FinalReadPlan['readers']): void {
    const { simulator, checker } = this.#options;
    checker.settled();
    this.#finalRead.start(readers, this.stuck !== undefined);
    this.#markProgress(simulator.nowUs);
    this.#poll();
  }

  #reportOverdue(): void {
    const { checker, heal } = this.#options;
    checker.onDeadline(`the limit after heal is ${formatDuration(heal.withinUs)} (heal.within)`);
  }

  #awaitQuiescence(): void {
    const { simulator, checker, status, budget, heal, protocol } = this.#options;
    this.stuck ??= this.#stranded;
    const isBroken = checker.hasViolation || budget.isExceeded || simulator.nodes.some((node) => node?.retired);
    if (isBroken || this.stuck !== undefined || protocol.quiescence === undefined) {
      simulator.stop();
      return;
    }
    this.#progressUs = simulator.nowUs;
    this.#pollQuiescence(
      new QuiescenceWatch({
        simulator,
        // A request to a room that does not exist may cause packets for ever, so any kind of packet is allowed.
        heartbeats: status.isAbsentRoomRequested ? undefined : protocol.quiescence.heartbeats,
        maxQuietPeriodUs: heal.withinUs,
        logLengthOf: (node) => status.logLengthOf(node),
      }),
    );
  }

  #pollQuiescence(watch: QuiescenceWatch): void {
    const { simulator } = this.#options;
    simulator.schedule(simulator.nowUs + quiescencePollIntervalUs, () => {
      if (this.#isQuiescenceDecided(watch)) simulator.stop();
      else this.#pollQuiescence(watch);
    });
  }

  /** An operator's command that is still under way may cause new pending deliveries, or exceed the budget. */
  #isQuiescenceDecided(watch: QuiescenceWatch): boolean {
    const { checker, budget, heal } = this.#options;
    const activity = watch.poll();
    if (watch.isQuiescent || budget.isExceeded) return true;
    const limitUs = Math.max(heal.withinUs, minQuietPeriods * watch.quietPeriodUs);
    const isOverdue = this.#stalledUs() >= limitUs;
    if (activity !== undefined && isOverdue) {
      const description = `${activity.description}; nothing was requested or broken for ${formatDuration(limitUs)}`;
      checker.contractBroken(activity.node, { check: 'not-quiescent', description });
      return true;
    }
    if (watch.areTimersStopped || !watch.hasBeenIdleForOnePeriod) return false;
    if (checker.pending() === undefined) {
      watch.stopTimers();
      this.#progressUs = this.#options.simulator.nowUs;
      return false;
    }
    if (isOverdue) this.#reportOverdue();
    return isOverdue;
  }
}

export interface HealQuorumOptions {
  readonly simulator: Pick<Simulator, 'nodes' | 'decisions' | 'disks'>;
  readonly status: Pick<ClusterStatus, 'isHealthy' | 'isQuorum'>;
  readonly budget: Pick<FaultBudgetTracker, 'hasDamagedDisk'>;
}

/**
 * In quorum mode, heal leaves out all replicas of a shard except a quorum, so that the shard must work without them.
 * (TigerBeetle's simulator does the same, but lets healthy replicas outside the quorum run on.) Nodes that are not
 * replicas are always healed. So is a replica that the quorum needs: a leader that no election replaces, or one with an
 * intact disk if others are damaged.
 *
 * Returns the excluded replicas in order of node id, without those already retired; none if no quorum is left.
 *
 * The ids of the random choices are `heal quorum of SHARD without`, `… without 2` and so on, one for each excluded
 * node. If the quorum needs the drawn node, the next one by node id is taken. Without a seed or a recorded choice, it
 * is the first unhealthy replica, else the last healthy one.
 */
export function excludedFromQuorum(options: HealQuorumOptions): readonly NodeId[] {
  const replicas = options.simulator.nodes.filter((node) => node?.spec.role === 'replica');
  const shards = new Set(replicas.map((node) => node?.spec.shard ?? 1));
  return [...shards].flatMap((shard) => excludedFromShard(shard, options)).sort((a, b) => a - b);
}

function isHealthy(id: NodeId, { simulator, status }: Pick<HealQuorumOptions, 'simulator' | 'status'>): boolean {
  return status.isHealthy(id) && !simulator.disks.isFull(id);
}

function excludedFromShard(shard: number, options: HealQuorumOptions): readonly NodeId[] {
  const { simulator, status, budget } = options;
  const replicas = simulator.nodes.flatMap((node) =>
    node?.spec.role === 'replica' && (node.spec.shard ?? 1) === shard ? [node] : [],
  );
  const remaining = replicas.filter(({ retired }) => !retired).map(({ id }) => id);
  let quorum = remaining.filter((id) => !budget.hasDamagedDisk(id));
  if (!status.isQuorum(quorum, shard)) return [];
  const unhealthy = remaining.filter((id) => !isHealthy(id, options));
  const healthy = remaining.filter((id) => !unhealthy.includes(id)).reverse();
  for (let nth = 1; ; nth++) {
    const without = (id: NodeId) => quorum.filter((each) => each !== id);
    const isDispensable = (id: NodeId) => quorum.includes(id) && status.isQuorum(without(id), shard);
    const defaultId = [...unhealthy, ...healthy].find(isDispensable);
    if (defaultId === undefined) return remaining.filter((id) => !quorum.includes(id));
    const drawnId = simulator.decisions.decideNode(
      { about: 'heal', shard, nth },
      (randomWord) => replicas[uniformBelow(randomWord, replicas.length)]?.id ?? 0,
    );
    const from = replicas.findIndex(({ id }) => id === drawnId);
    const candidates = [...replicas.slice(from), ...replicas.slice(0, from)].map(({ id }) => id);
    const chosen = from < 0 ? defaultId : candidates.find(isDispensable);
    quorum = quorum.filter((id) => id !== chosen);
  }
}
