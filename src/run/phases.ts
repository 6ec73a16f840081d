/** Drives a run through its phases, and decides whether it is stuck. */

import type { MessageFinding, MessageVerdict } from '../checker/index.ts';
import type { NodeId } from '../contract/index.ts';
import { formatDuration } from '../scenario/index.ts';
import type { Diagnosis, ReadBack, SystemUnderTest } from '../simulator/index.ts';
import type { TimedOperation } from '../simulator/random/index.ts';
import { HistoryAudit } from './recovery/audit.ts';
import { FinalRead } from './recovery/final-read.ts';
import { crashPartlyCutOff, retireOutsideQuorum } from './recovery/heal-quorum.ts';
import { Probes, probeGapUs } from './recovery/probes.ts';
import { ProgressWatch } from './recovery/progress.ts';
import { QuiescenceWatch } from './recovery/quiescence.ts';
import { awaitQuietTime } from './recovery/quiet-time.ts';
import { awaitLogins, awaitShutdowns, awaitStartup, hasStartup } from './setup/startup.ts';
import { Situations, type SituationsOptions } from './situations.ts';
import { findOversized } from './verdict/size-limit.ts';
import { explainStranded, explainStuck, type StuckReason, type Symptom } from './verdict/stuck.ts';

/** How often the run checks whether all pending deliveries and answers have arrived. */
const pollIntervalUs = 50_000;
const quiescencePollIntervalUs = 10_000;

/** Once a run is sure to fail, it waits only this long to name the failure, even if `heal.within` is longer. */
const diagnosisWaitUs = 10_000_000;

/** Programs get their probes after this time without progress. Most retries come sooner, and so need no control run. */
const briefDrainUs = 5_000_000;

/** A system gets at least this many quiet periods to become quiescent: a late timer may have work left. */
const minQuietPeriods = 4;

export interface RunPhasesOptions extends SituationsOptions {
  readonly operations: readonly TimedOperation[];
  readonly chaosEndUs: number;
  readonly maxOwedBytes: number | undefined;
  /** A control run sends no early probes, and ends once it is known whether a message is stranded. */
  readonly isControl: boolean;
  /** Whether clients report the results of reads to the checker. If not, there is no final read. */
  readonly reportsReads: boolean;
  /** Whether the scenario expects some findings. The first one then does not decide whether the run is as expected. */
  readonly expectsFindings: boolean;
  readonly quiescence: SystemUnderTest['quiescence'];
  readonly diagnosis: Diagnosis;
  readonly readBack: ReadBack;
  readonly auditsCrash: boolean;
}

/** A run goes through these in order. From `draining` on, each times out after `heal.within` without progress. */
type Phase =
  /** Programs start and become ready, and clients log in. */
  | { readonly name: 'startup' }
  /** Operations and faults, and the situations. */
  | { readonly name: 'chaos' }
  /** All faults have ended, and pending messages may arrive without the help of new ones. */
  | { readonly name: 'draining' }
  /** Every member must send or receive a probe, and every pending delivery and answer must arrive. */
  | { readonly name: 'probing'; readonly probes: Probes }
  /** Programs run on, so that late duplicates show. */
  | { readonly name: 'quiet-time' }
  /** A probe may still be confirmed now, and must then be delivered, unless the run has given up on messages. */
  | { readonly name: 'final-read'; readonly awaitsMessages: boolean }
  /** If nothing is broken, disks must stop growing, and only heartbeats may be sent. */
  | { readonly name: 'quiescence' };

export class RunPhases {
  /** Defined once the run is stuck. A stranded message makes it so, even if a probe releases the message. */
  stuck: StuckReason | undefined;
  /** Times of faults and operations count from this. Undefined during the startup. */
  workloadStartUs: number | undefined;
  /** Defined once the quiet time is over. */
  quietUs: number | undefined;
  readonly situations: Situations;
  readonly audit: HistoryAudit;
  #healUs: number | undefined;
  /** The moment from which probes no longer waited for pending messages. */
  #earlyProbes: { readonly event: number; readonly atUs: number } | undefined;
  readonly #options: RunPhasesOptions;
  readonly #progress: ProgressWatch;
  readonly #finalRead: FinalRead;
  #phase: Phase = { name: 'startup' };
  /** The start of the phase, or the latest progress in it. */
  #progressUs = 0;

  constructor(options: RunPhasesOptions) {
    this.#options = options;
    this.situations = new Situations(options);
    this.#finalRead = new FinalRead(options);
    this.audit = new HistoryAudit(options, this.#finalRead);
    this.#progress = new ProgressWatch(options);
    if (options.reportsReads) options.checker.addObserver(this.#finalRead);
  }

  /** Whether all pending deliveries and answers have arrived or timed out. */
  get isFinished(): boolean {
    return this.#phase.name === 'final-read' || this.#phase.name === 'quiescence';
  }

  /** The operations that reached a running node, in order. */
  get performedOperations(): readonly TimedOperation[] {
    return this.#options.requests.performed;
  }

  /** The planned operations, and those that situations have performed. Times count from the start of the workload. */
  get operations(): readonly TimedOperation[] {
    const { workloadStartUs = 0 } = this;
    const ofSituations = this.situations.operations.map((timed) => ({ ...timed, atUs: timed.atUs - workloadStartUs }));
    const { operations } = this.#options;
    return ofSituations.length === 0 ? operations : [...operations, ...ofSituations].sort((a, b) => a.atUs - b.atUs);
  }

  /** The time of the heal, from the start of the workload. A guess if the run has ended in a situation. */
  get chaosEndUs(): number {
    const { simulator, chaosEndUs, situations } = this.#options;
    if (situations.length === 0 || this.workloadStartUs === undefined) return chaosEndUs;
    const endUs = this.#healUs ?? Math.max(simulator.nowUs + 1, this.situations.lastStartUs);
    return Math.max(chaosEndUs, endUs - this.workloadStartUs);
  }

  /** Whether the run would pass, although an early probe may have released a stranded message. */
  get needsControlRun(): boolean {
    return this.#earlyProbes !== undefined && this.isFinished && !this.#hasFailed;
  }

  /** Both runs are equal until the first early probe, so a timeline can follow a stranded message until then. */
  adoptControlRun({ stuck }: RunPhases): void {
    if (stuck?.details.stranded === undefined) return;
    const stranded = { ...stuck.details.stranded, ...this.#earlyProbes };
    this.stuck = { ...stuck, details: { ...stuck.details, stranded } };
  }

  get #hasFailed(): boolean {
    const { checker } = this.#options;
    return this.stuck !== undefined || checker.hasViolation || checker.history.pendingFinding() !== undefined;
  }

  /** Only programs have final readers. */
  get #isAudited(): boolean {
    return this.#options.readBack.finalReaders().length > 0;
  }

  start(): void {
    const { simulator } = this.#options;
    if (!hasStartup(simulator)) {
      this.#startChaos();
      return;
    }
    // Nothing heals during the startup, so a program that exits on disk errors would count as stuck. So would
    // one that creates its database on a slow disk.
    const setStartup = (isStartup: boolean) => {
      simulator.links.allowRandomFaults(!isStartup);
      for (const node of simulator.nodes) node?.disk.setStartup(isStartup);
    };
    setStartup(true);
    simulator.schedule(0, () => {
      this.#bootNewNodes();
      this.#afterStartup(() =>
        awaitLogins(simulator, () => {
          for (const node of simulator.nodes) node?.machine?.kernel.endStartup?.();
          setStartup(false);
          this.#startChaos();
        }),
      );
    });
  }

  #bootNewNodes(): void {
    const { participants, nodeControl } = this.#options.simulator;
    for (const node of participants) if (node.incarnation === 0) nodeControl.restart(node.id);
  }

  #afterStartup(then: () => void): void {
    const { simulator, diagnosis, heal } = this.#options;
    awaitStartup(simulator, diagnosis, heal.withinUs, (symptom) =>
      symptom === undefined ? then() : this.#endStuck(symptom),
    );
  }

  #startChaos(): void {
    const { simulator, nemesis, diagnosis, operations, chaosEndUs, situations } = this.#options;
    const workloadStartUs = simulator.nowUs;
    this.#phase = { name: 'chaos' };
    this.workloadStartUs = workloadStartUs;
    simulator.schedule(workloadStartUs, () => {
      this.#bootNewNodes();
      diagnosis.onWorkloadStart();
      nemesis.start(workloadStartUs);
      this.#scheduleFrom(0, workloadStartUs);
    });
    const lastUs = operations.at(-1)?.atUs ?? 0;
    const healUs = workloadStartUs + Math.max(chaosEndUs, lastUs);
    const scheduleHeal = () => simulator.schedule(Math.max(healUs, simulator.nowUs), () => this.#heal());
    if (situations.length === 0) scheduleHeal();
    else simulator.schedule(workloadStartUs, () => this.situations.start(scheduleHeal));
  }

  #scheduleFrom(first: number, workloadStartUs: number): void {
    const { operations, simulator, requests, nemesis } = this.#options;
    const timed = operations[first];
    if (timed === undefined) return;
    simulator.schedule(workloadStartUs + timed.atUs, () => {
      // The last operation may come in the microsecond of the heal, and nothing would end a fault that begins then.
      if (timed.operation.kind !== 'disconnect' || !nemesis.isFrozen) requests.perform(timed.node, timed.operation);
      this.#scheduleFrom(first + 1, workloadStartUs);
    });
  }

  #heal(): void {
    const { simulator, nemesis, replicas, heal, clients, requests } = this.#options;
    this.#healUs = simulator.nowUs;
    nemesis.freeze();
    if (heal.mode === 'quorum' && replicas !== undefined) retireOutsideQuorum(simulator, replicas);
    simulator.heal();
    // Any other client must reconnect by itself.
    const disconnected = clients.filter((client) => simulator.node(client).isDisconnected);
    for (const client of disconnected) requests.perform(client, { kind: 'connect' });
    awaitShutdowns(simulator, () => this.#onHealed());
  }

  #onHealed(): void {
    const { simulator, checker } = this.#options;
    checker.healed();
    checker.addObserver(this.#progress);
    const lastArrivalUs = Math.max(simulator.nowUs, simulator.lastArrivalUs);
    simulator.schedule(lastArrivalUs, () => this.#afterStartup(() => this.#startDraining()));
  }

  #startDraining(): void {
    const { simulator } = this.#options;
    this.#phase = { name: 'draining' };
    this.#markProgress(simulator.nowUs);
    this.#sendDueProbes();
    this.#poll();
  }

  #sendDueProbes(): void {
    const { simulator, heal } = this.#options;
    const awaited = this.#awaitedMessage();
    if (awaited !== undefined && !this.#endWaitFor(awaited)) return;
    if (this.#phase.name === 'probing') {
      this.#phase.probes.send(simulator.nowUs - this.#progressUs, this.#limitUs);
      return;
    }
    const probes = new Probes(this.#options);
    this.#phase = { name: 'probing', probes };
    probes.send(0, heal.withinUs);
    this.#markProgress(simulator.nowUs + probeGapUs);
  }

  /**
   * Ends the wait for a pending message if it is time for probes, and returns whether it is. A probe that overtakes the
   * message proves its loss at once. But new traffic can also hide a lost wake-up:
   *
   * 1. A server stores m1, and forgets to notify its clients.
   * 2. An early probe makes the server read its backlog, and m1 arrives. A slow retry of m1 would look the same.
   * 3. A control run repeats the run, and holds the probes back for all of `heal.within`.
   * 4. m1 does not arrive in that time, so m1 is stranded.
   */
  #endWaitFor(awaited: MessageFinding): boolean {
    const { simulator, heal, guarantees, isControl } = this.#options;
    const stalledUs = simulator.nowUs - this.#progressUs;
    // Without an order, or before its confirmation, a message may be overtaken.
    const canProveLoss = guarantees.order !== 'none' && awaited.check !== 'unresolved';
    if (this.#isAudited && !isControl && canProveLoss && stalledUs >= briefDrainUs && stalledUs < heal.withinUs)
      this.#earlyProbes ??= { event: simulator.events, atUs: simulator.nowUs };
    if (this.#earlyProbes !== undefined) return true;
    if (stalledUs < heal.withinUs) return false;
    this.stuck = explainStranded(this.#options, awaited, guarantees, heal.withinUs);
    this.#markProgress(simulator.nowUs);
    if (isControl) simulator.stop();
    return true;
  }

  /** A pending message that the next probes must wait for. None if the run has already failed. */
  #awaitedMessage(): MessageFinding | undefined {
    const { simulator, checker, replicas, maxVirtualUs } = this.#options;
    // The last tenth of the run's time is kept for the probes.
    if (simulator.nowUs * 10 > maxVirtualUs * 9) return undefined;
    if (replicas?.budget.isExceeded || this.stuck !== undefined || checker.hasViolation) return undefined;
    // With a deadline for connected clients, the first probes overlap the backlog: a large room takes seconds for each.
    if (this.#phase.name === 'draining' && checker.history.reportsConnections) return undefined;
    const pending = checker.history.pendingFinding();
    // A message that may still arrive has no event that proves a violation.
    return pending?.seq === undefined ? pending : undefined;
  }

  #poll(): void {
    const { simulator, checker, replicas, diagnosis, heal } = this.#options;
    simulator.schedule(simulator.nowUs + pollIntervalUs, () => {
      if (heal.mode === 'quorum' && replicas !== undefined) crashPartlyCutOff(simulator, replicas);
      const phase = this.#phase;
      const probes = phase.name === 'probing' && phase.probes.waitingCount > 0 ? phase.probes : undefined;
      const needsProbes = phase.name === 'draining' || probes !== undefined;
      const awaitsAnswers = needsProbes || this.#finalRead.isPending;
      if (!awaitsAnswers && !(this.#awaitsMessages && checker.pending() !== undefined)) {
        this.#nextPhase(true);
        return;
      }
      this.#progress.probes = probes;
      this.#markProgress(this.#progress.poll());
      if (needsProbes) this.#sendDueProbes();
      const stalledUs = simulator.nowUs - this.#progressUs;
      const crashLoop = diagnosis.findCrashLoop(stalledUs);
      if (crashLoop !== undefined) this.#endStuck(crashLoop);
      else if (stalledUs >= this.#limitUs) this.#onDeadline();
      else if (stalledUs >= diagnosisWaitUs && stalledUs - pollIntervalUs < diagnosisWaitUs)
        this.#onStall(awaitsAnswers);
      else this.#poll();
    });
  }

  get #awaitsMessages(): boolean {
    return this.#phase.name !== 'final-read' || this.#phase.awaitsMessages;
  }

  /**
   * Stops waiting if a violation is already certain. If clients have got later messages than each missing one, the
   * missing ones are violations too. Otherwise they stay undecided, because they have not had their time.
   */
  #onStall(awaitsAnswers: boolean): void {
    const { simulator, checker, expectsFindings, maxOwedBytes } = this.#options;
    if (findOversized(this.#options, maxOwedBytes) !== undefined) {
      simulator.stop();
      return;
    }
    const certain = checker.messages.verdict(!this.#awaitsMessages);
    const isAllDecided = !awaitsAnswers && missingCountOf(certain) === missingCountOf(checker.messages.verdict(true));
    if (missingCountOf(certain) > 0 && isAllDecided) this.#onDeadline();
    else if (certain.findings.length === 0 || expectsFindings || this.isFinished) this.#poll();
    else simulator.stop();
  }

  /** The longest wait without progress. Probes always get the whole limit: a healthy worker may be slow. */
  get #limitUs(): number {
    const { withinUs } = this.#options.heal;
    if (this.stuck === undefined) return withinUs;
    const phase = this.#phase;
    const needsWholeLimit = phase.name === 'probing' ? phase.probes.waitingCount > 0 : this.#awaitsMessages;
    return needsWholeLimit ? withinUs : Math.min(withinUs, diagnosisWaitUs);
  }

  #markProgress(timeUs: number): void {
    if (timeUs <= this.#progressUs) return;
    this.#progressUs = timeUs;
    this.#options.diagnosis.onProgress();
  }

  /** The run is stuck if probes or reads do not get through. Otherwise, everything still pending is a violation. */
  #onDeadline(): void {
    const ofProbes = this.#phase.name === 'probing' ? this.#phase.probes.giveUp() : undefined;
    const ofReads = this.#finalRead.giveUp();
    const symptom = ofProbes ?? ofReads;
    if (symptom === undefined) this.#reportOverdue();
    else this.#setStuck(symptom);
    // Lost history may be the reason why clients are stuck, so the final read still follows.
    this.#nextPhase(false, symptom?.nodes);
  }

  /** The first symptom counts, but any says more than a stranded message. */
  #setStuck(symptom: Symptom): void {
    if (!this.#hasSymptom) this.stuck = explainStuck(this.#options, symptom);
  }

  get #hasSymptom(): boolean {
    return this.stuck !== undefined && this.stuck.details.stranded === undefined;
  }

  #endStuck(symptom: Symptom): void {
    this.#setStuck(symptom);
    this.#options.simulator.stop();
  }

  #nextPhase(isInTime: boolean, stuckNodes: readonly NodeId[] = []): void {
    const { simulator, checker, isControl } = this.#options;
    this.#progress.probes = undefined;
    if (isControl) simulator.stop();
    else if (this.#phase.name === 'final-read' || !this.#options.reportsReads) this.#startQuiescence();
    else if (this.#isAudited && !this.#hasFailed && checker.messages.deliveryCount > 0) this.#startQuietTime();
    else this.#startFinalRead(stuckNodes, isInTime);
  }

  #startQuietTime(): void {
    const { simulator, maxVirtualUs } = this.#options;
    this.#phase = { name: 'quiet-time' };
    awaitQuietTime(simulator, maxVirtualUs, (quietUs) => {
      this.quietUs = quietUs;
      this.#startFinalRead([], true);
    });
  }

  #startFinalRead(stuckNodes: readonly NodeId[], awaitsMessages: boolean): void {
    const { simulator, checker } = this.#options;
    this.#phase = { name: 'final-read', awaitsMessages };
    checker.settled();
    this.audit.start(awaitsMessages, (symptom) => {
      if (symptom !== undefined) this.#setStuck(symptom);
      this.#finalRead.start(stuckNodes, this.audit.readRooms);
      this.#markProgress(simulator.nowUs);
      this.#poll();
    });
  }

  #reportOverdue(): void {
    const { checker, heal } = this.#options;
    checker.onDeadline(`the limit after heal is ${formatDuration(heal.withinUs)} (heal.within)`);
  }

  #startQuiescence(): void {
    const { simulator, replicas, heal, quiescence } = this.#options;
    this.#phase = { name: 'quiescence' };
    const isBroken = replicas?.budget.isExceeded || simulator.nodes.some((node) => node?.retired);
    if (quiescence === undefined || this.#hasFailed || isBroken) {
      simulator.stop();
      return;
    }
    this.#progressUs = simulator.nowUs;
    this.#pollQuiescence(
      new QuiescenceWatch({
        simulator,
        // A request to a room that does not exist may cause packets for ever, so any kind of packet is allowed.
        heartbeats: replicas?.status.isAbsentRoomRequested ? undefined : quiescence.heartbeats,
        maxQuietPeriodUs: heal.withinUs,
        logLengthOf: (node) => replicas?.status.logLengthOf(node) ?? 0,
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
    const { simulator, checker, replicas, heal } = this.#options;
    const activity = watch.poll();
    if (watch.isQuiescent || replicas?.budget.isExceeded) return true;
    const limitUs = Math.max(heal.withinUs, minQuietPeriods * watch.quietPeriodUs);
    this.#markProgress(this.#progress.poll());
    const isOverdue = simulator.nowUs - this.#progressUs >= limitUs;
    if (activity !== undefined && isOverdue) {
      const description = `${activity.description}; nothing was requested or broken for ${formatDuration(limitUs)}`;
      checker.contractBroken(activity.node, { check: 'not-quiescent', description });
      return true;
    }
    if (watch.areTimersStopped || !watch.hasBeenIdleForOnePeriod) return false;
    if (checker.pending() === undefined) {
      watch.stopTimers();
      this.#progressUs = simulator.nowUs;
      return false;
    }
    if (isOverdue) this.#reportOverdue();
    return isOverdue;
  }
}

function missingCountOf({ counts: { violated } }: MessageVerdict): number {
  return (violated.lost ?? 0) + (violated['not-delivered'] ?? 0);
}
