/**
 * The missing messages that a run no longer waits for, because its next test begins. Nothing later may exempt or
 * disguise such a loss:
 *
 * 1. c2 misses m1, and gets m2. The run declares m1 lost.
 * 2. In the next test c2 restarts, loads the history, and gets m1.
 * 3. m1 is still `not-delivered`, as in a run of the first test alone. It is not also out of order.
 *
 * A skipped message that comes before any further fault was only slow, and is out of order.
 */
import type { Anomalies, Anomaly } from './anomalies.ts';
import { messageChecks } from './checks.ts';
import type { FaultLog } from './fault-log.ts';
import { type MessageRecord, never } from './records.ts';

interface DeclaredLoss {
  /** As it was at that moment. */
  readonly anomaly: Anomaly;
  /** An event has proved the miss. Otherwise the message was overdue. */
  readonly wasSkipped: boolean;
  readonly faultCount: number;
}

export class DeclaredLosses {
  readonly #faults: FaultLog;
  /** Those that stay findings if the message arrives. */
  readonly #standing = new Map<MessageRecord, DeclaredLoss>();

  constructor(faults: FaultLog) {
    this.#faults = faults;
  }

  /** The message is skipped or overdue. */
  add(message: MessageRecord, anomaly: Anomaly, seq: number): void {
    message.declaredLostSeq = seq;
    message.room.hasDeclaredLosses = true;
    const wasSkipped = anomaly.seq !== undefined;
    const isCommitted = message.committedSeq !== never;
    // The system may still reject such a message, or take it late.
    if (wasSkipped && !isCommitted) return;
    const evidence = anomaly.describe();
    const describe = () => ({ ...evidence, description: `${evidence.description}, as of the end of its test` });
    // An acknowledged message that arrives later has existed all the time.
    const check = isCommitted && messageChecks[anomaly.check].kind === 'lost' ? 'undelivered' : anomaly.check;
    const standing = { ...anomaly, check, seq: anomaly.seq ?? seq, describe };
    this.#standing.set(message, { anomaly: standing, wasSkipped, faultCount: this.#faults.count });
  }

  /** Called for a first delivery. Returns whether the message stays a finding, so that its order says nothing new. */
  arrived(message: MessageRecord): boolean {
    const declaredLoss = message.declaredLostSeq === never ? undefined : this.#standing.get(message);
    if (declaredLoss === undefined) return false;
    const wasOnlySlow = this.#mayBeOnlySlow(declaredLoss);
    if (wasOnlySlow) this.#standing.delete(message);
    return !wasOnlySlow;
  }

  /** The first that stays a finding, whenever its message arrives. */
  get firstCertain(): Anomaly | undefined {
    return [...this.#standing.values()].find((declaredLoss) => !this.#mayBeOnlySlow(declaredLoss))?.anomaly;
  }

  #mayBeOnlySlow({ wasSkipped, faultCount }: DeclaredLoss): boolean {
    return wasSkipped && faultCount === this.#faults.count;
  }

  /** Adds those that the end of the history no longer shows. */
  addRepaired(anomalies: Anomalies): void {
    for (const [{ id, firstReceiver }, { anomaly }] of this.#standing) {
      const isStillLost = firstReceiver === undefined && anomalies.has('lost', id);
      const isStillMissing = isStillLost || anomalies.has('not-delivered', id);
      if (!isStillMissing && !anomalies.has(messageChecks[anomaly.check].kind, id)) anomalies.add(anomaly);
    }
  }
}
