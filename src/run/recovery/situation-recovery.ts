/**
 * The end of one situation:
 *
 * 1. Its faults end by themselves.
 * 2. Each pending message arrives, is skipped, or has had its time. No new message helps it.
 * 3. Probes get through.
 * 4. The messages that are still missing are written off, so that no later situation waits for them.
 *
 * This file judges nothing, and no finding stops it. It gives up if the system no longer works, or if the wait proves
 * nothing. The end of the run then decides.
 */
import type { AwaitedMessage } from '../../checker/index.ts';
import type { MessageId } from '../../contract/index.ts';
import { awaitsOversized } from '../facts/size-limit.ts';
import type { Nemesis } from '../nemesis/nemesis.ts';
import type { Probes } from './probes.ts';
import { briefDrainUs, type StrandedOptions, type StrandedWatch } from './stranded.ts';

/** A wait without progress ends at `heal.within`, or once it has taken this time and this many events. */
const patience = { us: 10_000_000, events: 4_000 };

/** In a situation that has failed, a further wait may cost this share of the situation's events. */
const briefWaitShare = 1 / 8;

/** `doubtful`: probes got through, and a control run must decide whether they have released a stranded message. */
type RecoveryState = 'waiting' | 'recovered' | 'doubtful' | 'given-up';

interface RecoveryOptions extends StrandedOptions {
  readonly nemesis: Nemesis;
  readonly stranded: StrandedWatch;
  /** The number of the last event before the situation. */
  readonly startEvent: number;
  /** The run has no other situation. */
  readonly isAlone: boolean;
  /** The probes of earlier situations that a failure has left under way. The recovery adds its own. */
  readonly leftovers: Set<MessageId>;
  createProbes(): Probes;
}

/** The time and the events since a value last changed. */
class Stall {
  readonly #simulator: RecoveryOptions['simulator'];
  #since = { value: Number.NaN, atUs: 0, event: 0 };

  constructor(simulator: RecoveryOptions['simulator']) {
    this.#simulator = simulator;
  }

  get us(): number {
    return this.#simulator.nowUs - this.#since.atUs;
  }

  get events(): number {
    return this.#simulator.events - this.#since.event;
  }

  restart(value = this.#since.value): void {
    this.#since = { value, atUs: this.#simulator.nowUs, event: this.#simulator.events };
  }

  observe(value: number): void {
    if (value !== this.#since.value) this.restart(value);
  }
}

export class SituationRecovery {
  /** The time of the last poll with an active fault, or else of the first poll. */
  faultsEndUs: number;
  readonly #options: RecoveryOptions;
  /** Without a delivery of the workload. */
  readonly #stall: Stall;
  /** Without any report of a client, fault, or start of a program. Only such a time makes a message overdue. */
  readonly #silence: Stall;
  #probes: Probes | undefined;
  /** The messages that have had all of `heal.within` before the probes. */
  #overdueIds: ReadonlySet<MessageId> = new Set();

  constructor(options: RecoveryOptions) {
    this.#options = options;
    this.faultsEndUs = options.simulator.nowUs;
    this.#stall = new Stall(options.simulator);
    this.#silence = new Stall(options.simulator);
  }

  get awaitsProbes(): boolean {
    return (this.#probes?.waitingCount ?? 0) > 0;
  }

  poll(): RecoveryState {
    const { nemesis, checker, stranded, heal } = this.#options;
    this.#observe();
    if (nemesis.hasActiveFaults) return 'waiting';
    if (checker.breakage !== undefined) return 'given-up';
    if (this.#isBusy) {
      this.#silence.restart();
      return this.#isStalled ? 'given-up' : 'waiting';
    }
    if (this.#awaited.length > 0 && !stranded.hasEndedWait && !this.#endWait()) return this.#waitForSilence();
    const isFirstRound = this.#probes === undefined;
    this.#probes ??= this.#options.createProbes();
    if (!isFirstRound && !this.awaitsProbes) return this.#finish();
    if (!isFirstRound && this.#isStalled) return 'given-up';
    this.#probes.send(0, heal.withinUs);
    return 'waiting';
  }

  #observe(): void {
    const { simulator, nemesis, checker, diagnosis } = this.#options;
    this.#stall.observe(checker.messages.progress.workload);
    const faultCount = [...simulator.counters.all.values()].reduce((sum, count) => sum + count, 0);
    this.#silence.observe(checker.history.moments.nextSeq + faultCount);
    if (nemesis.hasActiveFaults) {
      this.faultsEndUs = simulator.nowUs;
      this.#stall.restart();
    }
    if (nemesis.hasActiveFaults || checker.messages.faults.faultFreeSinceUs > simulator.nowUs) this.#silence.restart();
    if (this.#stall.us === 0) diagnosis.onProgress();
  }

  /** The pending messages that may still arrive: no event proves their loss. */
  get #awaited(): readonly AwaitedMessage[] {
    const { checker, leftovers } = this.#options;
    return checker.history.pendingMessages().awaited.filter(({ messageId }) => !leftovers.has(messageId));
  }

  /** Whether a node is about to start, or an oversized message may still get its answer. */
  get #isBusy(): boolean {
    const { simulator, checker } = this.#options;
    const isStarting = simulator.participants.some(
      ({ id, retired, isTerminating, spec: { program } }) =>
        isTerminating ||
        simulator.nodeControl.startsBy(id, Number.MAX_SAFE_INTEGER) ||
        (!retired && program?.readyCheck !== undefined && !program.isReady),
    );
    return isStarting || awaitsOversized(checker, simulator.nowUs);
  }

  get #isStalled(): boolean {
    const { us, events } = this.#stall;
    const isOutOfPatience = us >= patience.us && events >= patience.events;
    return isOutOfPatience || us >= this.#options.heal.withinUs;
  }

  #hasCostItsShare({ events }: Stall): boolean {
    const { simulator, startEvent } = this.#options;
    return events >= briefWaitShare * (simulator.events - events - startEvent);
  }

  /** Returns whether the probes may go. A run that has lost a message before expects no slow retry. */
  #endWait(): boolean {
    const { checker, stranded } = this.#options;
    if (this.#leavesWaitToEnd) return false;
    const silence = this.#silence;
    const isImpatient = checker.messages.hasWriteOffs
      ? silence.us >= briefDrainUs && this.#hasCostItsShare(silence)
      : silence.us >= patience.us + briefDrainUs && silence.events >= patience.events;
    if (!stranded.endWaitFor(this.#awaited, silence.us, isImpatient)) return false;
    if (stranded.hasTimedOut) this.#overdueIds = new Set(this.#awaited.map(({ messageId }) => messageId));
    this.#stall.restart();
    return true;
  }

  /**
   * Replicas may catch up without any report. A situation that runs alone is shrunk, and a shrunk run has no
   * situations. It must find a stranded message again.
   */
  get #leavesWaitToEnd(): boolean {
    return this.#options.replicas !== undefined || this.#options.isAlone;
  }

  /** Random faults may never pause. The heal ends such a wait. */
  #waitForSilence(): RecoveryState {
    const { heal } = this.#options;
    if (this.#leavesWaitToEnd) return this.#isStalled ? 'given-up' : 'waiting';
    return this.#stall.us - this.#silence.us >= heal.withinUs ? 'given-up' : 'waiting';
  }

  /** Probes have got through. */
  #finish(): RecoveryState {
    const { checker, stranded, leftovers, heal, isAlone } = this.#options;
    if (stranded.doubtfulProbesUs !== undefined) return 'doubtful';
    const awaitedIds = this.#awaited.map(({ messageId }) => messageId);
    const pending = checker.history.pendingMessages();
    const unprovenIds = new Set(pending.awaited.map(({ messageId }) => messageId));
    const skippedIds = [...pending.messageIds].filter((id) => !unprovenIds.has(id));
    if (isAlone || awaitedIds.length + skippedIds.length === 0) {
      stranded.reset();
      return 'recovered';
    }
    const hasWaitedForAll = this.#silence.us >= heal.withinUs;
    if (awaitedIds.length > 0 && !stranded.hasTimedOut && !hasWaitedForAll) return this.#waitForSilence();
    // A slow message shows a wrong order or a lost wake-up, and no loss.
    const hasWaitedForSlow = this.#stall.us >= patience.us || this.#hasCostItsShare(this.#silence);
    if (!hasWaitedForSlow) return 'waiting';
    const overdueIds = awaitedIds.filter((id) => hasWaitedForAll || this.#overdueIds.has(id));
    for (const id of awaitedIds) if (!overdueIds.includes(id)) leftovers.add(id);
    stranded.reset();
    this.#overdueIds = new Set();
    checker.history.writeOff([...skippedIds, ...overdueIds]);
    // In a large room, further messages may be pending.
    return 'waiting';
  }
}
