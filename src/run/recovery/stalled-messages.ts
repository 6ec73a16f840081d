/**
 * Decides when probes no longer wait for pending messages, and finds the messages that only a probe has released. A
 * probe that overtakes a message proves its loss at once. But new traffic can also hide a lost wake-up:
 *
 * 1. A server stores m1, and forgets to notify its clients.
 * 2. An early probe makes the server read its backlog, and m1 arrives. A slow retry of m1 would look the same.
 * 3. A control run repeats the run, and holds these probes back for all of `heal.within`.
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

/** Programs get their probes after this time without progress. Most retries come sooner, and so need no control run. */
export const briefDrainUs = 5_000_000;

/** Each of them costs a diagnosis. */
const maxStalledMessages = 100;

export interface StalledMessageOptions extends RecoveryContext {
  readonly diagnosis: Diagnosis;
  readonly readBack: ReadBack;
  /** Only in a control run: the time of the early probes that it holds back. It ends once that wait is decided. */
  readonly controlsFromUs: number | undefined;
}

/** The moment from which probes no longer waited for the messages `awaitedIds`. */
interface EarlyProbes {
  readonly event: number;
  readonly atUs: number;
  readonly awaitedIds: readonly MessageId[];
}

export class StalledMessageWatch {
  readonly #options: StalledMessageOptions;
  readonly #loops: LoopWatch;
  /** Of the waits that `reset` has closed. */
  readonly #earlier: StuckReason[] = [];
  /** The messages that have not arrived within `heal.within`, before the next probes. */
  #overdue: readonly StalledMessage[] = [];
  /** Also of those beyond `maxStalledMessages`. */
  #overdueIds: ReadonlySet<MessageId> = new Set();
  #earlyProbes: EarlyProbes | undefined;

  constructor(options: StalledMessageOptions, loops: LoopWatch) {
    this.#options = options;
    this.#loops = loops;
  }

  /** Of each earlier wait, the first stalled message. */
  get earlier(): readonly StuckReason[] {
    return this.#earlier;
  }

  /** An overdue message counts only if a probe has released it. If it never arrives, the checker reports it as missing. */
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

  /** The time of the early probes, if they may have released a stalled message. */
  get doubtfulProbesUs(): number | undefined {
    const hasReleased = this.#earlyProbes?.awaitedIds.some((messageId) => !this.#isMissing(messageId));
    return hasReleased ? this.#earlyProbes?.atUs : undefined;
  }

  /** Whether this is a control run, and has come to the wait that it decides. */
  get isControlling(): boolean {
    const { simulator, controlsFromUs = Number.POSITIVE_INFINITY } = this.#options;
    return simulator.nowUs >= controlsFromUs;
  }

  isOverdue(messageId: MessageId): boolean {
    return this.#overdueIds.has(messageId);
  }

  /** Ends the wait if it is time for probes, and returns whether it is. Early probes need `isImpatient`. */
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
    // Without an order, or before its acknowledgement, a message may be overtaken.
    const canProveLoss = guarantees.order.length > 0 && itemAt(awaited, 0).check !== 'unresolved';
    // After a stalled message, early probes would probably need a control run, which costs more than the wait.
    const waitsInFull = this.isControlling || this.#earlier.length > 0;
    const probesEarly = readBack.finalReaders().length > 0 && !waitsInFull;
    if (!isImpatient || !probesEarly || !canProveLoss) return false;
    const awaitedIds = awaited.map(({ messageId }) => messageId);
    this.#earlyProbes = { event: simulator.events, atUs: simulator.nowUs, awaitedIds };
    return true;
  }

  /** The run goes on, and may wait for other messages. */
  reset(): void {
    const { latest } = this;
    if (latest !== undefined) this.#earlier.push(latest);
    this.#overdue = [];
    this.#overdueIds = new Set();
    this.#earlyProbes = undefined;
  }

  /**
   * Takes the messages for which a control run has waited in vain: for all of `heal.within`, or until it was `stuck` in a
   * loop. Both runs are equal until the early probes, so a timeline can follow a stalled message until then.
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
        notes: [...stuck.notes, 'only a control run waited that long: this run sent its next message sooner'],
        details: { ...stuck.details, stalledMessage: { messageId, event, atUs } },
        noticed: { event, atUs },
      },
    }));
  }

  #isMissing(messageId: MessageId): boolean {
    return this.#options.checker.history.pendingMessages().messageIds.has(messageId);
  }
}
