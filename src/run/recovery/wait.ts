/**
 * The one wait of a run. It ends when its condition holds, or times out after `heal.within` without progress and
 * without a fault. `README.md` has the rule and its shortcuts.
 */
import type { MessageId } from '../../contract/index.ts';
import type { Diagnosis, Symptom } from '../../simulator/index.ts';
import type { Coroutine } from '../coroutine.ts';
import type { Nemesis } from '../nemesis/nemesis.ts';
import type { StuckCause } from '../result.ts';
import { BacklogWatch } from './backlogs.ts';
import type { RecoveryContext } from './context.ts';
import { crashPartlyCutOff } from './heal-quorum.ts';
import type { LoopWatch } from './loops.ts';
import type { Probes } from './probes.ts';
import { ProgressWatch } from './progress.ts';

export interface WaitContext extends RecoveryContext {
  readonly diagnosis: Diagnosis;
  readonly nemesis: Nemesis;
  /** `RunOptions.takesShortcuts`. */
  readonly takesShortcuts: boolean;
}

/** Short, so that the probes meet a system that has only just restarted. */
const pollIntervalUs = 20_000;

/** A wait may last for hours, so the time between two polls is at least this share of the wait so far. */
const pollSharePercent = 2;

/** The last round of probes begins after `heal.within`, and gets this share of that time to arrive. */
const lastRoundShare = 1 / 4;

/** How long an overdue message is awaited again after the probes, which may have released it. */
const releaseUs = 10_000_000;

export class RecoveryWait {
  /** The probe messages of the current recovery. */
  probes: Probes | undefined;
  readonly backlogs: BacklogWatch;
  readonly #context: WaitContext;
  readonly #loops: LoopWatch;
  readonly #progress: ProgressWatch;
  #isObserving = false;
  #progressUs = 0;
  /** Defined once `heal.within` has passed without progress. */
  #turnovers: Iterator<void> | undefined;
  /** The time of the last poll that saw a fault, and the total number of faults at that time. */
  #lastFault = { atUs: 0, count: 0 };
  /** The messages that have been pending throughout a wait that timed out, and still were when this recovery began. */
  #overdueIds = new Set<MessageId>();
  /** The messages that the run has stopped waiting for. Undefined until `giveUp`. */
  #givenUpIds: ReadonlySet<MessageId> | undefined;

  constructor(context: WaitContext, loops: LoopWatch) {
    this.#context = context;
    this.#loops = loops;
    this.backlogs = new BacklogWatch(context);
    this.#progress = new ProgressWatch(context);
  }

  /** The time since the last progress, or since the current wait began. */
  get stalledUs(): number {
    return this.#context.simulator.nowUs - this.#progressUs;
  }

  /** The part of `stalledUs` that follows the last fault. After the heal, the two are equal. */
  get faultFreeUs(): number {
    return Math.min(this.stalledUs, this.#context.simulator.nowUs - this.#lastFault.atUs);
  }

  get awaitsProbes(): boolean {
    return this.probes?.isWaiting === true;
  }

  get hasGivenUp(): boolean {
    return this.#givenUpIds !== undefined;
  }

  /** Whether the checker expects a delivery or an answer that the run has not given up. */
  get isPending(): boolean {
    const givenUpIds = this.#givenUpIds;
    if (givenUpIds === undefined) return this.#context.checker.pending() !== undefined;
    return this.#pendingIds.some((id) => !givenUpIds.has(id));
  }

  /** A shortcut: whether the wait may end as if it had timed out, because all pending messages are already overdue. */
  get awaitsOnlyOverdue(): boolean {
    const { takesShortcuts, checker } = this.#context;
    // The invariants of a cluster wait for more than messages.
    if (!takesShortcuts || checker.cluster !== undefined || this.stalledUs < releaseUs) return false;
    const pendingIds = this.#pendingIds;
    return pendingIds.length > 0 && pendingIds.every((id) => this.isOverdue(id));
  }

  /** Finds a program that keeps exiting. It is a shortcut that this may happen before the wait has timed out. */
  findCrashLoop(): Symptom<StuckCause> | undefined {
    const { takesShortcuts, diagnosis, heal } = this.#context;
    const isDue = takesShortcuts || this.stalledUs >= heal.withinUs;
    return isDue ? diagnosis.findCrashLoop(this.stalledUs) : undefined;
  }

  /** Finds a backlog that has grown since the last progress. After a timeout, it has grown without end. */
  findOverload(): Symptom<StuckCause> | undefined {
    return this.#context.damage?.isExceeded ? undefined : this.backlogs.findGrowing(this.#progressUs);
  }

  isOverdue(messageId: MessageId): boolean {
    return this.#overdueIds.has(messageId);
  }

  /** Waits until `isDone`, which is called at once and after each poll. Returns false if the wait times out. */
  *until(isDone: () => boolean): Coroutine<boolean> {
    const { simulator, heal, nemesis, replicas } = this.#context;
    const startUs = simulator.nowUs;
    this.onProgress();
    while (!isDone()) {
      if (this.#hasTimedOut()) {
        for (const id of this.#stalledIds) this.#overdueIds.add(id);
        return false;
      }
      yield this.nextPollUs(startUs, pollIntervalUs);
      if (nemesis.isFrozen && heal.mode === 'quorum' && replicas !== undefined) crashPartlyCutOff(simulator, replicas);
      this.poll();
    }
    return true;
  }

  /** After a failed recovery, later waits leave out what it has waited for in vain. */
  giveUp(): void {
    this.#givenUpIds = new Set([...(this.#givenUpIds ?? []), ...this.#stalledIds]);
  }

  /** Events that an earlier recovery has seen, such as a client's reconnect, count as progress again. */
  beginRecovery(): void {
    if (!this.#isObserving) this.#context.checker.addObserver(this.#progress);
    this.#isObserving = true;
    this.#progress.reset();
    if (this.#overdueIds.size > 0) this.#overdueIds = new Set(this.#pendingIds.filter((id) => this.isOverdue(id)));
    this.onProgress();
  }

  /** Restarts the timeout. The wait notices deliveries and answers by itself. */
  onProgress(atUs = this.#context.simulator.nowUs): void {
    if (atUs <= this.#progressUs) return;
    this.#progressUs = atUs;
    this.#context.diagnosis.onProgress();
    this.#loops.onProgress();
  }

  /** The time until the next poll of a wait that began at `startUs`. */
  nextPollUs(startUs: number, minIntervalUs: number): number {
    const waitedUs = this.#context.simulator.nowUs - startUs;
    return Math.max(minIntervalUs, Math.floor((waitedUs * pollSharePercent) / 100));
  }

  poll(): void {
    const { nemesis } = this.#context;
    this.#progress.probes = this.awaitsProbes ? this.probes : undefined;
    this.onProgress(this.#progress.poll());
    if (!nemesis.isFrozen) this.#pollFaults();
  }

  #hasTimedOut(): boolean {
    const { heal } = this.#context;
    const excessUs = this.faultFreeUs - heal.withinUs;
    this.#turnovers = excessUs < 0 ? undefined : (this.#turnovers ?? this.backlogs.turnOver(this.#progressUs));
    if (!this.#turnovers?.next().done) return false;
    return !this.awaitsProbes || excessUs >= heal.withinUs * lastRoundShare;
  }

  get #pendingIds(): readonly MessageId[] {
    return [...this.#context.checker.history.pendingMessages().messageIds];
  }

  /** The messages that have been pending since the last progress. A repeated probe may be newer than that. */
  get #stalledIds(): readonly MessageId[] {
    const { messages } = this.#context.checker.messages;
    const isNewProbe = (id: MessageId) => {
      const { isProbe, committedUs = 0 } = messages.get(id) ?? {};
      return isProbe === true && committedUs > this.#progressUs;
    };
    return this.#pendingIds.filter((id) => !isNewProbe(id));
  }

  #pollFaults(): void {
    const { simulator, checker, nemesis } = this.#context;
    // A fault with a duration ends by itself, so it counts as progress. Random faults and faults without a duration
    // restart only `faultFreeUs`, because they may go on for the whole fault-injection phase.
    if (nemesis.hasActiveFaults) this.onProgress();
    const count = [...simulator.counters.all.values()].reduce((sum, each) => sum + each, 0);
    const hasFault = count > this.#lastFault.count || checker.messages.disturbances.faultFreeSinceUs > simulator.nowUs;
    if (hasFault) this.#lastFault = { atUs: simulator.nowUs, count };
  }
}
