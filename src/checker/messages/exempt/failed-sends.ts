/**
 * Decides which failed sends need no fault. A service may refuse a message, but it must answer:
 *
 * - A send that fails within a second of its call is a refusal. A load or a size that the scenario does not state
 *   excuses it, because a healthy service has a rate limit and a size limit.
 * - A send that fails later has waited in vain. A hold or an overload excuses that, and a refusal too.
 */
import type { NodeId } from '../../../contract/index.ts';
import type { HistoryPosition } from '../events.ts';
import { type Interval, type MessageRecord, never } from '../records.ts';
import type { Disturbance, Disturbances } from './disturbances.ts';
import { effects } from './disturbances.ts';

/** `SendAttempts` has the same limit. */
const refusalUs = 1_000_000;

interface ExcusedFailure {
  /** True for a refusal. */
  readonly cause: Disturbance | true;
  readonly atUs: number;
}

export class FailedSends {
  readonly #disturbances: Disturbances;
  readonly #excused = new Map<NodeId | undefined, Map<MessageRecord, ExcusedFailure>>();
  /** For each sender, its latest message that the service may refuse. */
  readonly #lastRefusable = new Map<NodeId | undefined, MessageRecord>();

  constructor(disturbances: Disturbances) {
    this.#disturbances = disturbances;
  }

  sent(message: MessageRecord): void {
    if (message.mayBeRefused) this.#lastRefusable.set(message.sender, message);
  }

  /** An outbox or a slow link can put a refusal long after the request, so the history has an event for it. */
  refused(message: MessageRecord, position: HistoryPosition): void {
    this.#add(message, position, true);
  }

  /** The sender reports the outcome `unknown`. */
  gaveUp(message: MessageRecord, position: HistoryPosition): void {
    const { atUs = 0 } = position;
    const { sentUs = atUs } = message;
    this.#add(message, position, atUs - sentUs <= refusalUs);
  }

  causeOf(message: MessageRecord): ExcusedFailure['cause'] | undefined {
    return this.#excused.get(message.sender)?.get(message)?.cause;
  }

  /** Whether the subscription ended with an excused failure of its own client, which reconnects after a failed send. */
  hasEnded(node: NodeId, { endSeq, endUs = 0 }: Interval): boolean {
    for (const [{ sentSeq }, { atUs }] of this.#excused.get(node) ?? [])
      if (sentSeq < endSeq && endSeq !== never && endUs <= atUs + refusalUs) return true;
    return false;
  }

  #add(message: MessageRecord, { atUs = 0 }: HistoryPosition, isRefusal: boolean): void {
    const isRefused = isRefusal && this.#mayRefuse(message, atUs);
    const contention = { effects: effects.contends, age: 'active' } as const;
    const cause = isRefused || this.#disturbances.find({ message, receivers: [] }, contention);
    if (cause === undefined) return;
    const ofSender = this.#excused.getOrInsertComputed(message.sender, () => new Map<MessageRecord, ExcusedFailure>());
    ofSender.set(message, { cause, atUs });
  }

  /** A service may refuse a message by closing the connection, which also fails the other sends of a pipeline. */
  #mayRefuse({ sender, sentSeq }: MessageRecord, atUs: number): boolean {
    const refusable = this.#lastRefusable.get(sender);
    if (refusable === undefined) return false;
    const { outcome, outcomeUs = 0 } = refusable;
    const hasFailed = outcome !== undefined && outcome !== 'acknowledged';
    const hasJustFailed = hasFailed && outcomeUs >= atUs - refusalUs;
    return refusable.sentSeq >= sentSeq || hasJustFailed;
  }
}
