/**
 * A run executes several tests in sequence. When the next test begins, the run stops waiting for missing messages and
 * declares them lost. This file tracks those messages, so that no later event can exempt or hide their loss:
 *
 * 1. c2 misses m1, and gets m2. The run declares m1 lost.
 * 2. In the next test c2 restarts, loads the history, and gets m1.
 * 3. m1 is still reported as `not-delivered`, as if the first test had run alone. It is not also out of order.
 *
 * If m1 arrives before any further fault, it was only slow, and is reported as out of order instead.
 */
import type { Anomalies, Anomaly } from './anomalies.ts';
import { messageChecks } from './checks.ts';
import type { Disturbances } from './exempt/disturbances.ts';
import { type MessageRecord, never } from './records.ts';

interface DeclaredLoss {
  /** The anomaly as it was when the message was declared lost. */
  readonly anomaly: Anomaly;
  /** True if the receiver got a later message instead. False if the message only missed its deadline. */
  readonly wasSkipped: boolean;
  readonly faultCount: number;
}

export class DeclaredLosses {
  readonly #disturbances: Disturbances;
  /** The declared losses that are still reported even if the message arrives later. */
  readonly #standing = new Map<MessageRecord, DeclaredLoss>();

  constructor(disturbances: Disturbances) {
    this.#disturbances = disturbances;
  }

  /** Declares a message lost. A receiver must have skipped it, or it must have missed its deadline. */
  add(message: MessageRecord, anomaly: Anomaly, seq: number): void {
    message.declaredLostSeq = seq;
    message.room.hasDeclaredLosses = true;
    const wasSkipped = anomaly.seq !== undefined;
    const isCommitted = message.committedSeq !== never;
    // The message was neither acknowledged nor delivered, so the system may still reject it or accept it late.
    if (wasSkipped && !isCommitted) return;
    const evidence = anomaly.describe();
    const describe = () => ({ ...evidence, description: `${evidence.description}, as of the end of its test` });
    // If an acknowledged message arrives later, the system had it all along, so it was undelivered and not lost.
    const check = isCommitted && messageChecks[anomaly.check].kind === 'lost' ? 'undelivered' : anomaly.check;
    const standing = { ...anomaly, check, seq: anomaly.seq ?? seq, describe };
    this.#standing.set(message, { anomaly: standing, wasSkipped, faultCount: this.#disturbances.faultCount });
  }

  /**
   * Called when a client first gets the message. Returns true if the message is still reported as missing, in which
   * case its late arrival must not also be reported as out of order.
   */
  arrived(message: MessageRecord): boolean {
    const declaredLoss = message.declaredLostSeq === never ? undefined : this.#standing.get(message);
    if (declaredLoss === undefined) return false;
    const wasOnlySlow = declaredLoss.wasSkipped && declaredLoss.faultCount === this.#disturbances.faultCount;
    if (wasOnlySlow) this.#standing.delete(message);
    return !wasOnlySlow;
  }

  /**
   * Adds an anomaly for each message that was declared lost earlier in the run but is not yet in `anomalies`, for
   * example because it has arrived since.
   */
  addRepaired(anomalies: Anomalies): void {
    for (const [{ id, firstReceiver }, { anomaly }] of this.#standing) {
      const isReportedLost = anomalies.has('lost', id) || anomalies.has('send-failed', id);
      const isStillLost = firstReceiver === undefined && isReportedLost;
      const isStillMissing = isStillLost || anomalies.has('not-delivered', id);
      if (!isStillMissing && !anomalies.has(messageChecks[anomaly.check].kind, id)) anomalies.add(anomaly);
    }
  }
}
