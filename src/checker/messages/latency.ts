/**
 * Checks how long a client waits for a message. If the scenario sets a latency limit, a first delivery after that limit
 * is `late`. Without a latency limit, a delivery after the recovery limit (`heal.within`) is still `overdue`, because a
 * system must recover from each fault, and not only by the end of the run. A probe has only the recovery limit, because
 * the latency limit holds for the stated workload.
 */
import { defined } from '../../base/assert.ts';
import type { Anomalies } from './anomalies.ts';
import { type ExemptionReason, exemptionByFault, exemptionOf, type Facts } from './exemptions.ts';
import type { DeliveryPath } from './fault-log.ts';
import { type MessageRecord, nameOfMessage, never, type Receiver } from './records.ts';

/** A receiver has waited for a message until `atUs`. `seq` is undefined for the end of the history. */
export interface DeliveryWait {
  readonly message: MessageRecord;
  readonly receiver: Receiver;
  /** All receivers that may hold an undelivered message. Only a queue has several, and `receiver` is one of them. */
  readonly possibleHolders?: readonly Receiver[];
  readonly seq: number | undefined;
  readonly atUs: number;
}

/** A wait that exceeds its limit. `although` is a clause for the end of the violation's description. */
interface Excess {
  readonly us: number;
  readonly although: string;
}

/** Checks delivery times. Each public method returns whether it has added a violation. */
export class LatencyCheck {
  /** A wait shorter than this passes every check, so callers can skip it. */
  readonly shortestLimitUs: number;
  readonly #facts: Facts;

  constructor(facts: Facts) {
    this.#facts = facts;
    this.shortestLimitUs = facts.checksLatency ? facts.latencyLimitUs : facts.recoveryLimitUs;
  }

  check(wait: DeliveryWait, anomalies: Anomalies): boolean {
    const { reachableSinceUs, isOutsideModel, nameOfNode } = this.#facts;
    const { message, receiver, seq, atUs } = wait;
    const checksLatency = this.#facts.checksLatency && !message.isProbe;
    const { room, sentUs = never } = message;
    if (atUs <= this.#dueUs(sentUs)) return false;
    let excess: Excess | ExemptionReason | undefined;
    if (checksLatency && reachableSinceUs !== undefined) excess = this.#excessSinceDue(wait);
    else if (message.sentSeq < receiver.joinedSeq) return false;
    else excess = checksLatency ? this.#excessSinceSent(wait) : this.#excessSinceRecovery(wait);
    if (excess === undefined) return false;
    if (typeof excess === 'string' || isOutsideModel?.(receiver.node, room.name)) {
      anomalies.exempt('late', message, typeof excess === 'string' ? excess : 'outside-model');
      return false;
    }
    const { us, although } = excess;
    const describe = () => {
      const waited = `${nameOfNode(receiver.node)} waited ${Math.ceil(us / 1000)} ms for ${nameOfMessage(message.id)}`;
      const limit = checksLatency ? `; the limit is ${this.shortestLimitUs / 1000} ms` : '';
      return { description: waited + although + limit, nodes: [receiver.node] };
    };
    anomalies.add({ check: checksLatency ? 'late' : 'overdue', message, room: room.name, seq, describe });
    return true;
  }

  /**
   * Checks a message that the receiver missed because it was not subscribed, and reports it if resubscribing took too
   * long. A client that never resubscribes is caught by the probe messages at the end of the run instead.
   */
  checkSubscription(message: MessageRecord, receiver: Receiver, anomalies: Anomalies): boolean {
    const { faults, guarantees, clientsResubscribe, nameOfNode, timeOf } = this.#facts;
    const hasSubscribedSince = (receiver.subscriptions.at(-1)?.startSeq ?? -1) >= message.sentSeq;
    if (!clientsResubscribe || !hasSubscribedSince) return false;
    const previous = receiver.subscriptionBefore(message.sentSeq);
    if (previous !== undefined && guarantees.to === 'subscribed') return false;
    const sinceUs = previous?.endUs ?? timeOf(receiver.joinedSeq);
    if (!faults.isRecoveryDue({ message, receivers: [receiver] }, sinceUs, message.sentUs)) return false;
    const describe = () => ({
      description: `${nameOfNode(receiver.node)} missed ${nameOfMessage(message.id)} because it was still not subscribed${this.#afterRecovery}`,
      nodes: [receiver.node],
    });
    anomalies.add({ check: 'overdue', message, room: message.room.name, seq: message.sentSeq, describe });
    return true;
  }

  /** The end of the shortest limit for a wait that begins at this time. Holds extend the limit. */
  #dueUs(fromUs: number): number {
    return this.#facts.faults.holds.deadlineUs(fromUs, this.shortestLimitUs);
  }

  get #afterRecovery(): string {
    return `, although nothing on its path had failed for over ${this.#facts.recoveryLimitUs / 1000} ms (heal.within)`;
  }

  /** In a work queue, the route includes all consumers, because another consumer may have held the message. */
  #pathOf({ message, receiver }: DeliveryWait): DeliveryPath {
    return { message, receivers: this.#facts.guarantees.to === 'one' ? message.room.receivers : [receiver] };
  }

  /**
   * Checks the time from the send to the delivery against the latency limit. A fault that began before the message was
   * due exempts the delay, unless the system then took longer than the recovery limit.
   */
  #excessSinceSent(wait: DeliveryWait): Excess | ExemptionReason {
    const { latencyLimitUs, listsAllFaults, faults } = this.#facts;
    const { message, atUs } = wait;
    const path = this.#pathOf(wait);
    const sentUs = defined(message.sentUs, 'the time of sending');
    const ownPath = { message, receivers: wait.possibleHolders ?? [wait.receiver] };
    const fault = faults.find(path, (each) => {
      if (each.isCommand) return false;
      const isOfConsumer = each.scope === 'client' && !faults.hits(each, message.sender);
      const beginsInTime = (each.startUs ?? 0) <= this.#dueUs(sentUs);
      if (!beginsInTime) return false;
      return !faults.hasRecovered(isOfConsumer ? path : ownPath, each);
    });
    if (fault !== undefined && !this.#isOverdue(wait, sentUs, atUs - latencyLimitUs))
      return exemptionByFault('delayed', fault, message).reason;
    const although = fault === undefined ? ', although nothing on its path failed' : this.#afterRecovery;
    return { us: atUs - sentUs, although: listsAllFaults ? although : '' };
  }

  /**
   * Checks the wait against the recovery limit. A message that the system is allowed to lose has no deadline. If the
   * sender timed out, the deadline only starts once the message is acknowledged or delivered.
   */
  #excessSinceRecovery(wait: DeliveryWait): Excess | undefined {
    const { message, receiver, atUs } = wait;
    const isAcknowledgedAtOnce = message.outcome === 'acknowledged' && !message.wasUnknown;
    const dueUs = isAcknowledgedAtOnce ? message.sentUs : message.committedUs;
    if (!this.#facts.listsAllFaults || dueUs === undefined) return undefined;
    if (!this.#isOverdue(wait, dueUs, atUs)) return undefined;
    // An overloaded node of a protocol works through a backlog. The run notices if that never ends.
    const overloadUs = this.#facts.lastOverloadUs?.() ?? -1;
    if (overloadUs >= Math.max(0, atUs - this.#facts.recoveryLimitUs)) return undefined;
    const miss = { message, receivers: [receiver], laterMessage: undefined, skippedSeq: wait.seq ?? never };
    if (exemptionOf({ ...miss, isExempt: false, stage: 'pending' }, this.#facts) !== undefined) return undefined;
    return { us: atUs - dueUs, although: this.#afterRecovery };
  }

  #isOverdue(wait: DeliveryWait, fromUs: number, untilUs: number): boolean {
    return !this.#isCatchingUp(wait, untilUs) && this.#facts.faults.isOverdue(this.#pathOf(wait), fromUs, untilUs);
  }

  /** Whether the receiver recently got another message of the same backlog, whose latency has already been checked. */
  #isCatchingUp({ message, receiver: { last, deliveries } }: DeliveryWait, untilUs: number): boolean {
    const { faults, recoveryLimitUs, timeOf } = this.#facts;
    if (last === undefined || !faults.isBacklog(last, message)) return false;
    const lastUs = timeOf(defined(deliveries.get(last), 'the last delivery')) ?? 0;
    return untilUs - lastUs <= recoveryLimitUs;
  }

  /**
   * Measures the wait from when the message was applied or acknowledged. The timer restarts whenever the client gets
   * another message in the room, so that a client that catches up over a slow link is not reported as late.
   *
   * Both rules would hide the queue at a capacity, which moves all the time, and may lie before the acknowledgement. So
   * if queues explain the wait, it begins with the send, and no other delivery restarts it.
   */
  #excessSinceDue(wait: DeliveryWait): Excess | ExemptionReason | undefined {
    const { message, receiver, atUs } = wait;
    const { node, state } = receiver;
    const reachableSinceUs = defined(this.#facts.reachableSinceUs, 'the record of connections');
    const { sender = node, sentUs = never, appliedUs = never, committedUs = never, room } = message;
    const isQueued = this.#isExplainedByQueues(wait);
    const postedUs = isQueued ? Math.max(sentUs, reachableSinceUs(sender, room.name)) : never;
    const dueUs = Math.min(postedUs, appliedUs, committedUs);
    if (state !== 'member' || atUs <= this.#dueUs(dueUs)) return undefined;
    const { lastDeliveryUs } = defined(room.receiverOf(node), 'the receiver');
    const backlogUs = isQueued ? dueUs : Math.max(dueUs, lastDeliveryUs);
    if (atUs <= this.#dueUs(backlogUs)) return 'delayed';
    const sinceUs = Math.max(backlogUs, reachableSinceUs(node, room.name));
    if (atUs <= this.#dueUs(sinceUs)) return 'delayed';
    return { us: atUs - sinceUs, although: ', although it was connected and a quorum was reachable' };
  }

  /**
   * Short queues in several tiers add up, so a wait without a fault needs no overloaded node. After a fault, only an
   * overloaded node shows that the delay is more than the recovery.
   */
  #isExplainedByQueues(wait: DeliveryWait): boolean {
    const { countsQueueing, lastOverloadUs, faults } = this.#facts;
    const { sentUs = never, sentSeq } = wait.message;
    if ((lastOverloadUs?.() ?? -1) >= sentUs) return true;
    if (!countsQueueing || sentSeq < wait.receiver.joinedSeq) return false;
    const path = this.#pathOf(wait);
    return faults.find(path, (fault) => !faults.hasRecovered(path, fault)) === undefined;
  }
}
