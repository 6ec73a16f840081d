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
 * How long a run of real programs waits without progress before it may send probe messages early (see `endWaitFor`).
 * Most retries arrive within this time. A message that arrives only after the probes costs a rerun, to check whether
 * they triggered its delivery.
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
  /** The messages that were found to be stalled during earlier recoveries of this run. `reset` adds to this list. */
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

  /**
   * For each earlier recovery of this run, the first message that arrived only after later traffic, if there was one.
   */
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
   * The time at which probe messages were sent while other messages were still pending, if one of those has arrived
   * since. The probes may have triggered that delivery. Undefined in all other cases.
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
   * Decides whether to stop waiting for the `awaited` messages and send probe messages. Returns true if so. The wait
   * normally lasts for the timeout `heal.within`, and can end earlier only if `isImpatient` is true.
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
    // A probe message that overtakes a pending message proves that message lost only if the system guarantees an order,
    // and has acknowledged the message.
    const canProveLoss = guarantees.order.length > 0 && itemAt(awaited, 0).check !== 'unresolved';
    // If an earlier message has stalled, this one probably will too. Sending probes early would then require a rerun,
    // which costs more than waiting for the full timeout.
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
   * Takes over the result of the control run: a rerun that delayed the probe messages. Messages that did not arrive in
   * that rerun before its timeout, livelock or overload are reported as stalled in this run. Their timelines end where
   * this run sent its probes, because the two runs are identical only up to that point.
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
        notes: [
          ...stuck.notes,
          'that wait was measured in a rerun that delayed the next message; the original run sent it sooner',
        ],
        details: { ...stuck.details, stalledMessage: { messageId, event, atUs } },
        noticed: { event, atUs },
      },
    }));
  }

  #isMissing(messageId: MessageId): boolean {
    return this.#options.checker.history.pendingMessages().messageIds.has(messageId);
  }
}
