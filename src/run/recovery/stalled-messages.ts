/**
 * Decides when to stop waiting for pending messages and send probe messages, and detects stalled messages: those that
 * arrive only because a probe follows them. A probe that overtakes a message proves its loss at once. But new traffic
 * can also hide a lost wake-up:
 *
 * 1. A server stores m1, and forgets to notify its clients.
 * 2. An early probe makes the server read its backlog, and m1 arrives. A slow retry of m1 would look the same.
 * 3. A control run repeats the run, but delays these probes for the full `heal.within`.
 * 4. m1 does not arrive in that time, so m1 is stalled.
 */
import { assert, defined } from '../../base/assert.ts';
import { itemAt } from '../../base/lists.ts';
import type { AwaitedMessage } from '../../checker/index.ts';
import type { MessageId } from '../../contract/index.ts';
import type { Diagnosis, ReadBack } from '../../simulator/index.ts';
import { explainStalledMessage, type StalledMessage, type StuckReason } from '../stuck.ts';
import type { RecoveryContext } from './context.ts';
import type { LoopWatch } from './loops.ts';

/**
 * Real programs get probe messages after this time without progress. Most retries arrive sooner, so no rerun is needed
 * to rule out a stall.
 */
export const briefDrainUs = 5_000_000;

/** Limits how many overdue messages are explained, because each explanation runs the diagnosis. */
const maxStalledMessages = 100;

export interface StalledMessageOptions extends RecoveryContext {
  readonly diagnosis: Diagnosis;
  readonly readBack: ReadBack;
  /**
   * Set only in a control run: when the original run sent its early probe messages. The control run delays them, and
   * ends once the pending messages have arrived or timed out.
   */
  readonly controlsFromUs: number | undefined;
}

/** The point at which probe messages were sent although the messages `awaitedIds` were still pending. */
interface EarlyProbes {
  readonly event: number;
  readonly atUs: number;
  readonly awaitedIds: readonly MessageId[];
}

export class StalledMessageWatch {
  readonly #options: StalledMessageOptions;
  readonly #loops: LoopWatch;
  /** The stalled messages of earlier waits, saved by `reset`. */
  readonly #earlier: StuckReason[] = [];
  /** The messages that have not arrived within `heal.within`, before the next probes. */
  #overdue: readonly StalledMessage[] = [];
  /** The ids of all overdue messages, including those beyond `maxStalledMessages`. */
  #overdueIds: ReadonlySet<MessageId> = new Set();
  #earlyProbes: EarlyProbes | undefined;

  constructor(options: StalledMessageOptions, loops: LoopWatch) {
    this.#options = options;
    this.#loops = loops;
  }

  /** The first stalled message of each earlier wait. */
  get earlier(): readonly StuckReason[] {
    return this.#earlier;
  }

  /**
   * The first overdue message that arrived after a probe was sent. A message that never arrives is reported by the
   * checker as missing instead.
   */
  get latest(): StuckReason | undefined {
    return this.#overdue.find(({ messageId }) => !this.#isMissing(messageId))?.stuck;
  }

  /** Whether the wait has taken all of `heal.within`. */
  get hasTimedOut(): boolean {
    return this.#overdue.length > 0;
  }

  get hasEndedWait(): boolean {
    return this.hasTimedOut || this.#earlyProbes !== undefined;
  }

  /**
   * When probe messages were sent early, if a pending message arrived after them and so may have been stalled.
   * Otherwise undefined.
   */
  get doubtfulProbesUs(): number | undefined {
    const hasReleased = this.#earlyProbes?.awaitedIds.some((messageId) => !this.#isMissing(messageId));
    return hasReleased ? this.#earlyProbes?.atUs : undefined;
  }

  /**
   * Whether this is a control run that has reached the time at which the original run sent its early probe messages.
   */
  get isControlling(): boolean {
    const { simulator, controlsFromUs = Number.POSITIVE_INFINITY } = this.#options;
    return simulator.nowUs >= controlsFromUs;
  }

  isOverdue(messageId: MessageId): boolean {
    return this.#overdueIds.has(messageId);
  }

  /**
   * Ends the wait for pending messages if it is time to send probes, and returns whether it did. The wait ends before
   * `heal.within` only if `isImpatient` is true.
   */
  endWaitFor(awaited: readonly AwaitedMessage[], stalledUs: number, isImpatient: boolean): boolean {
    const { simulator, heal, guarantees, readBack } = this.#options;
    assert(!this.hasEndedWait, 'a wait ends once');
    if (stalledUs >= heal.withinUs) {
      const run = { ...this.#options, loop: this.#loops.findCause() };
      this.#overdueIds = new Set(awaited.map(({ messageId }) => messageId));
      this.#overdue = awaited
        .slice(0, maxStalledMessages)
        .map((message) => explainStalledMessage(run, message, guarantees, heal.withinUs));
      if (this.isControlling) simulator.stop();
      return true;
    }
    // Overtaking proves a loss only if the system guarantees an order, and the message has been acknowledged.
    const canProveLoss = guarantees.order.length > 0 && itemAt(awaited, 0).check !== 'unresolved';
    // Once a message has stalled, early probes would probably require a control run, which costs more than waiting.
    const waitsInFull = this.isControlling || this.#earlier.length > 0;
    const probesEarly = readBack.finalReaders().length > 0 && !waitsInFull;
    if (!isImpatient || !probesEarly || !canProveLoss) return false;
    const awaitedIds = awaited.map(({ messageId }) => messageId);
    this.#earlyProbes = { event: simulator.events, atUs: simulator.nowUs, awaitedIds };
    return true;
  }

  /** Saves the result of the current wait, so that the run can continue and wait for other messages. */
  reset(): void {
    const { latest } = this;
    if (latest !== undefined) this.#earlier.push(latest);
    this.#overdue = [];
    this.#overdueIds = new Set();
    this.#earlyProbes = undefined;
  }

  /**
   * Copies the overdue messages from the control run, which waited for them for the full `heal.within`, or until it was
   * `stuck` in a livelock or overload. Both runs are identical until the early probes, so this run's timeline is valid
   * for a stalled message until then.
   */
  adopt(control: StalledMessageWatch, stuck: StuckReason | undefined): void {
    const { event, atUs } = defined(this.#earlyProbes, 'the early probes');
    const { awaited } = control.#options.checker.history.pendingMessages();
    const isBusy = stuck?.details.cause === 'loop' || stuck?.details.cause === 'overloaded';
    const unreleased = isBusy ? awaited.map(({ messageId }) => ({ messageId, stuck })) : control.#overdue;
    this.#overdue = unreleased.map(({ messageId, stuck }) => ({
      messageId,
      stuck: {
        ...stuck,
        notes: [...stuck.notes, 'that wait was measured in a rerun: this run sent its next message sooner'],
        details: { ...stuck.details, stalledMessage: { messageId, event, atUs } },
        noticed: { event, atUs },
      },
    }));
  }

  #isMissing(messageId: MessageId): boolean {
    return this.#options.checker.history.pendingMessages().messageIds.has(messageId);
  }
}
