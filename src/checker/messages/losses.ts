/**
 * Decides which missing messages violate the guarantees, and names each: `lost` if nothing shows that it still exists,
 * else `not-delivered`. Every other missing message is counted, with the reason that excuses it.
 */

import { itemAt } from '../../base/lists.ts';
import { getOrCreate } from '../../base/maps.ts';
import type { ExcuseReason } from '../../contract/guarantees.ts';
import { allowsMissedMessages, type NodeId } from '../../contract/index.ts';
import type { Anomalies } from './anomalies.ts';
import type { Fault, FaultLog } from './fault-log.ts';
import { GapFinder } from './gaps.ts';
import {
  type MessageCheckerOptions,
  type MessageRecord,
  nameOfMessage,
  never,
  type Receiver,
  type Room,
} from './records.ts';
import { findHiddenGap } from './segments.ts';

/** A room can have as many gaps as clients times messages. After this many, only the verdict is completed. */
const maxCountedGaps = 1_000_000;

/** A search for something pending ends this many receivers after its first find. */
const maxPendingReceivers = 100;

/**
 * `finished`: all messages have had time to arrive. `unfinished`: a gap is a violation only if the order guarantee
 * forbids the message to come now. `pending`: as `finished`, but any one violation is enough.
 */
type Stage = 'finished' | 'unfinished' | 'pending';

interface Miss {
  readonly message: MessageRecord;
  readonly receiver: Receiver;
  /** A later message that the receiver got. */
  readonly laterMessage?: MessageRecord | undefined;
  /** The delivery of `laterMessage`, if the order guarantee forbids the message to come after it. */
  readonly skippedSeq?: number | undefined;
}

export class LossCheck {
  /** Messages that still exist at the end, with the server that has them on disk. Undefined: a read returned them. */
  readonly stored = new Map<MessageRecord, NodeId | undefined>();
  readonly #options: MessageCheckerOptions;
  readonly #faults: FaultLog;
  readonly #exempt = new Map<MessageRecord, Set<NodeId>>();
  /** By room, the index of the receiver at which something was last pending. The next search starts there. */
  readonly #lastPending = new Map<Room, number>();

  constructor(options: MessageCheckerOptions, faults: FaultLog) {
    this.#options = options;
    this.#faults = faults;
  }

  isExempt(message: MessageRecord, node: NodeId): boolean {
    return this.#exempt.get(message)?.has(node) === true;
  }

  exempt(message: MessageRecord, node: NodeId): void {
    getOrCreate(this.#exempt, message, () => new Set()).add(node);
  }

  check(room: Room, stage: Stage, anomalies: Anomalies): void {
    const { guarantees, listsAllFaults } = this.#options;
    if (guarantees.to === 'one') this.#checkQueue(room, stage, anomalies);
    else if (stage === 'pending') this.#findPending(room, anomalies);
    else this.#checkReceivers(room, stage, anomalies);
    const isFinished = stage !== 'unfinished';
    // With a log, the gaps of each member are exact, and none can hide.
    const isGapless = guarantees.order === 'total' && guarantees.to === 'members' && guarantees.persisted;
    const mayHideGap = isGapless && this.#exempt.size === 0 && room.applied.length === 0 && !anomalies.hasViolation;
    const hidden = mayHideGap ? findHiddenGap(room, isFinished, this.#options) : undefined;
    if (hidden !== undefined) anomalies.add(hidden);
    if (isFinished && listsAllFaults) this.#checkOutcomes(room, stage, anomalies);
  }

  /** The first message behind the receiver's latest one that it must get. */
  nextOwed({ order }: Room, receiver: Receiver): MessageRecord | undefined {
    if (this.#options.guarantees.to === 'one') return undefined;
    for (let index = receiver.deliveries.cursor + 1; index < order.length; index++) {
      const message = itemAt(order, index);
      const isAfterJoin = receiver.joinedSeq < (receiver.isPlacedByLog(message) ? message.appliedSeq : message.sentSeq);
      if (isAfterJoin && this.#excuseOf([{ message, receiver }], 'pending') === undefined) return message;
    }
    return undefined;
  }

  #checkReceivers(room: Room, stage: Stage, anomalies: Anomalies): void {
    const finder = new GapFinder(room, this.#options);
    let gapCount = 0;
    for (const receiver of room.receivers) {
      const isCounting = gapCount < maxCountedGaps;
      anomalies.isLowerBound ||= !isCounting;
      if (!isCounting && anomalies.hasViolation) return;
      const gaps = finder.of(receiver, isCounting ? undefined : this.#mayBeOwed(room, receiver));
      gapCount += gaps.length;
      for (const [message, later] of gaps)
        this.#checkMissing([this.#missOf(receiver, message, later)], stage, anomalies);
    }
  }

  /** A run asks this many times a second, so it must not visit 100,000 members each time. */
  #findPending(room: Room, anomalies: Anomalies): void {
    const { receivers } = room;
    const finder = new GapFinder(room, this.#options);
    const start = receivers.length > maxPendingReceivers ? (this.#lastPending.get(room) ?? 0) : 0;
    let count = receivers.length;
    let isFound = false;
    for (let nth = 0; nth < count; nth++) {
      const index = (start + nth) % receivers.length;
      const receiver = itemAt(receivers, index);
      for (const [message, laterMessage] of finder.of(receiver)) {
        if (!this.#checkMissing([this.#missOf(receiver, message, laterMessage)], 'pending', anomalies) || isFound)
          continue;
        isFound = true;
        count = Math.min(count, nth + maxPendingReceivers);
        this.#lastPending.set(room, index);
      }
    }
  }

  #missOf(receiver: Receiver, message: MessageRecord, laterMessage: MessageRecord | undefined): Miss {
    const isOrdered = this.#options.guarantees.order !== 'none';
    const skippedSeq = isOrdered && laterMessage !== undefined ? receiver.deliveries.get(laterMessage) : undefined;
    return { message, receiver, laterMessage, skippedSeq };
  }

  /** The messages whose loss may be a violation; undefined means all. */
  #mayBeOwed(room: Room, { subscriptions }: Receiver): ReadonlySet<MessageRecord> | undefined {
    const { guarantees, listsAllFaults } = this.#options;
    if ((allowsMissedMessages(guarantees) || guarantees.to === 'subscribed') && subscriptions.length > 0) {
      return new Set(subscriptions.flatMap(({ startSeq, endSeq }) => room.sentBetween(startSeq, endSeq)));
    }
    return guarantees.persisted || listsAllFaults ? undefined : new Set();
  }

  /** In a queue, each message is owed to any one consumer. */
  #checkQueue({ messages, receivers }: Room, stage: Stage, anomalies: Anomalies): void {
    const members = receivers.filter(({ joinedSeq }) => joinedSeq !== never);
    const working = members.filter(({ state }) => state === 'member');
    const consumers = working.length > 0 ? working : members.slice(-1);
    for (const message of consumers.length === 0 ? [] : messages) {
      // A message from before the history may have been consumed then.
      if (message.firstReceiver !== undefined || message.sentSeq < 0) continue;
      const misses = consumers.map((receiver) => ({ message, receiver }));
      this.#checkMissing(misses, stage, anomalies);
    }
  }

  /** `misses` belong to one message: one, or one for each consumer of a queue. Returns whether they are a violation. */
  #checkMissing(misses: readonly Miss[], stage: Stage, anomalies: Anomalies): boolean {
    const { message, laterMessage, skippedSeq } = itemAt(misses, 0);
    if (message.outcome === 'refused') return false;
    const isLost = message.firstReceiver === undefined && !this.stored.has(message);
    const excuse = this.#excuseOf(misses, stage);
    if (excuse !== undefined) {
      if (stage !== 'pending') anomalies.excuse(isLost ? 'lost' : 'not-delivered', message, excuse);
      return false;
    }
    const { listsAllFaults, guarantees } = this.#options;
    const hasCrashed = listsAllFaults && this.#faults.mayHaveCrashed(message.sentSeq, skippedSeq);
    const lostCheck = hasCrashed && guarantees.persisted ? 'accepted-lost' : 'validity';
    anomalies.add({
      check: isLost ? lostCheck : 'undelivered',
      message,
      related: laterMessage,
      room: message.room.name,
      seq: skippedSeq,
      describe: () => {
        const nodes = likelyReceivers(misses);
        return isLost ? this.#describeLost(message, nodes) : this.#describeUndelivered(message, nodes);
      },
    });
    return true;
  }

  /** In a queue, a fault at any consumer can excuse the loss. */
  #excuseOf(misses: readonly Miss[], stage: Stage): ExcuseReason | undefined {
    const { listsAllFaults, isBeyondBudget } = this.#options;
    const { message, receiver, skippedSeq } = itemAt(misses, 0);
    if (this.isExempt(message, receiver.node)) return 'exempt';
    for (const miss of misses) {
      const reason = this.#allowedBy(miss);
      if (reason !== undefined) return reason;
    }
    if (message.committedSeq === never && message.appliedSeq === never) {
      const isHit = () => misses.some((miss) => this.#faults.affects(message, miss.receiver));
      if (message.isProbe || !listsAllFaults || isHit()) return message.hasLateEcho ? 'echo' : 'unconfirmed';
      // Even a message that was skipped may still be refused.
      if (stage === 'unfinished' && message.outcome === undefined) return 'unfinished';
    }
    if (skippedSeq !== undefined) return undefined;
    if (receiver.state !== 'member') return receiver.state === 'stuck' ? 'stuck' : 'left';
    if (stage === 'unfinished') return 'unfinished';
    // A run waits for such messages too, because a reconfiguration may bring the damage within the budget again.
    return stage === 'finished' && isBeyondBudget?.(receiver.node, message.room.name) ? 'beyond-budget' : undefined;
  }

  /** The part of the guarantees that allows the miss. */
  #allowedBy(miss: Miss): ExcuseReason | undefined {
    const { guarantees, listsAllFaults, happensBefore } = this.#options;
    const { message, receiver, skippedSeq = never } = miss;
    if (guarantees.to === 'subscribed' && happensBefore !== undefined) return 'no-common-clock';
    if (guarantees.to === 'subscribed' && !receiver.wasSubscribed(message.sentSeq, skippedSeq)) {
      return receiver.wasSubscribed(message.sentSeq, message.sentSeq) ? 'left' : 'not-subscribed';
    }
    if (guarantees.to === 'connected') {
      if (!listsAllFaults && receiver.subscriptions.length === 0) return 'faults-unknown';
      if (!this.#wasConnected(miss)) return 'not-connected';
    } else if (!guarantees.persisted && this.#faults.mayHaveCrashed(message.sentSeq, skippedSeq)) {
      return listsAllFaults ? 'not-persisted' : 'faults-unknown';
    }
    if (guarantees.delivery !== 'at-most-once') return undefined;
    if (!listsAllFaults) return 'faults-unknown';
    // A client may also miss a message while it is not subscribed, even if no fault happened.
    if (receiver.subscriptions.length > 0 && !receiver.wasSubscribed(message.sentSeq, skippedSeq))
      return 'not-subscribed';
    return this.#faults.affects(message, receiver, ({ startSeq }) => startSeq < skippedSeq)
      ? 'at-most-once'
      : undefined;
  }

  /** Whether the receiver was subscribed, on unbroken connections, from before the sending until the latency limit. */
  #wasConnected({ message, receiver, skippedSeq = never }: Miss): boolean {
    const { latencyLimitUs, listsAllFaults, happensBefore } = this.#options;
    const { subscriptions, firstArrivalSeq, node } = receiver;
    const untilUs = (message.committedUs ?? message.sentUs ?? never) + latencyLimitUs;
    const isInTime = ({ startSeq, startUs = 0 }: Fault) => startSeq < skippedSeq && startUs <= untilUs;
    if (message.sentSeq < 0) return false;
    // If the client does not report its subscriptions, only a delivery shows that it is subscribed.
    if (subscriptions.length === 0)
      return firstArrivalSeq < message.sentSeq && !this.#faults.affects(message, receiver, isInTime);
    const subscription = receiver.subscriptionBefore(message.sentSeq);
    if (subscription === undefined || happensBefore?.(subscription.startSeq, message.sentSeq) === false) return false;
    const { startSeq, endSeq, endUs = 0 } = subscription;
    // A subscription that later messages came through was unbroken.
    const isUnbroken = endSeq === never || skippedSeq < endSeq;
    if (!isUnbroken && (endUs < untilUs || !listsAllFaults)) return false;
    return !this.#faults.affects(message, receiver, (fault) => {
      if (!isInTime(fault)) return false;
      if (fault.scope === 'crash' || fault.scope === 'server') return true;
      // The client may have noticed late that its connection was broken.
      return !isUnbroken && fault.endSeq > startSeq && (fault.scope === 'network' || fault.node === node);
    });
  }

  /** A sender must learn an outcome. A delivery is enough if faults happened, or if it never got a confirmation. */
  #checkOutcomes(room: Room, stage: Stage, anomalies: Anomalies): void {
    const { guarantees, nameOfNode, isBeyondBudget } = this.#options;
    if (allowsMissedMessages(guarantees)) return;
    for (const [sender, last] of room.lastSent) {
      if (room.receiverOf(sender)?.state !== 'member') continue;
      const sent = [last];
      for (const { previousOfSender } of sent) if (previousOfSender !== undefined) sent.push(previousOfSender);
      const needsOutcome = this.#faults.count === 0 && sent.some(({ outcome }) => outcome === 'accepted');
      for (const message of sent.reverse()) {
        const { outcome, isProbe, committedSeq } = message;
        if (outcome !== undefined || isProbe || (committedSeq !== never && !needsOutcome)) continue;
        const describe = () => {
          const name = nameOfMessage(message.id);
          const description =
            committedSeq === never
              ? `${name} reached no client, and ${nameOfNode(sender)} still waits for its confirmation: it must retry, or report the outcome as unknown`
              : `${name} was delivered, but never confirmed to ${nameOfNode(sender)}, although nothing failed`;
          return { description, nodes: [sender] };
        };
        if (stage === 'finished' && isBeyondBudget?.(sender, room.name))
          anomalies.excuse('stuck', message, 'beyond-budget');
        else anomalies.add({ check: 'unresolved', message, room: room.name, seq: undefined, describe });
      }
    }
  }

  #describeLost(message: MessageRecord, receivers: readonly NodeId[]) {
    const subject = `${nameOfMessage(message.id)} ${describeCommit(message, this.#options)}`;
    const isEchoed = message.room.receivers.some(({ deliveries }) => deliveries.has(message));
    return {
      description: `${subject}, and no ${isEchoed ? 'other ' : ''}client ever got it`,
      nodes: [...receivers, message.sender],
    };
  }

  #describeUndelivered(message: MessageRecord, receivers: readonly NodeId[]) {
    const { nameOfNode, guarantees } = this.#options;
    const node = itemAt(receivers, 0);
    const { firstReceiver } = message;
    const name = nameOfMessage(message.id);
    if (firstReceiver !== undefined) {
      const description = `${nameOfNode(node)} never got ${name}, which ${nameOfNode(firstReceiver)} got`;
      return { description, nodes: [node, firstReceiver] };
    }
    const server = this.stored.get(message);
    const where = server === undefined ? "in the room's history" : `on the disk of ${nameOfNode(server)}`;
    const lack = guarantees.to === 'one' ? 'no consumer ever got it' : `${nameOfNode(node)} never got it`;
    return { description: `${name} is stored ${where}, but ${lack}`, nodes: [...receivers, server] };
  }
}

const maxNamedReceivers = 4;

/** Leaves out the producers of a queue: the clients that send, and have never got a message. */
function likelyReceivers(misses: readonly Miss[]): readonly NodeId[] {
  const consumers = misses.filter(
    ({ message, receiver }) => receiver.deliveries.size > 0 || !message.room.lastSent.has(receiver.node),
  );
  return (consumers.length > 0 ? consumers : misses).slice(0, maxNamedReceivers).map(({ receiver }) => receiver.node);
}

/** The reason why a message is owed: "was confirmed to c2". */
export function describeCommit(
  { outcome, sender, firstReceiver, firstReplica }: MessageRecord,
  { nameOfNode }: MessageCheckerOptions,
): string {
  const name = sender === undefined ? 'its sender' : nameOfNode(sender);
  if (outcome === 'accepted') return `was confirmed to ${name}`;
  if (firstReceiver !== undefined) return `was delivered to ${nameOfNode(firstReceiver)}`;
  if (firstReplica !== undefined) return `was applied by ${nameOfNode(firstReplica)}`;
  return `was sent by ${name} while no fault was active`;
}
